// @module-tag long
/* Tests when nodes become NotReady, and the consequences. The trials with real kubelets are in measurements/kubernetes-1.34-running. */
import { describe, expect, test } from 'vitest';
import { Observations } from '../../../../../src/model/observations.ts';
import { runScenario } from '../../../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../../../run/scenarios.ts';

interface Changes {
  readonly workload?: object;
  readonly client?: object;
  readonly after?: string;
}

/** A stacked cluster whose controllers run beside m2. */
function run(faults: readonly object[], { workload, client, after = '75s' }: Changes = {}) {
  const scenario = {
    name: 'nodes',
    cluster: { leader: 'm2', topology: 'stacked', apiservers: 3 },
    client,
    workload: { kind: 'kubernetes', version: '1.34', nodes: 9, 'lease-holders': 2, ...workload },
    faults,
    'allow-quorum-loss': true,
    stop: { after },
  };
  const observations = new Observations();
  const openHeartbeats = new Set<number>();
  const heartbeats: { atUs: number; hasFailed: boolean }[] = [];
  observations.subscribe('api', (event) => {
    if (event.kind === 'api-call-sent' && event.caller === 'heartbeat') openHeartbeats.add(event.id);
    if (event.kind === 'api-call-ended' && openHeartbeats.delete(event.id))
      heartbeats.push({ atUs: event.atUs, hasFailed: event.failure !== undefined });
  });
  const { metrics } = runScenario(resolved(JSON.stringify(scenario)), { ...OPTIONS, observations }).result;
  return { value: (name: string) => metrics[name]!.value, heartbeats };
}

describe('when a stacked member dies', () => {
  const CRASH = [{ at: '5s', action: 'crash', target: 'm1' }];

  test("the nodes that use its API server become NotReady after their leases' grace period", () => {
    const { value } = run(CRASH, { workload: { deployments: 3, replicas: 6 } });
    expect([value('nodes_not_ready'), value('pods_not_ready')]).toEqual([3, 6]);
    // The grace period of 50 s begins up to 10.4 s before the crash, and the controller checks every 5 s.
    const firstAfterSec = 70 - value('nodes_not_ready_time');
    expect(firstAfterSec).toBeGreaterThan(39.6);
    expect(firstAfterSec).toBeLessThan(55);
  });

  test('its nodes become Ready again once the kubelet has stopped its API server', () => {
    const { value } = run(CRASH, { after: '200s' });
    expect(value('apiserver_restarts')).toBeGreaterThan(0);
    expect(value('nodes_not_ready_time')).toBeLessThan(75);
    // The kubelets' watches move only when the process is killed. Real nodes were NotReady for 70 and 72 s.
    expect(value('nodes_not_ready_time')).toBeGreaterThan(60);
  });

  test.each([
    ['in Kubernetes 1.20, whose kubelets reconnect', { workload: { version: '1.20' } }],
    ['if every API server has all endpoints', { client: { endpoints: ['m1', 'm2', 'm3'] } }],
    ['behind leader-proxy', { client: { proxy: true, endpoints: ['m1', 'm2', 'm3'], balancer: 'nearest-healthy' } }],
  ])('no node becomes NotReady %s', (_, changes) => {
    expect(run(CRASH, changes).value('nodes_not_ready')).toBe(0);
  });
});

test('a kubelet disconnects from an unresponsive API server after 45 s, and renews its lease immediately', () => {
  const { value, heartbeats } = run([{ at: '15s', action: 'power-off', target: 'm1' }], { workload: { nodes: 1 } });
  const firstFailure = heartbeats.findIndex(({ hasFailed }) => hasFailed);
  const nextSuccess = heartbeats.slice(firstFailure).find(({ hasFailed }) => !hasFailed)!;
  expect((nextSuccess.atUs - heartbeats[firstFailure - 1]!.atUs) / 1e6).toBeCloseTo(45, 1);
  expect(value('nodes_not_ready')).toBe(0);
});

test('no node counts as NotReady while etcd cannot store the status change', () => {
  const faults = ['m1', 'm2', 'm3'].map((target) => ({ at: '2s', action: 'crash', target }));
  const workload = { 'leader-elect-lease-duration': '137s', 'leader-elect-renew-deadline': '107s' };
  const { value } = run(faults, { workload });
  expect([value('leases_lost'), value('nodes_not_ready')]).toEqual([0, 0]);
});

test.each([3, 6])('a rollout of %d replicas does not wait for the nodes of a lost zone', (replicas) => {
  const workload = { deployments: 3, replicas, 'roll-out-at': '70s' };
  const { value } = run([{ at: '1s', action: 'power-off', target: 'm3', zone: true }], { workload, after: '85s' });
  expect(['nodes_not_ready', 'rollout_left', 'pods_never_started'].map(value)).toEqual([3, 0, 0]);
});
