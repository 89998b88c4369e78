// @module-tag long
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Study } from '../../../src/run/study/study.js';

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
  test('is made once, and counts only when it is asked for', async () => {
    await startThreads();
    await prefetched(puts(2));
    expect(study.runs).toBe(1);
    const [[early], [asked]] = await Promise.all([prefetched(puts(3)), study.ask('metrics', [puts(3)])]);
    expect(asked).toBe(early);
    expect(study.runs).toBe(2);
  });

  test('fails only the caller that asks for it', async () => {
    await startThreads();
    await expect(prefetched(puts('many'))).rejects.toThrow();
    expect(await study.ask('metrics', [puts(2)])).toHaveLength(1);
    await expect(study.ask('metrics', [puts('many')])).rejects.toMatchObject({ name: 'InvalidScenario' });
  });

  test('holds up neither other runs nor the end of the study', async () => {
    await startThreads();
    const endless = prefetched(puts(0)).catch(() => 'ended');
    await study.ask('metrics', [puts(2)]);
    expect(await study.ask('metrics', [puts(3), puts(4), puts(5)])).toHaveLength(3);
    await study.close();
    expect(await endless).toBe('ended');
  });

  test('is not made while the calling thread does the work', async () => {
    // A pool whose tasks take no CPU time stays in this thread.
    vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
    study = Study.open({ threads: 2 });
    let hasBegun = false;
    study.prefetch(async () => (hasBegun = true));
    await study.ask('metrics', [puts(1)]);
    expect(hasBegun).toBe(false);
  });
});
