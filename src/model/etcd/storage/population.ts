/*
 * A *population* is the keys that a database has when a simulation starts. There can be millions, so they are not stored, but
 * computed from their *number*: their index among all keys of the population, in key order.
 *
 * Example: the groups `/a/` with 100 keys and `/b/` with 10 give `/a/00` to `/a/99` (numbers 0 to 99) and `/b/0` to `/b/9` (100
 * to 109).
 */

import { partitionPointOf } from '../../../engine/index.ts';
import type { KeyValue, Value } from '../../api/index.ts';

/** Keys that a database has from the start: `PREFIX000`, `PREFIX001`, ..., all alike and written in this order. */
export interface KeyGroup {
  readonly prefix: string;
  readonly keys: number;
  /** Shorter numbers are padded with zeros to this length; default: that of the last number. */
  readonly digits?: number;
  readonly valueBytes: number;
}

/** Everything that a database has from the start. */
export interface Population {
  /** In the order in which they were written. No prefix begins with another, and the keys of a group are equally long. */
  readonly groups: readonly KeyGroup[];
  /** The revision that wrote the first key. */
  readonly firstRevision: number;
}

/** A group with its first key number and its first revision. */
interface NumberedGroup {
  readonly group: KeyGroup;
  /** The number of the group's first key. */
  readonly from: number;
  /** The revision that wrote its first key. */
  readonly firstRevision: number;
  readonly digits: number;
  readonly value: Value;
  /** Caches the key-values that have been read, by their index in the group; undefined if the group is too large to cache. */
  readonly cache: KeyValue[] | undefined;
}

/** The largest group that is cached. Every API server lists the same keys, and sharing the objects saves memory. */
const MAX_CACHED_KEYS = 2 ** 20;

/**
 * The unmodified keys of a population.
 *
 * They take one bit of memory each. A key that is written or deleted is *taken*: from then on, the store's own index has it.
 */
export class Untouched {
  /** How many keys the population has, taken or not. */
  readonly keys: number;
  private readonly population: Population;
  private readonly groups: readonly NumberedGroup[];
  /** A bit set, indexed by key number. */
  private readonly taken: Uint8Array;

  constructor(population: Population, taken?: Uint8Array) {
    this.population = population;
    // Revisions follow the order in which the groups were written; key numbers follow the order of their prefixes.
    let revision = population.firstRevision;
    const written = population.groups.map((group) => {
      revision += group.keys;
      return { group, firstRevision: revision - group.keys };
    });
    written.sort((a, b) => (a.group.prefix < b.group.prefix ? -1 : 1));
    let from = 0;
    this.groups = written.map(({ group, firstRevision }) => {
      const value = { text: PREFILLED, sizeBytes: group.valueBytes };
      const cache = group.keys <= MAX_CACHED_KEYS ? [] : undefined;
      const numbered = { group, from, firstRevision, digits: keyLength(group) - group.prefix.length, value, cache };
      from += group.keys;
      return numbered;
    });
    this.keys = from;
    this.taken = taken ?? new Uint8Array(Math.ceil(from / 8));
  }

  copy(): Untouched {
    return new Untouched(this.population, this.taken.slice());
  }

  /** The version of a key; undefined if the key is taken or does not belong here. */
  get(key: string): KeyValue | undefined {
    const number = this.numberOf(key);
    return number === undefined ? undefined : this.at(number);
  }

  /** Like `get`, but also marks the key as taken. */
  take(key: string): KeyValue | undefined {
    const number = this.numberOf(key);
    const found = number === undefined ? undefined : this.at(number);
    if (found === undefined) return undefined;
    this.taken[number! >>> 3]! |= 1 << (number! & 7);
    return found;
  }

  /** The key-value with this number; undefined if the key is taken. */
  at(number: number): KeyValue | undefined {
    if (this.isTaken(number)) return undefined;
    const { value, from, firstRevision, cache } = this.groupContaining(number);
    let kv = cache?.[number - from];
    if (kv !== undefined) return kv;
    const revision = firstRevision + number - from;
    kv = { key: this.key(number), value, createRevision: revision, modRevision: revision, version: 1, leaseId: 0 };
    // The cache grows only at its end, as a range read fills it. Gaps would make V8 turn the array into a dictionary.
    if (cache?.length === number - from) cache.push(kv);
    return kv;
  }

  /** How many of the keys with `from` <= number < `to` are not taken, and exist at a revision. */
  count({ from, to, revision }: { readonly from: number; readonly to: number; readonly revision: number }): number {
    let count = 0;
    for (const { group, from: first, firstRevision } of this.groups) {
      const start = Math.max(from, first);
      const end = Math.min(to, first + group.keys, first + revision - firstRevision + 1);
      count += Math.max(end - start, 0);
      for (let number = start; number < end; number++) {
        // Few keys are taken, so most bytes can be skipped.
        if (this.taken[number >>> 3] === 0) number |= 7;
        else if (this.isTaken(number)) count--;
      }
    }
    return count;
  }

  /** How many of the population's keys, taken or not, come before `key`. */
  countBefore(key: string): number {
    for (const { group, from } of this.groups) {
      if (key <= group.prefix) return from;
      if (key.startsWith(group.prefix))
        return this.numberOf(key) ?? from + partitionPointOf(group.keys, (i) => this.key(from + i) < key);
    }
    return this.keys;
  }

  private isTaken(number: number): boolean {
    return (this.taken[number >>> 3]! & (1 << (number & 7))) !== 0;
  }

  private key(number: number): string {
    const { group, from, digits } = this.groupContaining(number);
    return group.prefix + String(number - from).padStart(digits, '0');
  }

  private groupContaining(number: number): NumberedGroup {
    let at = this.groups.length - 1;
    while (this.groups[at]!.from > number) at--;
    return this.groups[at]!;
  }

  private numberOf(key: string): number | undefined {
    for (const { group, from, digits: length } of this.groups) {
      const { prefix, keys } = group;
      if (key.length !== prefix.length + length || !key.startsWith(prefix)) continue;
      const digits = key.slice(prefix.length);
      return /^\d+$/.test(digits) && Number(digits) < keys ? from + Number(digits) : undefined;
    }
    return undefined;
  }
}

/** The text of all values of a population. */
export const PREFILLED = 'prefilled';

/** The length of a group's keys. */
export function keyLength(group: Omit<KeyGroup, 'valueBytes'>): number {
  return keyAt(group, 0).length;
}

/** A group's key. Here, `number` counts from 0 within the group. */
export function keyAt({ prefix, keys, digits }: Omit<KeyGroup, 'valueBytes'>, number: number): string {
  return prefix + String(number).padStart(digits ?? String(Math.max(keys - 1, 0)).length, '0');
}
