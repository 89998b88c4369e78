// @module-tag long
/* Holds the request dialog against the events of drawn runs with partitions, slow disks, pauses and hedging. */

import { sum } from 'd3-array';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { requestStory } from '../../../src/explain/why/request-story.ts';
import type { Wait } from '../../../src/explain/why/wait-chain.ts';
import { followRequest } from '../../../src/page/stage/followed-request.ts';
import { Ways } from '../../../src/page/stage/ways.ts';
import { attemptsOf } from '../../../src/run/recording/attempts.ts';
import { faultSpans } from '../../../src/run/recording/fault-spans.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';
import { durationText } from '../../../src/words/duration.ts';
import { recorded } from '../../page/recorded.ts';
import { SEEDS } from '../../seeds.ts';
import { isBorneOut, notableRows } from './true-waits.ts';

const BASE = `
name: drawn
cluster: { leader: m1 }
allow-quorum-loss: true
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 40/s, count: 240 }
stop: { after: 20s }
`;

/** Without faults, no wait of these runs is as long: a message takes 40 ms at most. */
const LONG_US = 100_000;

const fault = fc
  .record({
    action: fc.constantFrom(
      'partition',
      'partition, from: all',
      'slow-disk, extra: 300ms',
      'slow-disk, extra: 1500ms',
      'pause',
      'crash',
      'egress-delay, delay: 300ms',
      'message-loss, ratio: 0.4',
    ),
    target: fc.constantFrom('leader', 'follower', 'm1', 'm2', 'm3'),
    atMs: fc.integer({ min: 0, max: 4000 }),
    forMs: fc.integer({ min: 200, max: 4000 }),
  })
  .map(({ action, target, atMs, forMs }) => `{ at: ${atMs}ms, target: ${target}, for: ${forMs}ms, action: ${action} }`);

const settings = fc.record(
  {
    seed: fc.integer({ min: 1, max: 1e6 }).map(String),
    'cluster.members': fc.constantFrom('3', '5'),
    'network.members.egress.delay': fc.constantFrom('0ms', '5ms', '40ms'),
    'client.balancer': fc.constantFrom('round-robin', 'pick-leader', 'random'),
    'client.request-timeout': fc.constantFrom('1s', '2s', '8s'),
    'client.hedging': fc.constantFrom('{ delay: 20ms }', '{ delay: 150ms, attempts: 3 }'),
    faults: fc.array(fault, { minLength: 1, maxLength: 3 }).map((faults) => `[${faults.join(', ')}]`),
  },
  { requiredKeys: ['seed', 'cluster.members', 'network.members.egress.delay', 'client.request-timeout', 'faults'] },
);

/** Whether a wait is at a member or link that a fault had hit, or is a wait for a leader or for earlier requests. */
function isWellPlaced(recording: Recording, { name, member, peers = [], toUs }: Wait): boolean {
  if (['election', 'former-leader', 'round'].includes(name)) return true;
  const hit = faultSpans(recording.moments).flatMap((each) => (each.fromUs < toUs ? each.member : []));
  // The client's wait for a connection is on its links to all members.
  const places = member === undefined ? recording.members : [member, ...peers].map((each) => recording.members[each]!);
  return places.some((place) => hit.includes(place));
}

test.each(SEEDS)("a request's rows add up, match its messages, and blame no healthy member (seed %i)", async (seed) => {
  const seen = new Set<string>();
  const check = (drawn: Readonly<Record<string, string>>): void => {
    const { recording } = recorded(BASE, drawn);
    const ways = new Ways(recording);
    const { issuedUs, endedUs } = recording.requests.columns;
    for (const row of notableRows(recording)) {
      const story = requestStory(recording, row, undefined);
      const rows = story.attempts.flatMap((attempt) => attempt.rows);
      const waits = rows.flatMap((each) => each.waits).sort((a, b) => a.fromUs - b.fromUs);
      const about = `${row}: ${story.title} ${story.reason}`;

      expect([...waits.map(({ fromUs }) => fromUs), endedUs[row]], about).toEqual([
        issuedUs[row],
        ...waits.map(({ toUs }) => toUs),
      ]);
      expect(
        sum(rows, ({ us }) => us),
        about,
      ).toBe(endedUs[row]! - issuedUs[row]!);
      expect(
        waits.filter((wait) => !isBorneOut(recording, row, wait)),
        about,
      ).toEqual([]);
      const longWaits = rows
        .filter(({ us, text }) => us > LONG_US && text !== 'shorter waits')
        .flatMap((each) => each.waits);
      const isMisplaced = (wait: Wait): boolean => wait.toUs - wait.fromUs > LONG_US && !isWellPlaced(recording, wait);
      expect(longWaits.filter(isMisplaced), about).toEqual([]);

      // The sentence restates the bold rows, and the diagram highlights every attempt and every message of the rows.
      for (const { text } of rows.filter(({ isLargest }) => isLargest)) {
        const us = sum(rows, (each) => (each.text === text ? each.us : 0));
        expect(story.reason).toContain(`${durationText(us)} for ${text}`);
      }
      const { fromUs, toUs, includes } = followRequest(recording, row);
      const drawnWays = [...ways.between(fromUs, toUs, 1e6), ...ways.ofClients(fromUs, toUs, 1e6).ways].filter(
        includes,
      );
      const inFlight = waits.filter(({ name }) => name === 'message').map(({ message }) => `m${message}`);
      expect(
        drawnWays.map(({ key }) => key),
        about,
      ).toEqual(expect.arrayContaining(inFlight));
      const attempts = attemptsOf(recording, row);
      expect(
        drawnWays.filter(({ kind }) => kind === 'request'),
        about,
      ).toHaveLength(attempts.length);
      expect(story.attempts).toHaveLength(Math.max(1, attempts.length));

      for (const { name } of longWaits) seen.add(name);
      for (const { isHedge } of attempts.slice(1)) seen.add(isHedge ? 'hedged' : 'retried');
    }
  };
  await fc.assert(fc.property(settings, check), { seed, numRuns: 40 });
  expect([...seen]).toEqual(expect.arrayContaining(['disk', 'message', 'fault', 'election', 'hedged', 'retried']));
});
