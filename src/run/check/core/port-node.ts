/*
 * Our port of etcd-io/raft (model/raft) behind the driver's interface (raft-node.ts). run.ts has the driver start one for each member.
 *
 * This is the only file of the driver that looks into the port, and the place where variants and mutants get to decide.
 * With a `CallLog`, each call is also recorded, so that it can be repeated on the Go library.
 */

import type { MemberDecisions } from '../../../model/etcd/decisions.js';
import type { WalWrite } from '../../../model/etcd/unsynced-writes.js';
import type { RoleCause } from '../../../model/raft/events.js';
import type { Raft } from '../../../model/raft/raft.js';
import { RawNode } from '../../../model/raft/raw-node.js';
import type { Configuration } from '../../../model/raft/tracker/configuration.js';
import type { ConfChangeV2, ConfState, Entry, MemberId, Message, RaftState, Ready } from '../../../model/raft/types.js';
import type { CallLog } from './comparison/call-log.js';
import { type NodeStart, type PeerProgress, PROPOSAL_BYTES, type RaftNode, type ReadContext } from './raft-node.js';

export class PortNode implements RaftNode {
  readonly id: MemberId;
  private readonly raw: RawNode;
  private readonly raft: Raft;
  private readonly decisions: MemberDecisions;
  private readonly callLog: CallLog | undefined;

  constructor({ config, storage, rules, decisions, process }: NodeStart, callLog: CallLog | undefined) {
    this.id = config.id;
    this.raw = callLog?.startNode(config, storage) ?? new RawNode(config, { rules });
    this.raft = this.raw.raft;
    this.decisions = decisions;
    this.callLog = callLog;
    decisions.started({ raw: this.raw, ...process });
  }

  get state(): RaftState {
    return this.raft.state;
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

  get leadTransferee(): MemberId {
    return this.raft.leadTransferee;
  }

  get commitIndex(): number {
    return this.raft.log.committed;
  }

  get appliedIndex(): number {
    return this.raft.log.applied;
  }

  get firstIndex(): number {
    return this.raft.log.firstIndex();
  }

  get lastIndex(): number {
    return this.raft.log.lastIndex();
  }

  get hasPendingSnapshot(): boolean {
    return this.raft.log.unstable.snapshot !== undefined;
  }

  get configuration(): Configuration {
    return this.raft.tracker.configuration;
  }

  get cause(): RoleCause | undefined {
    return this.raft.cause;
  }

  progress(id: MemberId): PeerProgress | undefined {
    return this.raft.state === 'StateLeader' ? this.raft.tracker.progress(id) : undefined;
  }

  termAt(index: number): number {
    return this.raft.log.termOrZero(index);
  }

  unstableEntries(): readonly Entry[] {
    const { entries } = this.raft.log.unstable;
    return entries.slice(entries.offset, entries.end, Number.POSITIVE_INFINITY);
  }

  tick(): void {
    this.raw.tick();
    this.decisions.ticked(this.raw);
  }

  campaign(): void {
    const { raft } = this;
    if (raft.state !== 'StateLeader' && raft.rules.mayCampaign(raft, false)) this.raw.campaign();
  }

  propose(data: number): void {
    this.raw.propose(data, PROPOSAL_BYTES);
  }

  proposeConfChange(change: ConfChangeV2): void {
    this.raw.proposeConfChange(change);
  }

  applyConfChange(change: ConfChangeV2): ConfState {
    return this.raw.applyConfChange(change);
  }

  receive(message: Message): void {
    this.decisions.step(this.raw, message);
  }

  stepLocal(message: Message): void {
    this.raw.step(message);
  }

  hasReady(): boolean {
    return this.raw.hasReady();
  }

  ready(): Ready {
    return this.raw.ready();
  }

  advance(): void {
    this.raw.advance();
  }

  readIndex(context: ReadContext): void {
    this.raw.readIndex(context);
  }

  transferLeader(to: MemberId): void {
    this.raw.transferLeader(to);
  }

  forgetLeader(): void {
    this.raw.forgetLeader();
  }

  reportUnreachable(id: MemberId): void {
    this.raw.reportUnreachable(id);
  }

  reportSnapshot(id: MemberId, outcome: 'finish' | 'failure'): void {
    this.raw.reportSnapshot(id, outcome);
  }

  stored(write: WalWrite): void {
    this.callLog?.record({ id: this.id, name: 'Store', argument: write });
  }

  compacted(index: number, confState: ConfState): void {
    this.callLog?.record({ id: this.id, name: 'Compact', argument: { index, confState } });
  }
}
