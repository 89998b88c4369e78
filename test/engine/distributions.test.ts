import { describe, expect, test } from 'vitest';
import { normalQuantile } from '../../src/engine/elementary.ts';
import { type DurationDistribution, InvariantError, meanUs, Streams, sampler } from '../../src/engine/index.ts';
import { SEEDS } from '../seeds.ts';
import { draw, moments, quantiles } from './moments.ts';

const COUNT = 100_000;
const SHARES = [0.05, 0.25, 0.5, 0.75, 0.95, 0.99];

interface Case {
  readonly of: DurationDistribution;
  readonly meanUs: number;
  /** Closed form of the inverse distribution function. */
  readonly quantile: (share: number) => number;
}

const NORMAL_QUANTILES = new Map([
  [0.05, -1.644854],
  [0.25, -0.67449],
  [0.5, 0],
  [0.75, 0.67449],
  [0.95, 1.644854],
  [0.99, 2.326348],
]);

test('normalQuantile matches the standard normal table', () => {
  for (const [share, z] of NORMAL_QUANTILES) expect(normalQuantile(share)).toBeCloseTo(z, 5);
});

/** The histogram buckets of a lognormal distribution with a median of 2 ms and sigma 0.6. */
const buckets = [
  ...SHARES.map((share) => ({
    upToUs: 2000 * Math.exp(0.6 * normalQuantile(share)),
    cumulativeCount: Math.round(share * 1e6),
  })),
  { upToUs: Number.POSITIVE_INFINITY, cumulativeCount: 1e6 },
];

/** Interpolates linearly between (share, value) points. */
function through(...points: readonly (readonly [number, number])[]): (share: number) => number {
  return (share) => {
    const above = points.findIndex(([at]) => at >= share);
    const [[x0, y0], [x1, y1]] = [points[above - 1]!, points[above]!];
    return y0 + ((share - x0) / (x1 - x0)) * (y1 - y0);
  };
}

const CASES: Readonly<Record<string, Case>> = {
  uniform: {
    of: { kind: 'uniform', minUs: 1000, maxUs: 5000 },
    meanUs: 3000,
    quantile: (share) => 1000 + 4000 * share,
  },
  normal: {
    of: { kind: 'normal', meanUs: 20_000, sdUs: 3000 },
    meanUs: 20_000,
    quantile: (share) => 20_000 + 3000 * normalQuantile(share),
  },
  exponential: {
    of: { kind: 'exponential', meanUs: 4000 },
    meanUs: 4000,
    quantile: (share) => -4000 * Math.log(1 - share),
  },
  lognormal: {
    of: { kind: 'lognormal', medianUs: 2000, sigma: 0.6 },
    meanUs: 2000 * Math.exp(0.18),
    quantile: (share) => 2000 * Math.exp(0.6 * normalQuantile(share)),
  },
  pareto: {
    of: { kind: 'pareto', scaleUs: 3000, shape: 4 },
    meanUs: 4000,
    quantile: (share) => 3000 * (1 - share) ** -0.25,
  },
  'empirical, unsorted samples': {
    of: { kind: 'empirical', samplesUs: [9000, 1000, 2000, 3000, 5000] },
    meanUs: (1500 + 2500 + 4000 + 7000) / 4,
    quantile: through([0, 1000], [0.25, 2000], [0.5, 3000], [0.75, 5000], [1, 9000]),
  },
  'histogram of a lognormal distribution': {
    of: { kind: 'histogram', buckets },
    meanUs: 2000 * Math.exp(0.18),
    quantile: (share) => 2000 * Math.exp(0.6 * normalQuantile(share)),
  },
  mixture: {
    of: {
      kind: 'mixture',
      parts: [
        { weight: 3, of: { kind: 'uniform', minUs: 0, maxUs: 1000 } },
        { weight: 1, of: { kind: 'uniform', minUs: 10_000, maxUs: 20_000 } },
      ],
    },
    meanUs: 0.75 * 500 + 0.25 * 15_000,
    quantile: through([0, 0], [0.75, 1000], [0.7500001, 10_000], [1, 20_000]),
  },
};

describe.each(Object.entries(CASES))('distribution: %s', (_, { of, meanUs: expectedUs, quantile }) => {
  test('meanUs matches the closed-form mean', () => {
    expect(meanUs(of) / expectedUs).toBeCloseTo(1, 6);
  });

  test.each(SEEDS)('samples have the expected mean and quantiles (seed %i)', (seed) => {
    const next = sampler(of, new Streams(seed.toString()).stream('draws'));
    const values = draw(COUNT, next);
    const { mean, meanError } = moments(values);
    expect(Math.abs(mean - expectedUs)).toBeLessThan(5 * meanError + 0.5);
    expect(values.every((value) => Number.isInteger(value) && value >= 0)).toBe(true);
    // Each sample quantile must lie between the exact quantiles at share ± 5 standard errors.
    quantiles(values, SHARES).forEach((value, i) => {
      const share = SHARES[i]!;
      const error = 5 * Math.sqrt((share * (1 - share)) / COUNT);
      const [lowUs, highUs] = [quantile(share - error), quantile(share + error)];
      expect(value).toBeGreaterThanOrEqual(lowUs - 1);
      expect(value).toBeLessThanOrEqual(highUs + 1);
    });
  });
});

test('samples from a bimodal histogram with a gap match the share of every bucket', () => {
  const counted = [
    { upToUs: 1000, cumulativeCount: 0 },
    { upToUs: 2000, cumulativeCount: 600 },
    { upToUs: 4000, cumulativeCount: 600 },
    { upToUs: 8000, cumulativeCount: 700 },
    { upToUs: 16_000, cumulativeCount: 1000 },
    { upToUs: Number.POSITIVE_INFINITY, cumulativeCount: 1000 },
  ];
  const next = sampler({ kind: 'histogram', buckets: counted }, new Streams('humps').stream('draws'));
  const values = draw(COUNT, next);
  for (const { upToUs, cumulativeCount } of counted) {
    const share = values.filter((value) => value <= upToUs).length / COUNT;
    expect(Math.abs(share - cumulativeCount / 1000)).toBeLessThan(0.01);
  }
  expect(Math.min(...values)).toBeGreaterThanOrEqual(1000);
  expect(Math.max(...values)).toBeLessThanOrEqual(16_000);
});

test('the tail of a histogram is extrapolated beyond its highest finite bound', () => {
  const counted = [
    { upToUs: 1000, cumulativeCount: 500 },
    { upToUs: 2000, cumulativeCount: 841 },
    { upToUs: Number.POSITIVE_INFINITY, cumulativeCount: 1000 },
  ];
  // The bounds are the median and one standard deviation above it, which is a factor of 2.
  const next = sampler({ kind: 'histogram', buckets: counted }, new Streams('tail').stream('draws'));
  const above = draw(COUNT, next).filter((value) => value > 4000).length / COUNT;
  expect(above).toBeGreaterThan(0.02);
  expect(above).toBeLessThan(0.026);
});

test.each([
  ['a few beyond a nearly empty last bucket', [6000, 6001, 6005]],
  ['a few among billions', [3e9, 3e9 + 1, 3e9 + 30]],
  ['half of all', [500, 501, 1000]],
  ['all', [0, 0, 1000]],
] as const)('the values beyond the last bound average at most twice that bound: %s', (_, [fast, bounded, total]) => {
  const upTo = (upToUs: number) => [
    { upToUs: 1, cumulativeCount: 0 },
    { upToUs: 2, cumulativeCount: fast },
    { upToUs: 4e6, cumulativeCount: fast },
    { upToUs: 8e6, cumulativeCount: bounded },
    { upToUs, cumulativeCount: total },
  ];
  // With a bound just above 8 s, the last bucket's values are all 8 s, and the other buckets are the same.
  const [open, closed] = [Number.POSITIVE_INFINITY, 8e6 + 1].map((upToUs) =>
    meanUs({ kind: 'histogram', buckets: upTo(upToUs) }),
  );
  const tailMeanUs = 8e6 + ((open! - closed!) * total) / (total - bounded);
  expect(tailMeanUs).toBeGreaterThan(15e6);
  expect(tailMeanUs).toBeLessThan(16.1e6);
});

test('the mean of a histogram counts the value in a nearly empty bucket between two full ones', () => {
  const mean = (between: number) =>
    meanUs({
      kind: 'histogram',
      buckets: [0, 500, 500, 500 + between, 1000].map((cumulativeCount, i) => ({
        upToUs: [999, 1000, 1e6, 2e6, 2e6 + 1][i]!,
        cumulativeCount,
      })),
    });
  // One of the 1000 values moves from 2 s to between 1 and 2 s, where a lognormal's mean is 1 / ln 2 s.
  expect(mean(0) - mean(1)).toBeCloseTo((2e6 - 1e6 / Math.LN2) / 1000, -1);
});

test('a constant distribution returns its rounded value without drawing a random number', () => {
  const streams = new Streams('1');
  const next = sampler({ kind: 'constant', valueUs: 12.6 }, streams.stream('a'));
  expect([next(), next()]).toEqual([13, 13]);
  expect(streams.stream('a').uniform()).toBe(new Streams('1').stream('a').uniform());
  expect(meanUs({ kind: 'constant', valueUs: 12.6 })).toBe(12.6);
});

test('samples from a normal distribution are clamped at 0', () => {
  const next = sampler({ kind: 'normal', meanUs: 10, sdUs: 100 }, new Streams('1').stream('a'));
  const values = draw(10_000, next);
  expect(Math.min(...values)).toBe(0);
  expect(values.filter((value) => value === 0).length / 10_000).toBeCloseTo(0.46, 1);
});

test('a Pareto distribution with shape 1 has an infinite mean', () => {
  expect(meanUs({ kind: 'pareto', scaleUs: 1, shape: 1 })).toBe(Number.POSITIVE_INFINITY);
});

test('an empirical distribution with one sample is constant', () => {
  const of: DurationDistribution = { kind: 'empirical', samplesUs: [70] };
  expect([meanUs(of), sampler(of, new Streams('1').stream('a'))()]).toEqual([70, 70]);
});

test('a nested mixture has the weighted mean of its parts', () => {
  const exponential: DurationDistribution = { kind: 'exponential', meanUs: 100 };
  const inner: DurationDistribution = { kind: 'mixture', parts: [{ weight: 0.5, of: exponential }] };
  const of: DurationDistribution = {
    kind: 'mixture',
    parts: [
      { weight: 0, of: { kind: 'constant', valueUs: 1e9 } },
      { weight: 2, of: inner },
    ],
  };
  expect(meanUs(of)).toBeCloseTo(100, 9);
  const values = draw(20_000, sampler(of, new Streams('1').stream('a')));
  expect(Math.abs(moments(values).mean - 100)).toBeLessThan(5 * moments(values).meanError);
});

test.each<[string, DurationDistribution]>([
  ['a uniform distribution whose minimum exceeds its maximum', { kind: 'uniform', minUs: 2, maxUs: 1 }],
  ['a Pareto distribution with shape 0', { kind: 'pareto', scaleUs: 1, shape: 0 }],
  ['an empirical distribution without samples', { kind: 'empirical', samplesUs: [] }],
  ['a histogram without buckets', { kind: 'histogram', buckets: [] }],
  ['a histogram whose buckets are all empty', { kind: 'histogram', buckets: [{ upToUs: 1, cumulativeCount: 0 }] }],
  [
    'a histogram whose buckets are out of order',
    {
      kind: 'histogram',
      buckets: [
        { upToUs: 2, cumulativeCount: 1 },
        { upToUs: 1, cumulativeCount: 2 },
      ],
    },
  ],
  [
    'a histogram whose cumulative counts decrease',
    {
      kind: 'histogram',
      buckets: [
        { upToUs: 1, cumulativeCount: 2 },
        { upToUs: 2, cumulativeCount: 1 },
      ],
    },
  ],
  [
    'a mixture with a total weight of 0',
    { kind: 'mixture', parts: [{ weight: 0, of: { kind: 'constant', valueUs: 1 } }] },
  ],
])('sampler rejects %s', (_, of) => {
  expect(() => sampler(of, new Streams('1').stream('a'))).toThrow(InvariantError);
});
