// @module-tag long
import { describe, expect, it } from 'vitest';
import {
  adjustedSignificanceLevel,
  atSignificanceLevel,
  isSignificant,
  withAdjustedIntervals,
} from '../../../src/analysis/statistics/many-comparisons.ts';
import { type Stream, Streams } from '../../../src/engine/index.ts';
import type { DifferenceRow } from '../../../src/run/result.ts';
import { confidenceInterval } from '../../../src/run/statistics/statistics.ts';
import { studentTQuantile, studentTTail } from '../../../src/run/statistics/student-t.ts';

describe("Student's t", () => {
  it.each([
    // R: qt(1 - error / 2, degrees).
    [0.05, 1, 12.706205],
    [0.05, 4, 2.776445],
    [0.01, 9, 3.249836],
    [0.001, 2, 31.599055],
    [0.001, 19, 3.883406],
    [1e-4, 5, 11.17771],
    [1e-5, 30, 5.299451],
    [1e-6, 199, 5.049095],
  ])('for a two-sided probability of %f and %i degrees of freedom is %f', (error, degrees, t) => {
    expect(studentTQuantile(error, degrees)).toBeCloseTo(t, 5);
    expect(studentTTail(t, degrees) / error).toBeCloseTo(1, 4);
  });
});

/** Draws paired differences around their true means. */
function drawn(draws: Stream, truths: readonly number[], n = 10): DifferenceRow[] {
  return truths.map((truth, i) => {
    const { mean: difference, ...interval } = confidenceInterval(
      Array.from({ length: n }, () => truth + draws.normal()),
    );
    const [mean, baselineMean] = [difference, 0];
    return {
      scenario: 'x',
      cell: {},
      value: `${i}`,
      metric: 'm',
      unit: 's',
      mean,
      baselineMean,
      difference,
      ...interval,
    };
  });
}

describe('the correction for multiple comparisons', () => {
  it('limits false positives to about 5 % of sweeps with no real difference', () => {
    const draws = new Streams('no difference').stream('draws');
    const rows = Array.from({ length: 2000 }, () => drawn(draws, Array(20).fill(0)));
    const showing = (all: readonly (readonly DifferenceRow[])[]) =>
      all.filter((own) => own.some(isSignificant)).length / all.length;
    expect(showing(rows)).toBeGreaterThan(0.6);
    expect(showing(rows.map(withAdjustedIntervals))).toBeGreaterThan(0.03);
    expect(showing(rows.map(withAdjustedIntervals))).toBeLessThan(0.065);
  });

  it('keeps the false discovery rate below 5 % while detecting most real differences', () => {
    const draws = new Streams('some differences').stream('draws');
    const truths = Array.from({ length: 40 }, (_, i) => (i % 2 === 0 ? 0 : 1.5));
    let [chance, real] = [0, 0];
    for (let i = 0; i < 500; i++) {
      for (const [place, row] of withAdjustedIntervals(drawn(draws, truths)).entries()) {
        if (!isSignificant(row)) continue;
        if (place % 2 === 0) chance++;
        else real++;
      }
    }
    expect(chance / (chance + real)).toBeLessThan(0.05);
    expect(real / (500 * 20)).toBeGreaterThan(0.9);
  });

  it('has no effect if only one comparison is based on repeated runs', () => {
    const rows = drawn(new Streams('one').stream('draws'), [1]);
    expect(withAdjustedIntervals(rows)).toEqual(rows);
    const single = drawn(new Streams('one').stream('draws'), [1, 2], 1);
    expect(adjustedSignificanceLevel([...rows, ...single])).toBe(0.05);
    expect(atSignificanceLevel(single, 0.01)).toEqual(single);
  });
});
