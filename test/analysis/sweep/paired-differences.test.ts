import { describe, expect, it } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { isSignificant } from '../../../src/analysis/statistics/many-comparisons.ts';
import { leastValues, pairedDifferences } from '../../../src/analysis/sweep/paired-differences.ts';
import { differenceCsv, differenceText } from '../../../src/explain/sweep/difference-text.ts';
import { axisLabel } from '../../../src/report/cells.ts';
import { colors } from '../../../src/report/table.ts';
import { differenceFigure } from '../../../src/tools/compare/difference-figure.ts';
import { differenceMap } from '../../../src/tools/compare/difference-map.ts';
import { differenceSummary } from '../../../src/tools/compare/difference-summary.ts';

const AXIS = 'client.balancer';

/** Builds replications in which both values share the same noise, and b is faster by about `better` ms. */
function results(better: number): CellResult[] {
  const noise = [100, 130, 90, 160, 120];
  return ['a', 'b'].flatMap((value) =>
    noise.map((shared, replication) => ({
      index: 0,
      cell: { delay: '5ms', [AXIS]: value },
      replication,
      metrics: {
        latency: { value: shared - (value === 'b' ? better + (replication % 2) * 0.1 : 0), unit: 'ms' },
        ...(value === 'b' && replication === 0 ? { errors: { value: 1, unit: 'count' } } : {}),
      },
    })),
  );
}

const comparison = { axis: AXIS, baseline: 'a', metrics: ['latency', 'errors', 'missing'] };

describe('paired differences', () => {
  it('detect an effect that the variance between runs would hide', () => {
    const [latency] = pairedDifferences('test', results(1), comparison);
    expect(latency!.difference).toBeCloseTo(-1.04, 10);
    expect(latency!.ciHigh).toBeLessThan(-0.9);
    expect(isSignificant(latency!)).toBe(true);
    expect(latency!.cell).toEqual({ delay: '5ms' });
    expect(latency!.n).toBe(5);
  });

  it('treat a missing count as 0, and omit metrics that no run reports', () => {
    const rows = pairedDifferences('test', results(0), comparison);
    expect(rows.map(({ metric }) => metric)).toEqual(['latency', 'errors']);
    expect(rows[1]!.difference).toBeCloseTo(0.2, 10);
    expect(isSignificant(rows[1]!)).toBe(false);
  });

  it('are rendered as text, CSV and SVG', () => {
    const rows = pairedDifferences('test', results(1), comparison);
    const text = differenceText(rows, { axis: AXIS, baseline: 'a' }, colors(false));
    // The difference in latency is significant, so only the difference in errors is marked with "=".
    expect(text).toMatch(/^b +difference +-1\.04 ± [\d.]+ += \+0\.20* ± [\d.]+ *$/m);
    expect(text).toContain('"=": no significant difference.');
    expect(text).toMatch(/a +mean +\d.*\nb +difference +-1\.04 ± /);
    expect(differenceCsv(rows, { axis: AXIS, baseline: 'a' }).split('\n')[0]).toMatch(
      /^scenario,delay,client\.balancer,baseline,metric/,
    );
    expect(differenceFigure(rows.slice(0, 1), 'latency')).toMatch(/^<svg [\s\S]*<\/svg>\n$/);
    const equal = { ...rows[0]!, difference: 0, ciLow: 0, ciHigh: 0 };
    expect(differenceFigure([equal], 'latency')).toContain('No difference in any cell.');
  });
});

describe('the best axis value in a cell', () => {
  it('is unique if it is significantly lower, and is otherwise tied with the others', () => {
    const [better] = leastValues('test', results(1), comparison);
    expect(better).toMatchObject({ value: 'b', alike: ['b'], metric: 'latency', cell: { delay: '5ms' } });
    expect(better!.baselineMean - better!.mean).toBeCloseTo(1.04, 10);
    const [latency, errors] = leastValues('test', results(0), comparison);
    // A difference of 0.1 ms in two of five pairs is not significant.
    expect(latency!.alike).toEqual(['b', 'a']);
    expect(errors).toMatchObject({ value: 'a', mean: 0, alike: ['a', 'b'] });
  });

  it("appears in the summary, along with each value's wins and losses", () => {
    const page = (better: number): string =>
      differenceSummary(
        pairedDifferences('test', results(better), comparison),
        leastValues('test', results(better), comparison),
        { axis: AXIS, baseline: 'a' },
      );
    expect(page(1)).toContain('| b | 1 / 0 | 0 / 0 |');
    expect(page(1)).toContain('| delay 5ms | **119** (120) b | = (0) |');
    expect(page(0)).toContain('| b | 0 / 0 | 0 / 0 |');
    expect(page(0)).toContain('| delay 5ms | = (120) | = (0) |');
    expect(page(-1)).toContain('| b | 0 / 1 | 0 / 0 |');
  });

  it('is not named if no run of the baseline has the metric', () => {
    const runs = results(1).map((run) => (run.cell[AXIS] === 'a' ? { ...run, metrics: {} } : run));
    const rows = pairedDifferences('test', runs, comparison);
    const page = differenceSummary(rows, leastValues('test', runs, comparison), comparison);
    expect(page).toContain('| delay 5ms | the baseline has no value | = (0) |');
  });

  it('is coloured in the difference map only if the difference is significant', () => {
    const picture = (better: number): string =>
      differenceMap(pairedDifferences('test', results(better), comparison).slice(0, 1), 'map');
    expect(picture(30)).toMatch(/fill="#0072b2" fill-opacity="[\d.]+"\/><text [^>]*>−25<\/text>/);
    expect(picture(-30)).toMatch(/fill="#d55e00" fill-opacity="[\d.]+"\/><text [^>]*>\+25<\/text>/);
    expect(picture(0)).toMatch(/<text [^>]*>=<\/text>/);
    expect(picture(0)).not.toMatch(/fill-opacity/);
  });
});

describe('axisLabel()', () => {
  it.each([
    ['[]', 'none'],
    ['[{ at: 3s, action: crash, target: leader, for: 4s }]', 'crash leader'],
    ['{ name: outlier-detection, interval: 1s }', 'outlier-detection'],
    ['15ms', '15ms'],
  ])('labels %s as %s', (value, label) => {
    expect(axisLabel(value)).toBe(label);
  });
});
