/*
 * What the auditor knows of one run: its single requests, and its events. It counts everything else itself.
 *
 * Times are in seconds since the workload began. A request belongs to the time at which it was sent.
 */

import { max, mean, min, pairs } from 'd3-array';
import type { Bounds } from './grades.ts';

export interface Request {
  readonly sent: number;
  /** Infinite if it was still open when the run ended. */
  readonly ended: number;
  readonly isOk: boolean;
  readonly isWrite: boolean;
  /** False for a call that nobody waits for, such as a standby controller's poll of its lease. */
  readonly isAwaited: boolean;
  /** The member that got the last attempt, and whether it was the leader. */
  readonly to: string | undefined;
  readonly isToLeader: boolean | undefined;
  readonly error: string | undefined;
}

/** An event of the run, such as `became-leader` or `fault-struck`. */
export interface RunEvent {
  readonly kind: string;
  readonly at: number;
  readonly member?: string;
  /** The position of a fault in the scenario. */
  readonly index?: number;
  readonly component?: string;
  readonly fault?: string;
  readonly error?: string;
}

export interface Evidence {
  /** What users sent: API calls under Kubernetes, and otherwise requests to etcd. */
  readonly requests: readonly Request[];
  readonly toEtcd: readonly Request[];
  readonly events: readonly RunEvent[];
  /** The values or lower bounds of the run's metrics, for what requests do not show, such as lost leases. */
  readonly metrics: Readonly<Record<string, number>>;
  /** How many requests each member received, every attempt included. */
  readonly received: Readonly<Record<string, number>>;
  readonly end: number;
  /** The number of the simulator's events, in which the budget of a verdict is given. */
  readonly cost: number;
}

export type Span = readonly [from: number, to: number];

export const WHOLE_RUN: Span = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
/** A printed time is rounded to 0.1 s. */
export const ROUNDING = 0.051;

/** Reads `from 5 to 6.8 s`, or `at 5 s`, which stands for up to 0.2 s. */
export function spanIn(text: string): Span {
  const [from, to] = text.match(/[\d.]+/g)!.map(Number) as [number, number?];
  return [from, to ?? from + 0.2];
}

export function widened([from, to]: Span, margin = ROUNDING): Span {
  return [from - margin, to + margin];
}

export function latencyOf({ sent, ended }: Request): number {
  return ended - sent;
}

export function sentIn(requests: readonly Request[], [from, to]: Span): readonly Request[] {
  return requests.filter(({ sent }) => sent >= from && sent <= to);
}

export function endedOf(run: Evidence): readonly Request[] {
  return run.requests.filter(({ ended }) => ended <= run.end);
}

export function failedOf(run: Evidence): readonly Request[] {
  return endedOf(run).filter(({ isOk }) => !isOk);
}

export function slowOf(run: Evidence, limit: number): readonly Request[] {
  return run.requests.filter((request) => request.isOk && latencyOf(request) > limit + 1e-9);
}

/** The open requests that had waited for over `limit` when the run ended. Those that had waited for 1 s may count as unanswered instead. */
export function openSlowOf(run: Evidence, limit: number): readonly Request[] {
  return run.requests.filter(({ sent, ended }) => ended > run.end && run.end - sent > limit + 1e-9);
}

/** The requests that had waited for at least 1 s when the run ended. */
export function unansweredOf(run: Evidence): readonly Request[] {
  return run.requests.filter(({ sent, ended }) => ended > run.end && run.end - sent >= 1);
}

/** How long each request of a span waited, whatever became of it. */
export function waitsIn(run: Evidence, span: Span): readonly number[] {
  const requests = sentIn([...endedOf(run), ...unansweredOf(run)], span);
  return requests.map(({ sent, ended }) => Math.min(ended, run.end) - sent);
}

export function meanWait(run: Evidence, span: Span): number {
  return mean(waitsIn(run, span)) ?? Number.NaN;
}

/** The requests that the metrics count: those that ended after the warm-up. */
export function measuredOf(run: Evidence): readonly Request[] {
  return endedOf(run).filter(({ ended }) => ended >= (run.metrics['warm_up'] ?? 0));
}

export function eventsOf(run: Evidence, kind: string, [from, to]: Span = [0, run.end]): readonly RunEvent[] {
  return run.events.filter((event) => event.kind === kind && event.at >= from && event.at <= to);
}

/** A time without a successful write. Writes were waiting or failing from `heldFrom` on; before that, nobody tried. */
export interface WriteGap {
  readonly from: number;
  readonly heldFrom: number;
  /** Until when they were certainly held up. */
  readonly heldTo: number;
  readonly to: number;
  /** How many writes failed or waited. */
  readonly heldCount: number;
}

export function writeGapsOf(run: Evidence): readonly WriteGap[] {
  const writes = run.toEtcd.filter(({ isWrite }) => isWrite);
  const successes = writes.filter(({ isOk }) => isOk).map(({ ended }) => ended);
  return pairs([0, ...successes.sort((a, b) => a - b), run.end])
    .filter(([from, to]) => to - from >= 0.15)
    .map(([from, to]) => {
      const held = sentIn(writes, [from, to]);
      const heldFrom = min(held, ({ sent }) => sent) ?? to;
      // As the manual says, a write that still hangs while later ones succeed counts only up to an election.
      const electedAt = max(run.events, ({ kind, at }) => (kind === 'became-leader' && at <= to ? at : undefined)) ?? 0;
      const waited = held.filter(({ sent, ended, isOk }) => !isOk || ended - sent >= 0.2);
      const heldTo =
        max(waited, ({ sent, ended }) =>
          ended > to + 0.2 && to < run.end ? Math.max(sent, electedAt) : Math.min(ended, to),
        ) ?? heldFrom;
      return { from, to, heldFrom, heldTo, heldCount: waited.length };
    });
}

/** A shorter gap may be no more than a slow response, and so may one that only a few writes met. */
const CERTAIN_OUTAGE = { seconds: 1.5, writes: 5 };

export function isCertainOutage({ heldFrom, heldTo, heldCount }: WriteGap): boolean {
  return heldTo - heldFrom >= CERTAIN_OUTAGE.seconds && heldCount >= CERTAIN_OUTAGE.writes;
}

/** The longest outage within a span. It lasted at least while many writes were held up, and at most from one success to the next. */
export function longestOutage(run: Evidence, [from, to]: Span): Bounds {
  const gaps = writeGapsOf(run);
  const overlap = (start: number, end: number): number => Math.max(0, Math.min(end, to) - Math.max(start, from));
  return [
    max(gaps.filter(isCertainOutage), (gap) => overlap(gap.heldFrom, gap.heldTo)) ?? 0,
    max(gaps, (gap) => overlap(gap.from, gap.to)) ?? 0,
  ];
}

/** The times in which a Kubernetes component, such as the scheduler, had no active instance. */
export function absencesOf(run: Evidence, component?: string): readonly Span[] {
  const activeCounts = new Map<string, number>();
  const absences: Span[] = [];
  const own = run.events.filter(
    (event) => event.component !== undefined && (component ?? event.component) === event.component,
  );
  for (const [i, { kind, at, component: name }] of own.entries()) {
    const change = { 'component-began': 1, 'component-lost-lease': -1, 'component-stopped': -1 }[kind] ?? 0;
    const before = activeCounts.get(name!) ?? 0;
    activeCounts.set(name!, Math.max(0, before + change));
    if (before !== 1 || change !== -1) continue;
    const next = own.slice(i).find((event) => event.kind === 'component-began' && event.component === name);
    absences.push([at, next?.at ?? run.end]);
  }
  return absences;
}

/** The sum of the metrics whose names match. */
export function totalOf({ metrics }: Evidence, names: RegExp): number {
  return Object.entries(metrics).reduce((total, [name, value]) => total + (names.test(name) ? value : 0), 0);
}

export function largestOf({ metrics }: Evidence, names: RegExp): number {
  return max(Object.entries(metrics), ([name, value]) => (names.test(name) ? value : 0)) ?? 0;
}
