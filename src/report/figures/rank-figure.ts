/* A short description of a horizontal bar chart with one series, and its conversion to the general form of bar-figure.ts. */

import type { Estimated } from './axis.ts';
import type { BarPanel, CategoryFigureSpec } from './bar-figure.ts';

export interface RankFigureSpec {
  readonly title: string;
  readonly aside?: string | undefined;
  readonly rows: readonly string[];
  /** The same rows under different conditions, or with different metrics. */
  readonly panels: readonly RankPanel[];
  readonly note?: string | undefined;
}

export interface RankPanel extends Omit<BarPanel, 'series'> {
  /** One for each row, with the ends of its whisker; undefined where nothing was measured. */
  readonly values: readonly (Estimated | undefined)[];
  /** The indexes of the rows whose values are only lower bounds. */
  readonly bounds?: readonly number[];
  /** The indexes of the rows that get an asterisk, since a planned fault was not injected in their runs. */
  readonly starred?: readonly number[];
  /** The indexes of the best rows, which are highlighted. */
  readonly best?: readonly number[];
}

export function fromRankSpec({ rows, panels, ...words }: RankFigureSpec): CategoryFigureSpec {
  return { ...words, categories: rows, panels: panels.map(barPanelOf) };
}

function barPanelOf({ values, bounds = [], starred = [], best = [], ...panel }: RankPanel): BarPanel {
  const bars = values.map((estimate, row) => {
    if (estimate === undefined) return 'missing';
    return {
      estimate,
      isLowerBound: bounds.includes(row),
      isStarred: starred.includes(row),
      isBest: best.includes(row),
    };
  });
  return { ...panel, series: [{ name: '', bars }] };
}
