/*
 * The liveness checks of `etcdsim check` on complete etcd members. They run after the faults have ended (are *healed*), and
 * only if the *required members*, the voters without a permanent fault, are a quorum that can elect a leader.
 *
 * Most checks make requests of their own, and simulate until those are served or a limit has passed. Each returns its violation, if any.
 */

import { describeEvent } from '../../checking/history/watch-guarantees.ts';
import { judgeLiveness, type Violation } from '../../checking/index.ts';
import type { FinalSummary } from '../../checking/liveness.ts';
import { countOccasions, type Occasions } from '../../checking/occasions.ts';
import { EVERY_MEMBER_SERVES } from '../../checking/properties.ts';
import { owedEvent } from '../../checking/replay/watches.ts';
import { requestTimeoutUs } from '../../model/etcd/config.ts';
import type { MemberEvent } from '../../model/etcd/index.ts';
import { directClientName } from './clients.ts';
import { askEveryMember, type UnservedRequest, unservedText } from './member-service.ts';
import type { Recovery, RunParts } from './recovery.ts';

/** Watches get this many times the limit for recovery, since a client needs 15 s to notice that its connection is dead. */
const WATCH_LIMIT_FACTOR = 2;
/** A random balancer may pick members outside the cluster many times in a row, but not for this many times the limit for recovery. */
const RANDOM_BALANCER_LIMIT_FACTOR = 5;
/** The interval at which etcd sends one batch to its unsynced watchers. etcd: watchResyncPeriod. */
const WATCH_BATCH_US = 100_000;
/** The lessor looks for expired leases every half second. The rest of this time is for the revocation to be applied. */
const LEASE_GRACE_US = 2_000_000;
const RECOVERED_CLUSTER = 'a leader with up-to-date followers';

export class LivenessJudge {
  private readonly parts: RunParts;
  private readonly recovery: Recovery;
  /** Counts, by property, how often it could have failed. */
  private readonly occasions: Occasions;
  private healedUs = 0;
  /** Whether the cluster had recovered by the end of `awaitRecovery`. */
  private hasRecoveredInTime = false;
  /** Since when the members have lacked a leader with up-to-date followers; undefined while they have one. */
  private outageStartedUs: number | undefined;
  /** When the clients last began to repeat a call. */
  private retriesStartedUs = 0;
  /** When the TTL of any lease last began to run. */
  private leasesStartedUs = 0;
  /** The newest revision that a client was told of after everything was healed. */
  private lastRevision = 0;
  /** Each rise of the highest commit index among all members. */
  private readonly commits: { readonly index: number; readonly atUs: number }[] = [];

  constructor(parts: RunParts, recovery: Recovery, occasions: Occasions) {
    this.parts = parts;
    this.recovery = recovery;
    this.occasions = occasions;
  }

  observe(event: MemberEvent): void {
    const { kind, atUs } = event;
    if (kind === 'committed' && event.index > (this.commits.at(-1)?.index ?? 0)) this.commits.push(event);
    if (kind === 'lease-started' || kind === 'lease-renewed' || kind === 'stepped-down') this.leasesStartedUs = atUs;
  }

  /** Waits until the cluster has recovered. Call it when the faults have just ended. */
  awaitRecovery(): void {
    this.healedUs = this.parts.cluster.simulator.nowUs;
    this.hasRecoveredInTime = this.waitRecordingOutages(RECOVERED_CLUSTER, () => this.recovery.hasRecovered());
  }

  /**
   * Like `Recovery.waitFor`, but also records each *outage* that ends meanwhile: a time without a leader with up-to-date followers.
   * A wait that involves clients cannot show that the members were late, since it may fail for a client that is then excused.
   */
  private waitRecordingOutages(awaited: string, done: () => boolean, limitUs?: number): boolean {
    const poll = (): boolean => {
      this.trackOutage();
      return done();
    };
    return this.recovery.waitFor(awaited, poll, limitUs);
  }

  private trackOutage(): void {
    const summary = { ...this.clusterSummary(), openOperations: [] };
    if (judgeLiveness(summary, 0).length > 0) {
      this.outageStartedUs ??= summary.endUs;
    } else if (this.outageStartedUs !== undefined) {
      this.recovery.recordWait(RECOVERED_CLUSTER, { sinceUs: this.outageStartedUs, limitUs: this.recovery.limitUs });
      this.outageStartedUs = undefined;
    }
  }

  /** Waits until all leases have expired. Each may need its TTL, a new leader's extension, and a second attempt at its revocation. */
  judgeLeaseEnds(): Violation | undefined {
    if (!this.parts.schedule.awaitsLeases) return undefined;
    const { log } = this.parts.history;
    const { simulator, members } = this.parts.cluster;
    const { raft } = members[0]!.config;
    const { leases } = log.state;
    const ttlsUs = log.entries.flatMap(({ command }) => (command.kind === 'lease-grant' ? command.ttlSec * 1e6 : []));

    // The longest TTL, which is at least etcd's minimum of 1.5 election timeouts rounded up, plus the extension and one retry.
    const longestUs =
      Math.max(1e6 + 1.5 * raft.electionTimeoutUs, ...ttlsUs) +
      raft.electionTimeoutUs +
      requestTimeoutUs(raft) +
      LEASE_GRACE_US;
    this.leasesStartedUs = simulator.nowUs;
    const isOverdue = (): boolean => simulator.nowUs > this.leasesStartedUs + this.recovery.limitFactor * longestUs;
    const remaining = (): readonly number[] => leases.filter((id) => log.state.leases.includes(id));
    this.recovery.waitUntil(() => remaining().length === 0 || isOverdue(), longestUs + this.recovery.limitUs);
    countOccasions(this.occasions, 'Lease Ends', leases.length - remaining().length);
    if (remaining().length === 0) {
      this.recovery.recordWait('the leases to expire', { sinceUs: this.leasesStartedUs, limitUs: longestUs });
      return undefined;
    }
    if (!isOverdue() || !this.recovery.hasRecovered()) return undefined;
    const text = `lease ${remaining()[0]} is still there ${longestUs / 1e6} s after the last renewal or election`;
    return { property: 'Lease Ends', atUs: simulator.nowUs, member: '', text, leaseId: remaining()[0]! };
  }

  /**
   * Waits until a write of each client is acknowledged and has reached all watches.
   *
   * @returns the indexes of the clients whose write was not acknowledged
   */
  serveEveryClient(): ReadonlySet<number> {
    const waiting = this.retryOnAllClients('put');
    const isServed = this.waitRecordingOutages(
      'a write by every client',
      () =>
        waiting.size === 0 &&
        this.recovery.hasRecovered() &&
        !this.recovery.requiredMembers().some(({ isJoint }) => isJoint),
    );
    // A cluster that had not recovered before the writes has needed all the time since its faults ended.
    if (isServed && !this.hasRecoveredInTime)
      this.recovery.recordWait(RECOVERED_CLUSTER, { sinceUs: this.healedUs, limitUs: this.recovery.limitUs });

    // A rolling restart may still be going on.
    const wasRecovered = this.recovery.hasRecovered();
    if (this.recovery.areOnlyRequiredUp())
      this.waitRecordingOutages(
        'the watches to catch up',
        () => this.owedEventText() === undefined && (!wasRecovered || this.recovery.hasRecovered()),
        WATCH_LIMIT_FACTOR * this.recovery.limitUs + this.watchBacklogUs(),
      );
    return waiting;
  }

  /**
   * How long the watchers that are behind may need to catch up, which is added to a wait for watches. It matters only with lowered
   * batch limits: with a limit of 1, a member sends ten revisions per second to all of them together.
   */
  private watchBacklogUs(): number {
    const { batchLimits } = this.parts.schedule.settings;
    if (batchLimits === undefined) return 0;
    const batches = this.parts.cluster.members.map(({ process, store }) => {
      const watchersBehind = process?.parts.watches.hub.unsyncedCount ?? 0;
      return Math.ceil(watchersBehind / batchLimits) * Math.ceil((store?.revision ?? 0) / batchLimits);
    });
    return Math.max(...batches) * WATCH_BATCH_US;
  }

  /** Lets each client repeat a call until it succeeds. @returns a live set of those that are still trying */
  private retryOnAllClients(ask: 'put' | 'get'): ReadonlySet<number> {
    this.narrate(`every client tries a ${ask} until it succeeds`);
    this.retriesStartedUs = this.parts.cluster.simulator.nowUs;
    const waiting = new Set<number>();
    for (let i = 0; i < this.parts.schedule.settings.clients; i++) {
      waiting.add(i);
      this.parts.clients.retryUntilSuccess(i, ask, (revision) => {
        waiting.delete(i);
        this.lastRevision = Math.max(this.lastRevision, revision);
      });
    }
    return waiting;
  }

  /** Whether there is one leader, all required members have caught up, and every call has ended. */
  judgeCluster(): Violation[] {
    return judgeLiveness(this.clusterSummary(), this.recovery.limitUs);
  }

  private clusterSummary(): FinalSummary {
    const { cluster, clients } = this.parts;
    const members = this.recovery.requiredMembers();
    const { openOperations } = clients;
    const endUs = cluster.simulator.nowUs;
    // A client at a removed member gets no responses, but its retries may still be committed. So the log need not be at rest, and an
    // entry is due only after etcd's request timeout.
    const dueUs = endUs - requestTimeoutUs(cluster.members[0]!.config.raft);
    const dueIndex = this.commits.findLast(({ atUs }) => atUs <= dueUs)?.index ?? 0;
    return { endUs, healedUs: this.healedUs, members, openOperations, dueIndex };
  }

  /** Checks that reads succeed again. Linearizability does not cover this: it holds even if every read fails. */
  judgeReads(): Violation | undefined {
    const waiting = this.retryOnAllClients('get');
    this.recovery.waitFor('a read by every client', () => waiting.size === 0);
    return this.judgeClients(waiting, 'linearizable read answered');
  }

  /** Checks that each running voter and learner serves the requests that its role allows. */
  judgeMembers(): Violation | undefined {
    const { cluster, clients, history } = this.parts;
    this.narrate('every member gets one request of each kind');
    const unserved = askEveryMember(clients, this.recovery.servingMembers(), history.log.state.store.revision);
    // A membership change that was still in flight may remove a member in the meantime.
    const owed = (): UnservedRequest[] =>
      [...unserved].filter(({ member }) => this.recovery.servingMembers().includes(member));
    const limitUs = this.recovery.limitUs + this.watchBacklogUs();
    this.recovery.waitFor('every member to serve requests', () => owed().length === 0, limitUs);
    const [first] = owed();
    if (first === undefined || !this.recovery.canHaveLeader()) return undefined;
    const text = unservedText(owed(), this.recovery.limitUs);
    return { property: EVERY_MEMBER_SERVES, atUs: cluster.simulator.nowUs, member: first.member.name, text };
  }

  private narrate(action: string): void {
    this.parts.narrative?.healingActs(this.parts.cluster.simulator.nowUs, action);
  }

  private judgeClients(waiting: ReadonlySet<number>, awaited: string): Violation | undefined {
    const { nowUs: atUs } = this.parts.cluster.simulator;
    const { balancer } = this.parts.schedule.settings;
    if (!this.recovery.areOnlyRequiredUp()) {
      // pick-first is known to stay with a member that it reaches, even if that member was removed or is cut off.
      if (balancer === 'pick-first') return undefined;
      if (balancer !== 'round-robin' && waiting.size > 0) this.awaitLuckyPicks(waiting);
    }
    const [unserved] = waiting;
    if (unserved === undefined) return undefined;
    const name = `client${unserved + 1}`;
    const text = `${name} has had no ${awaited} in ${this.recovery.limitUs / 1e6} s, though there is a quorum`;
    return { property: 'Every Client Gets Through', atUs, member: name, text };
  }

  /** Extends the wait for clients whose balancer may pick members outside the cluster. */
  private awaitLuckyPicks(waiting: ReadonlySet<number>): void {
    const { recovery, retriesStartedUs: sinceUs } = this;
    const extraUs = RANDOM_BALANCER_LIMIT_FACTOR * recovery.limitUs;
    if (recovery.waitUntil(() => waiting.size === 0, extraUs))
      recovery.recordWait('a response to every client', { sinceUs, limitUs: recovery.limitUs + extraUs });
  }

  /** Judges the result of `serveEveryClient`: the writes, the end of a joint configuration, and the watches. */
  judgeService(unserved: ReadonlySet<number>): Violation | undefined {
    const clientViolation = this.judgeClients(unserved, 'write acknowledged');
    if (clientViolation !== undefined) return clientViolation;
    const atUs = this.parts.cluster.simulator.nowUs;
    const joint = this.recovery.requiredMembers().find(({ isJoint }) => isJoint);
    if (joint !== undefined) {
      const text = `${joint.name} is still in a joint configuration`;
      return { property: 'A Change Ends', atUs, member: joint.name, text };
    }
    // A watch on a member that was removed or is cut off gets no events. This is so in etcd, too.
    const owed = this.owedEventText();
    if (owed === undefined || !this.recovery.areOnlyRequiredUp()) return undefined;
    const text = `${owed} in ${(WATCH_LIMIT_FACTOR * this.recovery.limitUs) / 1e6} s`;
    return { property: 'Watch Reliable', atUs, member: '', text };
  }

  /** An event that some watch has yet to see, in words. */
  private owedEventText(): string | undefined {
    const { clients, cluster, faults } = this.parts;
    // A client that knows only one member cannot move its watch to another.
    const strandedClients = cluster.members.filter((member) => faults.hasLastingFault(member)).map(directClientName);
    for (const watch of clients.openWatches.keys()) {
      if (strandedClients.includes(watch.client)) continue;
      const event = owedEvent(watch, this.parts.history.log, this.lastRevision);
      if (event !== undefined) return `watch ${watch.name} of ${watch.client} has not seen ${describeEvent(event)}`;
    }
    return undefined;
  }
}
