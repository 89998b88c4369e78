import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import { parseScenario } from '../../../src/index.ts';
import { pooled, quantileMs } from '../../../src/run/measuring/latency-counts.ts';
import { runScenario } from '../../../src/run/run.ts';
import { OPTIONS } from '../scenarios.ts';

test('pooled() rounds latencies to three significant digits and merges their counts', () => {
  expect(
    pooled([
      [[150.4, 1]],
      [
        [90.04, 1],
        [90.01, 2],
      ],
    ]),
  ).toEqual([
    [90, 3],
    [150, 1],
  ]);
});

test('the latency CDF and the metrics both include failed requests and exclude the warm-up', () => {
  const scenario = parseScenario(`
    name: crash
    stop: { after: 5s }
    cluster: { members: 3, leader: m1 }
    network: { members: { egress: { delay: 10ms } } }
    client: { request-timeout: 500ms }
    workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 50/s }
    faults: [{ at: 2s, action: crash, target: leader }]
    warm-up: 1s`);
  const { result, latencies } = runScenario(scenario.settings, { ...OPTIONS, keeps: { latencies: true } });
  const { metrics } = result;

  const { reads, writes, failed } = latencies!;
  const all = pooled([reads, writes]);
  expect(sum(all, ([, count]) => count)).toBe(metrics['wait_count']!.value);
  expect(failed!.reads + failed!.writes).toBe(metrics['errors']!.value);
  expect(quantileMs(all, 0.5) / metrics['wait_median']!.value).toBeCloseTo(1, 2);
  expect([metrics['errors']!.value > 0, all.at(-1)![0]]).toEqual([true, 500]);
});

test('a quantile of a histogram is interpolated between the two nearest latencies', () => {
  const histogram = [
    [10, 3],
    [810, 1],
  ] as const;
  expect([0, 0.5, 0.75, 1].map((share) => quantileMs(histogram, share))).toEqual([10, 10, 210, 810]);
  expect(quantileMs([[7, 1]], 0.99)).toBe(7);
});
