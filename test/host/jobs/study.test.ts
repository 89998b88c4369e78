// @module-tag long
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Study } from '../../../src/host/jobs/study.ts';

const puts = (count: number | string) => ({
  text: `name: puts\nworkload: { kind: sequential, operations: put, count: ${count} }\nstop: { after: 1000h }`,
  fileName: 'puts.yaml',
  set: [],
  plugIns: [],
  replication: 0,
});

let study: Study;
afterEach(() => study.close());
afterEach(() => vi.restoreAllMocks());

async function startThreads(): Promise<void> {
  study = Study.open({ threads: 2, inlineMs: 0 });
  await study.ask('metrics', [puts(1)]);
}

const prefetched = (task: ReturnType<typeof puts>): Promise<readonly unknown[]> =>
  new Promise((resolve, reject) => study.prefetch((ahead) => ahead.ask('metrics', [task]).then(resolve, reject)));

describe('a prefetched run', () => {
  test('is executed once, and is counted only when its result is requested', async () => {
    await startThreads();
    await prefetched(puts(2));
    expect(study.runs).toBe(1);
    const [[early], [asked]] = await Promise.all([prefetched(puts(3)), study.ask('metrics', [puts(3)])]);
    expect(asked).toBe(early);
    expect(study.runs).toBe(2);
  });

  test('reports its error only to callers that request its result', async () => {
    await startThreads();
    await expect(prefetched(puts('many'))).rejects.toThrow();
    expect(await study.ask('metrics', [puts(2)])).toHaveLength(1);
    await expect(study.ask('metrics', [puts('many')])).rejects.toMatchObject({ name: 'InvalidScenario' });
  });

  test('does not block other runs or prevent the study from closing', async () => {
    await startThreads();
    const endless = prefetched(puts(0)).catch(() => 'ended');
    await study.ask('metrics', [puts(2)]);
    expect(await study.ask('metrics', [puts(3), puts(4), puts(5)])).toHaveLength(3);
    await study.close();
    expect(await endless).toBe('ended');
  });

  test('is skipped while jobs run in the calling thread', async () => {
    // A pool whose tasks take no CPU time stays in this thread.
    vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
    study = Study.open({ threads: 2 });
    let hasBegun = false;
    study.prefetch(async () => (hasBegun = true));
    await study.ask('metrics', [puts(1)]);
    expect(hasBegun).toBe(false);
  });
});
