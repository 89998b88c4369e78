/*
 * Reports the share of requests that failed or stayed unanswered, for requests to etcd and for Kubernetes API calls. Unlike a count of
 * errors, a share does not grow with the rate of the workload or the length of the run.
 *
 * A request is *unanswered* if it has waited unusually long when the run ends. Other requests in flight have no outcome yet, and do not
 * count. This meter also records the metric `wait`, with and without the failed requests.
 */

import type { MeasuredRun, Meter } from './meter.ts';

export function failedRequests(run: MeasuredRun): Meter {
  const { measurements } = run;
  let hasBegun = false;
  let failed = 0;
  const begin = (): void => {
    hasBegun = true;
    failed = 0;
  };
  run.requests.onEnded.push(({ kind, sentUs, endedUs, hasSucceeded }) => {
    if (!hasBegun || kind?.type !== 'etcd-request') return;
    measurements.observeWait(kind, endedUs - sentUs, hasSucceeded);
    if (!hasSucceeded) failed++;
  });
  return {
    start: begin,
    restart: begin,
    report({ record }) {
      const count = (metric: string): number => measurements.reportedValue(metric) ?? 0;
      const recordShare = (metric: string, counts: Record<'failed' | 'ended' | 'unanswered', number>): void => {
        const all = counts.ended + counts.unanswered;
        if (all > 0) record(metric, 'ratio', (counts.failed + counts.unanswered) / all);
      };
      recordShare('failed_request_share', { failed, ended: count('ended_requests'), unanswered: count('unanswered') });
      recordShare('failed_api_call_share', {
        failed: count('api_calls_failed'),
        ended: count('api_calls'),
        unanswered: count('api_calls_unanswered'),
      });
    },
  };
}
