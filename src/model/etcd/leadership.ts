import type { RoleCause } from '../raft/events.js';
import { type MemberId, NONE, type RaftState, type SoftState } from '../raft/types.js';
import type { ProcessContext } from './context.js';
import type { ChangeCause, RoleChange } from './events.js';

export interface LeadershipParts extends Pick<ProcessContext, 'simulator' | 'metrics' | 'config' | 'publish'> {
  readonly raft: { readonly term: number; readonly state: RaftState; readonly cause: RoleCause | undefined };
  readonly driver: { readonly leaderHeardUs: number };
  readonly nameOf: (id: MemberId) => string;
}

/** This member's role, and who leads, according to the last Ready that changed them. */
export class Leadership {
  /** NONE while no leader is known. */
  lead: MemberId = NONE;
  private state: RaftState = 'StateFollower';
  private lastLeader: string | undefined = undefined;
  /** The cause of the last campaign that was published. */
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

  /** @returns whether another leader than before is known now */
  update(soft: SoftState): boolean {
    const { metrics, publish } = this.parts;
    if (publish.roles !== undefined) this.tell(soft, publish.roles);
    const isNew = soft.lead !== NONE && soft.lead !== this.lead;
    this.lead = soft.lead;
    this.state = soft.raftState;
    this.heartbeatsUs.clear();
    metrics.hasLeader.value = soft.lead === NONE ? 0 : 1;
    metrics.isLeader.value = this.leads ? 1 : 0;
    if (isNew) metrics.leaderChanges.add();
    return isNew;
  }

  /** Raft has done something. A candidate may have begun another campaign, which changes neither its role nor its leader. */
  turned(): void {
    const { raft, publish } = this.parts;
    if (publish.roles === undefined || !isCampaigning(this.state) || raft.state !== this.state) return;
    this.tellCampaign(publish.roles);
  }

  /** Counts a heartbeat as failed if it leaves more than two intervals after the one before, as etcd does. */
  heartbeatSent(to: MemberId): void {
    const { simulator, metrics, config } = this.parts;
    const sinceUs = simulator.nowUs - (this.heartbeatsUs.get(to) ?? simulator.nowUs);
    this.heartbeatsUs.set(to, simulator.nowUs);
    if (sinceUs > 2 * config.raft.heartbeatIntervalUs) metrics.heartbeatSendFailures.add();
  }

  private tell({ lead, raftState }: SoftState, publish: (change: RoleChange) => void): void {
    const { raft, nameOf } = this.parts;
    const { term } = raft;
    if (raftState === 'StateLeader') {
      if (this.ledTerm !== term) publish({ kind: 'became-leader', term });
      this.ledTerm = term;
    } else if (this.leads) {
      publish({ kind: 'stepped-down', term, cause: this.cause() });
    }
    if (isCampaigning(raftState)) this.tellCampaign(publish);
    if (lead === this.lead) return;
    const leader = lead === NONE ? undefined : nameOf(lead);
    // A member that led before has not followed anybody since.
    this.lastLeader = raftState === 'StateLeader' ? undefined : (leader ?? this.lastLeader);
    publish({ kind: 'leader-changed', term, leader });
  }

  private tellCampaign(publish: (change: RoleChange) => void): void {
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
