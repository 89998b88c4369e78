import { expect, test } from 'vitest';
import { thinnedRecording } from '../../../src/explain/recording/thinned.ts';
import { requestStory } from '../../../src/explain/why/request-story.ts';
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

test.each([
  [
    'a partitioned leader (writes)',
    {},
    '{ at: 2s, action: partition, target: m1, for: 9s }',
    /for m2 and m3 to respond to the leader m1/,
  ],
  ['a partitioned leader (reads)', READS, '{ at: 2s, action: partition, target: m1, for: 9s }', /for a new leader/],
  ['a missing majority', {}, dead('m2', 'm3'), /for m2 and m3 to respond to the leader m1/],
  [
    'four missing members out of seven',
    { 'cluster.members': '7' },
    dead('m2', 'm3', 'm4', 'm5'),
    /for m2, m3, m4 and m5 to respond/,
  ],
  [
    'a slow disk',
    {},
    '{ at: 2s, action: slow-disk, target: m1, extra: 600ms, for: 3s }',
    /^It waited [\d.]+ m?s for m1's disk/,
  ],
  ['a disk that is always slow', { 'cluster.disk': '{ fsync: 400ms }' }, '', /^It waited .* for m1's disk/],
  [
    'a network delay',
    {},
    '{ at: 2s, action: egress-delay, target: m1, delay: 200ms, for: 2s }',
    /200 ms for the append from m1 to m[23]/,
  ],
  [
    'a defragmentation',
    { 'cluster.prefill': '{ size: 300MB, keys: 2000 }' },
    '{ at: 2s, action: defragment, target: m1 }',
    /for m1, during its defragmentation/,
  ],
  [
    'a slow disk beside a rolling restart',
    { 'client.balancer': '{ name: fixed, to: m3 }', 'workload.rate': '40/s', 'workload.count': '240' },
    '{ at: 1s, action: rolling-restart, target: m1 }, { at: 1s, action: slow-disk, extra: 300ms, target: m3, for: 3s }',
    /^(?!.*rolling restart).* for m3's disk/,
  ],
  [
    'lost messages',
    { ...READS, 'client.balancer': '{ name: fixed, to: m3 }', 'workload.rate': '2/s', 'workload.count': '30' },
    '{ at: 0s, action: message-loss, target: m1, ratio: 0.4 }',
    /for a retry after the lost .* from m1 to m\d/,
  ],
])('the explanation of the slowest request identifies %s', (_, settings, faults, reason) => {
  const { recording } = recorded(WRITES, { ...settings, faults: `[${faults}]` });
  expect(requestStory(recording, slowestRequest(recording)!, undefined).reason).toMatch(reason);
});

/** The story of the first request through a member from this time on. */
function storyAt(recording: Recording, name: string, sec: number) {
  const { issuedUs, member } = recording.requests.columns;
  const isIt = (us: number, row: number) =>
    us >= recording.startUs + sec * 1e6 && recording.members[member[row]!] === name;
  return requestStory(recording, issuedUs.findIndex(isIt), undefined);
}

test('a request that arrives only after its timeout waited for nothing but its own trip', () => {
  const faults = '[{ at: 2s, action: partition, target: m1, from: all, for: 3s }]';
  const { recording } = recorded(WRITES, { faults, 'client.request-timeout': '2s' });
  expect(storyAt(recording, 'm1', 2.1).reason).toMatch(
    /^It waited 2 s for the request to m1, which did not arrive in time\./,
  );
});

test("a write through a healthy new leader waits for the election, and then for a slow follower's disk", () => {
  const { recording } = recorded(WRITES, {
    'client.balancer': '{ name: fixed, to: m3 }',
    faults: `[{ at: 1s, action: slow-disk, target: m2, extra: 300ms, for: 9s }, ${dead('m1')}]`,
  });
  const electedUs = recording.moments.findLast(({ kind }) => kind === 'became-leader')!.atUs;
  const story = storyAt(recording, 'm3', (electedUs - recording.startUs) / 1e6 - 0.1);
  const rows = story.attempts[0]!.rows.filter(({ us }) => us > 100_000);
  expect(rows.map(({ text }) => text)).toEqual(["m2's disk"]);
  expect(story.reason).toMatch(/^It waited \S+ m?s for m2's disk/);
});

test('a request that fails early is not explained by what happened after its end', () => {
  const { recording } = recorded(WRITES, {
    'cluster.members': '5',
    'client.balancer': '{ name: fixed, to: m2 }',
    'client.request-timeout': '500ms',
    faults: `[{ at: 2s, action: slow-disk, target: m1, extra: 3s, for: 1s }, { at: 2.6s, action: crash, target: m2, for: 5s }]`,
  });
  expect(storyAt(recording, 'm2', 2).reason).toMatch(/^It waited \S+ ms for m1's disk\./);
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
    const { reason, attempts } = requestStory(each, row, undefined);
    expect(attemptsOf(each, row).map(({ isHedge }) => isHedge)).toEqual([0, 1]);
    expect(reason).toMatch(
      /^m3 had not responded after 40 ms, so the client also asked (m\d)\. The response came from \1\./,
    );
    expect(attempts.map(({ heading }) => heading).join('; ')).toMatch(
      /^Attempt 1, sent to m3: cancelled; Attempt 2, a hedge, sent to m\d after 40 ms: succeeded$/,
    );
    expect(attempts[1]!.rows.map(({ text }) => text).join()).toContain('the heartbeat from m1 to m2');
  }
});

test('the chart of requests counts hedges, as the members do', () => {
  const { recording, result } = recorded(WRITES, HEDGED);
  const counts = requestRates(recording, 100).perSec.map(([rate]) => Math.round(rate! * 100));
  expect(result.metrics['hedges_sent']!.value).toBeGreaterThan(0);
  expect(counts).toEqual(result.members.map(({ requests }) => requests['range']));
});
