import type { PaperFigure } from '../../report/figure.js';
import { ratioTexts, STAR_NOTE, starOf } from '../../report/numbers.js';
import type { Ratio } from '../../run/result.js';
import type { SweepBaseline } from '../../run/sweep/baseline.js';
import { compareRuns, type PairedComparison } from '../../run/sweep/paired-runs.js';
import { capital, sentences } from '../../words/list.js';
import { counted, countText } from '../../words/number.js';
import { labelOf, settingOf } from './axis-words.js';
import { axisRoles, type FigureLayout } from './figure-layout.js';
import { type Grid, type GridCell, gridCells, unitOf, wordsOfMetric } from './grid.js';
import { gridFigure } from './grid-figure.js';

/** One metric of a sweep against a baseline, as the terminal, reports and the playground show it. */
export interface RatioView {
  /** `Start-up time: speed-up over round robin` */
  readonly title: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The columns with numbers. */
  readonly right: readonly number[];
  readonly note: string;
  figure(): PaperFigure | undefined;
}

interface ComparedCell extends GridCell {
  readonly paired: PairedComparison | undefined;
}

const MAX_ROWS = 60;

/** Compares each cell with the one that has the baseline's value instead. @returns undefined if only the baseline has run */
export function ratioView(
  grid: Grid,
  { axis: path, value }: SweepBaseline,
  layout: FigureLayout,
): RatioView | undefined {
  const cells = gridCells(grid);
  const metricAndUnit = { metric: grid.metric, unit: unitOf(grid) };
  const runsByCell = new Map(cells.map(({ cell, runs }) => [JSON.stringify(cell), runs]));
  const all = cells.map((each): ComparedCell => {
    const baseline = runsByCell.get(JSON.stringify({ ...each.cell, [path]: value })) ?? [];
    return { ...each, paired: compareRuns(each.runs, baseline, metricAndUnit) };
  });
  const others = all.filter(({ cell }) => cell[path] !== value);
  if (others.length === 0) return undefined;

  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const axis = axes.find((each) => each.path === path)!;
  const { title: metric, isSpeed } = wordsOfMetric(grid);
  const quantity = `${isSpeed ? 'speed-up over' : 'ratio to'} ${settingOf(axis, value)}`;
  const title = `${metric}: ${quantity}`;
  const shown = others.slice(0, MAX_ROWS);
  const kinds = isSpeed ? (['ratio', 'speedup'] as const) : (['ratio'] as const);
  const columns = kinds.map((kind) => ratioTexts(shown.map(({ paired }) => paired?.[kind])));
  const reasons = shown.map(({ paired }) => whyNoRatio(paired));
  const hasReasons = reasons.some(Boolean);
  return {
    title,
    head: [
      ...axes.map(({ name }) => name),
      'ratio',
      ...(isSpeed ? ['times as fast'] : []),
      ...(hasReasons ? ['why none'] : []),
    ],
    rows: shown.map(({ cell, interval }, i) => [
      ...axes.map((each) => labelOf(each, cell[each.path])),
      ...columns.map((column) => column[i] + starOf(interval)),
      ...(hasReasons ? [reasons[i]!] : []),
    ]),
    right: kinds.map((_, i) => axes.length + i),
    note: sentences(
      shown.some(({ paired }) => paired && paired.n > 1)
        ? "Ratios of means over paired runs, each with its 95 % confidence interval (Fieller's method)."
        : shown.some(({ paired }) => paired)
          ? 'A single pair of runs gives no confidence interval.'
          : '',
      shown.some(({ interval }) => interval.notInjected) ? STAR_NOTE : '',
      others.length > MAX_ROWS
        ? `These are the first ${MAX_ROWS} of ${countText(others.length)} cells; the CSV has all.`
        : '',
    ),
    figure() {
      // As a line or a bar, the baseline shows where 1 is. As a panel, it would show nothing.
      const drawn = axisRoles(axes, layout, grid.compared?.path).panels.includes(axis) ? others : all;
      const values = drawn.flatMap((each) => ratioAsCell(each, each.paired?.[isSpeed ? 'speedup' : 'ratio']));
      const omitted = drawn.length - values.length;
      const note =
        omitted === 0 ? '' : `Left out: ${counted(omitted, 'cell')} without a ratio, or with only an upper bound.`;
      if (values.every(({ cell }) => cell[path] === value)) return undefined;
      return gridFigure(grid, { title, label: capital(quantity), values, layout, areRatios: true, note });
    },
  };
}

function whyNoRatio(paired: PairedComparison | undefined): string {
  if (paired === undefined) return 'no run of the baseline';
  if (paired.hasUnequalFaults) return 'only one side met a fault';
  if (paired.isLowerBound && paired.isBaselineLowerBound) return 'both are lower bounds';
  return paired.ratio ? '' : 'the baseline may be 0';
}

function ratioAsCell(
  { cell, runs, interval: { n, notInjected } }: GridCell,
  ratio: Ratio | undefined,
): readonly GridCell[] {
  if (ratio === undefined || ratio.bound === 'upper') return [];
  const { value: mean, bound } = ratio;
  const [ciLow, ciHigh] = Number.isNaN(ratio.ciLow) ? [mean, mean] : [ratio.ciLow, ratio.ciHigh];
  return [
    {
      cell,
      runs,
      measured: undefined,
      interval: { mean, ciLow, ciHigh, n, ...(bound && { isLowerBound: true }), ...(notInjected && { notInjected }) },
    },
  ];
}
