import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const SWEEP = 'sweep: { axes: { delay: [0ms, 20ms, 40ms] } }';

function fileWith(sweep: string): string {
  const file = join(emptyFolder(), 'delays.yaml');
  const workload = 'workload: { kind: closed-loop, operations: put, clients: 1, count: 3 }';
  writeFileSync(file, `name: delays\n${workload}\nexpect: [wait_mean < 30ms, errors = 0]\n${sweep}`);
  return file;
}

test('a failing sweep begins with the failure, and its last line counts the assertions', async () => {
  const junit = join(emptyFolder(), 'junit.xml');
  const { stdout, stderr, exitCode } = await invoke('sweep', fileWith(SWEEP), '--jobs', '1', '--junit', junit);
  expect(stdout).toMatch(/^Failed: wait_mean < 30ms, at 20 ms one-way delay and above/);
  expect(stderr).toMatch(/\nAssertions: 1 failed \| 1 passed \(2\)\n$/);
  expect(exitCode).toBe(1);
});

test('a failing sweep without axes begins with the failure', async () => {
  const { stdout } = await invoke('sweep', fileWith(''), '--jobs', '1', '--set', 'delay=20ms');
  expect(stdout).toMatch(/^Failed: wait_mean < 30ms\./);
});

test.each([
  [SWEEP, true],
  ['sweep: { replications: 2 }', true],
  ['', false],
])('run passes a file with assertions and "%s", and reports a skipped sweep: %s', async (sweep, isSkipped) => {
  const junit = join(emptyFolder(), 'junit.xml');
  const { stderr, exitCode } = await invoke('run', fileWith(sweep), '--junit', junit);
  expect(stderr.includes('checked only one run')).toBe(isSkipped);
  expect(readFileSync(junit, 'utf8').includes('<skipped')).toBe(isSkipped);
  expect(exitCode).toBe(0);
});
