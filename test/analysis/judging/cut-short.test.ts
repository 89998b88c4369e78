import { expect, test } from 'vitest';
import { isCutShort, isUnderstated } from '../../../src/analysis/judging/cut-short.ts';
import { withoutMisleadingInterval } from '../../../src/analysis/statistics/many-comparisons.ts';
import { leastValues, pairedDifferences } from '../../../src/analysis/sweep/paired-differences.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { sweepFigure } from '../../../src/explain/sweep/sweep-report.ts';
import { runScenario } from '../../../src/run/index.ts';
import { BALANCER, madeUpSweep } from '../../explain/sweep/made-up-sweep.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

test.each([
  [49, true],
  [6, true],
  [5, false],
])('whether %i unanswered requests cancel a lead of 0 errors over 11: %s', (withUnanswered, expected) => {
  const [hanging, failing] = [[{ value: 0, unit: 'count', withUnanswered }], [{ value: 11, unit: 'count' }]];
  expect([isCutShort('errors', hanging, failing), isCutShort('errors', failing, hanging)]).toEqual([
    expected,
    expected,
  ]);
});

test('a sweep that is cut short names no winner, advises a longer run, and has a note in its figure', () => {
  const path = 'cluster.raft.election-timeout';
  const failing = madeUpSweep({ [path]: ['500ms', '2s'] }, () => ({ errors: 11 }));
  const metrics = { errors: { value: 0, unit: 'count', withUnanswered: 49 } };
  const cells = failing.cells.map((run) => (run.cell[path] === '2s' ? { ...run, metrics } : run));
  const swept = { ...failing, cells, metric: 'errors' };

  expect(sweepAnswer(swept).answer).toMatch(/cannot be compared .* still open/);
  expect(sweepAnswer(swept).caveats).toContain('raise stop.after');
  expect(sweepFigure(swept)!.note).toMatch(/= 2 s, .* still open/);

  const comparison = { axis: path, baseline: '500ms', metrics: ['errors'] };
  expect(leastValues('test', cells, comparison)).toEqual([]);
  expect(pairedDifferences('test', cells, comparison).map(withoutMisleadingInterval)).toMatchObject([
    { difference: -11, ciHigh: Number.NaN },
  ]);
});

test('a sweep advises a longer run once, even if it also has unfinished runs', () => {
  const path = 'cluster.raft.election-timeout';
  const failing = madeUpSweep({ [path]: ['500ms', '2s', '4s'] }, () => ({ errors: 11 }));
  const changes: Record<string, object> = { '2s': { value: 0, withUnanswered: 49 }, '4s': { isLowerBound: true } };
  const cells = failing.cells.map((run) => ({
    ...run,
    metrics: { errors: { ...run.metrics['errors']!, ...changes[run.cell[path]!] } },
  }));
  expect(sweepAnswer({ ...failing, cells, metric: 'errors' }).caveats.match(/raise stop\.after/gi)).toHaveLength(1);
});

/** Compares pick leader with round robin in `wait_mean`. Each side is its latency in ms, and optionally its `withOpen`. */
function answerFor(pickLeader: readonly number[], roundRobin: readonly number[]) {
  const plain = madeUpSweep({ [BALANCER]: ['round-robin', 'pick-leader'] }, () => ({}));
  const cells = plain.cells.map((run) => {
    const [ms, withOpen] = run.cell[BALANCER] === 'pick-leader' ? pickLeader : roundRobin;
    const found = { value: ms! + (run.replication - 1) / 100, unit: 'ms', ...(withOpen && { withOpen }) };
    return { ...run, metrics: { wait_mean: found } };
  });
  return sweepAnswer({ ...plain, cells, metric: 'wait_mean' });
}

test.each([
  ['a few open requests change nothing', [100, 120], [200], /pick leader is 2 times as fast/i],
  ['a side does not win by its open requests', [100, 900], [200], /cannot be compared .* still open/],
  ['nor does it tie', [201, 900], [200], /cannot be compared .* still open/],
  ['a side with many open requests can lose', [200, 900], [100], /pick leader takes at least 2 times as long/i],
  ['it wins if its open requests leave it far ahead', [100, 200], [1000], /pick leader is at most 10 times as fast/i],
  ['there is no ratio if both sides have many', [100, 200], [1000, 2000], /pick leader is faster than/i],
])('in a comparison, %s', (_, pickLeader, roundRobin, expected) => {
  expect(answerFor(pickLeader, roundRobin).answer).toMatch(expected);
});

test('open requests that are about to time out, like many before them, do not stop a comparison', () => {
  const [far, near] = ['10ms', '1ms'].map((delay) => {
    const scenario = resolved(`name: paused
cluster: { leader: m1 }
network: { members: { egress: { delay: ${delay} } } }
workload: { kind: mixed, streams: { writes: { operation: put, rate: 50/s, timeout: 1s } } }
faults: [{ at: 5s, action: pause, target: m3 }]
stop: { after: 15s }`);
    return runScenario(scenario, OPTIONS).result.metrics['latency_writes_p99']!;
  });
  expect(near!.withOpen).toBeGreaterThan(10 * near!.value);
  expect([isUnderstated('latency_writes_p99', [near]), isCutShort('latency_writes_p99', [far], [near])]).toEqual([
    false,
    false,
  ]);
});

test.each([
  ['wait_p95', true],
  ['api_latency_p95', true],
  ['put_latency_p95', false],
])('whether open requests stop a tie in %s although requests were lost: %s', (metric, expected) => {
  const calm = { value: 10, unit: 'ms', lostShare: 0.02 };
  expect(isCutShort(metric, [{ ...calm, withOpen: 500 }], [calm])).toBe(expected);
});

test('the share of failed requests is not advised if no open request is unanswered', () => {
  const { caveats } = answerFor([100, 900], [200]);
  expect(caveats).toContain('Raise stop.after');
  expect(caveats).not.toContain('failed_request_share');
});

/** The unanswered requests in each of ten runs of a stream with one caller. A request takes 150 ms. */
function unansweredIn(stream: string): readonly number[] {
  const scenario = resolved(`name: queue
cluster: { leader: m1 }
client: { balancer: pick-leader }
network: { members: { egress: { delay: 50ms } } }
workload:
  kind: mixed
  streams:
    queue: { ${stream}, callers: 1 }
stop: { after: 90s }`);
  const runs = Array.from({ length: 10 }, (_, replication) => runScenario(scenario, { ...OPTIONS, replication }));
  return runs.map(({ result }) => result.metrics['unanswered']?.value ?? 0);
}

test.for([
  { operation: 'put', requests: 1 },
  { operation: 'update', requests: 2 },
  { operation: 'list, keys: 20, limit: 2', requests: 10 },
])(
  'queued operations of $requests requests are unanswered only if the queue grows',
  { tags: 'long' },
  ({ operation, requests }) => {
    const atLoad = (ratio: number) =>
      unansweredIn(`operation: ${operation}, rate: ${(ratio / 0.15 / requests).toFixed(2)}/s`);
    expect(Math.max(...atLoad(0.7))).toBe(0);
    expect(Math.min(...atLoad(2))).toBeGreaterThan(0);
  },
);
