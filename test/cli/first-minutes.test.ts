import { expect, test } from 'vitest';
import { invoke } from './invoke.ts';

test('without arguments, etcdsim shows run, sweep and check on one screen and leaves the rest to --help', async () => {
  const { stderr } = await invoke();
  expect(stderr).toMatch(/etcdsim run .*etcdsim sweep .*etcdsim check/s);
  expect(stderr.split('\n').length).toBeLessThan(24);
  expect(stderr).not.toMatch(/.{81}|atlas/);
  expect((await invoke('--help')).stdout).toContain('atlas');
});

test('list shows the available categories, and list scenarios starts with hello', async () => {
  expect(await invoke('list')).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^faults /m) });
  expect(JSON.parse((await invoke('list', 'scenarios', '--format', 'json')).stdout)[0].name).toBe('hello');
});

test('init points to a scenario to copy', async () => {
  expect(await invoke('init')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('hello.yaml') });
});
