import { defaultRaftConfig } from '../../../src/model/raft/config.ts';
import { MemoryStorage } from '../../../src/model/raft/memory-storage.ts';
import { newMessage } from '../../../src/model/raft/message.ts';
import { RawNode } from '../../../src/model/raft/raw-node.ts';
import { etcdRules, type RaftRules } from '../../../src/model/raft/rules.ts';
import type { Progress } from '../../../src/model/raft/tracker/progress.ts';
import type {
  Entry,
  MemberId,
  Message,
  MessageType,
  RaftConfig,
  ReadState,
  Ready,
  Snapshot,
} from '../../../src/model/raft/types.ts';

export const id = (number: number): MemberId => number as MemberId;
export const ids = (...numbers: number[]): MemberId[] => numbers.map(id);

let rulesInForce: RaftRules = etcdRules;

/** Makes every node that is created during `run` use `rules`. This seeds a bug without changing the tests. */
export function withRules<T>(rules: RaftRules, run: () => T): T {
  const before = rulesInForce;
  rulesInForce = rules;
  try {
    return run();
  } finally {
    rulesInForce = before;
  }
}

/** Creates entries with the given terms, starting at index `first`. */
export function entriesOf(first: number, ...terms: number[]): Entry[] {
  return terms.map((term, i) => ({
    term,
    index: first + i,
    type: 'EntryNormal',
    data: undefined,
    dataBytes: 0,
    confChange: undefined,
  }));
}

export const termsOf = (entries: readonly Entry[]): number[] => entries.map((entry) => entry.term);
export const indexesOf = (entries: readonly Entry[]): number[] => entries.map((entry) => entry.index);

export type MessageFields = Partial<Omit<Message, 'type' | 'from' | 'to'>>;

/** A message as another member would send it. */
export function message(type: MessageType, from: number, to: number, fields: MessageFields = {}): Message {
  return Object.assign(newMessage(type, id(from), id(to), 0), fields);
}

/** The initial state of a member in a test. */
export interface Start {
  /** Default: members 1, 2 and 3. */
  readonly voters?: readonly number[];
  readonly learners?: readonly number[];
  /** The outgoing half of a joint configuration; default: none. */
  readonly outgoing?: readonly number[];
  /** The last compacted entry. By default, nothing is compacted. */
  readonly compacted?: { readonly index: number; readonly term: number };
  /** The terms of the stored entries, starting at index 1 or after the last compacted entry. */
  readonly terms?: readonly number[];
  readonly term?: number;
  readonly vote?: number;
  readonly commit?: number;
}

/** One member with synchronous storage writes. The test decides when its Readys are handled. */
export class TestNode {
  readonly raw: RawNode;
  readonly storage: MemoryStorage;
  readonly applied: Entry[] = [];
  readonly reads: ReadState[] = [];

  constructor(number: number, start: Start = {}, overrides: Partial<RaftConfig> = {}) {
    this.storage = new MemoryStorage();
    const { index, term } = start.compacted ?? { index: 0, term: 0 };
    this.storage.applySnapshot(snapshotAt(index, term, start));
    this.storage.append(entriesOf(index + 1, ...(start.terms ?? [])));
    if (start.term !== undefined || start.vote !== undefined || start.commit !== undefined) {
      this.storage.setHardState({ term: start.term ?? 0, vote: id(start.vote ?? 0), commit: start.commit ?? 0 });
    }
    this.raw = new RawNode(
      defaultRaftConfig(id(number), this.storage, {
        checkQuorum: false,
        preVote: false,
        maxSizePerMsg: Number.POSITIVE_INFINITY,
        maxCommittedSizePerReady: Number.POSITIVE_INFINITY,
        maxInflightMsgs: 256,
        applied: index,
        ...overrides,
      }),
      { rules: rulesInForce },
    );
  }

  get raft(): RawNode['raft'] {
    return this.raw.raft;
  }

  get committed(): number {
    return this.raw.commitIndex;
  }

  /** The whole log, unstable part included. */
  get log(): readonly Entry[] {
    const { log } = this.raft;
    return log.slice(log.firstIndex(), log.lastIndex() + 1, Number.POSITIVE_INFINITY) as readonly Entry[];
  }

  peer(number: number): Progress {
    return this.raft.tracker.progress(id(number))!;
  }

  step(type: MessageType, from: number, fields: MessageFields = {}): void {
    // The message carries the member's own term unless the test specifies another.
    this.raw.step(message(type, from, this.raw.id, { term: this.raw.term, ...fields }));
  }

  tick(count = 1): void {
    for (let i = 0; i < count; i++) this.raw.tick();
  }

  propose(data = 'data', count = 1): void {
    for (let i = 0; i < count; i++) this.raw.propose(data, data.length);
  }

  /** Handles Readys until none is left, and returns their messages. */
  drain(): Message[] {
    const sent: Message[] = [];
    for (let round = 0; this.raw.hasReady(); round++) {
      if (round > 1000) throw new Error('the node never comes to rest');
      sent.push(...this.handleReady().messages);
    }
    return sent;
  }

  handleReady(): Ready {
    const ready = this.raw.ready();
    if (ready.hardState !== undefined) this.storage.setHardState(ready.hardState);
    if (ready.snapshot !== undefined) this.storage.applySnapshot(ready.snapshot);
    this.storage.append(ready.entries);
    for (const entry of ready.committedEntries) {
      this.applied.push(entry);
      if (entry.confChange !== undefined) this.raw.applyConfChange(entry.confChange);
    }
    this.reads.push(...ready.readStates);
    this.raw.advance();
    return ready;
  }

  /** Wins an election with the votes of all other members, and returns the messages that it then sends as leader. */
  lead(): Message[] {
    this.raw.campaign();
    const sent = this.drain();
    for (const type of ['MsgPreVote', 'MsgVote'] as const) {
      if (this.raw.state === 'StateLeader') break;
      const asked = type === 'MsgVote' && this.raft.config.preVote ? this.drain() : sent;
      for (const request of asked.filter((each) => each.type === type)) {
        this.step(`${type}Resp`, request.to, { term: request.term });
      }
    }
    return this.drain();
  }

  /** Becomes the leader and lets all followers acknowledge its first entry. */
  leadFirmly(): void {
    this.acknowledge(this.lead());
    this.drain();
  }

  /** Acknowledges the MsgApps in `sent` on behalf of their recipients. */
  acknowledge(sent: readonly Message[], from?: readonly number[]): void {
    for (const each of sent) {
      if (each.type !== 'MsgApp' || (from !== undefined && !from.includes(each.to))) continue;
      this.step('MsgAppResp', each.to, { term: each.term, index: each.index + each.entries.length });
    }
  }
}

export function snapshotAt(index: number, term: number, members: Start = {}): Snapshot {
  const confState = {
    voters: ids(...(members.voters ?? [1, 2, 3])),
    learners: ids(...(members.learners ?? [])),
    votersOutgoing: ids(...(members.outgoing ?? [])),
    learnersNext: [],
    autoLeave: false,
  };
  return { index, term, confState, data: undefined, dataBytes: 0 };
}

/** Messages of one type among `sent`. */
export function ofType(sent: readonly Message[], type: MessageType): Message[] {
  return sent.filter((each) => each.type === type);
}
