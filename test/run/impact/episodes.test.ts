/* `recovery` is timed from the fault that caused the trouble, whatever other faults a plan has. */

import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../scenarios.ts';

const PLAN = `
name: plan
cluster: { members: 3, leader: m1 }
workload: { kind: open-loop, operations: put, rate: 40/s, timeout: 1s }
measure: [recovery]
stop: { after: 60s }
`;
const BACKUP = '{ at: 3s, action: save-snapshot, target: m3 }';
const LATE_CRASH = '{ at: 30s, action: crash, target: leader, for: 3s }';
const LASTING_LOSS = '{ at: 5s, action: packet-loss, target: m1, ratio: 0.5% }';

function metricsOf(faults: readonly string[], settings: Record<string, string> = {}) {
  const scenario = resolved(PLAN, { faults: `[${faults.join()}]`, ...settings });
  const { result, history, startUs } = runScenario(scenario, { ...OPTIONS, history: true });
  const retransmitted = history!.findLast(({ invokedUs, returnedUs }) => returnedUs! - invokedUs > 25_000);
  const lastSlowSec = ((retransmitted?.invokedUs ?? Number.NaN) - startUs) / 1e6;
  return { recovery: result.metrics['recovery']!, noWrites: result.metrics['no_writes']!, lastSlowSec };
}

test.each([
  ['a backup', BACKUP],
  ['a disk that stays a little slower', '{ at: 3s, action: slow-disk, target: m3, extra: 100us }'],
  ['a brief outage', '{ at: 3s, action: pause, target: m1, for: 500ms }'],
])('%s does not lengthen the recovery from a crash 27 s later', (_, earlier) => {
  const { recovery } = metricsOf([earlier, LATE_CRASH]);
  expect(recovery.isLowerBound).toBeUndefined();
  expect(recovery.value).toBeGreaterThan(0.9);
  expect(recovery.value).toBeLessThan(3);
});

test('of several episodes, the longest counts', () => {
  const { recovery } = metricsOf(['{ at: 5s, action: pause, target: m2, for: 9s }', LATE_CRASH]);
  expect(recovery.value).toBeGreaterThan(8.5);
  expect(recovery.value).toBeLessThan(10);
});

test('faults without a calm time between them make one episode', () => {
  const stalls = [5, 8, 11].map((at) => `{ at: ${at}s, action: pause, target: m1, for: 500ms }`);
  expect(metricsOf(stalls).recovery.value).toBeCloseTo(6.5, 0);
});

test('each crash of a crash loop is an episode of its own', () => {
  const { recovery, noWrites } = metricsOf(['{ at: 5s, action: crash, target: leader, for: 2s, every: 7s }']);
  expect(recovery.value).toBeLessThan(3);
  expect(noWrites.value).toBeGreaterThan(7);
});

test('a repeated stall keeps its own episodes beside a harmless fault that lasts', () => {
  const lasting = '{ at: 3s, action: slow-disk, target: m3, extra: 100us }';
  const stall = '{ at: 8s, action: slow-disk, target: m1, extra: 200ms, for: 6s, every: 12s }';
  const { recovery } = metricsOf([lasting, stall], { 'stop.after': '44s' });
  expect([recovery.value < 8, recovery.isLowerBound]).toEqual([true, undefined]);
});

test('one request per second is enough to show a calm time', () => {
  const crashes = [10, 28].map((at) => `{ at: ${at}s, action: crash, target: leader, for: 3s }`);
  expect(metricsOf(crashes, { 'workload.rate': '1/s' }).recovery.value).toBeLessThan(5);
});

test('a member that stays down does not turn the usual lost packets into trouble', () => {
  const network = '{ members: { egress: { delay: 5ms, loss: 0.3% } } }';
  const settings = { network, seed: '2', 'workload.timeout': '2s' };
  const { recovery } = metricsOf(['{ at: 3s, action: crash, target: m1 }'], settings);
  expect([recovery.value < 3, recovery.isLowerBound]).toEqual([true, undefined]);
});

test.each([
  ['alone', []],
  ['beside harmless steps', ['{ at: 10s, action: compact, target: m2, every: 9s }']],
  ['beside a frequent step', ['{ at: 6s, action: compact, target: m1, every: 1s }']],
])('there is no recovery from packet loss that never ends, %s', { tags: 'slow' }, (_, steps) => {
  for (const seed of range(1, 9)) {
    const { recovery } = metricsOf([LASTING_LOSS, ...steps], { seed: String(seed) });
    expect([recovery.value > 5, recovery.isLowerBound], `seed ${seed}`).toEqual([true, true]);
  }
});

test('a harmless delay that is mostly in force does not take the blame for packet loss that never ends', () => {
  const delay = '{ at: 6s, action: egress-delay, target: m3, delay: 100us, for: 2s, every: 3s }';
  const { recovery } = metricsOf([LASTING_LOSS, delay]);
  expect([recovery.value > 30, recovery.isLowerBound]).toEqual([true, true]);
});

const compactionsAt = (times: readonly number[]) => times.map((at) => `{ at: ${at}s, action: compact, target: m1 }`);

test.each([
  ['every second', ['{ at: 1s, action: compact, target: m1, every: 1s }']],
  ['written out for every second', compactionsAt(range(1, 55))],
  ['written out for every third second', compactionsAt(range(1, 55, 3))],
])('a compaction %s does not cut the episode of packet loss that ends', (_, steps) => {
  const loss = '{ at: 5s, action: packet-loss, target: m1, ratio: 0.5%, for: 45s }';
  for (const seed of ['1', '2', '3']) {
    const { recovery, lastSlowSec } = metricsOf([loss, ...steps], { seed, 'workload.rate': '20/s' });
    expect(lastSlowSec, `seed ${seed}`).toBeGreaterThan(15);
    expect(recovery.value, `seed ${seed}`).toBeGreaterThan(lastSlowSec - 5);
  }
});

test('two slowing faults with a calm time between them are separate episodes, even beside frequent compactions', () => {
  const stalls = [5, 30].map((at) => `{ at: ${at}s, action: slow-disk, target: m1, extra: 50ms, for: 5s }`);
  const { recovery } = metricsOf([...stalls, '{ at: 1s, action: compact, target: m1, every: 1s }']);
  expect(recovery.value).toBeCloseTo(5, 0);
});
