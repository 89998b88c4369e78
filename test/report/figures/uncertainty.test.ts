import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { sweepFigure, sweepRatioFigure } from '../../../src/explain/sweep/sweep-report.ts';
import type { SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { BREAKDOWN_TITLES } from '../../../src/explain/why/breakdown.ts';
import { intervalOf, suitsLogScale, valueAxis } from '../../../src/report/figures/axis.ts';
import { cdfFigure } from '../../../src/report/figures/cdf.ts';
import { chartOf, figureSvg, type PaperFigure, paperSvg } from '../../../src/report/figures/figure.ts';
import { NARROW, paperSheet } from '../../../src/report/figures/plot-frame.ts';
import { cutEnds } from '../../../src/report/figures/whisker.ts';
import { pooled } from '../../../src/run/measuring/latency-counts.ts';
import { BALANCER, DELAY, DISK, madeUpSweep } from '../../explain/sweep/made-up-sweep.ts';
import { SEEDS } from '../../seeds.ts';

/* No figure hides its uncertainty: either the axis covers the whole interval, or an arrow shows where it is clipped. */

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

describe.for(SEEDS)('confidence intervals in figures, seed %i', (seed) => {
  test('an axis covers every interval up to three times the highest value', async () => {
    const property = fc.property(intervals, fc.boolean(), (all, isYLogarithmic) => {
      const { ends } = valueAxis(all, { label: '', isLogarithmic: isYLogarithmic });
      const highest = Math.max(...all.map(([value]) => value));
      for (const [, , high] of all) expect(ends[1]).toBeGreaterThanOrEqual(Math.min(high, 3 * highest) * (1 - 1e-9));
    });
    await fc.assert(property, { seed });
  });

  test('line and dot charts draw an arrow for each interval that extends beyond the axis', async () => {
    const property = fc.property(intervals, fc.boolean(), fc.boolean(), (all, hasDots, isYLogarithmic) => {
      const points = pointsOf(all);
      const svg = figureSvg({ ...LABELS, isYLogarithmic, series: [{ name: 'a', points, hasDots }] });
      const { ends } = valueAxis(all, { label: '', isLogarithmic: isYLogarithmic });
      const cut = all.filter((each) => cutEnds(intervalOf(each), ends).includes(true)).length;
      expect(count(svg, 'interval cut')).toBe(cut);
      if (hasDots || points.length === 1) expect(count(svg, 'interval')).toBe(points.length - cut);
    });
    await fc.assert(property, { seed });
  });

  test('a bar chart draws each interval as a whisker, or as an arrow if the interval extends beyond the axis', async () => {
    const property = fc.property(intervals, (values) => {
      const rows = values.map((_, i) => `row ${i}`);
      const svg = figureSvg({ title: 'Latency', rows, panels: [{ title: '', label: 'Latency (ms)', values }] });
      const { ends } = valueAxis(values, { label: '' });
      const cut = values.filter(([, , high]) => high > ends[1]).length;
      expect([count(svg, 'interval'), count(svg, 'interval cut')]).toEqual([values.length - cut, cut]);
    });
    await fc.assert(property, { seed });
  });

  test('a log axis is the default only for values that span a factor of 30', async () => {
    const property = fc.property(fc.array(positive, { minLength: 1 }), (values) => {
      if (suitsLogScale(values)) expect(Math.max(...values) / Math.min(...values)).toBeGreaterThanOrEqual(30);
    });
    await fc.assert(property, { seed });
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
  ] as const)('are drawn as %s with intervals and a reference line at 1', ([, axes]) => {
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

test('a log axis begins below 1 for ratios that are all above it, and at 1 for other values', () => {
  const lowEnd = (origin: number) => valueAxis([[1], [40]], { label: '', isLogarithmic: true, origin }).ends[0];
  expect([lowEnd(1), lowEnd(0)]).toEqual([0.5, 1]);
});

test('a bar chart in paper format names the varied setting', () => {
  const sweep = madeUpSweep({ 'cluster.raft.pre-vote': ['true', 'false'] }, (_, i) => ({ wait_mean: 10 + i }));
  expect(paperSvg(sweepFigure(sweep)!)).toMatch(/>Pre vote</);
});

describe.for(SEEDS)('generated sweeps, seed %i', (seed) => {
  const PARTS = Object.keys(BREAKDOWN_TITLES);
  const AXES = {
    [DELAY]: ['5ms', '10ms', '40ms'],
    [BALANCER]: ['round-robin', 'pick-leader'],
    [DISK]: ['ssd', 'gp3', 'nvme'],
    'cluster.raft.pre-vote': ['true', 'false'],
  };
  const sweeps = fc
    .tuple(
      fc.subarray(Object.entries(AXES), { minLength: 1, maxLength: 3 }),
      fc.array(positive, { minLength: 7, maxLength: 40 }),
    )
    .map(([axes, values]) => {
      let drawn = 0;
      return madeUpSweep(Object.fromEntries(axes), () => {
        // No two runs are equal, so every interval has a width.
        const total = values[drawn++ % values.length]! + drawn / 1000;
        return { total, ...Object.fromEntries(PARTS.map((part) => [part, total / PARTS.length])) };
      });
    });
  const cellCount = ({ cells }: SweptScenario): number => cells.length / 3;
  const whiskers = (svg: string): number => count(svg, 'interval') + count(svg, 'interval cut');
  const options = { seed, numRuns: 25 };

  /** Lines, groups of bars, rows and stacks. */
  const figures = fc.tuple(sweeps, fc.nat(3), fc.boolean(), fc.boolean()).map(([sweep, x, dots, isStack]) => {
    const layout = { x: isStack ? undefined : sweep.axes[x]?.path, dots };
    const swept = { ...sweep, metric: 'total', layout, metrics: isStack ? PARTS : [] };
    return { swept, figure: sweepFigure(swept)! };
  });

  test('in paper format, every mean has a whisker and the axis covers all plotted runs', async () => {
    const property = fc.property(figures, ({ swept, figure }) => {
      const svg = paperSvg(figure);
      expect(whiskers(svg)).toBe(cellCount(swept));
      expect(count(svg, 'run')).toBe(swept.layout.dots ? swept.cells.length + 1 : 0);
      const axes = chartOf(figure, paperSheet({ isWide: true })).panels.flatMap(({ x, y }) =>
        [x, y].filter(({ hasGrid }) => hasGrid),
      );
      const highest = Math.max(...swept.cells.map(({ metrics }) => metrics['total']!.value));
      if (swept.layout.dots) expect(Math.max(...axes.map(({ ends }) => ends[1]))).toBeGreaterThanOrEqual(highest);
    });
    await fc.assert(property, options);
  });

  test('a paper figure names every setting, and no figure overflows its width', async () => {
    const property = fc.property(figures, ({ swept, figure }) => {
      const words = paperSvg(figure)
        .replace(/<[^>]*>/g, ' ')
        .replace(/[\s-]+/g, ' ')
        .toLowerCase();
      const names = {
        [DELAY]: 'delay',
        [BALANCER]: 'pick leader',
        [DISK]: 'disk',
        'cluster.raft.pre-vote': 'pre vote',
      };
      for (const { path } of swept.axes) expect(words).toContain(names[path as keyof typeof names]);
      for (const svg of [...bothForms(figure), figureSvg(figure, NARROW)]) {
        const width = Number(/viewBox="0 0 ([\d.]+)/.exec(svg)![1]);
        expect(svg).not.toMatch(/NaN|undefined|Infinity|="-/);
        expect(Math.max(...[...svg.matchAll(/ c?x="([\d.]+)"/g)].map(([, x]) => Number(x)))).toBeLessThanOrEqual(width);
      }
    });
    await fc.assert(property, options);
  });

  test('every panel of ratios has a line at 1, inside its axis', async () => {
    const property = fc.property(sweeps, fc.nat(3), (sweep, x) => {
      const figure = sweepRatioFigure({ ...sweep, metric: 'total', layout: { x: sweep.axes[x]?.path } });
      if (figure === undefined) return;
      const { panels } = chartOf(figure, paperSheet({ isWide: true }));
      for (const svg of bothForms(figure)) expect(count(svg, 'origin')).toBe(panels.length);
      for (const { ends } of panels.map(({ x, y }) => (y.origin === 1 ? y : x)))
        expect(ends[0] < 1 && 1 < ends[1]).toBe(true);
    });
    await fc.assert(property, options);
  });

  test('a CDF plots the pooled runs in a band that spans the single runs, on a log axis only for a 30-fold range', async () => {
    const run = fc.array(positive, { minLength: 1, maxLength: 30 });
    const property = fc.property(fc.array(run, { minLength: 1, maxLength: 4 }), (runs) => {
      const histograms = runs.map((latencies) => pooled([latencies.map((ms) => [ms, 1])]));
      const figure = cdfFigure([{ title: '', lines: [{ name: '', runs: histograms }] }], { quantity: 'Latency' })!;
      const rounded = runs.map((latencies) => latencies.map((ms) => Number(ms.toPrecision(3))));
      const shareOf = (latencies: readonly number[], at: number) =>
        latencies.filter((ms) => ms <= at).length / latencies.length;
      for (const [at, share, low, high] of figure.panels[0]!.series[0]!.points.slice(1)) {
        const shares = rounded.map((latencies) => shareOf(latencies, at));
        expect([share, low, high]).toEqual([shareOf(rounded.flat(), at), Math.min(...shares), Math.max(...shares)]);
      }
      if (figure.isLogarithmic)
        expect(Math.max(...rounded.flat()) / Math.min(...rounded.flat())).toBeGreaterThanOrEqual(29.99);
      const differ = figure.panels[0]!.series[0]!.points.some(([, , low, high]) => high! > low!);
      for (const svg of bothForms(figure)) expect(count(svg, 'band')).toBe(Number(differ));
    });
    await fc.assert(property, { seed });
  });
});
