import { describe, expect, test } from 'vitest';
import type { FigureLayout } from '../../../src/explain/sweep/figure-layout.ts';
import { sweepFigure, sweepRatioFigure } from '../../../src/explain/sweep/sweep-report.ts';
import { figureSvg, paperSvg } from '../../../src/report/figures/figure.ts';
import type { HeatMapSpec } from '../../../src/report/figures/heat-map.ts';
import type { PanelFigureSpec } from '../../../src/report/figures/line-figure.ts';
import { BALANCER, DELAY, madeUpSweep } from './made-up-sweep.ts';

const MEMBERS = 'cluster.members';
const SWEEP = madeUpSweep(
  { [MEMBERS]: ['5', '3'], [DELAY]: ['0.1ms', '3.16ms', '100ms'], [BALANCER]: ['round-robin', 'pick-leader'] },
  ([members, delay, balancer]) => ({
    wait_mean: Number.parseFloat(delay!) * (balancer === 'round-robin' ? Number(members) : 2),
    wait_p99: 900,
    errors: 0,
  }),
);
const panelsOf = (layout: FigureLayout, more = {}) => sweepFigure({ ...SWEEP, layout, ...more }) as PanelFigureSpec;
const outline = ({ panels }: PanelFigureSpec) =>
  panels.map(({ title, series }) => `${title}: ${series.map(({ name }) => name).join('; ')}`);

describe('a figure of three axes', () => {
  test('has the balancers in each panel by default', () => {
    expect(outline(panelsOf({}))).toEqual([
      'members = 5: round robin; pick leader',
      'members = 3: round robin; pick leader',
    ]);
  });

  test('uses the chosen settings for the panels, x axis and series', () => {
    expect(outline(panelsOf({ panels: BALANCER }))[0]).toBe('round robin: members = 5; members = 3');
    expect(panelsOf({ x: MEMBERS }).panels[2]!.series[0]!.points.map(([x, y]) => [x, y])).toEqual([
      [3, 300],
      [5, 500],
    ]);
    expect(outline(panelsOf({ series: 'metric' }, { metrics: ['wait_mean', 'wait_p99'] }))[0]).toBe(
      'members = 5, round robin: request latency; request latency (p99)',
    );
  });

  test('uses a shared scale if the user chose the panels', () => {
    expect(paperSvg(panelsOf({ x: MEMBERS }))).toContain('its own scale');
    expect(paperSvg(panelsOf({ panels: DELAY }))).not.toContain('its own scale');
  });

  test('has evenly spaced powers of ten on log scales', () => {
    const svg = paperSvg(panelsOf({ log: 'xy' }));
    const [one, ten, hundred] = [1, 10, 100].map((tick) =>
      Number(new RegExp(`y="([\\d.]+)" text-anchor="end"[^>]*>${tick}<`).exec(svg)![1]),
    );
    expect(one! - ten!).toBeCloseTo(ten! - hundred!, 0);
    expect(svg).not.toContain('>3.16<');
  });

  test.each([{}, { heatMap: true }])('says that a log scale leaves out zeros: %j', (layout) => {
    const svg = figureSvg(panelsOf({ ...layout, log: 'y' }, { metric: 'errors' }));
    expect(svg).toContain('cannot show values of 0');
    expect(svg).not.toMatch(/NaN|undefined|Infinity/);
  });

  test('maps the speed-up over two axes, in ascending order and without the baseline', () => {
    const { maps, y } = sweepRatioFigure({ ...SWEEP, layout: { heatMap: true } }) as HeatMapSpec;
    expect([y.ticks, maps.map(({ title }) => title)]).toEqual([['3', '5'], ['pick leader']]);
    expect(maps[0]!.tiles.filter(({ column }) => column === 2).map(({ row, mean }) => [row, mean])).toEqual([
      [1, 2.5],
      [0, 1.5],
    ]);
  });

  test('gives the tiles of a speed-up below 1 another hue than those above', () => {
    const figure = sweepRatioFigure({ ...SWEEP, layout: { heatMap: true } }) as HeatMapSpec;
    const huesOf = (...means: number[]) => {
      const tiles = means.map((mean, column) => ({ mean, column, row: 0 }));
      return new Set(figureSvg({ ...figure, maps: [{ title: '', tiles }] }).match(/fill="#\w+" fill-opacity/g)).size;
    };
    expect([huesOf(1.1, 2), huesOf(0.2, 0.9), huesOf(0.9, 1.1)]).toEqual([1, 1, 2]);
  });

  test('colours speed-ups on a log scale with --log y', () => {
    const figure = sweepRatioFigure({ ...SWEEP, layout: { heatMap: true, log: 'y' } }) as HeatMapSpec;
    const tiles = [0.01, 0.1, 10, 100].map((mean, column) => ({ mean, column, row: 0 }));
    // 0.1 and 10 each lie halfway between 1 and an end of the scale.
    expect(figureSvg({ ...figure, maps: [{ title: '', tiles }] }).match(/fill-opacity="0\.54"/g)).toHaveLength(2);
  });
});
