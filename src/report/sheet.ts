import { escapeXml, INK, px, SOFT, svgDocument, textAt, textWidth, wrapText } from './figure-frame.js';
import { edgeOf, type Heading, headingHeight, headingParts } from './plot-frame.js';

/** What a figure is drawn on: a card on a web page, or a column of a printed paper. */
export interface Sheet {
  readonly isPaper: boolean;
  /** The room for the figure's own parts. */
  readonly left: number;
  readonly right: number;
  readonly top: number;
  /** The colour of ticks and labels. */
  readonly soft: string;
  /** The whole document. @param bottom where the parts end */
  finish(bottom: number, parts: readonly string[]): string;
}

interface Words extends Pick<Heading, 'title' | 'aside' | 'keys'> {
  /** Stands below the figure, in a paper too: what it leaves out, or how to read it. */
  readonly note?: string | undefined;
}

const NOTE = { size: 13, line: 17 } as const;

/** @param width px */
export function pageSheet({ title, aside, keys, note }: Words, width: number): Sheet {
  const heading: Heading = { width, title, aside, keys, xLabel: '', yLabel: '' };
  const edge = edgeOf(width);
  const room = { left: edge, right: width - edge };
  return {
    isPaper: false,
    ...room,
    top: headingHeight(heading) + 14,
    soft: SOFT,
    finish(bottom, parts) {
      const notes = noteParts(note, { ...room, top: bottom });
      const height = bottom + notes.length * NOTE.line + edge - 6;
      return svgDocument({ width, height, title }, [...headingParts(heading), ...parts, ...notes]);
    },
  };
}

/** The widths of one column and of two in most journals and proceedings. */
const COLUMN_MM = [85, 178] as const;
/** Texts of 13 px become 8 pt, which is a caption's size. */
const PX_PER_MM = (13 / 8) * (72 / 25.4);

/** Without a title, a background or a dark theme: the caption is the author's, and the page is white. */
export function paperSheet({ note }: Pick<Words, 'note'>, columns: 1 | 2): Sheet {
  const widthMm = COLUMN_MM[columns - 1]!;
  const width = widthMm * PX_PER_MM;
  const room = { left: 2, right: width - 2 };
  return {
    isPaper: true,
    ...room,
    top: 4,
    soft: INK,
    finish(bottom, parts) {
      const notes = noteParts(note, { ...room, top: bottom });
      const height = bottom + notes.length * NOTE.line + 4;
      const size = `width="${widthMm}mm" height="${px(height / PX_PER_MM)}mm" viewBox="0 0 ${px(width)} ${px(height)}"`;
      const font = escapeXml('Helvetica, Arial, "Liberation Sans", sans-serif');
      const start = `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="${font}" fill="${INK}">`;
      return [start, ...parts, ...notes, '</svg>', ''].join('\n');
    },
  };
}

function noteParts(note: string | undefined, { left, right, top }: Pick<Sheet, 'left' | 'right' | 'top'>): string[] {
  const lines = note === undefined || note === '' ? [] : wrapText(note, { width: right - left, size: NOTE.size });
  return lines.map((line, i) => textAt(left, top + (i + 1) * NOTE.line - 2, line, { color: SOFT }));
}

/** The lines of a panel's title. One with several settings breaks between them. */
export function wrapTitle(title: string, width: number): readonly string[] {
  const look = { size: 13, bold: true };
  if (textWidth(title, look) <= width) return title === '' ? [] : [title];
  return title.split(/(?<=,) /).flatMap((part) => wrapText(part, { width, ...look }));
}

/** The lines of the label of an axis. They are of similar length, so that the unit does not stand alone. */
export function wrapLabel(label: string, width: number): readonly string[] {
  const whole = textWidth(label);
  return whole <= width ? [label] : wrapText(label, { width: Math.min(width, 0.65 * whole), size: 13 });
}

export const OWN_SCALES = 'Each panel has its own scale.';

/** Panels whose highest values are further apart than this get scales of their own: on one, the small ones would lie flat. */
const MAX_SCALE_RATIO = 6;

/** Whether panels can share a scale. @param highest the highest value of each */
export function sharesScale(highest: readonly number[]): boolean {
  const positive = highest.filter((value) => value > 0);
  return Math.max(0, ...positive) <= MAX_SCALE_RATIO * Math.min(...positive);
}
