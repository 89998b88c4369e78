/* Tests of `merge` on a folder that holds several sweeps, or both a merged sweep and its shards. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentOf, emptyFolder, invoke } from '../../cli/invoke.ts';

const sweep = (delay: string, out: string, ...more: string[]) =>
  invoke(
    'sweep',
    'hello',
    '--set',
    'count=5',
    '--set',
    `delay=${delay}`,
    '--replications',
    '2',
    '--jobs',
    '1',
    '--out',
    out,
    ...more,
  );
const shard = (delay: string, study: string, index: number) =>
  sweep(delay, join(study, String(index)), '--shard', `${index}/2`);

async function merged(...args: string[]): Promise<{ mean: number; n: number }> {
  const { stdout, stderr, exitCode } = await invoke('merge', ...args, '--metrics', 'wait_mean', '--format', 'json');
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout)[0];
}

test('merge rejects a folder with an old sweep and new shards, but accepts either by its own path', async () => {
  const study = emptyFolder();
  for (const index of [1, 2]) await shard('1ms', study, index);
  const earlier = await merged(study, '--out', study);
  expect(await merged(study, '--out', study)).toEqual(earlier);
  for (const index of [1, 2]) await shard('40ms', study, index);

  const before = contentOf(study);
  const { exitCode, stderr } = await invoke('merge', study, '--out', study);
  expect([exitCode, contentOf(study)]).toEqual([2, before]);
  expect(stderr).toContain('40ms, not 1ms');
  expect(await merged(join(study, 'cells.jsonl'))).toEqual(earlier);
  expect((await merged(join(study, '1'), join(study, '2'), '--out', study)).mean).toBeGreaterThan(120);
  expect((await merged(study)).mean).toBeGreaterThan(120);
});

test('merge finds a shard that finished after a partial merge', async () => {
  const study = emptyFolder();
  await shard('1ms', study, 1);
  expect((await merged(study, '--out', study, '--partial')).n).toBe(1);
  await shard('1ms', study, 2);
  expect((await merged(study, '--out', study)).n).toBe(2);
});

test.each([[[]], [['--partial']]])(
  'merge %j rejects a folder that also contains a newer, unfinished sweep',
  async (flags) => {
    const study = emptyFolder();
    const folder = join(study, 'out');
    await sweep('1ms', folder);
    await sweep('40ms', join(folder, 'unfinished-sweep'));
    for (const path of [folder, study]) {
      expect(await invoke('merge', path, ...flags)).toMatchObject({
        exitCode: 2,
        stdout: '',
        stderr: expect.stringContaining('unfinished-sweep'),
      });
    }
  },
);

test('merge detects shards of a different sweep two folders below an earlier sweep', async () => {
  const study = emptyFolder();
  await sweep('1ms', study);
  await shard('40ms', join(study, 'parts'), 1);
  expect(await invoke('merge', study)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('40ms, not 1ms') });
});
