/*
 * Follows Raft's SoftState: updates etcd's leadership metrics, and publishes each change of role with its cause.
 * `publish.roles` is undefined if no observer of the run subscribes to those events.
 */

import type { RoleCause } from '../raft/events.ts';
import { type MemberId, NONE, type RaftState, type SoftState } from '../raft/types.ts';
import type { ProcessContext } from './context.ts';
import type { ChangeCause, RoleChange } from './events.ts';

export interface LeadershipParts extends Pick<ProcessContext, 'simulator' | 'metrics' | 'config' | 'publish'> {
  readonly raft: { readonly term: number; readonly state: RaftState; readonly cause: RoleCause | undefined };
  /** `leaderHeardUs` is when the last message from a leader was processed. */
  readonly driver: { readonly leaderHeardUs: number };
  readonly nameOf: (id: MemberId) => string;
}

/** This member's role, and who leads, according to the last Ready that changed them. */
export class Leadership {
  /** NONE while no leader is known. */
  lead: MemberId = NONE;
  private state: RaftState = 'StateFollower';
  /** The last leader that this member followed, to be named as the cause of an election timeout. */
  private lastLeader: string | undefined = undefined;
  /** The cause of the last published campaign. It is compared by identity, so that each campaign is published once. */
  private campaignCause: RoleCause | undefined = undefined;
  /** The last term in which this member led; 0 if it never did. */
  private ledTerm = 0;
  /** When the last heartbeat left for each peer, since the last change of leadership. */
  private readonly heartbeatsUs = new Map<MemberId, number>();
  private readonly parts: LeadershipParts;

  constructor(parts: LeadershipParts) {
    this.parts = parts;
  }

  /** Whether this member leads. */
  get leads(): boolean {
    return this.state === 'StateLeader';
  }

  /** @returns whether a new leader is known now */
  update(soft: SoftState): boolean {
    const { metrics, publish } = this.parts;
    if (publish.roles !== undefined) this.publishChanges(soft, publish.roles);
    const isNew = soft.lead !== NONE && soft.lead !== this.lead;
    this.lead = soft.lead;
    this.state = soft.raftState;
    this.heartbeatsUs.clear();
    metrics.hasLeader.value = soft.lead === NONE ? 0 : 1;
    metrics.isLeader.value = this.leads ? 1 : 0;
    if (isNew) metrics.leaderChanges.add();
    return isNew;
  }

  /** Call it whenever Raft has processed something: a candidate's next campaign does not show in the SoftState. */
  turned(): void {
    const { raft, publish } = this.parts;
    if (publish.roles === undefined || !isCampaigning(this.state) || raft.state !== this.state) return;
    this.publishCampaign(publish.roles);
  }

  /** Counts a heartbeat as failed if it leaves more than two intervals after the one before, as etcd does. */
  heartbeatSent(to: MemberId): void {
    const { simulator, metrics, config } = this.parts;
    const sinceUs = simulator.nowUs - (this.heartbeatsUs.get(to) ?? simulator.nowUs);
    this.heartbeatsUs.set(to, simulator.nowUs);
    if (sinceUs > 2 * config.raft.heartbeatIntervalUs) metrics.heartbeatSendFailures.add();
  }

  private publishChanges({ lead, raftState }: SoftState, publish: (change: RoleChange) => void): void {
    const { raft, nameOf } = this.parts;
    const { term } = raft;
    if (raftState === 'StateLeader') {
      if (this.ledTerm !== term) publish({ kind: 'became-leader', term });
      this.ledTerm = term;
    } else if (this.leads) {
      publish({ kind: 'stepped-down', term, cause: this.cause() });
    }
    if (isCampaigning(raftState)) this.publishCampaign(publish);
    if (lead === this.lead) return;
    const leader = lead === NONE ? undefined : nameOf(lead);
    // A member that led before has not followed anybody since.
    this.lastLeader = raftState === 'StateLeader' ? undefined : (leader ?? this.lastLeader);
    publish({ kind: 'leader-changed', term, leader });
  }

  private publishCampaign(publish: (change: RoleChange) => void): void {
    const { term, state, cause } = this.parts.raft;
    if (cause === this.campaignCause) return;
    this.campaignCause = cause;
    publish({ kind: 'campaigned', term, preVote: state === 'StatePreCandidate', cause: this.cause() });
  }

  private cause(): ChangeCause {
    const { raft, simulator, nameOf, driver } = this.parts;
    const { cause } = raft;
    switch (cause?.kind) {
      case 'election-timeout':
        return { kind: 'leader-silent', leader: this.lastLeader, silentUs: simulator.nowUs - driver.leaderHeardUs };
      case 'leader-transfer':
        return { kind: 'leader-transfer', from: nameOf(cause.from) };
      case 'higher-term':
        return { kind: 'higher-term', from: nameOf(cause.from), message: cause.message };
      case 'requested':
      case 'pre-vote-won':
      case 'no-quorum':
      case 'removed':
        return cause;
      default:
        return { kind: 'unknown' };
    }
  }
}

function isCampaigning(state: RaftState): boolean {
  return state === 'StateCandidate' || state === 'StatePreCandidate';
}
