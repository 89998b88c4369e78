import type { MetricRegistry } from '../model/metrics/index.ts';
import {
  type ScrapedFamily,
  type ScrapedMetrics,
  type ScrapedSeries,
  ScrapeRecord,
} from '../run/scrapes/scrape-record.ts';

/** The only metric whose value is a timestamp, so it is shifted from virtual time to Unix time. */
const START_TIME_METRIC = 'process_start_time_seconds';

/**
 * Writes scraped metrics as OpenMetrics text, as `promtool tsdb create-blocks-from openmetrics` reads it.
 *
 * Yields one series at a time, since the text of a long run can exceed the maximum length of a string.
 *
 * Source: OpenMetrics 1.0, "Text format".
 *
 * @param metrics if `timesMs` is empty, the samples get no timestamps
 * @param startSec the date of the run's beginning, as Unix time
 */
export function* openMetrics({ timesMs, leadMs, families }: ScrapedMetrics, startSec: number): Generator<string> {
  const times = timesMs.map((ms) => timeText(startSec + ms / 1000));
  for (const family of families) {
    yield `# TYPE ${family.name} ${family.type}\n# HELP ${family.name} ${escapeText(family.help)}\n`;
    // Virtual time starts `leadMs` before the run does.
    const offset = family.name === START_TIME_METRIC ? startSec - leadMs / 1000 : 0;
    for (const series of family.series) yield seriesText(family, series, { times, offset });
  }
  yield '# EOF\n';
}

/** The lines of a process's /metrics page as it is now, without comments. */
export function metricsPage(registry: MetricRegistry): readonly string[] {
  const record = new ScrapeRecord();
  record.begin(0);
  record.add(registry, {});
  return record
    .finish(() => true)
    .families.flatMap(({ name, series }) =>
      series.map(({ suffix, labels, values }) => `${name}${suffix}${labelText(labels)} ${numberText(values[0]!)}`),
    );
}

function seriesText(
  { name }: ScrapedFamily,
  { suffix, labels, values }: ScrapedSeries,
  { times, offset }: { readonly times: readonly string[]; readonly offset: number },
): string {
  const start = `${name}${suffix}${labelText(labels)}`;
  let text = '';
  values.forEach((value, i) => {
    const time = times[i] === undefined ? '' : ` ${times[i]}`;
    if (!Number.isNaN(value)) text += `${start} ${numberText(value + offset)}${time}\n`;
  });
  return text;
}

/** Whole milliseconds, which is what Prometheus keeps. */
function timeText(sec: number): string {
  return String(Math.round(sec * 1000) / 1000);
}

function labelText(labels: Readonly<Record<string, string>>): string {
  const texts = Object.entries(labels).map(([name, value]) => `${name}="${escapeText(value)}"`);
  return texts.length === 0 ? '' : `{${texts.join(',')}}`;
}

function numberText(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return '+Inf';
  if (value === Number.NEGATIVE_INFINITY) return '-Inf';
  return String(value);
}

function escapeText(text: string): string {
  return text.replace(/\\/g, '\\\\').replace(/\n/g, '\\n').replace(/"/g, '\\"');
}
