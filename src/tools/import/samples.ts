import { sum } from 'd3-array';
import type { HistogramBucket } from '../../engine/index.ts';

/** The histogram of a member's WAL fsyncs. */
export const FSYNC = 'etcd_disk_wal_fsync_duration_seconds';

export type Labels = Readonly<Record<string, string>>;

interface Series {
  readonly labels: Labels;
  readonly value: number;
}

/** The Prometheus metrics of one process: either one scrape, or the increase between two scrapes. */
export class Samples {
  private readonly byName: ReadonlyMap<string, readonly Series[]>;

  constructor(byName: ReadonlyMap<string, readonly Series[]>) {
    this.byName = byName;
  }

  /** @param series name, labels and value of each series, in any order */
  static of(series: Iterable<readonly [name: string, labels: Labels, value: number]>): Samples {
    const byName = new Map<string, Series[]>();
    for (const [name, labels, value] of series) {
      const sameName = byName.get(name) ?? [];
      if (sameName.length === 0) byName.set(name, sameName);
      sameName.push({ labels, value });
    }
    return new Samples(byName);
  }

  /** Adds up the same series of several samples. */
  static sum(all: readonly Samples[]): Samples {
    const totals = new Map<string, readonly [string, Labels, number]>();
    for (const { byName } of all) {
      for (const [name, series] of byName) {
        for (const { labels, value } of series) {
          const key = `${name} ${keyOf(labels)}`;
          totals.set(key, [name, labels, value + (totals.get(key)?.[2] ?? 0)]);
        }
      }
    }
    return Samples.of(totals.values());
  }

  has(name: string): boolean {
    return this.series(name).length > 0;
  }

  series(name: string): readonly Series[] {
    return this.byName.get(name) ?? this.byName.get(alternativeName(name)) ?? [];
  }

  get names(): readonly string[] {
    return [...this.byName.keys()];
  }

  get isEmpty(): boolean {
    return this.byName.size === 0;
  }

  /** @returns the sum of all series with this name and these labels; undefined if there is none */
  value(name: string, labels: Labels = {}): number | undefined {
    const found = this.series(name).filter((series) => hasLabels(series.labels, labels));
    return found.length === 0 ? undefined : sum(found, ({ value }) => value);
  }

  /** @returns a label of the first series with this name whose value is not 0 */
  label(name: string, label: string): string | undefined {
    return this.series(name).find(({ value }) => value !== 0)?.labels[label];
  }

  /**
   * The buckets of a `_seconds` histogram, with bounds in µs, summed over the series with these labels; empty if there are
   * none.
   */
  histogram(name: string, labels: Labels = {}): readonly HistogramBucket[] {
    return bucketsOf(this.series(`${name}_bucket`).filter((series) => hasLabels(series.labels, labels)));
  }

  /**
   * Whether each series of a histogram could have been counted: its bounds are times, and no bucket has fewer values than the one
   * below it. That also holds for the increase between two scrapes, unless the process has restarted.
   */
  isCumulative(name: string): boolean {
    const buckets = this.series(`${name}_bucket`);
    return [...Map.groupBy(buckets, ({ labels: { le, ...own } }) => keyOf(own)).values()]
      .map(bucketsOf)
      .every((own) =>
        own.every(
          ({ upToUs, cumulativeCount }, i) => upToUs >= 0 && cumulativeCount >= (own[i - 1]?.cumulativeCount ?? 0),
        ),
      );
  }

  /** If a histogram lacks its count and sum, they are derived from the buckets; the sum is approximate. */
  withTotals(): Samples {
    const added = [...this.byName].flatMap(([name, series]): [string, Labels, number][] => {
      const histogram = /^(.*)_bucket$/.exec(name)?.[1];
      if (histogram === undefined || this.byName.has(`${histogram}_count`)) return [];
      const kinds = new Map(series.map(({ labels: { le, ...own } }) => [keyOf(own), own]));
      return [...kinds.values()].flatMap((own): [string, Labels, number][] => {
        const buckets = this.histogram(histogram, own);
        return [
          [`${histogram}_count`, own, buckets.at(-1)?.cumulativeCount ?? 0],
          [`${histogram}_sum`, own, sumSec(buckets)],
        ];
      });
    });
    return Samples.sum([this, Samples.of(added)]);
  }

  /** Whether both have the same series with the same values. */
  equals(other: Samples): boolean {
    const text = ({ byName }: Samples): string => JSON.stringify([...byName]);
    return this.byName.size === other.byName.size && text(this) === text(other);
  }

  /** The increase of each series since `earlier`. A series that `earlier` lacks counts from 0. */
  since(earlier: Samples): Samples {
    const gained = [...this.byName].map(([name, series]) => {
      const before = new Map(earlier.series(name).map(({ labels, value }) => [keyOf(labels), value]));
      return [
        name,
        series.map(({ labels, value }) => ({ labels, value: value - (before.get(keyOf(labels)) ?? 0) })),
      ] as const;
    });
    return new Samples(new Map(gained));
  }
}

/** Adds up the series that have the same bound, and sorts the result by bound. */
function bucketsOf(series: readonly Series[]): readonly HistogramBucket[] {
  const counts = new Map<number, number>();
  for (const { labels, value } of series) {
    const bound = labels['le'] ?? '+Inf';
    const upToUs = bound === '+Inf' ? Number.POSITIVE_INFINITY : Math.round(Number(bound) * 1e6);
    counts.set(upToUs, (counts.get(upToUs) ?? 0) + value);
  }
  return [...counts]
    .map(([upToUs, cumulativeCount]) => ({ upToUs, cumulativeCount }))
    .sort((a, b) => (a.upToUs < b.upToUs ? -1 : 1));
}

/** Estimates a histogram's sum by placing each observation in the middle of its bucket. */
function sumSec(buckets: readonly HistogramBucket[]): number {
  let [sumUs, lowUs, below] = [0, 0, 0];
  for (const { upToUs, cumulativeCount } of buckets) {
    const middleUs = Number.isFinite(upToUs) ? (lowUs + upToUs) / 2 : lowUs;
    sumUs += (cumulativeCount - below) * middleUs;
    [lowUs, below] = [upToUs, cumulativeCount];
  }
  return sumUs / 1e6;
}

/**
 * The name with `debugging_` added or removed. etcd drops it when a metric becomes stable, as for `etcd_mvcc_put_total` in 3.4.
 */
function alternativeName(name: string): string {
  return /^etcd_debugging_/.test(name)
    ? name.replace('etcd_debugging_', 'etcd_')
    : name.replace(/^etcd_/, 'etcd_debugging_');
}

function hasLabels(labels: Labels, wanted: Labels): boolean {
  return Object.entries(wanted).every(([name, value]) => labels[name] === value);
}

function keyOf(labels: Labels): string {
  return JSON.stringify(Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1)));
}
