/* Summarises the simulations of one scenario with several seeds. */

import { ascending, union } from 'd3-array';
import type { Metrics } from './metrics.ts';

/** A value is missing if it is a duration that did not end within the run. */
export type Prediction = Readonly<Record<string, Readonly<Partial<Record<'min' | 'median' | 'max', number>>>>>;

/** With an even number of runs, the median is the lower of the two middle values. */
export function predictionFrom(runs: readonly Metrics[]): Prediction {
  const entries = Array.from(union(...runs.map(Object.keys)), (name) => {
    // A count such as `writes: pods` is missing if it is 0, and a duration if it never ended.
    const values = runs.flatMap((run) => run[name] ?? (name.includes(':') ? 0 : [])).sort(ascending);
    const last = runs.length - 1;
    return [name, { min: values[0], median: values[Math.floor(last / 2)], max: values[last] }];
  });
  return Object.fromEntries(entries);
}
