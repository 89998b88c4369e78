/*
 * Lease expiry on the leader, including how etcd comes to revoke healthy leases: a leader that wakes from a pause (SIGSTOP)
 * finds its leases expired, although its successor has renewed them. etcd first asks a quorum whether the member still leads,
 * but skips that check if Raft has ticked recently. What happens therefore depends on two races (`WAKING`).
 */

import type { ProcessContext } from './context.ts';
import type { LeadershipCheck } from './leadership-check.ts';
import type { Command, Proposals } from './proposals.ts';
import type { Lessor } from './storage/index.ts';

/** How often etcd's lessor looks for expired leases, and its server for leases to revoke. Source: lease/lessor.go (runLoop). */
const CHECK_INTERVAL_US = 500_000;
const COMMAND_BYTES = 10;

/**
 * When a paused leader wakes, its lessor races with the first tick, and its revocations with the messages of its successor.
 * Source: measurements/clientv3/.
 *
 * Model: when a leader resumes after a pause, lease expiry races with Raft's first tick and with messages from the new leader. The
 * outcomes are drawn with fixed probabilities, which were calibrated on a two-core machine. On other machines, healthy leases may
 * be revoked more or less often.
 */
const WAKING = {
  /** How often the tick comes first, so that the member does not check whether it still leads. */
  tickFirstRatio: 0.6,
  /** How often Raft processes its waiting messages before the whole first batch of revocations is proposed. */
  overtakenRatio: 0.4,
  /** How much later the rest of that batch is then proposed. */
  overtakenUs: 20_000,
} as const;

export interface LeaseKeeperParts
  extends Pick<ProcessContext, 'simulator' | 'program' | 'metrics' | 'config' | 'decisions' | 'publish'> {
  readonly lessor: Lessor;
  readonly leadershipCheck: Pick<LeadershipCheck, 'confirm' | 'trustsTicks' | 'isMisledByTick'>;
  readonly proposals: Pick<Proposals, 'propose'>;
}

/**
 * While its member leads, revokes expired leases and, if that is switched on, writes checkpoints of long ones.
 *
 * Source: etcd server lease/lessor.go (runLoop), etcdserver/server.go (revokeExpiredLeases).
 */
export class LeaseKeeper {
  private readonly parts: LeaseKeeperParts;
  private readonly onTimer = (): void => this.parts.program.run(0, this.onCheck, this.parts.program.paused);
  private readonly onCheck = (wasPaused: boolean): void => this.check(wasPaused);

  constructor(parts: LeaseKeeperParts) {
    this.parts = parts;
  }

  start(): void {
    this.parts.simulator.schedule(CHECK_INTERVAL_US, this.onTimer, undefined);
  }

  /** Clears the checkpoint of a lease that is being renewed, and calls `done` when that proposal has ended. */
  clearCheckpoint(leaseId: number, done: () => void): void {
    this.propose({ kind: 'lease-checkpoint', leaseId, remainingTtlSec: 0 }, done);
  }

  private check(wasPaused: boolean): void {
    const { lessor, simulator } = this.parts;
    const expired = lessor.expiredLeases(simulator.nowUs);
    if (expired.length > 0) this.revokeIfLeading(expired, wasPaused);
    for (const due of lessor.dueCheckpoints(simulator.nowUs)) {
      this.propose({ kind: 'lease-checkpoint', ...due }, () => {});
    }
    simulator.schedule(CHECK_INTERVAL_US, this.onTimer, undefined);
  }

  private revokeIfLeading(expired: readonly number[], wasPaused: boolean): void {
    const { simulator, config, leadershipCheck, publish } = this.parts;
    // After a pause, draw the outcome of both races. The member is *misled* if a tick makes it skip the leadership check.
    const raceDraws = wasPaused ? simulator.streams.stream(`etcd/${config.name}/waking`) : undefined;
    const hasTicked = raceDraws && raceDraws.uniform() < WAKING.tickFirstRatio;
    const isMisled = wasPaused ? hasTicked && leadershipCheck.trustsTicks : leadershipCheck.isMisledByTick;
    const isOvertaken = raceDraws !== undefined && raceDraws.uniform() < WAKING.overtakenRatio;
    const firstBatchSize = Math.min(expired.length, this.parts.decisions.limits.pendingRevokes);
    const immediateCount = isOvertaken ? raceDraws.below(firstBatchSize) : firstBatchSize;
    const askedUs = simulator.nowUs;
    leadershipCheck.confirm((leads) => {
      if (!leads) return;
      if (isMisled) publish.steps?.({ kind: 'leases-expired-in-pause', leaseIds: expired });
      // A member that has waited for a quorum has processed its messages, so they cannot overtake any revocation.
      this.revoke(expired, simulator.nowUs > askedUs ? firstBatchSize : immediateCount);
    }, hasTicked);
  }

  /**
   * Proposes the revocations, with at most `pendingRevokes` in flight. If the member no longer leads when it proposes one, Raft
   * forwards the revocation to the new leader, which does not check it.
   *
   * Model: expired leases are revoked in the order of their expiry. Real etcd proposes them concurrently, so the oldest may come late
   * in its batch. That is probably why simulated leases on a slow disk outlive their TTL by a few commits less than real ones.
   *
   * @param immediateCount how many of the first batch are proposed without delay
   */
  private revoke(expired: readonly number[], immediateCount: number): void {
    const { simulator, program, metrics } = this.parts;
    const propose = (leaseId: number): void => {
      metrics.leasesExpired.add();
      this.propose({ kind: 'lease-revoke', leaseId }, next);
    };
    let begun = 0;
    const next = (): void => {
      if (begun < expired.length) program.run(0, propose, expired[begun++]!);
    };
    for (let i = 0; i < Math.min(expired.length, this.parts.decisions.limits.pendingRevokes); i++) {
      if (i < immediateCount) next();
      else simulator.schedule(WAKING.overtakenUs, next, undefined);
    }
  }

  private propose(command: Command, done: () => void): void {
    this.parts.proposals.propose(command, COMMAND_BYTES, Number.POSITIVE_INFINITY, done);
  }
}
