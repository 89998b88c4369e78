import { cleanText } from './clean-text.ts';

/** An underscore between letters or digits, as in `wait_mean`, is no emphasis. */
const SPECIAL = /[\\|[\]`*~$#]|(?<![\p{L}\d])_|_(?![\p{L}\d])/gu;

/** Escapes text from scenarios and plug-ins, so that it cannot add HTML, links, emphasis, formulas or table cells. */
export function markdownText(text: string): string {
  return cleanText(text)
    .replace(/\s+/g, ' ')
    .replace(/&(?=#?\w+;)/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(SPECIAL, (character) => `\\${character}`);
}

/** The lines of a table with the first column aligned to the left and the others to the right. Cells are Markdown. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), `|${head.map((_, i) => (i === 0 ? '---|' : '---:|')).join('')}`, ...rows.map(line)];
}
