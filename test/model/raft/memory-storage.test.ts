import { describe, expect, test } from 'vitest';
import { MemoryStorage } from '../../../src/model/raft/memory-storage.ts';
import { entriesOf, snapshotAt, termsOf } from './test-node.ts';

/** A storage with a snapshot at index 3, term 1, followed by entries 4 to 6 with terms 2, 3, 3. */
function storage(): MemoryStorage {
  const storage = new MemoryStorage();
  storage.applySnapshot(snapshotAt(3, 1));
  storage.append(entriesOf(4, 2, 3, 3));
  return storage;
}

const whole = (from: MemoryStorage) =>
  termsOf(from.entries(from.firstIndex(), from.lastIndex() + 1, Number.POSITIVE_INFINITY) as never);

describe('MemoryStorage', () => {
  test.each([
    ['adds entries after the last one', 7, [4, 4], [2, 3, 3, 4, 4]],
    ['replaces conflicting entries', 5, [4], [2, 4]],
    ['leaves identical entries unchanged', 4, [2, 3, 3], [2, 3, 3]],
    ['skips the compacted part of a batch', 2, [1, 1, 4], [4]],
    ['ignores a batch that is entirely compacted', 1, [1, 1], [2, 3, 3]],
    ['ignores an empty batch', 9, [], [2, 3, 3]],
  ])('append %s', (_name, first, terms, expected) => {
    const appended = storage();
    appended.append(entriesOf(first, ...terms));
    expect([appended.firstIndex(), whole(appended)]).toEqual([4, expected]);
  });

  test('compact discards entries but keeps the term of the last discarded entry', () => {
    const compacted = storage();
    expect([2, 3, 4, 6, 7].map((index) => compacted.term(index))).toEqual(['compacted', 1, 2, 3, 'unavailable']);
    expect(compacted.compact(5)).toBe(undefined);
    expect([4, 5, 6].map((index) => compacted.term(index))).toEqual(['compacted', 3, 3]);
    expect([compacted.firstIndex(), compacted.lastIndex()]).toEqual([6, 6]);
    expect([compacted.entries(5, 6, 9), compacted.entries(6, 8, 9)]).toEqual(['compacted', 'unavailable']);
    expect([compacted.compact(5), compacted.compact(3)]).toEqual(['compacted', 'compacted']);
    expect(compacted.compact(6)).toBe(undefined);
    expect([compacted.firstIndex(), compacted.lastIndex(), compacted.term(6)]).toEqual([7, 6, 3]);
  });

  test('applySnapshot replaces the whole log', () => {
    const restored = storage();
    restored.applySnapshot(snapshotAt(9, 5));
    expect([restored.firstIndex(), restored.lastIndex(), restored.term(9), restored.term(6)]).toEqual([
      10,
      9,
      5,
      'compacted',
    ]);
  });
});
