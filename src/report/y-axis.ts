import { extent } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { log } from '../engine/index.js';
import type { FigureSeries, FigureSpec } from '../run/result.js';
import { clampTo, type Ends, furthestShown } from './whisker.js';
import { powersBetween, ROUND_NUMBERS } from './x-axis.js';

type Point = FigureSeries['points'][number];

interface YLayout extends Pick<FigureSpec, 'isYLogarithmic' | 'yOrigin' | 'threshold'> {
  /** About how many ticks it has, and to how many steps its ends are rounded. */
  readonly count: number;
  readonly steps: number;
}

interface YAxis {
  readonly ticks: readonly number[];
  readonly texts: readonly string[];
  readonly ends: Ends;
  /** The place of each value, px. A value beyond the axis is at its end. */
  scale(range: readonly [bottom: number, top: number]): (value: number) => number;
}

/** The ends of a point's interval; the value itself if it has none. */
export function bandOf([, value, low = value, high = value]: Point): readonly [low: number, high: number] {
  return Number.isFinite(low) && Number.isFinite(high) ? [low, high] : [value, value];
}

/** The vertical axis of a line chart. */
export function yAxis(points: readonly Point[], layout: YLayout): YAxis {
  const { count, steps, yOrigin = 0, threshold } = layout;
  const [lowest = 0, highest = 0] = extent(points, ([, y]) => y);
  if (layout.isYLogarithmic && lowest > 0) return logAxis(points, [lowest, highest]);
  // A time or a count is never below 0, although its interval may be.
  const clamp = (end: number): number =>
    highest > 0 && lowest >= 0 ? Math.min(furthestShown(highest), Math.max(0, end)) : end;
  const [low, high] = extent([...points.flatMap(bandOf).map(clamp), yOrigin, threshold?.value ?? yOrigin]) as [
    number,
    number,
  ];
  const linear = scaleLinear()
    .domain([low, high > low ? high : low + 1])
    .nice(steps);
  const ticks = linear.ticks(count);
  const ends = linear.domain() as [number, number];
  return {
    ticks,
    texts: ticks.map(linear.tickFormat(count)),
    ends,
    scale: (range) => (value) => linear.range(range)(clampTo(ends, value)),
  };
}

function logAxis(points: readonly Point[], [lowestValue, highestValue]: Ends): YAxis {
  // An interval may reach 0, which a log axis cannot show.
  const limits: Ends = [lowestValue / furthestShown(1), furthestShown(highestValue)];
  const [lowest, highest] = extent(points.flatMap(bandOf), (end) => clampTo(limits, end)) as [number, number];
  const low = ROUND_NUMBERS.findLast((each) => each <= lowest) ?? lowest;
  const high = ROUND_NUMBERS.find((each) => each > highest) ?? highest;
  const ticks = powersBetween(low, high);
  return {
    ticks,
    texts: ticks.map(String),
    ends: [low, high],
    scale(range) {
      const linear = scaleLinear([log(low), log(high)], range);
      return (value) => linear(log(clampTo([low, high], value)));
    },
  };
}
