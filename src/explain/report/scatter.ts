import { groupBy } from '../../engine/index.js';
import type { FigureSeries } from '../../run/result.js';
import type { WordedAxis } from './axis-words.js';

/** A value of the metric, and the cell that it belongs to. */
interface Valued {
  readonly cell: Readonly<Record<string, string>>;
  readonly interval: { readonly mean: number; readonly isLowerBound?: true; readonly notInjected?: number };
}

/**
 * The axis of numbers that explains most of the differences between cells: that with the greatest rank correlation.
 *
 * Samples differ in all axes at once, so a figure along any other one would only show a cloud.
 */
export function mostTellingAxis(axes: readonly WordedAxis[], cells: readonly Valued[]): WordedAxis | undefined {
  const results = ranks(cells.map(({ interval }) => interval.mean));
  const strength = (axis: WordedAxis): number =>
    Math.abs(correlation(ranks(cells.map(({ cell }) => numberOf(axis, cell[axis.path]))), results));
  const numeric = axes.filter(({ values }) => values.length > 1 && values.every(({ number }) => number !== undefined));
  const [first, ...others] = numeric.map((axis) => ({ axis, strength: strength(axis) }));
  return first && others.reduce((best, each) => (each.strength > best.strength ? each : best), first).axis;
}

/** One dot per cell, in the colour of the value that is compared. */
export function dotsOf(
  along: WordedAxis,
  cells: readonly Valued[],
  nameOf: (cell: Valued['cell']) => string,
): readonly FigureSeries[] {
  return [...groupBy(cells, ({ cell }) => nameOf(cell))].map(([name, own]) => ({
    name,
    hasDots: true,
    ...marksOf(along, own),
    points: own
      .map(({ cell, interval }) => [numberOf(along, cell[along.path]), interval.mean] as const)
      .sort(([a], [b]) => a - b),
  }));
}

export function marksOf(along: WordedAxis, cells: readonly Valued[]): Pick<FigureSeries, 'bounds' | 'starred'> {
  const where = (mark: keyof Valued['interval']) =>
    cells.flatMap(({ cell, interval }) => (interval[mark] ? numberOf(along, cell[along.path]) : []));
  const [bounds, starred] = [where('isLowerBound'), where('notInjected')];
  return { ...(bounds.length > 0 && { bounds }), ...(starred.length > 0 && { starred }) };
}

export function numberOf({ values }: WordedAxis, value: string | undefined): number {
  return values.find((each) => each.value === value)?.number ?? Number.NaN;
}

/** The place of each value among all; equal values share theirs. */
function ranks(values: readonly number[]): readonly number[] {
  const sorted = Float64Array.from(values).sort();
  return values.map((value) => (sorted.indexOf(value) + sorted.lastIndexOf(value)) / 2);
}

function correlation(a: readonly number[], b: readonly number[]): number {
  const centre = (a.length - 1) / 2;
  let [both, squaresOfA, squaresOfB] = [0, 0, 0];
  for (const [i, value] of a.entries()) {
    const [x, y] = [value - centre, b[i]! - centre];
    both += x * y;
    squaresOfA += x * x;
    squaresOfB += y * y;
  }
  return squaresOfA === 0 || squaresOfB === 0 ? 0 : both / Math.sqrt(squaresOfA * squaresOfB);
}
