import { existsSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { lockFolder } from '../../../src/cli/output/folder-lock.ts';
import { emptyFolder, invoke, start } from '../invoke.ts';

/* Two processes never write to the same folder, but a lock left by a dead process blocks nobody. */

const LOCK = '.etcdsim.lock';
const SWEEP = ['sweep', 'hello', '--set', 'workload.count=5', '--jobs', '1'];

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resume) => setTimeout(resume, 10));
}

test('a running sweep locks its folder against other sweeps until its process is killed', {
  tags: 'long',
}, async () => {
  const folder = join(emptyFolder(), 'sweep');
  const { child, ended } = start([...SWEEP, '--replications', '100000', '--out', folder]);
  await until(() => existsSync(join(folder, 'cells.jsonl')) || child.exitCode !== null);
  const journal = readFileSync(join(folder, 'cells.jsonl'), 'utf8').split('\n')[0];
  const refused = await invoke(...SWEEP, '--out', folder);
  expect(refused).toMatchObject({ exitCode: 2, stdout: '' });
  expect(refused.stderr).toContain(`another etcdsim is writing to it (process ${child.pid} on `);
  expect(readFileSync(join(folder, 'cells.jsonl'), 'utf8').split('\n')[0]).toBe(journal);
  child.kill('SIGKILL');
  await ended;
  expect(existsSync(join(folder, LOCK))).toBe(true);
  await (await lockFolder(folder))();
  expect(existsSync(join(folder, LOCK))).toBe(false);
});

test.each([
  ['on another machine', { pid: 7, host: 'another-machine' }],
  ['whose PID another local process has reused', { pid: process.ppid, host: hostname() }],
])('a lock is taken over from a dead process %s', { tags: 'long' }, async (_, owner) => {
  const folder = emptyFolder();
  writeFileSync(join(folder, LOCK), JSON.stringify(owner));
  const unlock = await lockFolder(folder, { patienceMs: 1500 });
  expect(JSON.parse(readFileSync(join(folder, LOCK), 'utf8'))).toMatchObject({ pid: process.pid, host: hostname() });
  await expect(lockFolder(folder)).rejects.toThrow(/another etcdsim/);
  await unlock();
  expect(existsSync(join(folder, LOCK))).toBe(false);
});

test('a lock that another container keeps refreshing is respected, even with the same PID and host name', async () => {
  const folder = emptyFolder();
  const path = join(folder, LOCK);
  writeFileSync(path, JSON.stringify({ pid: process.pid, host: hostname(), namespace: 'another' }));
  const beat = setInterval(() => utimesSync(path, new Date(), new Date()), 100);
  onTestFinished(() => clearInterval(beat));
  await expect(lockFolder(folder)).rejects.toThrow(/another etcdsim/);
});
