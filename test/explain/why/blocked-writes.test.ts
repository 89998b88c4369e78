import { expect, test } from 'vitest';
import { stuckWritesOf } from '../../../src/explain/why/blocked-writes.ts';
import { recorded } from '../../page/recorded.ts';

const WRITES = `
name: stuck
cluster: { leader: m1 }
client: { request-timeout: 1s }
workload: { kind: open-loop, operations: put, rate: 100/s, count: 300 }
stop: { after: 20s }
`;
const killed = (...members: string[]): string =>
  `[${members.map((member, i) => `{at: ${1000 + 100 * i}ms, action: crash, target: ${member}, for: 5s}`).join(', ')}]`;

test('writes are reported as stuck, with the reason, if the leader loses its majority', () => {
  const { recording } = recorded(WRITES, { faults: killed('m2', 'm3'), 'allow-quorum-loss': 'true' });
  expect(stuckWritesOf(recording)).toEqual([
    { atUs: recording.startUs + 1_100_000, text: expect.stringMatching(/m1 still leads, but two of three members/) },
  ]);
});

test('writes are not reported as stuck while the leader has a majority', () => {
  expect(stuckWritesOf(recorded(WRITES, { faults: killed('m2') }).recording)).toEqual([]);
});
