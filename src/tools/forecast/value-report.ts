/*
 * The report of `etcdsim forecast value`, which compares each *policy* (a client balancer) with a baseline policy in each
 * *case*, such as a workload with a fault. A *forecaster* is a policy that detects a degraded leader and moves the leadership.
 * A *harm* is a metric that matters more than latency, such as failed requests. In a comparison, `cell` and `own` stand for the
 * policy, and `reference` for the baseline.
 *
 * The first section counts the results of every policy. Each further section lists the cases of one policy. Only the first two
 * forecasters are *featured*: the sections of the other policies are folded in the report, and left out of the text.
 */

import { greatest } from 'd3-array';
import { isLarge } from '../../analysis/judging/harm.ts';
import type { ReportOfCommand } from '../../explain/report/document.ts';
import { metricPhrase, metricTitle } from '../../explain/report/metric-words.ts';
import { RunList } from '../../explain/report/run-list.ts';
import type { ReportSection, SectionCell, SectionRow } from '../../explain/report/section.ts';
import { labelOf } from '../../explain/sweep/axis-words.ts';
import { isNotable, MORE_RUNS_HINT, resultText } from '../../explain/sweep/comparison-words.ts';
import { ADJUSTED_INTERVALS_NOTE } from '../../explain/sweep/difference-text.ts';
import { meansOf, winnerOf } from '../../explain/sweep/sweep-comparison.ts';
import type { SweptScenario } from '../../explain/sweep/swept-scenario.ts';
import { censoringText, finishingHint, meanText, unitSuffix } from '../../report/numbers.ts';
import { settingsOfCell } from '../../scenario/sweep/cell-settings.ts';
import { listed, sentences } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import type { CaseResult, MetricComparison, PolicyComparison, PolicyResult } from './value.ts';
import { durationFigure } from './value-figure.ts';

const MAX_FEATURED = 2;

/**
 * The possible results of a latency comparison, in column order. Each key is a table heading, and its value a phrase for
 * sentences.
 */
const PHRASES = {
  faster: 'is faster',
  slower: 'is slower',
  'did not finish': 'cannot be ranked because runs did not finish',
  'no significant difference': 'shows no significant difference',
  'no effect': 'has no effect',
  'not comparable': 'is not comparable',
} as const;
type Result = keyof typeof PHRASES;
const RESULTS = Object.keys(PHRASES) as readonly Result[];

function resultOf({ latency: { outcome } }: CaseResult): Result {
  if (outcome.kind === 'not-comparable') return outcome.reason === 'lower-bound' ? 'did not finish' : 'not comparable';
  if (outcome.kind === 'no-significant-difference') return 'no significant difference';
  if (!isNotable(outcome)) return 'no effect';
  return winnerOf({ outcome }) === 'cell' ? 'faster' : 'slower';
}

const hasMoreHarm = ({ harms }: CaseResult): boolean => harms.some((harm) => winnerOf(harm) === 'reference');
const hasLessHarm = ({ harms }: CaseResult): boolean => harms.some((harm) => winnerOf(harm) === 'cell');

export function valueReport(comparison: PolicyComparison, swept: SweptScenario): ReportOfCommand {
  const content = new RunList();
  const runOf = ({ cell }: MetricComparison): number =>
    content.add(swept.text, [...swept.set, ...settingsOfCell(cell, swept.axes)]);
  const policies = comparison.policies.toSorted((a, b) => Number(b.isForecaster) - Number(a.isForecaster));
  const replications = new Set(swept.cells.map(({ replication }) => replication)).size;
  const summary = summarySection({ ...comparison, policies }, replications);
  const details = policies.map((policy, i) => ({
    ...policySection(policy, comparison, runOf),
    isFolded: i >= MAX_FEATURED,
  }));
  return { title: `${swept.name}: ${summary.answer}`, sections: [summary, ...details], content };
}

function summarySection(comparison: PolicyComparison, replications: number): ReportSection {
  const { policies, baselineLabel } = comparison;
  const allCases = policies.flatMap(({ cases }) => cases);
  const occurs = (result: Result): boolean => allCases.some((each) => resultOf(each) === result);
  const results = RESULTS.filter(occurs);
  const rows = policies.map(({ label, cases }): SectionRow => {
    const byResult = results.map((result) => cases.filter((each) => resultOf(each) === result));
    const columns = [...byResult, cases.filter(hasMoreHarm), cases.filter(hasLessHarm)];
    return { cells: [label, ...columns.map(({ length }) => String(length))] };
  });

  const [answer = 'Nothing was compared.', ...others] = policies
    .slice(0, MAX_FEATURED)
    .flatMap((policy) => policySentences(policy, baselineLabel));
  const estimates = allCases.flatMap(({ latency }) => [latency.own ?? [], latency.reference ?? []].flat());
  const legend = sentences(
    `The table counts cases, each with ${replications} paired runs.`,
    ADJUSTED_INTERVALS_NOTE,
    'Harm, such as failed requests or time without writes, is counted apart from speed, and only if it is significant.',
    occurs('no effect')
      ? '"No effect": the values are identical, or differ significantly but too little to notice.'
      : '',
    policies.length > MAX_FEATURED ? 'differences.csv (--out) and --report have the cases of every policy.' : '',
  );
  return {
    question: ["Does it pay to forecast the leader's state?"],
    answer,
    reason: sentences(...others, finishingHint(estimates), occurs('no significant difference') ? MORE_RUNS_HINT : ''),
    figure: durationFigure(comparison),
    table: { head: ['policy', ...results, 'more harm', 'less harm'], rows },
    notes: [legend],
  };
}

/** How often a policy had each result, and its most extreme cases. */
function policySentences({ label, cases }: PolicyResult, baselineLabel: string): readonly string[] {
  const counts: string[] = [];
  const extremes: string[] = [];
  for (const result of RESULTS) {
    const own = cases.filter((each) => resultOf(each) === result).map(({ latency }) => latency);
    if (own.length === 0) continue;
    counts.push(`${PHRASES[result]} in ${counted(own.length, 'case')}`);

    // A large difference is quoted even if the runs cannot establish it.
    const quotable = own.filter(({ outcome, paired }) => isNotable(outcome) || (paired && isLarge(paired)));
    const extreme = greatest(quotable, ({ paired }) => Math.abs(Math.log(paired!.mean / paired!.baselineMean)));
    if (extreme !== undefined) extremes.push(`${versusText(extreme)} (${result})`);
  }
  const harmed = cases.filter(hasMoreHarm).length;
  return [
    `Compared with ${baselineLabel}, ${label} ${listed(counts)}.`,
    harmed === 0 ? '' : `It does more harm in ${counted(harmed, 'case')}.`,
    extremes.length === 0
      ? ''
      : `Largest ${extremes.length === 1 ? 'difference' : 'differences'}: ${extremes.join('; ')}.`,
  ];
}

/** One row per case, under a heading for each workload. The policy's mean links to its first run. */
function policySection(
  { label, cases }: PolicyResult,
  { baselineLabel, caseAxes }: PolicyComparison,
  runOf: (comparison: MetricComparison) => number,
): ReportSection {
  const workloads = caseAxes.find(({ path }) => path === 'workload');
  const axes = caseAxes.filter((axis) => axis !== workloads);
  const headingOf = ({ latency: { metric, cell } }: CaseResult): string =>
    metricTitle(metric) + (workloads ? ` (${labelOf(workloads, cell['workload'])})` : '');
  const leftAligned = (text: string): SectionCell => ({ text, look: 'text' });

  const rows: SectionRow[] = [];
  for (const [heading, group] of Map.groupBy(cases, headingOf)) {
    rows.push({ cells: [heading] });
    for (const each of group) {
      const [own, baseline] = meanTexts(each.latency);
      const name = axes.map((axis) => labelOf(axis, each.latency.cell[axis.path])).join('; ');
      const result = leftAligned(caseText(each, baselineLabel));
      rows.push({ cells: [name, { text: own!, run: runOf(each.latency) }, baseline!, result] });
    }
  }
  const head = [axes.map(({ name }) => name).join('; '), 'mean', baselineLabel, leftAligned('result')];
  return { question: [`Cases of ${label}`], answer: '', reason: '', table: { head, rows }, notes: [] };
}

/** `faster; failed requests 9.60 versus 0 (worse)` */
function caseText(result: CaseResult, baselineLabel: string): string {
  const { outcome, own, reference, unit } = result.latency;
  const kind = resultOf(result);
  const [ownRuns, baselineRuns] = [own, reference].map((side) => side && censoringText(side, unitSuffix(unit)));
  const parts = [ownRuns, baselineRuns && `with ${baselineLabel}, ${baselineRuns}`];
  if (kind !== 'did not finish') parts.unshift(kind === 'not comparable' ? resultText(outcome) : kind);

  for (const harm of result.harms) {
    const { paired } = harm;
    if (paired && (isNotable(harm.outcome) || isLarge(paired) || paired.isLowerBound)) {
      const isUncertain = harm.outcome.kind === 'no-significant-difference';
      parts.push(`${versusText(harm)} (${isUncertain ? 'not significant' : resultText(harm.outcome)})`);
    }
  }
  return parts.filter(Boolean).join('; ');
}

/** The policy's mean and the baseline's. */
function meanTexts(comparison: MetricComparison): readonly string[] {
  return meansOf(comparison).map((mean) => (mean ? meanText(mean, unitSuffix(comparison.unit)) : '-'));
}

/** `start-up time over 600 s versus 83.7 s` */
function versusText(comparison: MetricComparison): string {
  return `${metricPhrase(comparison.metric)} ${meanTexts(comparison).join(' versus ')}`;
}
