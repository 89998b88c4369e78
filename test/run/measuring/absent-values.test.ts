import { expect, test } from 'vitest';
import { compareCells } from '../../../src/analysis/judging/comparison.ts';
import { projectionWarnings } from '../../../src/analysis/judging/projections.ts';
import { estimateOf } from '../../../src/analysis/statistics/estimate.ts';
import { parseScenario, runScenario } from '../../../src/library.ts';
import { RUN_METRICS } from '../../../src/run/measuring/metrics.ts';

const without = { replication: 0, metrics: {} };
const withOne = (metric: string) => ({ replication: 0, metrics: { [metric]: { value: 1, unit: 'count' } } });

test('every count metric declares whether a missing value means zero', () => {
  const undeclared = RUN_METRICS.filter(
    ({ unit, ifAbsent }) => unit === 'count' && ifAbsent !== 'zero' && ifAbsent !== 'no-value',
  );
  expect(undeclared).toEqual([]);
});

test.each(['after_fault_terms_to_leader', 'sequential_requests', 'listed_keys_all_mean'])(
  'a run without %s is excluded from means and comparisons',
  (metric) => {
    expect(estimateOf([withOne(metric), without], { metric, unit: 'count' })).toMatchObject({
      mean: 1,
      n: 1,
      missing: 1,
    });
    expect(compareCells([without], [withOne(metric)], { metric, unit: 'count' }).outcome).toEqual({
      kind: 'not-comparable',
      reason: 'no-value',
    });
  },
);

test.each(['errors: timeout', 'put_latency_count', 'listed_keys_all_count', 'count_of_a_plug_in'])(
  '%s counts as 0 in a run that does not report it',
  (metric) => {
    expect(estimateOf([withOne(metric), without], { metric, unit: 'count' })).toMatchObject({ mean: 0.5, n: 2 });
  },
);

test('time_to_quota is measured instead of projected if the run reaches the quota', () => {
  const workload = { kind: 'open-loop', operations: 'put', rate: '10/s', arrivals: 'even', 'value-size': '100kB' };
  const scenario = {
    name: 'full',
    cluster: { raft: { 'quota-backend-bytes': '8MB' } },
    workload,
    stop: { after: '12s' },
  };
  const { metrics } = runScenario(parseScenario(JSON.stringify(scenario))).result;
  // 1 MB per second.
  expect(metrics['time_to_quota']!.value).toBeCloseTo(8, 0);
  expect(projectionWarnings(metrics)).toEqual([]);
});
