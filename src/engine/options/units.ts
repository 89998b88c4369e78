/**
 * Reads numbers with their units as people write them: `15ms`, `64KiB`, `50/s`, `1Gbit`, `5%`.
 *
 * Each function takes any value from a file and returns either the number or a description of what was expected.
 */

export type ParsedValue<T = number> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly expected: string; readonly hint?: string | undefined };

const NUMBER = String.raw`(\d+(?:\.\d+)?|\.\d+)`;

/** µs per unit. `µs` is accepted in both of its Unicode spellings. */
const TIME_UNITS: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  μs: 1,
  ms: 1e3,
  s: 1e6,
  m: 60e6,
  h: 3600e6,
};
const TIME_TEXT = new RegExp(`^(?:${NUMBER}(us|µs|μs|ms|s|m|h))+$`);
const TIME_PART = new RegExp(`${NUMBER}(us|µs|μs|ms|s|m|h)`, 'g');
const MAX_US = 365 * 24 * 3600e6;

/** A duration in whole µs: `15ms`, `2s`, `100us`, `1m30s`; at most 365 days. */
export function readDuration(value: unknown): ParsedValue {
  const expected = 'a duration with its unit (100us, 15ms, 2s, 5m)';
  const text = asText(value);
  if (text === undefined) return { ok: false, expected };
  if (!TIME_TEXT.test(text)) return { ok: false, expected, hint: unitHint(text, TIME_UNITS, 'ms') };
  let us = 0;
  for (const [, number, unit] of text.matchAll(TIME_PART)) us += Number(number) * TIME_UNITS[unit!]!;
  if (us > MAX_US) return { ok: false, expected: 'a duration of at most 365 days (8760h)' };
  const whole = Math.round(us);
  if (Math.abs(whole - us) > 1e-6 * Math.max(1, us)) {
    return { ok: false, expected: 'a duration in whole microseconds', hint: `did you mean ${Math.max(1, whole)}us?` };
  }
  return { ok: true, value: whole };
}

interface QuantitySyntax {
  readonly expected: string;
  readonly units: Readonly<Record<string, number>>;
  /** The unit to suggest if none is given. */
  readonly suggestedUnit: string;
  /** What follows every unit. */
  readonly suffix?: string;
}

function readQuantity(value: unknown, { expected, units, suggestedUnit, suffix = '' }: QuantitySyntax): ParsedValue {
  const text = asText(value);
  if (text === undefined) return { ok: false, expected };
  const match = new RegExp(`^${NUMBER}(${Object.keys(units).join('|')})${suffix}$`).exec(text);
  if (match) return { ok: true, value: Number(match[1]) * units[match[2]!]! };
  const stem = suffix !== '' && text.endsWith(suffix) ? text.slice(0, -suffix.length) : text;
  return { ok: false, expected, hint: unitHint(stem, units, suggestedUnit, suffix) };
}

const CPU_TIME: QuantitySyntax = {
  expected: 'a CPU time with its unit (0.5ns, 90us, 1ms)',
  units: { ns: 1e-3, us: 1, µs: 1, μs: 1, ms: 1e3 },
  suggestedUnit: 'us',
};

/** CPU time of one small step in µs, fractions allowed: `0.5ns`, `90us`. */
export function readCpuTime(value: unknown): ParsedValue {
  const reading = readQuantity(value, CPU_TIME);
  if (reading.ok && reading.value > 1e6) return { ok: false, expected: 'a CPU time of at most 1000ms' };
  return reading;
}

const SIZE: QuantitySyntax = {
  expected: 'a size with its unit (256B, 64KiB, 1MB)',
  units: { B: 1, kB: 1e3, KB: 1e3, MB: 1e6, GB: 1e9, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 },
  suggestedUnit: 'B',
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
  units: { '/s': 1, '/min': 1 / 60, '/h': 1 / 3600 },
  suggestedUnit: '/s',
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
  units: SIZE.units,
  suggestedUnit: 'MB',
  suffix: '/s',
};

/** Bytes per second: `200MB/s`, or `unlimited`, which reads as 0. */
export function readByteRate(value: unknown): ParsedValue {
  if (asText(value) === 'unlimited') return { ok: true, value: 0 };
  const reading = readQuantity(value, BYTE_RATE);
  return reading.ok && reading.value <= 0 ? { ok: false, expected: BYTE_RATE.expected } : reading;
}

const BIT_RATE: QuantitySyntax = {
  expected: "a bit rate above 0 in tc's words (512kbit, 100Mbit, 1Gbit), or unlimited",
  units: { bit: 1, kbit: 1e3, mbit: 1e6, gbit: 1e9 },
  suggestedUnit: 'mbit',
};

/** Bits per second in tc's notation, upper or lower case: `1Gbit`, `512kbit`; or `unlimited`, which reads as 0. */
export function readBitRate(value: unknown): ParsedValue {
  const { expected } = BIT_RATE;
  const text = asText(value)?.toLowerCase();
  if (text === 'unlimited') return { ok: true, value: 0 };
  // tc reads 1Mbps as megabytes and everyone else as megabits, so this spelling is rejected.
  const bytes = new RegExp(`^${NUMBER}([kmg]?)(?:bps|b/s|bit/s)$`).exec(text ?? '');
  if (bytes) return { ok: false, expected, hint: `did you mean ${bytes[1]}${bytes[2]}bit?` };
  const reading = readQuantity(text, BIT_RATE);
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
function unitHint(
  text: string,
  units: Readonly<Record<string, number>>,
  suggestedUnit: string,
  suffix = '',
): string | undefined {
  if (/^-/.test(text)) return 'it cannot be negative';
  if (/^\d+,\d/.test(text)) return `did you mean ${text.replace(',', '.')}?`;
  const match = new RegExp(`^${NUMBER}\\s*([^\\d\\s]*)$`).exec(text);
  if (!match) {
    const plain = withPlainNumber(text);
    const valid = new RegExp(`^${NUMBER}(${Object.keys(units).join('|')})$`).test(plain);
    return valid ? `did you mean ${plain}${suffix}?` : undefined;
  }
  const [, number, unit] = match;
  if (unit === '') {
    // Without a unit, milliseconds and seconds are equally likely.
    return suggestedUnit === 'ms'
      ? `did you mean ${number}ms, or ${number}s?`
      : `did you mean ${number}${suggestedUnit}${suffix}?`;
  }
  const names = Object.keys(units);
  const known = LONG_UNITS[unit!.toLowerCase()] ?? names.find((name) => name.toLowerCase() === unit!.toLowerCase());
  if (known !== undefined && names.includes(known)) return `did you mean ${number}${known}${suffix}?`;
  return `units: ${names.filter((name) => name !== 'μs' && name !== 'µs').join(', ')}${suffix}`;
}

/** Rewrites numbers that other languages allow (`+15ms`, `1_000ms`, `1e3ms`) in plain digits. */
function withPlainNumber(text: string): string {
  return text
    .replace(/^\+/, '')
    .replace(/(\d)_(?=\d)/g, '$1')
    .replace(/^[\d.]+e[+-]?\d+/i, (number) => String(Number(number)));
}

const LONG_UNITS: Readonly<Record<string, string>> = {
  sec: 's',
  secs: 's',
  second: 's',
  seconds: 's',
  msec: 'ms',
  millis: 'ms',
  milliseconds: 'ms',
  usec: 'us',
  micros: 'us',
  microseconds: 'us',
  min: 'm',
  mins: 'm',
  minutes: 'm',
  hours: 'h',
  k: 'KiB',
  kib: 'KiB',
  mib: 'MiB',
  gib: 'GiB',
  bytes: 'B',
  rps: '/s',
  qps: '/s',
  'req/s': '/s',
  'ops/s': '/s',
};
