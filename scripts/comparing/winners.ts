/*
 * Compares which of two designs wins with two builds. A correction may move each metric only a little, and still reverse a ranking.
 */

import type * as Comparison from '../../src/analysis/judging/comparison.ts';
import type { Case, WrittenScenario } from './case.ts';
import type { Change } from './changes.ts';
import { choicesFor, type Draw } from './choices.ts';

/** A scenario, and a copy with one setting changed. */
export interface DesignPair extends Case {
  readonly alternative: WrittenScenario;
  /** Overrides `--replications`. */
  readonly replications?: number;
}

type Runs = Parameters<typeof Comparison.compareCells>[0];

export interface PairRuns {
  readonly runs: Runs;
  readonly alternativeRuns: Runs;
}

/** The winning design, by metric. */
type Winners = ReadonlyMap<string, 'the scenario' | 'the alternative'>;

const withBalancer = (scenario: WrittenScenario, balancer: string): WrittenScenario => ({
  ...scenario,
  client: { ...scenario.client, balancer },
});

/** The ways in which an alternative can differ from its scenario. */
const ALTERNATIVES: Readonly<Record<string, (scenario: WrittenScenario, draw: Draw) => WrittenScenario>> = {
  balancer(scenario, draw) {
    const others = ['round-robin', 'pick-leader', 'pick-first'].filter(
      (name) => name !== (scenario.client?.balancer ?? 'round-robin'),
    );
    return withBalancer(scenario, draw(...others));
  },
  timeouts(scenario) {
    const raft = { ...scenario.cluster?.raft, 'heartbeat-interval': '250ms', 'election-timeout': '2500ms' };
    return { ...scenario, cluster: { ...scenario.cluster, raft } };
  },
  disk: (scenario) => ({ ...scenario, cluster: { ...scenario.cluster, disk: 'slow' } }),
};

/** Makes a pair of designs from a drawn scenario. */
export function drawPair({ scenario, traits }: Case): DesignPair {
  const choices = choicesFor(`${scenario.name}-alternative`);
  const setting = choices.trait('alternative', ['balancer', ...Object.keys(ALTERNATIVES)]);
  return {
    scenario,
    alternative: ALTERNATIVES[setting]!(scenario, choices.draw),
    traits: [...traits, ...choices.traits],
  };
}

/** Four callers write 25 times per second, and the leader hangs for 3 s. Pick leader keeps up, and round robin does not. */
const BACKLOG = {
  name: 'backlog',
  cluster: { leader: 'm1', raft: { 'heartbeat-interval': '500ms', 'election-timeout': '5s' } },
  network: { members: { egress: { delay: '45ms' } } },
  workload: { kind: 'mixed', streams: { writes: { operation: 'put', rate: '25/s', callers: 4 } } },
  faults: [{ at: '30s', action: 'pause', target: 'm1', for: '3s' }],
  stop: { after: '40s' },
  expect: [],
};

/** Pairs whose winner a release once got wrong, with enough replications to show that. */
export const FIXED_PAIRS: readonly DesignPair[] = [
  { scenario: BACKLOG, alternative: withBalancer(BACKLOG, 'pick-leader'), traits: ['family=fixed'], replications: 8 },
];

/**
 * The winner in each metric, by the rules of the build's own `compare` and `sweep`. A metric is left out if its difference is not
 * significant, or too small for users to notice.
 */
export function winnersOf(
  { compareCells }: Pick<typeof Comparison, 'compareCells'>,
  { runs, alternativeRuns }: PairRuns,
): Winners {
  const winners = new Map<string, 'the scenario' | 'the alternative'>();
  const metrics = new Map([...runs, ...alternativeRuns].flatMap((run) => Object.entries(run.metrics)));
  for (const [metric, { unit }] of metrics) {
    const { outcome } = compareCells(alternativeRuns, runs, { metric, unit });
    if (outcome.kind !== 'different' || outcome.winner === undefined || !outcome.isMaterial) continue;
    winners.set(metric, outcome.winner === 'cell' ? 'the alternative' : 'the scenario');
  }
  return winners;
}

/** One change for each metric that matches `pattern` and whose winner differs between two builds. */
export function changedWinners(before: Winners, after: Winners, pattern: string): Change[] {
  const changes: Change[] = [];
  for (const metric of new Set([...before.keys(), ...after.keys()])) {
    const [from, to] = [before.get(metric), after.get(metric)];
    if (from === to || !metric.match(pattern)) continue;
    let verb = 'is reversed';
    if (from === undefined) verb = 'appears';
    if (to === undefined) verb = 'disappears';
    changes.push({ kind: `the winner of ${metric} ${verb}`, size: 1, detail: `${from ?? 'none'} to ${to ?? 'none'}` });
  }
  return changes;
}
