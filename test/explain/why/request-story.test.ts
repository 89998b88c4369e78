import { expect, test } from 'vitest';
import { requestStory } from '../../../src/explain/why/request-story.js';
import { slowestRequest } from '../../../src/run/recording/counted.js';
import { recorded } from '../../page/recorded.js';

const WRITES = `
name: held-up
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: { name: fixed, to: m1 } }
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
    /m1 was partitioned from its peers/,
  ],
  ['a partitioned leader (reads)', READS, '{ at: 2s, action: partition, target: m1, for: 9s }', /m1 was partitioned/],
  ['a missing majority', {}, dead('m2', 'm3'), /^m1 waited for a majority, but two of three members were missing/],
  [
    'four missing members out of seven',
    { 'cluster.members': '7' },
    dead('m2', 'm3', 'm4', 'm5'),
    /majority, but four of seven members/,
  ],
  [
    'a slow disk',
    {},
    '{ at: 2s, action: slow-disk, target: m1, extra: 600ms, for: 3s }',
    /^m1 waited [\d.]+ m?s for its disk/,
  ],
  ['a disk that is always slow', { 'cluster.disk': '{ fsync: 400ms }' }, '', /^m1 waited .* for its disk/],
  [
    'a network delay',
    {},
    '{ at: 2s, action: egress-delay, target: m1, delay: 200ms, for: 2s }',
    /m1's messages were delayed/,
  ],
  [
    'a defragmentation',
    { 'cluster.prefill': '{ size: 300MB, keys: 2000 }' },
    '{ at: 2s, action: defragment, target: m1 }',
    / at m1 took .* In that time, m1 defragmented/,
  ],
  [
    'lost messages',
    { ...READS, 'client.balancer': '{ name: fixed, to: m3 }', 'workload.rate': '2/s', 'workload.count': '30' },
    '{ at: 0s, action: message-loss, target: m1, ratio: 0.4 }',
    /^m\d's .* got lost.* and had to be sent again/,
  ],
])('the explanation of the slowest request identifies %s', (_, settings, faults, reason) => {
  const { recording } = recorded(WRITES, { ...settings, faults: `[${faults}]` });
  expect(requestStory(recording, slowestRequest(recording)!, undefined).reason).toMatch(reason);
});
