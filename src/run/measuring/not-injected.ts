/*
 * Says whether the experiment of a run took place. A part of it is *not injected* if a fault never struck, if etcd refused an
 * operation, or if the workload never began. Such a run passes no assertion, and is not ranked against runs that had that part.
 *
 * Each part is stored as a metric `not_injected: WHAT` (meters/missed-faults.ts), so that it travels with the run into the cache
 * and into journals. Results, assertions, comparisons, tables and figures all get their list from `notInjectedIn`.
 */

import { listed } from '../../words/list.js';
import type { NotInjected, RunResult } from '../result.js';
import { parseMetric } from './metric-key.js';

/** The `what` of a workload that never began. */
export const THE_WORKLOAD = 'the workload';

/** The metric with which a scenario asserts that etcd refuses an operation. */
export const OPERATIONS_REFUSED = 'operations_refused';

export function notInjectedIn(metrics: RunResult['metrics']): readonly NotInjected[] {
  const parts: NotInjected[] = [];
  for (const [name, { refusal }] of Object.entries(metrics)) {
    const what = name.startsWith('not_injected') ? parseMetric(name).labels.fault : undefined;
    if (what === undefined) continue;
    if (refusal !== undefined) parts.push({ what, reason: 'refused', error: refusal });
    else parts.push({ what, reason: what === THE_WORKLOAD ? 'never-began' : 'never-injected' });
  }
  return parts;
}

/** As clauses: `faults[0] (crash at 9 s) was never injected; etcd refused faults[1] (replace-member at 5 s): "..."`. */
export function notInjectedText(parts: readonly NotInjected[]): string {
  const missed = parts.filter(({ reason }) => reason === 'never-injected').map(({ what }) => what);
  const clauses =
    missed.length === 0 ? [] : [`${listed(missed)} ${missed.length === 1 ? 'was' : 'were'} never injected`];
  for (const { what, reason, error } of parts) {
    if (reason === 'refused') clauses.push(`etcd refused ${what}: "${error}"`);
    if (reason === 'never-began') clauses.push(`${what} never began`);
  }
  return clauses.join('; ');
}
