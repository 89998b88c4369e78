/*
 * Decides the key names and value sizes for the *streams* (concurrent loads) of the `mixed` workload, whatever their order.
 *
 * A stream with `keys: N` uses the numbers 0 to N - 1 under its prefix. All streams with one prefix pad these numbers to one
 * width, so a smaller stream's keys are a subset of a larger stream's, and of a *prefill* (keys that the scenario stores in
 * advance).
 * A prefill's or a stream's value size overrides the default. If two streams give one key different sizes, it starts with the larger.
 * The size of a put stream counts only if no other stream gives one.
 *
 * Example: `hot` reads 10 keys of 500 kB under /app/, and `all` lists 1,000 keys there without a size. Then /app/000 to
 * /app/009 have 500 kB, and /app/010 to /app/999 have the default of 256 B.
 */

import type { ExistingKeys, PrefilledKeys } from '../existing-keys.ts';

/** `writes`: the keys need not exist. `expects`: these very keys must exist. `lists`: any keys under the prefix will do, if there are enough. */
export type KeyUse = 'writes' | 'expects' | 'lists';

/** What one stream declares about its keys. */
export interface DeclaredKeys {
  readonly stream: string;
  readonly use: KeyUse;
  readonly prefix: string;
  readonly keys: number;
  /** The explicit sizes; undefined where the scenario leaves them out. */
  readonly keyBytes: number | undefined;
  readonly valueBytes: number | undefined;
}

export const DEFAULT_VALUE_BYTES = 256;

const digitsFor = (keys: number): number => String(keys - 1).length;

/** Whether a stream uses keys with this prefix. A list also returns the keys of longer prefixes. */
export function covers(stream: DeclaredKeys, prefix: string): boolean {
  return stream.use === 'lists' ? prefix.startsWith(stream.prefix) : prefix === stream.prefix;
}

export class KeyLayout {
  private readonly streams: readonly DeclaredKeys[];
  private readonly prefilled: readonly PrefilledKeys[];

  constructor(streams: readonly DeclaredKeys[], prefilled: readonly PrefilledKeys[] = []) {
    this.streams = streams;
    this.prefilled = prefilled;
  }

  /** The width to which the numbers under a prefix are padded. A prefill with that prefix decides it. */
  digitsAt(prefix: string): number {
    const prefill = this.prefilled.find((group) => group.prefix === prefix);
    if (prefill !== undefined) return digitsFor(prefill.keys);
    const own = this.streams.filter((stream) => stream.prefix === prefix);
    return Math.max(...own.map(({ keys, keyBytes = 0 }) => Math.max(digitsFor(keys), keyBytes - prefix.length)));
  }

  /** The size of a key's first value, which is also what a stream without a size of its own writes. */
  valueBytesAt(prefix: string, number: number): number {
    const prefill = this.prefilled.find((group) => group.prefix === prefix && number < group.keys);
    if (prefill !== undefined) return prefill.valueBytes;

    const sized = this.streams.filter(
      (each) => each.valueBytes !== undefined && number < each.keys && each.prefix === prefix,
    );
    // Streams that need existing keys take precedence: a write-only stream's size takes effect anyway when it writes.
    const expecting = sized.filter(({ use }) => use !== 'writes');
    const deciding = expecting.length > 0 ? expecting : sized;
    return deciding.length === 0 ? DEFAULT_VALUE_BYTES : Math.max(...deciding.map(({ valueBytes }) => valueBytes!));
  }

  /**
   * The keys that must exist at the start. Each prefix has one group with all its keys, followed by smaller groups that
   * overwrite the lowest-numbered keys with other sizes.
   */
  existingKeys(): readonly ExistingKeys[] {
    const groups: ExistingKeys[] = [];
    for (const [prefix, total] of this.keyCounts()) {
      const digits = this.digitsAt(prefix);
      const counts = [total, ...this.streams.map(({ keys }) => keys).filter((keys) => keys < total)];
      let previousBytes: number | undefined;
      for (const keys of counts.sort((a, b) => b - a)) {
        const valueBytes = this.valueBytesAt(prefix, keys - 1);
        if (valueBytes !== previousBytes) groups.push({ prefix, keys, digits, valueBytes });
        previousBytes = valueBytes;
      }
    }
    return groups;
  }

  /** How many keys each prefix needs, in the order of the prefixes. */
  private keyCounts(): readonly (readonly [prefix: string, keys: number])[] {
    const needed = new Map<string, number>();
    const available = new Map(this.prefilled.map(({ prefix, keys }) => [prefix, keys]));
    const need = ({ prefix, keys }: DeclaredKeys): void => {
      for (const counts of [needed, available]) counts.set(prefix, Math.max(counts.get(prefix) ?? 0, keys));
    };
    for (const stream of this.streams) if (stream.use === 'expects') need(stream);

    // A list may find enough keys under longer prefixes, so those are settled first.
    const lists = this.streams.filter(({ use }) => use === 'lists');
    for (const list of lists.sort((a, b) => b.prefix.length - a.prefix.length || b.keys - a.keys)) {
      let found = 0;
      for (const [prefix, keys] of available) if (this.countsFor(list, prefix, keys)) found += keys;
      if (found < list.keys) need(list);
    }
    return [...needed].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  /** Whether these keys count among those that a list declares. Those of a stream with a longer prefix must have the list's sizes. */
  private countsFor(list: DeclaredKeys, prefix: string, keys: number): boolean {
    if (!covers(list, prefix)) return false;
    if (prefix === list.prefix || this.prefilled.some((group) => group.prefix === prefix)) return true;
    const hasKeySize = list.keyBytes === undefined || list.keyBytes === prefix.length + this.digitsAt(prefix);
    const hasValueSize = list.valueBytes === undefined || list.valueBytes === this.valueBytesAt(prefix, keys - 1);
    return hasKeySize && hasValueSize;
  }
}
