import { cumsum, sum } from 'd3-array';
import type { Member } from '../../../model/etcd/index.ts';
import { histogramQuantile } from '../../../model/metrics/histogram-quantile.ts';
import type { MeasuredRun, Meter } from './meter.ts';

/** The histograms that etcd's documentation judges a disk by, and the names of their metrics. */
const HISTOGRAMS = { fsync_p99: 'walFsync', commit_p99: 'backendCommit' } as const;

type Histogram = (typeof HISTOGRAMS)[keyof typeof HISTOGRAMS];

/** How long each member's writes to its disk took, and how many entries of the log it wrote with one fsync. */
export function fsyncs(run: MeasuredRun): Meter {
  let before: readonly DiskReading[] = [];
  /** The members whose disk a fault has slowed since the measurement began. */
  const slowed = new Set<string>();
  const noteSlowDisks = (): void => {
    for (const { name, condition } of run.cluster.members) {
      if (condition.fsyncFactor > 1 || condition.fsyncExtraUs > 0) slowed.add(name);
    }
  };
  const begin = (): void => {
    before = run.cluster.members.map(readingOf);
    slowed.clear();
    noteSlowDisks();
  };
  run.observations.subscribe('faults', noteSlowDisks);
  return {
    start: begin,
    restart: begin,
    report({ record }) {
      noteSlowDisks();
      for (const [i, member] of run.cluster.members.entries()) {
        const { name, histograms, entries, fsyncs } = readingOf(member);
        const earlier = before[i]!;
        for (const [j, { prefix, counts, upperBounds }] of histograms.entries()) {
          const addedCounts = counts.map((count, bucket) => count - (earlier.histograms[j]!.counts[bucket] ?? 0));
          const p99Ms = quantileMs(0.99, addedCounts, upperBounds);
          if (p99Ms !== undefined) record(`${prefix}_${name}`, 'ms', p99Ms, { hadSlowDisk: slowed.has(name) });
        }
        const addedFsyncs = fsyncs - earlier.fsyncs;
        if (addedFsyncs > 0) record(`entries_per_fsync_${name}`, 'ratio', (entries - earlier.entries) / addedFsyncs);
      }
    },
  };
}

type DiskReading = ReturnType<typeof readingOf>;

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
