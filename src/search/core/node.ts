/*
 * One member in a run of the *Raft core*, in which `etcdsim check` tests Raft without the rest of etcd. It is the smallest
 * application that can run Raft: a WAL and a state machine, either of which can stall. After each call to Raft, the node
 * *settles*: it handles Readies, writes and applies until only stalled work is left.
 *
 * With synchronous writes, a Ready is one task that is written, applied and then advanced. With asynchronous writes, each
 * MsgStorageAppend and MsgStorageApply is a task of its own, and carries the responses to deliver when it is done.
 *
 * A *precaution* is a workaround for a known bug in etcd-io/raft (precautions.ts). `decisions` are the hooks through which a
 * built-in bug or a *variant*, a user's plug-in, changes etcd's behaviour. Times in ms count the steps of
 * the run.
 */

import type { Streams } from '../../engine/index.ts';
import {
  etcdDecisions,
  type MemberDecisions,
  type MemberOverrides,
  ROLE_OF_STATE,
  ticksOf,
} from '../../model/etcd/decisions.ts';
import { recordsOf, UnsyncedWrites, type WalWrite } from '../../model/etcd/unsynced-writes.ts';
import { defaultRaftConfig } from '../../model/raft/config.ts';
import { BOOTSTRAP_TERM, MemoryStorage } from '../../model/raft/memory-storage.ts';
import { NO_ENTRIES, NO_MESSAGES } from '../../model/raft/message.ts';
import { isVoter } from '../../model/raft/quorum/joint.ts';
import {
  type ConfChangeV2,
  type ConfState,
  type Entry,
  type MemberId,
  type Message,
  NONE,
  type ReadState,
  type Ready,
  type Snapshot,
} from '../../model/raft/types.ts';
import { APPLICATION } from '../steering/traits.ts';
import { changesAfter, storingCommitFirst } from '../torn-writes.ts';
import type { PrecautionName } from './precautions.ts';
import type { NodeStart, RaftNode, StartRaftNode } from './raft-node.ts';
import { ReadLedger } from './read-ledger.ts';
import { type CoreObserver, CoreReporter } from './reporter.ts';
import type { CoreSettings } from './schedule.ts';
import { raftConfigOf } from './settings.ts';

/** The nominal length of a tick. It is needed because variants read clocks, and give election timeouts as a duration. */
export const TICK_US = 100_000;

/** What a node needs of its cluster. */
export interface NodeEnv extends CoreObserver {
  readonly settings: CoreSettings;
  readonly overrides: MemberOverrides | undefined;
  readonly streams: Streams;
  readonly startRaft: StartRaftNode;
  takesPrecaution(precaution: PrecautionName): boolean;
  electionTimeout(id: MemberId): number;
  send(from: CoreNode, message: Message): void;
  applied(node: CoreNode, entry: Entry): void;
  readConfirmed(node: CoreNode, read: ReadState): void;
  /** A membership change may have become durable. @param uncommitted the indexes of all changes after the durable commit index */
  changeStored(node: CoreNode, commit: number, uncommitted: readonly number[]): void;
  /** Called for each Ready, so that an endless series can be stopped. */
  countReady(): void;
  /** A variant has read a clock. */
  timeRead(): void;
}

/** Work for the disk or the state machine, and what follows from it. */
interface Task extends WalWrite {
  readonly mustSync: boolean;
  readonly committed: readonly Entry[];
  readonly responses: readonly Message[];
}

export class CoreNode {
  readonly id: MemberId;
  readonly name: string;
  isDiskStalled = false;
  isApplyStalled = false;
  /** With asynchronous writes: whether the disk's responses to this member wait, while those to its peers go out. */
  areAcksStalled = false;
  appliedIndex = 0;
  /** The time since the process started, as a variant reads it. The cluster advances it. */
  clockUs = 0;
  /** When this member proposed its latest applied write, and when it began its latest confirmed read. */
  lastWriteMs = 0;
  lastReadMs = 0;
  /** The term in which Raft may have given up leaving its present joint configuration. It tries again only after another entry. */
  leaveDroppedInTerm = 0;
  // Set by `start`.
  reads!: ReadLedger;
  raw!: RaftNode;
  decisions!: MemberDecisions;
  confState!: ConfState;
  private reporter!: CoreReporter;
  private wal!: UnsyncedWrites;
  private readonly env: NodeEnv;
  private storage = new MemoryStorage();
  private appliedTerm = 0;
  /** The term in which it last applied a membership change as a voter, without StepDownOnRemoval. */
  private changedInTerm = 0;
  private syncedCommit = 0;
  private appliedBeforeRestart = 0;
  private writes: Task[] = [];
  private applies: Task[] = [];
  private acks: Message[] = [];
  /** With synchronous writes: whether a Ready is being handled. */
  private awaitsAdvance = false;

  constructor(id: MemberId, initial: Snapshot, env: NodeEnv) {
    this.id = id;
    this.name = env.names[id - 1]!;
    this.env = env;
    this.storage.applySnapshot(initial);
    this.storage.setHardState({ term: BOOTSTRAP_TERM, vote: NONE, commit: initial.index });
  }

  get role(): (typeof ROLE_OF_STATE)[keyof typeof ROLE_OF_STATE] {
    return ROLE_OF_STATE[this.raw.state];
  }

  get term(): number {
    return this.raw.term;
  }

  get commitIndex(): number {
    return this.raw.commitIndex;
  }

  /** Whether it still leads after it has applied its own removal or demotion, as it does with etcd's settings. */
  get isRemovedLeader(): boolean {
    return this.role === 'leader' && this.term === this.changedInTerm && !this.isVoter;
  }

  /** The number of WAL records in the pending writes. A power loss may keep any prefix of them. */
  get pendingRecords(): number {
    return this.writes.flatMap(recordsOf).length;
  }

  /** A bit mask of the member's state outside Raft, with which the search recognises rare states. */
  get applicationTraits(): number {
    let traits = 0;
    if (this.isDiskStalled) traits |= APPLICATION.stalledDisk;
    if (this.areAcksStalled) traits |= APPLICATION.stalledAcks;
    if (this.isApplyStalled) traits |= APPLICATION.stalledApply;
    if (this.appliedIndex <= this.appliedBeforeRestart) traits |= APPLICATION.replaying;
    return traits;
  }

  private get isVoter(): boolean {
    return isVoter(this.raw.configuration.voters, this.id);
  }

  /** Starts Raft and the state machine from what is stored. */
  start(isRestart: boolean): void {
    const { env, id, name, storage } = this;
    const { rules, decisions = etcdDecisions } = env.overrides?.() ?? {};
    const snapshot = storage.snapshot();
    this.restore(snapshot);
    this.clockUs = 0;
    const config = defaultRaftConfig(id, storage, {
      ...raftConfigOf({ stepDownOnRemoval: decisions.heedsRemoval(), ...env.settings }),
      applied: snapshot.index,
      drawElectionTimeout: () => ticksOf(decisions.electionTimeoutUs(env.electionTimeout(id) * TICK_US), TICK_US),
    });
    this.raw = env.startRaft({ config, storage, rules, decisions, process: this.asProcess() });
    this.decisions = decisions;
    this.reporter = new CoreReporter(env, this.raw, config);
    this.reads = new ReadLedger();
    const precaution = env.takesPrecaution('store-commit-first') && {
      tornRecordsToKeep: storingCommitFirst(decisions),
    };
    this.wal = new UnsyncedWrites(storage, { ...decisions, ...precaution });
    this.wal.onDurable = (write) => this.reporter.stored(write);

    // The invariants learn the state from which the member starts.
    const { term, commitIndex, appliedIndex } = this;
    env.publish({ kind: 'started', atUs: env.nowUs, member: name, isRestart, term, commitIndex, appliedIndex });
    if (!isRestart) this.reporter.stored({ snapshot, hardState: undefined, entries: NO_ENTRIES });
    this.reporter.configured(snapshot.index, snapshot.confState);
  }

  /**
   * A power loss drops an unsynced commit index and the pending writes, unless it keeps the first `keptRecords` of those writes. After
   * a plain crash, the first pending write is stored. No responses are sent in either case.
   */
  restart({ losesPower, keptRecords = 0 }: { readonly losesPower: boolean; readonly keptRecords?: number }): void {
    const { env, writes } = this;
    if (!losesPower && writes.length > 0) this.store(writes[0]!);
    if (keptRecords > 0) this.tearWrites(keptRecords);
    else this.storage = this.wal.crash();
    const { hardState } = this.storage.initialState();
    const commit = Math.max(losesPower ? this.syncedCommit : hardState.commit, this.storage.snapshot().index);
    this.storage.setHardState({ term: hardState.term, vote: hardState.vote, commit });
    this.writes = [];
    this.applies = [];
    this.acks = [];
    this.awaitsAdvance = false;
    this.appliedBeforeRestart = this.appliedIndex;
    env.publish({ kind: 'crashed', atUs: env.nowUs, member: this.name });
    this.start(true);
  }

  /** Does all the work that is not stalled. Call it after any use of `raw`. */
  settle(): void {
    for (;;) {
      this.reporter.publishChanges();
      if (!this.awaitsAdvance && this.raw.hasReady()) this.handleReady(this.raw.ready());
      else if (this.acks.length > 0 && !this.areAcksStalled) this.deliverAcks();
      else if (this.writes.length > 0 && !this.isDiskStalled) this.writeNext();
      else if (this.applies.length > 0 && !this.isApplyStalled) this.applyNext();
      else return;
    }
  }

  writeNext(): void {
    const task = this.writes.shift();
    if (task === undefined) return;
    this.store(task);
    this.afterWrite(task);
  }

  deliverAcks(): void {
    this.send(this.acks.splice(0));
  }

  applyNext(): void {
    const task = this.applies.shift();
    if (task === undefined) return;
    for (const entry of task.committed) this.apply(entry);
    // Raft now proposes to leave an automatic joint configuration, but drops all proposals during a transfer.
    if (this.raw.leadTransferee !== NONE) this.leaveDroppedInTerm = this.term;
    if (this.awaitsAdvance) this.advance();
    else this.send(task.responses);
  }

  compact(): void {
    const { storage, appliedIndex: index, confState } = this;
    if (index <= storage.snapshot().index || index > this.raw.appliedIndex || this.writes.length > 0) return;
    storage.createSnapshot(index, { confState });
    storage.compact(index);
    this.raw.compacted(index, confState);
  }

  /** What a variant sees of this member, in the terms of a complete member's process. */
  private asProcess(): NodeStart['process'] {
    const { env } = this;
    const electionTimeoutUs = env.settings.electionTicks * TICK_US;
    return {
      applier: this,
      config: { name: this.name, raft: { heartbeatIntervalUs: TICK_US, electionTimeoutUs, electionTimer: 'ticks' } },
      addresses: env.names.map((name, i) => ({ id: (i + 1) as MemberId, name })),
      streams: env.streams,
      clockUs: () => this.clockUs,
      timeRead: () => env.timeRead(),
      announce: (kind) => env.publish({ kind, atUs: env.nowUs, member: this.name }),
    };
  }

  private handleReady(ready: Ready): void {
    const { env } = this;
    env.countReady();
    for (const read of ready.readStates) env.readConfirmed(this, read);
    if (env.settings.asyncWrites) {
      this.handleAsyncMessages(ready.messages);
      return;
    }
    const { snapshot, hardState, entries, mustSync, committedEntries: committed, messages } = ready;
    // etcd: a leader sends in parallel with its write.
    const sendsFirst = this.raw.state === 'StateLeader' || !this.decisions.answersAfterSaved();
    if (sendsFirst) this.send(messages);
    const task = { snapshot, hardState, entries, mustSync, committed, responses: sendsFirst ? NO_MESSAGES : messages };
    this.awaitsAdvance = true;
    if (snapshot === undefined && hardState === undefined && entries.length === 0) this.afterWrite(task);
    else this.writes.push(task);
  }

  private handleAsyncMessages(messages: readonly Message[]): void {
    let voteRequests = NO_MESSAGES;
    for (const message of messages) {
      const { type, term, vote, commit, snapshot, entries } = message;
      if (type === 'MsgStorageAppend') {
        const hardState = term === 0 ? undefined : { term, vote, commit };
        const responses = voteRequests.length === 0 ? message.responses : [...message.responses, ...voteRequests];
        this.writes.push({
          snapshot,
          hardState,
          entries,
          mustSync: responses.length > 0,
          committed: NO_ENTRIES,
          responses,
        });
      } else if (type === 'MsgStorageApply') {
        const { responses } = message;
        this.applies.push({
          snapshot,
          hardState: undefined,
          entries: NO_ENTRIES,
          mustSync: false,
          committed: entries,
          responses,
        });
      } else if (type === 'MsgVote' && this.env.takesPrecaution('store-term-first'))
        voteRequests = [...voteRequests, message];
      else this.dispatch(message);
    }
  }

  private store(task: Task): void {
    const { wal } = this;
    wal.add(task);
    if (task.mustSync) wal.synced();
    wal.complete(task);
    this.raw.stored(task);
    if (task.mustSync || task.snapshot !== undefined) this.synced(task.entries);
  }

  private tearWrites(keptRecords: number): void {
    const { wal, writes } = this;
    for (const write of writes) wal.add(write);
    this.storage = wal.crash(() => keptRecords);
    this.synced(writes.flatMap(({ entries }) => entries));
  }

  /** Called after a write of `entries` has made the whole storage durable. */
  private synced(entries: readonly Entry[]): void {
    const { commit } = this.storage.initialState().hardState;
    this.syncedCommit = commit;
    if (entries.some(({ confChange }) => confChange !== undefined))
      this.env.changeStored(this, commit, changesAfter(this.storage, commit));
  }

  private afterWrite(task: Task): void {
    const { snapshot } = task;
    if (snapshot !== undefined) {
      this.restore(snapshot);
      this.env.publish({ kind: 'snapshot-applied', atUs: this.env.nowUs, member: this.name, index: snapshot.index });
      this.reporter.configured(snapshot.index, snapshot.confState);
    }
    for (const response of task.responses) {
      if (this.areAcksStalled && response.to === this.id) this.acks.push(response);
      else this.dispatch(response);
    }
    if (task.committed.length > 0) this.applies.push(task);
    else if (this.awaitsAdvance) this.advance();
  }

  private advance(): void {
    this.awaitsAdvance = false;
    this.raw.advance();
  }

  private send(messages: readonly Message[]): void {
    for (let i = 0; i < messages.length; i++) this.dispatch(messages[i]!);
  }

  private dispatch(message: Message): void {
    if (message.type === 'MsgHeartbeat') this.decisions.heartbeatSent(message);
    if (message.to === this.id) this.raw.stepLocal(message);
    else this.env.send(this, message.type === 'MsgSnap' ? this.withCurrentState(message) : message);
  }

  /** Replaces the stored snapshot in a MsgSnap with the state machine's current state, as etcd does. */
  private withCurrentState(message: Message): Message {
    if (!this.env.takesPrecaution('send-current-snapshot')) return message;
    const { appliedIndex: index, appliedTerm: term, confState } = this;
    if (message.snapshot === undefined || index <= message.snapshot.index) return message;
    return { ...message, snapshot: { index, term, confState, data: undefined, dataBytes: 0 } };
  }

  private restore({ index, term, confState }: Snapshot): void {
    this.appliedIndex = index;
    this.appliedTerm = term;
    this.confState = confState;
  }

  private apply(entry: Entry): void {
    const { index, term, confChange } = entry;
    const { env } = this;
    const firstIndex = env.takesPrecaution('skip-overtaken-entries') ? this.raw.firstIndex : this.storage.firstIndex();
    if (index < firstIndex) return;
    this.appliedIndex = index;
    this.appliedTerm = term;
    env.applied(this, entry);
    if (
      confChange === undefined ||
      (env.takesPrecaution('keep-one-voter') && !keepsAnyVoter(confChange, this.confState))
    )
      return;
    if (this.isVoter && env.settings.stepDownOnRemoval === false) this.changedInTerm = this.term;
    this.confState = this.raw.applyConfChange(confChange);
    this.leaveDroppedInTerm = 0;
    this.reads.countAnswers(this.raw, env.nowUs / 1000);
    // The change may have committed entries, or ended this member's leadership.
    this.reporter.publishChanges();
    this.reporter.configured(index, this.confState);
  }
}

function keepsAnyVoter({ changes }: ConfChangeV2, { voters }: ConfState): boolean {
  const left = new Set(voters);
  for (const { type, nodeId } of changes) {
    if (type === 'ConfChangeAddNode') left.add(nodeId);
    else left.delete(nodeId);
  }
  return left.size > 0;
}
