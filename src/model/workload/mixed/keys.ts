/*
 * Chooses keys and builds values for a *stream*: one of the concurrent loads of the `mixed` workload. A simulated value has no
 * real content, only a short identifying `text` and a size.
 */

import type { OptionValues } from '../../../engine/index.ts';
import type { Value } from '../../api/index.ts';
import { DEFAULT_VALUE_BYTES } from './key-layout.ts';
import type { StreamEnv } from './operation.ts';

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
  'value-size': {
    type: 'size',
    max: '1GiB',
    default: `${DEFAULT_VALUE_BYTES}B`,
    help: 'size of every value; if omitted, the size that another stream or the prefill sets for the same keys is used, with a warning for writes',
  },
  order: {
    type: 'one-of',
    words: ['random', 'in-turn'],
    default: 'random',
    help: 'whether keys are chosen at random or sequentially',
  },
} as const;

export const CONSISTENCY = {
  type: 'one-of',
  words: ['linearizable', 'serializable'],
  default: 'linearizable',
  help: 'whether reads are linearizable, or serializable and possibly stale',
} as const;

interface ChosenKey {
  readonly key: string;
  /** The size of the values that the stream writes to it. */
  readonly valueBytes: number;
}

/** @returns a function that chooses the key of the next operation, among `PREFIX000`, `PREFIX001`, ... */
export function newKeyChooser(
  { prefix, layout, explicitValueBytes, draws }: StreamEnv,
  { keys, order }: OptionValues<typeof KEY_OPTIONS>,
): () => ChosenKey {
  const digits = layout.digitsAt(prefix);
  // Sharing the strings saves memory, and lets stores find a key without comparing characters.
  const byNumber = new Map<number, ChosenKey>();
  const keyAt = (number: number): ChosenKey => {
    let chosen = byNumber.get(number);
    if (chosen === undefined) {
      const valueBytes = explicitValueBytes ?? layout.valueBytesAt(prefix, number);
      chosen = { key: prefix + String(number).padStart(digits, '0'), valueBytes };
      byNumber.set(number, chosen);
    }
    return chosen;
  };

  const random = draws('keys');
  let turn = 0;
  return order === 'in-turn' ? () => keyAt(turn++ % keys) : () => keyAt(random.below(keys));
}

/** A value whose text ends with the time of its write. @param name unique in the run, together with the time */
export function timestampedValue(name: string, sizeBytes: number, nowUs: number): Value {
  return { text: `${name}@${nowUs}`, sizeBytes };
}

/** When a `timestampedValue` was written; undefined for any other value. */
export function writeTimeUs({ text }: Value): number | undefined {
  const at = text.lastIndexOf('@');
  return at < 0 ? undefined : Number(text.slice(at + 1));
}
