/*
 * Advances a run of `etcdsim check` while its etcd cluster recovers from the injected faults, and decides which members have to
 * recover.
 *
 * A *lasting* fault is one that never ends, and a *required member* is a voter without such a fault. While the cluster
 * recovers, a simulated operator restarts the members that are needed, and disarms any alarm.
 */

import { ViolationError } from '../../checking/index.ts';
import type { Member } from '../../model/etcd/index.ts';
import type { MemberId } from '../../model/raft/types.ts';
import type { Cluster } from '../../run/cluster.ts';
import { exitsIfItCampaigns, someoneCanWin } from '../electable.ts';
import type { Narrative } from '../narrative.ts';
import type { TimedWait } from '../slow-recovery.ts';
import type { CheckClients } from './clients.ts';
import type { FaultSteps } from './fault-steps.ts';
import type { HistoryJudge } from './history-judge.ts';
import { hasFault, type Schedule } from './schedule.ts';

/** A cluster without faults may take this long to recover, or this many election timeouts if that is longer. */
const MIN_LIMIT_US = 30_000_000;
const LIMIT_IN_ELECTION_TIMEOUTS = 30;
export const POLL_INTERVAL_US = 100_000;
/** More events than any run without a livelock needs, if it has `MIN_LIMIT_US` to recover. */
const MAX_EVENTS = 400_000;

/** The parts of one run. */
export interface RunParts {
  readonly schedule: Schedule;
  readonly cluster: Cluster;
  readonly clients: CheckClients;
  readonly faults: FaultSteps;
  readonly history: HistoryJudge;
  readonly narrative: Narrative | undefined;
}

export class Recovery {
  /** How long the cluster may take to recover once its faults have ended, before `limitFactor` is applied. */
  readonly limitUs: number;
  /** Multiplies the limit of every wait. It is 1, except in the repetition of a run that has missed a limit. */
  readonly limitFactor: number;
  /** The waits that have ended in success. */
  readonly waits: TimedWait[] = [];
  private readonly maxEvents: number;
  private readonly parts: RunParts;
  /** True if a user's plug-in defines its own quorums, so that a majority may not be enough. */
  private readonly needsAllVoters: boolean;
  /** The processes that have yet to answer the operator's `disarm`. */
  private readonly disarming = new Set<Member['maintenance']>();
  private keepsLogs = false;

  constructor(parts: RunParts, needsAllVoters: boolean, limitFactor: number) {
    this.parts = parts;
    this.needsAllVoters = needsAllVoters;
    this.limitFactor = limitFactor;
    const { tickMs, electionTicks } = parts.schedule.settings;
    this.limitUs = Math.max(MIN_LIMIT_US, LIMIT_IN_ELECTION_TIMEOUTS * electionTicks * tickMs * 1000);
    // Heartbeats and retries go on for as long as the checker waits.
    this.maxEvents = Math.round((MAX_EVENTS * limitFactor * this.limitUs) / MIN_LIMIT_US);
  }

  /** Like `waitUntil`, but records the wait if it succeeds. @param awaited what `done` tests, in words */
  waitFor(awaited: string, done: () => boolean, limitUs = this.limitUs): boolean {
    const sinceUs = this.parts.cluster.simulator.nowUs;
    const isDone = this.waitUntil(done, limitUs);
    if (isDone) this.recordWait(awaited, { sinceUs, limitUs });
    return isDone;
  }

  /** Records a wait that has just ended in success. */
  recordWait(awaited: string, { sinceUs, limitUs }: { readonly sinceUs: number; readonly limitUs: number }): void {
    const endUs = this.parts.cluster.simulator.nowUs;
    this.waits.push({ awaited, waitedUs: endUs - sinceUs, limitUs, endUs });
  }

  /** Simulates until `done` holds, or the limit has passed. @returns whether `done` holds */
  waitUntil(done: () => boolean, limitUs = this.limitUs): boolean {
    const { simulator, members } = this.parts.cluster;
    const untilUs = simulator.nowUs + this.limitFactor * limitUs;
    const keepLogsFromUs = simulator.nowUs + this.limitUs / 3;
    while (!done()) {
      if (simulator.nowUs >= untilUs) return false;
      if (simulator.nowUs >= keepLogsFromUs) this.keepLogs();
      const stopped = members.filter((member) => !member.up && !this.parts.faults.hasLastingFault(member));
      if (stopped.length > 0) {
        const needed = this.neededMembers();
        for (const member of stopped) if (needed.has(member.id)) member.start();
      }
      this.disarm();
      this.runUntil(simulator.nowUs + POLL_INTERVAL_US);
    }
    return true;
  }

  /**
   * From now on, members keep their logs for the snapshots that they send, as etcd always does. Otherwise a few writes per second can
   * outdate each snapshot for a distant follower, which then looks stuck.
   */
  private keepLogs(): void {
    if (this.keepsLogs) return;
    this.keepsLogs = true;
    for (const member of this.parts.cluster.members) member.disturb({ keepsLog: true });
  }

  /** Clears any alarm through the leader. Each attempt adds entries to the log, so overlapping ones would overload a slow disk. */
  private disarm(): void {
    const { cluster, history } = this.parts;
    const maintenance = cluster.leader?.maintenance;
    if (history.log.state.alarms.length === 0 || maintenance === undefined || this.disarming.has(maintenance)) return;
    this.disarming.add(maintenance);
    maintenance.disarm(() => this.disarming.delete(maintenance));
  }

  /** The members that the operator keeps running: the required ones, and removed ones whose votes are still needed. */
  private neededMembers(): ReadonlySet<MemberId> {
    const required = this.requiredMembers();
    // Restarting a removed member for an election that can do without it would be a new fault. It campaigns sooner than the others,
    // takes the vote of a member that has not heard of the removal, is refused by one that has, and exits: in term after term.
    const canElectWithoutRestarts = !this.needsAllVoters && !this.hasLeader() && this.canElectOneOf(required);
    if (canElectWithoutRestarts) return new Set(required.map((member) => member.id));
    return new Set(required.flatMap((member) => [member.id, ...(member.up ? member.electors : [])]));
  }

  /** @throws ViolationError if the run has had too many events */
  runUntil(untilUs: number): void {
    const { simulator } = this.parts.cluster;
    while (simulator.nowUs < untilUs) {
      simulator.run(Math.min(untilUs, simulator.nowUs + POLL_INTERVAL_US));
      if (simulator.eventCount <= this.maxEvents) continue;
      const text = `more than ${this.maxEvents} events in one run`;
      throw new ViolationError({ property: 'No Livelock', atUs: simulator.nowUs, member: '', text });
    }
  }

  /** The members that must work: the voters without a lasting fault. */
  requiredMembers(): readonly Member[] {
    const voters = this.voters();
    return this.parts.cluster.members.filter(
      (member) => voters.includes(member.id) && !this.parts.faults.hasLastingFault(member),
    );
  }

  /** The required members, and the running learners without a lasting fault. */
  servingMembers(): readonly Member[] {
    const learners = this.parts.cluster.leader?.learners ?? [];
    const isServing = (member: Member): boolean =>
      member.up && learners.includes(member.id) && !this.parts.faults.hasLastingFault(member);
    return [...this.requiredMembers(), ...this.parts.cluster.members.filter(isServing)];
  }

  /** Whether clients can reach only required members, since all others have crashed for good. */
  areOnlyRequiredUp(): boolean {
    const required = this.requiredMembers();
    const isGone = (member: Member): boolean => !member.up && this.parts.faults.hasLastingFault(member);
    return this.parts.cluster.members.every((member) => required.includes(member) || isGone(member));
  }

  /** The voters according to the member that has applied most. */
  private voters(): readonly MemberId[] {
    return this.parts.cluster.members.reduce((a, b) => (b.appliedIndex > a.appliedIndex ? b : a)).voters;
  }

  /** False if changes of membership have left no member that can win an election. */
  canHaveLeader(): boolean {
    const { steps, settings } = this.parts.schedule;
    if (!hasFault(steps, 'change-members')) return true;
    // With neither PreVote nor CheckQuorum, no leader learns that a removed member has raised the term of one of its followers.
    if (!settings.preVote && !settings.checkQuorum) return false;
    return this.hasLeader() || this.canElectOneOf(this.parts.cluster.members);
  }

  private hasLeader(): boolean {
    return this.requiredMembers().some(({ role }) => role === 'leader');
  }

  /** Whether one of these members can win an election with the votes of those that are running now. */
  private canElectOneOf(members: readonly Member[]): boolean {
    const running = this.parts.cluster.members.filter(
      (member) => member.up && !this.parts.faults.hasLastingFault(member),
    );
    const candidates = running.filter((member) => members.includes(member) && !exitsIfItCampaigns(member, running));
    return someoneCanWin(running, this.parts.schedule.settings.preVote, candidates);
  }

  /** Whether all required members follow one leader and have applied its log, and no call is open. */
  hasRecovered(): boolean {
    const members = this.requiredMembers();
    const term = members.reduce((highest, member) => Math.max(highest, member.term), 0);
    const leader = members.find((member) => member.role === 'leader' && member.term === term);
    if (leader === undefined || this.parts.clients.openOperations.length > 0) return false;
    return members.every(
      (member) => member.up && member.leader === leader.name && member.appliedIndex === leader.commitIndex,
    );
  }

  /** Whether the required members are enough to make progress. */
  hasQuorum(): boolean {
    const [healthy, voters] = [this.requiredMembers().length, this.voters().length];
    return healthy === voters || (!this.needsAllVoters && 2 * healthy > voters);
  }
}
