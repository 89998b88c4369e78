/*
 * In the first release, `--metrics` named an output file for the members' Prometheus metrics, as `--openmetrics` does now. Now
 * it selects results by name. No such name looks like a file name, so both uses can be supported.
 */

import type { ScrapedMetrics, ScrapedSeries } from '../run/scrapes/scrape-record.js';

/** The file that `--metrics` names; undefined if its values are names of metrics. */
export function metricsFile(names: readonly string[] = []): string | undefined {
  const isFile = names.length === 1 && /[/\\]|\.(om|prom|txt|text|metrics|openmetrics)$/i.test(names[0]!);
  return isFile ? names[0] : undefined;
}

/** Reduces scrapes to what that file contained: the last value of each series of each member, without timestamps. */
export function lastOfMembers({ families, leadMs }: ScrapedMetrics): ScrapedMetrics {
  const lastOf = ({
    suffix,
    labels: { instance, job, ...labels },
    values,
  }: ScrapedSeries): readonly ScrapedSeries[] => {
    const value = values.findLast((each) => !Number.isNaN(each));
    if (job !== 'etcd' || value === undefined) return [];
    return [{ suffix, labels: { member: instance!, ...labels }, values: Float64Array.of(value) }];
  };
  const ofMembers = families.map((family) => ({ ...family, series: family.series.flatMap(lastOf) }));
  return { timesMs: [], leadMs, families: ofMembers.filter(({ series }) => series.length > 0) };
}
