/*
 * What a sweep says in words: its headline, and below it the remarks and the caveats.
 *
 * The *headline* has at most two sentences. It says where the assertions fail, if there are any, and gives the result in the main
 * metric. If there is room, it adds what contradicts that result, such as a more serious harm, or else what the result depends on. The
 * *remarks* are the other harms that the main metric hides, the runs' start conditions (condition-notes.ts), and how a balancer from a
 * plug-in did. The *caveats* are what the reader has to know to trust the numbers. A *harm* is a metric of what users suffer, such as
 * failed requests.
 */

import { greatest } from 'd3-array';
import { omitsUnanswered } from '../../analysis/judging/cut-short.ts';
import { harmClassOf, harmMetricsOf, isMaterial } from '../../analysis/judging/harm.ts';
import { balancerAxisOf } from '../../analysis/sweep/baseline.ts';
import { finishingHint, meansText, meanText } from '../../report/numbers.ts';
import { listed, sentences } from '../../words/list.ts';
import { metricPhrase, yardstickOf } from '../report/metric-words.ts';
import type { Headline } from '../report/section.ts';
import { phraseIn } from '../report/successful-latency.ts';
import { assertionAnswer } from './assertion-answer.ts';
import { describeCell, scenarioIn } from './axis-words.ts';
import { kubernetesNotes } from './cell-notes.ts';
import { comparisonAnswer, otherMetricClause, replicationsText } from './comparison-answer.ts';
import type { ResultSentences } from './comparison-words.ts';
import { leaderNote, namedCellsOf, oneEndpointNote, phaseNote } from './condition-notes.ts';
import { isTrend, rangeAnswer, trendText } from './course-answer.ts';
import { cutShortHint } from './cut-short-hint.ts';
import { falseAlarmsText } from './false-alarms.ts';
import {
  type Grid,
  gridCells,
  groupedText,
  missedFaultsText,
  unansweredText,
  unfinishedText,
  unitText,
} from './grid.ts';
import { ownBalancerTexts } from './own-balancers.ts';
import { rankingText, rankSettings } from './sample-ranking.ts';
import {
  comparisonsOf,
  meansOf,
  otherAxisEffect,
  reversingHarm,
  type SweepComparison,
  undecidedRow,
} from './sweep-comparison.ts';
import { analysisOf, type SweptScenario } from './swept-scenario.ts';

/** `answer` is the headline's first sentence, and `reason` its second, which may be empty. */
interface SweepAnswer extends Headline {
  /** Whether the headline begins with the outcome of the assertions. */
  readonly isAboutAssertions: boolean;
  readonly remarks: string;
  readonly caveats: string;
}

/** @param tabulated the metrics that the caller shows in tables of its own */
export function sweepAnswer(swept: SweptScenario, tabulated: readonly string[] = []): SweepAnswer {
  const { grid } = analysisOf(swept);
  const comparisons = comparisonsOf(swept);
  const [main, ...others] = comparisons;
  // The grid may have its metric in kB or MB, but limits are in bytes.
  const asserted = assertionAnswer({ ...grid, cells: swept.cells }, swept.assertions ?? [], swept.planned);
  const { answer: finding, contrary: otherWinner, detail = '' } = resultOf(main, swept);
  // A design that is faster because its requests fail must not be left as the winner.
  const reversing = reversingHarm(comparisons);
  // The clause about another metric comes last, or what follows would seem to be about that metric too.
  const contrary = [otherWinner, reversing && otherMetricClause(reversing)].filter(Boolean).join(', and ');

  const isInHeadline = ({ hiddenRows = [] }: SweepComparison): boolean =>
    hiddenRows.every((row) => reversing?.hiddenRows?.includes(row));
  // A detail could be taken to be about a harm, so it appears only if there is none.
  const harms = others
    .filter((each, i) => (i === 0 || each.isOfPart) && !isInHeadline(each))
    .map((each) => resultOf(each, swept).answer);
  const dependence = rankingText(rankSettings(grid)) || (main ? otherAxisText(main, swept) : '');
  const addition = dependence || (harms.length > 0 ? '' : detail);
  // After the assertions, the result shares its sentence with what contradicts it, and an addition becomes a remark.
  const [answer, reason, displaced] = asserted
    ? [asserted.answer, contrary ? `${finding.slice(0, -1)}, but ${contrary}.` : finding, contrary ? '' : addition]
    : [finding, contrary ? `But ${contrary}.` : addition, ''];
  const cells = namedCellsOf(swept.cells, grid.axes);
  const conditions = [leaderNote(cells), balancerAxisOf(swept.axes) && oneEndpointNote(cells)];
  const remarks = sentences(displaced, ...harms, ...conditions, ...ownBalancerTexts(swept, finding));

  const caveats = sentences(
    asserted?.reason,
    missedFaultsText(grid),
    unusualRunsText(grid),
    cutShortText(comparisons),
    cutShortAdvice(comparisons, swept) || finishingHint(gridCells(grid).map(({ interval }) => interval)),
    otherHarmsText(grid, comparisons, tabulated),
    replicationsText(comparisons),
    phaseNote(swept.cells),
    falseAlarmsText(swept.cells),
    kubernetesNotes(grid),
    fileAxesText(grid, swept),
  );
  return { answer, reason, isAboutAssertions: asserted !== undefined, remarks, caveats };
}

function resultOf(comparison: SweepComparison | undefined, swept: SweptScenario): ResultSentences {
  if (comparison !== undefined && !isTrend(comparison)) {
    return comparisonAnswer(comparison, yardstickOf(comparison.grid.metric, swept.assertions));
  }
  return comparison ? { answer: trendText(comparison) } : rangeAnswer(analysisOf(swept).grid);
}

/** `But varying disk changes the request latency: from 2 ms with disk = nvme to 9 ms with disk = hdd (both with members = 3).` */
function otherAxisText(main: SweepComparison, swept: SweptScenario): string {
  const effect = otherAxisEffect(main, swept);
  if (effect === undefined) return '';
  const { along, row } = effect;
  const { grid, axis, otherAxes } = along;
  const [own, reference] = meansOf(row).map((mean) => meanText(mean!, unitText(grid, grid.metric)));
  const at = (value: string): string => describeCell([axis], { [axis.path]: value });
  return `${undecidedRow(main) ? 'Varying' : 'But varying'} ${axis.name} changes the ${phraseIn(grid.cells, grid.metric)}: from ${reference} ${at(along.reference)} to ${own} ${at(row.value)} (both ${describeCell(otherAxes, row.cell)}).`;
}

/** The range of each kind of harm that has no table. A harm that all cells share decides nothing, but must not go unmentioned. */
function otherHarmsText(grid: Grid, comparisons: readonly SweepComparison[], tabulated: readonly string[]): string {
  if (comparisons.length === 0) return '';
  const meansIn = (metric: string) => gridCells({ ...grid, metric }).map(({ interval }) => interval);
  const showsHarm = (metric: string): boolean => meansIn(metric).some(({ mean }) => isMaterial(metric, mean, 0));
  // A table with no errors does not show that requests stayed unanswered.
  const shown = new Set(
    [...comparisons.map((each) => each.grid.metric), ...tabulated.filter(showsHarm)].map(harmClassOf),
  );
  const texts: string[] = [];
  for (const metric of harmMetricsOf(grid.cells)) {
    if (shown.has(harmClassOf(metric)) || !showsHarm(metric)) continue;
    shown.add(harmClassOf(metric));
    texts.push(metricPhrase(metric, [meansText(meansIn(metric), unitText(grid, metric))]));
  }
  return texts.length === 0 ? '' : `Not in the tables: ${listed(texts)}.`;
}

const isCutShort = ({ rows }: SweepComparison): boolean => rows.some(({ paired }) => paired?.isCutShort);

/** What to do about the first comparison that is cut short; empty if there is none. */
function cutShortAdvice(comparisons: readonly SweepComparison[], swept: SweptScenario): string {
  const metric = comparisons.find(isCutShort)?.grid.metric;
  if (metric === undefined) return '';
  const affected = swept.cells.filter((run) => omitsUnanswered([run], metric));
  const worst = greatest(affected, ({ metrics }) => metrics['unanswered']?.value ?? 0);
  const scenario = scenarioIn(swept, worst?.cell);
  return cutShortHint(metric, affected, scenario ? [scenario] : []);
}

/** Which cells have unanswered requests that a comparison leaves out. */
function cutShortText(comparisons: readonly SweepComparison[]): string {
  const affected = comparisons.find(isCutShort);
  if (affected === undefined) {
    // A count of errors would pass for all failures, even if it decides nothing.
    const errors = comparisons.find(({ grid }) => harmClassOf(grid.metric) === 'failed requests');
    return errors === undefined ? '' : unansweredText(errors.grid);
  }
  // If there is only one row, the headline gives the reason.
  return affected.rows.length > 1 ? unansweredText(affected.grid) : '';
}

/** What the means of the main metric hide: separate groups, and runs without an exact value. */
function unusualRunsText(grid: Grid): string {
  const cells = gridCells(grid).map((each) => ({ ...each, interval: { ...each.interval, notInjected: 0 } }));
  return sentences(groupedText(grid, cells), unfinishedText(grid, cells));
}

/** Whoever types `--vary` may not expect that the axes of the scenario file still apply. */
function fileAxesText({ axes }: Grid, { typed = [] }: SweptScenario): string {
  const varied = axes.filter(({ values }) => values.length > 1);
  const fileAxes = varied.filter(({ path }) => !typed.includes(path));
  if (fileAxes.length === 0 || fileAxes.length === varied.length) return '';
  return `The scenario file itself varies ${listed(fileAxes.map(({ name }) => name))}.`;
}
