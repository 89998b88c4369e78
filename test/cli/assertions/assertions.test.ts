import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { emptyFolder, inFolder, invoke } from '../invoke.ts';

const SCENARIO = `
name: crash
cluster: { leader: m1 }
workload: { kind: open-loop, operations: put, rate: 40/s, count: 200 }
faults: [{ at: 2s, action: crash, target: leader, for: 3s }]
stop: { after: 15s }
`;

const ASSERTIONS = 'expect: [errors = 0, put_latency_median < 100ms, drill.leader-dies.no_writes < 3s]';

function written(text = SCENARIO + ASSERTIONS): string {
  const file = join(emptyFolder(), 'scenario.yaml');
  writeFileSync(file, `${text}\n`);
  return file;
}

describe('a failed assertion', () => {
  test('ends a run with exit code 1, and names the metric and the cause', async () => {
    const file = written();
    const junit = `${file}.xml`;
    const { exitCode, stdout, stderr } = await invoke('run', file, '--junit', junit, '--format', 'json');
    expect(exitCode).toBe(1);
    const errors = JSON.parse(stdout).metrics.errors.value;
    expect(stderr).toContain(`failed: errors = 0\n  ${errors} in the run\n`);
    expect(stderr).toMatch(/m1's crash \(/);
    expect(stderr).toMatch(/passed: put_latency_median < 100ms, but \d+ % of the requests failed/);
    const xml = readFileSync(junit, 'utf8');
    expect(xml).toContain('tests="3" failures="1" errors="0" skipped="1"');
    expect(xml).toMatch(/name="errors = 0"><failure message="failed: errors = 0">.*m1.*s crash/s);
    expect(xml).toContain('<testcase classname="crash" name="put_latency_median &lt; 100ms"/>');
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
    expect(stderr).toContain('failed: put_latency_min < 1us, in 4 of 4 runs');
    expect(stderr).toMatch(/in client\.balancer=\S+, replication \d/);
  });

  test('on a drill metric makes drill exit with 1', async () => {
    const { exitCode, stderr } = await invoke(
      ...['drill', written(), '--failures', 'leader-dies', '--replications', '2', '--jobs', '1'],
      ...['--expect', 'drill.leader-dies.leader_changes = 0'],
    );
    expect(exitCode).toBe(1);
    expect(stderr).toContain('passed: drill.leader-dies.no_writes < 3s, in both runs');
    expect(stderr).toContain('failed: drill.leader-dies.leader_changes = 0, in 2 of 2 runs');
    expect(stderr).toContain('skipped: errors = 0 (etcdsim run, sweep and compare check it)');
  });
});

test.each([
  ['erors = 0', 'did you mean errors?'],
  ['errors', 'expected a metric, a comparison and a value'],
  ['put_latency_p99 < 100', 'did you mean 100ms'],
  ['drill.leader-dies.no_writes < 3s', 'etcdsim drill checks it'],
])('run exits with 2 and a hint for an assertion that it cannot check: %s', async (assertion, hint) => {
  const { exitCode, stdout, stderr } = await invoke('run', written(), '--expect', assertion);
  expect([exitCode, stdout]).toEqual([2, '']);
  expect(stderr).toContain(hint);
});

test('the error for an invalid assertion in a scenario gives its index in expect', async () => {
  const { exitCode, stderr } = await invoke('run', written(), '--set', 'expect=[erors = 0]');
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(/expect\[0\]: expected a metric of a run/);
});

describe('unanswered requests', () => {
  const HANGING = `
name: hanging
cluster: { leader: m1 }
workload: { kind: open-loop, operations: put, rate: 100/s }
faults: [{ at: 1s, action: pause, target: m2 }]
stop: { after: 4s }
expect: [errors = 0, put_latency_p99 < 100ms, put_latency_median < 100ms, errors >= 0]
`;

  test.each([['run'], ['sweep'], ['compare', '--vary', 'client.balancer=round-robin,random', '--replications', '2']])(
    'are reported by %s, and fail upper bounds on errors and p99 latency',
    async (command, ...more) => {
      const { exitCode, stdout, stderr } = await invoke(command, written(HANGING), ...more);
      expect(exitCode).toBe(1);
      expect(stdout).toMatch(/\bunanswered\b|still\s+open/);
      expect(stderr).toMatch(/failed: errors = 0.*\n {2}(\d+) in .*: 0 errors plus \1 unanswered\n/);
      expect(stderr).toMatch(/failed: put_latency_p99 < 100ms.*\n {2}2\d{3} ms in .* unanswered requests have waited/);
      expect(stderr).toContain('passed: put_latency_median < 100ms');
      expect(stderr).toContain('passed: errors >= 0');
    },
  );

  test('do not include requests that are in flight when a healthy run stops', async () => {
    const far = ['--set', 'faults=[]', '--set', 'network.members.egress.delay=15ms'];
    const { exitCode, stdout } = await invoke('run', written(HANGING), ...far);
    expect(exitCode).toBe(0);
    expect(stdout).not.toContain('unanswered');
  });
});

describe('assertion results', () => {
  test.each([
    ['{ kind: idle }', 'unanswered = 0'],
    ['{ kind: idle }', 'acknowledged_writes_lost = 0'],
    ['{ kind: open-loop, operations: put, rate: 0.001/s }', 'errors = 0'],
    ['{ kind: open-loop, operations: put, rate: 0.001/s }', 'longest_gap < 1h'],
    ['{ kind: kubernetes, starts: true }', 'api_calls_failed = 0'],
  ])('an assertion fails if the run sent no requests: %s, %s', async (workload, assertion) => {
    const file = written(`name: quiet\nworkload: ${workload}\nstop: { after: 100ms }`);
    const { exitCode, stderr } = await invoke('run', file, '--expect', assertion, '--expect', 'leader_changes = 0');
    expect(exitCode).toBe(1);
    expect(stderr).toContain(`failed: ${assertion}\n  in the run: nothing to check`);
    expect(stderr).toContain('passed: leader_changes = 0');
  });

  test("run reports the scenario's drill assertions as skipped, on stderr and in JUnit", async () => {
    const file = written(`${SCENARIO}expect: [drill.leader-dies.no_writes < 3s]`);
    const { exitCode, stderr } = await invoke('run', file, '--junit', `${file}.xml`);
    expect(exitCode).toBe(0);
    expect(stderr).toContain('skipped: drill.leader-dies.no_writes < 3s (etcdsim drill checks it)');
    expect(readFileSync(`${file}.xml`, 'utf8')).toContain('<skipped message="etcdsim drill checks it"/>');
  });

  test("merge reports the results of the scenario's assertions", async () => {
    const file = written(`${SCENARIO}expect: [leader_changes < 5]`);
    await invoke('sweep', file, '--replications', '1', '--out', `${file}.out`);
    expect((await invoke('merge', `${file}.out`)).stderr).toContain('passed: leader_changes < 5');
  });

  test.each([
    [['--failures', 'slow-disk'], 'drill.leader-dies.no_writes < 1ms', '--failures leaves out leader-dies'],
    [['--set', 'cluster.members=1'], 'drill.leader-cut-off.p99 < 1ms', 'there is no other member'],
    [[], 'errors = 0', 'write drill.FAILURE.METRIC'],
  ])('an --expect that a drill cannot check is a usage error: %s %s', async (more, assertion, why) => {
    const { exitCode, stdout, stderr } = await invoke('drill', 'hello', ...more, '--expect', assertion);
    expect([exitCode, stdout]).toEqual([2, '']);
    expect(stderr).toContain(why);
  });

  test('an outage that outlasts the drill fails an upper bound on its duration', { tags: 'long' }, async () => {
    const noMajority = ['--set', 'cluster.members=2', '--failures', 'zone-gone', '--replications', '1'];
    const { exitCode, stderr } = await invoke(
      ...['drill', 'hello', ...noMajority, '--expect', 'drill.zone-gone.no_writes < 1h'],
    );
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/no_writes had reached \d+ (s|min) and had not ended when the run did/);
  });
});

/** The etcdsim commands among the lines of a CI script. */
const commandsIn = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => line.startsWith('npx etcdsim ')).map((line) => line.slice('npx '.length));

test('the example CI pipelines of docs/guides/ci.md pass', { tags: 'slow' }, async () => {
  const folder = emptyFolder();
  cpSync('examples/ci', folder, { recursive: true });
  const read = (name: string) => parse(readFileSync(join(folder, name), 'utf8'));
  const github = read('github-actions.yaml').jobs.assertions.steps.map(({ run = '' }) => run);
  const gitlab = read('gitlab-ci.yaml').assertions.script;
  const commands = commandsIn(github);
  expect(commands).toHaveLength(2);
  // Both pipelines run the same commands.
  expect(commandsIn(gitlab).map((line) => line.replace(' || failed=1', ''))).toEqual(commands);
  const [run, drill] = commands.map((command) => command.replaceAll('"', '').split(' ').slice(1));
  const outcomes = [
    await inFolder(folder, () => invoke(...run!)),
    await inFolder(folder, () => invoke(...drill!, '--jobs', '1')),
  ];
  expect(outcomes.flatMap(({ stderr }) => stderr.match(/^passed: .*/gm) ?? [])).toHaveLength(4);
  expect(outcomes.map(({ exitCode }) => exitCode)).toEqual([0, 0]);
});

test('a failed assertion on a size prints the value in a readable unit', async () => {
  const { stderr } = await invoke('run', 'hello', '--expect', 'peer_sent < 1kB');
  expect(stderr).toMatch(/^ {2}[\d.]+ kB in the run$/m);
});
