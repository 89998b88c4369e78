import { serialize } from 'node:v8';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Sample } from '../../../src/run/measuring/sample.ts';
import { mean, quantile } from '../../../src/run/statistics/statistics.ts';
import { SEEDS } from '../../seeds.ts';

function sampleOf(values: Iterable<number>): Sample {
  const sample = new Sample();
  for (const value of values) sample.add(value);
  return sample;
}

describe('a sample', () => {
  it('computes the exact mean and quantiles of its values', async () => {
    const value = fc.oneof(fc.integer({ min: 0, max: 30 }), fc.double({ noNaN: true, min: -1e3, max: 1e9 }));
    const run = fc.property(fc.array(value, { minLength: 1, maxLength: 400 }), fc.nat(400), (values, asked) => {
      const sample = new Sample();
      values.forEach((each, i) => {
        sample.add(each);
        // Reading a quantile midway must not affect later results.
        if (i === asked) sample.quantile(0.5);
      });
      const sorted = Float64Array.from(values).sort();
      expect(sample.count).toBe(values.length);
      expect(sample.mean + 0).toBe(mean(values) + 0);
      // Adding 0 makes -0 the same as 0.
      for (const q of [0, 0.01, 0.5, 0.95, 0.99, 1]) expect(sample.quantile(q) + 0).toBe(quantile(sorted, q) + 0);
    });
    for (const seed of SEEDS) await fc.assert(run, { seed, numRuns: 300 });
  });

  it('keeps its quantiles exact when its buffer of new values overflows', () => {
    const many = Array.from({ length: 100_000 }, (_, i) => ((i * 7919) % 40_000) / 1000);
    const [sample, sorted] = [sampleOf(many), Float64Array.from(many).sort()];
    for (const q of [0, 0.01, 0.5, 0.99, 1]) expect(sample.quantile(q)).toBe(quantile(sorted, q));
  });

  it('stores 200,000 observations of 1,000 distinct values in under 40 kB', () => {
    const many = Array.from({ length: 200_000 }, (_, i) => ((i * 7919) % 1000) / 1000);
    expect(serialize({ ...sampleOf(many) }).length).toBeLessThan(40_000);
  });
});
