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
import { kindOf, latencies } from './probes/latencies.js';

/** How many requests took each time. Ascending. */
export type Histogram = readonly (readonly [latencyMs: number, count: number])[];

export interface LatencyCounts {
  readonly reads: Histogram;
  readonly writes: Histogram;
  /** How many of them failed. Undefined in the runs that etcdsim 1.2.0 has stored. */
  readonly failed?: { readonly reads: number; readonly writes: number };
}

/** Subscribes before a run. @returns a function to call after it */
export function observeLatencies(
  observations: Observations,
): (output: Pick<RunOutput, 'startUs' | 'endUs' | 'result'>) => LatencyCounts {
  const observed = latencies(observations);
  const failuresSentUs = { read: [] as number[], write: [] as number[] };
  observations.subscribe('clients', (event) => {
    if (event.kind !== 'operation-ended' || event.operation.outcome.kind !== 'error') return;
    const kind = kindOf(event.operation.request);
    if (kind !== undefined) failuresSentUs[kind].push(event.operation.invokedUs);
  });
  return ({ startUs, endUs, result }) => {
    const fromUs = startUs + warmUpUs(result);
    const count = (sentUs: readonly number[]): number => sentUs.filter((each) => each >= fromUs).length;
    const failed = { reads: count(failuresSentUs.read), writes: count(failuresSentUs.write) };
    const { read = [], write = [] } = observed({ startUs: fromUs, endUs });
    const histogramOf = (all: readonly number[]): Histogram => pooled([all.map((ms) => [ms, 1])]);
    return { reads: histogramOf(read), writes: histogramOf(write), failed };
  };
}

/** The kinds of request in a recording that count as reads and as writes. */
const RECORDED_KINDS = { reads: ['read', 'stale read'], writes: ['put', 'txn', 'delete-range'] };

/** The same from a run's recording. */
export function recordedLatencies({ requests, startUs }: Recording, result: RunResult): LatencyCounts {
  const { kinds, columns, eachStandsFor = 1 } = requests;
  const fromUs = startUs + warmUpUs(result);
  const failed = { reads: 0, writes: 0 };
  const histogramOf = (group: keyof typeof RECORDED_KINDS): Histogram => {
    const wanted = RECORDED_KINDS[group];
    const counts: [number, number][] = [];
    for (const [row, issuedUs] of columns.issuedUs.entries()) {
      // The end of a request that was still open is NaN.
      const tookUs = columns.endedUs[row]! - issuedUs;
      if (issuedUs < fromUs || Number.isNaN(tookUs) || !wanted.includes(kinds[columns.kind[row]!]!)) continue;
      if (columns.error[row]! >= 0) failed[group]++;
      counts.push([tookUs / 1000, columns.error[row]! >= 0 ? 1 : eachStandsFor]);
    }
    return pooled([counts]);
  };
  return { reads: histogramOf('reads'), writes: histogramOf('writes'), failed };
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
