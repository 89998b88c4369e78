import type { RaftState } from '../raft/types.js';
import type { ProcessContext } from './context.js';
import type { ReadIndexLoop } from './read-index.js';
import { ETCD_RELEASES } from './release.js';

export interface LeadershipCheckParts extends Pick<ProcessContext, 'simulator' | 'config' | 'decisions'> {
  readonly raft: { readonly state: RaftState; readonly term: number };
  /** `tickedUs` is when the member's clock last ticked. */
  readonly driver: { readonly tickedUs: number };
  readonly reads: Pick<ReadIndexLoop, 'read'>;
}

/** After this many intervals without a tick, a leader confirms its leadership. */
const ACTIVE_INTERVALS = 3;

/**
 * Finds out whether a member that believes to lead still does.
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

  /** Calls `done` with whether the member leads, at once unless there is a reason to ask the others. */
  confirm(done: (leads: boolean) => void): void {
    if (!this.isDoubtful()) {
      done(true);
      return;
    }
    const { reads, raft } = this.parts;
    const { term } = raft;
    // Model: a leader that loses and regains leadership while it asks a quorum whether it still leads does not revoke
    // the leases that had expired before. etcd revokes them, although the new leadership has renewed them. This takes
    // two elections within a second or so.
    reads.read((error) => done(error === undefined && raft.state === 'StateLeader' && raft.term === term));
  }

  private isDoubtful(): boolean {
    const { simulator, config, decisions, driver } = this.parts;
    const { patch: newest, confirmsSince, confirmsIfStalledSince } = ETCD_RELEASES[config.version];
    const { patch = newest, raft } = config;
    if (patch < confirmsSince || !decisions.confirmsLeadership()) return false;
    const isActive = simulator.nowUs - driver.tickedUs < ACTIVE_INTERVALS * raft.heartbeatIntervalUs;
    return patch < confirmsIfStalledSince || !isActive;
  }
}
