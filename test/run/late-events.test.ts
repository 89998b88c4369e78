import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/run.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CUT_OFF = `name: events
cluster: { members: 3, leader: m1 }
workload:
  kind: mixed
  streams:
    put: { operation: put, prefix: /k/, rate: 40/s, arrivals: even, to: m1 }
    other: { operation: put, rate: 5/s, to: m1 }
    w: { operation: watch, prefix: /k/, callers: 2, to: m2 }
faults: [{ at: 2.01s, action: partition, target: m2, from: peers }]
stop: { after: 12.01s }`;

function eventsWith(set: Record<string, string>) {
  const { metrics } = runScenario(resolved(CUT_OFF, set), OPTIONS).result;
  const [late, missing, lagSec] = ['watch_events_late', 'watch_events_missing', 'watch_lag'].map(
    (name) => metrics[`${name}_w`]!.value,
  );
  return { late, missing, lagSec };
}

test('a healthy cluster has no late or missing watch events', () => {
  expect(eventsWith({ faults: '[]' })).toEqual({ late: 0, missing: 0, lagSec: expect.closeTo(0, 1) });
});

test('watches on a partitioned member count every undelivered event older than 1 s as missing', () => {
  expect(eventsWith({})).toEqual({ late: 0, missing: 2 * 9 * 40, lagSec: expect.closeTo(10, 1) });
});

test('watch events held up by a paused member count as late, not missing', () => {
  const { late, ...rest } = eventsWith({ 'faults[0]': '{ at: 2s, action: pause, target: m2, for: 5s }' });
  expect(rest).toEqual({ missing: 0, lagSec: expect.closeTo(5, 0) });
  expect(late! / 2 / 40).toBeCloseTo(4, 0);
});

test('watches with require-leader leave a partitioned member after about four seconds', () => {
  const watches = '{ operation: watch, prefix: /k/, callers: 20, connections: 20, require-leader: true }';
  const { missing, lagSec } = eventsWith({ 'workload.streams.w': watches });
  expect(missing).toBe(0);
  expect(lagSec).toBeGreaterThan(3);
  expect(lagSec).toBeLessThan(5.2);
});
