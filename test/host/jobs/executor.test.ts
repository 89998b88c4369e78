// @module-tag long
import { describe, expect, test } from 'vitest';
import { type ExecutorOptions, withExecutor } from '../../../src/host/jobs/executor.ts';
import { SIMULATIONS } from '../../../src/host/jobs/simulations.ts';
import handle, { type CollectingJob } from '../../../src/host/jobs/worker.ts';

/* Worker threads run the compiled code, so `npm test` builds first. */

const puts = (replication: number, count: number | string = 20): CollectingJob => ({
  collector: 'metrics',
  replication,
  text: `name: puts\nworkload: { kind: sequential, operations: put, count: ${count} }\nstop: { after: 10h }\n`,
  fileName: 'puts.yaml',
  set: [],
  plugIns: [],
});
const JOBS = Array.from({ length: 6 }, (_, i) => puts(i));

async function runAll(jobs: Iterable<CollectingJob>, options: ExecutorOptions, onResult = () => {}) {
  const results: unknown[] = [];
  await withExecutor(options, (executor) =>
    executor.runAll(SIMULATIONS, jobs, (result, index) => {
      results[index] = result;
      onResult();
    }),
  );
  return results;
}

describe('the job executor', () => {
  const { signal } = new AbortController();

  test('returns the same results whether jobs run on the main thread, in worker threads or both', {
    tags: 'slow',
  }, async () => {
    const here = await runAll(JOBS, { threads: 1 });
    expect(here).toMatchObject(JOBS.map(() => ({ metrics: { operations: { value: 20 } } })));
    for (const inlineMs of [0, 0.001, 1e9]) expect(await runAll(JOBS, { threads: 2, signal, inlineMs })).toEqual(here);
  });

  test.each([
    ['starts worker threads once successive jobs exceed the time limit for the main thread', 2, [0]],
    ['runs all short jobs on the main thread if it is limited to one thread', 1, [0, 1, 2, 3, 4, 5]],
  ])('%s', async (_what, threads, expected) => {
    const here: number[] = [];
    const recording: typeof handle = ({ job }) => {
      here.push(job.replication);
      // Omit the watchdog, which would abort the job on a slow machine.
      return handle({ job });
    };
    const kind = { ...SIMULATIONS, load: async () => ({ default: recording }) };
    await withExecutor({ threads, signal, inlineMs: 0.001 }, async (executor) => {
      for (const job of JOBS) expect(await executor.run(kind, job)).toHaveProperty('metrics');
    });
    expect(here).toEqual(expected);
  });

  test('takes a job from a generator only when a thread is free', async () => {
    let done = 0;
    function* jobs() {
      for (let i = 0; done < 3; i++) yield puts(i);
    }
    expect(await runAll(jobs(), { threads: 2 }, () => done++)).toHaveLength(4);
  });

  test.each([1, 2])("preserves an error's name and identifies the failed job with %i threads", async (threads) => {
    await expect(runAll([puts(7, 'many')], { threads, inlineMs: 0 })).rejects.toMatchObject({
      name: 'InvalidScenario',
      message: expect.stringMatching(/many.*\n {2}in the run, replication 7$/s),
      stack: expect.stringMatching(/scenarioOf.*\n {4}in the run, replication 7$/s),
    });
  });

  test('moves a long job to a worker thread so that it can be aborted', async () => {
    const long = runAll([puts(0, 10_000_000)], { threads: 2, signal: AbortSignal.timeout(1000) });
    await expect(long).rejects.toMatchObject({ name: 'AbortError' });
  });

  test('can be aborted between two jobs that run on the main thread', async () => {
    const abort = new AbortController();
    let done = 0;
    const all = runAll(JOBS, { threads: 2, signal: abort.signal, inlineMs: 1e9 }, () => {
      done++;
      abort.abort();
    });
    await expect(all).rejects.toMatchObject({ name: 'AbortError' });
    expect(done).toBe(1);
  });
});
