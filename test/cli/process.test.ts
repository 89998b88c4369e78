import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { IS_POSIX } from '../platform.ts';
import { emptyFolder, inShell, invoke, invokeBuilt, start } from './invoke.ts';

/* Behaviour that needs a separate process: signals, pipes and exit codes. These tests run the built program; npm test builds it first. */

test.runIf(IS_POSIX)(
  'an interrupted sweep saves its finished runs, and --resume completes it',
  { tags: 'slow' },
  async () => {
    const out = join(emptyFolder(), 'sweep');
    const journal = join(out, 'cells.jsonl');
    const command = ['sweep', 'hello', '--set', 'workload.count=800', '--replications', '12', '--format', 'csv'];
    const { child, ended } = start([...command, '--jobs', '2', '--out', out]);
    const doneSoFar = () => (existsSync(journal) ? readFileSync(journal, 'utf8').split('"index"').length - 1 : 0);
    while (doneSoFar() < 2 && child.exitCode === null) await new Promise((resume) => setTimeout(resume, 5));
    child.kill('SIGINT');
    const interrupted = await ended;
    expect(interrupted).toMatchObject({ exitCode: 130, stdout: '' });
    expect(interrupted.stderr).toMatch(/interrupted: \d+ of 12 runs done, saved in .*; continue with --resume/);
    expect(existsSync(join(out, 'sweep.csv'))).toBe(false);
    const kept = doneSoFar();
    expect(kept).toBeGreaterThanOrEqual(2);
    expect(kept).toBeLessThan(12);
    const resumed = await invokeBuilt([...command, '--jobs', '2', '--out', out, '--resume']);
    expect(resumed.exitCode).toBe(0);
    expect(resumed.stdout).toBe(readFileSync(join(out, 'sweep.csv'), 'utf8'));
    expect((await invoke(...command, '--jobs', '1')).stdout).toBe(resumed.stdout);
  },
);

test.runIf(IS_POSIX)('an interrupted run exits with 130 and writes nothing', async () => {
  const out = join(emptyFolder(), 'run');
  // The warning about the jitter is printed just before the run begins.
  const set = ['workload.count=50000', 'stop.after=5h', 'network.members.egress.jitter=20ms'];
  const { child, ended } = start(['run', 'hello', ...set.flatMap((setting) => ['--set', setting]), '--out', out]);
  await once(child.stderr, 'data');
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ exitCode: 130, stdout: '' });
  expect(existsSync(out)).toBe(false);
});

test('a sweep stops at the first write error and keeps its earlier results', { tags: 'bash' }, async () => {
  const out = join(emptyFolder(), 'sweep');
  // Files of more than 8 blocks are refused, as on a full disk.
  const command = `sweep hello --set workload.count=5 --replications 400 --jobs 1 --out ${out}`;
  const { exitCode, stdout, stderr } = await inShell(`ulimit -f 8; etcdsim ${command}`);
  expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
  expect(stderr).toMatch(/^error: .*cells\.jsonl: file too large\n$/);
  const kept = readFileSync(join(out, 'cells.jsonl'), 'utf8').split('\n').length - 2;
  expect(kept).toBeGreaterThan(0);
  expect(kept).toBeLessThan(100);
});

test('etcdsim exits cleanly if the reader closes stdout early', async () => {
  const { child, ended } = start(['schema']);
  await once(child.stdout, 'data');
  child.stdout.destroy();
  const { exitCode, stderr } = await ended;
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
});

test('without a command, etcdsim prints its usage to stderr and exits with 2', async () => {
  const { exitCode, stdout, stderr } = await start([]).ended;
  expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
  expect(stderr).toMatch(/^Usage: etcdsim/);
});

test('an internal error exits with 3 and prints a source-mapped stack trace', { tags: 'bash' }, async () => {
  // A bug in the middle of the simulation.
  const bug = join(emptyFolder(), 'bug.cjs');
  writeFileSync(
    bug,
    `const { floor } = Math;
    let calls = 0;
    Math.floor = (value) => {
      if (++calls === 5000) throw new TypeError('a bug');
      return floor(value);
    };`,
  );
  const { exitCode, stdout, stderr } = await inShell(
    `NODE_OPTIONS='--require=${bug} --stack-trace-limit=100' etcdsim run hello`,
  );
  expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' });
  expect(stderr).toMatch(/^internal error: TypeError: a bug\n/);
  const [, line] = /at run\w* \(src\/run\/run\.ts:(\d+):\d+\)/.exec(stderr)!;
  const source = readFileSync(new URL('../../src/run/run.ts', import.meta.url), 'utf8').split('\n');
  expect(source[Number(line) - 1]).toMatch(/simulator\.run\(|settle\(/);
  expect(stderr).not.toContain('dist/program/simulator');
});
