/*
 * Finds out what would have become of a run's requests if the simulation had gone on. The run is repeated for up to a minute longer.
 * Its *true metrics* cover the requests that were due before the original end. A request that never ends has failed.
 */

import { mean, quantile } from 'd3-array';
import { expect, vi } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import type { RequestKind } from '../../../src/model/workload/index.ts';
import { Pace, type Perform } from '../../../src/model/workload/mixed/pace.ts';
import { RequestTracker } from '../../../src/run/measuring/request-tracker.ts';
import { type RunSoFar, runScenario } from '../../../src/run/run.ts';
import type { ResolvedScenario } from '../../../src/scenario/index.ts';

export type TrueMetrics = Readonly<Record<string, number | undefined>>;

interface LoggedRequest {
  readonly kind: RequestKind;
  /** Earlier than `sentUs` if the request had to wait for a caller. */
  readonly dueUs: number;
  readonly sentUs: number;
  endUs: number;
  hasSucceeded: boolean;
}

/** Logs every request, independently of the meters, until the mocks are restored. */
function logRequests(): readonly LoggedRequest[] {
  const log: LoggedRequest[] = [];
  const byTicket = new Map<number, LoggedRequest>();
  let dueUs: number | undefined;
  const { sent, called, ended } = RequestTracker.prototype;
  const { start } = Pace.prototype;

  const add = ({ cluster }: RequestTracker, kind: RequestKind, ticket: number): number => {
    const sentUs = cluster.simulator.nowUs;
    const request = { kind, sentUs, dueUs: dueUs ?? sentUs, endUs: Infinity, hasSucceeded: false };
    byTicket.set(ticket, request);
    if ((kind.type === 'etcd-request' || kind.type === 'api-call') && !kind.isQueued) log.push(request);
    return ticket;
  };
  vi.spyOn(RequestTracker.prototype, 'sent').mockImplementation(function (this: RequestTracker, ...args) {
    return add(this, args[0], sent.apply(this, args));
  });
  vi.spyOn(RequestTracker.prototype, 'called').mockImplementation(function (this: RequestTracker, ...args) {
    return add(this, args[0], called.apply(this, args));
  });
  vi.spyOn(RequestTracker.prototype, 'ended').mockImplementation(function (this: RequestTracker, ticket, hasSucceeded) {
    Object.assign(byTicket.get(ticket)!, { endUs: this.cluster.simulator.nowUs, hasSucceeded });
    ended.call(this, ticket, hasSucceeded);
  });
  vi.spyOn(Pace.prototype, 'start').mockImplementation(function (this: Pace, arrivals) {
    const original = this['perform'];
    const perform: Perform = (turn, sinceUs, done) => {
      dueUs = sinceUs;
      original(turn, sinceUs, done);
    };
    start.call(Object.assign(this as object, { perform }), arrivals);
  });
  return log;
}

/** The result also has `since_due_mean`, which is the mean latency including the wait for a caller. */
export function trueMetricsOf(scenario: ResolvedScenario, { replication, metrics }: CellResult): TrueMetrics {
  // Run until all requests that were due have ended.
  const { afterUs } = scenario.stop;
  const log = logRequests();
  const isOver = ({ startUs, endUs }: RunSoFar): boolean =>
    endUs >= startUs + afterUs + 3e6 && log.every((each) => each.endUs <= endUs || each.dueUs > startUs + afterUs);
  const longer = { ...scenario, stop: { ...scenario.stop, afterUs: afterUs + 60e6 } };
  const { startUs, endUs, result } = runScenario(longer, { replication, isOver, document: {}, version: '' });
  vi.restoreAllMocks();

  const due = log.filter((each) => each.dueUs <= startUs + afterUs && each.endUs > startUs);
  const requests = due.filter(({ kind }) => kind.type === 'etcd-request');
  const apiCalls = due.filter(({ kind }) => kind.type === 'api-call');
  const waitsMs = (some: typeof log, since: 'sentUs' | 'dueUs' = 'sentUs'): readonly number[] =>
    some.map((each) => (Math.min(each.endUs, endUs) - each[since]) / 1000);
  const failures = (some: typeof log): number => some.filter(({ hasSucceeded }) => !hasSucceeded).length;

  // Up to the original end, both runs must be the same.
  const endedInTime = requests.filter((each) => each.endUs <= startUs + afterUs);
  expect(endedInTime).toHaveLength(metrics['ended_requests']!.value);
  expect(mean(waitsMs(endedInTime))).toBeCloseTo(metrics['wait_mean']!.value, 2);

  const successful = requests.filter(({ hasSucceeded }) => hasSucceeded);
  const ofUsers = apiCalls.length > 0 ? apiCalls : requests;
  const truth: Record<string, number | undefined> = {
    errors: failures(requests),
    api_calls_failed: failures(apiCalls),
    failed_requests: failures(ofUsers),
    no_writes: result.metrics['no_writes']?.value,
    recovery: result.metrics['recovery']?.value,
  };
  const samples = {
    wait: waitsMs(requests),
    put_latency: waitsMs(successful),
    api_latency: waitsMs(apiCalls),
    latency_writes: waitsMs(successful, 'dueUs'),
    since_due: waitsMs(ofUsers, 'dueUs'),
  };
  for (const [name, sample] of Object.entries(samples)) {
    truth[`${name}_mean`] = mean(sample);
    truth[`${name}_p99`] = quantile(sample, 0.99);
  }
  return truth;
}
