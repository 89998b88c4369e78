import type { PaperFigure } from '../../report/figure.js';
import { finishingHint } from '../../report/numbers.js';
import { type Focus, focusOf, type Swept } from '../../report/sweep-focus.js';
import type { Assertion } from '../../run/judging/assertions.js';
import { isIncomparable } from '../../run/judging/harm.js';
import type { DifferenceRow } from '../../run/result.js';
import type { CellResult } from '../../run/sweep/cell.js';
import { errorForAll, withError } from '../../run/sweep/many-comparisons.js';
import { pairedDifferences } from '../../run/sweep/paired-differences.js';
import { capital, listed, sentences } from '../../words/list.js';
import { readableUnit } from '../../words/number.js';
import { assertedMetric, assertionAnswer } from './assertion-answer.js';
import {
  DISTANCE,
  isNoFault,
  releaseOf,
  settingOf,
  startOf,
  subjectOf,
  type VariedScenario,
  type WordedAxis,
  wordsOf,
} from './axis-words.js';
import { courseAnswer, isFlat } from './course-answer.js';
import {
  baselineOf,
  type ComparisonWords,
  type DifferenceHeadline,
  isAnyDifferent,
  meansText,
  pairAnswer,
  placesText,
  rankingAnswer,
  samenessAnswer,
} from './difference-answer.js';
import type { ReportOfCommand } from './document.js';
import {
  alongOf,
  type Grid,
  type GridCell,
  gridCells,
  gridTable,
  unfinishedText,
  unitOf,
  unitText,
  wordsOfMetric,
} from './grid.js';
import { gridFigure } from './grid-figure.js';
import { metricPhrase, metricWords, yardstickOf } from './metric-words.js';
import { RunList } from './run-list.js';
import { numberOf } from './scatter.js';
import type { ReportSection } from './section.js';

export interface SweptScenario
  extends VariedScenario,
    Pick<Grid, 'measured' | 'isHeldOut'>,
    Pick<Swept, 'metric' | 'axis'> {
  /** Where the measurements are from. */
  readonly source?: string | undefined;
  readonly name: string;
  readonly cells: readonly CellResult[];
  /** The value that the best one is compared with; default: all others. */
  readonly baseline?: string | undefined;
  /** How often the interval of a difference may miss; default: as `errorForAll` says for those of the report. */
  readonly error?: number | undefined;
  /** Those that its runs are judged by. The answer then leads with where they pass. */
  readonly assertions?: readonly Assertion[];
  /** Further paragraphs. */
  readonly notes?: readonly string[];
}

/** Each sweep as a question, its answer, a figure and a table whose values open as runs. */
export function sweepReport(...sweeps: readonly SweptScenario[]): ReportOfCommand {
  const content = new RunList();
  const sections = sweeps.map((swept) => sweepSection(swept, content));
  return { title: `${sweeps[0]!.name}: ${sections[0]!.answer}`, sections, content };
}

/** The answer alone, for a terminal. */
export function sweepAnswer(swept: SweptScenario): DifferenceHeadline & { readonly focus: Focus } {
  const { grid, focus } = studyOf(swept);
  return { ...answerOf(grid, swept, focus), focus };
}

/** The figure alone, for those who need no report: with thousands of cells, the rest takes long. */
export function sweepFigure(swept: SweptScenario): PaperFigure | undefined {
  const { grid } = studyOf(swept);
  const unit = unitOf(grid);
  const { title } = wordsOfMetric(grid);
  // A metric without a title goes by its key.
  const name = title === grid.metric ? capital(title.replaceAll('_', ' ')) : title;
  return gridFigure(grid, { title, label: `${name}${bracketed(unit === '1/s' ? '/s' : unit)}` });
}

function bracketed(unit: string): string {
  return ['', 'count', 'ratio'].includes(unit) ? '' : ` (${unit})`;
}

interface Study {
  readonly question: ReportSection['question'];
  readonly focus: Focus;
  readonly grid: Grid;
}

/** Text, figures and report of a sweep all begin with the same work. */
const studies = new WeakMap<SweptScenario, Study>();

function studyOf(swept: SweptScenario): Study {
  if (!studies.has(swept)) {
    const { question, axes } = wordsOf(swept);
    const focus = focusOf({ ...swept, metric: swept.metric ?? assertedMetric(swept) });
    studies.set(swept, { question, focus, grid: gridOf(swept, axes, focus) });
  }
  return studies.get(swept)!;
}

function gridOf(swept: SweptScenario, axes: readonly WordedAxis[], { metric, compared, ranked }: Focus): Grid {
  // A single axis may look like numbers and have none, as `1s` beside `1MB`.
  const path = compared ?? (alongOf(axes, undefined) === undefined ? ranked?.axis : undefined);
  const { measured, isHeldOut } = swept;
  const cells = inReadableUnit(swept.cells, metric);
  const found = axes.find((axis) => axis.path === path);
  return {
    scenario: swept,
    axes,
    cells,
    metric,
    compared: found,
    best: ranked?.best,
    measured,
    isHeldOut,
    release: releaseOf(swept),
  };
}

/** The same runs, with `metric` in kB, MB or GB if it is a size. */
function inReadableUnit(cells: readonly CellResult[], metric: string): readonly CellResult[] {
  const largest = cells.reduce((most, { metrics }) => Math.max(most, Math.abs(metrics[metric]?.value ?? 0)), 0);
  const { unit, size } = readableUnit(unitOf({ cells, metric }), largest);
  if (size === 1) return cells;
  return cells.map((run) => {
    const own = run.metrics[metric];
    return own ? { ...run, metrics: { ...run.metrics, [metric]: { ...own, unit, value: own.value / size } } } : run;
  });
}

function sweepSection(swept: SweptScenario, runs: RunList): ReportSection {
  const { question, grid, focus } = studyOf(swept);
  const { cells, source } = swept;
  const figure = sweepFigure(swept);
  const replications = new Set(cells.map(({ replication }) => replication)).size;
  const { hasInsignificant, ...table } = gridTable(
    { ...grid, error: swept.error ?? errorForAll(differencesTo(grid.best, grid)) },
    runs,
  );
  const chance = hasInsignificant ? 'Differences in parentheses are not significant.' : '';
  const notes = [
    replications > 1
      ? sentences(`Simulated values are means of ${replications} runs.`, intervalsText(grid, figure), chance)
      : 'Each value comes from one run.',
    ...(focus.alsoDifferent.length === 0 ? [] : [alsoDifferentText(grid, focus)]),
    ...(source === undefined ? [] : [`Measured on a real cluster: ${source}.`]),
    ...(swept.notes ?? []),
  ];
  return { question, ...answerOf(grid, swept, focus), figure, table, notes };
}

/** An interval narrower than this share of the highest value is invisible in the chart. */
const THIN = 0.02;

function intervalsText(grid: Grid, figure: PaperFigure | undefined): string {
  if (
    figure === undefined ||
    ('series' in figure && figure.series.some(({ hasDots, measured }) => hasDots && !measured))
  )
    return '';
  const intervals = gridCells(grid).map(({ interval }) => interval);
  const highest = intervals.reduce((most, each) => Math.max(most, each.mean), 0);
  if (intervals.every(({ ciLow, ciHigh }) => ciHigh - ciLow <= THIN * highest)) {
    return 'Their 95 % confidence intervals are too narrow to see.';
  }
  return `The ${'rows' in figure ? 'whiskers' : 'bands'} show their 95 % confidence intervals.`;
}

const MAX_OTHERS = 5;

function alsoDifferentText(grid: Grid, { alsoDifferent }: Focus): string {
  const others = alsoDifferent.slice(0, MAX_OTHERS).map((metric) => {
    const own = { ...grid, metric, cells: inReadableUnit(grid.cells, metric) };
    const means = gridCells(own).map(({ interval }) => interval);
    return metricPhrase(metric, [meansText(means, unitText(own, metric))]);
  });
  const left = alsoDifferent.length - others.length;
  const all = listed(left === 0 ? others : [...others, `${left} more`]);
  const first = alsoDifferent[0]!;
  return `Other metrics that differ: ${all}. For a report on ${metricPhrase(first)}, add --metrics ${first}.`;
}

function differencesTo(baseline: string | undefined, { compared, cells, metric }: Grid): readonly DifferenceRow[] {
  if (compared === undefined || baseline === undefined) return [];
  return pairedDifferences('', cells, { axis: compared.path, baseline, metrics: [metric] });
}

function answerOf(grid: Grid, swept: SweptScenario, focus: Focus): DifferenceHeadline {
  const { answer, reason } = metricAnswer(grid, swept, focus);
  const hint = finishingHint(gridCells(grid).map(({ interval }) => interval));
  const ofMetric = { answer, reason: sentences(reason, unfinishedText(grid), hint, worseText(grid, swept, focus)) };
  const asserted = assertionAnswer(grid, swept.assertions ?? []);
  if (asserted === undefined) return ofMetric;
  return { answer: asserted.answer, reason: sentences(asserted.reason, ofMetric.answer, ofMetric.reason) };
}

/** What users would feel more than the metric that the answer is about. */
function worseText(grid: Grid, swept: SweptScenario, { worse }: Focus): string {
  if (worse === undefined) return '';
  const { metric, isCertain } = worse;
  if (isCertain) return `Worse than that: ${sweepAnswer({ ...swept, metric, assertions: [] }).answer}`;
  const means = gridCells({ ...grid, metric }).map(({ interval }) => interval);
  return `${metricWords(metric, '').title} may differ too, but not significantly: ${meansText(means, unitText(grid, metric))}.`;
}

/** What the best value loses in other harms. */
function costsText(grid: Grid, { costs }: Focus, { subject, place }: ComparisonWords): string {
  const each = costs.map((row) => {
    const unit = unitText(grid, row.metric);
    const values = `${meansText([baselineOf(row)], unit)} versus ${meansText([row], unit)} for ${subject(row.value)} ${place(row)}`;
    return metricPhrase(row.metric, [values.trim()]);
  });
  return costs.length === 0 ? '' : `But ${subject(grid.best!)} does worse in ${listed(each)}.`;
}

function incomparableText(open: readonly DifferenceRow[], words: ComparisonWords): string {
  if (open.length === 0) return '';
  const values = [...new Set([words.baseline, ...open.map(({ value }) => value)])];
  const places = placesText([...new Map(open.map((row) => [words.place(row), row])).values()], words);
  const who = values.length > 3 ? `${values.length} values` : listed(values.map(words.subject));
  return places === ''
    ? `Since runs did not finish, ${who} cannot be compared.`
    : `${capital(places)}, ${who} cannot be compared.`;
}

function metricAnswer(grid: Grid, swept: SweptScenario, focus: Focus): DifferenceHeadline {
  const { compared, best } = grid;
  const yardstick = yardstickOf(grid.metric, swept.assertions);
  if (compared === undefined || best === undefined) return courseAnswer(grid, focus.ranked === undefined, yardstick);
  const against = (baseline: string): readonly DifferenceRow[] => {
    const rows = differencesTo(baseline, grid);
    return withError(rows, swept.error ?? errorForAll(rows));
  };
  const wordsFor = (baseline: string): ComparisonWords => ({ ...comparisonWords(grid, compared), baseline, yardstick });
  const values = compared.values.map(({ value }) => value);
  const [all, words] = [against(best), wordsFor(best)];
  const rows = all.filter((row) => !isIncomparable(row));
  if (rows.length === 0 && all.length > 0) {
    const range = meansText(
      gridCells(grid).map(({ interval }) => interval),
      words.unit,
    );
    return { answer: `${words.title}: ${range}, which cannot be compared.`, reason: '' };
  }
  const qualified = ({ answer, reason }: DifferenceHeadline, more = ''): DifferenceHeadline => ({
    answer,
    reason: sentences(reason, more, incomparableText(all.filter(isIncomparable), words)),
  });
  const costs = costsText(grid, focus, words);
  const other = values.length === 2 ? values.find((value) => value !== best) : swept.baseline;
  if (other !== undefined && other !== best) {
    const pair = against(other).filter((row) => row.value === best && !isIncomparable(row));
    if (isAnyDifferent(pair)) return qualified(pairAnswer(pair, wordsFor(other)), costs);
  }
  if (isAnyDifferent(rows)) return qualified(rankingAnswer(rows, words), costs);
  const others = grid.axes.filter((axis) => axis !== compared && axis.values.length > 1);
  const same = qualified(samenessAnswer(rows, words));
  if (others.length !== 1 || alongOf(others, undefined) === undefined) return same;
  // Lead with the axis that has an effect.
  const cells = grid.cells.filter(({ cell }) => cell[compared.path] === best);
  if (isFlat(gridCells({ ...grid, cells }))) return same;
  const where = rows.length < all.length ? ' where the runs finished' : '';
  return qualified(
    courseAnswer({ ...grid, axes: others, cells }, false, yardstick),
    `The ${compared.quantity} makes no significant difference${where}.`,
  );
}

function comparisonWords(grid: Grid, compared: WordedAxis): Omit<ComparisonWords, 'baseline' | 'yardstick'> {
  const others = grid.axes.filter((axis) => axis !== compared && axis.values.length > 1);
  const along = others.length === 1 ? alongOf(others, undefined) : undefined;
  return {
    ...wordsOfMetric(grid),
    unit: unitText(grid, grid.metric),
    subject: (value) => subjectOf(compared, value).text,
    subjectAtStart: (value) => startOf(subjectOf(compared, value)),
    place: ({ cell }) => placeOf(others, cell),
    setting: ({ cell }) => listed(others.map((axis) => settingOf(axis, cell[axis.path]))),
    distance: ({ cell }) => along && numberOf(along, cell[along.path]),
  };
}

/** `at 15 ms one-way delay`, `with no added delay`, `with 100 clients`. */
function placeOf(axes: readonly WordedAxis[], cell: GridCell['cell']): string {
  const distance = axes.find(({ path }) => path === DISTANCE);
  const settings = axes
    .filter((axis) => axis !== distance)
    .map((axis) => {
      const setting = settingOf(axis, cell[axis.path]);
      return axis.path === 'faults' && !isNoFault(axis, cell[axis.path]) ? `the fault "${setting}"` : setting;
    });
  if (distance === undefined) return settings.length === 0 ? '' : `with ${listed(settings)}`;
  if (numberOf(distance, cell[DISTANCE]) === 0) return `with ${listed(['no added delay', ...settings])}`;
  return `at ${settingOf(distance, cell[DISTANCE])}${settings.length === 0 ? '' : ` with ${listed(settings)}`}`;
}
