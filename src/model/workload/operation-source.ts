/*
 * Generates the requests of the simple load generators, by drawing from a weighted *mix* of operations such as
 * `{ put: 1, lget: 9 }`, and declares the scenario options for that. A simulated value has no real content: only a short
 * identifying `text` and a size.
 */

import { invariant, type OptionValues, type Stream, type Streams } from '../../engine/index.ts';
import type { Request } from '../api/index.ts';

/**
 * `put` writes a key, and `txn` creates one if it does not exist (its mod revision is 0). `lget` is a linearizable read of one key,
 * and `sget` a serializable one. `delete` deletes one key.
 */
export const OPERATION_NAMES = ['put', 'txn', 'lget', 'sget', 'delete'] as const;
export type OperationName = (typeof OPERATION_NAMES)[number];

export const COLD_START_OPTION = {
  'cold-start': {
    type: 'flag',
    default: false,
    help: 'whether clients connect during the run instead of before it; requests are due from 0 s, and wait for a connection',
  },
  'dial-first': {
    type: 'flag',
    default: false,
    help: 'a cold start in which the load and its clocks begin only when each client has one connection, as in a benchmark tool',
  },
} as const;

/** Options of the workloads that draw their operations from a mix. */
export const OPERATION_OPTIONS = {
  operations: {
    type: 'weights',
    words: OPERATION_NAMES,
    inWords: { put: 'writes', txn: 'creates', lget: 'reads', sget: 'serializable reads', delete: 'deletes' },
    help: 'what is sent: writes of a key (put), transactions that create one (txn), linearizable (lget) and serializable reads (sget)',
  },
  // As in the measurements of a real cluster: about 20 bytes per key, and 256 bytes per value in the throughput runs.
  'key-size': { type: 'size', min: '1B', max: '1MiB', default: '20B', help: 'size of every key' },
  'value-size': { type: 'size', max: '1GiB', default: '256B', help: 'size of every value' },
  'key-space': { type: 'whole-number', min: 1, max: 1e9, default: 1000, help: 'number of distinct keys' },
  'existing-keys': {
    type: 'flag',
    optional: 'true if the workload only reads, up to 1,000,000 keys and 1 GiB',
    help: 'whether members hold all keys from the start, so that reads find them',
  },
  count: { type: 'whole-number', min: 0, max: 1e9, default: 0, help: 'number of requests; 0: until stop.after' },
  timeout: { type: 'duration', default: '0s', help: "deadline of each request; 0s: the client's" },
  'compaction-interval': { type: 'duration', default: '0s', help: 'time between compactions; 0s: never' },
  ...COLD_START_OPTION,
} as const;

/** The operations' relative weights (at least one above 0), the key and value sizes, and the number of keys. */
export type OperationMix = Pick<
  OptionValues<typeof OPERATION_OPTIONS>,
  'operations' | 'keySizeBytes' | 'valueSizeBytes' | 'keySpace'
>;

export const KEY_PREFIX = 'key';

function keyNumbered(number: number, keySizeBytes: number): string {
  return KEY_PREFIX + String(number).padStart(keySizeBytes - KEY_PREFIX.length, '0');
}

export interface DrawnOperation {
  readonly name: OperationName;
  readonly request: Request;
  /** Text of the written value, unique in the run; empty if the operation writes no value. */
  readonly text: string;
}

/** Draws operations from a mix. An operation depends only on how many have been drawn before it. */
export class OperationSource {
  private readonly mix: OperationMix;
  private readonly stream: Stream;
  private readonly choices: readonly { readonly name: OperationName; readonly cumulativeShare: number }[];
  private readonly owner: string;
  /**
   * Keys by number, with the beginning of all values written to them. Sharing these strings saves memory, since a store's history
   * holds every value, and lets stores find a key without comparing characters.
   */
  private readonly keys = new Map<number, { readonly key: string; readonly valuePrefix: string }>();
  private drawn = 0;

  /** @param owner unique in the run; names the random stream, and is part of every written value */
  constructor(streams: Streams, owner: string, mix: OperationMix) {
    this.mix = mix;
    this.owner = owner;
    this.stream = streams.stream(`workload/${owner}/operations`);
    const weighted = OPERATION_NAMES.map((name) => ({ name, weight: mix.operations[name] ?? 0 }));
    const total = weighted.reduce((sum, { weight }) => sum + weight, 0);
    invariant(total > 0, 'an operation mix needs a weight above 0', { operations: mix.operations });
    let cumulativeShare = 0;
    this.choices = weighted
      .filter(({ weight }) => weight > 0)
      .map(({ name, weight }) => {
        cumulativeShare += weight / total;
        return { name, cumulativeShare };
      });
  }

  next(): DrawnOperation {
    const name = this.drawName();
    const { key, valuePrefix } = this.key(this.stream.below(this.mix.keySpace));
    const number = ++this.drawn;
    switch (name) {
      case 'lget':
        return { name, request: { kind: 'range', key }, text: '' };
      case 'sget':
        return { name, request: { kind: 'range', key, serializable: true }, text: '' };
      case 'delete':
        return { name, request: { kind: 'delete-range', key }, text: '' };
    }
    const text = valuePrefix + number;
    const put = { kind: 'put', key, value: { text, sizeBytes: this.mix.valueSizeBytes } } as const;
    if (name === 'put') return { name, request: put, text };
    const compares = [{ key, target: 'mod', result: '=', operand: 0 }] as const;
    return { name, request: { kind: 'txn', compares, success: [put], failure: [] }, text };
  }

  private key(number: number) {
    let known = this.keys.get(number);
    if (known === undefined) {
      const key = keyNumbered(number, this.mix.keySizeBytes);
      known = { key, valuePrefix: `${key}#${this.owner}` };
      this.keys.set(number, known);
    }
    return known;
  }

  private drawName(): OperationName {
    const last = this.choices[this.choices.length - 1]!;
    if (this.choices.length === 1) return last.name;
    const draw = this.stream.uniform();
    return (this.choices.find(({ cumulativeShare }) => draw < cumulativeShare) ?? last).name;
  }
}
