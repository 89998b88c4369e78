/*
 * Says what the metrics `wait_*` include. They are the latency of all requests, also of those that failed, so that a balancer cannot win
 * by losing requests. After an outage, their mean may consist mostly of timeouts. Titles then say so, and tables add the latency of the
 * successful requests.
 */

import { mean } from 'd3-array';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { meansText, meanText } from '../../report/numbers.ts';
import type { MetricValue } from '../../run/result.ts';
import { metricPhrase, metricTitle } from './metric-words.ts';

type Runs = readonly Pick<CellResult, 'cell' | 'metrics'>[];

/** Failed requests are worth mentioning if they change a cell's mean by more than this share. */
const NOTABLE_RATIO = 0.1;

export const INCLUDING_FAILED = ', including failed requests';

/** The heading of the latencies without failed requests. */
export const SUCCESSFUL_ONLY = 'successful only';

/** The title of a metric in these runs: `Request latency, including failed requests` if that matters. */
export function titleIn(runs: Runs, metric: string): string {
  return metricTitle(metric) + (isChangedByFailures(runs, metric) ? INCLUDING_FAILED : '');
}

/** The same inside a sentence: `request latency (including failed requests)`. */
export function phraseIn(runs: Runs, metric: string): string {
  return metricPhrase(metric, isChangedByFailures(runs, metric) ? ['including failed requests'] : []);
}

/** Whether failed requests change the metric by more than a tenth in some cell. */
export function isChangedByFailures(runs: Runs, metric: string): boolean {
  if (runs.every(({ metrics }) => metrics[metric]?.withoutFailed === undefined)) return false;
  return byCell(runs).some((own) => {
    const all = mean(own, ({ metrics }) => metrics[metric]?.value);
    const successful = successfulMean(own, metric);
    return all !== undefined && (successful === undefined || Math.abs(all - successful) > NOTABLE_RATIO * successful);
  });
}

function byCell(runs: Runs): readonly Runs[] {
  return [...Map.groupBy(runs, ({ cell }) => JSON.stringify(cell)).values()];
}

/** A note for a table that lists a metric by its name and has no room for another column; empty unless failures change the metric. */
export function failuresNote(runs: Runs, metric: string): string {
  if (!isChangedByFailures(runs, metric)) return '';
  const means = byCell(runs).flatMap((own) => successfulMean(own, metric) ?? []);
  if (means.length === 0) return `${metric} is the latency of failed requests, since no request succeeded.`;
  const range = meansText(
    means.map((value) => ({ mean: value })),
    ' ms',
  );
  return `${metric} includes failed requests; for the successful requests alone, it is ${range}.`;
}

/** The metric's mean over these runs, for the successful requests alone; undefined if no request has succeeded. */
export function successfulMean(runs: Runs, metric: string): number | undefined {
  const withoutFailed = (found: MetricValue | undefined) =>
    found?.withoutFailed === undefined ? found?.value : found.withoutFailed;
  return mean(runs, ({ metrics }) => withoutFailed(metrics[metric]));
}

/** `1.41 ms` for one cell of a sweep, or `none` if no request has succeeded there. */
export function successfulText(
  { cells, metric }: { readonly cells: Runs; readonly metric: string },
  cell: CellResult['cell'],
): string {
  const paths = Object.keys(cell);
  const own = cells.filter((run) => paths.every((path) => run.cell[path] === cell[path]));
  const value = successfulMean(own, metric);
  return value === undefined ? 'none' : meanText({ mean: value }, ' ms');
}
