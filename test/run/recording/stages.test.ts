// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { requestStory } from '../../../src/explain/why/request-story.ts';
import { routesOf } from '../../../src/explain/why/routes.ts';
import { slowestRequest } from '../../../src/run/recording/counted.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';
import { stagesOf } from '../../../src/run/recording/stages.ts';
import { SHIPPED } from '../../explain/sentence/shipped.ts';
import { randomSettings, SMALL } from '../../page/random-runs.ts';
import { recorded } from '../../page/recorded.ts';
import { SEEDS } from '../../seeds.ts';

/** Requests whose stages leave gaps, run backwards, or do not add up to the time that the client waited. */
function brokenRows(recording: Recording): readonly number[] {
  const { issuedUs, endedUs } = recording.requests.columns;
  return Array.from(issuedUs.keys()).filter((row) => {
    const stages = stagesOf(recording, row);
    const endUs = Number.isNaN(endedUs[row]!) ? recording.endUs : endedUs[row]!;
    const joints = [issuedUs[row]!, ...stages.map(({ toUs }) => toUs)];
    const isWhole = stages.every(({ fromUs, toUs }, i) => fromUs === joints[i] && toUs > fromUs);
    return !isWhole || joints.at(-1) !== endUs;
  });
}

describe('the stages of a request', () => {
  test.each(['leader-crash', 'latency-sequential', 'balancer-recovery', 'balancers-zones'])(
    'add up to its latency in %s',
    (name) => {
      expect(brokenRows(recorded(SHIPPED.get(name)!).recording)).toEqual([]);
    },
  );

  test.each(SEEDS)('add up to its latency under random faults (seed %i)', async (seed) => {
    await fc.assert(
      fc.property(randomSettings, (settings) => {
        let recording: Recording;
        try {
          recording = recorded(SMALL, settings).recording;
        } catch (error) {
          // These faults cause a permanent quorum loss, which scenario validation rejects.
          if (String(error).includes('faults')) return;
          throw error;
        }
        expect(brokenRows(recording)).toEqual([]);
        const slowest = slowestRequest(recording);
        if (slowest === undefined) return;
        const { title, outcome } = requestStory(recording, slowest, { recording, routes: routesOf(recording) });
        expect(`${title} ${outcome}`).not.toMatch(/NaN|undefined|Infinity/);
      }),
      { seed, numRuns: 25 },
    );
  });

  test('include three one-way delays via the leader, and five via a follower', () => {
    const { recording } = recorded(SHIPPED.get('hello')!);
    const ways = routesOf(recording).map(({ kind, isThroughLeader, typicalRow }) => {
      const far = stagesOf(recording, typicalRow).filter(({ fromUs, toUs }) => toUs - fromUs > 9000);
      return `${kind} ${isThroughLeader ? 'leader' : 'follower'}: ${far.map(({ name }) => name).join(' ')}`;
    });
    expect(ways.sort()).toEqual([
      'put follower: forward copy confirm tell answer',
      'put leader: copy confirm answer',
      'read follower: forward ask confirm tell answer',
      'read leader: ask confirm answer',
    ]);
  });

  test('show that a write was forwarded to a dead leader', () => {
    const { recording } = recorded(SHIPPED.get('leader-crash')!);
    const story = requestStory(recording, slowestRequest(recording)!, { recording, routes: routesOf(recording) });
    expect(story.title).toBe('A write through m3 failed after 7 s.');
    expect(story.attempts[0]!.rows[0]!.text).toBe('the proposal from m3 to m1 was lost');
  });
});
