/*
 * The bookkeeping per Raft node for writing a run as a *trace*: one line per event, which etcd-io/raft's TLA+ specification can
 * validate. tla-trace.ts updates these fields. It leaves out messages that the specification does not know, if they have no
 * effect.
 */

import type { RaftFacts } from '../../model/raft/events.ts';
import type { Message, RaftState } from '../../model/raft/types.ts';

/** What survives a crash according to etcd-io/raft's TLA+ specification: everything that the node knew at its last Ready. */
interface DurableState extends Pick<RaftFacts, 'term' | 'vote' | 'committed' | 'lastIndex' | 'lastTerm'> {
  readonly conf: readonly number[];
  /** Whether the log has since replaced the entry at `lastIndex`. */
  isOverwritten: boolean;
}

/** The state of one node, as far as the trace needs it. */
export class TracedNode {
  /** The node's Raft state (term, vote, role, log indexes) at its last event. */
  facts: RaftFacts;
  /** The voters according to the last change that it knows to be committed. */
  conf: readonly number[];
  durable: DurableState;
  /** Messages queued since its last Ready. */
  queuedMessages: Message[] = [];
  /** Lines that must wait until the write of the last Ready has ended. */
  heldLines: string[] | undefined;
  /** The line of the last Ready, the messages that it sends, and the state that it makes durable. */
  readyLine = '';
  readyMessages: Message[] = [];
  readyState: DurableState;
  /** The message that it is processing, and whether the trace leaves this message out. */
  stepping: Message | undefined;
  isLeftOut = false;
  /** The node's `fingerprint` and the number of lines before that message, to check that a left-out message has no effect. */
  fingerprintBefore = '';
  linesBefore = 0;
  /** The term of the message that the node's last line received, if that term is higher than the node's; otherwise 0. */
  raisedTerm = 0;
  /** Role and term in its last line. */
  role: Exclude<RaftState, 'StatePreCandidate'> = 'StateFollower';
  term: number;
  /** The log index of the configuration change that the specification's leader considers pending, or 0. */
  pendingChangeIndex = 0;
  /** The members that it has removed as the leader of this term. */
  readonly removed = new Set<number>();
  /** The last index that each member has acknowledged to this leader, as far as the trace shows. */
  readonly matches = new Map<number, number>();
  /** The commit index when the node started. Entries up to this index are applied a second time. */
  readonly replayEndIndex: number;

  constructor(facts: RaftFacts, conf: readonly number[]) {
    this.facts = facts;
    this.conf = conf;
    this.durable = durableState(facts, conf);
    this.readyState = this.durable;
    this.term = facts.term;
    this.replayEndIndex = facts.committed;
  }
}

export function durableState(facts: RaftFacts, conf: readonly number[]): DurableState {
  const { term, vote, committed, lastIndex, lastTerm } = facts;
  return { term, vote, committed, lastIndex, lastTerm, conf, isOverwritten: false };
}

/** The node's state as one string, which changes whenever the specification would notice a difference. */
export function fingerprint({ term, vote, committed, lastIndex, lastTerm, state }: RaftFacts): string {
  return [term, vote, committed, lastIndex, lastTerm, state].join(' ');
}
