/*
 * Checks *Fresh Read Index* on complete etcd members: the index that a member gets for a round of linearizable reads is not below
 * any member's commit index at the start of that round. A lower index causes a stale read only if the member also lags behind, and
 * a client has already seen one of the missing entries. Source: Raft thesis §6.4. core/cluster.ts checks the same for Raft alone.
 */

import type { Violation } from '../../checking/index.ts';
import { countOccasions, type Occasions } from '../../checking/occasions.ts';
import { FRESH_READ_INDEX } from '../../checking/properties.ts';
import type { RawNode } from '../../model/raft/raw-node.ts';
import type { Message } from '../../model/raft/types.ts';
import type { Cluster } from '../../run/cluster.ts';
import { runTimeText } from '../narrative.ts';

interface ReadRound {
  /** Identifies the round's ReadIndex request. */
  readonly context: unknown;
  readonly beganUs: number;
  /** The highest commit index when the round began, and a member that had it. */
  readonly commitIndex: number;
  readonly committer: string;
  /** False once the round has its index, or if it is exempt. */
  isOpen: boolean;
}

export class ReadIndexRule {
  /** The first violation. The run goes on, since a stale read that follows would be the more telling report. */
  violation: Violation | undefined = undefined;
  /** By process: its latest round. */
  private readonly rounds = new Map<RawNode, ReadRound>();
  private readonly cluster: () => Cluster;
  private readonly occasions: Occasions;

  constructor(cluster: () => Cluster, occasions: Occasions) {
    this.cluster = cluster;
    this.occasions = occasions;
    countOccasions(occasions, FRESH_READ_INDEX, 0);
  }

  /** A round that gets no response repeats its request, and accepts the response to any of them. So only the first one counts. */
  requested(raw: RawNode, context: unknown): void {
    if (this.rounds.get(raw)?.context === context) return;
    const { members, simulator } = this.cluster();
    const { name, commitIndex } = members.reduce((a, b) => (b.commitIndex > a.commitIndex ? b : a));
    this.rounds.set(raw, { context, beganUs: simulator.nowUs, commitIndex, committer: name, isOpen: true });
  }

  /** A sole voter answers a forwarded request at once, which has known bugs (docs/studies/found-in-etcd.md). Its answers are not judged. */
  receiving({ raft }: RawNode, { type, context }: Message): void {
    if (type !== 'MsgReadIndex' || !raft.tracker.isSingleton) return;
    for (const round of this.rounds.values()) if (round.context === context) round.isOpen = false;
  }

  /** Raft has processed a message, which may have confirmed the member's round. */
  acted(raw: RawNode): void {
    const { readStates, tracker } = raw.raft;
    const round = readStates.length === 0 ? undefined : this.rounds.get(raw);
    const state = round && readStates.find(({ context }) => context === round.context);
    if (!round?.isOpen || state === undefined) return;
    round.isOpen = false;
    if (tracker.isSingleton) return;

    countOccasions(this.occasions, FRESH_READ_INDEX);
    if (state.index >= round.commitIndex) return;
    const { members, simulator } = this.cluster();
    const member = members[raw.id - 1]!.name;
    const text = `${member} gets the read index ${state.index} for its request of ${runTimeText(round.beganUs)}, but ${round.committer} had committed index ${round.commitIndex} before that request`;
    this.violation ??= { property: FRESH_READ_INDEX, atUs: simulator.nowUs, member, text };
  }
}
