/*
 * Chooses among the rows of a pair list that has one row for each percentile of a pair. The 50th counts, or else the first.
 *
 * A row's *rank* says which percentile it is. It is the cell in a column that is headed `percentile` or `quantile`, such as `95%`
 * or `0.95`, or else a cell such as `p95`.
 */

import type { LineWarning } from './captions.ts';
import type { Pair } from './table-values.ts';
import { headingWords } from './times.ts';

/** Whether a column holds ranks. Its numbers are then no times. */
export const isRankHeading = (heading: string): boolean =>
  /^(?:percentile|quantile|pctl)s?$/.test(headingWords(heading));

/** Other labels, such as `p12`, more likely name a port. */
const USUAL_PERCENTILE = /^p(?:\d[05]|100|9[5-9][\d.]*)$/i;

/** A row's rank as it is written; undefined if the row is not a percentile. @param rankColumn -1 if no column holds ranks */
export function rankIn(cells: readonly string[], rankColumn: number): string | undefined {
  if (rankColumn < 0) return cells.slice(2).find((cell) => USUAL_PERCENTILE.test(cell));
  const cell = cells[rankColumn] ?? '';
  return /^(?:[pq]?\d|\.\d|min|median|max)/i.test(cell) ? cell : undefined;
}

interface ChosenRows {
  readonly pairs: readonly Pair[];
  /** What was chosen, for the line that says how the table was read. Empty if there was no choice. */
  readonly choices: readonly string[];
  readonly warnings: readonly LineWarning[];
}

/** Keeps one percentile of each pair in each direction, and all rows that are not percentiles. */
export function withOnePercentile(pairs: readonly Pair[]): ChosenRows {
  const ranked = pairs.filter(({ rank }) => rank !== undefined);
  const numberIn = ({ rank = '' }: Pair): number => Number(/\d*[.,]?\d+/.exec(rank)?.[0].replace(',', '.'));
  const medianRank = ranked.some((pair) => numberIn(pair) > 1) ? 50 : 0.5;
  const isMedian = (pair: Pair): boolean => numberIn(pair) === medianRank || /^median/i.test(pair.rank!);

  const dropped = new Set<Pair>();
  let firstWithoutMedian: Pair | undefined;
  for (const rows of Map.groupBy(ranked, ({ from, to }) => `${from} ${to}`).values()) {
    const chosen = rows.find(isMedian) ?? rows[0]!;
    const others = rows.filter(({ rank }) => rank !== chosen.rank);
    for (const other of others) dropped.add(other);
    if (others.length > 0 && !isMedian(chosen)) firstWithoutMedian ??= chosen;
  }

  const kept = pairs.filter((pair) => !dropped.has(pair));
  if (firstWithoutMedian === undefined)
    return { pairs: kept, choices: dropped.size > 0 ? ['the 50th percentile'] : [], warnings: [] };
  const { from, to, line, rank } = firstWithoutMedian;
  const text = `${from} and ${to} have no 50th percentile; their first row, "${rank}", counts`;
  return { pairs: kept, choices: ['one percentile of each pair'], warnings: [{ line, text }] };
}
