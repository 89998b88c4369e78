import { describe, expect, test } from 'vitest';
import { figureSvg } from '../../../src/report/figures/figure.ts';
import type { BarFigureSpec, FigureSpec } from '../../../src/run/result.ts';

const LINES: FigureSpec = {
  title: 'Time & <place>',
  xLabel: 'egress delay',
  xUnit: 'ms',
  yLabel: 'time (s)',
  series: [
    {
      name: 'round robin, simulated',
      points: [
        [0, 26, 25, 27],
        [15, 50, 48, 52],
        [30, 80, 77, 83],
      ],
    },
    {
      name: 'round robin, measured',
      points: [
        [0, 26.5],
        [30, 80.8],
      ],
      measured: true,
    },
    {
      name: 'pick leader, simulated',
      points: [
        [0, 26],
        [30, 64],
      ],
    },
  ],
};

const BARS: BarFigureSpec = {
  title: 'RPCs by member',
  yLabel: 'RPCs (1/s)',
  groups: ['m1', 'm2', 'm3'],
  series: [
    { name: 'round robin', values: [12, 12, 12] },
    { name: 'pick leader', values: [36, 0, 0] },
  ],
};

const count = (svg: string, pattern: RegExp) => svg.match(pattern)?.length ?? 0;

describe('a line chart', () => {
  const svg = figureSvg(LINES);

  test('has a line per simulated series, a band where there is an interval, and a ring per measured point', () => {
    expect(count(svg, /class="line"/g)).toBe(2);
    expect(count(svg, /<path [^>]*fill-opacity="0\.18"/g)).toBe(1);
    // Two measured points, plus the ring in the legend.
    expect(count(svg, /<circle [^>]*stroke=/g)).toBe(3);
    // The simulated points.
    expect(count(svg, /class="marker"/g)).toBe(5);
  });

  test('clips bands that would flatten the lines, and draws no band for a single run', () => {
    const lines = (low: number, high: number): FigureSpec => {
      const points = [0, 15].map((x) => [x, 20, low, high] as const);
      return { ...LINES, series: [{ name: 'two runs', points }] };
    };
    const wide = figureSvg(lines(-150, 190));
    const ticks = [...wide.matchAll(/text-anchor="end"[^>]*>([^<]+)</g)].map(([, text]) => Number(text));
    expect([Math.min(...ticks), Math.max(...ticks)]).toEqual([0, 60]);
    const one = figureSvg(lines(Number.NaN, Number.NaN));
    expect(one).not.toContain('NaN');
    expect(count(one, /fill-opacity="0\.18"/g)).toBe(0);
  });

  test('draws measured points in the colour of the matching simulated line', () => {
    const [first, second] = [...svg.matchAll(/fill="none" stroke="(#\w+)" stroke-width="2.4"/g)].map(
      (match) => match[1],
    );
    expect(first).not.toBe(second);
    expect(svg).toMatch(new RegExp(`<circle [^>]*stroke="${first}"`));
    expect(svg).not.toMatch(new RegExp(`<circle [^>]*stroke="${second}"`));
  });

  test('shows the escaped title, the labels and ticks at the swept values', () => {
    for (const words of ['Time &amp; &lt;place&gt;', 'egress delay (ms)', 'time (s)', '>15</text>', '>30</text>']) {
      expect(svg).toContain(words);
    }
    for (const name of ['round robin, simulated', 'pick leader, simulated', 'measured']) {
      expect(svg).toContain(`>${name}</text>`);
    }
  });

  test('separates the labels of lines that end at the same height', () => {
    const series = ['a', 'b', 'c'].map((name) => ({ name, points: [[0, 0] as const, [1, 5] as const] }));
    const places = [...figureSvg({ ...LINES, series }).matchAll(/y="([\d.]+)"[^>]*font-size="14"/g)];
    const heights = places.map((match) => Number(match[1]));
    expect(heights).toHaveLength(3);
    expect(Math.min(heights[1]! - heights[0]!, heights[2]! - heights[1]!)).toBeGreaterThanOrEqual(14);
  });

  test('has a dark-mode variant of every colour', () => {
    const used = new Set([...svg.matchAll(/(?:fill|stroke)="(#\w+)"/g)].map((match) => match[1]));
    expect(used.size).toBeGreaterThan(4);
    for (const color of used) expect(svg).toContain(`light-dark(${color},`);
  });

  test('draws larger values higher up', () => {
    const [path] = [...svg.matchAll(/class="line" d="([^"]*)"/g)].map((match) => match[1]!);
    const heights = [...path!.matchAll(/,([\d.]+)/g)].map((match) => Number(match[1]));
    expect(heights).toHaveLength(3);
    expect(heights).toEqual([...heights].sort((a, b) => b - a));
  });

  test.each([[[]], [[{ name: 'empty', points: [] }]], [[{ name: 'one', points: [[0, 0]] as const }]]])(
    'contains no NaN for the series %j',
    (series) => {
      expect(figureSvg({ ...LINES, series })).not.toMatch(/NaN|Infinity|undefined/);
    },
  );
});

test('a log axis spaces powers of ten evenly, and a series of dots has no connecting line', () => {
  const points = [1, 10, 100, 1000].map((x) => [x, 5] as const);
  const lines = figureSvg({ ...LINES, isLogarithmic: true, series: [{ name: 'a', points }] });
  const path = /class="line" d="M([\d.]+),[\d.]+L([\d.]+),[\d.]+L([\d.]+),[\d.]+L([\d.]+),/
    .exec(lines)!
    .slice(1)
    .map(Number);
  const gaps = path.slice(1).map((x, i) => x - path[i]!);
  expect(Math.max(...gaps) - Math.min(...gaps)).toBeLessThan(0.3);
  const dots = figureSvg({ ...LINES, series: [{ name: 'a', hasDots: true, points }] });
  // The legend has a marker too.
  expect(dots.match(/class="marker"/g)).toHaveLength(4 + 1);
  expect(dots).not.toContain('fill="none"');
});

test('a bar chart has one bar per group and series, with a height proportional to its value', () => {
  const svg = figureSvg(BARS);
  // The first bars belong to the legend.
  const bars = [...svg.matchAll(/height="([\d.]+)" class="bar"/g)].slice(BARS.series.length);
  expect(bars).toHaveLength(6);
  const heights = bars.map((match) => Number(match[1]));
  expect(heights[3]! / heights[0]!).toBeCloseTo(3, 1);
  expect(heights.slice(4)).toEqual([0, 0]);
});
