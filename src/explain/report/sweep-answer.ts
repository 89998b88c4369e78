import { hasMissedFault, whyIncomparable } from '../../report/incomparable.js';
import { finishingHint } from '../../report/numbers.js';
import type { Focus } from '../../report/sweep-focus.js';
import { isIncomparable } from '../../run/judging/harm.js';
import type { DifferenceRow } from '../../run/result.js';
import { BALANCER_AXIS, DELAY_AXIS } from '../../run/sweep/baseline.js';
import { errorForAll, withError } from '../../run/sweep/many-comparisons.js';
import { pairedDifferences } from '../../run/sweep/paired-differences.js';
import { capital, listed, sentences } from '../../words/list.js';
import { assertionAnswer } from './assertion-answer.js';
import { placeOf, settingOf, type WordedAxis } from './axis-words.js';
import { kubernetesNotes } from './cell-notes.js';
import { courseAnswer, endsText, isFlat } from './course-answer.js';
import {
  baselineOf,
  type ComparisonWords,
  type DifferenceHeadline,
  isAnyDifferent,
  meansText,
  noDifferenceText,
  pairAnswer,
  placesText,
  rankingAnswer,
  samenessAnswer,
} from './difference-answer.js';
import { falseAlarmsText } from './false-alarms.js';
import { type Grid, gridCells, longestNumericAxis, unfinishedText, unitText, wordsOfMetric } from './grid.js';
import { metricPhrase, metricWords, yardstickOf } from './metric-words.js';
import { analysisOf, type SweptScenario } from './swept-scenario.js';

/** The conclusion of a sweep in a few sentences, without figure and table. */
export function sweepAnswer(swept: SweptScenario): DifferenceHeadline & { readonly focus: Focus } {
  const { grid, focus } = analysisOf(swept);
  return { ...answerOf(grid, swept, focus), focus };
}

export function differencesTo(
  baseline: string | undefined,
  { compared, cells, metric }: Grid,
): readonly DifferenceRow[] {
  if (compared === undefined || baseline === undefined) return [];
  return pairedDifferences('', cells, { axis: compared.path, baseline, metrics: [metric] });
}

function answerOf(grid: Grid, swept: SweptScenario, focus: Focus): DifferenceHeadline {
  const { answer, reason } = leadWithDelay(metricAnswer(grid, swept, focus), grid, swept);
  const hint = finishingHint(gridCells(grid).map(({ interval }) => interval));
  const ofMetric = {
    answer,
    reason: sentences(
      reason,
      unfinishedText(grid),
      hint,
      worseText(grid, swept, focus),
      falseAlarmsText(swept.cells),
      kubernetesNotes(grid),
      keptText(axesKeptFromFile(grid, swept)),
    ),
  };
  const asserted = assertionAnswer(grid, swept.assertions ?? []);
  if (asserted === undefined) return ofMetric;
  return { answer: asserted.answer, reason: sentences(asserted.reason, ofMetric.answer, ofMetric.reason) };
}

/** The file's axes that vary beside those of the command line. */
function axesKeptFromFile({ axes }: Grid, { typed = [] }: SweptScenario): readonly WordedAxis[] {
  const varied = axes.filter(({ values }) => values.length > 1);
  const kept = varied.filter(({ path }) => !typed.includes(path));
  return kept.length < varied.length ? kept : [];
}

function keptText(kept: readonly WordedAxis[]): string {
  const names = listed(kept.map(({ name, values }) => `${name} (${values.length} values)`));
  return kept.length === 0 ? '' : `Kept from the file's sweep: ${names}.`;
}

/** If the command line varies only the delay, the comparison along the file's axis comes second. */
function leadWithDelay(headline: DifferenceHeadline, grid: Grid, swept: SweptScenario): DifferenceHeadline {
  const delay = grid.axes.find(({ path }) => path === DELAY_AXIS && swept.typed?.includes(path));
  if (!delay || swept.axis || !axesKeptFromFile(grid, swept).includes(grid.compared!)) return headline;
  return { answer: endsText(grid, delay), reason: sentences(headline.answer, headline.reason) };
}

/** Says so if a more severe kind of harm than the headline metric differs too. */
function worseText(grid: Grid, swept: SweptScenario, { worse }: Focus): string {
  if (worse === undefined) return '';
  const { metric, isCertain } = worse;
  if (isCertain) return `A worse harm differs too. ${sweepAnswer({ ...swept, metric, assertions: [] }).answer}`;
  const means = gridCells({ ...grid, metric }).map(({ interval }) => interval);
  return `${metricWords(metric, '').title} may differ too, but not significantly: ${meansText(means, unitText(grid, metric))}.`;
}

/** Names the other metrics in which the best value does worse. */
function tradeOffsText(grid: Grid, { costs }: Focus, { subject, place }: ComparisonWords): string {
  const each = costs.map((row) => {
    const unit = unitText(grid, row.metric);
    const values = `${meansText([baselineOf(row)], unit)} versus ${meansText([row], unit)} for ${subject(row.value)} ${place(row)}`;
    return metricPhrase(row.metric, [values.trim()]);
  });
  return costs.length === 0 ? '' : `But ${subject(grid.best!)} does worse in ${listed(each)}.`;
}

function incomparableText(incomparable: readonly DifferenceRow[], words: ComparisonWords): string {
  if (incomparable.length === 0) return '';
  const values = [...new Set([words.baseline, ...incomparable.map(({ value }) => value)])];
  const places = placesText([...new Map(incomparable.map((row) => [words.place(row), row])).values()], words);
  const who = values.length > 3 ? `${values.length} values` : listed(values.map(words.subject));
  return places === ''
    ? `Since ${whyIncomparable(incomparable)}, ${who} cannot be compared.`
    : `${capital(places)}, ${who} cannot be compared.`;
}

/** The headline: the best value against its rival, else a ranking of all, else the trend along an axis or "no difference". */
function metricAnswer(grid: Grid, swept: SweptScenario, focus: Focus): DifferenceHeadline {
  const { compared, best } = grid;
  const yardstick = yardstickOf(grid.metric, swept.assertions);
  if (compared === undefined || best === undefined) return courseAnswer(grid, focus.ranked === undefined, yardstick);
  const against = (baseline: string): readonly DifferenceRow[] => {
    const rows = differencesTo(baseline, grid);
    return withError(rows, swept.error ?? errorForAll(rows));
  };
  const values = compared.values.map(({ value }) => value);
  const allRows = against(best);
  // Where neither side met a fault, the runs do not answer the question, so those rows count only if there are no others.
  const isAnyExercised = !allRows.every(hasMissedFault);
  const isUsable = (row: DifferenceRow): boolean => !isIncomparable(row) && !(isAnyExercised && hasMissedFault(row));
  const rows = allRows.filter(isUsable);
  const baseWords = comparisonWords(grid, compared);
  const [place, otherPlace] = new Set(rows.map(baseWords.place));
  const title = place && otherPlace === undefined ? `${baseWords.title} ${place}` : baseWords.title;
  const wordsFor = (baseline: string): ComparisonWords => ({ ...baseWords, title, baseline, yardstick });
  const words = wordsFor(best);
  if (rows.length === 0 && allRows.length > 0) {
    const range = meansText(
      gridCells(grid).map(({ interval }) => interval),
      words.unit,
    );
    return { answer: `${words.title}: ${range}, which cannot be compared.`, reason: '' };
  }
  const withCaveats = ({ answer, reason }: DifferenceHeadline, more = ''): DifferenceHeadline => ({
    answer,
    reason: sentences(reason, more, incomparableText(allRows.filter(isIncomparable), words)),
  });
  const tradeOffs = tradeOffsText(grid, focus, words);
  const rival = values.length === 2 ? values.find((value) => value !== best) : swept.baseline;
  if (rival !== undefined && rival !== best) {
    const pair = against(rival).filter((row) => row.value === best && isUsable(row));
    if (isAnyDifferent(pair)) return withCaveats(pairAnswer(pair, wordsFor(rival)), tradeOffs);
  }
  if (isAnyDifferent(rows)) return withCaveats(rankingAnswer(rows, words), tradeOffs);
  const otherAxes = grid.axes.filter((axis) => axis !== compared && axis.values.length > 1);
  const noDifference = withCaveats(
    samenessAnswer(
      rows,
      axesKeptFromFile(grid, swept).length > 0 ? { ...words, title: `${title}, by ${compared.name}` } : words,
    ),
  );
  if (otherAxes.length !== 1 || longestNumericAxis(otherAxes, undefined) === undefined) return noDifference;
  // Lead with the axis that has an effect, unless it only comes from the file.
  if (axesKeptFromFile(grid, swept).includes(otherAxes[0]!)) return noDifference;
  const cells = grid.cells.filter(({ cell }) => cell[compared.path] === best);
  if (isFlat(gridCells({ ...grid, cells }))) return noDifference;
  const where = rows.length < allRows.length ? ' where it can be compared' : '';
  return withCaveats(
    courseAnswer({ ...grid, axes: otherAxes, cells }, false, yardstick),
    `Changing ${compared.path === BALANCER_AXIS ? 'the balancer' : compared.name} makes ${noDifferenceText(rows)}${where}.`,
  );
}

function comparisonWords(grid: Grid, compared: WordedAxis): Omit<ComparisonWords, 'baseline' | 'yardstick'> {
  const others = grid.axes.filter((axis) => axis !== compared && axis.values.length > 1);
  return {
    ...wordsOfMetric(grid),
    unit: unitText(grid, grid.metric),
    subject: (value) => settingOf(compared, value),
    place: ({ cell }) => placeOf(others, cell),
  };
}
