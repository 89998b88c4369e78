/*
 * The units of each kind of quantity, in every spelling that can mean only one thing. The readers (units.ts) and the JSON Schema
 * both follow these tables.
 *
 * Bytes need a capital B, and bits are spelled out. A lone `b` means bits to most people but bytes to tc, so no table has it.
 */

/** How many base units, such as µs or bytes, each spelling stands for. */
export type UnitSizes = ReadonlyMap<string, number>;

/** @param sizes each key lists the spellings of one unit, separated by spaces */
function spellings(sizes: Readonly<Record<string, number>>): UnitSizes {
  return new Map(
    Object.entries(sizes).flatMap(([names, size]) => names.split(' ').map((name) => [name, size] as const)),
  );
}

/** Every unit of `heads` followed by every unit of `tails`: `MB` and `/s` give `MB/s`. */
function joined(heads: UnitSizes, tails: UnitSizes): UnitSizes {
  return new Map([...heads].flatMap(([head, a]) => [...tails].map(([tail, b]) => [head + tail, a * b] as const)));
}

// `µs` has two Unicode spellings.
const SHORT_TIMES = {
  'us µs μs usec micros microsecond microseconds': 1,
  'ms msec millis millisecond milliseconds': 1e3,
};
const BYTES = spellings({ B: 1, 'kB KB': 1e3, MB: 1e6, GB: 1e9, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 });
const BITS = joined(spellings({ '': 1, 'k K': 1e3, 'm M': 1e6, 'g G': 1e9 }), spellings({ 'bit Bit BIT': 1 }));
const PERIODS = spellings({ '/s /sec /second': 1, '/min /minute': 1 / 60, '/h /hour': 1 / 3600 });

/** @param bitSize how many base units one bit is */
function dataRates(bitSize: number): UnitSizes {
  return new Map([
    ...joined(BYTES, spellings({ '/s /sec ps': 8 * bitSize })),
    // As in tc, `100Mbit` is a rate. `Mbits/sec` is what iperf prints.
    ...joined(BITS, spellings({ '': bitSize, 's /s /sec s/s s/sec': bitSize })),
  ]);
}

export const UNIT_SIZES = {
  duration: spellings({
    ...SHORT_TIMES,
    's sec secs second seconds': 1e6,
    'm min mins minute minutes': 60e6,
    'h hr hrs hour hours': 3600e6,
  }),
  'cpu-time': spellings({ 'ns nsec nanosecond nanoseconds': 1e-3, ...SHORT_TIMES }),
  // Kubernetes writes `Gi` for GiB.
  size: new Map([...BYTES, ...spellings({ 'byte bytes': 1, Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30 })]),
  rate: new Map([...PERIODS, ...spellings({ 'rps qps QPS req/s requests/s ops/s': 1 })]),
  'byte-rate': dataRates(1 / 8),
  'bit-rate': dataRates(1),
} as const satisfies Readonly<Record<string, UnitSizes>>;

export type QuantityKind = keyof typeof UNIT_SIZES;

export const NUMBER = String.raw`(\d+(?:\.\d+)?|\.\d+)`;

/** What may stand between a number and its unit. Text that is copied from a report has a no-break space there. */
export const GAP = String.raw`[ \u00a0\u202f]?`;

/** The units of `dataRates`, which are too many to list in a pattern. */
const DATA_RATE = `(${[...BYTES.keys()].join('|')})(/s|/sec|ps)|[kKmMgG]?(bit|Bit|BIT)s?(/s|/sec)?`;

/** A regular expression for a quantity, without anchors. A sum such as `1m30s` has no spaces, or it could be a list without commas. */
export function quantityPattern(kind: QuantityKind): string {
  const unit = `(${kind === 'byte-rate' || kind === 'bit-rate' ? DATA_RATE : [...UNIT_SIZES[kind].keys()].join('|')})`;
  return kind === 'duration' ? `(${NUMBER}${GAP}${unit}|(${NUMBER}${unit})+)` : `${NUMBER}${GAP}${unit}`;
}

const SPACED = new RegExp(`^${NUMBER}${GAP}(?=[^\\d\\s.,]+$)`);

/** `15ms` for `15 ms`. Any text but a single number with a unit stays as it is. */
export function withoutUnitGap(text: string): string {
  return text.replace(SPACED, '$1');
}
