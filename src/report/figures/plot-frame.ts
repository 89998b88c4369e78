/*
 * What surrounds the plots of a figure: its size, its heading and the note below it. chart.ts draws the plots inside.
 *
 * A *sheet* is what a figure is drawn on: a card on a web page, or a column of a printed paper. A paper gets no title, no background
 * and no dark theme, since the caption is the author's and the page is white.
 */

import { CARD, escapeXml, INK, px, SOFT, svgDocument, textAt, textWidth, wrapText } from './figure-frame.ts';

/** The width of a card on a page or a slide, px. */
export const WIDTH = 760;
/** The width of a card on a phone, which shows it at its own size. */
export const NARROW = 344;
/** The distance between two lines of text, px. */
export const LINE_HEIGHT = 16;

export interface Sheet {
  readonly isPaper: boolean;
  /** Whether it is a card on a phone. */
  readonly isNarrow: boolean;
  /** In px, as all positions are. */
  readonly width: number;
  /** The x coordinates of the left and right margins. */
  readonly left: number;
  readonly right: number;
  /** The colour of ticks and labels. */
  readonly soft: string;
}

export interface FigureWords {
  readonly title: string;
  /** Whether the user has given the title, so that a paper shows it too. */
  readonly hasOwnTitle?: boolean;
  /** Shown at the right end of the title's line, or below the title if it does not fit: `by one-way delay`. */
  readonly aside?: string | undefined;
  readonly subtitle?: string | undefined;
  /** Shown below the figure, in a paper too: what the figure leaves out, or how to read it. */
  readonly note?: string | undefined;
  /** Colours of its own that have another shade on a dark page. */
  readonly colors?: readonly { readonly light: string; readonly dark: string }[];
}

/** SVG elements, and the y coordinate at which they end. */
export interface Drawn {
  readonly parts: readonly string[];
  readonly bottom: number;
}

export function pageSheet(width = WIDTH): Sheet {
  const isNarrow = width < WIDTH;
  const margin = isNarrow ? 18 : 28;
  return { isPaper: false, isNarrow, width, left: margin, right: width - margin, soft: SOFT };
}

/** Texts of 13 px become 8 pt, which is a caption's size. */
const PX_PER_MM = (13 / 8) * (72 / 25.4);

/** 85 mm or 178 mm: the widths of one column and of two in most journals and proceedings. */
export function paperSheet({ isWide }: { readonly isWide: boolean }): Sheet {
  const width = (isWide ? 178 : 85) * PX_PER_MM;
  return { isPaper: true, isNarrow: false, width, left: 2, right: width - 2, soft: INK };
}

const TITLE = { size: 19, bold: true } as const;
const TITLE_LINE = 25;

export function drawHeading({ title, hasOwnTitle, aside = '', subtitle = '' }: FigureWords, sheet: Sheet): Drawn {
  const { left, right } = sheet;
  const width = right - left;
  if (sheet.isPaper) {
    const look = { size: 13, bold: true };
    const lines = hasOwnTitle && title !== '' ? wrapText(title, { width, ...look }) : [];
    return {
      parts: lines.map((line, i) => textAt(left, 13 + i * LINE_HEIGHT, line, look)),
      bottom: lines.length * (LINE_HEIGHT + 3),
    };
  }
  const parts: string[] = [];

  const isAsideBeside = textWidth(title, TITLE) + textWidth(aside) + 24 <= width;
  if (aside !== '' && isAsideBeside) parts.push(textAt(right, left + 14, aside, { anchor: 'end', color: SOFT }));

  // The margin above equals that at the sides.
  let bottom = left;
  for (const line of wrapText(title, { width, ...TITLE })) {
    parts.push(textAt(left, bottom + 14, line, TITLE));
    bottom += TITLE_LINE;
  }
  const below = [isAsideBeside ? '' : aside, subtitle].filter((text) => text !== '');
  for (const line of below.flatMap((text) => wrapText(text, { width, size: 13 }))) {
    parts.push(textAt(left, bottom + 12, line, { color: SOFT }));
    bottom += LINE_HEIGHT + 1;
  }
  return { parts, bottom: bottom + 4 };
}

/** The SVG document of a figure, with its note below what has been drawn. */
export function documentOf({ title, note, colors = [] }: FigureWords, drawn: Drawn, sheet: Sheet): string {
  const { width, left, right } = sheet;
  const lines = note ? wrapText(note, { width: right - left, size: 13 }) : [];
  const notes = lines.map((line, i) => textAt(left, drawn.bottom + 4 + (i + 1) * LINE_HEIGHT, line, { color: SOFT }));
  const parts = [...drawn.parts, ...notes];
  const bottom = drawn.bottom + (lines.length === 0 ? 0 : lines.length * LINE_HEIGHT + 8);
  if (!sheet.isPaper) return svgDocument({ width, height: bottom + left - 6, title, colors }, parts);

  const height = bottom + 2;
  const [widthMm, heightMm] = [width, height].map((length) => px(length / PX_PER_MM));
  const size = `width="${widthMm}mm" height="${heightMm}mm" viewBox="0 0 ${px(width)} ${px(height)}"`;
  const font = escapeXml('Helvetica, Arial, "Liberation Sans", sans-serif');
  const start = `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="${font}" fill="${INK}">`;
  return [start, ...hatchDefinitions(parts), ...parts, '</svg>', ''].join('\n');
}

/** White lines in a tile of 6 px: none, rising, falling, and crossed. They tell bars apart where a paper is printed in grey. */
const HATCHES = ['', 'M-1,1l2,-2M0,6l6,-6M5,7l2,-2', 'M-1,5l2,2M0,0l6,6M5,-1l2,2', 'M3,0v6M0,3h6'] as const;

/** The fill that hatches the bars of the series with this index in a paper; undefined if they stay plain. */
export function hatchOf(index: number): string | undefined {
  const hatch = index % HATCHES.length;
  return hatch === 0 ? undefined : `url(#hatch-${hatch})`;
}

function hatchDefinitions(parts: readonly string[]): readonly string[] {
  const patterns = HATCHES.flatMap((path, i) => {
    if (!parts.some((part) => part.includes(`url(#hatch-${i})`))) return [];
    return `<pattern id="hatch-${i}" width="6" height="6" patternUnits="userSpaceOnUse"><path d="${path}" stroke="${CARD}" stroke-width="1.1"/></pattern>`;
  });
  return patterns.length === 0 ? [] : [`<defs>${patterns.join('')}</defs>`];
}
