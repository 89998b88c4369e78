import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  type ChangeContext,
  enterJoint,
  leaveJoint,
  type Membership,
  simple,
} from '../../../src/model/raft/confchange/changer.ts';
import { restore } from '../../../src/model/raft/confchange/restore.ts';
import { EMPTY_CONFIGURATION, toConfState } from '../../../src/model/raft/tracker/configuration.ts';
import { Inflights } from '../../../src/model/raft/tracker/inflights.ts';
import type { ConfChangeSingle, ConfState } from '../../../src/model/raft/types.ts';
import { SEEDS } from '../../seeds.ts';
import { id, ids } from './test-node.ts';

const context: ChangeContext = { lastIndex: 10, newInflights: () => new Inflights(16, Number.POSITIVE_INFINITY) };
const EMPTY: Membership = { configuration: EMPTY_CONFIGURATION, progress: new Map() };

const single: fc.Arbitrary<ConfChangeSingle> = fc.record({
  type: fc.constantFrom(
    'ConfChangeAddNode',
    'ConfChangeAddLearnerNode',
    'ConfChangeRemoveNode',
    'ConfChangeUpdateNode',
  ),
  nodeId: fc.integer({ min: 1, max: 8 }).map(id),
});
const changes = fc.array(single, { minLength: 1, maxLength: 8 });
const setUp = fc.array(single, { maxLength: 6 });

/** The membership that results from applying the changes to a cluster that contains only member 1. */
function membershipAfter(steps: readonly ConfChangeSingle[]): Membership {
  let membership = orFail(simple(EMPTY, context, [{ type: 'ConfChangeAddNode', nodeId: id(1) }]));
  for (const step of steps) {
    const next = simple(membership, context, [step]);
    if (typeof next !== 'string') membership = next;
  }
  return membership;
}

function orFail(result: Membership | string): Membership {
  if (typeof result === 'string') throw new Error(result);
  return result;
}

/** The configuration, and a description of each member's role and progress, in a form that can be compared. */
function describeMembership({ configuration, progress }: Membership): unknown {
  const sorted = [...progress].sort(([a], [b]) => a - b);
  return [configuration, sorted.map(([member, each]) => [member, each.describe()])];
}

describe.each(SEEDS)('membership changes, seed %i', (seed) => {
  test('changes give the same membership whether they are applied one by one or jointly', async () => {
    let reached = 0;
    let refused = 0;
    await fc.assert(
      fc.property(setUp, changes, (before, steps) => {
        const start = membershipAfter(before);
        let simply: Membership | string = start;
        for (const step of steps) {
          const next = simple(simply as Membership, context, [step]);
          simply = next;
          if (typeof next === 'string') break;
        }
        if (typeof simply === 'string') {
          refused++;
          return;
        }
        reached++;
        for (const autoLeave of [false, true]) {
          const joint = orFail(enterJoint(start, context, steps, autoLeave));
          expect(joint.configuration.autoLeave).toBe(autoLeave);
          expect(joint.configuration.voters.outgoing).toEqual(start.configuration.voters.incoming);
          expect(typeof enterJoint(joint, context, steps, autoLeave)).toBe('string');
          expect(describeMembership(orFail(leaveJoint(joint, context)))).toEqual(describeMembership(simply));
        }
      }),
      { seed, numRuns: 500 },
    );
    expect(reached).toBeGreaterThan(0);
    expect(refused).toBeGreaterThan(0);
  });

  test('a change does not modify the original membership', async () => {
    await fc.assert(
      fc.property(setUp, changes, (before, steps) => {
        const start = membershipAfter(before);
        const described = JSON.stringify(describeMembership(start));
        const joint = enterJoint(start, context, steps, false);
        if (typeof joint !== 'string') leaveJoint(joint, context);
        expect(JSON.stringify(describeMembership(start))).toBe(described);
      }),
      { seed, numRuns: 300 },
    );
  });

  test('there is always a voter, and no member is both a voter and a learner', async () => {
    await fc.assert(
      fc.property(setUp, changes, (before, steps) => {
        const joint = enterJoint(membershipAfter(before), context, steps, false);
        if (typeof joint === 'string') {
          expect(joint).toBe('removed all voters');
          return;
        }
        for (const { configuration, progress } of [joint, orFail(leaveJoint(joint, context))]) {
          const { voters, learners, learnersNext } = configuration;
          const voting = new Set([...voters.incoming, ...voters.outgoing]);
          expect(voters.incoming.length).toBeGreaterThan(0);
          expect(learners.filter((each) => voting.has(each))).toEqual([]);
          expect(learnersNext.filter((each) => !voters.outgoing.includes(each))).toEqual([]);
          expect(new Set(progress.keys())).toEqual(new Set([...voting, ...learners]));
        }
      }),
      { seed, numRuns: 300 },
    );
  });

  test('restoring an invalid configuration state throws an error', () => {
    const state: ConfState = { ...NO_ONE, voters: ids(1, 2, 3) };
    for (const wrong of [
      { voters: ids(1, 1) },
      { learners: ids(3) },
      { learners: ids(4, 4) },
      { learnersNext: ids(4) },
      { autoLeave: true },
      { votersOutgoing: ids(1, 2), learners: ids(2) },
      { votersOutgoing: ids(1, 2, 2) },
    ]) {
      expect(() => restore({ ...state, ...wrong }, context)).toThrow(/configuration state/);
    }
    // The voters may be listed in any order.
    expect(restore({ ...state, voters: ids(3, 1, 2) }, context).configuration.voters.incoming).toEqual([1, 2, 3]);
  });

  test('a configuration state survives a round trip', async () => {
    let joint = 0;
    await fc.assert(
      fc.property(confState, (state) => {
        expect(toConfState(restore(state, context).configuration)).toEqual(state);
        if (state.learnersNext.length > 0) joint++;
      }),
      { seed, numRuns: 500 },
    );
    expect(joint).toBeGreaterThan(0);
  });
});

const NO_ONE: ConfState = { voters: [], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };

/** A state that a cluster can be in: voters, learners, and perhaps an outgoing half with voters that become learners. */
const confState: fc.Arbitrary<ConfState> = fc
  .record({
    order: fc.shuffledSubarray([1, 2, 3, 4, 5, 6, 7, 8, 9], { minLength: 9 }),
    voters: fc.integer({ min: 1, max: 4 }),
    learners: fc.integer({ min: 0, max: 2 }),
    removed: fc.integer({ min: 0, max: 2 }),
    demoted: fc.integer({ min: 0, max: 1 }),
    kept: fc.integer({ min: 0, max: 4 }),
    isJoint: fc.boolean(),
    autoLeave: fc.boolean(),
  })
  .map(({ order, voters, learners, removed, demoted, kept, isJoint, autoLeave }) => {
    const ascending = (numbers: number[]) => ids(...numbers.sort((a, b) => a - b));
    const take = (count: number) => order.splice(0, count);
    const incoming = take(voters);
    const learning = take(learners);
    const learnersNext = isJoint ? take(demoted) : [];
    const outgoing = isJoint ? [...take(removed), ...learnersNext, ...incoming.slice(0, kept)] : [];
    const reallyJoint = outgoing.length > 0;
    return {
      voters: ascending(incoming),
      learners: ascending(learning),
      votersOutgoing: ascending(outgoing),
      learnersNext: ascending(learnersNext),
      autoLeave: reallyJoint && autoLeave,
    };
  });
