import { expect, test } from 'vitest';
import { thinnedRecording } from '../../../src/explain/recording/thinned.ts';
import { type RequestStory, requestStory } from '../../../src/explain/why/request-story.ts';
import { requestRates } from '../../../src/page/charts/request-rates.ts';
import { attemptsOf } from '../../../src/run/recording/attempts.ts';
import { slowestRequest } from '../../../src/run/recording/counted.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';
import { recorded } from '../../page/recorded.ts';

const WRITES = `
name: held-up
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: { name: fixed, to: m1 }, request-timeout: 3s }
allow-quorum-loss: true
workload: { kind: open-loop, operations: put, rate: 20/s, count: 100 }
stop: { after: 20s }
`;
const READS = { 'workload.operations': 'lget' };
const dead = (...members: string[]): string =>
  members.map((member) => `{ at: 2s, action: crash, target: ${member}, for: 9s }`).join(', ');

/** The statements that held for at least a tenth of a request's time, the longest first. */
function mainRows({ attempts, tookUs }: RequestStory): readonly string[] {
  const rows = attempts.flatMap((attempt) => attempt.rows).filter(({ us }) => us >= tookUs / 10);
  return rows.sort((a, b) => b.us - a.us).map(({ text }) => text);
}

test.each([
  [
    'a partitioned leader',
    READS,
    '{ at: 2s, action: partition, target: m1, for: 9s }',
    /^m1 had no read index for the request; m1 knew no leader$/,
    ["m1's partition from its peers"],
  ],
  ['a missing majority', {}, dead('m2', 'm3'), /^m1 had not committed the write/, ["m2's crash", "m3's crash"]],
  ['a disk that is always slow', { 'cluster.disk': '{ fsync: 400ms }' }, '', /^m\d's disk was syncing the WAL/, []],
  [
    'a network delay',
    {},
    '{ at: 2s, action: egress-delay, target: m1, delay: 200ms, for: 2s }',
    /the append was in flight from m1 to m[23]/,
    ["m1's egress delay"],
  ],
  [
    'a defragmentation',
    { 'cluster.prefill': '{ size: 300MB, keys: 2000 }' },
    '{ at: 2s, action: defragment, target: m1 }',
    /^m1 had not executed the request/,
    ["m1's defragmentation"],
  ],
])('the slowest request shows %s', (_, settings, faults, rows, listed) => {
  const { recording } = recorded(WRITES, { ...settings, faults: `[${faults}]` });
  const story = requestStory(recording, slowestRequest(recording)!, undefined);
  expect(mainRows(story).join('; ')).toMatch(rows);
  expect(story.faults.map(({ text }) => text)).toEqual(listed);
});

/** The story of the first request through a member from this time on. */
function storyAt(recording: Recording, name: string, sec: number) {
  const { issuedUs, member } = recording.requests.columns;
  const isIt = (us: number, row: number) =>
    us >= recording.startUs + sec * 1e6 && recording.members[member[row]!] === name;
  return requestStory(recording, issuedUs.findIndex(isIt), undefined);
}

const through = (member: string) => ({ 'client.balancer': `{ name: fixed, to: ${member} }` });

test('a partitioned follower shows that it knew no leader, beside its partition', () => {
  const faults = '[{ at: 1s, action: partition, target: m3, for: 3s }]';
  const story = storyAt(recorded(WRITES, { ...through('m3'), faults }).recording, 'm3', 3.1);
  expect(mainRows(story)[0]).toBe('m3 knew no leader');
  expect(story.faults.map(({ text }) => text)).toEqual(["m3's partition from its peers"]);
});

test("a commit index that waits behind the leader's slow WAL write shows that write", () => {
  const faults = '[{ at: 1s, action: slow-disk, target: m1, extra: 200ms, for: 3s }]';
  const { recording } = recorded(WRITES, { ...through('m3'), faults });
  for (const sec of [2.3, 2.6])
    expect(mainRows(storyAt(recording, 'm3', sec))[0]).toBe("m1's disk was syncing the WAL");
});

test('a write that waits for a busy CPU does not show a disk at work', () => {
  const { recording } = recorded(WRITES, {
    cluster: '{ leader: m1, disk: memory, cpu: { cores: 1, speed: 0.4 }, prefill: { size: 20MB, keys: 2000 } }',
    faults: '[{ at: 1s, action: overload, target: m1, for: 1s }]',
    'workload.count': '40',
  });
  const story = storyAt(recording, 'm1', 1.5);
  expect(story.tookUs).toBeGreaterThan(50_000);
  expect(mainRows(story).join()).not.toContain('syncing');
});

test('a request that arrives only after its timeout was not received, and its title says that it failed', () => {
  const faults = '[{ at: 2s, action: partition, target: m1, from: all, for: 3s }]';
  const story = storyAt(recorded(WRITES, { faults, 'client.request-timeout': '2s' }).recording, 'm1', 2.1);
  expect([story.title, ...mainRows(story)]).toEqual([
    'A write through m1 failed after 2 s.',
    'm1 had not received the request',
  ]);
  expect(story.outcome).toMatch(/^It ended with ".*deadline exceeded"\.$/);
});

test('a change of members is listed only beside the requests during which it happened', () => {
  const { recording } = recorded(WRITES, {
    faults: '[{ at: 1s, action: change-members, change: remove, target: m3 }]',
  });
  expect(storyAt(recording, 'm1', 3).faults).toEqual([]);
});

test("a write through a healthy new leader shows the slow follower's disk", () => {
  const { recording } = recorded(WRITES, {
    'client.balancer': '{ name: fixed, to: m3 }',
    faults: `[{ at: 1s, action: slow-disk, target: m2, extra: 300ms, for: 9s }, ${dead('m1')}]`,
  });
  const electedUs = recording.moments.findLast(({ kind }) => kind === 'became-leader')!.atUs;
  const story = storyAt(recording, 'm3', (electedUs - recording.startUs) / 1e6 - 0.1);
  const rows = story.attempts[0]!.rows.filter(({ us }) => us > 100_000);
  expect(rows.map(({ text }) => text)).toEqual(["m2's disk was syncing the WAL"]);
});

test('a request that fails early shows nothing that happened after its end', () => {
  const { recording } = recorded(WRITES, {
    'cluster.members': '5',
    'client.balancer': '{ name: fixed, to: m2 }',
    'client.request-timeout': '500ms',
    faults: `[{ at: 2s, action: slow-disk, target: m1, extra: 3s, for: 1s }, { at: 2.6s, action: crash, target: m2, for: 5s }]`,
  });
  const story = storyAt(recording, 'm2', 2);
  expect(mainRows(story)).toEqual(["m1's disk was syncing the WAL"]);
  expect(story.faults.map(({ text }) => text)).toEqual(["m1's slow disk"]);
});

const HEDGED = {
  ...READS,
  'client.balancer': 'round-robin',
  'client.hedging': '{ delay: 40ms }',
  faults: '[{ at: 1s, action: pause, target: m3, for: 2s }]',
};

test('a hedged read shows each attempt, also in a thinned recording', () => {
  const { recording } = recorded(WRITES, HEDGED);
  for (const each of [recording, thinnedRecording(recording, 2)]) {
    const row = each.requests.otherAttempts.request.at(-1)!;
    const { attempts } = requestStory(each, row, undefined);
    expect(attemptsOf(each, row).map(({ isHedge }) => isHedge)).toEqual([0, 1]);
    expect(attempts.map(({ heading }) => heading).join('; ')).toMatch(
      /^Attempt 1, sent to m3: cancelled; Attempt 2, a hedge, sent to m\d after 40 ms: succeeded$/,
    );
    expect(attempts[1]!.rows.map(({ text }) => text).join()).toContain('the heartbeat was in flight from m1 to m2');
  }
});

test('the chart of requests counts hedges, as the members do', () => {
  const { recording, result } = recorded(WRITES, HEDGED);
  const counts = requestRates(recording, 100).perSec.map(([rate]) => Math.round(rate! * 100));
  expect(result.metrics['hedges_sent']!.value).toBeGreaterThan(0);
  expect(counts).toEqual(result.members.map(({ requests }) => requests['range']));
});
