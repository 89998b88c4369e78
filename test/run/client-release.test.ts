import { describe, expect, test } from 'vitest';
import { clientRelease } from '../../src/model/client/release.ts';
import { runScenario } from '../../src/run/run.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

type Settings = Record<string, string>;

const IDLE = 'name: client\nworkload: { kind: idle }\nstop: { after: 1s }';

function valuesOf(text: string, set: Settings, ...names: readonly string[]) {
  const { metrics } = runScenario(resolved(`name: client\n${text}`, set), OPTIONS).result;
  return names.map((name) => metrics[name]!.value);
}

test.each<[Settings, string, number?]>([
  [{}, '3.6'],
  [{ 'cluster.version': '3.4.23' }, '3.4', 23],
  [{ 'cluster.version': '3.4.23', 'client.version': '3.4' }, '3.4'],
  [{ 'client.version': '3.5.13' }, '3.5', 13],
  [{ workload: '{ kind: kube-apiserver-init }' }, '3.4', 13],
  [{ workload: '{ kind: kubernetes, version: 1.37 }' }, '3.7'],
  [{ workload: '{ kind: kubernetes }', 'client.version': '3.5' }, '3.5'],
])('with %j, the client release is %s', (set, version, patch = undefined) => {
  expect(resolved(IDLE, set).client.release).toEqual(clientRelease(version, patch));
});

test('a version may include its patch number, and an unknown version gets a suggestion', () => {
  const cluster = '{ version: 3.7.1, patch: 9, members: [m1, { name: m2, version: v3.6.14 }, m3] }';
  const { members } = resolved(IDLE, { cluster }).cluster;
  expect(members.map(({ version, patch }) => `${version}.${patch}`)).toEqual(['3.7.1', '3.6.14', '3.7.1']);
  expect(parseScenario(`${IDLE}\ncluster: { version: 3.8 }`, 'x')).toMatchObject({
    errors: [{ hint: 'did you mean 3.7?' }],
  });
});

describe('a learner among four endpoints', () => {
  const LEARNER = `
cluster: { members: [m1, m2, m3, { name: m4, spare: true }], leader: m1 }
client: { endpoints: [m1, m2, m3, m4] }
workload:
  kind: mixed
  streams:
    put: { operation: put, prefix: /k/, keys: 1, rate: 10/s, arrivals: even, at: 8s, count: 20 }
    get: { operation: get, keys: 1, rate: 10/s, arrivals: even, at: 8s, count: 20 }
    w: { operation: watch, prefix: /k/, callers: 12, connections: 12, at: 7s }
faults: [{ at: 0s, action: add-learner, target: m4 }]`;

  // Source: measurements/clientv3/.
  test.each([
    ['3.4.23', '3.5', 5, 0],
    ['3.4.23', '3.6', 5, 5],
    ['3.5.30', '3.5', 0, 0],
    ['3.5.30', '3.6', 5, 5],
    ['3.6.14', '3.5', 5, 5],
    ['3.6.14', '3.6', 0, 0],
  ])(
    'makes client %s on etcd %s fail %i of 20 puts and %i of 20 gets, but miss no watch events',
    (client, members, puts, gets) => {
      const set = { 'client.version': client, 'cluster.version': members };
      expect(valuesOf(LEARNER, set, 'errors_put', 'errors_get', 'watch_events_missing_w')).toEqual([puts, gets, 0]);
    },
  );
});

describe('watches on a member that hangs', () => {
  const HANGS = `
cluster: { members: 3, leader: m2 }
workload:
  kind: mixed
  streams:
    put: { operation: put, prefix: /k/, rate: 1/s, arrivals: even, count: 1, to: m2 }
    w: { operation: watch, prefix: /k/, callers: 200, connections: 200, at: 0.5s }
faults: [{ at: 0.9s, action: pause, target: m1 }]
stop: { after: 15s, when-done: false }`;

  test.each([
    ['3.4.27', 0.59],
    ['3.4.28', 0.33],
  ])('make up the expected share of all watches if it is the first endpoint (client %s: %f)', (version, share) => {
    const [missing] = valuesOf(HANGS, { 'client.version': version }, 'watch_events_missing_w');
    expect(Math.abs(missing! / 200 - share)).toBeLessThan(0.1);
  });

  test('fail over after about 12 s, because gRPC raises a keepalive time of 2 s to 10 s', () => {
    const client = '{ keepalive-time: 2s, keepalive-timeout: 2s }';
    expect(valuesOf(HANGS, { client }, 'watch_lag_w')[0]).toBeCloseTo(11.5, 0);
    expect(parseScenario(`${IDLE}\nclient: ${client}`, 'x')).toMatchObject({
      warnings: [{ path: 'client.keepalive-time' }],
    });
  });
});

describe('a control plane', { tags: 'long' }, () => {
  const START = `
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 15ms } } }
workload: { kind: kube-apiserver-init, version: "1.36" }
stop: { after: 3m }`;

  test('finishes starting even if a follower loses power during start-up', () => {
    expect(valuesOf(START, { faults: '[{ at: 15s, action: power-off, target: m3 }]' }, 'total')[0]).toBeLessThan(150);
  });

  test('takes as long to start serving in Kubernetes 1.37 as in 1.36', () => {
    const serving = (version: string) =>
      valuesOf(START, { 'workload.version': version, 'stop.after': '5s' }, 'serving')[0]!;
    expect(serving('1.37')).toBeCloseTo(serving('1.36'), 0);
  });

  test('keeps its leases through a stall that is well below the renew deadline', () => {
    const stall = `
cluster: { members: 1 }
workload: { kind: kubernetes, nodes: 0 }
faults: [{ at: 1s, action: pause, target: m1, for: 20s }]
stop: { after: 30s }`;
    const patient = { 'workload.leader-elect-lease-duration': '60s', 'workload.leader-elect-renew-deadline': '40s' };
    expect([{}, patient].flatMap((set) => valuesOf(stall, set, 'leases_lost'))).toEqual([2, 0]);
  });
});

test.each(['lease-duration: 10s', 'retry-period: 9s'])(
  'leader-elect-%s is rejected as incompatible with the renew deadline',
  (setting) => {
    const parsed = parseScenario(`name: x\nworkload: { kind: kube-apiserver-init, leader-elect-${setting} }`, 'x');
    expect(parsed).toMatchObject({ errors: [{ path: 'workload.leader-elect-renew-deadline' }] });
  },
);

test('a sweep warns about a keepalive time that gRPC would raise', () => {
  const parsed = parseScenario(`${IDLE}\nsweep: { axes: { client.keepalive-time: [0s, 1s, 10s] } }`, 'x');
  expect(parsed).toMatchObject({ warnings: [{ message: expect.stringContaining('1 s is raised') }] });
});
