import type { OptionValues, Stream } from '../../../engine/index.js';
import type { Value } from '../../api/index.js';
import type { ExistingKeys } from '../existing-keys.js';

/** Options of the operations that choose one of several keys. */
export const KEY_OPTIONS = {
  keys: { type: 'whole-number', min: 1, max: 1e7, default: 1000, help: 'number of distinct keys' },
  'key-size': {
    type: 'size',
    min: '1B',
    max: '1MiB',
    optional: 'the prefix and a number',
    help: 'size of every key, padded with zeros',
  },
  'value-size': { type: 'size', max: '1GiB', default: '256B', help: 'size of every value' },
  order: {
    type: 'one-of',
    words: ['random', 'in-turn'],
    default: 'random',
    help: 'whether keys are chosen at random or sequentially',
  },
} as const;

/** Keys that all look alike. */
export type KeySpace = Omit<OptionValues<typeof KEY_OPTIONS>, 'order'>;

/**
 * The keys `PREFIX000`, `PREFIX001`, ... Streams with the same prefix and number of keys have the same ones, and so has a
 * prefilled database.
 */
class Keys {
  private readonly prefix: string;
  private readonly digits: number;
  /** By number. Sharing the strings saves memory, and lets stores find a key without comparing characters. */
  private readonly known = new Map<number, string>();

  constructor(prefix: string, space: KeySpace) {
    this.prefix = prefix;
    this.digits = existingKeysOf(prefix, space).digits;
  }

  at(number: number): string {
    let key = this.known.get(number);
    if (key === undefined) {
      key = this.prefix + String(number).padStart(this.digits, '0');
      this.known.set(number, key);
    }
    return key;
  }
}

/** @returns a function that chooses the key of the next operation */
export function keyChoice(prefix: string, options: OptionValues<typeof KEY_OPTIONS>, draws: Stream): () => string {
  const keys = new Keys(prefix, options);
  let chosen = 0;
  if (options.order === 'in-turn') return () => keys.at(chosen++ % options.keys);
  return () => keys.at(draws.below(options.keys));
}

/** A value that tells when it was written. @param name unique in the run, together with the time */
export function datedValue(name: string, sizeBytes: number, nowUs: number): Value {
  return { text: `${name}@${nowUs}`, sizeBytes };
}

/** @returns when a dated value was written, µs; undefined for any other */
export function dateOf({ text }: Value): number | undefined {
  const at = text.lastIndexOf('@');
  return at < 0 ? undefined : Number(text.slice(at + 1));
}

/** All keys of a key space. */
export function existingKeysOf(prefix: string, { keys, keySizeBytes = 0, valueSizeBytes }: KeySpace): ExistingKeys {
  const digits = Math.max(String(keys - 1).length, keySizeBytes - prefix.length);
  return { prefix, keys, digits, valueBytes: valueSizeBytes };
}
