// @module-tag long
import { describe, expect, test } from 'vitest';
import { runCluster } from './run-cluster.ts';

const oneMember = (apiservers: number) => ({ members: 1, topology: 'external', apiservers });

test('the load balancer removes an API server without etcd after three checks that time out', () => {
  const cluster = { leader: 'm2', topology: 'stacked', apiservers: 3 };
  const { value } = runCluster({ nodes: 0 }, '25s', { cluster, faults: [{ at: '5s', action: 'crash', target: 'm1' }] });
  // Up to 2 s until the first check, three timeouts of 2 s, and two pauses of 2 s. A real HAProxy took 11 to 12 s.
  const removedAfterSec = 20 - value('apiserver_not_ready_time');
  expect(removedAfterSec).toBeGreaterThanOrEqual(10);
  expect(removedAfterSec).toBeLessThanOrEqual(12);
});

describe('while etcd stalls for 25 s', () => {
  const faults = [{ at: '5s', action: 'pause', target: 'm1', for: '25s' }];
  const run = (apiservers: number, workload: object) =>
    runCluster({ nodes: 6, probe: { gets: '2/s' }, ...workload }, '50s', { cluster: oneMember(apiservers), faults });

  test("the load balancer refuses the users' new connections, but the kubelets keep theirs", () => {
    const refused = run(2, {}).calls.filter(({ failure }) => failure === 'unreachable');
    // From 10 to 12 s into the stall, until 2 to 4 s after it.
    expect(refused.length).toBeGreaterThanOrEqual(2 * 15);
    expect(refused.length).toBeLessThanOrEqual(2 * 19);
    expect(new Set(refused.map(({ caller }) => caller))).toEqual(new Set(['probe']));
  });

  test.each([
    ['a single API server', 1, {}],
    ['no load balancer', 2, { 'load-balancer': false }],
    ['users who name their API server', 2, { users: { apiserver: 1 } }],
  ])('no GET fails with %s', (_, apiservers, workload) => {
    expect(run(apiservers, workload).value('user_calls_failed')).toBe(0);
  });
});

test('a kubelet that the load balancer refuses backs off, and renews its lease once an API server is ready', () => {
  const faults = [{ at: '1s', action: 'crash', target: 'm1', for: '150s' }];
  const { calls } = runCluster({ nodes: 1 }, '220s', { cluster: oneMember(2), faults });
  const heartbeats = calls.filter(({ caller }) => caller === 'heartbeat');
  const refused = heartbeats.filter(({ failure }) => failure === 'unreachable');
  // The API servers are gone for about 90 s, and the back-off has reached 7 s.
  expect(refused.length).toBeGreaterThan(5);
  expect(refused.length).toBeLessThan(30);
  expect(heartbeats.at(-1)).toMatchObject({ verb: 'update', failure: undefined });
});

test.each([
  ['1.20', 0],
  ['1.34', 2],
])('in %s, losing the etcd for events makes %i of two API servers fail their liveness probe', (version, count) => {
  const faults = [{ at: '1s', action: 'crash', target: 'm1' }];
  const workload = { version, nodes: 1, events: 'only', probe: { updates: '1/s' } };
  const { value } = runCluster(workload, '95s', { cluster: oneMember(2), faults });
  expect([value('apiserver_restarts'), value('user_calls_failed') > 0]).toEqual([count, count > 0]);
});

describe.each(['1.20', '1.34'])('a restarting API server of %s, with data that takes 16 s to transfer,', (version) => {
  const readySec = (resource: string): number =>
    runCluster({ kind: 'kube-apiserver-init', version, restart: true }, '2m', {
      cluster: { leader: 'm1', prefill: { size: '200MB', keys: 2000, prefix: `/registry/${resource}/` } },
      network: { 'segment-offload': 'auto', members: { 'line-rate': '100Mbit' } },
    }).value('readyz');

  test('is not ready before it has read its Secrets', () => {
    expect(readySec('secrets')).toBeGreaterThan(14);
  });

  test('does not wait for stored events', () => {
    expect(readySec('events')).toBeLessThan(7);
  });
});
