import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { sweepFigure, sweepRatioFigure } from '../../src/explain/report/sweep-report.js';
import { intervalOf, isSpreadByFactors, valueAxis } from '../../src/report/axis.js';
import { figureSvg, type PaperFigure, paperSvg } from '../../src/report/figure.js';
import { cutEnds } from '../../src/report/whisker.js';
import { BALANCER, DELAY, madeUpSweep } from '../explain/report/made-up-sweep.js';
import { SEEDS } from '../seeds.js';

/* No figure hides its uncertainty: an axis holds every interval, or an arrow shows where it is cut. */

const count = (svg: string, className: string): number => svg.split(`class="${className}"`).length - 1;
const bothForms = (figure: PaperFigure): string[] => [figureSvg(figure), paperSvg(figure)];

const positive = fc.double({ min: 0.01, max: 100, noNaN: true });
const intervals = fc.array(
  fc.tuple(positive, positive).map(([value, width]) => [value, value - width, value + width] as const),
  { minLength: 1, maxLength: 20 },
);
const pointsOf = (all: readonly (readonly [number, number, number])[]) =>
  all.map((interval, i) => [i + 1, ...interval] as const);
const LABELS = { title: 'Latency', xLabel: 'Delay', xUnit: 'ms', yLabel: 'Latency (ms)' };

describe.for(SEEDS)('seed %i', (seed) => {
  test('an axis holds every interval that reaches at most three times the highest value', () => {
    const property = fc.property(intervals, fc.boolean(), (all, isYLogarithmic) => {
      const { ends } = valueAxis(all, { label: '', isLogarithmic: isYLogarithmic });
      const highest = Math.max(...all.map(([value]) => value));
      for (const [, , high] of all) expect(ends[1]).toBeGreaterThanOrEqual(Math.min(high, 3 * highest) * (1 - 1e-9));
    });
    fc.assert(property, { seed });
  });

  test('lines and dots have an arrow for each interval that is cut, and dots a whisker for every other', () => {
    const property = fc.property(intervals, fc.boolean(), fc.boolean(), (all, hasDots, isYLogarithmic) => {
      const points = pointsOf(all);
      const svg = figureSvg({ ...LABELS, isYLogarithmic, series: [{ name: 'a', points, hasDots }] });
      const { ends } = valueAxis(all, { label: '', isLogarithmic: isYLogarithmic });
      const cut = all.filter((each) => cutEnds(intervalOf(each), ends).includes(true)).length;
      expect(count(svg, 'interval cut')).toBe(cut);
      if (hasDots || points.length === 1) expect(count(svg, 'interval')).toBe(points.length - cut);
    });
    fc.assert(property, { seed });
  });

  test('bars have a whisker each, with an arrow if it leaves the scale', () => {
    const property = fc.property(intervals, (values) => {
      const rows = values.map((_, i) => `row ${i}`);
      const svg = figureSvg({ title: 'Latency', rows, panels: [{ title: '', label: 'Latency (ms)', values }] });
      const { ends } = valueAxis(values, { label: '' });
      const cut = values.filter(([, , high]) => high > ends[1]).length;
      expect([count(svg, 'interval'), count(svg, 'interval cut')]).toEqual([values.length - cut, cut]);
    });
    fc.assert(property, { seed });
  });

  test('a log axis is the default only for values that span a factor of 30', () => {
    const property = fc.property(fc.array(positive, { minLength: 1 }), (values) => {
      if (isSpreadByFactors(values)) expect(Math.max(...values) / Math.min(...values)).toBeGreaterThanOrEqual(30);
    });
    fc.assert(property, { seed });
  });
});

describe('the ratios of a sweep', () => {
  const balancers = ['round-robin', 'pick-leader'];
  const noisy = (values: readonly string[], replication: number) => ({
    wait_mean: values.includes('pick-leader') ? 10 + 3 * replication : 12,
  });

  test.for([
    ['bars', { [BALANCER]: balancers }],
    ['lines', { [DELAY]: ['5ms', '10ms'], [BALANCER]: balancers }],
  ] as const)('as %s have a line at 1, and their intervals', ([, axes]) => {
    const figure = sweepRatioFigure(madeUpSweep(axes, noisy))!;
    for (const svg of bothForms(figure)) expect(count(svg, 'origin')).toBe(1);
    expect(count(paperSvg(figure), 'interval')).toBeGreaterThan(0);
  });

  test('keep the interval of a single point', () => {
    // At 10 ms, the baseline may be 0, so there is no ratio.
    const sweep = madeUpSweep({ [DELAY]: ['5ms', '10ms'], [BALANCER]: balancers }, (values, replication) =>
      values[0] === '10ms' ? { wait_mean: 1 + 100 * (replication % 2) } : noisy(values, replication),
    );
    for (const svg of bothForms(sweepRatioFigure(sweep)!)) expect(count(svg, 'interval')).toBe(1);
  });
});

test('bars in a paper name their setting', () => {
  const sweep = madeUpSweep({ 'cluster.raft.pre-vote': ['true', 'false'] }, (_, i) => ({ wait_mean: 10 + i }));
  expect(paperSvg(sweepFigure(sweep)!)).toMatch(/>Pre vote</);
});
