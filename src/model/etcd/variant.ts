/*
 * The plug-in interface for trying out a change to Raft or etcd in the simulator. For example, a variant whose decisions are
 * `{ isCommitQuorum: (_member, { members, voters }) => members.length === voters.length }` commits only what all voters have
 * stored.
 */

import type { OptionDeclarations, OptionValues, Stream } from '../../engine/index.ts';

/**
 * A change to Raft or to an etcd member: some of its decisions, replaced. All members of a cluster run the same variant.
 *
 * Everything in this file is public, and stays compatible with later releases.
 */
export interface Variant<Declared extends OptionDeclarations = OptionDeclarations, Memory = unknown> {
  /** In kebab-case. */
  readonly name: string;
  readonly summary: string;
  readonly options?: Declared;
  /** If true, `etcdsim check` also demands that the variant keeps a working leader, as etcd does. Default: false. */
  readonly stableLeader?: boolean;
  /** Creates `member.memory` whenever a member's process starts. A crash loses it. */
  remember?(): Memory;
  /** Decisions that are left out stay as in etcd. */
  readonly decisions: VariantDecisions<VariantMember<OptionValues<Declared>, Memory>>;
}

/** The decisions that a variant may replace. Each gets the member that decides, and a question in which `etcd` is etcd's answer. */
export interface VariantDecisions<Member = VariantMember> {
  /** How long to wait for a leader. It is asked whenever etcd draws a timeout, and rounded to whole ticks. */
  electionTimeoutUs?(member: Member, question: Question<number>): number;
  /** Whether to campaign now that the timeout has passed or the leader hands over. After a timeout it is asked at every tick. */
  mayCampaign?(member: Member, question: Question<boolean> & { readonly isTransfer: boolean }): boolean;
  /** Whether to vote for a candidate, if the member's vote in that term is still free. etcd compares their logs. */
  grantsVote?(member: Member, question: VoteQuestion): boolean;
  /** The voter to transfer leadership to; undefined to keep it. A leader is asked at every tick, unless a transfer is in flight. */
  transfersTo?(member: Member, question: Question<undefined>): string | undefined;
  /** Whether the votes or pre-votes of these members win an election. */
  isElectionQuorum?(member: Member, question: QuorumQuestion): boolean;
  /** Whether an entry that these members have stored is committed. CheckQuorum requires the same quorum. */
  isCommitQuorum?(member: Member, question: QuorumQuestion): boolean;
  /**
   * Whether the leader commits now what a quorum has stored. While it *defers* its commits, it is asked again at every tick. It
   * remains the leader meanwhile, and goes on replicating.
   */
  mayCommit?(member: Member, question: CommitQuestion): boolean;
  /** Whether these members' heartbeat responses confirm a ReadIndex request. */
  isReadQuorum?(member: Member, question: QuorumQuestion): boolean;
  /** Whether the leader answers a ReadIndex request without a round of heartbeats. */
  holdsLease?(member: Member, question: LeaseQuestion): boolean;
  /** Whether the member serves a linearizable read from its own store at once, without ReadIndex. */
  readsLocally?(member: Member, question: Question<boolean>): boolean;
  /** Whether a follower or candidate holds its messages back until its entries, term and vote are on disk. */
  waitsForFsync?(member: Member, question: Question<boolean>): boolean;
  /** Whether the leader accepts a membership change that etcd would accept. */
  allowsMembershipChange?(member: Member, question: Question<boolean>): boolean;
  /** Decides nothing. It is called after the member has processed a Raft message, to update `member.memory`. */
  onMessage?(member: Member, message: { readonly type: string; readonly from: string; readonly term: number }): void;
}

export interface Question<Answer> {
  /** What etcd would decide. */
  readonly etcd: Answer;
}

export interface VoteQuestion extends Question<boolean> {
  readonly candidate: string;
  /** The term that the candidate asks for. */
  readonly term: number;
  /** The index and term of the candidate's last entry. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly isPreVote: boolean;
  /** Whether the leader has asked the candidate to take over. */
  readonly isTransfer: boolean;
}

export interface CommitQuestion extends Question<boolean> {
  /** The index that would become the commit index. Its entry is of the leader's term. */
  readonly index: number;
}

export interface LeaseQuestion extends Question<boolean> {
  /** The member that has received the read: the leader itself, or a follower or learner. */
  readonly from: string;
}

/** Every superset of a quorum must be a quorum too. In a joint configuration, the question is asked about each half. */
export interface QuorumQuestion extends Question<boolean> {
  /** The voters that agree. The deciding member is among them only if it agrees itself. */
  readonly members: readonly string[];
  readonly voters: readonly string[];
}

/** What a member knows at the moment of a decision. All times are on its own clock. */
export interface VariantMember<Options = Readonly<Record<string, unknown>>, Memory = unknown> {
  readonly name: string;
  readonly options: Options;
  readonly memory: Memory;
  readonly role: 'leader' | 'follower' | 'pre-candidate' | 'candidate';
  readonly term: number;
  readonly leader: string | undefined;
  /** The voters of its current configuration; in a joint one, the incoming voters. A removed leader is not among them. */
  readonly voters: readonly string[];
  /** Whether its configuration is joint. The outgoing voters then need a quorum too, but `voters` and `followers` omit them. */
  readonly isJoint: boolean;
  /** The index and term of its last entry. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** Time since its process started. This clock keeps running while the process is paused, and `clock-drift` changes its rate. */
  readonly clockUs: number;
  /** When it last heard from a leader, or led; 0 if it has done neither. */
  readonly leaderHeardUs: number;
  /** At a leader, the other voters; otherwise empty. */
  readonly followers: readonly FollowerView[];
  /** Whether it has told another member to take over in this term. That member may then be elected at any time. */
  readonly hasHandedOver: boolean;
  /** Its --heartbeat-interval and --election-timeout. */
  readonly heartbeatIntervalUs: number;
  readonly electionTimeoutUs: number;
  /** A random stream of this member. */
  stream(name: string): Stream;
}

export interface FollowerView {
  readonly name: string;
  /** The last entry that it is known to have stored. */
  readonly matchIndex: number;
  /** When the leader sent the newest heartbeat that this follower has answered in this term; undefined if there is none. */
  readonly ackedUs: number | undefined;
  /** The RTT of that heartbeat. */
  readonly rttUs: number | undefined;
}

/** Returns the variant unchanged, and tells TypeScript the types of its options and its memory. */
export function variant<const Declared extends OptionDeclarations, Memory = undefined>(
  of: Variant<Declared, Memory>,
): Variant<Declared, Memory> {
  return of;
}

export type DecisionName = keyof VariantDecisions;

/** What each decision returns. */
export const DECISIONS = {
  electionTimeoutUs: 'duration',
  mayCampaign: 'flag',
  grantsVote: 'flag',
  transfersTo: 'voter',
  isElectionQuorum: 'flag',
  isCommitQuorum: 'flag',
  mayCommit: 'flag',
  isReadQuorum: 'flag',
  holdsLease: 'flag',
  readsLocally: 'flag',
  waitsForFsync: 'flag',
  allowsMembershipChange: 'flag',
  onMessage: 'nothing',
} as const satisfies Readonly<Record<DecisionName, string>>;

export const DECISION_NAMES = Object.keys(DECISIONS) as readonly DecisionName[];

/** The name that stands for no variant. */
export const STOCK_ETCD = 'etcd';
