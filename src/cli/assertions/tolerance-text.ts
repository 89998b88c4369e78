/*
 * Words the outcome of an assertion that tolerates some failed runs, such as `no_writes < 2s in 90% of runs`, and suggests that suffix
 * for a plain assertion that fails rarely. Each *cell* of a sweep is judged by itself (analysis/judging/tolerance.ts).
 */

import { greatest, max, sum } from 'd3-array';
import type { Assertion } from '../../analysis/judging/assertions.ts';
import { type CellsJudgement, type CellTally, runsToTolerate } from '../../analysis/judging/tolerance.ts';

/** `18 of 20 runs passed, and 18 had to`. With several cells, the second part is about the worst. */
export function passedRunsText(cells: readonly CellTally[]): string {
  const passed = `${sum(cells, ({ passes }) => passes)} of ${sum(cells, ({ runs }) => runs)} runs passed`;
  const worst = greatest(cells, ({ failures, tolerated }) => failures - tolerated)!;
  const inWorst = cells.length > 1 ? `; in the worst cell ${worst.passes} of ${worst.runs}` : '';
  return `${passed}${inWorst}, and ${worst.runs - worst.tolerated} had to`;
}

/** A note if some cell has too few runs for the suffix to have an effect; otherwise empty. */
export function tooFewRunsNote({ percentOfRuns }: Assertion, cells: readonly Pick<CellTally, 'tolerated'>[]): string {
  if (percentOfRuns === undefined || cells.every(({ tolerated }) => tolerated > 0)) return '';
  const needed = runsToTolerate(percentOfRuns);
  return `note: it takes ${needed} replications to tolerate a failed run; with fewer, every run must pass`;
}

const SUGGESTED_PERCENT = 90;
/** Beside fewer passes, a single failure is not rare. */
const MIN_PASSES = 2;
/** Several failures in a cell are rare up to this share of its runs. */
const RARE_SHARE = 0.2;

/** A hint if a plain assertion exceeds its limit in only a few runs of each cell; otherwise empty. */
export function toleranceHint(
  { text, percentOfRuns }: Assertion,
  { cells, failed }: Pick<CellsJudgement<unknown>, 'cells' | 'failed'>,
): string {
  const isRare = ({ passes, failures }: CellTally): boolean =>
    failures === 0 || (passes >= MIN_PASSES && failures <= Math.max(1, RARE_SHARE * (passes + failures)));
  // Runs that fail for other reasons than their value have other remedies.
  const failsByValue = failed.every(({ finding }) => 'found' in finding);
  if (percentOfRuns !== undefined || !failsByValue || !cells.every(isRare)) return '';
  const needed = runsToTolerate(SUGGESTED_PERCENT, max(cells, ({ failures }) => failures)!);
  return `hint: to tolerate rare failures, assert "${text} in ${SUGGESTED_PERCENT}% of runs", with at least ${needed} replications`;
}
