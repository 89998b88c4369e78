/*
 * Says whether everything that a scenario planned took place in a run. A fault, an admin operation, the workload or a part
 * of its load (a stream or a rollout) is *not injected* if it never began.
 * Such a run passes no assertion, and is not ranked against runs in which it did begin. An operation
 * that began but did not complete is *unfinished*. That run passes no assertion either, unless its end merely cut off a
 * repetition or the scenario asserts `operations_unfinished`. It is compared, with a warning.
 *
 * Both are stored as metrics, such as `not_injected: faults[0] (crash at 3 s)` or `unfinished: ...`, so that they travel with the
 * run into the cache and into result files.
 */

import { max } from 'd3-array';
import { CLIENT_ERRORS } from '../../model/api/index.ts';
import type { FaultOutcome } from '../../model/faults/attempt.ts';
import type { FaultConfig } from '../../model/faults/index.ts';
import { dueText } from '../../scenario/fault-times.ts';
import { clockText } from '../../words/duration.ts';
import { listed } from '../../words/list.ts';
import type { NotInjected, RunResult } from '../result.ts';
import { parseMetric } from './metric-key.ts';

/** The `what` of a workload that never began. */
export const THE_WORKLOAD = 'the workload';

/** The metric with which a scenario asserts that etcd refuses an operation. */
export const OPERATIONS_REFUSED = 'operations_refused';

/** The metric with which a scenario accepts that operations never finish. */
export const OPERATIONS_UNFINISHED = 'operations_unfinished';

/** How metrics and messages name an entry of the scenario's faults: `faults[0] (crash at 3 s)`. */
export function faultLabel(fault: FaultConfig, index: number): string {
  return `faults[${index}] (${fault.action} at ${dueText(fault, clockText)})`;
}

/** How metrics and messages name a part of the load: `the stream burst (at 30 s)`. */
export function loadPartLabel(part: string, atUs: number, since?: string): string {
  return `${part} (${since === undefined ? `at ${clockText(atUs)}` : `${clockText(atUs)} after ${since}`})`;
}

/** Whether it is a stream or a rollout, rather than a fault or the whole workload. */
export function isLoadPart({ what, reason }: NotInjected): boolean {
  return reason === 'never-began' && what !== THE_WORKLOAD;
}

/** What became of the fault with this index, as the names of a run's metrics show it. */
export function outcomeOfFault(metrics: object, index: number): FaultOutcome {
  const isMarked = (mark: string): boolean =>
    Object.keys(metrics).some((name) => name.startsWith(`${mark}: faults[${index}] `));
  if (isMarked('not_injected')) return 'not-injected';
  return isMarked('unfinished') ? 'unfinished' : 'done';
}

/** The labels of the operations that never finished in a run, apart from accepted ones and repetitions that its end has cut off. */
export function unfinishedIn(metrics: RunResult['metrics']): readonly string[] {
  return Object.entries(metrics)
    .filter(([name, { isCutOff, isAccepted }]) => name.startsWith('unfinished: ') && !isCutOff && !isAccepted)
    .map(([name]) => parseMetric(name).labels.fault!);
}

/** Marks a run's unfinished operations, so that they no longer keep it from passing. They still get their warning. */
export function withUnfinishedAccepted(metrics: RunResult['metrics']): RunResult['metrics'] {
  const marked = { ...metrics };
  for (const [name, value] of Object.entries(metrics))
    if (name.startsWith('unfinished: ')) marked[name] = { ...value, isAccepted: true };
  return marked;
}

const PREEMPTED = 'the run ended as soon as the workload was done (set stop.when-done: false to prevent that)';

/** `faults[0] (defragment at 5 s) never finished (if that is intended, assert operations_unfinished = 1)` */
export function unfinishedText(metrics: RunResult['metrics']): string {
  const labels = unfinishedIn(metrics);
  if (isPreempted(metrics)) return `${listed(labels)} never finished; ${PREEMPTED}`;
  return `${listed(labels)} never finished (if that is intended, assert ${OPERATIONS_UNFINISHED} = ${labels.length})`;
}

/** Whether the end of the workload has cut off a fault or a part of the load. A higher `stop.after` alone does not help then. */
export function isPreempted(metrics: RunResult['metrics']): boolean {
  return Object.values(metrics).some((metric) => metric.isPreempted && !metric.isCutOff && !metric.isAccepted);
}

/** Whether an operation failed because its connection was lost, and not because etcd refused it. */
export function isBrokenOff(error: string | undefined): boolean {
  // On real servers, grpc-js has its own words for a lost connection.
  return (
    error === CLIENT_ERRORS.transportClosing.text ||
    /^Connection dropped|ECONNRESET|^Ping (?:failed|timeout)/.test(error ?? '')
  );
}

/** One injection of a repeated operation. */
interface Repetition {
  readonly outcome: string;
  /** How long it took, or had taken when the run ended. */
  readonly tookUs: number;
}

/**
 * Whether the unfinished repetitions of an operation were merely cut off by the end of the run. The operation must have finished
 * before, and none but the latest repetition may have taken longer than a finished one.
 */
export function isCutOff(repetitions: readonly Repetition[], everyUs: number): boolean {
  const longestDoneUs = max(repetitions, ({ outcome, tookUs }) => (outcome === 'done' ? tookUs : undefined));
  if (everyUs === 0 || longestDoneUs === undefined) return false;
  const afterLastSuccess = repetitions.slice(repetitions.findLastIndex(({ outcome }) => outcome === 'done') + 1);
  return afterLastSuccess.every(
    ({ outcome, tookUs }) => outcome !== 'unfinished' || tookUs <= Math.max(everyUs, longestDoneUs),
  );
}

/** One sentence for each fault that is unfinished in some of these runs. */
export function unfinishedWarnings(runs: readonly { readonly metrics: object }[]): readonly string[] {
  const labels = runs.flatMap(({ metrics }) =>
    Object.keys(metrics).flatMap((name) => /^unfinished: (.*)/.exec(name)?.[1] ?? []),
  );
  // Group without the fault's time. A sweep may vary that time, which would give one warning per value.
  return [...Map.groupBy(labels, (label) => label.replace(/ at .*/, ')'))].map(([fault, { length }]) => {
    const where = runs.length === 1 ? '' : ` in ${length} of ${runs.length} runs`;
    return `${fault} began, but did not finish${where}, so the results show only a part of its effect.`;
  });
}

export function notInjectedIn(metrics: RunResult['metrics']): readonly NotInjected[] {
  const parts: NotInjected[] = [];
  for (const [name, { refusal, hasSucceededBefore, isPreempted }] of Object.entries(metrics)) {
    const what = name.startsWith('not_injected') ? parseMetric(name).labels.fault : undefined;
    if (what === undefined) continue;
    if (refusal !== undefined)
      parts.push({ what, reason: 'refused', error: refusal, ...(hasSucceededBefore && { hasSucceededBefore }) });
    else {
      const reason = what.startsWith('faults[') ? 'never-injected' : 'never-began';
      parts.push({ what, reason, ...(isPreempted && { isPreempted }) });
    }
  }
  return parts;
}

/** As clauses: `faults[0] (crash at 9 s) was never injected; etcd refused faults[1] (replace-member at 5 s): "..."`. */
export function notInjectedText(parts: readonly NotInjected[]): string {
  const missed = parts.filter(({ reason }) => reason === 'never-injected').map(({ what }) => what);
  const clauses =
    missed.length === 0 ? [] : [`${listed(missed)} ${missed.length === 1 ? 'was' : 'were'} never injected`];
  for (const { what, reason, error, hasSucceededBefore } of parts) {
    if (reason === 'refused') {
      const subject = hasSucceededBefore ? `the last repetition of ${what}` : what;
      const hint = hasSucceededBefore ? ` (to accept that, assert an upper bound on ${OPERATIONS_REFUSED})` : '';
      clauses.push(`${isBrokenOff(error) ? `${subject} broke off` : `etcd refused ${subject}`}: "${error}"${hint}`);
    }
    if (reason === 'never-began') clauses.push(`${what} never began`);
  }
  if (parts.some((part) => part.isPreempted)) clauses.push(PREEMPTED);
  return clauses.join('; ');
}
