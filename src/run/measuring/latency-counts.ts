/*
 * The latency distribution of one run, in a form that is small enough to store and that can be pooled with those of other runs.
 * `sweep --cdf` keeps it for every run, and the report of a run shows it. report/cdf.ts draws it.
 *
 * It has the reads and writes among the workload's requests to etcd, failed ones included. A latency is rounded to three
 * significant digits, which is off by at most 0.5 %.
 *
 * Example: writes of 90.04, 90.01 and 150.4 ms are `[[90, 2], [150, 1]]`.
 */

import type { Request } from '../../model/api/index.js';
import type { MeasuredRun, Meter } from './meters/meter.js';

/** How many requests took each time. Ascending. */
export type Histogram = readonly (readonly [latencyMs: number, count: number])[];

export interface LatencyCounts {
  readonly reads: Histogram;
  readonly writes: Histogram;
  /** How many of the reads and writes failed. Undefined in the runs that etcdsim 1.2.0 has stored. */
  readonly failed?: { readonly reads: number; readonly writes: number };
}

/** Undefined for requests that neither read nor write keys, such as those for leases. */
export function kindOf({ kind }: Request): 'write' | 'read' | undefined {
  if (kind === 'range') return 'read';
  return kind === 'put' || kind === 'txn' || kind === 'delete-range' ? 'write' : undefined;
}

/** The reads, or the writes, of a run so far. */
class Tally {
  readonly countByLatencyMs = new Map<number, number>();
  failed = 0;
}

export class LatencyCounter implements Meter {
  private tallies = { read: new Tally(), write: new Tally() };

  constructor({ requests }: MeasuredRun) {
    requests.onEnded.push(({ kind, request, sentUs, endedUs, hasSucceeded }) => {
      const access = kind && request && kindOf(request);
      if (access === undefined) return;
      const tally = this.tallies[access];
      const latencyMs = (endedUs - sentUs) / 1000;
      tally.countByLatencyMs.set(latencyMs, (tally.countByLatencyMs.get(latencyMs) ?? 0) + 1);
      if (!hasSucceeded) tally.failed++;
    });
  }

  start(): void {
    this.restart();
  }

  restart(): void {
    this.tallies = { read: new Tally(), write: new Tally() };
  }

  counts(): LatencyCounts {
    const { read, write } = this.tallies;
    return {
      reads: pooled([[...read.countByLatencyMs]]),
      writes: pooled([[...write.countByLatencyMs]]),
      failed: { reads: read.failed, writes: write.failed },
    };
  }
}

/** Merges histograms, whose latencies need not be sorted or rounded. */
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
