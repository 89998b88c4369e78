/* Tests what a partition does to the traffic between kubelets, users and API servers. Each zone has four of the twelve nodes. */

import { expect, test } from 'vitest';
import { emptyFolder, inFolder, invoke } from '../../../cli/invoke.ts';
import { runCluster } from './run-cluster.ts';

const ZONES = { zones: { rtt: '2ms', spread: ['a', 'b', 'c'] } };
const STACKED = { leader: 'm1', topology: 'stacked', apiservers: 3 };
const EXTERNAL = { leader: 'm1', apiservers: 2 };

/** The controller manager then keeps its lease. A successor would give every node a new grace period. */
const WITHOUT_M3 = { endpoints: ['m1', 'm2'] };

function partitioned(cluster: object, fault: object, client: object = {}) {
  const faults = [{ at: '1s', action: 'partition', target: 'c', for: '70s', ...fault }];
  return runCluster({ nodes: 12, 'lease-holders': 1 }, '100s', { cluster, network: ZONES, client, faults });
}

test('the nodes of an isolated zone become NotReady, and are Ready again soon after the partition', () => {
  const { value, warnings } = partitioned(EXTERNAL, {}, WITHOUT_M3);
  expect(value('nodes_not_ready')).toBe(4);
  // They are marked 40 to 55 s after the cut, and report their status within 10 s of its end.
  expect(value('nodes_not_ready_time')).toBeGreaterThan(70 - 55);
  expect(value('nodes_not_ready_time')).toBeLessThan(70 - 40 + 10 + 1);
  expect(warnings.join()).not.toContain('partition');
});

test('a partition that is shorter than the grace period leaves every node Ready', () => {
  expect(partitioned(STACKED, { for: '15s' }).value('nodes_not_ready')).toBe(0);
});

test('the kubelets of other zones leave an isolated API server after 45 s, as they leave one without power', () => {
  const { calls, startUs, value } = partitioned(STACKED, {});
  const failedHeartbeats = calls.filter(({ caller, failure }) => caller === 'heartbeat' && failure !== undefined);
  expect(value('nodes_not_ready')).toBe(4);
  expect(failedHeartbeats.filter(({ atUs }) => atUs > startUs + 72e6)).toEqual([]);
});

test("a partition of only etcd's peer traffic does not concern the nodes", () => {
  expect(partitioned(EXTERNAL, { from: 'peers' }).value('nodes_not_ready')).toBe(0);
});

test.each([
  ['a zone in one direction', EXTERNAL, { target: 'c', direction: 'in' }, 1],
  ['two zones together', EXTERNAL, { target: ['b', 'c'] }, 1],
  ['a machine with an API server', STACKED, { target: 'm3', from: 'all' }, 1],
  ['a machine with only etcd', EXTERNAL, { target: 'm3', from: 'all' }, 0],
  ['a whole zone', EXTERNAL, { target: 'c' }, 0],
])(
  'after a partition of %s, an assertion on nodes is checked only if the cut is simulated',
  async (_, cluster, fault, exitCode) => {
    const settings = {
      cluster,
      network: ZONES,
      workload: { kind: 'kubernetes', nodes: 3 },
      faults: [{ at: '1s', action: 'partition', for: '2s', ...fault }],
      stop: { after: '10s' },
    };
    const set = Object.entries(settings).flatMap(([key, value]) => ['--set', `${key}=${JSON.stringify(value)}`]);
    const outcome = await inFolder(emptyFolder(), () =>
      invoke('run', 'hello', ...set, '--expect', 'nodes_not_ready = 0'),
    );
    expect(outcome.exitCode, outcome.stderr).toBe(exitCode);
    expect(`${outcome.stdout}${outcome.stderr}`.includes('not checked')).toBe(exitCode === 1);
  },
);

test('the kubelets of other zones also leave an isolated API server that restarts behind the partition', () => {
  const faults = [
    { at: '1s', action: 'partition', target: 'c' },
    { at: '2s', action: 'power-off', target: 'm3', for: '5s' },
  ];
  const workload = { nodes: 12, 'lease-holders': 1 };
  const { value } = runCluster(workload, '100s', { cluster: STACKED, network: ZONES, faults });
  expect(value('nodes_not_ready')).toBe(4);
});
