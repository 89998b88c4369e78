import { violated } from '../../engine/index.ts';
import { zeroIsUnlimited } from './config.ts';
import { factsOf, type RaftFacts, type RaftStep, type RoleCause } from './events.ts';
import { MemberState } from './member-state.ts';
import { NO_ENTRIES, NO_MESSAGES, newMessage, withMessage } from './message.ts';
import { ReadOnly } from './read-only.ts';
import { etcdRules, type RaftRules } from './rules.ts';
import { type Message, NONE, type RaftConfig, type ReadState } from './types.ts';

/** The rules that a member follows, and the observer of its steps. */
export interface RaftHooks {
  /** The decisions of Raft, by default etcd's. Only plug-ins and deliberately seeded bugs replace them (see README.md here). */
  readonly rules?: RaftRules | undefined;
  readonly publish?: ((step: RaftFacts & RaftStep) => void) | undefined;
}

/**
 * One member's state with its outgoing messages, and the few operations that all parts of the state machine share.
 *
 * The behaviour lives in the modules beside this one: elections, replication, snapshots, reads, membership and transfer.
 * `step` and `tick` dispatch what arrives. Only these modules change the fields.
 */
export class Raft extends MemberState {
  readonly rules: RaftRules;
  /** Publishes a step, if anybody listens. Set after the start, so that steps of the start itself are not published. */
  publish: ((step: RaftStep) => void) | undefined = undefined;
  /** Why the member last campaigned, or last became a follower. */
  cause: RoleCause | undefined = undefined;

  /** Messages to send at once. Never addressed to this member. */
  messages: readonly Message[] = NO_MESSAGES;
  /** Messages to send once what they promise is stored. Some are addressed to this member. */
  messagesAfterAppend: readonly Message[] = NO_MESSAGES;
  readStates: ReadState[] = [];

  readonly maxUncommittedBytes: number;

  constructor(config: RaftConfig, rules: RaftRules = etcdRules) {
    super(config);
    this.rules = rules;
    this.maxUncommittedBytes = zeroIsUnlimited(config.maxUncommittedEntriesSize);
  }

  /** Passes each step from now on to `listener`, with the member's state at that moment. */
  publishTo(listener: RaftHooks['publish']): void {
    this.publish = listener && ((step) => listener({ ...factsOf(this), ...step }));
  }

  /** Queues a message that goes out at once. */
  send(message: Message): void {
    if (message.to === this.id) {
      violated('a member sends itself only what waits for storage', { ...this.facts(), type: message.type });
    }
    this.messages = withMessage(this.messages, message);
    this.publish?.({ kind: 'raft-queued', message, match: this.tracker.progress(message.to)?.match ?? 0 });
  }

  /** Queues a response that waits for storage. */
  sendAfterAppend(response: Message): void {
    if (this.rules.waitsForStorage(this, response) || response.to === this.id) {
      this.messagesAfterAppend = withMessage(this.messagesAfterAppend, response);
    } else {
      this.messages = withMessage(this.messages, response);
    }
    this.publish?.({ kind: 'raft-queued', message: response, match: this.tracker.progress(response.to)?.match ?? 0 });
  }

  /** Sends every peer the commit index, as far as the peer can have it, and asks it to confirm the waiting reads. */
  broadcastHeartbeat(): void {
    const context = this.readOnly.heartbeatContext();
    const { ids, peers } = this.tracker;
    for (let i = 0; i < ids.length; i++) {
      const to = ids[i]!;
      if (to === this.id) continue;
      const commit = this.rules.heartbeatCommit(this, peers[i]!);
      const heartbeat = newMessage('MsgHeartbeat', this.id, to, this.term, 0, 0, NO_ENTRIES, commit);
      heartbeat.context = context;
      this.send(heartbeat);
      peers[i]!.sentCommit = commit;
    }
  }

  /**
   * Begins a term or a role: forgets the leader, votes, progress and pending reads, and draws an election timeout.
   *
   * @param term the term to be in; the vote is kept if this is the current one
   */
  reset(term: number): void {
    if (this.term !== term) {
      this.term = term;
      this.vote = NONE;
    }
    this.lead = NONE;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.electionTimeout = this.config.drawElectionTimeout();
    this.leadTransferee = NONE;
    this.tracker.resetVotes();
    const last = this.log.lastIndex();
    const { ids, peers } = this.tracker;
    for (let i = 0; i < ids.length; i++) {
      peers[i]!.reset(last + 1);
      if (ids[i] === this.id) peers[i]!.match = last;
    }
    this.pendingConfIndex = 0;
    this.uncommittedBytes = 0;
    this.readOnly = new ReadOnly();
  }

  /** Commits what a quorum has stored, if it is of this term. True if the commit index advanced. etcd: raft.maybeCommit. */
  maybeCommit(): boolean {
    const index = this.rules.quorumIndex(this);
    const moves = index > this.log.committed && this.rules.mayCommit(this, index);
    if (moves) this.log.commitTo(index);
    this.publish?.({ kind: 'raft-commit-checked' });
    return moves;
  }
}
