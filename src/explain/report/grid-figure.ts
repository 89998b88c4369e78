import { groupBy } from '../../engine/index.js';
import type { PaperFigure } from '../../report/figure.js';
import type { LinePanel } from '../../report/panel-figure.js';
import type { RankFigureSpec, RankPanel } from '../../report/rank-figure.js';
import { SERIES_COLORS } from '../../report/series-names.js';
import { isSpreadByFactors } from '../../report/x-axis.js';
import type { FigureSeries } from '../../run/result.js';
import { sentences } from '../../words/list.js';
import { countText } from '../../words/number.js';
import { axisTitle, labelOf, settingOf, type WordedAxis } from './axis-words.js';
import { alongOf, type Grid, type GridCell, gridCells, leadersOf, unfinishedText } from './grid.js';
import { boundsOf, dotsOf, mostTellingAxis, numberOf } from './scatter.js';

/** What a figure shows: `Request latency`, and for its axis `Request latency (ms)`. */
export interface Shown {
  readonly title: string;
  readonly label: string;
}

/** Maximum number of distinguishable lines. More go into panels. */
const MAX_LINES = SERIES_COLORS.length;
/** Maximum number of panels. A note says how many are omitted. */
const MAX_PANELS = 36;
const MAX_ROWS = 60;

/** Every cell of a sweep: lines along an axis of numbers, or else bars. Undefined for a single cell. */
export function gridFigure(grid: Grid, shown: Shown): PaperFigure | undefined {
  const [figure, unfinished] = [plainFigure(grid, shown), unfinishedText(grid)];
  return figure && unfinished !== '' ? { ...figure, note: sentences(figure.note, unfinished) } : figure;
}

function plainFigure(grid: Grid, { title, label }: Shown): PaperFigure | undefined {
  const { axes, compared } = grid;
  const all = gridCells(grid);
  if (all.length < 2) return undefined;
  const along = alongOf(axes, compared);
  if (along === undefined) return { title, ...bars(grid, all, label) };
  const others = axes.filter((axis) => axis !== along && axis.values.length > 1);
  const frameOf = (axis: WordedAxis) => ({
    title,
    aside: `by ${axis.quantity}`,
    xLabel: axisTitle(axis),
    xUnit: axis.unit,
    yLabel: label,
    isLogarithmic: axis.isLogarithmic || isSpreadByFactors(axis.values.flatMap(({ number }) => number ?? [])),
  });
  const lines = [...groupBy(all, nameBy(others))];
  // Samples differ in all axes at once, so they are drawn as dots.
  if (lines.length > 1 && lines.every(([, own]) => own.length === 1)) {
    const telling = mostTellingAxis(
      axes.filter((axis) => axis !== compared),
      all,
    )!;
    const series = dotsOf(telling, all, (cell) => nameBy(compared === undefined ? [] : [compared])({ cell }));
    if (series.length <= MAX_LINES) return { ...frameOf(telling), series };
    const panels = series.map((each) => ({ title: each.name, series: [{ ...each, name: '' }] }));
    return { ...frameOf(telling), ...limited(panels) };
  }
  if (lines.length > MAX_LINES) return { ...frameOf(along), ...limited(panelsOf(all, { along, others, compared })) };
  return {
    ...frameOf(along),
    series: lines.flatMap(([name, own]) => [lineOf(along, name, own), ...measuredOf(grid, along, [name, own])]),
  };
}

function nameBy(axes: readonly WordedAxis[]): (found: Pick<GridCell, 'cell'>) => string {
  return ({ cell }) => axes.map((axis) => settingOf(axis, cell[axis.path])).join(', ');
}

interface Roles {
  readonly along: WordedAxis;
  readonly others: readonly WordedAxis[];
  readonly compared: WordedAxis | undefined;
}

/** The compared values are the lines of each panel. If they are too many, each gets a panel, with its rivals behind it. */
function panelsOf(all: readonly GridCell[], { along, others, compared }: Roles): readonly LinePanel[] {
  const colored = [compared, ...others].find((axis) => axis !== undefined && axis.values.length <= MAX_LINES);
  const panels = [...groupBy(all, nameBy(others.filter((axis) => axis !== colored)))].map(([title, own]) => ({
    title,
    series: [...groupBy(own, nameBy(colored === undefined ? [] : [colored]))].map(([name, line]) =>
      lineOf(along, name, line),
    ),
  }));
  if (colored !== undefined || panels.length > MAX_PANELS) return panels;
  return panels.map((panel) => ({
    ...panel,
    others: panels.flatMap((other) => (other === panel ? [] : other.series)),
  }));
}

function limited<Panel>(panels: readonly Panel[]): { readonly panels: readonly Panel[]; readonly note?: string } {
  if (panels.length <= MAX_PANELS) return { panels };
  return { panels: panels.slice(0, MAX_PANELS), note: leftOutText(MAX_PANELS, panels.length, 'panels') };
}

function leftOutText(shown: number, all: number, what: string): string {
  return `These are the first ${shown} of ${countText(all)} ${what}. The tables have all values.`;
}

function lineOf(along: WordedAxis, name: string, own: readonly GridCell[]): FigureSeries {
  const points = own.map(
    ({ cell, interval: { mean, ciLow, ciHigh } }) => [numberOf(along, cell[along.path]), mean, ciLow, ciHigh] as const,
  );
  return { name, points: points.sort(([a], [b]) => a - b), ...boundsOf(along, own) };
}

/** The measurements beside a line: rings, and dots for those that were held out. */
function measuredOf(
  { isHeldOut }: Grid,
  along: WordedAxis,
  [name, own]: readonly [string, readonly GridCell[]],
): readonly FigureSeries[] {
  const measured = own.filter((each) => each.measured !== undefined);
  return [...groupBy(measured, ({ cell }) => isHeldOut?.(cell) === true)].map(([hasDots, cells]) => ({
    name: `${name}, ${hasDots ? 'measured and held out' : 'measured'}`,
    points: cells.map(({ cell, measured }) => [numberOf(along, cell[along.path]), measured!] as const),
    measured: true,
    hasDots,
  }));
}

/** One bar per compared value, and one panel per combination of the other axes. */
function bars(grid: Grid, all: readonly GridCell[], label: string): Omit<RankFigureSpec, 'title'> {
  const { compared } = grid;
  const varied = grid.axes.filter(({ values }) => values.length > 1);
  const rowOf =
    compared === undefined ? nameBy(varied) : ({ cell }: GridCell) => labelOf(compared, cell[compared.path]);
  const every = [...new Set(all.map(rowOf))];
  const rows = every.slice(0, MAX_ROWS);
  const leaders = leadersOf(grid, all);
  const groups = groupBy(all, nameBy(compared === undefined ? [] : varied.filter((axis) => axis !== compared)));
  const { panels, note } = limited(
    [...groups].map(([title, own]): RankPanel => {
      const found = rows.map((row) => own.find((each) => rowOf(each) === row));
      const best = found.flatMap((each, row) =>
        each !== undefined && leaders.get(each)?.interval.mean === each.interval.mean ? [row] : [],
      );
      return {
        title,
        label,
        best: best.length === rows.length ? [] : best,
        bounds: found.flatMap((each, row) => (each?.interval.isLowerBound ? row : [])),
        values: found.map((each) => each && [each.interval.mean, each.interval.ciLow, each.interval.ciHigh]),
      };
    }),
  );
  return {
    rows,
    panels,
    aside: compared && `by ${compared.quantity}`,
    note: every.length > rows.length ? leftOutText(rows.length, every.length, 'values') : note,
  };
}
