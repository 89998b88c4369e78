/* Labels and table rows for the *breakdown* of a control plane's start-up time (the metric `total`) along its critical path. */

import { RUN_METRICS } from '../../run/measuring/metrics.ts';
import type { RunResult } from '../../run/result.ts';
import { counted } from '../../words/number.ts';

/** The parts in the order of a request's path, and last the time in which no request is awaited. */
export const BREAKDOWN_TITLES: Readonly<Record<string, string>> = Object.fromEntries(
  RUN_METRICS.filter(({ name }) => name.startsWith('breakdown_')).map(({ name, title }) => [name, title!]),
);

/** The metric that is measured with the parts: how many requests the critical path has waited for, one after the other. */
export const SEQUENTIAL_REQUESTS = 'sequential_requests';

/** `The critical path has 520 sequential requests.` Empty if the run has not counted them. */
export function sequentialRequestsText(metrics: RunResult['metrics']): string {
  const count = metrics[SEQUENTIAL_REQUESTS]?.value;
  return count === undefined ? '' : `The critical path has ${counted(count, 'sequential request')}.`;
}

export const BREAKDOWN_HEADING = 'Where the start-up time goes';

export interface BreakdownRow {
  readonly title: string;
  readonly seconds: number;
  /** Of the total, 0..1. */
  readonly share: number;
  /** `seconds` and `share`, formatted with their units. */
  readonly texts: readonly [time: string, share: string];
}

/** The parts of a start-up's critical path; empty if the run has not measured them. */
export function breakdownRows(metrics: RunResult['metrics']): readonly BreakdownRow[] {
  return Object.entries(BREAKDOWN_TITLES).flatMap(([name, title]) => {
    const seconds = metrics[name]?.value;
    if (seconds === undefined) return [];
    const share = seconds / metrics['total']!.value;
    return { title, seconds, share, texts: [`${seconds.toFixed(2)} s`, `${(100 * share).toFixed(0)} %`] };
  });
}
