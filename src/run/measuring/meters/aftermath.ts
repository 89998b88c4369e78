/*
 * Measures the `after_fault_*` metrics, which describe the time after the last fault of a run: how long the election took, when
 * the first request succeeded again, and how many requests failed. Each new fault starts the measurement again.
 * A status poll is no success, since it needs no quorum.
 */

import type { RoleEvent } from '../../../model/etcd/index.ts';
import type { Stopwatch } from '../../../model/workload/stopwatch.ts';
import { Quorum } from '../availability.ts';
import type { TrackedRequest } from '../request-tracker.ts';
import type { MeasuredRun, Meter, MeterResult } from './meter.ts';

/** When the last fault was injected, and the highest term at that time. */
interface Injected {
  readonly timeUs: number;
  readonly term: number;
}

class Aftermath implements Meter {
  private readonly run: MeasuredRun;
  private injection: Injected | undefined = undefined;
  private readonly quorum: Quorum;
  /**
   * The times from the fault until the first campaign, until a new leader, until all running members know that leader, and until
   * the first successful request. A stopwatch reports its metric when the run ends: as a lower bound if it is still running, and
   * not at all after `reset`.
   */
  private readonly times: Readonly<Record<'candidate' | 'leader' | 'known' | 'success', Stopwatch>>;
  /** Terms from the fault to the new leader. It exceeds 1 after a split vote, or if a voter still trusts the old leader. */
  private termsToLeader: number | undefined = undefined;
  private readonly operations = { succeeded: 0, failed: 0 };
  private stepDowns = 0;

  constructor(run: MeasuredRun) {
    this.run = run;
    const { observations } = run;
    this.quorum = new Quorum(observations);
    const time = (name: string): Stopwatch => run.stopwatch(`after_fault_${name}`, 'ms');
    this.times = {
      candidate: time('first_candidate'),
      leader: time('new_leader'),
      known: time('leader_known'),
      success: time('first_success'),
    };
    observations.subscribe('faults', ({ kind, atUs }) => {
      if (kind === 'fault-struck') this.onFault(atUs);
    });
    observations.subscribe('roles', (event) => this.onRoleEvent(event));
    run.requests.onEnded.push((request) => this.onRequestEnded(request));
  }

  private onFault(nowUs: number): void {
    this.injection = { timeUs: nowUs, term: Math.max(...this.run.cluster.members.map(({ term }) => term)) };
    for (const time of Object.values(this.times)) time.reset().start();
    this.termsToLeader = undefined;
    this.operations.succeeded = 0;
    this.operations.failed = 0;
    this.stepDowns = 0;
  }

  private onRoleEvent(event: RoleEvent): void {
    const { injection } = this;
    if (injection === undefined) return;
    if (event.kind === 'stepped-down') this.stepDowns++;
    if (event.kind === 'campaigned') this.times.candidate.stop();
    if (event.kind === 'became-leader' && event.term > injection.term) {
      this.times.leader.stop();
      this.termsToLeader ??= event.term - injection.term;
    }
    if (this.isNewLeaderKnownToAll()) this.times.known.stop();
  }

  private onRequestEnded({ kind, needsCluster, sentUs, hasSucceeded, error }: TrackedRequest): void {
    if (this.injection === undefined || sentUs < this.injection.timeUs) return;
    // Any client's success ends the time, but only the workload's requests to etcd are counted.
    if (needsCluster && error === undefined) this.times.success.stop();
    if (kind?.type !== 'etcd-request') return;
    if (!hasSucceeded) this.operations.failed++;
    else if (needsCluster) this.operations.succeeded++;
  }

  /** Reports nothing if no fault was injected, and leaves out an election that is not needed. */
  report({ record, unanswered, inFlight }: MeterResult): void {
    const { injection } = this;
    if (injection === undefined) return;
    const { success, ...election } = this.times;
    if (this.termsToLeader !== undefined) record('after_fault_terms_to_leader', 'count', this.termsToLeader);
    else if (!this.quorum.isLost(this.run)) {
      // The old leader still has its quorum, so no election is pending.
      for (const time of Object.values(election)) if (time.isRunning) time.reset();
    }
    record('after_fault_step_downs', 'count', this.stepDowns);
    record('after_fault_successes', 'count', this.operations.succeeded);
    const { failed } = this.operations;
    const open = unanswered.filter(({ kind, sinceUs }) => kind.type === 'etcd-request' && sinceUs >= injection.timeUs);
    record('after_fault_errors', 'count', failed, { withUnanswered: failed + open.length });

    // If no request failed or is waiting, nobody has tried, so there is no time to report.
    if (success.isRunning && failed + inFlight.length === 0) success.reset();
  }

  private isNewLeaderKnownToAll(): boolean {
    const running = this.run.cluster.members.filter(({ up }) => up);
    const leader = running.find(({ role, term }) => role === 'leader' && term > this.injection!.term);
    return leader !== undefined && running.every((member) => member.leader === leader.name);
  }
}

export const aftermath = (run: MeasuredRun): Meter => new Aftermath(run);
