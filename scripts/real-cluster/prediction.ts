/* Summarises the simulations of one scenario with several seeds. */

import { ascending, union } from 'd3-array';
import type { Metrics } from './metrics.js';

/** Null stands for a duration that did not end within the run. */
export type Prediction = Readonly<
  Record<string, readonly [min: number | null, median: number | null, max: number | null]>
>;

/** With an even number of runs, the median is the lower of the two middle values. */
export function predictionFrom(runs: readonly Metrics[]): Prediction {
  const entries = Array.from(union(...runs.map(Object.keys)), (name) => {
    // A count such as `writes: pods` is missing if it is 0, and a duration if it never ended.
    const values = runs.flatMap((run) => run[name] ?? (name.includes(':') ? 0 : [])).sort(ascending);
    const last = runs.length - 1;
    return [name, [0, Math.floor(last / 2), last].map((rank) => values[rank] ?? null)];
  });
  return Object.fromEntries(entries);
}
