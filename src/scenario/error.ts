/* Errors in a scenario file or its flags, and how they are printed. */

import { withoutSecrets } from '../words/address.ts';
import { COLUMNS } from '../words/lines.ts';

export interface ScenarioError {
  readonly place: ErrorPlace;
  /** Path in the scenario: `network.links[2].loss`; '' for the whole file. */
  readonly path: string;
  /** What is wrong: `expected a ratio 0..1 or a percentage, found 5`. */
  readonly message: string;
  readonly hint?: string | undefined;
  /** Lines to paste, which go with the hint. */
  readonly examples?: readonly string[];
}

/** Where the problem is: in the file, or in a flag such as `--set client.balancer`. */
export type ErrorPlace =
  | {
      readonly kind: 'file';
      readonly file: string;
      /** 1-based. */
      readonly line: number;
      /** 1-based, in characters. */
      readonly column: number;
      /** The whole line of the file; undefined if there is none to show. */
      readonly source: string | undefined;
    }
  | { readonly kind: 'flag'; readonly flag: string };

/** A scenario with errors. Its message lists all of them. */
export class InvalidScenario extends Error {
  override readonly name = 'InvalidScenario';
  readonly errors: readonly ScenarioError[];

  constructor(errors: readonly ScenarioError[]) {
    super(errors.map((error) => formatScenarioError(error, '')).join('\n'));
    this.errors = errors;
  }
}

/** The width of the line number and the bar before a quoted line. */
const GUTTER_WIDTH = 8;

/**
 * The error as it is printed: place, path, problem, the line with a caret, the hint. No colour, no final newline.
 *
 * @param word what the text begins with; '' for none
 */
export function formatScenarioError(
  error: ScenarioError,
  word: 'error' | 'warning' | '' = 'error',
  { columns = COLUMNS } = {},
): string {
  const { place } = error;
  const prefix = word === '' ? '' : `${word}: `;
  const hint = error.hint === undefined ? '' : `\nhint: ${[error.hint, ...(error.examples ?? [])].join('\n  ')}`;
  if (place.kind === 'flag') {
    // The flag already names the path, unless the problem lies inside the value that the flag set.
    const where = error.path === '' || place.flag.includes(error.path) ? '' : `${printable(error.path)}: `;
    return `${prefix}${place.flag}: ${where}${error.message}${hint}`;
  }
  const path = error.path === '' ? '' : `${printable(error.path)}: `;
  const head = `${prefix}${place.file}:${place.line}:${place.column}: ${path}${error.message}`;
  return `${head}${excerpt(place, Math.max(1, columns - GUTTER_WIDTH))}${hint}`;
}

function excerpt({ source: written, line, column: at }: ErrorPlace & { readonly kind: 'file' }, width: number): string {
  if (written === undefined) return '';
  // Redact credentials first: cutting the line could leave half a URL, which would not be recognized.
  const source = withoutSecrets(written);
  const column = withoutSecrets(written.slice(0, at - 1)).length + 1 + Math.max(0, at - 1 - written.length);
  // Long lines are cut around the caret.
  const from = source.length <= width ? 0 : Math.max(0, column - 1 - Math.floor(width / 2));
  const shown = printable(source.slice(from, from + width)).trimEnd();
  const number = String(line).padStart(5);
  return `\n${number} | ${shown}\n${' '.repeat(number.length)} | ${' '.repeat(column - 1 - from)}^`;
}

/** Tabs become one space, so that the caret stays under its column; control characters and invisible ones become `?`. */
export function printable(text: string): string {
  const plain = text.replace(/\t/g, ' ').replace(/[\u00ad\u200b-\u200f\u2028-\u202e\u2060\ufeff]/g, '?');
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what this function is about
  return plain.replace(/[\u0000-\u001f\u007f-\u009f]/g, '?');
}
