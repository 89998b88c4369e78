/**
 * Reads numbers with their units as people write them: `15ms`, `64KiB`, `50/s`, `1Gbit`, `5%`. unit-names.ts lists the units.
 *
 * Each function takes any value from a file and returns either the number or a description of what was expected.
 */

import { GAP, NUMBER, type QuantityKind, quantityPattern, UNIT_SIZES } from './unit-names.ts';

export type ParsedValue<T = number> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly expected: string; readonly hint?: string | undefined };

interface QuantitySyntax {
  readonly kind: QuantityKind;
  readonly expected: string;
  /** The spellings that a hint lists. */
  readonly usualUnits: readonly string[];
  /** The units to suggest if none is given. */
  readonly suggestedUnits: readonly string[];
}

const DURATION: QuantitySyntax = {
  kind: 'duration',
  expected: 'a duration with its unit (100us, 15ms, 2s, 5m)',
  usualUnits: ['us', 'ms', 's', 'm', 'h'],
  suggestedUnits: ['ms', 's'],
};
const NUMBER_AND_UNIT = `${NUMBER}${GAP}([^\\d\\s.]+)`;
const ONE_QUANTITY = new RegExp(`^${NUMBER_AND_UNIT}$`);
const TIME_TEXT = new RegExp(`^${quantityPattern('duration')}$`);
const TIME_PART = new RegExp(NUMBER_AND_UNIT, 'g');
const MAX_US = 365 * 24 * 3600e6;

/** A duration in whole µs: `15ms`, `2s`, `100us`, `1m30s`; at most 365 days. */
export function readDuration(value: unknown): ParsedValue {
  const { expected } = DURATION;
  const text = asText(value);
  if (text === undefined) return { ok: false, expected };
  if (!TIME_TEXT.test(text)) return { ok: false, expected, hint: unitHint(text, DURATION) };
  let us = 0;
  for (const [, number, unit] of text.matchAll(TIME_PART)) us += Number(number) * UNIT_SIZES.duration.get(unit!)!;
  if (us > MAX_US) return { ok: false, expected: 'a duration of at most 365 days (8760h)' };
  const whole = Math.round(us);
  if (Math.abs(whole - us) > 1e-6 * Math.max(1, us)) {
    return { ok: false, expected: 'a duration in whole microseconds', hint: `did you mean ${Math.max(1, whole)}us?` };
  }
  return { ok: true, value: whole };
}

function readQuantity(value: unknown, syntax: QuantitySyntax): ParsedValue {
  const { kind, expected } = syntax;
  const text = asText(value);
  if (text === undefined) return { ok: false, expected };
  const amount = amountOf(text, kind);
  return amount === undefined ? { ok: false, expected, hint: unitHint(text, syntax) } : { ok: true, value: amount };
}

/** One number with its unit, in the base unit of its kind; undefined for any other text. */
function amountOf(text: string, kind: QuantityKind): number | undefined {
  const [, number, unit = ''] = ONE_QUANTITY.exec(text) ?? [];
  // tc ignores the case of `bit`.
  const size = UNIT_SIZES[kind].get(unit.replace(/bit/i, 'bit'));
  return size === undefined ? undefined : Number(number) * size;
}

const CPU_TIME: QuantitySyntax = {
  expected: 'a CPU time with its unit (0.5ns, 90us, 1ms)',
  kind: 'cpu-time',
  usualUnits: ['ns', 'us', 'ms'],
  suggestedUnits: ['us'],
};

/** CPU time of one small step in µs, fractions allowed: `0.5ns`, `90us`. */
export function readCpuTime(value: unknown): ParsedValue {
  const reading = readQuantity(value, CPU_TIME);
  if (reading.ok && reading.value > 1e6) return { ok: false, expected: 'a CPU time of at most 1000ms' };
  return reading;
}

const SIZE: QuantitySyntax = {
  expected: 'a size with its unit (256B, 64KiB, 1MB)',
  kind: 'size',
  usualUnits: ['B', 'kB', 'KB', 'MB', 'GB', 'KiB', 'MiB', 'GiB'],
  suggestedUnits: ['B'],
};

/** A size in whole bytes: `256B`, `64KiB`, `1MB`. */
export function readSize(value: unknown): ParsedValue {
  const reading = readQuantity(value, SIZE);
  if (!reading.ok) return reading;
  const bytes = Math.round(reading.value);
  return bytes <= 2 ** 40 ? { ok: true, value: bytes } : { ok: false, expected: 'a size of at most 1024GiB' };
}

const RATE: QuantitySyntax = {
  expected: 'a rate above 0 with its unit (50/s, 3000/min)',
  kind: 'rate',
  usualUnits: ['/s', '/min', '/h'],
  suggestedUnits: ['/s'],
};

/** Events per second, above 0: `50/s`, `3000/min`. */
export function readRate(value: unknown): ParsedValue {
  const reading = readQuantity(value, RATE);
  if (reading.ok && (reading.value <= 0 || reading.value > 1e6)) {
    return { ok: false, expected: 'a rate above 0/s, at most 1000000/s' };
  }
  return reading;
}

const BYTE_RATE: QuantitySyntax = {
  expected: 'a byte rate above 0 with its unit (200MB/s), or unlimited',
  kind: 'byte-rate',
  usualUnits: SIZE.usualUnits.map((unit) => `${unit}/s`),
  suggestedUnits: ['MB/s'],
};

/** Bytes per second: `200MB/s`, or `unlimited`, which reads as 0. */
export function readByteRate(value: unknown): ParsedValue {
  if (asText(value) === 'unlimited') return { ok: true, value: 0 };
  const reading = readQuantity(value, BYTE_RATE);
  return reading.ok && reading.value <= 0 ? { ok: false, expected: BYTE_RATE.expected } : reading;
}

const BIT_RATE: QuantitySyntax = {
  expected: 'a bit rate above 0 with its unit (512kbit, 100Mbit, 1Gbit), or unlimited',
  kind: 'bit-rate',
  usualUnits: ['bit', 'kbit', 'Mbit', 'Gbit', 'kB/s', 'MB/s', 'GB/s'],
  suggestedUnits: ['Mbit'],
};

/** Bits per second: `1Gbit`, `512 kbit/s`, `10MB/s`; or `unlimited`, which reads as 0. */
export function readBitRate(value: unknown): ParsedValue {
  const { expected } = BIT_RATE;
  if (asText(value)?.toLowerCase() === 'unlimited') return { ok: true, value: 0 };
  const reading = readQuantity(value, BIT_RATE);
  return reading.ok && reading.value <= 0 ? { ok: false, expected } : reading;
}

const PERCENT_TEXT = new RegExp(`^${NUMBER}\\s?%$`);

/** A ratio 0..1, written as `0.05` or `5%`. */
export function readRatio(value: unknown): ParsedValue {
  const expected = 'a ratio 0..1 or a percentage';
  const text = asText(value);
  if (text === undefined) return { ok: false, expected };
  const percent = PERCENT_TEXT.exec(text);
  const ratio = percent ? Number(percent[1]) / 100 : text === '' ? Number.NaN : Number(text);
  if (ratio >= 0 && ratio <= 1) return { ok: true, value: ratio };
  return { ok: false, expected, hint: !percent && ratio > 1 && ratio <= 100 ? `did you mean ${text}% ?` : undefined };
}

export function readNumber(value: unknown, { whole = false } = {}): ParsedValue {
  const expected = whole ? 'a whole number' : 'a number';
  const quoted = typeof value === 'string' && value.trim() !== '' && Number.isFinite(Number(value));
  if (typeof value === 'number' && (whole ? Number.isSafeInteger(value) : Number.isFinite(value))) {
    return { ok: true, value };
  }
  return { ok: false, expected, hint: quoted ? `without quotes: ${value}` : undefined };
}

/** The text of a string or finite number; undefined for anything else. */
function asText(value: unknown): string | undefined {
  if (typeof value === 'string') return value.trim();
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  return undefined;
}

/** A hint for text that could not be read: `15` -> did you mean 15ms?; `15 MS` -> 15ms; `-5ms` -> it cannot be negative. */
function unitHint(text: string, { kind, usualUnits, suggestedUnits }: QuantitySyntax): string | undefined {
  if (/^-/.test(text)) return 'it cannot be negative';
  if (/^\d+,\d/.test(text)) return `did you mean ${text.replace(',', '.')}?`;
  const [, number, unit = ''] = new RegExp(`^${NUMBER}\\s*([^\\d\\s]*)$`).exec(text) ?? [];
  if (number === undefined) {
    const plain = withPlainNumber(text);
    return amountOf(plain, kind) === undefined ? undefined : `did you mean ${plain}?`;
  }
  if (unit === '') return `did you mean ${suggestedUnits.map((each) => number + each).join(', or ')}?`;

  // Look for a unit that differs only in case, or that the text has left incomplete.
  const lower = unit.toLowerCase();
  const guesses = [lower, `${lower}/s`, `${lower}ib`];
  const known = [...usualUnits, ...UNIT_SIZES[kind].keys()].find((name) => guesses.includes(name.toLowerCase()));
  const guess = known === undefined ? `units: ${usualUnits.join(', ')}` : `did you mean ${number}${known}?`;
  return bitsOrBytesHint(Number(number), unit, kind) ?? guess;
}

/** For a unit with a lone `b`, such as `Mb/s`: offers both readings. Undefined for other units. */
function bitsOrBytesHint(number: number, unit: string, kind: QuantityKind): string | undefined {
  const [, letter = '', binary, perSecond] = /^(?:([kmg])(i)?)?b(\/s|\/sec|ps|)$/i.exec(unit) ?? [];
  // In `GBPS`, the capital B means nothing.
  const isBytes = unit.includes('B') && perSecond !== 'PS';
  if (perSecond === undefined || isBytes || !['size', 'byte-rate', 'bit-rate'].includes(kind)) return undefined;
  const prefix = binary ? `${letter.toUpperCase()}i` : letter.toUpperCase().replace('K', 'k');
  const byteUnit = kind === 'size' ? `${prefix}B` : `${prefix}B/s`;
  const asBits = kind === 'bit-rate' && !binary ? `${number}${prefix}bit` : `${number / 8}${byteUnit}`;
  const reason = perSecond === 'ps' ? `tc reads ${unit} as bytes, and most people as bits` : `${unit} is ambiguous`;
  return `${reason}; write ${asBits} if you mean bits, or ${number}${byteUnit} if you mean bytes`;
}

/** Rewrites numbers that other languages allow (`+15ms`, `1_000ms`, `1e3ms`) in plain digits. */
function withPlainNumber(text: string): string {
  return text
    .replace(/^\+/, '')
    .replace(/(\d)_(?=\d)/g, '$1')
    .replace(/^[\d.]+e[+-]?\d+/i, (number) => String(Number(number)));
}
