/*
 * Judges an assertion over the replications of each *cell*: one combination of the values that a sweep varies.
 *
 * Every run must pass a plain assertion. One with a suffix such as `in 90% of runs` *tolerates* a whole number of failed runs per cell.
 * A run that could not be checked counts as failed.
 *
 * Example: 90 % tolerates no failure in up to 9 runs, one in 10 to 19 runs, and two in 20.
 */

import { type Assertion, appliesTo, type MeasuredValues } from './assertions.ts';
import { type FailedRun, failedRuns } from './judgement.ts';

type Tolerance = Pick<Assertion, 'percentOfRuns'>;
type InCell = Pick<MeasuredValues, 'cell'>;

/** Keeps the rounding error of a percentage such as 99.9 from changing a number of runs. */
const ROUNDING = 1e-9;

/** How many of a cell's runs may fail. */
export function toleratedFailures({ percentOfRuns = 100 }: Tolerance, runs: number): number {
  return runs - Math.max(1, Math.ceil((runs * percentOfRuns) / 100 - ROUNDING));
}

/** The fewest runs in which this many failures are tolerated. */
export function runsToTolerate(percentOfRuns: number, failures = 1): number {
  return Math.ceil(((100 * failures) / (100 - percentOfRuns)) * (1 - ROUNDING));
}

/** How the runs of one cell did. */
export interface CellTally {
  /** All planned runs. Those that are missing neither pass nor fail. */
  readonly runs: number;
  readonly passes: number;
  readonly failures: number;
  readonly tolerated: number;
}

/** An assertion's result in all cells to which it applies. */
export interface CellsJudgement<Run> {
  readonly cells: readonly CellTally[];
  /** The failed runs of the cells that have too many of them, the worst first. Empty if the assertion passes. */
  readonly failed: readonly FailedRun<Run>[];
  /** The failed runs of the other cells, the worst first. */
  readonly tolerated: readonly FailedRun<Run>[];
}

/**
 * Judges each cell by itself.
 *
 * @param planned all runs of the sweep, if `runs` has only some. A cell then fails only if the missing runs could not save it.
 */
export function judgeCells<Run extends MeasuredValues>(
  assertion: Assertion,
  runs: readonly Run[],
  planned: readonly InCell[] = runs,
): CellsJudgement<Run> {
  const allFailed = failedRuns(assertion, runs);
  const failedByCell = Map.groupBy(allFailed, ({ run }) => cellKey(run));
  const runsByCell = Map.groupBy(runs, cellKey);
  const tallies = new Map<string, CellTally>();
  const asserted = planned.filter((run) => appliesTo(assertion, run));
  for (const [key, { length }] of Map.groupBy(asserted, cellKey)) {
    const failures = failedByCell.get(key)?.length ?? 0;
    const passes = (runsByCell.get(key)?.length ?? 0) - failures;
    tallies.set(key, { runs: length, passes, failures, tolerated: toleratedFailures(assertion, length) });
  }

  const isTolerated = ({ run }: FailedRun<Run>): boolean => {
    const tally = tallies.get(cellKey(run));
    return tally !== undefined && tally.failures <= tally.tolerated;
  };
  return {
    cells: [...tallies.values()],
    failed: allFailed.filter((each) => !isTolerated(each)),
    tolerated: allFailed.filter(isTolerated),
  };
}

/** Stored runs may list the axes in another order than planned runs do. */
function cellKey({ cell = {} }: InCell): string {
  return JSON.stringify(Object.entries(cell).sort());
}
