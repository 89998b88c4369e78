// @module-tag long
import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/run.ts';
import { OPTIONS, resolved } from './scenarios.ts';

/** Returns the peer traffic in GB. The snapshot arrives within seconds, but takes half a minute to write. */
const sentGb = (fault = '') => {
  const text = `
name: slow-snapshot
cluster: { members: 3, leader: m1, disk: gp3, raft: { quota-backend-bytes: 8GiB }, prefill: { size: 4GB, keys: 10000 } }
client: { endpoints: [m1, m2] }
workload: { kind: open-loop, operations: put, rate: 1/s }
faults: [{ at: 2s, action: replace-member, target: m3 }, ${fault}]
stop: { after: 200s }`;
  return runScenario(resolved(text), OPTIONS).result.metrics['peer_sent']!.value / 1e9;
};

test('a leader sends a snapshot once, however long its receiver takes to write it', () => {
  expect(sentGb()).toBeCloseTo(4, 1);
});

test('a leader sends a snapshot again if its receiver loses power while writing it', () => {
  expect(sentGb('{ at: 25s, action: power-off, target: m3, for: 5s }')).toBeCloseTo(8, 1);
});
