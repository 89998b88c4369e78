/* A late slow request on a lossy network is not the time to recover, but a lasting slowdown or outage still is no recovery. */
// @module-tag long

import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../scenarios.ts';

const LOSSY = `
name: lossy
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 2ms, loss: 0.1% } } }
allow-quorum-loss: true
workload: { kind: open-loop, operations: put, rate: 20/s, timeout: 2s }
measure: [recovery]
stop: { after: 60s }
`;
const CRASH = '{ at: 5s, action: crash, target: leader, for: 4s }';

/** The replications in which `recovery < 15s` would pass. */
function passing(faults: readonly string[], replications: number): readonly number[] {
  const scenario = resolved(LOSSY, { faults: `[${faults.join()}]` });
  return range(replications).filter((replication) => {
    const { value, isLowerBound } = runScenario(scenario, { ...OPTIONS, replication }).result.metrics['recovery']!;
    return !isLowerBound && value < 15;
  });
}

test('a lossy cluster recovers from a leader crash within 15 s in every replication', { tags: 'slow' }, () => {
  expect(passing([CRASH], 10)).toEqual(range(10));
});

test.each([
  ['a slow disk', ['{ at: 6s, action: slow-disk, target: m2, extra: 100ms }']],
  ['a delay', ['{ at: 6s, action: egress-delay, target: m2, delay: 50ms }']],
  ['more packet loss', ['{ at: 6s, action: packet-loss, target: m2, ratio: 3% }']],
  ['a lost quorum', ['{ at: 20s, action: crash, target: m2 }', '{ at: 20s, action: crash, target: m3 }']],
  ['stalls without a calm time between them', ['{ at: 20s, every: 3s, action: pause, target: leader, for: 300ms }']],
])('no replication recovers within 15 s from a crash and %s', { tags: 'slow' }, (_, faults) => {
  expect(passing([CRASH, ...faults], 4)).toEqual([]);
});

test.each(['crash', 'change-members'])('no recovery is seen if %s puts a lossy link into the quorum', (action) => {
  const scenario = resolved(LOSSY, {
    network:
      '{ members: { egress: { delay: 1ms, loss: 0.02% } }, links: [{ from: m1, to: m3, delay: 1ms, loss: 0.5% }] }',
    'client.endpoints': '[m1]',
    faults: `[{ at: 6s, action: ${action}, target: m2 }]`,
    'stop.after': '120s',
  });
  expect(runScenario(scenario, OPTIONS).result.metrics['recovery']!.value).toBeGreaterThan(15);
});

test('no recovery is seen if the new leader has a lossier path', () => {
  const scenario = resolved(LOSSY, {
    network: '{ links: [{ from: m2, to: m1, delay: 1ms, loss: 1% }, { from: m2, to: m3, delay: 40ms }] }',
    'client.endpoints': '[m1]',
    faults: '[{ at: 6s, action: move-leader, target: m2 }]',
    'stop.after': '120s',
  });
  expect(runScenario(scenario, OPTIONS).result.metrics['recovery']!.value).toBeGreaterThan(15);
});

test('no recovery is seen if a promoted learner puts a lossy link into the quorum', () => {
  const scenario = resolved(LOSSY, {
    'cluster.members': '[m1, m2, m3, { name: m4, spare: true }]',
    network: '{ links: [{ from: m1, to: m3, delay: 1ms, loss: 0.5% }, { from: m1, to: m4, delay: 40ms }] }',
    'client.endpoints': '[m1]',
    faults: '[{ at: 6s, action: add-learner, target: m4, promote: true }]',
    'stop.after': '120s',
  });
  expect(runScenario(scenario, OPTIONS).result.metrics['recovery']!.value).toBeGreaterThan(15);
});

test.each([
  ['one step', ['{ at: 6s, action: replace-member, target: m3 }']],
  [
    'two steps',
    ['{ at: 3s, action: change-members, target: m3 }', '{ at: 6s, action: add-learner, target: m3, promote: true }'],
  ],
])(
  'a lossy cluster recovers from a replacement in %s, which leaves it with the same voters',
  { tags: 'slow' },
  (_, faults) => {
    expect(passing(faults, 6)).toEqual(range(6));
  },
);
