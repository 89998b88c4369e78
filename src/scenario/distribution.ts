/*
 * Declares how a scenario writes a random duration, and converts what is written to a `DurationDistribution`.
 *
 * `declareKey(type)(help)` declares one key, and `duration(help)` and the like are its shorthands. `derived(type, convert)`
 * converts a value after parsing. In a map with `isLayer`, every key may be omitted.
 */

import type { Complain, DurationDistribution, HistogramBucket } from '../engine/index.ts';
import { declareKey, derived, duration, map, number, positiveDuration, wholeNumber } from './declare.ts';
import { pastedHistogram, pastedProblem } from './pasted-histogram.ts';

const INFINITE = derived({ type: 'one-of', words: ['+Inf', 'Infinity'] }, () => Number.POSITIVE_INFINITY);

const BUCKETS = {
  type: 'list',
  of: map('a bucket', {
    le: declareKey({ type: 'any-of', of: [{ type: 'duration' }, INFINITE] })('upper bound of the bucket, or +Inf'),
    count: wholeNumber('number of values up to the bound', { min: 0 }),
  }),
  minLength: 1,
} as const;

const SIMPLE = {
  constant: map('always the same value', { value: duration('the value') }),
  uniform: map('any value between two bounds', { min: duration('the lower bound'), max: duration('the upper bound') }),
  normal: map('a normal distribution, cut off at 0', {
    mean: duration('its mean'),
    sd: duration('its standard deviation'),
  }),
  exponential: map('times between independent events', { mean: duration('their mean') }),
  lognormal: map('most values near the median, and a long tail', {
    median: positiveDuration('the median'),
    sigma: number('standard deviation of the logarithm', { min: 0, max: 10 }),
  }),
  pareto: map('a very long tail', {
    scale: positiveDuration('the smallest value'),
    shape: number('the larger, the shorter the tail', { above: 0, max: 1000 }),
  }),
  empirical: declareKey({ type: 'list', of: { type: 'duration' }, minLength: 1 })(
    'measured values, interpolated linearly',
  ),
  histogram: declareKey({ type: 'any-of', of: [BUCKETS, { type: 'text' }] })(
    "measured buckets with cumulative counts, or their lines pasted from a member's /metrics",
  ),
} as const;

const SIMPLE_DISTRIBUTION = derived(
  { type: 'any-of', of: [{ type: 'duration' }, { type: 'map', isLayer: true, of: SIMPLE }] },
  toDistribution,
);

const MIXTURE = declareKey({
  type: 'list',
  of: map('a component', {
    weight: number('weight of this component, relative to the others', { min: 0 }),
    of: declareKey(SIMPLE_DISTRIBUTION)('the distribution of this component'),
  }),
  minLength: 1,
})('one of several distributions, drawn by weight');

/** How long something takes: `2ms`, or a map such as `{ normal: { mean: 2ms, sd: 1ms } }`. */
export const DISTRIBUTION = derived(
  { type: 'any-of', of: [{ type: 'duration' }, { type: 'map', isLayer: true, of: { ...SIMPLE, mixture: MIXTURE } }] },
  toDistribution,
);

export const distribution = declareKey(DISTRIBUTION);

type Bucket = { readonly le: number; readonly count: number };

/** A map has one key, the kind of the distribution; its values are named as those of `DurationDistribution`. */
function toDistribution(read: number | Readonly<Record<string, unknown>>, complain: Complain): DurationDistribution {
  if (typeof read === 'number') return { kind: 'constant', valueUs: read };
  const [[kind, value] = ['', undefined], ...others] = Object.entries(read);
  if (kind === '' || others.length > 0) {
    complain([], 'one distribution (uniform, normal, exponential, lognormal, pareto, empirical, histogram or mixture)');
  }
  switch (kind) {
    case 'empirical':
      return { kind, samplesUs: value as readonly number[] };
    case 'mixture': {
      const parts = value as Extract<DurationDistribution, { kind: 'mixture' }>['parts'];
      if (!parts.some(({ weight }) => weight > 0)) complain([kind], 'at least one weight above 0');
      return { kind, parts };
    }
    case 'histogram': {
      const isPasted = typeof value === 'string';
      const buckets = isPasted
        ? pastedHistogram(value)
        : (value as readonly Bucket[]).map(({ le, count }) => ({ upToUs: le, cumulativeCount: count }));
      const textProblem = isPasted ? pastedProblem(value) : undefined;
      const problem = textProblem === undefined ? histogramProblem(buckets) : { expected: textProblem, path: [] };
      if (problem !== undefined) complain([kind, ...(isPasted ? [] : problem.path)], problem.expected);
      return { kind, buckets };
    }
    default: {
      const distribution = { kind, ...(value as object) } as DurationDistribution;
      if (distribution.kind === 'uniform' && distribution.maxUs < distribution.minUs) {
        complain([kind, 'max'], 'max not below min');
      }
      return distribution;
    }
  }
}

function histogramProblem(buckets: readonly HistogramBucket[]) {
  if (buckets.length === 0) {
    return { expected: 'lines such as etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 557', path: [] };
  }
  for (let i = 1; i < buckets.length; i++) {
    if (buckets[i]!.upToUs <= buckets[i - 1]!.upToUs) return { expected: 'ascending upper bounds', path: [i, 'le'] };
    if (!(buckets[i]!.cumulativeCount >= buckets[i - 1]!.cumulativeCount)) {
      return { expected: 'cumulative counts, each at least the one before', path: [i, 'count'] };
    }
  }
  if (buckets.at(-1)!.cumulativeCount === 0) return { expected: 'at least one observation', path: [] };
  const hasFinite = buckets.some(({ upToUs }) => upToUs > 0 && upToUs < Number.POSITIVE_INFINITY);
  return hasFinite ? undefined : { expected: 'at least one finite bound above 0', path: [] };
}
