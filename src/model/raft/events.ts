import type { MemberState } from './member-state.ts';
import type { Entry, MemberId, Message, MessageType, RaftState } from './types.ts';

/** Why a member campaigns, or became a follower. */
export type RoleCause =
  /** Its election timeout passed without a message from a leader. */
  | { readonly kind: 'election-timeout' }
  | { readonly kind: 'leader-transfer'; readonly from: MemberId }
  /** Its operator asked it to campaign. */
  | { readonly kind: 'requested' }
  | { readonly kind: 'pre-vote-won' }
  | { readonly kind: 'higher-term'; readonly from: MemberId; readonly message: MessageType }
  /** It was the leader, but no majority answered within an election timeout. */
  | { readonly kind: 'no-quorum' }
  | { readonly kind: 'removed' }
  | { readonly kind: 'election-lost' };

/** What a member knew at the moment of an event. */
export interface RaftFacts {
  readonly id: MemberId;
  readonly term: number;
  readonly vote: MemberId;
  readonly state: RaftState;
  readonly lead: MemberId;
  readonly committed: number;
  readonly applied: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** The steps of the state machine, published at the same moments as in etcd-io/raft's own trace. etcd: state_trace.go. */
export type RaftStep =
  /** The member has started, with the state that its storage held. */
  | { readonly kind: 'raft-started'; readonly voters: readonly MemberId[] }
  /** The member has a new role or term. A new leader's empty entry has not been appended yet. */
  | { readonly kind: 'raft-became' }
  /** A leader is about to append this entry. */
  | { readonly kind: 'raft-appending'; readonly entry: Entry }
  /** A follower replaced the entries from this index on with the leader's. */
  | { readonly kind: 'raft-overwrote'; readonly fromIndex: number }
  /** A leader has checked how far it may commit. */
  | { readonly kind: 'raft-commit-checked' }
  /** The voters are about to change; `change` is the newest committed configuration change in the member's log. */
  | { readonly kind: 'raft-configuring'; readonly voters: readonly MemberId[]; readonly change: Entry | undefined }
  /** A message was queued; `match` is the last index that its receiver is known to have. */
  | { readonly kind: 'raft-queued'; readonly message: Message; readonly match: number }
  /** A message is about to be processed. `leaseHeld` marks a vote request that is ignored because of a leader's lease. */
  | { readonly kind: 'raft-stepping'; readonly message: Message; readonly leaseHeld: boolean }
  | { readonly kind: 'raft-stepped' }
  /** A Ready was handed out. */
  | { readonly kind: 'raft-readied' }
  /** The contents of the last Ready are on disk. */
  | { readonly kind: 'raft-stored' };

export function factsOf({ id, term, vote, state, lead, log }: MemberState): RaftFacts {
  const { committed, applied } = log;
  return { id, term, vote, state, lead, committed, applied, lastIndex: log.lastIndex(), lastTerm: log.lastTerm() };
}
