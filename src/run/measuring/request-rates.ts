import { mean, range } from 'd3-array';
import type { Series } from '../result.ts';
import type { Leaders } from './leaderships.ts';

/** The requests per second that each member received over a run. Small enough to keep for every cell of a sweep. */
export interface RequestRates {
  /** Each value is the mean over this time. */
  readonly stepSec: number;
  readonly members: Readonly<Record<string, readonly number[]>>;
  /** Who led. Undefined in the runs that etcdsim 1.1.0 has stored. */
  readonly leaders?: Leaders;
}

/** The maximum number of values per member. More would blur a chart that is as wide as a column of text. */
const MAX_POINTS = 120;

/**
 * Downsamples the request rates of a run.
 *
 * @param series one per member, named like `requests m1`, with a point for each whole second
 */
export function requestRatesOf(series: readonly Series[], leaders: Leaders): RequestRates {
  const stepSec = Math.max(1, Math.ceil((series[0]?.points.length ?? 0) / MAX_POINTS));
  const members = series.map(({ name, points }) => [
    name.replace(/^requests /, ''),
    range(0, points.length, stepSec).map((from) =>
      Number(mean(points.slice(from, from + stepSec), ([, rate]) => rate)!.toFixed(2)),
    ),
  ]);
  return { stepSec, members: Object.fromEntries(members), leaders };
}
