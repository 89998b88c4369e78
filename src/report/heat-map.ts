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

const LINE_HEIGHT = 16;
const GAP = 14;
const SMALL = { size: 12 } as const;
const LEGEND = { steps: 10, width: 14, height: 10 } as const;

export function heatMapSvg(figure: HeatMapSpec, width = WIDTH): string {
  return draw(figure, pageSheet({ ...figure, keys: [] }, width), width < WIDTH ? 1 : 2);
}

export function heatMapPaperSvg(figure: HeatMapSpec): string {
  return draw(figure, paperSheet(figure, figure.maps.length > 1 ? 2 : 1), 3);
}

function draw(figure: HeatMapSpec, sheet: Sheet, maxColumns: number): string {
  const { maps, x, y } = figure;
  const scale = colorScale(figure);
  // Balances the rows: four maps are two and two, not three and one.
  const columns = Math.ceil(maps.length / Math.ceil(maps.length / maxColumns));
  const height = Math.min(260, Math.max(130, 28 * y.ticks.length));
  const yLines = wrapLabel(y.label, height + 20);
  const left = sheet.left + yLines.length * LINE_HEIGHT + max(y.ticks, (text) => textWidth(text, SMALL))! + 12;
  const width = (sheet.right - left + GAP) / columns - GAP;
  const titles = maps.map(({ title }) => wrapTitle(title, width));
  const titleHeight = max(titles, (lines) => lines.length)! * LINE_HEIGHT + 6;
  const rowPitch = titleHeight + height + 46;
  const parts = maps.flatMap(({ tiles }, i) => {
    const [mapLeft, top] = [
      left + (i % columns) * (width + GAP),
      sheet.top + Math.floor(i / columns) * rowPitch + titleHeight,
    ];
    const area = { left: mapLeft, right: mapLeft + width, top, bottom: top + height };
    const centred = { anchor: 'middle' };
    const rowLabels = [
      ...fittingTicks(y.ticks, height, LINE_HEIGHT).map(([text, at]) =>
        textAt(mapLeft - 6, area.bottom - at + 4, text, { ...SMALL, anchor: 'end' }),
      ),
      ...yLines.map((text, k) =>
        textAt(sheet.left + 11 + k * LINE_HEIGHT, top + height / 2, text, { ...centred, turn: -90 }),
      ),
    ];
    return [
      ...titles[i]!.map((text, k) =>
        textAt(mapLeft + width / 2, top - titleHeight + 13 + k * LINE_HEIGHT, text, centred),
      ),
      ...tileParts(tiles, area, { ...figure, scale }),
      ...fittingTicks(x.ticks, width, max(x.ticks, (text) => textWidth(text, SMALL))! + 4).map(([text, at]) =>
        textAt(mapLeft + at, area.bottom + 15, text, { ...SMALL, ...centred }),
      ),
      textAt(mapLeft + width / 2, area.bottom + 33, x.label, centred),
      ...(i % columns === 0 ? rowLabels : []),
    ];
  });
  const legendTop = sheet.top + Math.ceil(maps.length / columns) * rowPitch;
  const middle = (left + sheet.right) / 2;
  const legendLeft = middle - (LEGEND.steps * LEGEND.width) / 2;
  const labels = wrapLabel(figure.isLogarithmic ? `${figure.label}, log scale` : figure.label, sheet.right - left);
  return sheet.finish(legendTop + 16 + labels.length * LINE_HEIGHT, [
    ...parts,
    ...range(LEGEND.steps).map((i) =>
      shadedRect({ left: legendLeft + i * LEGEND.width, top: legendTop, ...LEGEND }, i / (LEGEND.steps - 1)),
    ),
    textAt(legendLeft - 5, legendTop + 9, scale.text(scale.low), { ...SMALL, anchor: 'end' }),
    textAt(2 * middle - legendLeft + 5, legendTop + 9, scale.text(scale.high), SMALL),
    ...labels.map((text, k) => textAt(middle, legendTop + 26 + k * LINE_HEIGHT, text, { anchor: 'middle' })),
  ]);
}

interface ColorScale {
  readonly low: number;
  readonly high: number;
  /** The intensity of a value's colour, 0..1. */
  depth(value: number): number;
  text(value: number): string;
}

function colorScale({ maps, isLogarithmic }: HeatMapSpec): ColorScale {
  const values = maps.flatMap(({ tiles }) => tiles.map(({ mean }) => mean));
  const [low = 1, high = 1] = extent(values);
  const transform = isLogarithmic ? log : (value: number) => value;
  const linear = scaleLinear([transform(low), transform(high)], [0, 1]);
  const decimals = values.every(Number.isInteger) ? 0 : Math.max(decimalsFor(high, 3), decimalsFor(low, 2));
  return { low, high, depth: (value) => linear(transform(value)), text: (value) => value.toFixed(decimals) };
}

/** Tiles have their values if all of them fit, and their marks in any case. */
function tileParts(
  tiles: readonly Tile[],
  area: PlotArea,
  { x, y, scale }: HeatMapSpec & { readonly scale: ColorScale },
): readonly string[] {
  const [width, height] = [(area.right - area.left) / x.ticks.length, (area.bottom - area.top) / y.ticks.length];
  const marked = (tile: Tile, value: string): string => (tile.isLowerBound ? '>' : '') + value + starOf(tile);
  const doValuesFit =
    height >= LINE_HEIGHT && tiles.every((tile) => textWidth(marked(tile, scale.text(tile.mean)), SMALL) < width);
  return tiles.map((tile) => {
    const [left, top] = [area.left + tile.column * width, area.bottom - (tile.row + 1) * height];
    const depth = scale.depth(tile.mean);
    const text = marked(tile, doValuesFit ? scale.text(tile.mean) : '');
    const look = { ...SMALL, anchor: 'middle', color: depth > 0.75 ? CARD : INK };
    return (
      shadedRect({ left, top, width, height }, depth) +
      (text && textAt(left + width / 2, top + height / 2 + 4, text, look))
    );
  });
}

/** One hue, so that the order survives in greyscale. */
function shadedRect(
  { left, top, width, height }: Readonly<Record<'left' | 'top' | 'width' | 'height', number>>,
  depth: number,
): string {
  return `<rect x="${px(left)}" y="${px(top)}" width="${px(width)}" height="${px(height)}" fill="${COLORS['member-1'].light}" fill-opacity="${(0.08 + 0.92 * depth).toFixed(2)}" stroke="${CARD}" stroke-width="0.5"/>`;
}

/** As many ticks as fit, each with the middle of its tile. */
function fittingTicks(
  ticks: readonly string[],
  length: number,
  room: number,
): readonly (readonly [text: string, at: number])[] {
  const size = length / ticks.length;
  return ticks.map((text, i) => [text, (i + 0.5) * size] as const).filter((_, i) => i % Math.ceil(room / size) === 0);
}
