import { describe, expect, test } from 'vitest';
import type { MemberId } from '../../src/model/raft/types.ts';
import { someoneCanWin } from '../../src/search/electable.ts';

function member(id: number, { term, voters, lastIndex }: { term: number; voters: number[]; lastIndex: number }) {
  const electors = voters as MemberId[];
  return { id: id as MemberId, term, voters: electors, electors, lastEntry: { term: 2, index: lastIndex } };
}

describe('a candidate that needs the vote of a removed member in a later term', () => {
  const candidate = member(4, { term: 3, voters: [1, 2, 4], lastIndex: 5 });
  const removed = member(2, { term: 6, voters: [1, 4], lastIndex: 5 });
  const rivalWith = (voters: number[]) => member(1, { term: 6, voters, lastIndex: 1 });

  test('cannot win if a rival that is unaware of the candidate keeps raising the term', () => {
    expect(someoneCanWin([rivalWith([1, 2, 3]), removed, candidate], false)).toBe(false);
  });

  test('can win with PreVote', () => {
    expect(someoneCanWin([rivalWith([1, 2, 3]), removed, candidate], true)).toBe(true);
  });

  test("can win if the rival requests the candidate's vote", () => {
    expect(someoneCanWin([rivalWith([1, 2, 4]), removed, candidate], false)).toBe(true);
  });

  test('can win if there is no rival', () => {
    expect(someoneCanWin([removed, candidate], false)).toBe(true);
  });
});
