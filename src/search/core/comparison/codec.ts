/*
 * Building blocks for the binary protocol between etcdsim and the Go program that runs the real etcd-io/raft (protocol.ts).
 *
 * A *word* is a 32-bit integer. Example: `listOf(optional(integer))` writes [7, undefined] as the words 2, 1, 7, 0.
 */

/** Translates between values and sequences of 32-bit integers, which are much cheaper to write and to compare than JSON. */
export interface Codec<Value> {
  write(words: WordWriter, value: Value): void;
  /** @returns plain data with the fields that were written */
  read(words: WordReader): unknown;
}

export class MalformedAnswer extends Error {}

export class WordWriter {
  private buffer = new Int32Array(1 << 14);
  private length = 0;

  get written(): Int32Array {
    return this.buffer.subarray(0, this.length);
  }

  push(word: number): void {
    if (this.length === this.buffer.length) this.grow();
    this.buffer[this.length++] = word;
  }

  clear(): void {
    this.length = 0;
  }

  private grow(): void {
    const { buffer } = this;
    this.buffer = new Int32Array(4 * buffer.length);
    this.buffer.set(buffer);
  }
}

export class WordReader {
  private position = 0;
  private readonly words: Int32Array;

  constructor(words: Int32Array) {
    this.words = words;
  }

  /** @param limit if given, the word must be at least 0, and less than this */
  next(limit?: number): number {
    const word = this.words[this.position++];
    if (word === undefined || (limit !== undefined && (word < 0 || word >= limit))) throw new MalformedAnswer();
    return word;
  }

  nextLength(): number {
    return this.next(this.words.length);
  }
}

export const nothing: Codec<unknown> = { write() {}, read: () => undefined };

export const integer: Codec<number> = {
  write: (words, value) => words.push(value),
  read: (words) => words.next(),
};

export const boolean: Codec<boolean> = {
  write: (words, value) => words.push(value ? 1 : 0),
  read: (words) => words.next(2) === 1,
};

export const string: Codec<string> = {
  write(words, value) {
    words.push(value.length);
    for (let i = 0; i < value.length; i++) words.push(value.charCodeAt(i));
  },
  read: (words) => Array.from({ length: words.nextLength() }, () => String.fromCharCode(words.next())).join(''),
};

/** Encodes a name as its index. An unknown index, which a modified etcd-io/raft may send, is read as a number. */
export function enumOf<const Name extends string>(names: readonly Name[]): Codec<Name> {
  return {
    write: (words, name) => words.push(names.indexOf(name)),
    read(words) {
      const word = words.next();
      return names[word] ?? word;
    },
  };
}

export function optional<Value>(codec: Codec<Value>): Codec<Value | undefined> {
  return {
    write(words, value) {
      words.push(value === undefined ? 0 : 1);
      if (value !== undefined) codec.write(words, value);
    },
    read: (words) => (boolean.read(words) ? codec.read(words) : undefined),
  };
}

export function listOf<Value>(codec: Codec<Value>): Codec<readonly Value[]> {
  return {
    write(words, values) {
      words.push(values.length);
      for (let i = 0; i < values.length; i++) codec.write(words, values[i]!);
    },
    read(words) {
      const values: unknown[] = [];
      for (let left = words.nextLength(); left > 0; left--) values.push(codec.read(words));
      return values;
    },
  };
}

/** The fields follow each other in the given order. */
export function struct<Value>(fields: { readonly [Name in keyof Value]-?: Codec<Value[Name]> }): Codec<Value> {
  const names = Object.keys(fields) as (keyof Value)[];
  const codecs: Codec<unknown>[] = Object.values(fields);
  return {
    write(words, value) {
      for (let i = 0; i < names.length; i++) codecs[i]!.write(words, value[names[i]!]);
    },
    read(words) {
      const value: Partial<Record<keyof Value, unknown>> = {};
      for (let i = 0; i < names.length; i++) value[names[i]!] = codecs[i]!.read(words);
      return value;
    },
  };
}

/** A codec that converts each value before writing it. Reading returns the converted value. */
export function converted<Value, Written>(codec: Codec<Written>, convert: (value: Value) => Written): Codec<Value> {
  return { write: (words, value) => codec.write(words, convert(value)), read: codec.read };
}
