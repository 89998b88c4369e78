import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import { Observations, parseScenario, runScenario } from '../../../src/index.js';
import { cdfOf, quantileOf } from '../../../src/report/cdf.js';
import { observeLatencies, pooled, recordedLatencies } from '../../../src/run/measuring/latency-counts.js';
import { Recorder } from '../../../src/run/recording/recorder.js';

test('latencies are rounded to three digits, and counted', () => {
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

test('a sweep and a report count the same requests: the failed ones too, but none of the warm-up', () => {
  const scenario = parseScenario(`
    name: crash
    stop: { after: 5s }
    cluster: { members: 3, leader: m1 }
    network: { members: { egress: { delay: 10ms } } }
    client: { request-timeout: 500ms }
    workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 50/s }
    faults: [{ at: 2s, action: crash, target: leader }]
    warm-up: 1s`);
  const observations = new Observations();
  const recorder = new Recorder(observations, ['m1', 'm2', 'm3']);
  const counted = observeLatencies(observations);
  const output = runScenario(scenario, { observations });
  const { metrics } = output.result;

  const { reads, writes, failed } = counted(output);
  expect(recordedLatencies(recorder.finish(output), output.result)).toEqual({ reads, writes, failed });
  const all = pooled([reads, writes]);
  // The metrics also have the few requests that were in flight when the warm-up ended.
  expect(Math.abs(metrics['wait_count']!.value - sum(all, ([, count]) => count))).toBeLessThan(8);
  expect(quantileOf(cdfOf([all]), 0.5) / metrics['wait_median']!.value).toBeCloseTo(1, 1);
  expect([metrics['errors']!.value > 0, all.at(-1)![0]]).toEqual([true, 500]);
});
