/*
 * Adapts our TypeScript port of etcd-io/raft (model/raft) to `RaftNode`, through which `etcdsim check` drives any Raft
 * implementation.
 *
 * `rules` and `decisions` are the hooks through which a user's plug-in or a built-in bug changes Raft's behaviour. With a
 * `CallLog`, each call is also recorded, so that it can be repeated on the Go library.
 */

import type { RecoveredLog } from '../../checking/log-recovery.ts';
import type { MemberDecisions } from '../../model/etcd/decisions.ts';
import type { WalWrite } from '../../model/etcd/unsynced-writes.ts';
import { RawNode } from '../../model/raft/raw-node.ts';
import type { ConfChangeV2, ConfState, MemberId, Message, Ready } from '../../model/raft/types.ts';
import type { CallLog } from './comparison/call-log.ts';
import { PortStatus } from './port-status.ts';
import { type NodeStart, PROPOSAL_BYTES, type RaftNode, type ReadContext } from './raft-node.ts';

export class PortNode extends PortStatus implements RaftNode {
  private readonly raw: RawNode;
  private readonly decisions: MemberDecisions;
  private readonly callLog: CallLog | undefined;

  constructor({ config, storage, rules, decisions, process }: NodeStart, callLog: CallLog | undefined) {
    const raw = callLog?.startNode(config, storage) ?? new RawNode(config, { rules });
    super(raw.raft);
    this.raw = raw;
    this.decisions = decisions;
    this.callLog = callLog;
    decisions.started({ raw: this.raw, ...process });
  }

  get log(): RecoveredLog {
    return this.raft.log;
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
