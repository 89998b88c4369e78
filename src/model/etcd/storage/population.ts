import { partitionPointOf } from '../../../engine/index.js';
import type { KeyValue, Value } from '../../api/index.js';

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

/** A group and what follows from its place. */
interface Placed {
  readonly group: KeyGroup;
  /** How many keys the groups before it have, in the order of their prefixes. */
  readonly from: number;
  /** The revision that wrote its first key. */
  readonly firstRevision: number;
  readonly digits: number;
  readonly value: Value;
  /** The versions that have been read, by their place in the group; undefined if it is too large for that. */
  readonly known: KeyValue[] | undefined;
}

/** Every API server lists the same keys. Up to this many in a group, they share the same objects, which saves memory. */
const MAX_KNOWN = 2 ** 20;

/**
 * The unmodified keys of a population.
 *
 * They take one bit of memory each. A key that is written or deleted is *taken*: it becomes a record like any other.
 */
export class Untouched {
  /** How many keys the population has, taken or not. */
  readonly keys: number;
  private readonly of: Population;
  private readonly placed: readonly Placed[];
  private readonly taken: Uint8Array;

  constructor(of: Population, taken?: Uint8Array) {
    this.of = of;
    let revision = of.firstRevision;
    const written = of.groups.map((group) => {
      revision += group.keys;
      return { group, firstRevision: revision - group.keys };
    });
    written.sort((a, b) => (a.group.prefix < b.group.prefix ? -1 : 1));
    let from = 0;
    this.placed = written.map(({ group, firstRevision }) => {
      const value = { text: PREFILLED, sizeBytes: group.valueBytes };
      const known = group.keys <= MAX_KNOWN ? [] : undefined;
      const placed = { group, from, firstRevision, digits: keyLength(group) - group.prefix.length, value, known };
      from += group.keys;
      return placed;
    });
    this.keys = from;
    this.taken = taken ?? new Uint8Array(Math.ceil(from / 8));
  }

  copy(): Untouched {
    return new Untouched(this.of, this.taken.slice());
  }

  /** The version of a key; undefined if the key is taken or does not belong here. */
  get(key: string): KeyValue | undefined {
    const number = this.numberOf(key);
    return number === undefined ? undefined : this.at(number);
  }

  /** The same, and the key is taken from now on. */
  take(key: string): KeyValue | undefined {
    const number = this.numberOf(key);
    const found = number === undefined ? undefined : this.at(number);
    if (found === undefined) return undefined;
    this.taken[number! >>> 3]! |= 1 << (number! & 7);
    return found;
  }

  at(number: number): KeyValue | undefined {
    if (this.isTaken(number)) return undefined;
    const { value, from, firstRevision, known } = this.placeOf(number);
    let kv = known?.[number - from];
    if (kv !== undefined) return kv;
    const revision = firstRevision + number - from;
    kv = { key: this.key(number), value, createRevision: revision, modRevision: revision, version: 1, leaseId: 0 };
    // Only lists fill it, which go in order. Gaps would make the array a dictionary.
    if (known?.length === number - from) known.push(kv);
    return kv;
  }

  /** How many of the keys with `from` <= number < `to` are not taken, and exist at a revision. */
  count({ from, to, revision }: { readonly from: number; readonly to: number; readonly revision: number }): number {
    let count = 0;
    for (const { group, from: first, firstRevision } of this.placed) {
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
    for (const { group, from } of this.placed) {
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
    const { group, from, digits } = this.placeOf(number);
    return group.prefix + String(number - from).padStart(digits, '0');
  }

  private placeOf(number: number): Placed {
    let at = this.placed.length - 1;
    while (this.placed[at]!.from > number) at--;
    return this.placed[at]!;
  }

  private numberOf(key: string): number | undefined {
    for (const { group, from, digits: length } of this.placed) {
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

export function keyAt({ prefix, keys, digits }: Omit<KeyGroup, 'valueBytes'>, number: number): string {
  return prefix + String(number).padStart(digits ?? String(Math.max(keys - 1, 0)).length, '0');
}
