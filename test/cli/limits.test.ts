import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sweepSizeWarning } from '../../src/analysis/sweep/plan.ts';
import { plannedRuns } from '../../src/analysis/sweep/planned-runs.ts';
import { readPrecision } from '../../src/analysis/sweep/precision.ts';
import { runSweep } from '../../src/library.ts';
import { emptyFolder, invoke } from './invoke.ts';

const SMALL = 'name: a\nworkload: { kind: sequential, operations: put, count: 1 }\n';
const sweepOf = (cells: number) => ({
  axes: [{ path: 'seed', values: Array.from({ length: cells }, (_, i) => `${i}`) }],
});

function file(text: string): string {
  const path = join(emptyFolder(), 'a.yaml');
  writeFileSync(path, text);
  return path;
}

describe('a sweep with too many runs', () => {
  it.each(['sweep', 'compare'])('is refused by %s before anything is written', async (command) => {
    const out = join(emptyFolder(), 'out');
    const axes = ['--vary', 'seed=1..50,step=1', '--vary', 'client.balancer=round-robin,pick-leader'];
    const { exitCode, stderr } = await invoke(command, file(SMALL), ...axes, '--replications', '1000000', '--out', out);
    expect(stderr).toMatch(/at most 10,000,000 runs, found 100,000,000\n.*100 cells.*\nhint: /);
    expect({ exitCode, isWritten: existsSync(out) }).toEqual({ exitCode: 2, isWritten: false });
  });

  it('is refused by the library', async () => {
    await expect(runSweep(SMALL, { vary: { seed: '1..20,step=1' }, replications: 1e6 })).rejects.toThrow('at most');
  });

  it('is accepted if its shard, or the minimum number of runs under --until, is within the limit', () => {
    const runs = plannedRuns(sweepOf(1000), { replications: 1e6, shard: { index: 7, of: 300_000 } });
    expect(runs.map(({ index }) => index)).toEqual(Array.from({ length: 3334 }, (_, i) => 6 + 300_000 * i));
    expect(plannedRuns(sweepOf(1000), { replications: 1e6, until: [readPrecision('wait: 1ms')] })).toHaveLength(15_000);
    expect(() => plannedRuns(sweepOf(1000), { replications: 1e6, shard: { index: 1, of: 2 } })).toThrow('2 shards');
  });

  it('gets a warning if its results will not fit in memory, or if lint finds it over the limit', async () => {
    expect(sweepSizeWarning(sweepOf(1000), { replications: 5000 }, 4e9)).toContain('out of memory');
    expect(sweepSizeWarning(sweepOf(1000), { replications: 500 }, 4e9)).toBeUndefined();
    const { stderr } = await invoke(
      'lint',
      file(`${SMALL}sweep: { replications: 100000, axes: { seed: "1..200,step=1" } }`),
    );
    expect(stderr).toContain('more than 10,000,000 runs');
  });
});

it('the error for too many replications states the allowed range', async () => {
  const { exitCode, stderr } = await invoke('sweep', 'hello', '--replications', '100000000');
  expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: expect.stringContaining('from 1 to 1,000,000') });
});

it('lint warns if a run or a sweep cell will not fit in memory', async () => {
  const load = 'name: a\nstop: { after: 1h }\nworkload: { kind: open-loop, operations: put, rate: ';
  for (const rest of ['1000000/s }', '1/s }\nsweep: { axes: { workload.rate: [1/s, 1000000/s] } }']) {
    const { exitCode, stderr } = await invoke('lint', file(load + rest));
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: expect.stringMatching(/out of memory.*hint: /s) });
  }
});
