/* The short form in which `drill`, `advise` and `compare` describe lying bars with one series. bar-figure.ts draws them. */

import type { Estimated } from './axis.js';
import type { BarPanel, CategoryFigureSpec } from './bar-figure.js';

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
  /** The rows whose values are lower bounds. */
  readonly bounds?: readonly number[];
  /** The rows whose runs never met a fault. */
  readonly starred?: readonly number[];
  /** The rows that stand out, since they are the best. */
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
