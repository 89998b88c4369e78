import { describe, expect, test } from 'vitest';
import { compareCells, compareValues } from '../../../src/run/judging/comparison.js';
import { meaningOf } from '../../../src/run/judging/metric-meaning.js';
import { Measurements } from '../../../src/run/measuring/measurements.js';
import { RUN_METRICS } from '../../../src/run/measuring/metrics.js';
import type { MetricMeaning } from '../../../src/run/result.js';

describe('the outcome of a comparison', () => {
  const NONE = undefined;
  const won = { kind: 'different', winner: 'cell' };

  test.each([
    ['a clear gain', [84, 83, 85], [104, 103, 106], { ...won, isTested: true, isMaterial: true }],
    ['a gain of 0.1 %', [99.9, 99.9], [100, 100], { ...won, isMaterial: false }],
    ['a gain in one pair', [84], [104], { ...won, isTested: false }],
    ['noise', [9, 12, 10], [10, 10, 11], { kind: 'no-significant-difference' }],
    ['equal means of unequal pairs', [9, 11], [11, 9], { kind: 'no-significant-difference' }],
    ['equal pairs', [9, 11], [9, 11], { kind: 'identical' }],
    ['one close pair', [100], [100.1], { reason: 'single-pair' }],
    ['survivors', [9, 2, 3, 9.1], [9, NONE, NONE, 9], { reason: 'survivors-only' }],
    ['pairs in which neither run has a value', [5, NONE, 5.1], [9, NONE, 9.2], won],
    ['no value on one side', [5, 6], [NONE, NONE], { reason: 'no-value' }],
    ['no run on one side', [5, 6], [], { reason: 'missing-runs' }],
  ])('%s', (_, values, reference, outcome) => {
    expect(compareValues('total', values, reference).outcome).toMatchObject(outcome);
  });

  test('survivors have no ratio', () => {
    const { paired, reference } = compareValues('total', [9, 2, 3], [9, NONE, NONE]);
    expect([paired!.ratio, paired!.brokenPairs, reference!.missing]).toEqual([undefined, 2, 2]);
  });
});

describe('the meaning of a metric', () => {
  test('is declared in full, and only a metric with a better direction is a speed', () => {
    const wrong = RUN_METRICS.filter(({ better, isSpeed, unit }) => {
      if (isSpeed) return better === 'lower' ? !['s', 'ms'].includes(unit) : better !== 'higher' || unit !== '1/s';
      return !['lower', 'higher', 'neither'].includes(better);
    });
    expect(wrong).toEqual([]);
  });

  test.each([
    ['acknowledged_writes', 'higher', false],
    ['after_fault_successes', 'higher', false],
    ['time_to_quota', 'higher', false],
    ['cpu_m1', 'neither', false],
    ['request_share_m3', 'neither', false],
    ['latency_reads_p99', 'lower', true],
    ['put_latency_count', 'neither', false],
    ['throughput_reads', 'higher', true],
    ['benchmark_reads: requests_per_second', 'higher', true],
    ['lost_leases', 'lower', false],
    ['failed_requests', 'lower', false],
    ['drill.leader-dies.no_controllers', 'lower', false],
    ['drill.leader-dies.p99', 'lower', true],
    ['burst_mean', 'neither', false],
  ])('%s: %s is better; a speed: %s', (metric, better, isSpeed) => {
    expect(meaningOf({ metric })).toMatchObject({ better, isSpeed });
  });

  /** Compares bursts of 10 ms with bursts of 20 ms, which a plug-in has observed. */
  function compareBursts(meaning?: MetricMeaning) {
    const runs = (ms: number) =>
      [0, 1].map((replication) => {
        const measurements = new Measurements();
        measurements.observe('burst', 'ms', ms, meaning && { meaning });
        return { replication, metrics: measurements.metrics() };
      });
    const { outcome, paired } = compareCells(runs(10), runs(20), { metric: 'burst_mean', unit: 'ms' });
    return [outcome.kind === 'different' && outcome.winner, paired!.speedup?.value];
  }

  test("a plug-in's metric has a winner and a speed-up only as declared", () => {
    expect(compareBursts()).toEqual([undefined, undefined]);
    expect(compareBursts({ better: 'higher', isSpeed: false })).toEqual(['reference', undefined]);
    expect(compareBursts({ better: 'lower', isSpeed: true })).toEqual(['cell', 2]);
    expect(() => compareBursts({ better: 'less' } as never)).toThrow(/the meaning of burst: expected .*"less"/);
  });
});
