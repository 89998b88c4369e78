import type { RaftState } from '../raft/types.ts';
import type { ProcessContext } from './context.ts';
import type { ReadIndexLoop } from './read-index.ts';
import { ETCD_RELEASES, patchOf } from './release.ts';

export interface LeadershipCheckParts extends Pick<ProcessContext, 'simulator' | 'config' | 'decisions'> {
  readonly raft: { readonly state: RaftState; readonly term: number };
  /** `tickedUs` is when the member's clock last ticked. */
  readonly driver: { readonly tickedUs: number };
  readonly reads: Pick<ReadIndexLoop, 'read'>;
}

/** After this many intervals without a tick, a leader confirms its leadership. */
const ACTIVE_INTERVALS = 3;

/**
 * Checks, before a member revokes or renews leases, that it is still the leader.
 *
 * A leader that was paused, or whose disk stalled, may have been replaced without knowing it. Its leases have then expired
 * on this member only.
 *
 * Source: etcd etcdserver/server.go (ensureLeadership, isActive).
 */
export class LeadershipCheck {
  private readonly parts: LeadershipCheckParts;

  constructor(parts: LeadershipCheckParts) {
    this.parts = parts;
  }

  /** Whether this release takes a recent tick for proof that the member still leads. */
  get trustsTicks(): boolean {
    const { config, decisions } = this.parts;
    return patchOf(config) >= ETCD_RELEASES[config.version].confirmsIfStalledSince && decisions.confirmsLeadership();
  }

  /** Whether a recent tick hides that raft has stepped down. The lessor learns that only once the current write has ended. */
  get isMisledByTick(): boolean {
    return this.trustsTicks && this.hasTicked() && this.parts.raft.state !== 'StateLeader';
  }

  /** Calls `done` with whether the member still leads: after a ReadIndex round, or at once with true if etcd skips the check. */
  confirm(done: (leads: boolean) => void, hasTicked = this.hasTicked()): void {
    if (!this.mustAskQuorum(hasTicked)) {
      done(true);
      return;
    }
    const { reads, raft } = this.parts;
    const { term } = raft;
    // Model: before a leader revokes expired leases, it may ask a quorum to confirm its leadership. If it loses and regains
    // leadership during that check, the simulated leader does not revoke the leases. etcd does revoke them, even though they were
    // renewed when it became leader again. This can happen only if there are two elections within about a second.
    reads.read((error) => done(error === undefined && raft.state === 'StateLeader' && raft.term === term));
  }

  private hasTicked(): boolean {
    const { simulator, config, driver } = this.parts;
    return simulator.nowUs - driver.tickedUs < ACTIVE_INTERVALS * config.raft.heartbeatIntervalUs;
  }

  /** Whether to ask a quorum. Old patch releases never ask, later ones always, and the newest only without a recent tick. */
  private mustAskQuorum(hasTicked: boolean): boolean {
    const { config, decisions } = this.parts;
    if (patchOf(config) < ETCD_RELEASES[config.version].confirmsSince || !decisions.confirmsLeadership()) return false;
    return !(hasTicked && this.trustsTicks);
  }
}
