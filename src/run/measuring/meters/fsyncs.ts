import { cumsum, sum } from 'd3-array';
import type { Member } from '../../../model/etcd/index.js';
import { histogramQuantile } from '../../../model/metrics/histogram-quantile.js';
import { sinceStart } from './meter.js';

/** The histograms that etcd's documentation judges a disk by, and the names of their metrics. */
const HISTOGRAMS = { fsync_p99: 'walFsync', commit_p99: 'backendCommit' } as const;

type Histogram = (typeof HISTOGRAMS)[keyof typeof HISTOGRAMS];

/** How long each member's writes to its disk took, and how many entries of the log it wrote with one fsync. */
export const fsyncs = sinceStart(
  ({ members }) => members.map(readingOf),
  ({ record }, before, now) => {
    for (const [i, { name, histograms, entries, fsyncs }] of now.entries()) {
      const earlier = before[i]!;
      for (const [j, { prefix, counts, upperBounds }] of histograms.entries()) {
        const addedCounts = counts.map((count, bucket) => count - (earlier.histograms[j]!.counts[bucket] ?? 0));
        const p99Ms = quantileMs(0.99, addedCounts, upperBounds);
        if (p99Ms !== undefined) record(`${prefix}_${name}`, 'ms', p99Ms);
      }
      const addedFsyncs = fsyncs - earlier.fsyncs;
      if (addedFsyncs > 0) record(`entries_per_fsync_${name}`, 'ratio', (entries - earlier.entries) / addedFsyncs);
    }
  },
);

/** Totals over all `incarnations`: each process of a member has its own metrics, which begin at 0. */
function readingOf({ name, metrics, incarnations }: Member) {
  const histograms = Object.entries(HISTOGRAMS).map(([prefix, histogram]) => ({
    prefix,
    counts: countsOf(incarnations, histogram),
    upperBounds: metrics[histogram].upperBounds,
  }));
  return {
    name,
    histograms,
    entries: sum(incarnations, ({ proposalsCommitted }) => proposalsCommitted.value),
    fsyncs: sum(incarnations, ({ walFsync }) => walFsync.count),
  };
}

/** A histogram's count per bucket, not cumulative, summed over all processes of a member. */
function countsOf(incarnations: Member['incarnations'], histogram: Histogram): readonly number[] {
  const all = incarnations.map((metrics) => metrics[histogram].counts);
  return (all[0] ?? []).map((_, bucket) => sum(all, (counts) => counts[bucket]!));
}

/** @param counts by bucket; the last is for all fsyncs above the highest of `upperBounds`, which are in seconds */
function quantileMs(quantile: number, counts: readonly number[], upperBounds: readonly number[]): number | undefined {
  const buckets = [...cumsum(counts)].map((cumulativeCount, i) => ({
    upperBound: upperBounds[i] ?? Number.POSITIVE_INFINITY,
    cumulativeCount,
  }));
  const seconds = histogramQuantile(quantile, buckets);
  return seconds && seconds * 1000;
}
