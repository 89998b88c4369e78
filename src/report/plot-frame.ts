import { GRID, px, SOFT, svgDocument, textAt, textWidth, wrapText } from './figure-frame.js';

/** The common parts of figures with two axes: heading, grid, ticks and the names of the series. */

export const WIDTH = 760;
/** For a phone, which shows it at its own size. */
export const NARROW = 344;
const PLOT_HEIGHT = 300;
const NARROW_PLOT_HEIGHT = 210;
const TITLE = { size: 19, bold: true } as const;
const TITLE_LINE = 25;
const KEY_LINE = 22;
export const TICK_LINE = 16;

/** The area for the data, in pixels from the upper left corner of the figure. */
export interface PlotArea {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

export interface Tick {
  readonly at: number;
  /** May have several lines below the horizontal axis. */
  readonly text: string;
}

export interface Heading {
  /** Of the whole figure, px. */
  readonly width: number;
  readonly title: string;
  /** Stands at the other end of the title's line, or below it. */
  readonly aside?: string | undefined;
  /** What the vertical axis shows, with its unit; empty: nothing. */
  readonly yLabel: string;
  /** Below the horizontal axis; empty: nothing. */
  readonly xLabel: string;
  readonly keys: readonly Key[];
}

/** An entry of the legend. */
export interface Key {
  readonly name: string;
  readonly color: string;
  readonly isMeasured: boolean;
}

/** Finds the area that heading, ticks and labels leave. @param beside room to the right of the data */
export function plotArea(heading: Heading, { ticks, beside }: { ticks: readonly string[]; beside: number }): PlotArea {
  const widest = ticks.reduce((most, text) => Math.max(most, textWidth(text)), 0);
  const top = headingHeight(heading) + 22;
  const { width } = heading;
  const edge = edgeOf(width);
  const height = width < WIDTH ? NARROW_PLOT_HEIGHT : PLOT_HEIGHT;
  return { left: edge + widest + 10, right: width - edge - beside, top, bottom: top + height };
}

/** The margin of a figure of this width, px. */
export function edgeOf(width: number): number {
  return width < WIDTH ? 18 : 28;
}

export function headingHeight(heading: Heading): number {
  const lastKeyRow = keyPlaces(heading).at(-1)?.row ?? -1;
  return titleBottom(heading) + (subtitleOf(heading) === '' ? 0 : 20) + (lastKeyRow + 1) * KEY_LINE;
}

function titleBottom(heading: Heading): number {
  return edgeOf(heading.width) + titleLines(heading).length * TITLE_LINE;
}

function titleLines({ title, width }: Heading): string[] {
  return wrapText(title, { width: width - 2 * edgeOf(width), ...TITLE });
}

/** The aside moves below a title that leaves it no room. */
function subtitleOf(heading: Heading): string {
  const { aside = '', yLabel } = heading;
  return fitsBesideTitle(heading) ? yLabel : [aside, yLabel].filter((text) => text !== '').join(', ');
}

function fitsBesideTitle({ title, aside = '', width }: Heading): boolean {
  return textWidth(title, TITLE) + textWidth(aside) + 24 <= width - 2 * edgeOf(width);
}

/** Keys from left to right, in as many rows as they need. */
function keyPlaces({ keys, width: whole }: Heading): readonly { readonly x: number; readonly row: number }[] {
  const edge = edgeOf(whole);
  let x = edge;
  let row = 0;
  return keys.map(({ name }) => {
    const width = 18 + textWidth(name, { bold: true }) + 18;
    if (x > edge && x + width > whole - edge) {
      x = edge;
      row++;
    }
    const place = { x, row };
    x += width;
    return place;
  });
}

/** `s` of `time until all is up (s)`. */
export function unitOf(label: string): string {
  return /\(([^)]+)\)$/.exec(label)?.[1] ?? '';
}

/** Appends the unit to the last tick label. */
export function tickTexts(texts: readonly string[], unit: string): string[] {
  return texts.map((text, i) => (i === texts.length - 1 && unit !== '' ? `${text} ${unit}` : text));
}

/** Title, subtitle and keys. They end at `headingHeight`. */
export function headingParts(heading: Heading): string[] {
  const { aside, keys, width } = heading;
  const edge = edgeOf(width);
  const subtitle = subtitleOf(heading);
  const titleEnd = titleBottom(heading);
  const keysTop = titleEnd + (subtitle === '' ? 17 : 37);
  const places = keyPlaces(heading);
  const hasAside = aside !== undefined && fitsBesideTitle(heading);
  return [
    ...titleLines(heading).map((line, i) => textAt(edge, edge + 14 + i * TITLE_LINE, line, TITLE)),
    ...(hasAside ? [textAt(width - edge, edge + 14, aside, { anchor: 'end', color: SOFT })] : []),
    ...(subtitle === '' ? [] : [textAt(edge, titleEnd + 12, subtitle, { color: SOFT })]),
    ...keys.map((key, i) => keyAt(key, places[i]!.x, keysTop + places[i]!.row * KEY_LINE)),
  ];
}

export function plotDocument(
  heading: Heading,
  { area, x, y, below = 0 }: { area: PlotArea; x: readonly Tick[]; y: readonly Tick[]; below?: number },
  data: readonly string[],
): string {
  const { title, xLabel, width } = heading;
  return svgDocument({ width, height: area.bottom + (xLabel === '' ? 46 : 68) + below, title }, [
    ...headingParts(heading),
    ...y.map(
      ({ at, text }) =>
        `<path d="M${px(area.left)},${px(at)}H${px(area.right)}" stroke="${GRID}"/>` +
        textAt(area.left - 10, at + 4.5, text, { anchor: 'end', color: SOFT }),
    ),
    ...x.flatMap(({ at, text }) =>
      text
        .split('\n')
        .map((line, i) => textAt(at, area.bottom + 22 + i * TICK_LINE, line, { anchor: 'middle', color: SOFT })),
    ),
    textAt((area.left + area.right) / 2, area.bottom + 46, xLabel, { anchor: 'middle', color: SOFT }),
    ...data,
  ]);
}

function keyAt({ name, color, isMeasured }: Key, x: number, y: number): string {
  const look = isMeasured ? `fill="none" stroke="${color}" stroke-width="2"` : `fill="${color}"`;
  const text = textAt(x + 17, y, name, { bold: !isMeasured, color });
  return `<circle cx="${px(x + 6)}" cy="${px(y - 4.5)}" r="5" ${look}/>${text}`;
}
