// @module-tag long
import { afterEach, describe, expect, test } from 'vitest';
import type { CellResult, CellTask } from '../../../src/run/index.js';
import { type CellPool, openCellPool } from '../../../src/run/index.js';
import { openPool, type WorkerModule } from '../../../src/run/jobs/executor.js';
import runCell from '../../../src/run/sweep/cell-worker.js';

/* Threads run what was built: npm test builds first. */

const cell = (index: number, count = 20): CellTask => ({
  index,
  cell: {},
  replication: index,
  text: `name: puts\nworkload: { kind: sequential, operations: put, count: ${count} }\nstop: { after: 10h }\n`,
  fileName: 'puts.yaml',
  set: [],
  plugIns: [],
});
const CELLS = Array.from({ length: 6 }, (_, i) => cell(i));

let pool: CellPool | undefined;
afterEach(() => pool?.close());

async function runAll(tasks: readonly CellTask[], options: Parameters<typeof openCellPool>[0]): Promise<CellResult[]> {
  pool = await openCellPool(options);
  const results: CellResult[] = [];
  await pool.runAll(tasks, (result) => results.push(result));
  return results.sort((a, b) => a.index - b.index);
}

describe('a pool', () => {
  const { signal } = new AbortController();

  test('gives the same results in the calling thread, in others, and in both', async () => {
    const here = await runAll(CELLS, { threads: 1 });
    expect(here.map(({ metrics }) => metrics['operations']!.value)).toEqual(CELLS.map(() => 20));
    expect(await runAll(CELLS, { threads: 2, signal, littleWorkMs: 0 })).toEqual(here);
    // After the first task, the rest is more than nothing.
    expect(await runAll(CELLS, { threads: 2, signal, littleWorkMs: 0.001 })).toEqual(here);
    expect(await runAll(CELLS, { threads: 2, signal, littleWorkMs: 1e9 })).toEqual(here);
  });

  test.each([
    ['starts threads when the tasks of several calls add up to much work', 2, [0]],
    ['does short tasks itself, however many, if it may use only one thread', 1, [0, 1, 2, 3, 4, 5]],
  ])('%s', async (_what, threads, expected) => {
    const here: number[] = [];
    const cells: WorkerModule<CellTask, CellResult> = {
      url: new URL('../../../src/run/sweep/cell-worker.js', import.meta.url),
      load: async () => ({
        default(task) {
          here.push(task.index);
          // Without the pulse, which ends a task that is slow on this machine.
          return runCell(task);
        },
      }),
    };
    pool = await openPool(cells, { threads, signal, littleWorkMs: 0.001 });
    const done: number[] = [];
    for (const task of CELLS) await pool.runAll([task], ({ index }) => done.push(index));
    expect(done).toEqual(CELLS.map(({ index }) => index));
    expect(here).toEqual(expected);
  });

  test('gives a long task to another thread, so that the calling one reacts to signals', async () => {
    const abort = new AbortController();
    const long = runAll([cell(0, 10_000_000)], { threads: 2, signal: abort.signal });
    // This thread has time for a timer, although the task would take minutes.
    setTimeout(() => abort.abort(), 1000);
    await expect(long).rejects.toMatchObject({ name: 'AbortError' });
  });

  test('stops between two tasks of the calling thread', async () => {
    const abort = new AbortController();
    const done: number[] = [];
    pool = await openCellPool({ threads: 2, signal: abort.signal, littleWorkMs: 1e9 });
    const all = pool.runAll(CELLS, ({ index }) => {
      done.push(index);
      abort.abort();
    });
    await expect(all).rejects.toMatchObject({ name: 'AbortError' });
    expect(done).toEqual([0]);
  });
});
