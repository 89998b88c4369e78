import { describe, expect, test } from 'vitest';
import { compareCells, compareValues } from '../../../src/analysis/judging/comparison.ts';
import { meaningOf } from '../../../src/analysis/judging/metric-meaning.ts';
import { Measurements } from '../../../src/run/measuring/measurements.ts';
import { RUN_METRICS } from '../../../src/run/measuring/metrics.ts';
import type { MetricMeaning } from '../../../src/run/result.ts';

describe('the outcome of a comparison', () => {
  const NONE = undefined;
  const won = { kind: 'different', winner: 'cell' };

  test.each([
    [
      'is a material difference for a clear gain',
      [84, 83, 85],
      [104, 103, 106],
      { ...won, isTested: true, isMaterial: true },
    ],
    ['is an immaterial difference for a gain of 0.1 %', [99.9, 99.9], [100, 100], { ...won, isMaterial: false }],
    ['is an untested difference for a gain in a single pair', [84], [104], { ...won, isTested: false }],
    ['is no significant difference for noise', [9, 12, 10], [10, 10, 11], { kind: 'no-significant-difference' }],
    [
      'is no significant difference if the pairs differ but the means are equal',
      [9, 11],
      [11, 9],
      { kind: 'no-significant-difference' },
    ],
    ['is "identical" if every pair is equal', [9, 11], [9, 11], { kind: 'identical' }],
    ['is "not comparable" for a single pair of close values', [100], [100.1], { reason: 'single-pair' }],
    [
      'is "not comparable" if only some reference runs have a value',
      [9, 2, 3, 9.1],
      [9, NONE, NONE, 9],
      { reason: 'survivors-only' },
    ],
    ['ignores pairs in which neither run has a value', [5, NONE, 5.1], [9, NONE, 9.2], won],
    ['is "not comparable" if one side has no values', [5, 6], [NONE, NONE], { reason: 'no-value' }],
    ['is "not comparable" if one side has no runs', [5, 6], [], { reason: 'missing-runs' }],
  ])('%s', (_, values, reference, outcome) => {
    expect(compareValues('total', values, reference).outcome).toMatchObject(outcome);
  });

  test('has no ratio if only some reference runs have a value', () => {
    const { paired, reference } = compareValues('total', [9, 2, 3], [9, NONE, NONE]);
    expect([paired!.ratio, paired!.brokenPairs, reference!.missing]).toEqual([undefined, 2, 2]);
  });
});

describe('the meaning of a metric', () => {
  test('always has a direction, which for a speed metric matches the unit', () => {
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
  ])('is declared for %s (better: %s, isSpeed: %s)', (metric, better, isSpeed) => {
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

  test('must be declared by a plug-in for a comparison to report a winner or a speed-up', () => {
    expect(compareBursts()).toEqual([undefined, undefined]);
    expect(compareBursts({ better: 'higher', isSpeed: false })).toEqual(['reference', undefined]);
    expect(compareBursts({ better: 'lower', isSpeed: true })).toEqual(['cell', 2]);
    expect(() => compareBursts({ better: 'less' } as never)).toThrow(/the meaning of burst: expected .*"less"/);
  });
});
