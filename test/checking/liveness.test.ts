import { describe, expect, it } from 'vitest';
import { type FinalMember, type FinalSummary, judgeLiveness } from '../../src/checking/liveness.ts';

const member = (name: string, changes: Partial<FinalMember> = {}): FinalMember => ({
  name,
  up: true,
  role: name === 'm1' ? 'leader' : 'follower',
  term: 3,
  leader: 'm1',
  commitIndex: 10,
  appliedIndex: 10,
  ...changes,
});

const whole: FinalSummary = {
  endUs: 10_000_000,
  healedUs: 2_000_000,
  members: [member('m1'), member('m2'), member('m3')],
  openOperations: [{ client: 'c1', invokedUs: 9_000_000, text: 'put a' }],
};
const QUIET_US = 5_000_000;

const texts = (changes: Partial<FinalSummary>): string[] =>
  judgeLiveness({ ...whole, ...changes }, QUIET_US).map(({ property, text }) => `${property}: ${text}`);

describe('the liveness checker', () => {
  it('accepts a healthy cluster, and reports nothing until the quiet period ends', () => {
    expect(texts({})).toEqual([]);
    expect(texts({ healedUs: 6_000_000, members: [member('m1', { role: 'candidate' })] })).toEqual([]);
  });

  it('requires a leader that every member follows', () => {
    expect(texts({ members: [member('m1', { role: 'candidate', leader: undefined }), member('m2')] })).toEqual([
      'A Leader Stands: nobody leads term 3',
    ]);
    expect(texts({ members: [member('m1'), member('m2', { leader: undefined })] })).toEqual([
      'A Leader Stands: m2 follows nobody, not m1',
    ]);
    // An old leader that never heard of the new term does not count as a leader.
    expect(texts({ members: [member('m1'), member('m2', { term: 4, leader: undefined })] })).toEqual([
      'A Leader Stands: nobody leads term 4',
    ]);
  });

  it('reports members that are down or have not caught up', () => {
    expect(texts({ members: [member('m1'), member('m2', { up: false }), member('m3', { appliedIndex: 7 })] })).toEqual([
      'Every Member Is Back: m2 is down',
      'Every Member Catches Up: m3 has applied 7 of 10 committed entries',
    ]);
  });

  it('requires members to apply entries only up to the due index', () => {
    const members = [member('m1'), member('m2', { appliedIndex: 8 }), member('m3', { appliedIndex: 7 })];
    expect(texts({ members, dueIndex: 8 })).toEqual([
      'Every Member Catches Up: m3 has applied 7 of 10 committed entries',
    ]);
  });

  it('reports an operation that never completes', () => {
    expect(texts({ openOperations: [{ client: 'c1', invokedUs: 1_000_000, text: 'put a' }] })).toEqual([
      'Every Operation Ends: c1 has been waiting for put a for 9000.000 ms',
    ]);
  });
});
