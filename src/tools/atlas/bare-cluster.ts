import { Simulator } from '../../engine/index.ts';
import { defaultRaftConfig } from '../../model/raft/config.ts';
import { MemoryStorage } from '../../model/raft/memory-storage.ts';
import { RawNode } from '../../model/raft/raw-node.ts';
import type { Entry, MemberId, Message } from '../../model/raft/types.ts';
import type { Digraph } from './digraphs.ts';

export interface BareSettings {
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
}

/** etcd's defaults: a heartbeat every 100 ms, and an election timeout of 1 s. */
const TICK_US = 100_000;
const ELECTION_TICKS = 10;
/** The time that a message takes. */
const LINK_US = 1_000;
/** The time that a write to the disk takes. */
const DISK_US = 1_000;

/** A write that was sent to a member. */
interface BareWrite {
  readonly member: number;
  readonly atUs: number;
  /** The time at which that member applied it. */
  appliedUs: number | undefined;
}

/**
 * A cluster of etcd's raft nodes and nothing else. Messages take a millisecond or never arrive.
 *
 * Model: the `atlas` command simulates only Raft, and its links carry individual messages instead of TCP connections. With real
 * TCP, a link that works in only one direction cannot carry data in either direction.
 */
export class BareCluster {
  readonly simulator: Simulator;
  readonly nodes: readonly RawNode[];
  readonly writes: BareWrite[] = [];
  private links: Digraph['edges'];
  private readonly storages: readonly MemoryStorage[];
  /** Whether each member is still handling a Ready. Members are indexed from 0, and their Raft IDs from 1. */
  private readonly busy: boolean[];

  constructor(members: number, settings: BareSettings, seed: string) {
    const simulator = new Simulator(seed);
    this.simulator = simulator;
    const ids = Array.from({ length: members }, (_, i) => (i + 1) as MemberId);
    this.links = ids.map(() => ids.map(() => true));
    this.busy = ids.map(() => false);
    this.storages = ids.map(() => new MemoryStorage(ids));
    this.nodes = ids.map((id, i) => {
      const draws = simulator.streams.stream(`atlas/m${id}/election`);
      const config = defaultRaftConfig(id, this.storages[i]!, {
        electionTick: ELECTION_TICKS,
        ...settings,
        stepDownOnRemoval: true,
        drawElectionTimeout: () => ELECTION_TICKS + draws.below(ELECTION_TICKS),
      });
      const node = new RawNode(config);
      const tick = (): void => {
        node.tick();
        this.handleReady(i);
        simulator.schedule(TICK_US, tick, undefined);
      };
      simulator.schedule(draws.below(TICK_US), tick, undefined);
      return node;
    });
  }

  /** From now on only these links carry messages. */
  cut({ edges }: Digraph): void {
    this.links = edges;
  }

  campaign(member: number): void {
    this.nodes[member]!.campaign();
    this.handleReady(member);
  }

  /** Sends a write to a member, which forwards it to the leader if it knows one. */
  write(member: number): void {
    const write: BareWrite = { member, atUs: this.simulator.nowUs, appliedUs: undefined };
    this.writes.push(write);
    this.nodes[member]!.propose(write, 16);
    this.handleReady(member);
  }

  private handleReady(i: number): void {
    const node = this.nodes[i]!;
    if (this.busy[i] || !node.hasReady()) return;
    this.busy[i] = true;
    const ready = node.ready();
    const leads = node.state === 'StateLeader';
    const send = (): void => {
      for (const message of ready.messages) this.send(i, message);
    };
    // A leader sends while it writes to the disk. The other members send afterwards.
    if (leads) send();
    const onPersisted = (): void => {
      const storage = this.storages[i]!;
      if (ready.hardState !== undefined) storage.setHardState(ready.hardState);
      if (ready.entries.length > 0) storage.append(ready.entries);
      if (!leads) send();
      for (const entry of ready.committedEntries) this.apply(i, entry);
      node.advance();
      this.busy[i] = false;
      this.handleReady(i);
    };
    if (ready.mustSync) this.simulator.schedule(DISK_US, onPersisted, undefined);
    else onPersisted();
  }

  private send(from: number, message: Message): void {
    const to = message.to - 1;
    const arrive = (): void => {
      // Messages that are still in flight when the link is cut are lost.
      if (!this.links[from]![to]) return;
      this.nodes[to]!.step(message);
      this.handleReady(to);
    };
    this.simulator.schedule(LINK_US, arrive, undefined);
  }

  private apply(member: number, { data }: Entry): void {
    const write = data as BareWrite | undefined;
    if (write?.member === member) write.appliedUs ??= this.simulator.nowUs;
  }
}
