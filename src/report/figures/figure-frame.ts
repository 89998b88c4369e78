/*
 * The SVG primitives of all figures: text, lines, and a document with a light and a dark theme. SVG is built as text, without a
 * DOM.
 */
import { unbreakablePieces } from '../../words/lines.ts';
import { cleanText } from '../clean-text.ts';
import { COLORS } from './colors.ts';

const FONT = 'Inter, "Segoe UI", Helvetica, Arial, "DejaVu Sans", sans-serif';
const FONT_SIZE = 13;

// The light theme's colours for text, secondary text, grid lines, the background, shaded areas and failures.
export const INK: string = COLORS.ink.light;
export const SOFT: string = COLORS.soft.light;
export const GRID: string = COLORS.line.light;
export const CARD: string = COLORS.card.light;
export const FILL: string = COLORS.fill.light;
export const TROUBLE: string = COLORS.trouble.light;

/** A coordinate, rounded to a tenth of a pixel to keep files small and the same on every machine. */
export function px(value: number): string {
  const rounded = Math.round(value * 10) / 10;
  return String(Object.is(rounded, -0) ? 0 : rounded);
}

/** Escapes markup, and shows characters that XML forbids as their codes. */
export function escapeXml(text: string): string {
  return cleanText(text)
    .replace(/[\ud800-\udfff\ufffe\uffff]/gu, '\ufffd')
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;');
}

/** Approximate width of a text in the widest font that a reader may have. */
export function textWidth(text: string, { size = FONT_SIZE, bold = false } = {}): number {
  return text.length * size * (bold ? 0.6 : 0.56);
}

/** A text element. `turn` rotates it, in degrees, and `halo` outlines it in the background colour. */
export function textAt(
  x: number,
  y: number,
  content: string,
  { anchor = 'start', size = FONT_SIZE, bold = false, turn = 0, color = INK, halo = false } = {},
): string {
  const weight = bold ? ' font-weight="600"' : '';
  const rotation = turn === 0 ? '' : ` transform="rotate(${turn} ${px(x)} ${px(y)})"`;
  const fill = color === INK ? '' : ` fill="${color}"`;
  // Lines behind the text do not cross it.
  const haloStroke = halo ? ` stroke="${CARD}" stroke-width="4" paint-order="stroke"` : '';
  return `<text x="${px(x)}" y="${px(y)}" text-anchor="${anchor}" font-size="${size}"${weight}${fill}${haloStroke}${rotation}>${escapeXml(content)}</text>`;
}

export function lineAt(x1: number, y1: number, x2: number, y2: number, color = INK, width = 1): string {
  return `<line x1="${px(x1)}" y1="${px(y1)}" x2="${px(x2)}" y2="${px(y2)}" stroke="${color}" stroke-width="${width}"/>`;
}

interface DocumentOptions {
  readonly width: number;
  readonly height: number;
  /** For screen readers, and when the pointer rests on the figure. */
  readonly title: string;
  /** More colours that have another shade on a dark background. */
  readonly colors?: readonly { readonly light: string; readonly dark: string }[];
}

/**
 * A whole figure on a background of its own.
 *
 * Its colours are those for a light background, which every program understands. Browsers replace them in a dark theme, also
 * if the figure stands inside a page.
 */
export function svgDocument({ width, height, title, colors = [] }: DocumentOptions, parts: readonly string[]): string {
  const body = [`<rect width="${px(width)}" height="${px(height)}" rx="12" fill="${CARD}"/>`, ...parts].join('\n');
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${px(width)}" height="${px(height)}" viewBox="0 0 ${px(width)} ${px(height)}" role="img" class="figure" font-family="${escapeXml(FONT)}" fill="${INK}">`,
    `<title>${escapeXml(title)}</title>`,
    darkStyle(body, [...Object.values(COLORS), ...colors]),
    body,
    '</svg>',
    '',
  ].join('\n');
}

/** Rules for the colours that a figure uses. Programs that do not know `light-dark` skip them. */
function darkStyle(body: string, colors: readonly { readonly light: string; readonly dark: string }[]): string {
  const rules = colors.flatMap(({ light, dark }) =>
    ['fill', 'stroke']
      .filter((property) => light === INK || body.includes(`${property}="${light}"`))
      .map((property) => {
        const rootSelector = property === 'fill' && light === INK ? `.figure[fill="${light}"],` : '';
        return `${rootSelector}.figure [${property}="${light}"]{${property}:light-dark(${light},${dark})}`;
      }),
  );
  return `<style>@supports (color:light-dark(red,red)){svg:root{color-scheme:light dark}${rules.join('')}}</style>`;
}

interface WrapOptions {
  readonly width: number;
  readonly size: number;
  readonly bold?: boolean;
}

/** Breaks a text into lines for an SVG, which cannot do it itself. */
export function wrapText(text: string, { width, ...font }: WrapOptions): string[] {
  const lines: string[] = [];
  for (const word of unbreakablePieces(text.replace(/\s+/g, ' '))) {
    const longer = `${lines.at(-1) ?? ''} ${word}`.trim();
    if (lines.length > 0 && textWidth(longer, font) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}
