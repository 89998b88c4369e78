import { extent, max, range } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { log } from '../engine/index.js';
import type { Estimate } from '../run/measuring/bounds.js';
import { COLORS } from './colors.js';
import { CARD, INK, px, textAt, textWidth } from './figure-frame.js';
import { decimalsFor, starOf } from './numbers.js';
import { type PlotArea, WIDTH } from './plot-frame.js';
import { pageSheet, paperSheet, type Sheet, wrapLabel, wrapTitle } from './sheet.js';

/** A metric over two axes, with one tile per cell. All maps share one colour scale. */
export interface HeatMapSpec {
  readonly title: string;
  /** What the colours show, with its unit in brackets. */
  readonly label: string;
  readonly x: TileAxis;
  /** From the bottom up. */
  readonly y: TileAxis;
  readonly maps: readonly { readonly title: string; readonly tiles: readonly Tile[] }[];
  /** Spaces the colours by factors. All values must be above 0. */
  readonly isLogarithmic: boolean;
  readonly note?: string | undefined;
}

interface TileAxis {
  readonly label: string;
  readonly ticks: readonly string[];
}

interface Tile extends Pick<Estimate, 'mean' | 'isLowerBound' | 'notInjected'> {
  readonly column: number;
  readonly row: number;
}

const LINE = 16;
const GAP = 14;
const SMALL = { size: 12 } as const;
const KEY = { steps: 10, width: 14, height: 10 } as const;

export function heatMapSvg(figure: HeatMapSpec, width = WIDTH): string {
  return draw(figure, pageSheet({ ...figure, keys: [] }, width), width < WIDTH ? 1 : 2);
}

export function heatMapPaperSvg(figure: HeatMapSpec): string {
  return draw(figure, paperSheet(figure, figure.maps.length > 1 ? 2 : 1), 3);
}

function draw(figure: HeatMapSpec, sheet: Sheet, mostColumns: number): string {
  const { maps, x, y } = figure;
  const scale = colorScale(figure);
  const columns = Math.ceil(maps.length / Math.ceil(maps.length / mostColumns));
  const height = Math.min(260, Math.max(130, 28 * y.ticks.length));
  const yLines = wrapLabel(y.label, height + 20);
  const left = sheet.left + yLines.length * LINE + max(y.ticks, (text) => textWidth(text, SMALL))! + 12;
  const width = (sheet.right - left + GAP) / columns - GAP;
  const titles = maps.map(({ title }) => wrapTitle(title, width));
  const above = max(titles, (lines) => lines.length)! * LINE + 6;
  const step = above + height + 46;
  const parts = maps.flatMap(({ tiles }, i) => {
    const [from, top] = [left + (i % columns) * (width + GAP), sheet.top + Math.floor(i / columns) * step + above];
    const area = { left: from, right: from + width, top, bottom: top + height };
    const centred = { anchor: 'middle' };
    const rowLabels = [
      ...spaced(y.ticks, height, LINE).map(([text, at]) =>
        textAt(from - 6, area.bottom - at + 4, text, { ...SMALL, anchor: 'end' }),
      ),
      ...yLines.map((text, k) => textAt(sheet.left + 11 + k * LINE, top + height / 2, text, { ...centred, turn: -90 })),
    ];
    return [
      ...titles[i]!.map((text, k) => textAt(from + width / 2, top - above + 13 + k * LINE, text, centred)),
      ...tileParts(tiles, area, { ...figure, scale }),
      ...spaced(x.ticks, width, max(x.ticks, (text) => textWidth(text, SMALL))! + 4).map(([text, at]) =>
        textAt(from + at, area.bottom + 15, text, { ...SMALL, ...centred }),
      ),
      textAt(from + width / 2, area.bottom + 33, x.label, centred),
      ...(i % columns === 0 ? rowLabels : []),
    ];
  });
  const keyTop = sheet.top + Math.ceil(maps.length / columns) * step;
  const middle = (left + sheet.right) / 2;
  const keyLeft = middle - (KEY.steps * KEY.width) / 2;
  const labels = wrapLabel(figure.isLogarithmic ? `${figure.label}, log scale` : figure.label, sheet.right - left);
  return sheet.finish(keyTop + 16 + labels.length * LINE, [
    ...parts,
    ...range(KEY.steps).map((i) => shaded({ left: keyLeft + i * KEY.width, top: keyTop, ...KEY }, i / (KEY.steps - 1))),
    textAt(keyLeft - 5, keyTop + 9, scale.text(scale.low), { ...SMALL, anchor: 'end' }),
    textAt(2 * middle - keyLeft + 5, keyTop + 9, scale.text(scale.high), SMALL),
    ...labels.map((text, k) => textAt(middle, keyTop + 26 + k * LINE, text, { anchor: 'middle' })),
  ]);
}

interface ColorScale {
  readonly low: number;
  readonly high: number;
  /** 0..1 */
  depth(value: number): number;
  text(value: number): string;
}

function colorScale({ maps, isLogarithmic }: HeatMapSpec): ColorScale {
  const values = maps.flatMap(({ tiles }) => tiles.map(({ mean }) => mean));
  const [low = 1, high = 1] = extent(values);
  const place = isLogarithmic ? log : (value: number) => value;
  const linear = scaleLinear([place(low), place(high)], [0, 1]);
  const decimals = values.every(Number.isInteger) ? 0 : Math.max(decimalsFor(high, 3), decimalsFor(low, 2));
  return { low, high, depth: (value) => linear(place(value)), text: (value) => value.toFixed(decimals) };
}

/** Tiles have their values if all of them fit, and their marks in any case. */
function tileParts(
  tiles: readonly Tile[],
  area: PlotArea,
  { x, y, scale }: HeatMapSpec & { readonly scale: ColorScale },
): readonly string[] {
  const [width, height] = [(area.right - area.left) / x.ticks.length, (area.bottom - area.top) / y.ticks.length];
  const marked = (tile: Tile, value: string): string => (tile.isLowerBound ? '>' : '') + value + starOf(tile);
  const isRoomy =
    height >= LINE && tiles.every((tile) => textWidth(marked(tile, scale.text(tile.mean)), SMALL) < width);
  return tiles.map((tile) => {
    const [left, top] = [area.left + tile.column * width, area.bottom - (tile.row + 1) * height];
    const depth = scale.depth(tile.mean);
    const text = marked(tile, isRoomy ? scale.text(tile.mean) : '');
    const look = { ...SMALL, anchor: 'middle', color: depth > 0.75 ? CARD : INK };
    return (
      shaded({ left, top, width, height }, depth) + (text && textAt(left + width / 2, top + height / 2 + 4, text, look))
    );
  });
}

/** One hue, so that the order survives in greyscale. */
function shaded(
  { left, top, width, height }: Readonly<Record<'left' | 'top' | 'width' | 'height', number>>,
  depth: number,
): string {
  return `<rect x="${px(left)}" y="${px(top)}" width="${px(width)}" height="${px(height)}" fill="${COLORS['member-1'].light}" fill-opacity="${(0.08 + 0.92 * depth).toFixed(2)}" stroke="${CARD}" stroke-width="0.5"/>`;
}

/** As many ticks as fit, each with the middle of its tile. */
function spaced(
  ticks: readonly string[],
  length: number,
  room: number,
): readonly (readonly [text: string, at: number])[] {
  const size = length / ticks.length;
  return ticks.map((text, i) => [text, (i + 0.5) * size] as const).filter((_, i) => i % Math.ceil(room / size) === 0);
}
