/*
 * Draws a confidence interval in any figure, so that none hides its uncertainty.
 *
 * An axis is long enough for every interval, unless one is so wide that it would flatten the rest (`furthestShown`). An end that lies on
 * the axis gets a cap. An end beyond it gets an arrowhead at the edge.
 */

import { px } from './figure-frame.ts';

/** The lowest and the highest value of an interval or of an axis. */
export type Ends = readonly [low: number, high: number];

/** The limit up to which an axis is extended to show an interval, given its highest data value. */
export function furthestShown(highest: number): number {
  return 3 * highest;
}

export interface WhiskerPlacement {
  readonly axis: Ends;
  /** Turns a value into a position along the axis, px. */
  readonly scale: (value: number) => number;
  /** The position across the axis, px. */
  readonly at: number;
  readonly direction: 'vertical' | 'horizontal';
}

/** Which ends of an interval lie beyond the axis. An axis that begins at 0 cuts nothing off: times and counts are never negative. */
export function cutEnds([low, high]: Ends, [first, last]: Ends): readonly [low: boolean, high: boolean] {
  return [low < first && first !== 0, high > last];
}

export function clampTo([first, last]: Ends, value: number): number {
  return Math.min(last, Math.max(first, value));
}

/** The SVG element of an interval; empty if it has no width. */
export function whisker(interval: Ends, color: string, { axis, scale, at, direction }: WhiskerPlacement): string {
  if (!(interval[1] > interval[0])) return '';
  const point = (along: number, across = 0): string =>
    direction === 'vertical' ? `${px(at + across)},${px(along)}` : `${px(along)},${px(at + across)}`;
  const [from, to] = interval.map((end) => scale(clampTo(axis, end))) as [number, number];
  const [isLowCut, isHighCut] = cutEnds(interval, axis);

  // The sign of a pixel step towards higher values: SVG's y axis points down.
  const growth = direction === 'vertical' ? -1 : 1;
  const cap = (end: number): string => `M${point(end, -3)}L${point(end, 3)}`;
  const arrowhead = (end: number, outwards: number): string =>
    `M${point(end - 6 * outwards, -4)}L${point(end)}L${point(end - 6 * outwards, 4)}`;
  const lowEnd = isLowCut ? arrowhead(from, -growth) : cap(from);
  const highEnd = isHighCut ? arrowhead(to, growth) : cap(to);

  const kind = isLowCut || isHighCut ? 'interval cut' : 'interval';
  return `<path class="${kind}" d="M${point(from)}L${point(to)}${lowEnd}${highEnd}" fill="none" stroke="${color}"/>`;
}
