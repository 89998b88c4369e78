/*
 * The line below the playground's verdict (its summary of a run) that offers one change:
 * "With pick leader, it is up after 60 s." The playground runs each *alternative* beside the scenario, in pairs
 * with the same random numbers, and shows the one that makes the largest difference.
 */

import { compareValues } from '../../analysis/judging/comparison.js';
import { parseMetric } from '../../run/measuring/metric-key.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import { durationText } from '../../words/duration.js';
import { countText, countWord } from '../../words/number.js';
import type { Edit } from '../sentence/edit.js';
import type { VerdictMetric } from './answer.js';

/** The same scenario with one thing changed. */
export interface Alternative {
  /** Its sentence begins with `before` and then `phrase`, on which a click applies the edits: `With `, `pick leader`. */
  readonly before: string;
  readonly phrase: string;
  readonly edits: readonly Edit[];
}

/** Balancers that send everything to the leader. */
const LEADER_ONLY = new Set(['pick-leader', 'leader-aware']);

/** What else one could do, the most obvious first. */
export function alternativesOf(settings: ResolvedScenario, headline: VerdictMetric): readonly Alternative[] {
  const { cluster, client, faults } = settings;
  const alternatives: Alternative[] = [];
  const hasChoice = cluster.members.length > 1 && cluster.topology === 'external';
  if (hasChoice && settings.workload.kind !== 'idle') {
    const { name, options } = client.balancer;
    const isLeaderOnly = LEADER_ONLY.has(name) || (name === 'fixed' && options['to'] === 'leader');
    alternatives.push({
      before: 'With ',
      phrase: isLeaderOnly ? 'round robin' : 'pick leader',
      edits: [{ path: 'client.balancer', value: isLeaderOnly ? 'round-robin' : 'pick-leader' }],
    });
  }
  // Removing the fault is not offered, since it would trivially remove the outage or election.
  if (faults.length > 0 && (headline.metric === 'total' || parseMetric(headline.metric).statistic === 'mean')) {
    alternatives.push({ before: 'If ', phrase: 'nothing fails', edits: [{ path: 'faults', value: [] }] });
  }
  return alternatives;
}

/** Differences below this share are not worth a change. */
const MIN_CHANGE_RATIO = 0.03;

/** How an alternative compares in several replications, each with the same random numbers. */
export interface AlternativeComparison {
  readonly alternative: Alternative;
  /** The value of the replication that the page shows. */
  readonly value: number;
  /** Relative to the present scenario: -0.1 is 10 % less. */
  readonly change: number;
  /** Whether the difference is not significant, or too small to matter. */
  readonly isChance: boolean;
}

/**
 * Compares replications pair by pair. The first pair is the run that the page shows.
 *
 * @param pairs `own` has the values of the present scenario, at least two, and `others` as many of the alternative
 */
export function compare(
  alternative: Alternative,
  { own: values, others }: { readonly own: readonly number[]; readonly others: readonly number[] },
  { metric }: VerdictMetric,
): AlternativeComparison {
  const { outcome } = compareValues(metric, others, values);
  const value = others[0]!;
  const base = Math.max(Math.abs(values[0]!), 1e-9);
  const change = (value - values[0]!) / base;
  // The sentence gives the value of the first pair, so that one has to point the same way as the test.
  const isSignificant = outcome.kind === 'different' && outcome.direction === (change < 0 ? 'lower' : 'higher');
  return { alternative, value, change, isChance: !isSignificant || Math.abs(change) < MIN_CHANGE_RATIO };
}

/** The most informative comparison: the largest significant difference, or else the first. */
export function mostInformative(comparisons: readonly AlternativeComparison[]): AlternativeComparison | undefined {
  const significant = comparisons.filter(({ isChance }) => !isChance);
  return significant.sort((a, b) => Math.abs(b.change) - Math.abs(a.change))[0] ?? comparisons[0];
}

/** The rest of the sentence, after the phrase: `, it is up after 60 s.` */
export function comparisonText({ isChance, value }: AlternativeComparison, { metric, unit }: VerdictMetric): string {
  if (unit === 'rate') {
    return isChance
      ? ', there are about as many.'
      : `, there are ${countText(Number(value.toPrecision(2)))} per second.`;
  }
  if (unit === 'count') {
    if (isChance) return ', about as many fail.';
    return value <= 1 ? `, ${value === 0 ? 'none' : 'one'} fails.` : `, ${countWord(value)} fail.`;
  }
  if (isChance) return ', it takes about as long.';
  // Start-ups are measured in seconds, everything else in milliseconds.
  return metric === 'total'
    ? `, it is up after ${durationText(value * 1e6)}.`
    : `, it takes ${durationText(value * 1000)}.`;
}
