/*
 * Converts time series from Prometheus into the scrapes that `import` works with, and into a history of each member's fsyncs.
 */

import { scrapesOf } from './formats/scrape.ts';
import type { DiskHistory, DiskInterval, ParsedInput, RecordedMetrics } from './parsed-input.ts';
import { FSYNC, type Labels, Samples } from './samples.ts';

/** A series as a Prometheus recorded it. */
export interface RecordedSeries {
  /** All labels, with the metric's name as `__name__`. */
  readonly metric: Labels;
  readonly values: readonly (readonly [sec: number, value: number])[];
}

type Value = readonly [name: string, labels: Labels, value: number];

/**
 * For each process: its metrics at the first and at the last timestamp, and the history of its fsyncs in between.
 *
 * @param sourceName what messages call this input; by default each process's `instance` label
 */
export function recordedIn(all: readonly RecordedSeries[], sourceName?: string): readonly ParsedInput[] {
  return [...Map.groupBy(all, ({ metric }) => instanceOf(metric))].flatMap(([endpoint, series]) => {
    const source = sourceName ?? endpoint;
    const byTime = valuesByTime(series);
    const times = [...byTime.keys()].sort((a, b) => a - b);
    // Kubernetes' service discovery knows the pod.
    const name = series[0]?.metric['pod'] ?? series[0]?.metric['node'];
    const metrics = [...new Set([times[0]!, times.at(-1)!])].map(
      (atSec): RecordedMetrics => ({
        kind: 'recorded-metrics',
        source,
        endpoint,
        name,
        atSec,
        samples: Samples.of(byTime.get(atSec)!),
      }),
    );
    const intervals = intervalsIn(series);
    return intervals.length === 0
      ? metrics
      : [...metrics, { kind: 'disk-history', source, endpoint, intervals } satisfies DiskHistory];
  });
}

/** Merges the `recorded-metrics` of each process into scrapes. Users query one metric at a time, so their timestamps differ. */
export function withRecordedScrapes(parsedInputs: readonly ParsedInput[]): readonly ParsedInput[] {
  const parts = parsedInputs.filter((each): each is RecordedMetrics => each.kind === 'recorded-metrics');
  if (parts.length === 0) return parsedInputs;
  const scrapes = [...Map.groupBy(parts, ({ endpoint }) => endpoint).values()].flatMap((own) => {
    const moments: RecordedMetrics[] = [];
    for (const part of [...own].sort((a, b) => a.atSec - b.atSec)) {
      // Add the part to the earliest scrape that has none of its metrics yet.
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

/**
 * The increase of the fsync histogram from each sample to the next. An interval in which a count fell (a restart) is skipped.
 */
export function intervalsIn(series: readonly RecordedSeries[]): readonly DiskInterval[] {
  const fsyncs = series.filter(({ metric }) => metric['__name__']?.startsWith(FSYNC));
  const snapshots = [...valuesByTime(fsyncs)]
    .sort(([a], [b]) => a - b)
    .map(([sec, values]) => ({ sec, samples: Samples.of(values) }))
    .map((snapshot) => ({ ...snapshot, count: snapshot.samples.value(`${FSYNC}_count`) ?? 0 }))
    // Between two scrapes, Prometheus repeats the earlier one.
    .filter(({ count }, i, all) => i === 0 || count !== all[i - 1]!.count);
  return snapshots.slice(1).flatMap(({ sec, samples, count }, i) => {
    const before = snapshots[i]!;
    const gained = samples.since(before.samples);
    return count < before.count || !gained.isCumulative(FSYNC) ? [] : [{ seconds: sec - before.sec, gained }];
  });
}

function valuesByTime(series: readonly RecordedSeries[]): ReadonlyMap<number, readonly Value[]> {
  const byTime = new Map<number, Value[]>();
  for (const { metric, values } of series) {
    // Prometheus adds these labels.
    const { __name__ = '', instance, job, ...labels } = metric;
    for (const [sec, value] of values) {
      const all = byTime.get(sec) ?? [];
      if (all.length === 0) byTime.set(sec, all);
      all.push([__name__, labels, value]);
    }
  }
  return byTime;
}

export const instanceOf = (labels: Labels): string => labels['instance'] ?? '';
