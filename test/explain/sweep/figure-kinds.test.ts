import { describe, expect, test } from 'vitest';
import { type FigureLayout, resolveLayout } from '../../../src/explain/sweep/figure-layout.ts';
import { sweepFigure } from '../../../src/explain/sweep/sweep-report.ts';
import { BREAKDOWN_TITLES } from '../../../src/explain/why/breakdown.ts';
import type { CategoryFigureSpec } from '../../../src/report/figures/bar-figure.ts';
import { cdfFigure } from '../../../src/report/figures/cdf.ts';
import { figureSvg, paperSvg } from '../../../src/report/figures/figure.ts';
import type { StackFigureSpec } from '../../../src/report/figures/stack-figure.ts';
import { BALANCER, DELAY, DISK, madeUpSweep } from './made-up-sweep.ts';

const BOTH = ['round-robin', 'pick-leader'];
const VERSION = 'cluster.version';
const VERSIONS = ['"3.4"', '"3.5"', '"3.6"'];
const count = (svg: string, className: string): number => svg.split(`class="${className}"`).length - 1;

describe('a figure with a categorical axis', () => {
  const sweepWith = (factor: number) =>
    madeUpSweep({ [VERSION]: VERSIONS, [BALANCER]: BOTH }, ([version, balancer], run) => ({
      wait_mean: factor ** VERSIONS.indexOf(version!) * (10 - BOTH.indexOf(balancer!)) + run / 10,
    }));
  const figureOf = (factor: number, layout: FigureLayout = {}) =>
    sweepFigure({ ...sweepWith(factor), layout }) as CategoryFigureSpec;

  test('defaults to grouped vertical bars that fit one column of a paper', () => {
    const figure = figureOf(2);
    expect(figure).toMatchObject({ isUpright: true, categories: ['3.4', '3.5', '3.6'], categoryTitle: 'Version' });
    const means = figure.panels.map(({ series }) =>
      series.map(({ bars }) => bars.map((bar) => typeof bar === 'object' && Math.round(bar.estimate[0]))),
    );
    expect(means).toEqual([
      [
        [10, 20, 40],
        [9, 18, 36],
      ],
    ]);
    expect(paperSvg(figure)).toContain('width="85mm"');
  });

  test('keeps the balancers in one panel, with a log scale if the values differ widely', () => {
    expect(figureOf(10)).toMatchObject({ panels: { length: 1 }, isLogarithmic: true });
    expect(figureOf(2)).toMatchObject({ isLogarithmic: false });
    expect(figureOf(2, { panels: VERSION }).panels).toHaveLength(3);
  });

  test('draws no bars on a log scale, which has no zero', () => {
    expect(count(paperSvg(figureOf(10, { x: VERSION, log: 'y' })), 'bar')).toBe(0);
  });

  test.each([
    [{ x: 'version', log: 'x' }, 'expected numbers on the x axis'],
    [{ x: 'time', dots: true }, 'expected a figure of lines or bars'],
  ] as const)('rejects the layout %j', (layout, message) => {
    expect(() => resolveLayout(sweepWith(2).axes, layout)).toThrow(message);
  });
});

describe.each([
  ['bars', { [DISK]: ['ssd', 'gp3'] }],
  ['lines', { [DELAY]: ['1ms', '2ms'] }],
])('single runs on %s', (_, axes) => {
  // The runs of the first cell fall into two groups.
  const sweep = madeUpSweep(
    axes,
    ([value], run) => ({ wait_mean: 40 + run / 10 + (['ssd', '1ms'].includes(value!) && run > 4 ? 12 : 0) }),
    8,
  );
  const dotsWith = (dots?: boolean): number => count(paperSvg(sweepFigure({ ...sweep, layout: { dots } })!), 'run');

  test('are drawn only for cells with run groups, unless the dots option overrides that', () => {
    // The legend has a dot too.
    expect([dotsWith(), dotsWith(true), dotsWith(false)]).toEqual([8 + 1, 16 + 1, 0]);
  });
});

describe('a breakdown', () => {
  const parts = Object.keys(BREAKDOWN_TITLES);
  const sweep = madeUpSweep({ [BALANCER]: BOTH, [DELAY]: ['10ms', '20ms'] }, ([, delay]) => ({
    total: 28,
    sequential_requests: delay === '10ms' ? 350 : 360,
    ...Object.fromEntries(parts.map((part, i) => [part, i + 1])),
  }));
  const metrics = parts.toSorted();

  test('stacks its parts in request-path order, with balancers in adjacent rows and a sequential request count', () => {
    const { rowNames, panels } = sweepFigure({ ...sweep, metrics }) as StackFigureSpec;
    expect(rowNames.slice(0, 3)).toEqual(['10 ms, round robin', '10 ms, pick leader', '20 ms, round robin']);
    expect(panels[0]!.stacks.map((stack) => stack!.beside)).toEqual(['350', '350', '360', '360']);
    expect(panels[0]!.stacks[0]!.values).toEqual([1, 2, 3, 4, 5, 6, 7]);
  });

  test('excludes unfinished runs from the total, and mentions them in a note', () => {
    const [first, ...others] = sweep.cells;
    const cells = [
      { ...first!, metrics: { total: { value: 900, unit: 's', isLowerBound: true as const } } },
      ...others,
    ];
    const { panels, note } = sweepFigure({ ...sweep, cells, metrics }) as StackFigureSpec;
    expect([panels[0]!.stacks[0]!.whole.estimate[0], note]).toEqual([28, expect.stringContaining('one run')]);
  });

  test('is drawn as lines if the user chooses an x axis', () => {
    expect(sweepFigure({ ...sweep, metrics, layout: { x: DELAY, series: 'metric' } })).toHaveProperty('xLabel');
  });
});

test('a time series figure labels the leader, and its legend has markers only if its lines do', () => {
  const svgOf = (seconds: number): string => {
    const sweep = madeUpSweep({ [BALANCER]: BOTH }, () => ({ wait_mean: 1 }), 1);
    const rates = Array.from({ length: seconds }, () => 5);
    const leaders = { spans: [{ member: 'm2', fromSec: 0, toSec: seconds }], endSec: seconds };
    const cells = sweep.cells.map((run) => ({
      ...run,
      requestRates: { stepSec: 1, members: { m1: rates, m2: rates }, leaders },
    }));
    return paperSvg(sweepFigure({ ...sweep, cells, layout: { x: 'time' } })!);
  };
  expect(svgOf(60).split('>m2 leads<')).toHaveLength(2 + 1);
  expect([count(svgOf(60), 'marker'), count(svgOf(5), 'marker')]).toEqual([0, 2 * 2 * 5 + 2]);
});

test('a CDF truncates a long tail with a note on a linear axis, but shows it on a log axis', () => {
  const panels = [
    {
      title: '',
      lines: [
        {
          name: '',
          runs: [
            [
              [90, 500],
              [150, 499],
              [4000, 1],
            ] as const,
          ],
        },
      ],
    },
  ];
  const [linear, logarithmic] = [undefined, true].map(
    (isLogarithmic) => cdfFigure(panels, { quantity: 'Latency', isLogarithmic })!,
  );
  expect(linear!.xEnds![1]).toBeLessThan(200);
  expect(figureSvg(linear!)).toContain('4,000 ms');
  expect([logarithmic!.note, logarithmic!.panels[0]!.series[0]!.points.at(-1)![1]]).toEqual(['', 1]);
});
