/*
 * The latency distribution of one run, in a form that is small enough to store and that can be pooled with those of other runs.
 * `sweep --cdf` keeps it for every run, and the report of a run takes it from the recording. report/cdf.ts draws it.
 *
 * A latency is the time from a client's call of a read or a write until it has the response or the error. It is rounded to three
 * significant digits, which is off by at most 0.5 %.
 *
 * Example: writes of 90.04, 90.01 and 150.4 ms are `[[90, 2], [150, 1]]`.
 */

import type { Observations } from '../../model/observations.js';
import type { Recording } from '../recording/recording.js';
import type { RunResult } from '../result.js';
import type { RunOutput } from '../run.js';
import { latencies } from './probes/latencies.js';

/** How many requests took each time. Ascending. */
export type Histogram = readonly (readonly [latencyMs: number, count: number])[];

export interface LatencyCounts {
  readonly reads: Histogram;
  readonly writes: Histogram;
}

/** Subscribes before a run. @returns a function to call after it */
export function observeLatencies(
  observations: Observations,
): (output: Pick<RunOutput, 'startUs' | 'endUs' | 'result'>) => LatencyCounts {
  const observed = latencies(observations);
  return ({ startUs, endUs, result }) => {
    const { read = [], write = [] } = observed({ startUs: startUs + warmUpUs(result), endUs });
    const histogramOf = (all: readonly number[]): Histogram => pooled([all.map((ms) => [ms, 1])]);
    return { reads: histogramOf(read), writes: histogramOf(write) };
  };
}

/** The kinds of request in a recording that count as reads and as writes. */
const RECORDED_KINDS = { reads: ['read', 'stale read'], writes: ['put', 'txn', 'delete-range'] };

/** The same from a run's recording. */
export function recordedLatencies({ requests, startUs }: Recording, result: RunResult): LatencyCounts {
  const { kinds, columns, eachStandsFor = 1 } = requests;
  const fromUs = startUs + warmUpUs(result);
  const histogramOf = (wanted: readonly string[]): Histogram => {
    const counts: [number, number][] = [];
    for (const [row, issuedUs] of columns.issuedUs.entries()) {
      // The end of a request that was still open is NaN.
      const tookUs = columns.endedUs[row]! - issuedUs;
      if (issuedUs < fromUs || Number.isNaN(tookUs) || !wanted.includes(kinds[columns.kind[row]!]!)) continue;
      counts.push([tookUs / 1000, columns.error[row]! >= 0 ? 1 : eachStandsFor]);
    }
    return pooled([counts]);
  };
  return { reads: histogramOf(RECORDED_KINDS.reads), writes: histogramOf(RECORDED_KINDS.writes) };
}

/** Requests that were sent during the warm-up do not count. */
function warmUpUs({ metrics }: RunResult): number {
  return Math.round((metrics['warm_up']?.value ?? 0) * 1e6);
}

/** The requests of several histograms together. These need not be sorted or rounded. */
export function pooled(histograms: readonly Histogram[]): Histogram {
  const counts = new Map<number, number>();
  for (const histogram of histograms) {
    for (const [latencyMs, count] of histogram) {
      const rounded = Number(latencyMs.toPrecision(3));
      counts.set(rounded, (counts.get(rounded) ?? 0) + count);
    }
  }
  return [...counts].sort(([a], [b]) => a - b);
}
