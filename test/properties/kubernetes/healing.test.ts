/* Checks the laws in convergence.ts and conservation.ts, on drawn scenarios and on those that once broke a law. */
import { describe, expect, test } from 'vitest';
import { choicesFor } from '../../../scripts/comparing/choices.ts';
import { drawKubernetes } from '../../../scripts/comparing/draw-kubernetes.ts';
import { Sometimes } from '../../seeds.ts';
import { LONG_DEADLINE_MS } from '../../set-up/deadlines.ts';
import { PROPERTY_SEEDS, PROPERTY_TIMES } from '../property.ts';
import { type HealingScenario, runUntilHealed } from './until-healed.ts';

/** A failure prints the scenario as JSON, which `etcdsim run` accepts. @returns a function that gives the run's metrics */
function expectToHeal<Scenario extends HealingScenario>(scenario: Scenario) {
  const whole = { name: 'healing', 'allow-quorum-loss': true, ...scenario };
  const { breaches, value, endSec } = runUntilHealed(whole);
  expect.soft(breaches.slice(0, 20), JSON.stringify({ ...whole, stop: { after: `${endSec}s` } })).toEqual([]);
  return value;
}

const drawn = (name: string) => drawKubernetes(choicesFor(name));

describe('a drawn Kubernetes cluster heals and loses no work', () => {
  test.each([1, 2, 3])('in short scenario %d', (number) => {
    const scenario = drawn(`short-${number}`);
    const faults = scenario.faults.map((fault) => ({ ...fault, ...(fault.for && { for: '3s' }) }));
    expectToHeal({ ...scenario, faults });
  });

  test('in 50 scenarios per seed', { tags: 'slow', timeout: LONG_DEADLINE_MS * PROPERTY_TIMES }, () => {
    const metrics = [
      'rollout',
      'leases_lost',
      'nodes_not_ready',
      'pods_never_started',
      'watch_cache_restarts',
      'quota_reached',
    ];
    const sometimes = new Sometimes(...metrics);
    for (const seed of PROPERTY_SEEDS) {
      for (let i = 0; i < 50 * PROPERTY_TIMES; i++) {
        const value = expectToHeal({ seed: i, ...drawn(`healing-${seed}-${i}`) });
        for (const metric of metrics) sometimes.saw(metric, value(metric) > 0);
      }
    }
    expect(sometimes.missing()).toEqual([]);
  });
});

describe('a Kubernetes cluster', { tags: 'long' }, () => {
  const kind = 'kubernetes';
  const STACKED = { leader: 'm3', topology: 'stacked', apiservers: 3 };
  const LONG_LEASES = {
    'leader-elect-lease-duration': '137s',
    'leader-elect-renew-deadline': '107s',
    'leader-elect-retry-period': '26s',
  };
  const delayed = (delay: string) => ({ members: { egress: { delay } } });

  test('finishes a rollout soon after its controller manager has failed over', { tags: 'slow' }, () => {
    const value = expectToHeal({
      cluster: STACKED,
      workload: { kind, nodes: 20, deployments: 1, replicas: 200, 'roll-out-at': '1s', 'lease-holders': 1 },
      faults: [{ at: '12s', action: 'crash', target: 'm1', for: '20s' }],
    });
    expect(value('leases_lost')).toBeGreaterThan(0);
    expect(value('rollout')).toBeLessThan(60);
  });

  test('finishes a rollout whose new pods first appear in a relist', { tags: 'slow' }, () => {
    const value = expectToHeal({
      seed: 3,
      cluster: { leader: 'm1' },
      workload: { kind, nodes: 3, deployments: 4, replicas: 4, 'roll-out-at': '5s', ...LONG_LEASES },
      faults: ['m2', 'm3'].map((target) => ({ at: '2s', action: 'crash', target, for: '45s' })),
    });
    expect(value('watch_cache_restarts')).toBeGreaterThan(0);
  });

  test('applies a burst of delayed watch events in order', { tags: 'slow' }, () => {
    expectToHeal({
      seed: 87,
      cluster: STACKED,
      network: delayed('50ms'),
      workload: { kind, nodes: 2, 'lease-holders': 1, replicas: 20, pods: '0.5/s', ...LONG_LEASES },
      faults: [{ at: '2s', action: 'partition', from: 'clients', target: 'm1', for: '70s' }],
    });
  });

  test('replaces each pod only once if the call that begins a rollout times out but commits', () => {
    const value = expectToHeal({
      cluster: { leader: 'm1' },
      workload: { kind, nodes: 10, deployments: 10, replicas: 8, 'roll-out-at': '2s' },
      faults: [{ at: '1s', action: 'slow-disk', extra: '8s', target: 'm2', for: '3s' }],
    });
    expect(value('pod_start_count')).toBe(80);
  });

  test('leaves a pod on its node if the binding is retried', { tags: 'slow' }, () => {
    expectToHeal({
      cluster: { leader: 'm1' },
      network: delayed('30ms'),
      workload: { kind, nodes: 36, pods: '10/s', replicas: 0, 'pod-lifetime': '60s' },
      faults: [{ at: '2s', action: 'crash', target: 'm1', for: '5s' }],
    });
  });

  test('removes an unscheduled pod whose deletion has failed halfway', () => {
    expectToHeal({
      seed: 69,
      cluster: { leader: 'm1' },
      workload: { kind, version: '1.20', nodes: 6, 'lease-holders': 1, replicas: 0, pods: '0.5/s' },
      faults: [{ at: '2.5s', action: 'partition', from: 'peers', target: 'm1', for: '45s' }],
    });
  });

  test('gets its replaced member back if the next leader has yet to apply the removal', () => {
    expectToHeal({
      seed: 106,
      cluster: { leader: 'm1', topology: 'external', apiservers: 1 },
      network: delayed('50ms'),
      workload: { kind, version: '1.38', nodes: 6, 'lease-holders': 1, deployments: 8, replicas: 4 },
      faults: [
        { at: '2.1s', action: 'power-off', zone: true, for: '45s', target: 'm1' },
        { at: '3s', action: 'replace-member', target: 'm3' },
      ],
    });
  });

  test('starts every pod of the backlog that a long partition leaves at its kubelets', { tags: 'slow' }, () => {
    const users = { services: true, deployments: 2, replicas: 1, pods: '0.5/s', 'pod-lifetime': '2m' };
    const value = expectToHeal({
      seed: 47,
      cluster: { leader: 'm1', topology: 'external', apiservers: 1 },
      network: delayed('50ms'),
      workload: { kind, version: '1.37', nodes: 3, 'lease-holders': 1, ...users, ...LONG_LEASES },
      faults: [{ at: '2.5s', action: 'partition', from: 'peers', direction: 'in', for: '120s', target: 'm1' }],
    });
    expect(value('pods_never_started')).toBe(0);
  });

  test('gives endpoints to the Services that exist before its controllers start', () => {
    expectToHeal({ workload: { kind, nodes: 3, deployments: 10, replicas: 2, services: true, starts: true } });
  });
});
