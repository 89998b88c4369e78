import { average } from '../results.ts';
import { BALANCER, DELAY, OPERATIONS, type Runs, TO_FOLLOWER, TO_LEADER } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const RATE = 'workload.rate';

const arriving = (rate: string, count: number): Runs => ({
  scenario: 'latency-open-loop',
  set: { [DELAY]: '15ms', 'workload.count': String(count) },
  axes: { [OPERATIONS]: ['lget', 'put'], [BALANCER]: [TO_LEADER, TO_FOLLOWER], [RATE]: [rate] },
  replications: 4,
});
const SELDOM = arriving('5/s', 400);
const OFTEN = arriving('50/s', 1500);

/** Requests that arrive at random times, with an egress delay of 15 ms. */
const MEASURED = [
  { op: 'lget', balancer: TO_FOLLOWER, rate: '5/s', meanMs: 83.5 },
  { op: 'lget', balancer: TO_FOLLOWER, rate: '50/s', meanMs: 109.4 },
  { op: 'lget', balancer: TO_LEADER, rate: '5/s', meanMs: 48.9 },
  { op: 'lget', balancer: TO_LEADER, rate: '50/s', meanMs: 60.7 },
  { op: 'put', balancer: TO_FOLLOWER, rate: '5/s', meanMs: 81.6, medianMs: 79.2, p95Ms: 90.7 },
  { op: 'put', balancer: TO_FOLLOWER, rate: '50/s', meanMs: 82.7, medianMs: 80.4, p95Ms: 95.1 },
  { op: 'put', balancer: TO_LEADER, rate: '5/s', meanMs: 52.1, medianMs: 49.7, p95Ms: 61.1 },
  { op: 'put', balancer: TO_LEADER, rate: '50/s', meanMs: 54.1, medianMs: 52.1, p95Ms: 68.1 },
] as const;

/** Reads that arrive during a ReadIndex round wait for the next one. Source: measurements of etcd 3.4.23. */
export const readIndex: Suite = {
  name: 'read-index',
  summary: 'linearizable reads, 5 and 50 per second, that wait for the next ReadIndex round; writes do not wait',
  runs: [SELDOM, OFTEN],
  figures: MEASURED.map(
    (row): Measurement => ({
      name: `${row.op} mean`,
      cell: { [OPERATIONS]: row.op, [BALANCER]: row.balancer, [RATE]: row.rate },
      unit: 'ms',
      measured: row.meanMs,
      simulated: average(row.rate === '5/s' ? SELDOM : OFTEN, `${row.op}_latency_mean`),
      tolerance: row.op === 'put' ? { from: row.medianMs, to: row.p95Ms } : 0.06,
    }),
  ),
  notes: [
    'The egress delay is 15 ms. Accepted: 6 % for reads; for writes, from the measured median to the 95th percentile.',
  ],
};
