import { groupBy } from '../../engine/index.js';
import type { FigureSeries } from '../../run/result.js';
import type { WordedAxis } from './axis-words.js';

/** A value of the metric, and the cell that it belongs to. */
interface CellValue {
  readonly cell: Readonly<Record<string, string>>;
  readonly interval: {
    readonly mean: number;
    readonly ciLow: number;
    readonly ciHigh: number;
    readonly isLowerBound?: true;
    readonly notInjected?: number;
  };
  /** The values of its single runs, if they are to be drawn. */
  readonly dots?: readonly number[];
}

/**
 * The axis of numbers that explains most of the differences between cells: that with the greatest rank correlation.
 *
 * Samples differ in all axes at once, so a figure along any other one would only show a cloud.
 */
export function mostTellingAxis(axes: readonly WordedAxis[], cells: readonly CellValue[]): WordedAxis | undefined {
  const metricRanks = ranks(cells.map(({ interval }) => interval.mean));
  const strength = (axis: WordedAxis): number =>
    Math.abs(rankCorrelation(ranks(cells.map(({ cell }) => numberOf(axis, cell[axis.path]))), metricRanks));
  const numeric = axes.filter(({ values }) => values.length > 1 && values.every(({ number }) => number !== undefined));
  const [first, ...others] = numeric.map((axis) => ({ axis, strength: strength(axis) }));
  return first && others.reduce((best, each) => (each.strength > best.strength ? each : best), first).axis;
}

/** One dot per cell with its interval, in the colour of the value that is compared. */
export function dotsOf(
  along: WordedAxis,
  cells: readonly CellValue[],
  nameOf: (cell: CellValue['cell']) => string,
): readonly FigureSeries[] {
  return [...groupBy(cells, ({ cell }) => nameOf(cell))].map(([name, own]) => ({
    name,
    hasDots: true,
    ...marksOf(along, own),
    points: own
      .map(
        ({ cell, interval: { mean, ciLow, ciHigh } }) =>
          [numberOf(along, cell[along.path]), mean, ciLow, ciHigh] as const,
      )
      .sort(([a], [b]) => a - b),
  }));
}

/** What is drawn beside the points: an arrow for a lower bound, an asterisk if a fault was never injected, and single runs. */
export function marksOf(
  along: WordedAxis,
  cells: readonly CellValue[],
): Pick<FigureSeries, 'bounds' | 'starred' | 'runs'> {
  const where = (mark: keyof CellValue['interval']) =>
    cells.flatMap(({ cell, interval }) => (interval[mark] ? numberOf(along, cell[along.path]) : []));
  const runs = cells.flatMap(({ cell, dots = [] }) =>
    dots.map((value) => [numberOf(along, cell[along.path]), value] as const),
  );
  return { bounds: where('isLowerBound'), starred: where('notInjected'), runs };
}

export function numberOf({ values }: WordedAxis, value: string | undefined): number {
  return values.find((each) => each.value === value)?.number ?? Number.NaN;
}

/** The place of each value among all; equal values share theirs. */
function ranks(values: readonly number[]): readonly number[] {
  const sorted = Float64Array.from(values).sort();
  return values.map((value) => (sorted.indexOf(value) + sorted.lastIndexOf(value)) / 2);
}

/** Spearman's coefficient of two lists of ranks, which count from 0. */
function rankCorrelation(a: readonly number[], b: readonly number[]): number {
  const centre = (a.length - 1) / 2;
  let [sumOfProducts, squaresOfA, squaresOfB] = [0, 0, 0];
  for (const [i, value] of a.entries()) {
    const [x, y] = [value - centre, b[i]! - centre];
    sumOfProducts += x * y;
    squaresOfA += x * x;
    squaresOfB += y * y;
  }
  return squaresOfA === 0 || squaresOfB === 0 ? 0 : sumOfProducts / Math.sqrt(squaresOfA * squaresOfB);
}
