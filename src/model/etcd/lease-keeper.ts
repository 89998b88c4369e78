import type { ProcessContext } from './context.js';
import type { LeadershipCheck } from './leadership-check.js';
import type { Command, Proposals } from './proposals.js';
import type { Lessor } from './storage/index.js';

/** How often etcd's lessor looks for expired leases, and its server for leases to revoke. Source: lease/lessor.go (runLoop). */
const CHECK_US = 500_000;
const COMMAND_BYTES = 10;

/**
 * When a paused leader wakes, its lessor races with the first tick, and its revocations with the messages of its successor.
 * Source: measurements/clientv3/.
 *
 * Model: the races in a leader that wakes from a pause are drawn with fixed odds, calibrated on two cores. On other machines, healthy
 * leases may be revoked more or less often.
 */
const WAKING = {
  /** How often the tick comes first, so that the member does not check whether it still leads. */
  tickFirstRatio: 0.6,
  /** How often raft reads its messages before all of the first revocations are proposed. */
  overtakenRatio: 0.4,
  /** How much later the overtaken ones are proposed. */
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
    this.parts.simulator.schedule(CHECK_US, this.onTimer, undefined);
  }

  /** Takes back the checkpoint of a lease that is being renewed, and calls `done` once that is applied. */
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
    simulator.schedule(CHECK_US, this.onTimer, undefined);
  }

  private revokeIfLeading(expired: readonly number[], wasPaused: boolean): void {
    const { simulator, config, leadershipCheck, publish } = this.parts;
    const race = wasPaused ? simulator.streams.stream(`etcd/${config.name}/waking`) : undefined;
    const hasTicked = race && race.uniform() < WAKING.tickFirstRatio;
    const isMisled = wasPaused ? hasTicked && leadershipCheck.trustsTicks : leadershipCheck.isMisledByTick;
    const isOvertaken = race !== undefined && race.uniform() < WAKING.overtakenRatio;
    const first = Math.min(expired.length, this.parts.decisions.limits.pendingRevokes);
    const prompt = isOvertaken ? race.below(first) : first;
    const askedUs = simulator.nowUs;
    leadershipCheck.confirm((leads) => {
      if (!leads) return;
      if (isMisled) publish.steps?.({ kind: 'leases-expired-in-pause', leaseIds: expired });
      // A member that has waited for a quorum has read its messages.
      this.revoke(expired, simulator.nowUs > askedUs ? first : prompt);
    }, hasTicked);
  }

  /**
   * When a revocation gets its turn, the member may no longer lead. It then goes to the new leader, which does not check it.
   *
   * @param prompt how many are proposed at once
   */
  private revoke(expired: readonly number[], prompt: number): void {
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
      if (i < prompt) next();
      else simulator.schedule(WAKING.overtakenUs, next, undefined);
    }
  }

  private propose(command: Command, done: () => void): void {
    this.parts.proposals.propose(command, COMMAND_BYTES, Number.POSITIVE_INFINITY, done);
  }
}
