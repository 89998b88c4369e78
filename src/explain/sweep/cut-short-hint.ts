/*
 * The advice for a comparison that is *cut short*: one whose difference is mostly due to requests that were unanswered at the end
 * (analysis/judging/cut-short.ts). A longer run helps only if those requests are late. It does not help if they hang for good.
 */

import { isPodStart } from '../../analysis/judging/cut-short.ts';
import { demandOf } from '../../scenario/demand.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import { sentences } from '../../words/list.ts';

/** @param scenarios those of the runs that had unanswered requests */
export function cutShortHint(metric: string, scenarios: readonly ResolvedScenario[]): string {
  if (isPodStart(metric)) return 'Compare --metrics pods_never_started instead.';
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
