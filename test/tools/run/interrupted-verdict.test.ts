/* Ctrl-C during the experiments of a verdict. These tests run the built program. */
// @module-tag long

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, inShell, start } from '../../cli/invoke.ts';
import { IS_POSIX } from '../../platform.ts';

/** One run is short, but the experiments repeat it dozens of times. */
const SCENARIO = `
name: crashes
cluster: { leader: m1 }
workload: { kind: open-loop, operations: put, rate: 200/s, timeout: 1s }
faults:
  - { at: 1s, action: compact, target: m2 }
  - { at: 2s, action: clock-jump, target: m2 }
  - { at: 3s, action: crash, target: leader, for: 3s }
  - { at: 10s, action: crash, target: leader, for: 3s }
stop: { after: 20s }
`;
const OPTIONS = ['--expect', 'errors = 0', '--jobs', '1'];

function folderWithScenario(): string {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'crashes.yaml'), SCENARIO);
  return folder;
}

/** Starts a command, and sends it one SIGINT as soon as `isDue` holds for its stdout. */
async function interruptWhen(isDue: (stdout: string) => boolean, args: readonly string[], cwd: string) {
  const { child, ended } = start(args, { cwd });
  let stdout = '';
  child.stdout.on('data', (chunk) => {
    stdout += chunk;
  });
  while (!isDue(stdout) && child.exitCode === null) await new Promise((resume) => setTimeout(resume, 5));
  child.kill('SIGINT');
  return ended;
}

test.runIf(IS_POSIX)(
  'a run has printed its metrics, and written --out and JUnit, before any experiment',
  { tags: 'slow' },
  async () => {
    const cwd = folderWithScenario();
    const outputs = ['--out', 'out', '--junit', 'junit.xml', '--report', 'report.html'];
    const args = ['run', 'crashes.yaml', '--explain', ...OPTIONS, ...outputs];
    const { exitCode, stdout } = await interruptWhen((text) => text.includes('Observed:'), args, cwd);
    expect(exitCode).toBe(130);
    expect(stdout).toMatch(/^put_latency /m);
    expect(stdout).not.toContain('Shown by experiment');
    expect(readFileSync(join(cwd, 'junit.xml'), 'utf8')).toMatch(/<failure .*Observed:/s);
    expect(existsSync(join(cwd, 'out', 'run.json'))).toBe(true);
    expect(existsSync(join(cwd, 'report.html'))).toBe(false);
  },
);

test.runIf(IS_POSIX)(
  'a sweep stops at the first Ctrl-C during a verdict, and keeps its finished run',
  { tags: 'slow' },
  async () => {
    const cwd = folderWithScenario();
    const journal = join(cwd, 'out', 'cells.jsonl');
    const isRunDone = (): boolean => existsSync(journal) && readFileSync(journal, 'utf8').includes('"index"');
    const args = ['sweep', 'crashes.yaml', '--replications', '1', '--out', 'out', ...OPTIONS];
    const { exitCode, stderr } = await interruptWhen(isRunDone, args, cwd);
    expect(exitCode).toBe(130);
    expect(stderr).toMatch(/^interrupted/m);
    expect(isRunDone()).toBe(true);
  },
);

test('a pipe gets the JUnit report only once', { tags: 'bash' }, async () => {
  const command =
    "etcdsim run crashes.yaml --set workload.rate=5/s --expect 'errors >= 0' --format json --junit /dev/stdout";
  const { stdout } = await inShell(`${command} | cat`, { cwd: folderWithScenario() });
  expect(stdout.match(/<\?xml/g)).toHaveLength(1);
});
