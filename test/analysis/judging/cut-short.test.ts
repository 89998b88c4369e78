import { expect, test } from 'vitest';
import { isCutShort } from '../../../src/analysis/judging/cut-short.ts';
import { withoutMisleadingInterval } from '../../../src/analysis/statistics/many-comparisons.ts';
import { leastValues, pairedDifferences } from '../../../src/analysis/sweep/paired-differences.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { sweepFigure } from '../../../src/explain/sweep/sweep-report.ts';
import { runScenario } from '../../../src/run/index.ts';
import { madeUpSweep } from '../../explain/sweep/made-up-sweep.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

test.each([
  [49, true],
  [6, true],
  [5, false],
])('whether %i unanswered requests cancel a lead of 0 errors over 11: %s', (withUnanswered, expected) => {
  const [hanging, failing] = [[{ value: 0, unit: 'count', withUnanswered }], [{ value: 11, unit: 'count' }]];
  expect([isCutShort(hanging, failing), isCutShort(failing, hanging)]).toEqual([expected, expected]);
});

test('a sweep that is cut short names no winner, advises a longer run, and has a note in its figure', () => {
  const path = 'cluster.raft.election-timeout';
  const failing = madeUpSweep({ [path]: ['500ms', '2s'] }, () => ({ errors: 11 }));
  const metrics = { errors: { value: 0, unit: 'count', withUnanswered: 49 } };
  const cells = failing.cells.map((run) => (run.cell[path] === '2s' ? { ...run, metrics } : run));
  const swept = { ...failing, cells, metric: 'errors' };

  expect(sweepAnswer(swept).answer).toMatch(/cannot be compared .* still unanswered/);
  expect(sweepAnswer(swept).caveats).toContain('raise stop.after');
  expect(sweepFigure(swept)!.note).toMatch(/= 2 s, .* still unanswered/);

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
