import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { emptyFolder, inFolder, invoke } from './invoke.js';

const SCENARIO = `
name: promised
cluster: { leader: m1 }
workload: { kind: open-loop, operations: put, rate: 40/s, count: 200 }
faults: [{ at: 2s, action: crash, target: leader, for: 3s }]
stop: { after: 15s }
`;

function written(): string {
  const file = join(emptyFolder(), 'promised.yaml');
  writeFileSync(
    file,
    `${SCENARIO}expect: [errors = 0, put_latency_median < 100ms, drill.leader-dies.no_writes < 3s]\n`,
  );
  return file;
}

describe('a broken promise', () => {
  test('ends a run with exit code 1, and names the figure and the cause', async () => {
    const file = written();
    const junit = `${file}.xml`;
    const { exitCode, stdout, stderr } = await invoke('run', file, '--junit', junit, '--format', 'json');
    expect(exitCode).toBe(1);
    const errors = JSON.parse(stdout).metrics.errors.value;
    expect(stderr).toContain(`broken: errors = 0\n  ${errors} in the run\n`);
    expect(stderr).toMatch(/m1 was killed at 2 s/);
    expect(stderr).toContain('kept: put_latency_median < 100ms, by the run');
    const xml = readFileSync(junit, 'utf8');
    expect(xml).toContain('tests="2" failures="1"');
    expect(xml).toMatch(/name="errors = 0"><failure message="broken: errors = 0">.*m1 was killed/s);
    expect(xml).toContain('<testcase classname="promised" name="put_latency_median &lt; 100ms"/>');
  });

  test('is counted over all runs of a sweep', async () => {
    const { exitCode, stderr } = await invoke(
      ...[
        'sweep',
        written(),
        '--vary',
        'client.balancer=round-robin,pick-leader',
        '--replications',
        '2',
        '--jobs',
        '1',
      ],
      ...['--expect', 'put_latency_min < 1us'],
    );
    expect(exitCode).toBe(1);
    expect(stderr).toContain('broken: put_latency_min < 1us, kept by 0 of 4 runs');
    expect(stderr).toMatch(/in client\.balancer=\S+, replication \d/);
  });

  test('about a failure is checked by drill', async () => {
    const { exitCode, stderr } = await invoke(
      ...['drill', written(), '--failures', 'leader-dies', '--replications', '2', '--jobs', '1'],
      ...['--expect', 'drill.leader-dies.leader_changes = 0'],
    );
    expect(exitCode).toBe(1);
    expect(stderr).toContain('kept: drill.leader-dies.no_writes < 3s, by both runs');
    expect(stderr).toContain('broken: drill.leader-dies.leader_changes = 0, kept by 0 of 2 runs');
  });
});

test.each([
  ['erors = 0', 'did you mean errors?'],
  ['errors', 'expected a figure, a comparison and a value'],
  ['put_latency_p99 < 100', 'did you mean 100ms'],
  ['drill.leader-dies.no_writes < 3s', 'etcdsim drill checks it'],
])('a promise that cannot be checked is bad input: %s', async (promise, hint) => {
  const { exitCode, stdout, stderr } = await invoke('run', written(), '--expect', promise);
  expect([exitCode, stdout]).toEqual([2, '']);
  expect(stderr).toContain(hint);
});

test('one in a scenario is shown in its line', async () => {
  const { exitCode, stderr } = await invoke('run', written(), '--set', 'expect=[erors = 0]');
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(/expect\[0\]: expected a figure of a run/);
});

/** The commands of a build. */
const commandsIn = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => line.startsWith('npx etcdsim ')).map((line) => line.slice('npx '.length));

test('the builds in docs/ci.md pass', async () => {
  const folder = emptyFolder();
  cpSync('examples/ci', folder, { recursive: true });
  const read = (name: string) => parse(readFileSync(join(folder, name), 'utf8'));
  const github = read('github-actions.yaml').jobs.promises.steps.map(({ run = '' }) => run);
  const gitlab = read('gitlab-ci.yaml').promises.script;
  const commands = commandsIn(github);
  expect(commands).toHaveLength(2);
  // Both builds run the same.
  expect(commandsIn(gitlab).map((line) => line.replace(' || broken=1', ''))).toEqual(commands);
  const [run, drill] = commands.map((command) => command.split(' ').slice(1));
  const outcomes = [
    await inFolder(folder, () => invoke(...run!)),
    await inFolder(folder, () => invoke(...drill!, '--jobs', '1')),
  ];
  expect(outcomes.flatMap(({ stderr }) => stderr.match(/^kept: .*/gm) ?? [])).toHaveLength(4);
  expect(outcomes.map(({ exitCode }) => exitCode)).toEqual([0, 0]);
});
