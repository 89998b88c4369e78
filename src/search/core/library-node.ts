/*
 * A proxy for one RawNode of the real etcd-io/raft (the *library*), which runs in a Go child process. With `check
 * --safety-only`, the test harness uses it in place of our TypeScript port of Raft, so that the invariants check the library
 * itself.
 *
 * Each call goes to the Go program (library-run.ts), and the getters return the status that it reported after the last call.
 * The harness owns the storage, so the log is read from there, overlaid with the library's unstable entries and snapshot.
 */

import type { WalWrite } from '../../model/etcd/unsynced-writes.ts';
import type { RoleCause } from '../../model/raft/events.ts';
import type { MemoryStorage } from '../../model/raft/memory-storage.ts';
import type { Configuration } from '../../model/raft/tracker/configuration.ts';
import type { ConfChangeV2, ConfState, Entry, MemberId, Message, RaftState, Ready } from '../../model/raft/types.ts';
import type { RaftLibrary } from './comparison/compare.ts';
import { type ArgumentOf, type CallName, contentOf } from './comparison/protocol.ts';
import { LibraryRun, type LibraryState, type SentMessage } from './library-run.ts';
import type { NodeStart, PeerProgress, RaftNode, ReadContext, StartRaftNode } from './raft-node.ts';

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
  private status: LibraryState;
  /** Sent with each tick, to replace the library's own random timeout, which would not be reproducible. */
  private electionTimeout: number;

  constructor({ config, storage, process }: NodeStart, run: LibraryRun) {
    this.id = config.id;
    this.name = process.config.name;
    this.run = run;
    this.storage = storage;
    this.drawElectionTimeout = config.drawElectionTimeout;
    this.status = run.call(this, 'NewRawNode', { stored: contentOf(storage), config }).state;
    this.electionTimeout = this.drawElectionTimeout();
  }

  get state(): RaftState {
    return this.status.raftState;
  }

  get term(): number {
    return this.status.term;
  }

  get vote(): MemberId {
    return this.status.vote;
  }

  get lead(): MemberId {
    return this.status.lead;
  }

  get leadTransferee(): MemberId {
    return this.status.leadTransferee;
  }

  get commitIndex(): number {
    return this.status.commit;
  }

  get appliedIndex(): number {
    return this.status.applied;
  }

  get firstIndex(): number {
    const { snapshot } = this.status;
    return snapshot === undefined ? this.storage.firstIndex() : snapshot.index + 1;
  }

  get lastIndex(): number {
    const { entries, snapshot } = this.status;
    return entries.at(-1)?.index ?? snapshot?.index ?? this.storage.lastIndex();
  }

  get hasUnstableEntries(): boolean {
    return this.status.entries.length > 0;
  }

  get hasPendingSnapshot(): boolean {
    return this.status.snapshot !== undefined;
  }

  get configuration(): Configuration {
    const { voters, votersOutgoing, learners, learnersNext, autoLeave } = this.status.confState;
    return { voters: { incoming: voters, outgoing: votersOutgoing }, learners, learnersNext, autoLeave };
  }

  progress(id: MemberId): PeerProgress | undefined {
    return this.status.progress[this.status.progressIds.indexOf(id)];
  }

  termAt(index: number): number {
    const { entries, snapshot } = this.status;
    const [first] = entries;
    if (first !== undefined && index >= first.index) return entries[index - first.index]?.term ?? 0;
    if (snapshot !== undefined) return index === snapshot.index ? snapshot.term : 0;
    const stored = this.storage.term(index);
    return typeof stored === 'number' ? stored : 0;
  }

  unstableEntries(): readonly Entry[] {
    return this.status.entries;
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
    return this.status.hasReady;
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
    const before = this.status;
    const { result, state: after } = this.run.call(this, name, argument);
    this.status = after;
    if (after.term === before.term && after.raftState === before.raftState) return result;

    // The library does not say why a role has changed. The callers of this method know the other causes.
    const hasWonPreVote = before.raftState === 'StatePreCandidate' && after.raftState === 'StateCandidate';
    this.cause = hasWonPreVote ? { kind: 'pre-vote-won' } : undefined;
    // etcd: raft.reset draws a timeout for each new term or role, except for a pre-candidate.
    if (after.raftState !== 'StatePreCandidate') this.electionTimeout = this.drawElectionTimeout();
    return result;
  }
}
