/*
 * The figure of `etcdsim drill`: the outcomes of requests over time, as one horizontal band per simulated failure.
 *
 * A *share* is one kind of outcome, with its colours for the light and dark themes. *Marks* are the SVG elements that show data.
 */

import { max, sum } from 'd3-array';
import { rowAxis, spanAxis } from './axis.ts';
import type { Chart, Plot } from './chart.ts';
import { px, SOFT, textAt, textWidth } from './figure-frame.ts';
import { boxKey, rectangleAt } from './marks.ts';
import type { Sheet } from './plot-frame.ts';

/** Shares over time: one horizontal band, a 100 % stacked chart, for each thing that is compared. */
export interface BandFigureSpec {
  readonly title: string;
  readonly subtitle: string;
  /** From the bottom of a band to its top. */
  readonly shares: readonly BandShare[];
  readonly bands: readonly Band[];
  /** The end of the time axis, s. */
  readonly endSec: number;
}

interface BandShare {
  readonly name: string;
  readonly light: string;
  readonly dark: string;
}

interface Band {
  readonly name: string;
  /** The most important value, at the right. */
  readonly aside: string;
  readonly fromSec: number;
  readonly stepSec: number;
  /** For each interval of `stepSec` from `fromSec` on: one number per share. They are scaled to fill the height of the band. */
  readonly intervals: readonly (readonly number[])[];
}

/** A band that ends early is extended in a paler colour, with the shares of its last TAIL_SEC seconds. */
const TAIL_SEC = 2;
const BAND_HEIGHT = 22;

export function bandChart({ title, subtitle, shares, bands, endSec }: BandFigureSpec, sheet: Sheet): Chart {
  // On a phone, names stand above their bands, where the lines of a grid would cross them.
  const { isNarrow } = sheet;
  const names = bands.map(({ name }) => (isNarrow ? '' : name));
  const y = rowAxis(names, { rowHeight: isNarrow ? 54 : 34 }, sheet);
  const times = [0, endSec, ...bands.map(({ fromSec }) => fromSec)];
  const x = { ...spanAxis(times, { label: 'Time (s)', isInHeading: true }), hasGrid: !isNarrow };
  const asidesWidth = isNarrow ? 0 : (max(bands, ({ aside }) => textWidth(aside)) ?? 0) + 8;

  const rowMarks = (band: Band, row: number, plot: Plot): readonly string[] => {
    const top = plot.y(row) - BAND_HEIGHT / 2 + (isNarrow ? 10 : 0);
    const textY = isNarrow ? top - 6 : top + 16;
    return [
      isNarrow ? textAt(plot.left, textY, band.name) : '',
      textAt(sheet.right, textY, band.aside, { anchor: 'end', color: SOFT }),
      ...bandParts(band, shares, { top, x: plot.x, endSec }),
      `<path d="M${px(plot.x(0))},${px(top - 2)}V${px(top + BAND_HEIGHT + 4)}" stroke="${SOFT}"/>`,
    ];
  };
  const marks = (plot: Plot) => bands.flatMap((band, row) => rowMarks(band, row, plot));
  return {
    title,
    subtitle,
    colors: shares,
    keys: shares.map(({ name, light }) => boxKey(name, (box) => rectangleAt(box, `fill="${light}"`))),
    panels: [{ x, y, room: { right: asidesWidth }, marks }],
  };
}

/** The SVG paths of one band: one path per share, with a rectangle for each interval. */
function bandParts(
  { fromSec, stepSec, intervals }: Band,
  shares: readonly BandShare[],
  { top, x, endSec }: { readonly top: number; readonly x: (sec: number) => number; readonly endSec: number },
): string[] {
  const columns = intervals
    .map((values, i) => ({ values, from: fromSec + i * stepSec, to: fromSec + (i + 1) * stepSec }))
    .filter(({ to }) => to <= endSec + 1e-9);
  const draw = (columns: readonly Column[], opacity: string) =>
    shares.map(({ light }, share) => {
      const path = columns.flatMap(({ values, from, to }) => {
        const total = sum(values);
        const height = total === 0 ? 0 : (values[share]! / total) * BAND_HEIGHT;
        if (height < 0.05) return [];
        const below = sum(values.slice(0, share));
        const y = top + BAND_HEIGHT - (below / total) * BAND_HEIGHT;
        return [`M${px(x(from))},${px(y)}H${px(x(to))}V${px(y - height)}H${px(x(from))}Z`];
      });
      return path.length === 0 ? '' : `<path d="${path.join('')}" fill="${light}"${opacity}/>`;
    });

  // Extend the band to the end of the axis.
  const tail = columns.slice(-Math.ceil(TAIL_SEC / stepSec));
  const from = columns.at(-1)?.to ?? endSec;
  const values = shares.map((_, share) => sum(tail, (column) => column.values[share]!));
  return [...draw(columns, ''), ...(from < endSec ? draw([{ values, from, to: endSec }], ' opacity="0.4"') : [])];
}

interface Column {
  readonly values: readonly number[];
  readonly from: number;
  readonly to: number;
}
