import { type MessageType, NONE } from '../../../model/raft/types.js';
import type { CoreCluster, Envelope } from './cluster.js';
import type { CoreNode } from './node.js';
import type { MembershipChange } from './schedule.js';

export const MOVES_PER_RUN = 1000;

type Move = (walk: RandomWalk) => void;

/**
 * What can happen next, after the weights from which each run draws one. Most moves are off in most runs, so that they do not
 * suppress each other's effects. Source: Groce et al., "Swarm testing", ISSTA 2012.
 */
const MOVES: readonly (readonly [weights: readonly number[], Move])[] = [
  // The network.
  [[20, 40, 80], (walk) => walk.deliver(walk.inFlight.shift())],
  [[0, 0, 8], (walk) => walk.deliver(walk.takeFrom(walk.inFlight))],
  [[0, 2, 8], (walk) => walk.takeFrom(walk.inFlight)],
  [[0, 0, 4], (walk) => walk.delay(walk.takeFrom(walk.inFlight))],
  [[0, 0, 4], (walk) => walk.delay(walk.inFlight[0])],
  [[1, 3], (walk) => walk.deliver(walk.takeFrom(walk.delayed))],
  [[0, 1, 3], (walk) => walk.partition()],
  [[0, 0, 1], (walk) => walk.isolate(walk.leader())],
  [[0, 0, 1], (walk) => walk.cluster.act('unreachable', walk.leader(), walk.anyone())],
  // Time.
  [[0, 1, 2, 5], (walk) => walk.cluster.act('campaign', walk.anyone())],
  [[2, 8], (walk) => walk.timeOut(walk.anyone())],
  [[0, 2, 8], (walk) => walk.cluster.act('tick', walk.leader())],
  [[0, 0, 8], (walk) => walk.cluster.act('tick', walk.anyone())],
  [[0, 0, 3], (walk) => walk.cluster.act('forget-leader', walk.anyone())],
  // Clients and operators.
  [[0, 2, 8], (walk) => walk.cluster.act('propose', walk.mostlyLeader())],
  [[0, 0, 4], (walk) => walk.cluster.act('read', walk.mostlyLeader())],
  [[0, 0, 1], (walk) => walk.cluster.act('transfer', walk.mostlyLeader(), walk.anyone())],
  [[0, 0, 0, 1, 4], (walk) => walk.changeMembers()],
  // Storage.
  [[0, 0, 4], (walk) => walk.cluster.act('compact', walk.anyone())],
  [[0, 0, 4], (walk) => walk.stallDisk(walk.anyone())],
  [[0, 0, 0, 2], (walk) => walk.stallApply(walk.anyone())],
  [[0, 0, 1], (walk) => walk.cluster.act(walk.below(2) === 0 ? 'crash' : 'power-loss', walk.anyone())],
];

/** The same for what can happen right after a member has won an election or committed, where most races are. Weights are out of 8. */
const REACTIONS: readonly (readonly [weights: readonly number[], (walk: RandomWalk, node: CoreNode) => void])[] = [
  [[0, 0, 4], (walk, node) => walk.isolate(node)],
  [[0, 0, 2], (walk) => walk.partition()],
  [[0, 0, 0, 2], (walk, node) => walk.cluster.act('power-loss', node)],
  [[0, 0, 6], (walk) => walk.cluster.act('read', walk.leader())],
];

/** Some runs hold back copies of all messages of one of these types. */
const ECHOED: readonly MessageType[] = [
  'MsgApp',
  'MsgAppResp',
  'MsgVote',
  'MsgVoteResp',
  'MsgHeartbeat',
  'MsgHeartbeatResp',
  'MsgSnap',
];

/** Takes random steps. It knows nothing of any bug. */
export class RandomWalk {
  readonly cluster: CoreCluster;
  readonly inFlight: Envelope[] = [];
  readonly delayed: Envelope[] = [];
  /** One bit per id: the members on one side of a partition. */
  private side = 0;
  /** Of a xorshift generator. A stream would take as long for a draw as Raft takes for a message. */
  private state: number;
  private readonly reactions: readonly number[];

  constructor(cluster: CoreCluster, seed: number) {
    this.cluster = cluster;
    this.state = Math.imul(seed + 1, 0x9e3779b1);
    this.reactions = REACTIONS.map(([weights]) => this.oneOf(weights));
  }

  run(): void {
    const { cluster, inFlight } = this;
    const moves: Move[] = [];
    for (const [weights, move] of MOVES) for (let left = this.oneOf(weights); left > 0; left--) moves.push(move);
    const echoed = this.below(2) === 0 ? this.oneOf(ECHOED) : undefined;
    let seen = 0;
    for (let i = 0; i < MOVES_PER_RUN && !cluster.needsClock; i++) {
      this.oneOf(moves)(this);
      while (seen < cluster.sent.length) {
        const envelope = cluster.sent[seen++]!;
        inFlight.push(envelope);
        if (envelope.message.type === echoed) this.delayed.push(envelope, envelope);
      }
    }
  }

  below(bound: number): number {
    let { state } = this;
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    this.state = state;
    return (state >>> 2) % bound;
  }

  anyone(): CoreNode {
    return this.oneOf(this.cluster.nodes);
  }

  /** One of those that believe that they lead, if there are any. */
  leader(): CoreNode {
    const { nodes } = this.cluster;
    const first = this.below(nodes.length);
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[(first + i) % nodes.length]!;
      if (node.raw.state === 'StateLeader') return node;
    }
    return nodes[first]!;
  }

  mostlyLeader(): CoreNode {
    return this.below(4) === 0 ? this.anyone() : this.leader();
  }

  takeFrom(envelopes: Envelope[]): Envelope | undefined {
    return envelopes.length === 0 ? undefined : envelopes.splice(this.below(envelopes.length), 1)[0];
  }

  deliver(envelope: Envelope | undefined): void {
    if (envelope === undefined || this.areApart(envelope.sender.id, envelope.message.to)) return;
    const { cluster } = this;
    const progress = cluster.coverage.counts.leaders + cluster.highestApplied;
    cluster.deliver(envelope);
    if (cluster.coverage.counts.leaders + cluster.highestApplied === progress) return;
    for (let i = 0; i < REACTIONS.length; i++) {
      if (this.below(8) < this.reactions[i]!) REACTIONS[i]![1](this, cluster.nodes[envelope.message.to - 1]!);
    }
  }

  /** As with real timers: a member campaigns if all is quiet and it has no leader within reach. */
  timeOut(node: CoreNode): void {
    const { lead } = node.raw;
    const hasLeader = lead !== NONE && !this.areApart(node.id, lead) && this.cluster.nodes[lead - 1]?.role === 'leader';
    if (!hasLeader && this.inFlight.length === 0) this.cluster.act('campaign', node);
  }

  delay(envelope: Envelope | undefined): void {
    if (envelope !== undefined) this.delayed.push(envelope);
  }

  partition(): void {
    this.side = 0;
    for (const { id } of this.cluster.nodes) if (this.below(3) === 0) this.side |= 1 << id;
  }

  isolate({ id }: CoreNode): void {
    this.side = 1 << id;
  }

  stallDisk(node: CoreNode): void {
    if (node.isDiskStalled) this.cluster.act(this.below(2) === 0 ? 'write' : 'resume', node);
    else if (this.below(4) === 0) this.cluster.act('stall-disk', node);
  }

  stallApply(node: CoreNode): void {
    if (node.isApplyStalled) this.cluster.act(this.below(2) === 0 ? 'apply' : 'resume', node);
    else if (this.below(2) === 0) this.cluster.act('stall-apply', node);
  }

  changeMembers(): void {
    const node = this.mostlyLeader();
    const { voters, votersOutgoing } = node.confState;
    const count = this.oneOf(votersOutgoing.length > 0 ? [0, 0, 1] : [0, 1, 1, 1, 1, 1, 2, 2, 3]);
    const members = Array.from({ length: count }, (): MembershipChange['members'][number] => {
      const { id } = this.anyone();
      const usual = voters.includes(id) ? 'removed' : 'voter';
      return { member: id, becomes: this.oneOf([usual, usual, usual, 'voter', 'learner', 'removed']) };
    });
    this.cluster.change(node, { transition: this.oneOf(['auto', 'auto', 'auto', 'joint', 'explicit']), members });
  }

  private areApart(a: number, b: number): boolean {
    return (((this.side >> a) ^ (this.side >> b)) & 1) === 1;
  }

  private oneOf<const Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }
}
