/*
 * The shapes that show data in a figure, and their keys in the legend. A key is drawn by the same function as its marks, so the two
 * cannot differ. Confidence intervals are in whisker.ts, and faults in fault-marks.ts.
 *
 * A *look* tells one series from the others: by its colour, and for a print in grey by its marker, dashes or hatching.
 */

import type { Leaders } from '../../run/measuring/leaderships.ts';
import type { LegendKey, Plot } from './chart.ts';
import { CARD, INK, px, TROUBLE, textAt, textWidth } from './figure-frame.ts';
import { hatchOf, type Sheet } from './plot-frame.ts';

export interface SeriesLook {
  readonly color: string;
  /** The index of the series, which selects its marker, dashes and hatching. */
  readonly index: number;
}

/** A rectangle, px. Either of two opposite edges may come first. */
export interface Box {
  readonly x: readonly [number, number];
  readonly y: readonly [number, number];
}

/** @param style SVG attributes: `fill="#000"` */
export function rectangleAt({ x: [x1, x2], y: [y1, y2] }: Box, style: string): string {
  const size = `width="${px(Math.abs(x2 - x1))}" height="${px(Math.abs(y2 - y1))}"`;
  return `<rect x="${px(Math.min(x1, x2))}" y="${px(Math.min(y1, y2))}" ${size} ${style}/>`;
}

/** @param style SVG attributes */
export function circleAt(x: number, y: number, radius: number, style: string): string {
  return `<circle cx="${px(x)}" cy="${px(y)}" r="${radius}" ${style}/>`;
}

/** A bar. It is pale enough for a dark whisker to be seen on it. */
export function barAt(box: Box, { color, index }: SeriesLook, { isPaper }: Sheet, opacity = 0.7): string {
  const hatch = isPaper ? hatchOf(index) : undefined;
  const bar = rectangleAt(box, `class="bar" fill="${color}" fill-opacity="${opacity}"`);
  return hatch === undefined ? bar : bar + rectangleAt(box, `fill="${hatch}"`);
}

const DASHES = ['', '7 3', '2 2.5', '8 3 2 3'] as const;

/** @param path the `d` of an SVG path */
export function strokeAt(path: string, { color, index }: SeriesLook, { isPaper }: Sheet): string {
  const dashes = isPaper ? DASHES[index % DASHES.length] : '';
  const dashed = dashes === '' ? '' : ` stroke-dasharray="${dashes}"`;
  return `<path class="line" d="${path}" fill="none" stroke="${color}" stroke-width="${isPaper ? 1.6 : 2.4}" stroke-linejoin="round"${dashed}/>`;
}

/** Outlines around 0,0: a circle, a square, two triangles and a diamond. The sixth series has the first again, but hollow. */
const MARKERS = [
  'm-3.4,0a3.4,3.4 0 1,0 6.8,0a3.4,3.4 0 1,0 -6.8,0',
  'm-3,-3h6v6h-6z',
  'm0,-4l4,7h-8z',
  'm0,-4.2l4.2,4.2l-4.2,4.2l-4.2,-4.2z',
  'm0,4l4,-7h-8z',
] as const;

export function markerAt(x: number, y: number, { color, index }: SeriesLook): string {
  const fill = index < MARKERS.length ? color : CARD;
  return `<path class="marker" d="M${px(x)},${px(y)}${MARKERS[index % MARKERS.length]}" fill="${fill}" stroke="${color}"/>`;
}

/** A value that was measured on a real cluster. It is larger than the marker of a simulated one. */
export function ringAt(x: number, y: number, color: string, { isFilled }: { readonly isFilled: boolean }): string {
  return circleAt(x, y, 5, `fill="${isFilled ? color : CARD}" stroke="${color}" stroke-width="2"`);
}

/** An arrow upwards from a value that is a lower bound. */
export function boundArrowAt(x: number, y: number, color: string): string {
  return `<path d="M${px(x)},${px(y)}v-14m-4,5l4,-5l4,5" fill="none" stroke="${color}" stroke-width="1.8"/>`;
}

/** The value of a single run. */
export function runDotAt(x: number, y: number, color = INK): string {
  return circleAt(x, y, 1.9, `class="run" fill="${CARD}" stroke="${color}" stroke-width="0.9"`);
}

/** How far the dot of the run with this index stands to the side, -0.5..0.5, so that equal runs do not hide each other. */
export function jitterOf(index: number): number {
  // Multiples of the golden ratio spread evenly, however many there are.
  return ((0.5 + index * 0.618034) % 1) - 0.5;
}

export const RUN_KEY: LegendKey = { name: 'single run', sampleWidth: 6, sample: (x, y) => runDotAt(x + 3, y) };

/** A key for bars or areas. @param draw draws one in a box */
export function boxKey(name: string, draw: (box: Box) => string): LegendKey {
  return { name, sampleWidth: 14, sample: (x, y) => draw({ x: [x, x + 14], y: [y - 6, y + 6] }) };
}

/** A key for markers or dots. @param draw draws one at a point */
export function pointKey(name: string, color: string, draw: LegendKey['sample']): LegendKey {
  return { name, color, sampleWidth: 12, sample: (x, y) => draw(x + 6, y) };
}

/** The room above a plot that `leaderStrip` needs, px. */
export const LEADER_STRIP_PX = 22;

/** A strip above a time plot that shows which member was the leader. A thin red line shows where there was none. */
export function leaderStrip({ spans, endSec }: Leaders, colorOf: (member: string) => string, plot: Plot): string {
  const [top, bottom] = [plot.top - LEADER_STRIP_PX, plot.top - 6];
  const middle = (top + bottom) / 2;
  const font = { size: 12, bold: true };
  const strips = spans.map(({ member, fromSec, toSec }) => {
    const [left, right] = [plot.x(fromSec), plot.x(toSec)];
    const text = [`${member} leads`, member].find((each) => textWidth(each, font) + 8 <= right - left);
    const strip = rectangleAt({ x: [left, Math.max(left + 1, right)], y: [top, bottom] }, `fill="${colorOf(member)}"`);
    return strip + (text === undefined ? '' : textAt(left + 5, middle + 4, text, { ...font, color: CARD }));
  });
  const whole = [plot.x(0) + 1, plot.x(endSec) - 1] as const;
  return rectangleAt({ x: whole, y: [middle - 1, middle + 1] }, `fill="${TROUBLE}"`) + strips.join('');
}
