/*
 * Records a run of our port of Raft for `check --raft`, which repeats the calls on the real etcd-io/raft and compares the
 * answers.
 *
 * Both logs are sequences of 32-bit integers (protocol.ts). A call is its name, the node's id and its argument. An answer is
 * either RETURNED, the result and the node's status, or PANICKED and a message.
 */

import type { MemoryStorage } from '../../../model/raft/memory-storage.ts';
import { RawNode } from '../../../model/raft/raw-node.ts';
import type {
  ConfChangeV2,
  ConfState,
  MemberId,
  Message,
  RaftConfig,
  Ready,
  StepError,
} from '../../../model/raft/types.ts';
import { type Codec, string, WordWriter } from './codec.ts';
import { type ArgumentOf, CALLS, type CallName, callName, contentOf, PANICKED, RETURNED, status } from './protocol.ts';

/** Encodes the calls that one run makes to our port of etcd-io/raft, and their results, for comparison with the Go library. */
export class CallLog {
  readonly calls = new WordWriter();
  readonly answers = new WordWriter();
  /** When each call was made. */
  readonly timesUs: number[] = [];
  /** Set by the cluster that makes the calls. */
  cluster: { readonly nowUs: number; readonly names: readonly string[] } = { nowUs: 0, names: [] };
  private readonly nodes: RawNode[] = [];

  /** Starts a node whose calls are recorded. */
  startNode(config: RaftConfig, storage: MemoryStorage): RawNode {
    this.record({ id: config.id, name: 'NewRawNode', argument: { stored: contentOf(storage), config } }, () => {
      this.nodes[config.id] = new RecordedNode(config, this);
    });
    return this.nodes[config.id]!;
  }

  /** Records one call and its answer. `perform` makes the call, and is omitted if the caller has already made it. */
  record<Name extends CallName, Result>(
    { id, name, argument }: { readonly id: MemberId; readonly name: Name; readonly argument: ArgumentOf<Name> },
    perform?: () => Result,
  ): Result {
    const { calls, answers } = this;
    const [argumentCodec, resultCodec]: readonly [Codec<unknown>, Codec<unknown>] = CALLS[name];
    this.timesUs.push(this.cluster.nowUs);
    callName.write(calls, name);
    calls.push(id);
    argumentCodec.write(calls, argument);
    let result: Result;
    try {
      result = perform?.() as Result;
    } catch (error) {
      answers.push(PANICKED);
      string.write(answers, (error as Error).message.split('\n')[0]!);
      throw error;
    }
    answers.push(RETURNED);
    resultCodec.write(answers, result);
    status.write(answers, this.nodes[id]!);
    return result;
  }
}

class RecordedNode extends RawNode {
  private readonly callLog: CallLog;

  constructor(config: RaftConfig, callLog: CallLog) {
    super(config);
    this.callLog = callLog;
  }

  override tick(): void {
    this.record('Tick', this.raft.electionTimeout, () => super.tick());
  }

  override campaign(): void {
    this.record('Campaign', undefined, () => super.campaign());
  }

  override propose(data: unknown, dataBytes: number): StepError {
    return this.record('Propose', data, () => super.propose(data, dataBytes));
  }

  override proposeConfChange(change: ConfChangeV2): StepError {
    return this.record('ProposeConfChange', change, () => super.proposeConfChange(change));
  }

  override applyConfChange(change: ConfChangeV2): ConfState {
    return this.record('ApplyConfChange', change, () => super.applyConfChange(change));
  }

  override step(message: Message): StepError {
    return this.record('Step', message, () => super.step(message));
  }

  override ready(): Ready {
    return this.record('Ready', undefined, () => super.ready());
  }

  override advance(): void {
    this.record('Advance', undefined, () => super.advance());
  }

  override readIndex(context: unknown): void {
    this.record('ReadIndex', context, () => super.readIndex(context));
  }

  override transferLeader(to: MemberId): void {
    this.record('TransferLeader', to, () => super.transferLeader(to));
  }

  override forgetLeader(): void {
    this.record('ForgetLeader', undefined, () => super.forgetLeader());
  }

  override reportUnreachable(id: MemberId): void {
    this.record('ReportUnreachable', id, () => super.reportUnreachable(id));
  }

  override reportSnapshot(id: MemberId, outcome: 'finish' | 'failure'): void {
    this.record('ReportSnapshot', { id, hasFailed: outcome === 'failure' }, () => super.reportSnapshot(id, outcome));
  }

  private record<Name extends CallName, Result>(name: Name, argument: ArgumentOf<Name>, perform: () => Result): Result {
    return this.callLog.record({ id: this.id, name, argument }, perform);
  }
}
