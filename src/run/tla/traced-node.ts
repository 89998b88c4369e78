import type { RaftFacts } from '../../model/raft/events.js';
import type { Message, RaftState } from '../../model/raft/types.js';

/** What survives a crash according to etcd-io/raft's TLA+ specification: everything that the node knew at its last Ready. */
interface DurableState extends Pick<RaftFacts, 'term' | 'vote' | 'committed' | 'lastIndex' | 'lastTerm'> {
  readonly conf: readonly number[];
  /** Whether the log has since replaced the entry at `lastIndex`. */
  isOverwritten: boolean;
}

/** The state of one node, as far as the trace needs it. */
export class TracedNode {
  /** The facts of its last event. */
  facts: RaftFacts;
  /** The voters according to the last change that it knows to be committed. */
  conf: readonly number[];
  durable: DurableState;
  /** Messages queued since its last Ready. */
  pending: Message[] = [];
  /** Lines that must wait until the write of the last Ready has ended. */
  held: string[] | undefined;
  /** The line of the last Ready, the messages that it sends, and the state that it makes durable. */
  ready = '';
  leaving: Message[] = [];
  readyState: DurableState;
  /** The message that it is processing, and whether the trace leaves this message out. */
  stepping: Message | undefined;
  isLeftOut = false;
  /** Its `fingerprint` and the number of lines before that message, to check that one that is left out has no effect. */
  before = '';
  linesBefore = 0;
  /** The new term, if its last line received a message that raises the term. */
  raisedTo = 0;
  /** Role and term in its last line. */
  role: Exclude<RaftState, 'StatePreCandidate'> = 'StateFollower';
  term: number;
  /** The index of the change that the specification's leader considers pending, or 0. */
  pendingChange = 0;
  /** The members that it has removed as the leader of this term. */
  readonly removed = new Set<number>();
  /** The last index that each member has acknowledged to this leader, as far as the trace shows. */
  readonly matches = new Map<number, number>();
  /** The entries that were committed when it started are applied again. */
  readonly replaysTo: number;

  constructor(facts: RaftFacts, conf: readonly number[]) {
    this.facts = facts;
    this.conf = conf;
    this.durable = durableState(facts, conf);
    this.readyState = this.durable;
    this.term = facts.term;
    this.replaysTo = facts.committed;
  }
}

export function durableState(facts: RaftFacts, conf: readonly number[]): DurableState {
  const { term, vote, committed, lastIndex, lastTerm } = facts;
  return { term, vote, committed, lastIndex, lastTerm, conf, isOverwritten: false };
}

/** Changes whenever the specification would notice a difference. */
export function fingerprint({ term, vote, committed, lastIndex, lastTerm, state }: RaftFacts): string {
  return [term, vote, committed, lastIndex, lastTerm, state].join(' ');
}
