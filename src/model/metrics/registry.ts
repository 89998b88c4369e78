export interface MetricSample {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
  /** Histograms only: cumulative counts at upper bounds, then +Inf; `value` is the sum of observations. */
  readonly buckets?: readonly { readonly upTo: number; readonly count: number }[];
}

/** Only rises. `value` is public so that the hot path costs an addition. */
export class Counter {
  value = 0;
  add(amount = 1): void {
    this.value += amount;
  }
}

export class Gauge {
  value = 0;
}

export class Histogram {
  readonly counts: number[];
  sum = 0;
  count = 0;
  readonly upperBounds: readonly number[];

  /** @param upperBounds ascending, without +Inf */
  constructor(upperBounds: readonly number[]) {
    this.upperBounds = upperBounds;
    this.counts = new Array<number>(upperBounds.length + 1).fill(0);
  }

  observe(value: number): void {
    this.sum += value;
    this.count++;
    const { upperBounds } = this;
    let i = 0;
    while (i < upperBounds.length && value > upperBounds[i]!) i++;
    this.counts[i]!++;
  }
}

type Labels = MetricSample['labels'];

/** A metric with its name and labels. Its values change while the member runs. */
export interface Registered extends Omit<MetricSample, 'value' | 'buckets'> {
  readonly metric: Counter | Gauge | Histogram;
}

/** The counters, gauges and histograms of one member, under the names that Prometheus knows. */
export class MetricRegistry {
  private readonly registered: Registered[] = [];

  /** In the order of their registration. The list grows when a label has a new value. */
  get all(): readonly Registered[] {
    return this.registered;
  }

  counter(name: string, help: string, labels: Labels = {}): Counter {
    const metric = new Counter();
    this.registered.push({ name, type: 'counter', help, labels, metric });
    return metric;
  }

  /** Shows a counter under a second name. */
  alias(counter: Counter, name: string, help: string, labels: Labels): void {
    this.registered.push({ name, type: 'counter', help, labels, metric: counter });
  }

  gauge(name: string, help: string, labels: Labels = {}): Gauge {
    const metric = new Gauge();
    this.registered.push({ name, type: 'gauge', help, labels, metric });
    return metric;
  }

  /** @param upperBounds ascending, without +Inf */
  histogram(name: string, help: string, upperBounds: readonly number[], labels: Labels = {}): Histogram {
    const metric = new Histogram(upperBounds);
    this.registered.push({ name, type: 'histogram', help, labels, metric });
    return metric;
  }

  /** The current values of all metrics, sorted by name; those with the same name in order of registration. */
  samples(): MetricSample[] {
    return this.registered
      .map(({ metric, ...description }): MetricSample => {
        if (!(metric instanceof Histogram)) return { ...description, value: metric.value };
        let count = 0;
        const buckets = metric.counts.map((inBucket, i) => {
          count += inBucket;
          return { upTo: metric.upperBounds[i] ?? Number.POSITIVE_INFINITY, count };
        });
        return { ...description, value: metric.sum, buckets };
      })
      .sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
  }
}

/** One metric for each value of a label. Each exists from its first use on. */
export class Labelled<Metric> {
  protected readonly byValue = new Map<string, Metric>();
  /** Caches the last lookup, since consecutive calls tend to use the same label value. */
  private lastValue = '';
  private last: Metric | undefined = undefined;
  private readonly create: (value: string) => Metric;

  constructor(create: (value: string) => Metric) {
    this.create = create;
  }

  of(value: string): Metric {
    return value === this.lastValue && this.last !== undefined ? this.last : this.find(value);
  }

  private find(value: string): Metric {
    let metric = this.byValue.get(value);
    if (metric === undefined) {
      metric = this.create(value);
      this.byValue.set(value, metric);
    }
    this.lastValue = value;
    this.last = metric;
    return metric;
  }
}

/** One counter for each value of a label. */
export class LabelledCounter extends Labelled<Counter> {
  /** The counts by label, sorted by label. */
  counts(): Record<string, number> {
    const labels = [...this.byValue.keys()].sort();
    return Object.fromEntries(labels.map((label) => [label, this.of(label).value]));
  }

  /** @param options.without a label value to leave out of the sum */
  total({ without }: { readonly without?: string } = {}): number {
    let sum = 0;
    for (const [label, counter] of this.byValue) if (label !== without) sum += counter.value;
    return sum;
  }
}
