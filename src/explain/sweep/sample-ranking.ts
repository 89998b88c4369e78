/*
 * Ranks the settings of a sweep with `--samples` by how closely the headline metric follows each. The summary, the table below it and
 * the x axis of the scatter plot all come from this ranking. analysis/statistics/partial-correlation.ts has the measure.
 *
 * A setting without numbers, such as the balancer, is ranked by the value that differs most from its other values.
 *
 *   Request latency, by partial rank correlation with each setting
 *   setting        correlation  effect
 *   one-way delay        +0.99  rises with it
 *   balancer             -0.93  lower with pick leader
 *   value-size           +0.08  not significant
 */

import { greatest } from 'd3-array';
import { partialRankCorrelation } from '../../analysis/statistics/partial-correlation.ts';
import { listed } from '../../words/list.ts';
import { countText } from '../../words/number.ts';
import { labelOf, type WordedAxis } from './axis-words.ts';
import type { ComparisonTable } from './comparison-table.ts';
import { isNumeric } from './figure-layout.ts';
import { type Grid, type GridCell, gridCells, gridTitle } from './grid.ts';
import { comparableAxes } from './sweep-focus.ts';

export interface RankedSetting {
  readonly axis: WordedAxis;
  /** -1..1; undefined if the samples cannot tell. */
  readonly correlation: number | undefined;
  readonly isSignificant: boolean;
  /** For a setting without numbers: the value that the correlation is about. */
  readonly value?: string | undefined;
}

/** The axes that change together, so that no two cells differ in one of them alone. */
export function sampledAxes({ axes, cells }: Pick<Grid, 'axes' | 'cells'>): readonly WordedAxis[] {
  const varied = axes.filter(({ values }) => values.length > 1);
  const plain = varied.map(({ path, values }) => ({ path, values: values.map(({ value }) => value) }));
  const comparable = comparableAxes(plain, cells).map(({ path }) => path);
  return varied.filter(({ path }) => !comparable.includes(path));
}

/** The minimum number of samples for a meaningful ranking. */
const MIN_SAMPLES = 8;
const SIGNIFICANCE_LEVEL = 0.05;

/** The varied settings, strongest correlation first. Empty unless at least two are sampled and the metric varies. */
export function rankSettings(grid: Grid, cells: readonly GridCell[] = gridCells(grid)): readonly RankedSetting[] {
  if (cells.length < MIN_SAMPLES || sampledAxes(grid).length < 2) return [];
  const means = cells.map(({ interval }) => interval.mean);
  if (means.every((mean) => mean === means[0])) return [];

  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const columns = axes.map((axis) => columnsOf(axis, cells));
  const ranked = axes.map((axis, i): RankedSetting => {
    const others = columns.flatMap((own, k) => (k === i ? [] : own.map(({ numbers }) => numbers)));
    const found = columns[i]!.flatMap(({ value, numbers }) => {
      const correlation = partialRankCorrelation(means, numbers, others);
      return correlation ? [{ ...correlation, of: value }] : [];
    });
    const strongest = greatest(found, ({ value }) => Math.abs(value));
    // Each setting, and each value that was tried, is another chance of a false alarm (Bonferroni).
    const isSignificant = strongest !== undefined && strongest.pValue * found.length * axes.length < SIGNIFICANCE_LEVEL;
    return { axis, correlation: strongest?.value, isSignificant, value: strongest?.of };
  });
  return ranked.sort((a, b) => Math.abs(b.correlation ?? 0) - Math.abs(a.correlation ?? 0));
}

/**
 * Encodes a setting as columns with one number per cell. A numeric setting is one column. Any other setting gets a 0/1
 * indicator column per value, or only one such column if it has two values.
 */
function columnsOf(
  axis: WordedAxis,
  cells: readonly GridCell[],
): readonly { readonly value?: string; readonly numbers: readonly number[] }[] {
  const own = cells.map(({ cell }) => cell[axis.path]);
  if (isNumeric(axis)) {
    const numbers = new Map(axis.values.map(({ value, number }) => [value, number!]));
    return [{ numbers: own.map((value) => numbers.get(value!)!) }];
  }
  const values = axis.values.length === 2 ? axis.values.slice(1) : axis.values;
  return values.map(({ value }) => ({ value, numbers: own.map((each) => Number(each === value)) }));
}

/** Names the settings that have a significant effect, or else those that have none. Empty without a ranking. */
export function rankingText(ranking: readonly RankedSetting[]): string {
  const namesOf = (some: readonly RankedSetting[]) => some.map(({ axis }) => axis.name);
  const significant = namesOf(ranking.filter(({ isSignificant }) => isSignificant));
  if (significant.length > 0)
    return `Of the varied settings, it correlates most strongly with ${significant.join(', then ')}.`;
  const tested = namesOf(ranking.filter(({ correlation }) => correlation !== undefined));
  return tested.length > 0 ? `No significant effect: ${listed(tested)}.` : '';
}

/** The ranking as a single table, or no table if there is no ranking. */
export function rankingTables(grid: Grid): readonly ComparisonTable[] {
  const cells = gridCells(grid);
  const ranking = rankSettings(grid, cells);
  if (ranking.length === 0) return [];
  const rows = ranking.map((each) => [each.axis.name, correlationText(each), effectText(each)]);
  const note =
    `Each value is a rank correlation over ${countText(cells.length)} cells, controlling for the other settings. ` +
    'It misses an effect that rises and falls again.';
  const title = `${gridTitle(grid)}, by partial rank correlation with each setting`;
  return [{ title, head: ['setting', 'correlation', 'effect'], rows, right: [1], notes: [note] }];
}

function correlationText({ correlation }: RankedSetting): string {
  if (correlation === undefined) return '-';
  return `${correlation < 0 ? '-' : '+'}${Math.abs(correlation).toFixed(2)}`;
}

function effectText({ axis, correlation, isSignificant, value }: RankedSetting): string {
  if (correlation === undefined) return 'confounded with other settings';
  if (!isSignificant) return 'not significant';
  if (value === undefined) return correlation > 0 ? 'rises with it' : 'falls as it rises';
  return `${correlation > 0 ? 'higher' : 'lower'} with ${labelOf(axis, value)}`;
}
