import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { recordingProblem } from '../../src/host/files/trace-file.ts';
import { parseScenario, type Setting } from '../../src/scenario/index.ts';
import { emptyFolder } from '../cli/invoke.ts';
import { IS_POSIX } from '../platform.ts';
import { execFileSync } from '../processes.ts';

const HEAD = 'name: good\ndescription: A test.\nworkload: { kind: sequential, operations: put, count: 10 }\n';

function parse(more: string, set: readonly Setting[] = []) {
  return parseScenario(HEAD + more, 'good.yaml', { set });
}

function errorPaths(more: string): readonly string[] {
  const parsed = parse(more);
  return parsed.ok ? [] : parsed.errors.map(({ path }) => path);
}

function warningPaths(more: string): readonly string[] {
  const parsed = parse(more);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return parsed.warnings.map(({ path }) => path);
}

describe('scenario validation accepts', () => {
  test.each([
    ['a permanent crash of a minority', 'faults: [{ at: 1s, action: crash, target: leader }]\n'],
    [
      'a temporary crash of a majority',
      'faults:\n- { at: 1s, action: crash, target: m1, for: 1s }\n- { at: 1s, action: crash, target: m2, for: 1s }\n',
    ],
    [
      'two permanent faults on the same member',
      'faults:\n- { at: 1s, action: crash, target: m1 }\n- { at: 2s, action: pause, target: m1 }\n',
    ],
    [
      'a crash of m1 after a crash of the leader, which may be m1',
      'faults:\n- { at: 1s, action: crash, target: leader }\n- { at: 2s, action: crash, target: m1 }\n',
    ],
    [
      'a majority that is partitioned only from the clients',
      'faults:\n- { at: 0s, action: partition, target: m1, from: clients }\n- { at: 0s, action: partition, target: m2, from: clients }\n',
    ],
    [
      'a quorum loss if allow-quorum-loss is set',
      'allow-quorum-loss: true\nfaults:\n- { at: 0s, action: crash, target: m1 }\n- { at: 0s, action: crash, target: m2 }\n',
    ],
    [
      'a crash of two out of five members',
      'cluster: { members: 5 }\nfaults:\n- { at: 0s, action: crash, target: m1 }\n- { at: 0s, action: crash, target: m2 }\n',
    ],
    ['a periodic fault without a start time', 'faults: [{ every: 10s, action: move-leader, target: follower }]\n'],
    [
      'an election timeout of exactly five heartbeats',
      'cluster: { raft: { heartbeat-interval: 200ms, election-timeout: 1s } }\n',
    ],
    ['an election timeout of exactly 50 s', 'cluster: { raft: { election-timeout: 50s } }\n'],
    ['total packet loss on one of three members', 'network: { hosts: { m1: { egress: { loss: 100% } } } }\n'],
    [
      'an RTT matrix that lists each pair of zones once',
      'network: { zones: { rtt: { a: { b: 2ms, a: 1ms } }, of: { m1: a, m2: b, client1: a } } }\n',
    ],
    [
      'an RTT matrix that lists the same value in both directions',
      'network: { zones: { rtt: { a: { b: 2ms }, b: { a: 2ms } }, of: { m1: a, m2: b } } }\n',
    ],
    ['a balancer fixed to the second follower', 'client: { balancer: { name: fixed, to: follower-2 } }\n'],
    ['a stacked topology with one API server per member', 'cluster: { topology: stacked, apiservers: 3 }\n'],
    [
      'sweep axes that are valid only in combination',
      'sweep: { axes: { cluster.members: [5, 7], cluster.leader: [m4, m5] } }\n',
    ],
  ])('%s', (_, more) => {
    expect(errorPaths(more)).toEqual([]);
  });
});

describe('scenario validation warns about', () => {
  test.each([
    ['network: { members: { egress: { delay: 5ms, jitter: 10ms } } }\n', 'network.members.egress.jitter'],
    ['faults: [{ at: 2m, action: crash, target: m1 }]\nstop: { after: 1m }\n', 'faults[0].at'],
    ['faults: [{ at: 1s, action: overload, target: m1, clients: 5, connections: 6 }]\n', 'faults[0].connections'],
  ])('a valid but questionable setting: %s', (more, path) => {
    expect(warningPaths(more)).toEqual([path]);
  });

  test('a value size that every member will reject', () => {
    expect(warningPaths('')).toEqual([]);
    const parsed = parse('', [{ path: 'workload.value-size', value: '2MiB' }]);
    expect(parsed.ok && parsed.warnings.map(({ place }) => place)).toEqual([
      { kind: 'flag', flag: '--set workload.value-size' },
    ]);
  });
});

describe('options of faults and balancers', () => {
  test('are passed through unparsed to the fault or balancer', () => {
    const parsed = parse(
      'client: { balancer: { name: pick-leader, poll-interval: 2s } }\n' +
        'faults:\n- { at: 1s, every: 5s, action: egress-delay, target: m1, delay: 50ms, for: 1s }\n' +
        '- { every: 3s, action: partition, target: m2, direction: in, for: 1s }\n',
    );
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
    expect(parsed.scenario.client.balancer).toEqual({ name: 'pick-leader', options: { 'poll-interval': '2s' } });
    expect(parsed.scenario.faults).toEqual([
      { atUs: 1e6, everyUs: 5e6, action: 'egress-delay', target: 'm1', forUs: 1e6, options: { delay: '50ms' } },
      { atUs: 3e6, everyUs: 3e6, action: 'partition', target: 'm2', forUs: 1e6, options: { direction: 'in' } },
    ]);
  });
});

describe('--set', () => {
  test('overrides the value in the file', () => {
    const parsed = parse('client: { balancer: random }\n', [{ path: 'client.balancer', value: 'pick-leader' }]);
    expect(parsed.ok && parsed.scenario.client.balancer.name).toBe('pick-leader');
  });

  test('reports an invalid value against the flag, not the file', () => {
    const parsed = parse('', [
      { path: 'network.members.egress.delay', value: '15' },
      { path: 'client.balancer', value: 'pick-leadre', flag: '--balancer' },
    ]);
    expect(parsed.ok ? [] : parsed.errors.map(({ place, hint }) => [place, hint])).toEqual([
      [{ kind: 'flag', flag: '--set network.members.egress.delay' }, 'did you mean 15ms, or 15s?'],
      [{ kind: 'flag', flag: '--balancer' }, 'did you mean pick-leader?'],
    ]);
  });
});

test('an error in a section does not hide other errors in that section', () => {
  const paths = errorPaths('cluster: { members: [a, b, c], leader: m1, disk: sdd, raft: { election-timeout: 60s } }\n');
  expect(paths).toEqual(['cluster.leader', 'cluster.disk', 'cluster.raft.election-timeout']);
});

test("a scenario's description is optional", () => {
  const parsed = parseScenario('name: good\nworkload: { kind: idle }\nstop: { after: 1s }\n', 'good.yaml');
  expect(parsed.ok && parsed.scenario.description).toBe('');
});

test.each([
  ['7', '7'],
  ['"7"', '7'],
  ['night-3', 'night-3'],
  ['"=cmd"', undefined],
  ['"<script>"', undefined],
  ['"\\e[31m"', undefined],
])('the seed %s is parsed as %s', (written, seed) => {
  const parsed = parse(`seed: ${written}\n`);
  expect(parsed.ok ? parsed.scenario.seed : undefined).toBe(seed);
});

test.runIf(IS_POSIX)('a device file is rejected as a recording', () => {
  expect(recordingProblem('/dev/zero')).toMatch(/found a device or pipe/);
});

test('a named pipe is rejected as a recording', { tags: 'bash' }, () => {
  const pipe = join(emptyFolder(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  expect(recordingProblem(pipe)).toMatch(/found a device or pipe/);
});

test('a permanently failing disk counts towards quorum loss, like a crash', () => {
  const fault = (target: string) => `{ at: 1s, action: failing-disk, target: ${target} }`;
  expect(errorPaths(`faults: [${fault('m1')}]\n`)).toEqual([]);
  expect(errorPaths(`faults: [${fault('m1')}, ${fault('m2')}]\n`)).toEqual(['faults[1]']);
});

test('a restart restores the quorum only if it happens before the run ends', () => {
  const crashes = '{ at: 1s, action: crash, target: m1 }, { at: 1s, action: crash, target: m2 }';
  const restartAt = (at: string) =>
    errorPaths(`stop: { after: 10s }\nfaults: [${crashes}, { at: ${at}, action: restart, target: m1 }]\n`);
  expect(restartAt('2s')).toEqual([]);
  expect(restartAt('1h')).toEqual(['faults[1]']);
});
