// Speed of the raft core alone: members in one process, a FIFO of messages between them, everything switched on
// (PreVote, CheckQuorum, size and inflight limits, synchronous storage writes, compaction).

import { defaultRaftConfig } from '../src/model/raft/config.ts';
import { MemoryStorage } from '../src/model/raft/memory-storage.ts';
import { RawNode } from '../src/model/raft/raw-node.ts';
import type { MemberId, Message } from '../src/model/raft/types.ts';
import type { Round, Settings } from './benchmark.ts';
import { cpuUsOf, speed } from './figures.ts';

const DATA = 'x'.repeat(64);
const WARM_UP_PROPOSALS = 50_000;
const PROPOSALS = 100_000;
const COMPACT_EVERY = 10_000;

export const rounds = 9;
export const hasTrial = true;

interface Member {
  readonly node: RawNode;
  readonly storage: MemoryStorage;
  /** The number of applied proposals. */
  applied: number;
  /** The applied index at which the log is next compacted. */
  compactAt: number;
}

/** A cluster with a leader, ready for proposals. */
class Cluster {
  private queue: Message[] = [];
  private readonly members: readonly Member[];
  private readonly leader: Member;

  constructor(size: number) {
    const ids = Array.from({ length: size }, (_, i) => (i + 1) as MemberId);
    this.members = ids.map((id) => {
      const storage = new MemoryStorage(ids);
      return { node: new RawNode(defaultRaftConfig(id, storage)), storage, applied: 0, compactAt: COMPACT_EVERY };
    });
    this.leader = this.members[0]!;
    this.leader.node.campaign();
    while (this.turn());
    if (this.leader.node.state !== 'StateLeader') throw new Error('the first member was not elected');
  }

  /** Handles every Ready, then delivers every message; false if there was nothing to do. */
  private turn(): boolean {
    let busy = false;
    for (const member of this.members) {
      if (!member.node.hasReady()) continue;
      busy = true;
      this.handleReady(member);
    }
    const arrived = this.queue;
    this.queue = [];
    for (const message of arrived) this.members[message.to - 1]!.node.step(message);
    return busy || arrived.length > 0;
  }

  private handleReady(member: Member): void {
    const { node, storage } = member;
    const { hardState, entries, committedEntries, messages } = node.ready();
    if (hardState !== undefined) storage.setHardState(hardState);
    if (entries.length > 0) storage.append(entries);
    for (const message of messages) this.queue.push(message);
    for (const entry of committedEntries) if (entry.data !== undefined) member.applied++;
    node.advance();
    if (node.appliedIndex >= member.compactAt) {
      storage.compact(node.appliedIndex - COMPACT_EVERY / 2);
      member.compactAt = node.appliedIndex + COMPACT_EVERY;
    }
  }

  /** Proposes until `count` more proposals are applied at the leader, keeping `inflight` of them in flight. */
  propose(count: number, inflight: number): void {
    const { leader } = this;
    const goal = leader.applied + count;
    let proposed = leader.applied;
    while (leader.applied < goal) {
      while (proposed - leader.applied < inflight && proposed < goal) {
        if (leader.node.propose(DATA, DATA.length) !== undefined) throw new Error('a proposal was dropped');
        proposed++;
      }
      this.turn();
    }
  }
}

/** 3 and 5 members, with 1 and 64 proposals in flight. */
export function prepare({ isTrial }: Settings): Round {
  const [warmUps, proposals] = isTrial ? [1, 100] : [WARM_UP_PROPOSALS, PROPOSALS];
  const cases = [3, 5].flatMap((members) => [1, 64].map((inflight) => ({ members, inflight })));
  const clusters = cases.map(({ members, inflight }) => {
    const cluster = new Cluster(members);
    cluster.propose(warmUps, inflight);
    return { figure: `${members} members, ${inflight} in flight`, cluster, inflight };
  });
  return () =>
    clusters.map(({ figure, cluster, inflight }) => {
      const cpuUs = cpuUsOf(() => cluster.propose(proposals, inflight));
      return speed(figure, 'proposals', { count: proposals, cpuUs });
    });
}
