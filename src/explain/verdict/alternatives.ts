/*
 * The line below the playground's verdict (its summary of a run) that offers one change:
 * "With pick leader, start-up time averages 60.1 s, not 81.6 s." The playground runs each *alternative* beside the scenario, in pairs
 * with the same random numbers, and shows the one that makes the largest difference.
 */

import { parseMetric } from '../../run/measuring/metric-key.ts';
import { declarationOf } from '../../run/measuring/metrics.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { metricPhrase } from '../report/metric-words.ts';
import type { Edit } from '../sentence/edit.ts';
import type { VerdictMetric } from './answer.ts';
import { intervalText, meanTexts, type PairedResult } from './paired-result.ts';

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

/** How an alternative compares with the present scenario, which is the reference. */
export interface AlternativeComparison extends PairedResult {
  readonly alternative: Alternative;
}

/** The most informative comparison: the largest significant difference, or else the first. */
export function mostInformative(comparisons: readonly AlternativeComparison[]): AlternativeComparison | undefined {
  const gapOf = ({ paired }: PairedResult): number => Math.abs(paired.difference);
  const different = comparisons.filter(({ outcome }) => outcome.kind === 'different');
  return different.sort((a, b) => gapOf(b) - gapOf(a))[0] ?? comparisons[0];
}

/** The rest of the sentence, after the phrase: `, start-up time averages 60.1 s, not 81.6 s (-21.5 ± 7.3 s, 20 pairs).` */
export function comparisonText(result: PairedResult): string {
  const [own, reference] = meanTexts(result);
  const means = result.outcome.kind === 'identical' ? own : `${own}, not ${reference}`;
  const { metric } = result.paired;
  const subject = `${declarationOf(metric)?.unit === 'count' ? 'the number of ' : ''}${metricPhrase(metric)}`;
  return `, ${subject} averages ${means} (${intervalText(result)}).`;
}
