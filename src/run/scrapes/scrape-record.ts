/*
 * Stores the Prometheus scrapes of a simulated run in memory, for export as OpenMetrics.
 *
 * As in OpenMetrics, a *family* is a metric with all its *series*: one per set of labels, and for a histogram one per bucket,
 * plus its count and its sum. A *column* is a series that is still growing, with one value per scrape.
 */

import { Histogram, type MetricRegistry, type MetricSample, type Registered } from '../../model/metrics/index.ts';

/** One line of a /metrics response, over time. */
export interface ScrapedSeries {
  /** What follows the family's name, such as `_bucket`. */
  readonly suffix: string;
  readonly labels: Readonly<Record<string, string>>;
  /** One value per scrape; NaN where the scrape did not have the series. */
  readonly values: Float64Array;
}

export interface ScrapedFamily extends Pick<MetricSample, 'name' | 'help'> {
  /** OpenMetrics demands `_total` at the end of a counter's name. Two of etcd's counters lack it, so their type is `unknown`. */
  readonly type: MetricSample['type'] | 'unknown';
  readonly series: readonly ScrapedSeries[];
}

/** Everything that was scraped in a run. Plain data, so that it can be sent to another thread. */
export interface ScrapedMetrics {
  /** When each scrape took place, ms since the run began. */
  readonly timesMs: readonly number[];
  /** How long the cluster had been running when the run began, ms. */
  readonly leadMs: number;
  /** Sorted by name. */
  readonly families: readonly ScrapedFamily[];
}

interface Column extends Omit<ScrapedSeries, 'values'> {
  readonly values: number[];
}

/** What has been scraped of one process, from its start to its end. */
interface ScrapedProcess {
  /** The index of the first scrape that included the process. */
  readonly firstScrape: number;
  /** The columns of each metric that has been scraped so far, by the metric's index in the registry. */
  readonly columns: (readonly Column[])[];
}

type Labels = Readonly<Record<string, string>>;

/** For each scrape, call `begin` once, and then `add` for each target. */
export class ScrapeRecord {
  private readonly timesUs: number[] = [];
  private readonly families = new Map<string, Omit<ScrapedFamily, 'series'> & { readonly series: Column[] }>();
  private readonly columns = new Map<string, Column>();
  private readonly processes = new Map<MetricRegistry, ScrapedProcess>();

  /** Begins another scrape. @param atUs since the run began, later than the one before */
  begin(atUs: number): void {
    this.timesUs.push(atUs);
  }

  /** Adds one target's metrics to the current scrape. @param target the labels `instance` and `job` */
  add(registry: MetricRegistry, target: Labels): void {
    const scraped = this.processOf(registry);
    const { all } = registry;
    for (let i = 0; i < all.length; i++) {
      const registered = all[i]!;
      scraped.columns[i] ??= this.columnsFor(registered, target);
      const columns = scraped.columns[i]!;
      const { metric, type } = registered;
      // A counter or histogram that appears later is backfilled with 0 from the start of its process, so that no increase is
      // missed.
      const backfill = type === 'gauge' ? Number.NaN : 0;
      if (!(metric instanceof Histogram)) {
        this.put(columns[0]!, metric.value, { firstScrape: scraped.firstScrape, backfill });
        continue;
      }
      let count = 0;
      metric.counts.forEach((inBucket, bucket) => {
        count += inBucket;
        this.put(columns[bucket]!, count, { firstScrape: scraped.firstScrape, backfill });
      });
      this.put(columns.at(-2)!, metric.count, { firstScrape: scraped.firstScrape, backfill });
      this.put(columns.at(-1)!, metric.sum, { firstScrape: scraped.firstScrape, backfill });
    }
  }

  /** Returns all series. @param isKept selects by their time the scrapes to include */
  finish(isKept: (atUs: number) => boolean): Omit<ScrapedMetrics, 'leadMs'> {
    const kept = this.timesUs.map((_, i) => i).filter((i) => isKept(this.timesUs[i]!));
    const families = [...this.families.values()].map(({ series, ...family }) => ({
      ...family,
      series: series.map(({ values, ...line }) => ({
        ...line,
        values: Float64Array.from(kept, (i) => values[i] ?? Number.NaN),
      })),
    }));
    return {
      timesMs: kept.map((i) => this.timesUs[i]! / 1000),
      families: families.sort((a, b) => (a.name < b.name ? -1 : 1)),
    };
  }

  private processOf(registry: MetricRegistry): ScrapedProcess {
    const scraped = this.processes.getOrInsertComputed(registry, () => ({
      firstScrape: this.timesUs.length - 1,
      columns: [],
    }));
    return scraped;
  }

  /** The columns of a metric: for a histogram its buckets, its count and its sum. */
  private columnsFor(registered: Registered, target: Labels): readonly Column[] {
    const { metric, labels } = registered;
    const own = { ...labels, ...target };
    if (!(metric instanceof Histogram)) return [this.column(registered, isCounter(registered) ? '_total' : '', own)];
    const bounds = [...metric.upperBounds, Number.POSITIVE_INFINITY];
    return [
      ...bounds.map((upTo) => this.column(registered, '_bucket', { ...own, le: boundText(upTo) })),
      this.column(registered, '_count', own),
      this.column(registered, '_sum', own),
    ];
  }

  /** Finds or creates the column of a series. A restarted process has the same labels, so it continues the same columns. */
  private column(registered: Registered, suffix: string, labels: Labels): Column {
    const { name, help } = registered;
    // The family of a counter has its name without `_total`.
    const familyName = isCounter(registered) ? name.replace(/_total$/, '') : name;
    const key = `${familyName}${suffix}${JSON.stringify(labels)}`;
    let column = this.columns.get(key);
    if (column !== undefined) return column;
    column = { suffix, labels, values: [] };
    this.columns.set(key, column);
    let family = this.families.get(familyName);
    if (family === undefined) {
      const type = registered.type === 'counter' && !isCounter(registered) ? 'unknown' : registered.type;
      family = { name: familyName, type, help, series: [] };
      this.families.set(familyName, family);
    }
    family.series.push(column);
    return column;
  }

  /** Appends a value. Scrapes that lacked the series get NaN before the process's first scrape, and `backfill` from then on. */
  private put(
    { values }: Column,
    value: number,
    { firstScrape, backfill }: { readonly firstScrape: number; readonly backfill: number },
  ) {
    const at = this.timesUs.length - 1;
    while (values.length < at) values.push(values.length < firstScrape ? Number.NaN : backfill);
    values.push(value);
  }
}

function isCounter({ name, type }: Registered): boolean {
  return type === 'counter' && name.endsWith('_total');
}

/** A bucket's `le` label. A whole number is written as `1.0`, and rounding removes the floating-point error of computed bounds. */
function boundText(upTo: number): string {
  if (upTo === Number.POSITIVE_INFINITY) return '+Inf';
  const rounded = Number(upTo.toPrecision(12));
  return Number.isInteger(rounded) ? `${rounded}.0` : String(rounded);
}
