import { sum } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { GRID, px, SOFT, svgDocument, textAt, textWidth, wrapText } from './figure-frame.js';
import { NARROW, tickTexts, WIDTH } from './plot-frame.js';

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
  /** One number for each of the `shares`; they are scaled to fill the height of the band. */
  readonly intervals: readonly (readonly number[])[];
}

/** A band that ends early is extended in a paler colour, with the shares of its last seconds: this many. */
const TAIL_SEC = 2;
const MARGIN = 24;
const ROW_HEIGHT = 34;
const BAND_HEIGHT = 22;
const TITLE = { size: 19, bold: true } as const;

export function bandFigureSvg({ title, subtitle, shares, bands, endSec }: BandFigureSpec, width = WIDTH): string {
  const isNarrow = width <= NARROW;
  const edge = isNarrow ? 14 : MARGIN;
  const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map((text) => textWidth(text)));
  // On a phone, names stand above their bands.
  const left = isNarrow ? edge : edge + widest(bands.map(({ name }) => name)) + 6;
  const right = isNarrow ? width - edge : width - edge - widest(bands.map(({ aside }) => aside)) - 8;
  const rowHeight = isNarrow ? ROW_HEIGHT + 20 : ROW_HEIGHT;
  const wrapped = (text: string, look: { readonly size: number; readonly bold?: boolean }) =>
    wrapText(text, { width: width - 2 * edge, ...look });
  const titles = wrapped(title, TITLE);
  const subtitles = wrapped(subtitle, { size: 13 });
  const legendTop = edge + 14 + titles.length * 25 + (subtitles.length - 1) * 17 + 20;
  const legend = legendOf(shares, { left: edge, top: legendTop, right: width - edge });
  const top = legend.bottom + 18;
  const bottom = top + bands.length * rowHeight;
  const fromSec = Math.min(0, ...bands.map((band) => band.fromSec));
  const x = scaleLinear().domain([fromSec, endSec]).range([left, right]);
  const ticks = x.ticks(isNarrow ? 4 : 8);
  const texts = tickTexts(ticks.map(String), 's');
  const topOfBand = (i: number): number => top + (i + 1) * rowHeight - BAND_HEIGHT - 4;
  // On a phone, a continuous line would cross the names.
  const lineAt = (sec: number, color: string): string =>
    isNarrow
      ? bands.map((_, i) => line(x(sec), topOfBand(i) - 2, topOfBand(i) + BAND_HEIGHT + 4, color)).join('')
      : line(x(sec), top, bottom, color);
  return svgDocument({ width, height: bottom + 30 + edge, title, colors: shares }, [
    ...titles.map((line, i) => textAt(edge, edge + 14 + i * 25, line, TITLE)),
    ...subtitles.map((line, i) => textAt(edge, edge + 12 + titles.length * 25 + i * 17, line, { color: SOFT })),
    ...legend.parts,
    ...ticks.map(
      (at, i) => `${lineAt(at, GRID)}${textAt(x(at), bottom + 18, texts[i]!, { anchor: 'middle', color: SOFT })}`,
    ),
    ...bands.flatMap((band, i) => {
      const bandTop = topOfBand(i);
      const nameY = isNarrow ? bandTop - 6 : bandTop + 16;
      return [
        textAt(edge, nameY, band.name),
        textAt(width - edge, nameY, band.aside, { anchor: 'end', color: SOFT }),
        ...bandParts(band, shares, { top: bandTop, x, endSec }),
      ];
    }),
    lineAt(0, SOFT),
  ]);
}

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

function legendOf(
  shares: readonly BandShare[],
  area: { readonly left: number; readonly top: number; readonly right: number },
) {
  let { left: x, top: y } = area;
  const parts = shares.map(({ name, light }) => {
    const width = 18 + textWidth(name) + 14;
    if (x > area.left && x + width > area.right) {
      x = area.left;
      y += 20;
    }
    const part = `<rect x="${px(x)}" y="${px(y - 10)}" width="12" height="12" rx="2" fill="${light}"/>${textAt(x + 18, y, name)}`;
    x += width;
    return part;
  });
  return { parts, bottom: y };
}

function line(x: number, top: number, bottom: number, color: string): string {
  return `<path d="M${px(x)},${px(top)}V${px(bottom)}" stroke="${color}"/>`;
}
