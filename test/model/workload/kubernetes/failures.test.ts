// @module-tag long
import { mean } from 'd3-array';
import { describe, expect, it } from 'vitest';
import { Observations } from '../../../../src/model/observations.ts';
import type { ApiCallEvent } from '../../../../src/model/workload/index.ts';
import { runScenario } from '../../../../src/run/index.ts';
import { parseScenario } from '../../../../src/scenario/index.ts';
import { OPTIONS, resolved } from '../../../run/scenarios.ts';

const STACKED = 'leader: m2, topology: stacked, apiservers: 3';

interface Setting {
  readonly cluster?: string;
  readonly network?: string;
  readonly client?: string;
  readonly workload: string;
  readonly faults?: readonly string[];
  readonly seconds: number;
}

const textOf = ({
  cluster = 'leader: m2',
  network = '',
  client = '',
  workload,
  faults = [],
  seconds,
}: Setting): string => `
name: test
cluster: { disk: memory, ${cluster} }
network: { ${network} }
client: { ${client} }
workload: { kind: kubernetes, ${workload} }
faults: [${faults.map((fault) => `{ ${fault} }`).join(', ')}]
stop: { after: ${seconds}s }
`;

function run(setting: Setting, replication = 0) {
  const observations = new Observations();
  const events: ApiCallEvent[] = [];
  observations.subscribe('api', (event) => events.push(event));
  const { result, startUs } = runScenario(resolved(textOf(setting)), { ...OPTIONS, replication, observations });
  const ends = new Map(events.flatMap((event) => (event.kind === 'api-call-ended' ? [[event.id, event]] : [])));
  const calls = events.flatMap((event) => {
    if (event.kind !== 'api-call-sent' || event.atUs < startUs) return [];
    const end = ends.get(event.id);
    return [
      {
        ...event,
        sentSec: (event.atUs - startUs) / 1e6,
        tookSec: end && (end.atUs - event.atUs) / 1e6,
        failure: end?.failure,
      },
    ];
  });
  return {
    calls,
    metric: (name: string): number => result.metrics[name]?.value ?? 0,
    /** The times of the matching timeline entries, in seconds. */
    times: (pattern: RegExp): number[] =>
      result.timeline.filter(({ text }) => pattern.test(text)).map(({ timeMs }) => timeMs / 1000),
  };
}

describe('a stacked cluster with a dead member', () => {
  const withDead = (member: string, more: string, replication: number) =>
    run(
      {
        cluster: STACKED,
        workload: `nodes: 9, pods: 1/s, replicas: 0, ${more}`,
        faults: [`at: 2s, action: crash, target: ${member}`],
        seconds: 50,
      },
      replication,
    );

  it('redirects users to other API servers, but starts no pods on nodes that still use the affected API server', {
    tags: 'slow',
  }, () => {
    const metrics = ['m1', 'm3', 'm1', 'm3'].map((member, replication) => {
      const { metric, calls, times } = withDead(member, 'lease-holders: 2, pod-lifetime: 100s', replication);
      const [outSec] = times(new RegExp(`apiserver${member[1]} is not ready`));
      expect(outSec).toBeGreaterThan(2 + 3 * 2);
      expect(outSec).toBeLessThan(2 + 3 * 6 + 2);
      const later = calls.filter(({ caller, sentSec }) => caller === 'user' && sentSec > outSec!);
      expect(new Set(later.map(({ apiserver }) => `m${apiserver + 1}`))).not.toContain(member);
      return metric;
    });
    // On average, a third of the 50 pods go to those nodes. In a single run, that number has a standard deviation of 3.3.
    expect(mean(metrics, (metric) => metric('pods_never_started'))).toBeCloseTo(50 / 3, -1);
    expect(mean(metrics, (metric) => metric('pod_start_count'))).toBeCloseTo(100 / 3, -1);
  });

  it('times out writes after 34 s and reads after 60 s for users pinned to the affected API server', () => {
    const { calls, metric } = run({
      cluster: STACKED,
      workload: 'nodes: 0, probe: { updates: 1/s, lists: 1/s }, users: { apiserver: 1 }, lease-holders: 2',
      faults: ['at: 2200ms, action: crash, target: m1'],
      seconds: 70,
    });
    const waits = (verb: string) =>
      new Set(
        calls
          .filter((call) => call.verb === verb && call.caller === 'probe' && call.failure)
          .map(({ tookSec }) => Math.round(tookSec!)),
      );
    expect([waits('update'), waits('list')]).toEqual([new Set([34]), new Set([60])]);
    expect(metric('user_calls_failed: update timeout')).toBe(33);
    expect(metric('user_calls_failed: list timeout')).toBe(8);
    expect(metric('user_calls_unanswered')).toBeGreaterThan(90);
    expect(metric('user_write_gap')).toBeCloseTo(68, 0);
    // The standby components next to that API server also time out, but they do not count as users.
    expect(metric('api_calls_failed: get timeout')).toBeGreaterThan(10);
    expect(metric('user_calls_failed')).toBe(41);
  });

  it('stops the affected API server after about 80 s of failed liveness probes, and restarts it with a growing back-off', () => {
    const setting = { cluster: STACKED, faults: ['at: 1s, action: crash, target: m1, for: 190s'], seconds: 230 };
    const workload = 'nodes: 0, custom-resources: 5, custom-resource-updates: 1/s';
    const { times, calls } = run({ ...setting, workload });
    const [stopSec] = times(/apiserver1 has failed 8 liveness probes/);
    expect(stopSec).toBeGreaterThan(1 + 70);
    expect(stopSec).toBeLessThan(1 + 83);
    // The grace period, a restart, and the dial timeout; then back-offs of 10 and 20 s.
    const exits = times(/apiserver1 exits: it cannot connect/);
    expect(exits[0]! - stopSec!).toBeCloseTo(30 + 1 + 20.25, 0);
    expect(exits[1]! - exits[0]!).toBeCloseTo(10 + 20.25, 0);
    const [backSec] = times(/apiserver1 is ready again/);
    const served = calls.filter(
      (call) => call.caller === 'operator' && call.apiserver === 0 && call.sentSec > backSec!,
    );
    expect(served.length).toBeGreaterThan(0);
    expect(served.filter(({ failure }) => failure)).toEqual([]);
    expect(
      run({ ...setting, workload: 'nodes: 0, static-pods: false', seconds: 100 }).metric('apiserver_restarts'),
    ).toBe(0);
  });
});

describe('an API server whose etcd member has no leader for over 30 s', () => {
  it('temporarily stops serving watches and unpaginated lists after a storm of watch retries', () => {
    const { metric, times, calls } = run({
      cluster: `${STACKED}, version: "3.4", shared-cores: 1`,
      workload: 'nodes: 3, probe: { lists: 1/s, watches: true }, users: { apiserver: 1 }, lease-holders: 2',
      faults: ['at: 1s, action: partition, target: m1, for: 45s'],
      seconds: 55,
    });
    expect(times(/apiserver1 .* retry storm/)).toHaveLength(1);
    expect(metric('watch_retries')).toBeGreaterThan(10_000);
    const [overSec] = times(/apiserver1 reinitializes/);
    expect(overSec! - 1).toBeGreaterThan(33);
    expect(overSec! - 1).toBeLessThan(37);
    expect(metric('user_watches_closed')).toBe(2);
    expect(metric('user_watches_refused')).toBeGreaterThan(10);
    const rejected = calls.filter(({ failure }) => failure === 'cache-not-ready');
    expect(rejected.length).toBeGreaterThan(8);
    for (const { sentSec, tookSec } of rejected) expect([sentSec > overSec! - 1, tookSec! < 1]).toEqual([true, true]);
    expect(calls.findLast(({ verb, tookSec }) => verb === 'list' && tookSec)!.failure).toBeUndefined();
  });
});

describe('control plane leases', () => {
  it('are held through the API server specified by `lease-holders`', () => {
    const { calls } = run({ cluster: STACKED, workload: 'nodes: 0, lease-holders: 3', seconds: 5 });
    const holders = calls.filter(({ caller }) => caller === 'lease-holder');
    expect(new Set(holders.map(({ apiserver }) => apiserver))).toEqual(new Set([2]));
  });

  // The scheduler has released its lease since Kubernetes 1.22.
  it('are released on exit by the 1.34 scheduler, but not by the 1.20 scheduler or the controller manager', () => {
    const paused = (version: string, name: string): readonly number[] =>
      [0, 1, 2].map((replication) => {
        const cluster = 'members: 1, leader: m1';
        const faults = ['at: 1s, action: pause, target: m1, for: 14s'];
        return run({ cluster, workload: `nodes: 0, version: "${version}"`, faults, seconds: 40 }, replication).metric(
          name,
        );
      });
    // Releasing the lease fails in about half of all runs.
    expect(Math.min(...paused('1.34', 'without_scheduler'))).toBeLessThan(6);
    expect(Math.min(...paused('1.34', 'without_controller_manager'))).toBeGreaterThan(15);
    expect(Math.min(...paused('1.20', 'without_scheduler'))).toBeGreaterThan(15);
  });
});

describe('API Priority and Fairness', () => {
  const stalled = (seats: number) =>
    run({
      workload: `nodes: 200, apiserver-seats: ${seats}, probe: { updates: 20/s }`,
      faults: ['m1', 'm2', 'm3'].map((member) => `at: 1s, action: pause, target: ${member}, for: 6s`),
      seconds: 15,
    });

  it('throttles calls when a stalled etcd exhausts the seats, but exempts the probe', () => {
    const { metric, calls } = stalled(60);
    expect(metric('api_calls_throttled')).toBeGreaterThan(20);
    expect(calls.filter(({ caller, failure }) => caller === 'probe' && failure === 'throttled')).toEqual([]);
    expect(stalled(600).metric('api_calls_throttled')).toBe(0);
  });
});

describe('a lost node', () => {
  it('becomes Ready again even if a previous controller manager marked it NotReady', () => {
    const { times } = run({
      cluster: STACKED,
      workload: 'nodes: 3, lease-holders: 2',
      faults: [
        'at: 1s, action: power-off, target: m1, zone: true, for: 100s',
        'at: 60s, action: power-off, target: m2, for: 20s',
      ],
      seconds: 130,
    });
    expect(times(/all nodes are Ready again/).map((seconds) => seconds > 101)).toEqual([true]);
  });

  it('has its pods marked as not ready until its kubelet returns', () => {
    const { metric, calls } = run({
      cluster: STACKED,
      workload: 'nodes: 6, deployments: 4, replicas: 3, services: true, lease-holders: 2',
      faults: ['at: 1s, action: power-off, target: m1, zone: true, for: 65s'],
      seconds: 75,
    });
    expect([metric('nodes_not_ready'), metric('pods_not_ready')]).toEqual([2, 4]);
    const writes = (caller: string, resource: string) =>
      calls.filter((call) => call.caller === caller && call.verb !== 'get' && call.resource === resource);
    expect(writes('kubelet', 'pods').filter(({ sentSec }) => sentSec >= 66)).toHaveLength(4);
    // Each pod leaves its Service, and comes back.
    expect(writes('controller', 'services/endpoints').length).toBeGreaterThanOrEqual(8);
  });
});

it('a controller manager exits if its API server is still running its hooks 10 s after it took the lease', () => {
  const { times } = run({
    cluster: 'leader: m2, topology: stacked, apiservers: 1',
    network: 'members: { egress: { delay: 45ms } }',
    workload: 'version: "1.34", nodes: 3',
    faults: ['at: 5s, action: power-off, target: m1, for: 10s'],
    seconds: 75,
  });
  const [first, second] = times(/has a controller manager again/);
  const exits = times(/the controller manager exits/);
  expect(exits).toHaveLength(1);
  expect(exits[0]! - first!).toBeCloseTo(10, 0);
  // The next process has to wait for the lease of 15 s.
  expect(second! - exits[0]!).toBeGreaterThan(13);
});

it('the controller manager marks all 80 lost nodes NotReady in time, even at 100 ms one-way delay', () => {
  const marked = (delay: string) =>
    run({
      cluster: 'leader: m1, topology: stacked, apiservers: 3',
      network: `members: { egress: { delay: ${delay} } }`,
      workload: 'version: "1.34", nodes: 240, lease-holders: 1',
      faults: ['at: 1s, action: power-off, target: m2, zone: true'],
      seconds: 65,
    }).metric('nodes_not_ready');
  // Each of the 80 nodes takes two calls of 0.3 s. One worker would mark 25 of them by then, and the rate limit allows all.
  expect([marked('0ms'), marked('100ms')]).toEqual([80, 80]);
});

it('from Kubernetes 1.37 on, a stale lease watch does not make healthy nodes NotReady', () => {
  const marked = (version: string) =>
    ['m2', 'm3'].map((follower) =>
      [0, 1].map((replication) => {
        const lease = 'leader-elect-lease-duration: 137s, leader-elect-renew-deadline: 107s';
        const setting = {
          cluster: 'version: "3.7", leader: m1',
          workload: `version: "${version}", nodes: 12, ${lease}`,
          faults: [`at: 5s, action: slow-disk, target: ${follower}, extra: 100s`],
          seconds: 80,
        };
        return run(setting, replication).metric('nodes_not_ready');
      }),
    );
  // The watch is served by a random member.
  expect(Math.max(...marked('1.36').flat())).toBeGreaterThan(0);
  expect(marked('1.37').flat()).toEqual([0, 0, 0, 0]);
});

describe('Kubernetes 1.38', () => {
  it('falls back to etcd after 3 s if a GET waits for a stalled watch', () => {
    // Reads go to the leader, while the watches stay spread over all members.
    const slowestGetSec = (version: string, follower: string, replication: number) => {
      const setting = {
        cluster: 'leader: m1',
        client: 'balancer: follow-leader',
        workload: `version: "${version}", nodes: 0, probe: { updates: 5/s, gets: 5/s }`,
        faults: [`at: 1s, action: pause, target: ${follower}`],
        seconds: 5,
      };
      const gets = run(setting, replication).calls.filter(({ verb, caller }) => verb === 'get' && caller === 'probe');
      expect(gets.length).toBeGreaterThan(20);
      return Math.max(...gets.map(({ tookSec = 0 }) => tookSec));
    };
    // The service account watch is served by a random member.
    const slowest = (version: string) =>
      Math.max(...['m2', 'm3'].flatMap((follower) => [0, 1, 2].map((each) => slowestGetSec(version, follower, each))));
    expect(slowest('1.37')).toBeLessThan(0.1);
    expect(slowest('1.38')).toBeCloseTo(3, 1);
  });

  it('deletes about as many pods as 1.37, although its watches omit previous values', () => {
    const podsOf = (version: string) => {
      const { calls } = run({ workload: `version: "${version}", nodes: 5, pods: 2/s`, seconds: 20 });
      return calls.filter(({ verb, resource }) => verb === 'delete' && resource === 'pods').length;
    };
    expect(podsOf('1.38') / podsOf('1.37')).toBeCloseTo(1, 0);
  });
});

describe('Kubernetes 1.37', () => {
  it.each([
    ['3.7', [true]],
    ['3.6', [true, false]],
  ])(
    'tries RangeStream to fill its caches from etcd %s, and paginates only if that is unsupported',
    (version, expected) => {
      const scenario = resolved(`
name: test
cluster: { members: 3, version: "${version}" }
workload: { kind: kube-apiserver-init, version: "1.37" }
`);
      const { history, result } = runScenario(scenario, { ...OPTIONS, history: true });
      const lists = history.flatMap(({ request }) =>
        request.kind === 'range' && request.rangeEnd !== undefined && !request.countOnly ? [request] : [],
      );
      expect([...new Set(lists.map(({ streamed }) => streamed === true))]).toEqual(expected);
      expect(result.metrics['total']!.value).toBeLessThan(15);
      expect(result.metrics['errors']!.value).toBe(0);
    },
  );
});

it.each(['users: { apiserver: 4 }', 'lease-holders: 4'])(
  'the setting "%s" is rejected if there are only three API servers',
  (workload) => {
    const parsed = parseScenario(textOf({ cluster: STACKED, workload, seconds: 1 }), 'test.yaml');
    expect(parsed).toMatchObject({ ok: false, errors: [{ message: expect.stringContaining('at most 3, found 4') }] });
  },
);
