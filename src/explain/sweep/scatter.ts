/* Turns the cells of a sweep into chart points. `along` is the numeric axis used as x. */

import type { FigureSeries } from '../../run/result.ts';
import type { WordedAxis } from './axis-words.ts';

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

/** One dot per cell, with its confidence interval. Cells for which `nameOf` gives the same name form one series. */
export function dotsOf(
  along: WordedAxis,
  cells: readonly CellValue[],
  nameOf: (cell: CellValue['cell']) => string,
): readonly FigureSeries[] {
  return [...Map.groupBy(cells, ({ cell }) => nameOf(cell))].map(([name, own]) => ({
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

/** An axis value as a number in the axis's unit, such as 30 for `30ms`; NaN if it is not numeric. */
export function numberOf({ values }: WordedAxis, value: string | undefined): number {
  return values.find((each) => each.value === value)?.number ?? Number.NaN;
}
