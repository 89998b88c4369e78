import { cleanText } from './clean-text.ts';

/**
 * JSON for output, indented by two spaces, with a newline at the end.
 *
 * Harmful characters that `JSON.stringify` leaves in are replaced by JSON escapes, which does not change the data.
 */
export function toJson(value: unknown): string {
  return `${cleanText(JSON.stringify(value, null, 2))}\n`;
}

const ITEMS_PER_PIECE = 500;

/** The same text as `toJson` makes of a list, in pieces, for lists whose text is too large for the memory. */
export function* jsonPieces(list: Iterable<unknown>): Iterable<string> {
  let before = '[\n';
  let items: unknown[] = [];
  // Without the brackets around the items, and their newlines.
  const piece = (): string => `${before}${toJson(items).slice(2, -3)}`;
  for (const item of list) {
    if (items.length === ITEMS_PER_PIECE) {
      yield piece();
      before = ',\n';
      items = [];
    }
    items.push(item);
  }
  yield items.length === 0 ? '[]\n' : `${piece()}\n]\n`;
}
