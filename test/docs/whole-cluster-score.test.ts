import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { agrees, wholeClusterScore } from '../../scripts/docs/running-clusters.ts';

/* Checks the score of the predictions for whole clusters, which docs/reference/accuracy.md shows. */

interface Range {
  readonly min: number;
  readonly median?: number;
  readonly max: number;
}

interface Prediction {
  readonly scenario: string;
  readonly compared: readonly string[];
  readonly predicted: Readonly<Record<string, Range | undefined>>;
}

interface Trial {
  readonly scenario: string;
  readonly metrics: Readonly<Record<string, number>>;
}

function recordsOf<T>(name: string): T[] {
  const lines = readFileSync(`measurements/whole-cluster/${name}.jsonl`, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

const predictions = recordsOf<Prediction>('predicted');
const trials = recordsOf<Trial>('measured');

/**
 * The rule of measurements/whole-cluster/README.md, written without the script's code, as an interval of accepted measurements.
 * Without a median, a measurement has to be acceptable whichever end of the range the median was at.
 */
function isAccepted(metric: string, measured: number, range: Range | undefined): boolean {
  if (range === undefined) return false;
  const medians = range.median === undefined ? [range.min, range.max] : [range.median];
  const isCount = /(_count|_failed|_lost|_not_ready)$/.test(metric);
  const isNear = medians.every((median) => {
    const slack = isCount && median <= 5 && measured <= 5 ? 1 : median / 5;
    return median - slack <= measured && measured <= median + slack;
  });
  return isNear || (range.min <= measured && measured <= range.max);
}

/** For each scenario that has a trial, whether each of its compared values is accepted. */
function countedOutcomes(): Map<string, boolean[]> {
  const outcomes = new Map<string, boolean[]>();
  for (const { scenario, compared, predicted } of predictions) {
    const own = trials.filter((trial) => trial.scenario === scenario);
    if (own.length === 0) continue;
    const meanOf = (metric: string): number => own.reduce((sum, { metrics }) => sum + metrics[metric]!, 0) / own.length;
    outcomes.set(
      scenario,
      compared.map((metric) => isAccepted(metric, meanOf(metric), predicted[metric])),
    );
  }
  return outcomes;
}

/** The agreeing values, all values, the scenarios without a miss, and all scenarios. */
const numbersIn = (score: string): number[] => score.match(/\d+/g)!.map(Number);

describe('the score of the predictions for whole clusters', () => {
  const outcomes = countedOutcomes();
  const values = [...outcomes.values()].flat();
  const withMiss = [...outcomes].filter(([, accepted]) => accepted.includes(false)).map(([scenario]) => scenario);
  const [agreeing, faultless] = [values.filter(Boolean).length, outcomes.size - withMiss.length];

  test('equals an independent count of all stored predictions', () => {
    expect(numbersIn(wholeClusterScore())).toEqual([agreeing, values.length, faultless, outcomes.size]);
  });

  test('loses a value and a scenario if one measurement is doubled', () => {
    const doubled = trials.map(({ scenario, metrics }) => ({
      scenario,
      metrics: scenario === 'churn-35' ? { ...metrics, writes: 2 * metrics['writes']! } : metrics,
    }));
    const score = wholeClusterScore({ trials: doubled });
    expect(numbersIn(score)).toEqual([agreeing - 1, values.length, faultless - 1, outcomes.size]);
  });

  test('leaves out a prediction whose trial has not been run', () => {
    const pending = { scenario: 'pending', compared: ['rollout'], predicted: { rollout: { min: 1, max: 2 } } };
    expect(wholeClusterScore({ predictions: [...predictions, pending] })).toBe(wholeClusterScore());
  });
});

test.each([
  ['20 % above the median agrees', 'rollout', 12, { min: 9, median: 10, max: 11 }, true],
  ['21 % above the median misses', 'rollout', 12.1, { min: 9, median: 10, max: 11 }, false],
  ['21 % below the median misses', 'rollout', 7.9, { min: 9, median: 10, max: 11 }, false],
  ['far from the median but inside the range agrees', 'rollout', 19, { min: 9, median: 10, max: 20 }, true],
  ['one above a small count agrees', 'leases_lost', 2, { min: 1, median: 1, max: 1 }, true],
  ['two above a small count misses', 'leases_lost', 3, { min: 1, median: 1, max: 1 }, false],
  ['one second above a short time misses', 'rollout', 2, { min: 1, median: 1, max: 1 }, false],
  ['near both ends of a range without a median agrees', 'rollout', 11.5, { min: 10, max: 11 }, true],
  ['near only one end of a range without a median misses', 'rollout', 12.5, { min: 10, max: 12 }, false],
  ['below a range whose end never came misses', 'rollout', 9, { min: 10 }, false],
  ['of a rollout that was predicted never to end misses', 'rollout', 359, undefined, false],
])('by the rule of agreement, a measurement %s', (_, metric, measured, simulated, expected) => {
  expect(agrees({ metric, measured, simulated })).toBe(expected);
});
