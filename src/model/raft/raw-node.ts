import { InvariantError, invariant, violated } from '../../engine/index.ts';
import { confChangeBytes } from './confchange/conf-change.ts';
import { restore } from './confchange/restore.ts';
import { becomeFollower, hup, tick } from './elections.ts';
import { applyConfChange, changeContext, installMembership } from './membership.ts';
import { NO_ENTRIES, NO_MESSAGES, newMessage, withMessage } from './message.ts';
import { jointIds } from './quorum/joint.ts';
import { Raft, type RaftHooks } from './raft.ts';
import { appendNewEntry, broadcastAppend, normalEntry, propose } from './replication.ts';
import { step } from './step.ts';
import { addStorageMessages, entriesApplied, handleStored, type StoredWrite } from './storage-writes.ts';
import {
  type ConfChangeV2,
  type ConfState,
  type Entry,
  type HardState,
  hex,
  isLocal,
  isStorageThread,
  type MemberId,
  type Message,
  NONE,
  type RaftConfig,
  type RaftState,
  RESPONSES,
  type ReadState,
  type Ready,
  type SoftState,
  type StepError,
} from './types.ts';

const NO_READ_STATES: readonly ReadState[] = [];

const errorsThrownInRaft = new WeakSet<Error>();

/** Whether an error has come out of a call to a RawNode. This lets the checker tell a bug in Raft from its own bugs. */
export function isThrownInRaft(error: unknown): error is Error {
  return errorsThrownInRaft.has(error as Error);
}

function markedAsThrownInRaft(error: unknown): unknown {
  if (error instanceof Error) errorsThrownInRaft.add(error);
  return error;
}

/**
 * One member's raft. It takes ticks, messages and proposals, and returns what to store, send and apply.
 *
 * Synchronous storage writes: `ready()`, store entries, hard state and snapshot, send the messages, apply the committed
 * entries, `advance()`. Asynchronous: `ready()` only; its MsgStorageAppend and MsgStorageApply say what to do and carry
 * the responses to deliver once it is done. A Ready's arrays never change afterwards. etcd: raft.RawNode.
 *
 * Misuse throws an InvariantError with the member, its term and index.
 */
export class RawNode {
  /** The state machine. Checkers and tests may read it, but not change it. */
  readonly raft: Raft;

  // What the last Ready reported.
  private previousSoftState: SoftState;
  private previousHardState: HardState;

  /** Whether a Ready waits for advance() (synchronous storage writes only). */
  private isAwaitingAdvance = false;
  /** What advance() then acknowledges. */
  private readonly awaited: Acknowledgement = {
    term: 0,
    index: 0,
    logTerm: 0,
    snapshot: undefined,
    ownResponses: NO_MESSAGES,
    applied: NO_ENTRIES,
  };

  constructor(config: RaftConfig, hooks: RaftHooks = {}) {
    try {
      this.raft = startRaft(config, hooks);
    } catch (error) {
      throw markedAsThrownInRaft(error);
    }
    const { lead, state, term, vote, log } = this.raft;
    this.previousSoftState = { lead, raftState: state };
    this.previousHardState = { term, vote, commit: log.committed };
    config.storage.attach?.(this);
  }

  get id(): MemberId {
    return this.raft.id;
  }

  get term(): number {
    return this.raft.term;
  }

  get vote(): MemberId {
    return this.raft.vote;
  }

  get lead(): MemberId {
    return this.raft.lead;
  }

  get state(): RaftState {
    return this.raft.state;
  }

  get commitIndex(): number {
    return this.raft.log.committed;
  }

  get appliedIndex(): number {
    return this.raft.log.applied;
  }

  get lastIndex(): number {
    return this.raft.log.lastIndex();
  }

  tick(): void {
    try {
      tick(this.raft);
    } catch (error) {
      throw this.withFacts(error);
    }
  }

  campaign(): void {
    const campaign = this.raft.config.preVote ? 'pre-election' : 'election';
    try {
      hup(this.raft, campaign, { kind: 'requested' });
    } catch (error) {
      throw this.withFacts(error);
    }
  }

  propose(data: unknown, dataBytes: number): StepError {
    const { raft } = this;
    try {
      const leads = raft.state === 'StateLeader' && raft.leadTransferee === NONE;
      if (!leads || raft.tracker.progress(raft.id) === undefined) {
        return propose(raft, raft.id, [normalEntry(0, 0, data, dataBytes)]);
      }
      // The usual case. It avoids an entry that would only be copied once its term and index are known.
      if (!appendNewEntry(raft, data, dataBytes)) return 'raft proposal dropped';
      broadcastAppend(raft);
      return undefined;
    } catch (error) {
      throw this.withFacts(error);
    }
  }

  /** @param options.v1 proposes a change of the first version, which has exactly one operation */
  proposeConfChange(change: ConfChangeV2, { v1 = false } = {}): StepError {
    const { raft } = this;
    invariant(!v1 || change.changes.length === 1, 'a v1 configuration change has exactly one operation', raft.facts());
    const type = v1 ? 'EntryConfChange' : 'EntryConfChangeV2';
    const entry = { ...normalEntry(0, 0, undefined, confChangeBytes(change, v1)), type, confChange: change } as const;
    try {
      return propose(raft, raft.id, [entry]);
    } catch (error) {
      throw markedAsThrownInRaft(error);
    }
  }

  applyConfChange(change: ConfChangeV2): ConfState {
    try {
      return applyConfChange(this.raft, change);
    } catch (error) {
      throw this.withFacts(error);
    }
  }

  step(message: Message): StepError {
    const { raft } = this;
    const { type, from } = message;
    try {
      if (!isStorageThread(from)) {
        if (isLocal(type)) violated('a local message came from outside', { ...raft.facts(), type, from });
        if (raft.tracker.progress(from) === undefined && RESPONSES.has(type)) {
          return 'raft: cannot step as peer not found';
        }
      }
      return step(raft, message);
    } catch (error) {
      throw this.withFacts(error);
    }
  }

  hasReady(): boolean {
    const { raft, previousSoftState } = this;
    const { log } = raft;
    try {
      return (
        raft.messages.length > 0 ||
        raft.messagesAfterAppend.length > 0 ||
        log.unstable.hasNextEntries ||
        log.hasNextCommitted(raft.rules.mayApplyUnstable(raft)) ||
        raft.readStates.length > 0 ||
        this.hardStateChanged() ||
        raft.lead !== previousSoftState.lead ||
        raft.state !== previousSoftState.raftState ||
        log.unstable.nextSnapshot !== undefined
      );
    } catch (error) {
      throw markedAsThrownInRaft(error);
    }
  }

  ready(): Ready {
    try {
      return this.takeReady();
    } catch (error) {
      throw this.withFacts(error);
    }
  }

  private takeReady(): Ready {
    const { raft } = this;
    const { log } = raft;
    const { unstable } = log;
    if (this.isAwaitingAdvance) violated('ready() came twice without advance()', raft.facts());

    const allowUnstable = raft.rules.mayApplyUnstable(raft);
    const entries = unstable.hasNextEntries ? unstable.nextEntries() : NO_ENTRIES;
    const committedEntries = log.nextCommitted(allowUnstable);
    const snapshot = unstable.nextSnapshot;
    const softState = this.takeSoftState();
    const mustSync =
      entries.length > 0 || raft.vote !== this.previousHardState.vote || raft.term !== this.previousHardState.term;
    const hardState = this.takeHardState();
    const readStates = raft.readStates.length > 0 ? raft.readStates : NO_READ_STATES;
    if (readStates.length > 0) raft.readStates = [];

    if (raft.config.asyncStorageWrites) {
      addStorageMessages(raft, { entries, hardState, snapshot, committedEntries });
    } else {
      this.isAwaitingAdvance = true;
      this.awaited.snapshot = snapshot;
      this.awaited.applied = committedEntries;
      takeAcknowledgement(raft, this.awaited);
    }
    const { messages } = raft;
    raft.messages = NO_MESSAGES;
    unstable.acceptInProgress();
    if (committedEntries.length > 0) log.acceptApplying(committedEntries, allowUnstable);
    raft.publish?.({ kind: 'raft-readied' });
    return { softState, hardState, readStates, entries, snapshot, committedEntries, messages, mustSync };
  }

  /** Must be called when the work of the last Ready is done (synchronous storage writes only). */
  advance(): void {
    const { raft, awaited } = this;
    try {
      if (raft.config.asyncStorageWrites) violated('advance() belongs to synchronous storage writes', raft.facts());
      if (!this.isAwaitingAdvance) violated('advance() came without ready()', raft.facts());
      this.isAwaitingAdvance = false;
      // In this order: own votes and acknowledgements, what is stored, what is applied.
      const { ownResponses } = awaited;
      for (let i = 0; i < ownResponses.length; i++) step(raft, ownResponses[i]!);
      handleStored(raft, awaited);
      entriesApplied(raft, awaited.applied);
    } catch (error) {
      throw this.withFacts(error);
    }
  }

  readIndex(context: unknown): void {
    const request = newMessage('MsgReadIndex', this.raft.id, this.raft.id, 0);
    request.context = context;
    this.stepLocal(request);
  }

  transferLeader(to: MemberId): void {
    this.stepLocal(newMessage('MsgTransferLeader', to, this.raft.id, 0));
  }

  forgetLeader(): void {
    this.stepLocal(newMessage('MsgForgetLeader', this.raft.id, this.raft.id, 0));
  }

  reportUnreachable(id: MemberId): void {
    this.stepLocal(newMessage('MsgUnreachable', id, this.raft.id, 0));
  }

  reportSnapshot(id: MemberId, status: 'finish' | 'failure'): void {
    const report = newMessage('MsgSnapStatus', id, this.raft.id, 0);
    report.reject = status === 'failure';
    this.stepLocal(report);
  }

  private stepLocal(message: Message): void {
    try {
      step(this.raft, message);
    } catch (error) {
      throw markedAsThrownInRaft(error);
    }
  }

  /** Adds this member's id, term and index to an invariant's error, unless it has them. */
  private withFacts(error: unknown): unknown {
    if (!(error instanceof InvariantError) || error.facts['member'] !== undefined) return markedAsThrownInRaft(error);
    const enriched = new InvariantError(error.reason, { ...this.raft.facts(), ...error.facts });
    if (error.stack !== undefined) enriched.stack = error.stack.replace(error.message, enriched.message);
    return enriched;
  }

  private hardStateChanged(): boolean {
    const { raft, previousHardState } = this;
    return (
      raft.log.committed !== previousHardState.commit ||
      raft.term !== previousHardState.term ||
      raft.vote !== previousHardState.vote
    );
  }

  private takeSoftState(): SoftState | undefined {
    const { lead, state } = this.raft;
    if (lead === this.previousSoftState.lead && state === this.previousSoftState.raftState) return undefined;
    this.previousSoftState = { lead, raftState: state };
    return this.previousSoftState;
  }

  private takeHardState(): HardState | undefined {
    if (!this.hardStateChanged()) return undefined;
    const { term, vote, log } = this.raft;
    this.previousHardState = { term, vote, commit: log.committed };
    return this.previousHardState;
  }
}

/** What `advance` reports to the state machine once a Ready's work is done. */
interface Acknowledgement extends Mutable<StoredWrite> {
  /** Responses of the node to itself. */
  ownResponses: readonly Message[];
  applied: readonly Entry[];
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };

/** Releases the responses that wait for storage, and notes in `awaited` the node's own responses and its last unstable entry. */
function takeAcknowledgement(raft: Raft, awaited: Acknowledgement): void {
  const { entries } = raft.log.unstable;
  awaited.ownResponses = raft.messagesAfterAppend.length === 0 ? NO_MESSAGES : releaseResponses(raft);
  awaited.term = raft.term;
  awaited.index = entries.length === 0 ? 0 : entries.end - 1;
  awaited.logTerm = entries.length === 0 ? 0 : entries.at(entries.end - 1).term;
}

/** Moves the responses that wait for storage to the outgoing messages, except those to the node itself, which it returns. */
function releaseResponses(raft: Raft): readonly Message[] {
  const responses = raft.messagesAfterAppend;
  raft.messagesAfterAppend = NO_MESSAGES;
  let own = NO_MESSAGES;
  for (let i = 0; i < responses.length; i++) {
    const response = responses[i]!;
    if (response.to === raft.id) own = withMessage(own, response);
    else raft.messages = withMessage(raft.messages, response);
  }
  return own;
}

/**
 * Starts a member as a follower without a leader. Configuration, term, vote and commit index come from storage.
 *
 * @throws InvariantError if the settings or the stored state are inconsistent
 */
function startRaft(config: RaftConfig, hooks: RaftHooks): Raft {
  const raft = new Raft(config, hooks.rules);
  const { log } = raft;
  const { hardState, confState } = config.storage.initialState();
  installMembership(raft, restore(confState, changeContext(raft)));

  if (hardState.term !== 0 || hardState.vote !== NONE || hardState.commit !== 0) {
    invariant(
      hardState.commit >= log.committed && hardState.commit <= log.lastIndex(),
      'the stored commit index is out of the log',
      { ...raft.facts(), commit: hardState.commit, first: log.firstIndex() },
    );
    log.committed = hardState.commit;
    raft.term = hardState.term;
    raft.vote = hardState.vote;
  }
  if (config.applied > 0) log.appliedTo(config.applied, 0);
  becomeFollower(raft, raft.term, NONE);
  config.logger?.(
    'INFO',
    `newRaft ${hex(raft.id)} [peers: [${jointIds(raft.tracker.configuration.voters).map(hex).join(',')}], term: ${raft.term}, commit: ${log.committed}, applied: ${log.applied}, lastindex: ${log.lastIndex()}, lastterm: ${log.lastTerm()}]`,
  );
  raft.publishTo(hooks.publish);
  raft.publish?.({ kind: 'raft-started', voters: raft.tracker.configuration.voters.incoming });
  return raft;
}
