// @module-tag long
import { describe, expect, it } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { mean } from '../../../src/run/statistics/statistics.ts';
import { latinHypercube } from '../../../src/scenario/sweep/latin-hypercube.ts';

const draws = (seed = 'test') => new Streams(seed).stream('samples');

describe('a Latin hypercube', () => {
  it.each([
    [1, 1],
    [2, 3],
    [50, 2],
    [300, 12],
  ])('of %i points in %i dimensions has one point per stratum in each dimension', (points, dimensions) => {
    const sample = latinHypercube({ points, dimensions }, draws());
    for (let dimension = 0; dimension < dimensions; dimension++) {
      const parts = sample.map((point) => Math.floor(point[dimension]! * points)).sort((a, b) => a - b);
      expect(parts).toEqual(Array.from({ length: points }, (_, i) => i));
    }
  });

  it('keeps its closest points over twice as far apart as random sampling does', () => {
    const closest = (sample: readonly (readonly number[])[]): number => {
      const distances = sample.flatMap((a, i) =>
        sample.slice(0, i).map((b) => Math.hypot(...a.map((place, dimension) => place - b[dimension]!))),
      );
      return Math.min(...distances);
    };
    const spread = Array.from({ length: 20 }, (_, seed) =>
      closest(latinHypercube({ points: 40, dimensions: 3 }, draws(`${seed}`))),
    );
    const random = Array.from({ length: 20 }, (_, seed) => {
      const stream = draws(`${seed}`);
      return closest(Array.from({ length: 40 }, () => [stream.uniform(), stream.uniform(), stream.uniform()]));
    });
    expect(mean(spread)).toBeGreaterThan(2 * mean(random));
  });
});
