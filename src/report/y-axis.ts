import { extent } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { log } from '../engine/index.js';
import type { FigureSeries, FigureSpec } from '../run/result.js';
import { powersBetween, ROUND_NUMBERS } from './x-axis.js';

type Point = FigureSeries['points'][number];

interface YLayout extends Pick<FigureSpec, 'isYLogarithmic' | 'yOrigin' | 'threshold'> {
  /** About how many ticks it has, and to how many steps its ends are rounded. */
  readonly count: number;
  readonly steps: number;
  /** Confidence intervals are clipped at this multiple of the highest value, since a very wide one would flatten the lines. */
  readonly reach: number;
}

interface YAxis {
  readonly ticks: readonly number[];
  readonly texts: readonly string[];
  /** The place of each value, px. */
  scale(range: readonly [bottom: number, top: number]): (value: number) => number;
}

/** The ends of a point's interval; the value itself if it has none. */
export function bandOf([, value, low = value, high = value]: Point): readonly [low: number, high: number] {
  return Number.isFinite(low) && Number.isFinite(high) ? [low, high] : [value, value];
}

/** The vertical axis of a line chart. */
export function yAxis(points: readonly Point[], layout: YLayout): YAxis {
  const { count, steps, reach, yOrigin = 0, threshold } = layout;
  const [lowest = 0, highest = 0] = extent(points, ([, y]) => y);
  if (layout.isYLogarithmic && lowest > 0) return logAxis(lowest, highest);
  // A time or a count is never below 0, although its interval may be.
  const clamp = (end: number): number =>
    highest > 0 && lowest >= 0 ? Math.min(reach * highest, Math.max(0, end)) : end;
  const [low, high] = extent([...points.flatMap(bandOf).map(clamp), yOrigin, threshold?.value ?? yOrigin]) as [
    number,
    number,
  ];
  const linear = scaleLinear()
    .domain([low, high > low ? high : low + 1])
    .nice(steps);
  const ticks = linear.ticks(count);
  return { ticks, texts: ticks.map(linear.tickFormat(count)), scale: (range) => linear.range(range) };
}

function logAxis(lowest: number, highest: number): YAxis {
  const low = ROUND_NUMBERS.findLast((each) => each <= lowest) ?? lowest;
  const high = ROUND_NUMBERS.find((each) => each > highest) ?? highest;
  const ticks = powersBetween(low, high);
  return {
    ticks,
    texts: ticks.map(String),
    scale(range) {
      const linear = scaleLinear([log(low), log(high)], range);
      return (value) => linear(log(Math.max(low, value)));
    },
  };
}
