import { describe, expect, test } from 'vitest';
import { etcdDecisions } from '../../../src/model/etcd/decisions.ts';
import { UnsyncedWrites } from '../../../src/model/etcd/unsynced-writes.ts';
import { MemoryStorage } from '../../../src/model/raft/memory-storage.ts';
import { normalEntry } from '../../../src/model/raft/replication.ts';
import { NONE } from '../../../src/model/raft/types.ts';

const write = (term: number, ...indexes: number[]) => ({
  snapshot: undefined,
  hardState: { term, vote: NONE, commit: 0 },
  entries: indexes.map((index) => normalEntry(term, index, undefined, 0)),
});

/** Entries 1 and 2 of term 1 are synced. A second write, which replaces entry 2 and adds entry 3, has passed `stages`. */
function walAfter(stages: readonly ('flushed' | 'synced' | 'complete')[]) {
  const wal = new UnsyncedWrites(new MemoryStorage(), etcdDecisions);
  const [first, second] = [write(1, 1, 2), write(2, 2, 3)];
  wal.add(first);
  wal.synced();
  wal.complete(first);
  const reported: number[] = [];
  wal.onDurable = ({ entries }) => reported.push(...entries.map(({ index }) => index));
  wal.add(second);
  for (const stage of stages) wal[stage](second);
  return { wal, reported };
}

const contents = (storage: MemoryStorage) =>
  `term ${storage.initialState().hardState.term}: ${Array.from({ length: storage.lastIndex() }, (_, i) => storage.term(i + 1))}`;
const [LOST, KEPT] = ['term 1: 1,1', 'term 2: 1,2,2'];

describe.each([
  ['in the buffer of the process', [], LOST, LOST],
  ['completed without a sync', ['complete'], LOST, LOST],
  ['in the kernel', ['flushed'], KEPT, LOST],
  ['synced, before the process has noticed', ['flushed', 'synced'], KEPT, KEPT],
  ['synced and completed', ['flushed', 'synced', 'complete'], KEPT, KEPT],
] as const)('a write that is %s', (_, stages, afterKill, afterPowerLoss) => {
  test.each([
    ['kill -9', undefined, afterKill],
    ['a loss of power', () => 0, afterPowerLoss],
  ])('is reported as durable if and only if it survives %s', (_, kept, expected) => {
    const { wal, reported } = walAfter(stages);
    expect(contents(wal.crash(kept))).toBe(expected);
    expect(reported).toEqual(expected === KEPT ? [2, 3] : []);
  });
});

test('a torn write keeps a prefix of its entries, and keeps the hard state only if all entries survive', () => {
  const left = [0, 1, 2, 3].map((kept) => contents(walAfter(['complete']).wal.crash(() => kept)));
  expect(left).toEqual([LOST, 'term 1: 1,2', 'term 1: 1,2,2', KEPT]);
});
