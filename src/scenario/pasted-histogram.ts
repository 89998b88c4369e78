import type { HistogramBucket } from '../engine/index.ts';

/**
 * Matches `metric{le="0.001"} 557` anywhere in a line, since YAML's `>` joins lines. `metric` may begin with a file name
 * that `grep` has put before it.
 */
const BUCKET =
  /(?<metric>[\w:]*)\{(?:[^"{}]|"(?:[^"\\]|\\.)*")*?\ble="(?<bound>[^"]*)"(?:[^"{}]|"(?:[^"\\]|\\.)*")*\}(?:\s+(?<count>\d[\d.]*(?:e\+?\d+)?)(?=\s|$))?/gi;

interface Bucket {
  readonly metric: string;
  readonly upToUs: number;
  /** NaN if there is no number behind the bucket. */
  readonly count: number;
}

function* bucketsIn(text: string): Generator<Bucket> {
  for (const { groups } of text.matchAll(BUCKET)) {
    const { metric = '', bound = '', count = 'NaN' } = groups!;
    const upToUs = bound === '+Inf' ? Number.POSITIVE_INFINITY : Math.round(Number(bound) * 1e6);
    yield { metric: metric.replace(/^.*:(?=etcd_)/, ''), upToUs, count: Number(count) };
  }
}

/**
 * Reads the buckets of a histogram from the lines of a /metrics page or of Prometheus, with bounds in seconds.
 *
 * Lines without an upper bound are skipped. Series with different labels, such as those of several members, are added up.
 *
 * @returns buckets in ascending order; none if the text has none
 */
export function pastedHistogram(text: string): readonly HistogramBucket[] {
  const counts = new Map<number, number>();
  for (const { upToUs, count } of bucketsIn(text)) counts.set(upToUs, (counts.get(upToUs) ?? 0) + count);
  return [...counts]
    .map(([upToUs, cumulativeCount]) => ({ upToUs, cumulativeCount }))
    .sort((a, b) => (a.upToUs < b.upToUs ? -1 : 1));
}

/** Why the lines are not one histogram, as what was expected instead; undefined if they are. */
export function pastedProblem(text: string): string | undefined {
  const buckets = [...bucketsIn(text)];
  const metrics = [...new Set(buckets.map(({ metric }) => metric))];
  if (metrics.length > 1) return `the lines of one histogram, not of ${metrics.slice(0, 3).join(' and ')}`;
  const broken = buckets.find(({ upToUs, count }) => Number.isNaN(upToUs) || Number.isNaN(count));
  return broken && `a number after each bucket, such as ${broken.metric}{le="0.001"} 557`;
}

/** What was counted between two readings of the same histogram. */
export function countedBetween(
  earlier: readonly HistogramBucket[],
  later: readonly HistogramBucket[],
): readonly HistogramBucket[] {
  const before = new Map(earlier.map(({ upToUs, cumulativeCount }) => [upToUs, cumulativeCount]));
  return later.map(({ upToUs, cumulativeCount }) => ({
    upToUs,
    cumulativeCount: cumulativeCount - (before.get(upToUs) ?? 0),
  }));
}
