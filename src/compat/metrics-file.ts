import type { ScrapedMetrics, ScrapedSeries } from '../run/scrapes/scrape-record.js';

/**
 * In 123462c4, `--metrics` named a file for the members' metrics, as `--openmetrics` does today. No figure is called like that.
 *
 * @returns the file; undefined if there are names of figures
 */
export function metricsFile(names: readonly string[] = []): string | undefined {
  const isFile = names.length === 1 && /[/\\]|\.(om|prom|txt|text|metrics|openmetrics)$/i.test(names[0]!);
  return isFile ? names[0] : undefined;
}

/** What that file contained: the last value of each member, without a time. */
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
