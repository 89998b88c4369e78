/*
 * A RawNode of the real etcd-io/raft behind the driver's interface (raft-node.ts). With `--safety-only`, run-once.ts has the driver
 * start one for each member in place of the port, so that the invariants judge the library's own answers.
 *
 * Each call goes to the Go program (library-run.ts), and the status is what the program has said after the last one. The only other
 * source is the storage, which belongs to the driver: the log is what is stored, overlaid by what the library has not stored yet.
 */

import type { WalWrite } from '../../../model/etcd/unsynced-writes.js';
import type { RoleCause } from '../../../model/raft/events.js';
import type { MemoryStorage } from '../../../model/raft/memory-storage.js';
import type { Configuration } from '../../../model/raft/tracker/configuration.js';
import type { ConfChangeV2, ConfState, Entry, MemberId, Message, RaftState, Ready } from '../../../model/raft/types.js';
import type { RaftLibrary } from './comparison/compare.js';
import { type ArgumentOf, type CallName, contentOf } from './comparison/protocol.js';
import { LibraryRun, type LibraryState, type SentMessage } from './library-run.js';
import type { NodeStart, PeerProgress, RaftNode, ReadContext, StartRaftNode } from './raft-node.js';

/** Begins a run that the library drives, and returns the options for that run. A program serves one run at a time. */
export function drivenBy(library: RaftLibrary): { readonly startRaft: StartRaftNode; readonly isOtherRaft: boolean } {
  const run = new LibraryRun(library);
  return { startRaft: (start) => new LibraryNode(start, run), isOtherRaft: library.isOtherRaft };
}

class LibraryNode implements RaftNode {
  readonly id: MemberId;
  readonly name: string;
  cause: RoleCause | undefined = undefined;
  private readonly run: LibraryRun;
  private readonly storage: MemoryStorage;
  private readonly drawElectionTimeout: () => number;
  private now: LibraryState;
  /** The library's own draw would differ from one run to the next, so each tick brings this one. */
  private electionTimeout: number;

  constructor({ config, storage, process }: NodeStart, run: LibraryRun) {
    this.id = config.id;
    this.name = process.config.name;
    this.run = run;
    this.storage = storage;
    this.drawElectionTimeout = config.drawElectionTimeout;
    this.now = run.call(this, 'NewRawNode', { stored: contentOf(storage), config }).state;
    this.electionTimeout = this.drawElectionTimeout();
  }

  get state(): RaftState {
    return this.now.raftState;
  }

  get term(): number {
    return this.now.term;
  }

  get vote(): MemberId {
    return this.now.vote;
  }

  get lead(): MemberId {
    return this.now.lead;
  }

  get leadTransferee(): MemberId {
    return this.now.leadTransferee;
  }

  get commitIndex(): number {
    return this.now.commit;
  }

  get appliedIndex(): number {
    return this.now.applied;
  }

  get firstIndex(): number {
    const { snapshot } = this.now;
    return snapshot === undefined ? this.storage.firstIndex() : snapshot.index + 1;
  }

  get lastIndex(): number {
    const { entries, snapshot } = this.now;
    return entries.at(-1)?.index ?? snapshot?.index ?? this.storage.lastIndex();
  }

  get hasUnstableEntries(): boolean {
    return this.now.entries.length > 0;
  }

  get hasPendingSnapshot(): boolean {
    return this.now.snapshot !== undefined;
  }

  get configuration(): Configuration {
    const { voters, votersOutgoing, learners, learnersNext, autoLeave } = this.now.confState;
    return { voters: { incoming: voters, outgoing: votersOutgoing }, learners, learnersNext, autoLeave };
  }

  progress(id: MemberId): PeerProgress | undefined {
    return this.now.progress[this.now.progressIds.indexOf(id)];
  }

  termAt(index: number): number {
    const { entries, snapshot } = this.now;
    const [first] = entries;
    if (first !== undefined && index >= first.index) return entries[index - first.index]?.term ?? 0;
    if (snapshot !== undefined) return index === snapshot.index ? snapshot.term : 0;
    const stored = this.storage.term(index);
    return typeof stored === 'number' ? stored : 0;
  }

  unstableEntries(): readonly Entry[] {
    return this.now.entries;
  }

  tick(): void {
    const wasLeader = this.state === 'StateLeader';
    this.call('Tick', this.electionTimeout);
    if (wasLeader && this.state !== 'StateLeader') this.cause = { kind: 'no-quorum' };
  }

  campaign(): void {
    this.call('Campaign', undefined);
  }

  propose(data: number): void {
    this.call('Propose', data);
  }

  proposeConfChange(change: ConfChangeV2): void {
    this.call('ProposeConfChange', change);
  }

  applyConfChange(change: ConfChangeV2): ConfState {
    const wasLeader = this.state === 'StateLeader';
    const confState = this.call('ApplyConfChange', change) as ConfState;
    if (wasLeader && this.state !== 'StateLeader') this.cause = { kind: 'removed' };
    return confState;
  }

  receive(message: Message): void {
    const { type, from, position, snapshot } = message as SentMessage;
    const termBefore = this.term;
    this.call('Deliver', { position, snapshot });
    if (this.term === termBefore) return;
    if (this.state === 'StateFollower') this.cause = { kind: 'higher-term', from, message: type };
    else if (type === 'MsgTimeoutNow') this.cause = { kind: 'leader-transfer', from };
  }

  stepLocal(message: Message): void {
    this.receive(message);
  }

  hasReady(): boolean {
    return this.now.hasReady;
  }

  ready(): Ready {
    return this.run.readyFrom(this.call('Ready', undefined), this);
  }

  advance(): void {
    this.call('Advance', undefined);
  }

  readIndex(context: ReadContext): void {
    this.run.readBegan(context);
    this.call('ReadIndex', context);
  }

  transferLeader(to: MemberId): void {
    this.call('TransferLeader', to);
  }

  forgetLeader(): void {
    this.call('ForgetLeader', undefined);
  }

  reportUnreachable(id: MemberId): void {
    this.call('ReportUnreachable', id);
  }

  reportSnapshot(id: MemberId, outcome: 'finish' | 'failure'): void {
    this.call('ReportSnapshot', { id, hasFailed: outcome === 'failure' });
  }

  stored(write: WalWrite): void {
    this.call('Store', write);
  }

  compacted(index: number, confState: ConfState): void {
    this.call('Compact', { index, confState });
  }

  /** Makes a call, and takes over the new status. @returns the call's result */
  private call<Name extends CallName>(name: Name, argument: ArgumentOf<Name>): unknown {
    const before = this.now;
    const { result, state: after } = this.run.call(this, name, argument);
    this.now = after;
    if (after.term === before.term && after.raftState === before.raftState) return result;

    // The library does not say why a role has changed. The callers of this method know the other causes.
    const hasWonPreVote = before.raftState === 'StatePreCandidate' && after.raftState === 'StateCandidate';
    this.cause = hasWonPreVote ? { kind: 'pre-vote-won' } : undefined;
    // etcd: raft.reset draws a timeout for each new term or role, except for a pre-candidate.
    if (after.raftState !== 'StatePreCandidate') this.electionTimeout = this.drawElectionTimeout();
    return result;
  }
}
