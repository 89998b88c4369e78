/* Heat maps of a metric over two settings, with one tile per combination. All maps of a figure share one colour scale. */

import { extent, range } from 'd3-array';
import type { Estimate } from '../../analysis/statistics/estimate.ts';
import { log } from '../../engine/index.ts';
import { decimalsFor, starOf } from '../numbers.ts';
import { type Scale, scaleOf, TICK_FONT, tileAxis } from './axis.ts';
import type { Chart, LegendKey, Plot } from './chart.ts';
import { COLORS } from './colors.ts';
import { CARD, INK, textAt, textWidth } from './figure-frame.ts';
import { type Box, rectangleAt } from './marks.ts';
import { LINE_HEIGHT, type Sheet } from './plot-frame.ts';

export interface HeatMapSpec {
  readonly title: string;
  /** What the colours show, with its unit in brackets. */
  readonly label: string;
  readonly x: TileNames;
  /** From the bottom up. */
  readonly y: TileNames;
  readonly maps: readonly { readonly title: string; readonly tiles: readonly Tile[] }[];
  /** Whether the colour scale is logarithmic. All values must then be above 0. */
  readonly isLogarithmic: boolean;
  /** Whether the values are ratios. Those below 1 then get a hue of their own, so that the map shows which side wins. */
  readonly areRatios?: boolean | undefined;
  readonly note?: string | undefined;
}

interface TileNames {
  readonly label: string;
  readonly ticks: readonly string[];
}

interface Tile extends Pick<Estimate, 'mean' | 'isLowerBound' | 'notInjected'> {
  readonly column: number;
  readonly row: number;
}

interface ColorScale {
  /** The lowest and the highest value, as text. */
  readonly ends: readonly string[];
  /** The intensity of a value's colour, up to 1. It is negative for a ratio below 1. */
  readonly intensity: Scale;
  /** The intensity of the lowest value, and of the highest. */
  readonly intensities: readonly [number, number];
  text(value: number): string;
}

export function heatMapChart(figure: HeatMapSpec, { isPaper, isNarrow }: Sheet): Chart {
  const { title, note, maps, label } = figure;
  const scale = colorScale(figure);
  const [x, y] = [tileAxis(figure.x.ticks, figure.x.label), tileAxis(figure.y.ticks, figure.y.label)];
  const caption = { name: figure.isLogarithmic ? `${label}, log scale` : label, sampleWidth: 0, sample: () => '' };
  return {
    title,
    note,
    keys: [caption, rampKey(scale)],
    maxColumns: isPaper ? 3 : 2 - Number(isNarrow),
    plotHeight: () => Math.min(260, Math.max(130, 28 * figure.y.ticks.length)),
    panels: maps.map(({ title, tiles }) => ({ title, x, y, marks: (plot) => tileMarks(tiles, scale, plot) })),
  };
}

function colorScale({ maps, isLogarithmic, areRatios }: HeatMapSpec): ColorScale {
  const values = maps.flatMap(({ tiles }) => tiles.map(({ mean }) => mean));
  const [low = 1, high = 1] = extent(values);
  const decimals = values.every(Number.isInteger) ? 0 : Math.max(decimalsFor(high, 3), decimalsFor(low, 2));
  const text = (value: number): string => value.toFixed(decimals);
  // Each side of 1 has the whole range of intensities, or a small gain would vanish beside a large loss.
  const fromOne = (ratio: number): number => (isLogarithmic ? log(ratio) : ratio - 1);
  const ofRatio = (ratio: number): number => fromOne(ratio) / (ratio < 1 ? -fromOne(low) : fromOne(high) || 1);
  const intensity = areRatios ? ofRatio : scaleOf({ ends: [low, high], isLogarithmic }, [0, 1]);
  return {
    ends: [low, high].map(text),
    intensity,
    intensities: areRatios ? [intensity(low), intensity(high)] : [0, 1],
    text,
  };
}

const RAMP = { steps: 10, stepWidth: 12 } as const;

/** The legend entry: a colour ramp from the lowest value to the highest. */
function rampKey({ ends: [low = '', high = ''], intensities: [from, to] }: ColorScale): LegendKey {
  const { steps, stepWidth } = RAMP;
  const indent = textWidth(low) + 6;
  const sample = (x: number, y: number): string => {
    const edge = (step: number): number => x + indent + step * stepWidth;
    const tiles = range(steps).map((i) =>
      tileAt({ x: [edge(i), edge(i + 1)], y: [y - 6, y + 6] }, from + ((to - from) * i) / (steps - 1)),
    );
    return textAt(edge(0) - 5, y + 4.5, low, { anchor: 'end' }) + tiles.join('');
  };
  return { name: high, sampleWidth: indent + steps * stepWidth, sample };
}

/**
 * Draws the tiles, with their values if all fit. `>` (a lower bound) and `*` (a planned fault was not injected) are always shown.
 */
function tileMarks(tiles: readonly Tile[], scale: ColorScale, { x, y }: Plot): readonly string[] {
  const marked = (tile: Tile, value: string): string => (tile.isLowerBound ? '>' : '') + value + starOf(tile);
  const fits = (tile: Tile): boolean => textWidth(marked(tile, scale.text(tile.mean)), TICK_FONT) < x(0.5) - x(-0.5);
  const doValuesFit = y(-0.5) - y(0.5) >= LINE_HEIGHT && tiles.every(fits);
  return tiles.map((tile) => {
    const { column, row, mean } = tile;
    const intensity = scale.intensity(mean);
    const text = marked(tile, doValuesFit ? scale.text(mean) : '');
    const look = { ...TICK_FONT, anchor: 'middle', color: Math.abs(intensity) > 0.75 ? CARD : INK };
    const box: Box = { x: [x(column - 0.5), x(column + 0.5)], y: [y(row - 0.5), y(row + 0.5)] };
    return tileAt(box, intensity) + (text && textAt(x(column), y(row) + 4, text, look));
  });
}

/** One hue for all but ratios below 1, so that the order survives in greyscale. */
function tileAt(box: Box, intensity: number): string {
  const opacity = (0.08 + 0.92 * Math.abs(intensity)).toFixed(2);
  return rectangleAt(
    box,
    `fill="${COLORS[intensity < 0 ? 'member-2' : 'member-1'].light}" fill-opacity="${opacity}" stroke="${CARD}" stroke-width="0.5"`,
  );
}
