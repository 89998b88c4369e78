import { visit } from 'jsonc-parser';

/** Where a text stops being JSON, and why. */
export interface JsonProblem {
  /** Lines and columns count from 1. */
  readonly line: number;
  readonly column: number;
  /** Such as `expected a value, found "NaN,"`. */
  readonly text: string;
}

/** What was expected, by the parser's number for the error. */
const EXPECTED: Readonly<Record<number, string>> = {
  3: 'a name in double quotes',
  5: 'a colon',
  6: 'a comma',
  7: 'a comma or }',
  8: 'a comma or ]',
  9: 'the end of the text',
  10: 'no comment',
  11: 'no comment',
  12: 'the closing quote of a text',
  14: 'four hexadecimal digits after \\u',
  15: 'an escape that JSON has',
  16: 'no control character',
};

/** @param text that `JSON.parse` has refused @returns its first error */
export function jsonProblem(text: string): JsonProblem {
  let first: JsonProblem | undefined;
  const onError = (code: number, at: number, length: number, line: number, character: number): never => {
    // Where something is missing, the parser names the preceding token.
    const isEnd = text.slice(at + (code === 7 || code === 8 ? length : 0)).trim() === '';
    const found = isEnd ? 'the end' : JSON.stringify(text.slice(at, at + 20).split('\n')[0]);
    first = { line: line + 1, column: character + 1, text: `expected ${EXPECTED[code] ?? 'a value'}, found ${found}` };
    throw first;
  };
  try {
    visit(text, { onError }, { disallowComments: true });
  } catch (error) {
    // `onError` throws to stop at the first problem. A RangeError is a stack overflow from too deep nesting.
    if (error !== first && !(error instanceof RangeError)) throw error;
  }
  return first ?? { line: 1, column: 1, text: 'expected fewer brackets inside each other' };
}
