/*
 * Parses one scalar value of a scenario file, such as `15ms` or `true`, according to the option's declared type and bounds. An
 * invalid value gives a description of what was expected, and perhaps a hint.
 */

import type { OptionBounds, OptionType, OptionValue } from './declaration.ts';
import { nearest } from './nearest.ts';
import {
  type ParsedValue,
  readBitRate,
  readByteRate,
  readCpuTime,
  readDuration,
  readNumber,
  readRate,
  readRatio,
  readSize,
} from './units.ts';

export type ScalarType = Exclude<
  OptionType,
  { readonly type: 'list' | 'balancer' | 'weights' | 'map' | 'names' | 'any-of' | 'anything' | 'derived' }
>;

/** Pattern for the names of members, zones and scenarios. */
export const NAME_PATTERN = '^[A-Za-z][A-Za-z0-9._-]{0,62}$';
const NAME = new RegExp(NAME_PATTERN);
const A_NAME = 'a name (a letter, then letters, digits, "-", "_" or ".", at most 63)';

export function readScalar<const Of extends ScalarType>(of: Of, value: unknown): ParsedValue<OptionValue<Of>> {
  return read(of, value) as ParsedValue<OptionValue<Of>>;
}

function read(of: ScalarType, value: unknown): ParsedValue<string | number | boolean> {
  switch (of.type) {
    case 'duration':
      return withinRange('a duration', of, readDuration, value);
    case 'size':
      return withinRange('a size', of, readSize, value);
    case 'number':
      return withinRange('a number', of, readNumber, value);
    case 'whole-number':
      return withinRange('a whole number', of, readWholeNumber, value);
    case 'rate':
      return readRate(value);
    case 'cpu-time':
      return readCpuTime(value);
    case 'byte-rate':
      return readByteRate(value);
    case 'bit-rate':
      return readBitRate(value);
    case 'ratio':
      return readRatio(value);
    case 'flag':
      return readFlag(value);
    case 'one-of':
      return readWord(value, of.words);
    case 'name':
      return readName(value, of.known === undefined ? undefined : `one of ${of.known.join(', ')}`);
    case 'member':
      return readName(value);
    case 'seed':
      return Number.isSafeInteger(value) || (typeof value === 'string' && /^-?\d{1,20}$/.test(value))
        ? { ok: true, value: String(value) }
        : readName(value, `a whole number, or ${A_NAME}`);
    case 'text':
    case 'file':
      return readText(value);
  }
}

/** `above 0s`, `1..1000`, `at least 1B`; undefined if there are no limits. */
export function rangeText({ min, max, above }: OptionBounds<string | number>): string | undefined {
  if (above !== undefined) return `above ${above}${max === undefined ? '' : `, at most ${max}`}`;
  if (min !== undefined && max !== undefined) return `${min}..${max}`;
  if (min !== undefined) return `at least ${min}`;
  return max === undefined ? undefined : `at most ${max}`;
}

function withinRange(
  what: string,
  range: OptionBounds<string | number>,
  parse: (value: unknown) => ParsedValue,
  value: unknown,
): ParsedValue {
  const reading = parse(value);
  const text = rangeText(range);
  if (text === undefined) return reading;
  const expected = `${what} ${text.startsWith('at ') ? 'of ' : ''}${text}`;
  // A duration or size that could not be read gets the message with examples of units instead of the range.
  if (!reading.ok) return parse === readDuration || parse === readSize ? reading : { ...reading, expected };
  const isValid = ([bound, fits]: readonly [unknown, (bound: number) => boolean]): boolean => {
    const limit = bound === undefined ? undefined : parse(bound);
    return limit === undefined || !limit.ok || fits(limit.value);
  };
  const bounds = [
    [range.min, (limit: number) => reading.value >= limit],
    [range.max, (limit: number) => reading.value <= limit],
    [range.above, (limit: number) => reading.value > limit],
  ] as const;
  return bounds.every(isValid) ? reading : { ok: false, expected };
}

function readWholeNumber(value: unknown): ParsedValue {
  return readNumber(value, { whole: true });
}

const FLAG_HINTS: ReadonlyMap<unknown, string> = new Map([
  ['yes', 'did you mean true?'],
  ['on', 'did you mean true?'],
  ['no', 'did you mean false?'],
  ['off', 'did you mean false?'],
]);

function readFlag(value: unknown): ParsedValue<boolean> {
  if (typeof value === 'boolean') return { ok: true, value };
  return { ok: false, expected: 'true or false', hint: FLAG_HINTS.get(value) };
}

/** Also accepts a number, because YAML reads `version: 3.5` as one, and `1.20` as 1.2. */
function readWord(value: unknown, words: readonly string[]): ParsedValue<string> {
  const given = typeof value === 'number' ? (words.find((word) => Number(word) === value) ?? String(value)) : value;
  if (typeof given === 'string' && words.includes(given)) return { ok: true, value: given };
  // Among version numbers with the same edit distance, suggest the numerically closest.
  const gapTo = (word: string): number => Math.abs(Number(word) - Number.parseFloat(String(given).replace(/^v/, '')));
  const close =
    typeof given === 'string'
      ? nearest(
          given,
          words.toSorted((a, b) => gapTo(a) - gapTo(b) || 0),
        )
      : undefined;
  return {
    ok: false,
    expected: words.length === 1 ? `"${words[0]}"` : `one of ${words.join(', ')}`,
    hint: close === undefined ? undefined : `did you mean ${close}?`,
  };
}

function readName(value: unknown, expected = A_NAME): ParsedValue<string> {
  return typeof value === 'string' && NAME.test(value) ? { ok: true, value } : { ok: false, expected };
}

function readText(value: unknown): ParsedValue<string> {
  if (typeof value === 'string' && value.trim() !== '') return { ok: true, value: value.trim() };
  const bare = typeof value === 'number' || typeof value === 'boolean';
  return { ok: false, expected: 'text', hint: bare ? `put it in quotes: "${value}"` : undefined };
}
