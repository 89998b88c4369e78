import { describe, expect, test } from 'vitest';
import { Inflights } from '../../../src/model/raft/tracker/inflights.ts';
import { Progress, type ProgressState } from '../../../src/model/raft/tracker/progress.ts';

/** A peer that holds entries up to 5; those up to 9 have been sent, with commit index 9. */
function peer(state: ProgressState = 'StateReplicate'): Progress {
  const progress = new Progress({ next: 1, isLearner: false, inflights: new Inflights(8, Number.POSITIVE_INFINITY) });
  progress.acknowledge(5);
  if (state === 'StateSnapshot') {
    progress.becomeSnapshot(9);
    return progress;
  }
  progress.becomeReplicate();
  progress.sentEntries(4, 40);
  progress.sentCommit = 9;
  if (state === 'StateReplicate') return progress;
  // The earlier entries were sent in StateReplicate. Probing starts only now.
  progress.becomeProbe();
  progress.next = 10;
  progress.sentCommit = 9;
  progress.paused = true;
  return progress;
}

const whereItIs = ({ state, match, next, sentCommit, paused }: Progress) => ({
  state,
  match,
  next,
  sentCommit,
  paused,
});

describe("a follower's progress after an append response", () => {
  // As in etcd's tracker, a rejection moves `next` back and lowers `sentCommit` with it.
  test.each([
    { state: 'StateReplicate', rejected: 5, hint: 5, taken: false, next: 10, sentCommit: 9 },
    { state: 'StateReplicate', rejected: 4, hint: 4, taken: false, next: 10, sentCommit: 9 },
    { state: 'StateReplicate', rejected: 9, hint: 9, taken: true, next: 6, sentCommit: 5 },
    { state: 'StateProbe', rejected: 8, hint: 8, taken: false, next: 10, sentCommit: 9 },
    { state: 'StateProbe', rejected: 9, hint: 9, taken: true, next: 9, sentCommit: 8 },
    { state: 'StateProbe', rejected: 9, hint: 7, taken: true, next: 8, sentCommit: 7 },
    // `next` never moves back to an entry that the follower is known to hold.
    { state: 'StateProbe', rejected: 9, hint: 2, taken: true, next: 6, sentCommit: 5 },
  ] as const)('in $state, rejecting index $rejected with hint $hint leaves next at $next', (row) => {
    const progress = peer(row.state);
    expect(progress.reject(row.rejected, row.hint)).toBe(row.taken);
    const paused = row.state === 'StateProbe' && !row.taken;
    expect(whereItIs(progress)).toEqual({
      state: row.state,
      match: 5,
      next: row.next,
      sentCommit: row.sentCommit,
      paused,
    });
  });

  test.each([
    [4, false, 5, 10],
    [5, false, 5, 10],
    [7, true, 7, 10],
    [12, true, 12, 13],
  ])('acknowledging index %i returns %s and leaves match at %i and next at %i', (index, news, match, next) => {
    const progress = peer();
    expect([progress.acknowledge(index), progress.match, progress.next]).toEqual([news, match, next]);
  });
});

describe('the commit index sent to a follower', () => {
  test.each([
    // The rows cover three cases: the commit index was already sent; the follower holds or will hold entries beyond the
    // sent commit index; no entries beyond the sent commit index are in flight.
    { commit: 9, sentCommit: 9, bump: false },
    { commit: 12, sentCommit: 8, bump: true },
    { commit: 12, sentCommit: 9, bump: false },
  ])('canBumpCommit returns $bump for index $commit after $sentCommit was sent', ({ commit, sentCommit, bump }) => {
    const progress = peer();
    progress.sentCommit = sentCommit;
    expect(progress.canBumpCommit(commit)).toBe(bump);
  });

  test('falls back to the match index when the follower is probed again', () => {
    const progress = peer();
    progress.becomeProbe();
    expect(whereItIs(progress)).toEqual({ state: 'StateProbe', match: 5, next: 6, sentCommit: 5, paused: false });
  });

  test('equals the snapshot index after a snapshot is sent', () => {
    const progress = peer('StateSnapshot');
    expect(whereItIs(progress)).toEqual({ state: 'StateSnapshot', match: 5, next: 10, sentCommit: 9, paused: false });
    expect(progress.isPaused).toBe(true);
    progress.becomeProbe();
    expect([progress.next, progress.pendingSnapshot]).toEqual([10, 0]);
  });
});

describe("a follower's progress", () => {
  test('reset() clears everything except the learner flag', () => {
    for (const state of ['StateReplicate', 'StateProbe', 'StateSnapshot'] as const) {
      const progress = peer(state);
      progress.recentActive = true;
      progress.isLearner = true;
      progress.reset(12);
      expect(progress).toEqual(
        new Progress({ next: 12, isLearner: true, inflights: expect.objectContaining({ count: 0, bytes: 0 }) }),
      );
    }
  });

  test('copy() preserves every field', () => {
    for (const state of ['StateReplicate', 'StateProbe', 'StateSnapshot'] as const) {
      const progress = peer(state);
      progress.recentActive = true;
      expect(progress.copy()).toEqual(progress);
    }
  });
});
