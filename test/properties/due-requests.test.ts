// @module-tag long
/*
 * The metrics must account for every request of a fixed-rate workload. Arrivals are evenly spaced, so the number of
 * requests can be calculated.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { inspectedRun } from './inspected-run.ts';
import { property } from './property.ts';
import { faultOf, isValid } from './scenarios.ts';

const oneOf = fc.constantFrom;
/** The run ends between two arrivals at every drawn rate. */
const RUN_SEC = 8.01;

const quorumLossAt = (at: string) => ['m2', 'm3'].map((target) => ({ at, action: 'crash', target }));

const drawn = fc
  .record({
    kind: oneOf('mixed', 'mixed', 'mixed', 'open-loop'),
    // Each of these operations is one request.
    operation: oneOf('put', 'create', 'get'),
    perSec: oneOf(5, 20, 50),
    callers: oneOf(undefined, 1, 2, 10),
    count: oneOf(0, 0, 30),
    timeout: oneOf('0s', '300ms', '2s'),
    delay: oneOf('0ms', '30ms'),
    faults: fc.oneof(fc.constant(quorumLossAt('3s')), fc.array(faultOf(['m1', 'm2', 'm3']), { maxLength: 2 })),
  })
  .map(({ kind, operation, perSec, callers, count, timeout, delay, faults }) => {
    const pace = { rate: `${perSec}/s`, arrivals: 'even', count, timeout };
    const scenario = {
      name: 'drawn',
      cluster: { leader: 'm1' },
      network: { members: { egress: { delay } } },
      workload:
        kind === 'mixed'
          ? { kind, streams: { only: { operation, callers, ...pace } } }
          : { kind, operations: 'put', ...pace },
      faults,
      'allow-quorum-loss': true,
      stop: { after: `${RUN_SEC}s` },
    };
    return { scenario, arrivals: Math.min(Math.floor(perSec * RUN_SEC), count || Infinity) };
  })
  .filter(({ scenario }) => isValid(scenario));

property('every scheduled request is counted as successful, failed or still open', {
  isSlow: true,
  of: drawn,
  cases: 40,
  sometimes: [
    'the workload was open-loop',
    'a request failed',
    'a request was unanswered',
    'a request waited for a caller',
  ],
  async holds({ scenario, arrivals }, _bench, saw) {
    const { value, inspected } = inspectedRun(scenario);
    const open = inspected.openRequests();
    saw('the workload was open-loop', scenario.workload.kind === 'open-loop');
    saw('a request failed', value('errors') > 0);
    saw('a request was unanswered', value('unanswered') > 0);
    saw(
      'a request waited for a caller',
      open.some(({ kind }) => kind.isQueued),
    );
    expect(value('operations') + value('errors') + open.length).toBe(arrivals);
  },
});

const queued = (callers: number | undefined, others: object) =>
  inspectedRun({
    name: 'queued',
    cluster: { leader: 'm1' },
    workload: { kind: 'mixed', streams: { writes: { operation: 'put', rate: '50/s', arrivals: 'even', callers } } },
    'allow-quorum-loss': true,
    stop: { after: '40s' },
    ...others,
  });

test.each([2, 2000, undefined])(
  'with %s callers, half of the requests fail if the quorum is lost for half of the run',
  (callers) => {
    const { metrics } = queued(callers, { faults: quorumLossAt('20s') });
    // The requests of the last second have no outcome yet.
    expect(metrics['failed_request_share']!.value).toBeCloseTo(19 / 39, 2);
    expect(metrics['latency_writes_p99']!.withUnanswered).toBeGreaterThan(1000);
  },
);

test('requests that were queued just before the end of a run do not count as failed', () => {
  const { metrics, inspected } = queued(2, { faults: [{ at: '39.5s', action: 'pause', target: 'm1' }] });
  expect(inspected.openRequests().length).toBeGreaterThan(20);
  expect(metrics['failed_request_share']!.value).toBe(0);
});

test('queued lease requests count as unanswered during an outage, but not while callers hold other leases', () => {
  const leases = (lifetime: string, faults: object[]) =>
    queued(undefined, {
      workload: {
        kind: 'mixed',
        streams: { leases: { operation: 'lease', rate: '10/s', arrivals: 'even', callers: 2, lifetime } },
      },
      faults,
    }).value('unanswered');
  expect(leases('0s', quorumLossAt('20s'))).toBeGreaterThan(180);
  expect(leases('1m', [])).toBe(0);
});

test.each([
  ['writes the keys of a lease', { lifetime: '1s', keys: 100 }, '10150ms'],
  ['requests the next lease', { lifetime: '5s', keys: 0 }, '5750ms'],
])('queued leases are not unanswered if a healthy run ends while the only caller %s', (_, options, after) => {
  const leases = { operation: 'lease', rate: '10/s', arrivals: 'even', callers: 1, ...options };
  const { inspected, value } = queued(undefined, {
    workload: { kind: 'mixed', streams: { leases } },
    network: { members: { egress: { delay: '100ms' } } },
    stop: { after },
  });
  expect(inspected.openRequests().length).toBeGreaterThan(40);
  expect(value('unanswered')).toBe(0);
});
