/*
 * The advice for a comparison that is *cut short*: one whose difference is mostly due to requests that were open at the end
 * (analysis/judging/cut-short.ts). A longer run helps only if those requests are late. It does not help if they hang for good.
 */

import { isPodStart } from '../../analysis/judging/cut-short.ts';
import type { RunResult } from '../../run/result.ts';
import { demandOf } from '../../scenario/demand.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import { sentences } from '../../words/list.ts';

/** @param runs those whose metric leaves out requests, with their `scenarios` */
export function cutShortHint(
  metric: string,
  runs: readonly Pick<RunResult, 'metrics'>[],
  scenarios: readonly ResolvedScenario[],
): string {
  if (isPodStart(metric)) return 'Compare --metrics pods_never_started instead.';
  // The shares of failed requests do not count open requests whose wait is usual, as in an overloaded cluster.
  if (runs.every(({ metrics }) => metrics[metric]?.withUnanswered === undefined))
    return 'Raise stop.after, so that more of the slow requests end.';
  const share = /^(?:api|user)_/.test(metric) ? 'failed_api_call_share' : 'failed_request_share';
  return sentences(
    `Compare --metrics ${share}, which counts the unanswered requests.`,
    timeoutHint(scenarios),
    'If they are only late, raise stop.after.',
  );
}

/** Suggests a request timeout if some requests have no deadline; otherwise empty. */
export function timeoutHint(scenarios: readonly ResolvedScenario[]): string {
  if (!scenarios.some((scenario) => demandOf(scenario).streams.some(({ hasNoDeadline }) => hasNoDeadline))) return '';
  return 'Requests without a deadline can hang for good: try --set client.request-timeout=5s.';
}
