import { groupBy } from '../../engine/index.js';
import { scrapesOf } from './formats/scrape.js';
import type { DiskHistory, DiskStep, ParsedInput, RecordedMetrics } from './parsed-input.js';
import { type Labels, Samples } from './samples.js';

/** A series as a Prometheus recorded it. */
export interface RecordedSeries {
  /** All labels, with the metric's name as `__name__`. */
  readonly metric: Labels;
  readonly values: readonly (readonly [sec: number, value: number])[];
}

type Value = readonly [name: string, labels: Labels, value: number];

/**
 * What the series say about each process at their first and at their last moment, and how its disk did in between.
 *
 * @param given the name of the source; by default each process's `instance` label
 */
export function recordedIn(all: readonly RecordedSeries[], given?: string): readonly ParsedInput[] {
  return [...groupBy(all, ({ metric }) => instanceOf(metric))].flatMap(([endpoint, series]) => {
    const source = given ?? endpoint;
    const at = valuesByTime(series);
    const times = [...at.keys()].sort((a, b) => a - b);
    // Kubernetes' service discovery knows the pod.
    const name = series[0]?.metric['pod'] ?? series[0]?.metric['node'];
    const metrics = [...new Set([times[0]!, times.at(-1)!])].map(
      (atSec): RecordedMetrics => ({
        kind: 'recorded-metrics',
        source,
        endpoint,
        name,
        atSec,
        samples: Samples.of(at.get(atSec)!),
      }),
    );
    const steps = stepsIn(series);
    return steps.length === 0
      ? metrics
      : [...metrics, { kind: 'disk-history', source, endpoint, steps } satisfies DiskHistory];
  });
}

/** People ask a Prometheus for one metric after the other. Together, the answers make scrapes. */
export function withRecordedScrapes(parsedInputs: readonly ParsedInput[]): readonly ParsedInput[] {
  const parts = parsedInputs.filter((each): each is RecordedMetrics => each.kind === 'recorded-metrics');
  if (parts.length === 0) return parsedInputs;
  const scrapes = [...groupBy(parts, ({ endpoint }) => endpoint).values()].flatMap((own) => {
    const moments: RecordedMetrics[] = [];
    for (const part of [...own].sort((a, b) => a.atSec - b.atSec)) {
      // A metric that is there already belongs to a later moment.
      const i = moments.findIndex(({ samples }) => !samples.names.some((name) => part.samples.names.includes(name)));
      if (i < 0) moments.push(part);
      else moments[i] = { ...moments[i]!, samples: Samples.sum([moments[i]!.samples, part.samples]) };
    }
    return moments.flatMap(({ samples, source, endpoint, name, atSec }) =>
      scrapesOf(samples, source).map((scrape) => ({ ...scrape, endpoint, name, atSec })),
    );
  });
  return [...parsedInputs.filter(({ kind }) => kind !== 'recorded-metrics'), ...scrapes];
}

/** What the histogram of fsyncs gained from each scrape to the next. Where one is missing or the process restarted, nothing is known. */
export function stepsIn(series: readonly RecordedSeries[]): readonly DiskStep[] {
  const fsyncs = series.filter(({ metric }) => metric['__name__']?.startsWith(FSYNC));
  const snapshots = [...valuesByTime(fsyncs)]
    .sort(([a], [b]) => a - b)
    .map(([sec, values]) => ({ sec, samples: Samples.of(values) }))
    .map((reading) => ({ ...reading, count: reading.samples.value(`${FSYNC}_count`) ?? 0 }))
    // Between two scrapes, Prometheus repeats the earlier one.
    .filter(({ count }, i, all) => i === 0 || count !== all[i - 1]!.count);
  return snapshots.slice(1).flatMap(({ sec, samples, count }, i) => {
    const before = snapshots[i]!;
    return count < before.count ? [] : [{ seconds: sec - before.sec, gained: samples.since(before.samples) }];
  });
}

const FSYNC = 'etcd_disk_wal_fsync_duration_seconds';

function valuesByTime(series: readonly RecordedSeries[]): ReadonlyMap<number, readonly Value[]> {
  const at = new Map<number, Value[]>();
  for (const { metric, values } of series) {
    // Prometheus adds these labels.
    const { __name__ = '', instance, job, ...labels } = metric;
    for (const [sec, value] of values) {
      const all = at.get(sec) ?? [];
      if (all.length === 0) at.set(sec, all);
      all.push([__name__, labels, value]);
    }
  }
  return at;
}

export const instanceOf = (labels: Labels): string => labels['instance'] ?? '';
