// @module-tag slow
/*
 * Checks that no comparison of small Kubernetes clusters turns on the phase of a timer. docs/internals/kubernetes.md lists the timers.
 *
 * Each law is tested on the scenario that once broke it, and on drawn scenarios with few nodes and round rates, where the same phase
 * recurs. The significance level is divided by the number of scenarios, so that chance alone breaks a law in at most 5 % of all draws.
 */
import { expect, test } from 'vitest';
import { choicesFor, type Draw } from '../../../scripts/comparing/choices.ts';
import { runScenario } from '../../../src/run/index.ts';
import { confidenceInterval, SIGNIFICANCE_LEVEL } from '../../../src/run/statistics/statistics.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';
import { LONG_DEADLINE_MS } from '../../set-up/deadlines.ts';
import { PROPERTY_SEEDS, PROPERTY_TIMES } from '../property.ts';

const DEADLINE = { timeout: LONG_DEADLINE_MS * PROPERTY_TIMES };

function drawn<Case>(law: string, perSeed: number, drawCase: (draw: Draw, seed: string) => Case): Case[] {
  const names = PROPERTY_SEEDS.flatMap((seed) =>
    Array.from({ length: perSeed * PROPERTY_TIMES }, (_, i) => `${law}-${seed}-${i}`),
  );
  return names.map((name) => drawCase(choicesFor(name).draw, name));
}

const withDelay = (scenario: object, delayMs: number) => ({
  ...scenario,
  network: { members: { egress: { delay: `${delayMs}ms` } } },
});

/** The mean start time of the pods in each replication; undefined if some pod never started, since the mean then leaves it out. */
function meanStarts(scenario: object, replications: number): number[] | undefined {
  const parsed = resolved(JSON.stringify({ name: 'timing', 'allow-quorum-loss': true, ...scenario }));
  const means: number[] = [];
  for (let replication = 0; replication < replications; replication++) {
    const { metrics } = runScenario(parsed, { ...OPTIONS, replication }).result;
    if (metrics['pods_never_started']!.value > 0) return undefined;
    means.push(metrics['pod_start_mean']!.value);
  }
  return means;
}

/** Which of two designs starts its pods significantly sooner; undefined if they cannot be compared. */
function soonerOf(designs: readonly object[], { replications, level }: { replications: number; level: number }) {
  const [first, second] = designs.map((design) => meanStarts(design, replications));
  if (first === undefined || second === undefined) return undefined;
  const differences = second.map((value, i) => value - first[i]!);
  const { ciLow, ciHigh } = confidenceInterval(differences, level);
  if (ciLow > 0) return 'first';
  return ciHigh < 0 ? 'second' : 'neither';
}

test('without faults, more delay never makes pods start significantly sooner', DEADLINE, () => {
  const oneNode = { cluster: { leader: 'm1' }, stop: { after: '20s' } };
  const cases = [
    {
      scenario: { ...oneNode, seed: 6, workload: { kind: 'kubernetes', nodes: 1, pods: '0.5/s' } },
      delaysMs: [0, 5],
      replications: 4,
    },
    ...drawn('delay', 8, (draw, seed) => {
      const churn = draw(
        { pods: '0.5/s' },
        { pods: '0.5/s', replicas: 0 },
        { pods: '1/s', replicas: 1 },
        { jobs: '0.5/s' },
      );
      const workload = { kind: 'kubernetes', version: draw('1.20', '1.34', '1.38'), nodes: draw(1, 1, 2, 3), ...churn };
      const client = { balancer: draw('round-robin', 'pick-leader') };
      const delaysMs = draw([0, 2], [0, 5], [5, 10], [10, 15]);
      return { scenario: { ...oneNode, seed, client, workload }, delaysMs, replications: 5 };
    }),
  ];
  const level = SIGNIFICANCE_LEVEL / cases.length;
  const outcomes = cases.map(({ scenario, delaysMs, replications }) => {
    const designs = delaysMs.map((delayMs) => withDelay(scenario, delayMs));
    const sooner = soonerOf(designs, { replications, level });
    expect.soft(sooner, JSON.stringify(designs)).not.toBe('second');
    return sooner;
  });
  expect(outcomes).toContain('first');
  expect(outcomes.filter((sooner) => sooner === undefined).length).toBeLessThan(cases.length / 4);
});

test('moving all faults by a second never turns a significant winner into the opposite one', DEADLINE, () => {
  const frozen = ['m1', 'm2'].map((target) => ({ action: 'pause', target, for: '8s' }));
  const cases = [
    {
      scenario: { workload: { kind: 'kubernetes', nodes: 4, pods: '0.2/s' }, stop: { after: '25s' } },
      delayMs: 20,
      faults: frozen,
      atSec: 5,
      replications: 20,
    },
    ...drawn('faults', 3, (draw, seed) => {
      const churn = draw({ pods: '0.2/s' }, { pods: '0.4/s' }, { pods: '0.2/s', replicas: 0 }, { jobs: '0.2/s' });
      const workload = { kind: 'kubernetes', nodes: draw(2, 3, 4), 'pod-lifetime': '40s', ...churn };
      const leaderFault = { action: draw('crash', 'pause'), target: 'm1', for: '4s' };
      const faults = draw(frozen, frozen, [leaderFault]);
      // The last fault ends at 15 s, and etcd's request timeout is 7 s.
      const scenario = { seed, workload, stop: { after: '25s' } };
      return { scenario, delayMs: draw(10, 20, 30), faults, atSec: draw(3, 4, 5, 6), replications: 6 };
    }),
  ];
  const level = SIGNIFICANCE_LEVEL / cases.length;
  const outcomes = cases.map(({ scenario, delayMs, faults, atSec, replications }) => {
    const designsAt = (seconds: number) =>
      ['round-robin', 'pick-leader'].map((balancer) => ({
        ...withDelay(scenario, delayMs),
        cluster: { leader: 'm1', apiservers: 2 },
        client: { balancer },
        faults: faults.map((fault) => ({ ...fault, at: `${seconds}s` })),
      }));
    const winners = [atSec, atSec + 1].map((seconds) => soonerOf(designsAt(seconds), { replications, level }));
    expect.soft(winners.toSorted(), JSON.stringify(designsAt(atSec))).not.toEqual(['first', 'second']);
    return winners;
  });
  expect(outcomes.filter((winners) => winners.includes(undefined)).length).toBeLessThan(cases.length / 2);
});
