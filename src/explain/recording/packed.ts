/*
 * Packs the recording of a run (run/recording/) into text that can be embedded in an HTML report, and unpacks it.
 *
 * Most of a recording is *tables*: objects whose values are numeric columns. The layout before compression is:
 *   length of the JSON (varint) | JSON, with `{ rows: N }` in place of each column | the columns, in the same order
 */

import type { Recording } from '../../run/recording/recording.ts';
import { thinnedRecording } from './thinned.ts';

/** Takes the place of a column in the part that is written as JSON. */
interface ColumnPlaceholder {
  readonly rows: number;
}

/** A report of a long run stays under 5 MB, of which the page takes half. */
const MAX_CHARACTERS = 2_500_000;
/** Downsampling by more than this removes next to nothing. */
const MAX_FACTOR = 1024;

/**
 * Packs a recording, and downsamples it (thinned.ts) until the text fits into a report. Failed requests are never dropped, so with
 * very many of them the text stays longer.
 */
export async function packForReport(recording: Recording, maxCharacters = MAX_CHARACTERS): Promise<string> {
  let packed = await packRecording(recording);
  for (let factor = 1; packed.length > maxCharacters && factor <= MAX_FACTOR; factor *= 2) {
    packed = await packRecording(thinnedRecording(recording, factor));
  }
  return packed;
}

/** A recording as JSON followed by its numeric columns, deflated and in base64url. The same in Node and in browsers. */
export async function packRecording(recording: Recording): Promise<string> {
  return packData(recording);
}

/** Packs any plain data in the same way. */
export async function packData(data: unknown): Promise<string> {
  const columns = new ByteWriter();
  const rest = JSON.stringify(data, (_, value: unknown) => {
    if (!isTable(value)) return value;
    writeTable(columns, value);
    return Object.fromEntries(Object.entries(value).map(([name, { length }]) => [name, { rows: length }]));
  });
  const all = new ByteWriter();
  const head = new TextEncoder().encode(rest);
  all.addVarint(head.length);
  all.addAll(head);
  all.addAll(columns.finished());
  const packed = await pipeBytes(new CompressionStream('deflate-raw'), all.finished());
  return packed.toBase64({ alphabet: 'base64url', omitPadding: true });
}

export async function unpackRecording(text: string): Promise<Recording> {
  return (await unpackData(text)) as Recording;
}

export async function unpackData(text: string): Promise<unknown> {
  const packed = Uint8Array.fromBase64(text, { alphabet: 'base64url' });
  const reader = new ByteReader(await pipeBytes(new DecompressionStream('deflate-raw'), packed));
  const head = new TextDecoder().decode(reader.take(reader.readVarint()));
  const rest = JSON.parse(head) as unknown;
  return withColumns(rest, reader);
}

type Table = Readonly<Record<string, Float64Array>>;

function isTable(value: unknown): value is Table {
  return typeof value === 'object' && value !== null && Object.values(value)[0] instanceof Float64Array;
}

/** The timestamps in a row are close together, so each is written as a delta from the row's previous timestamp. */
function writeTable(writer: ByteWriter, table: Table): void {
  const latest = new LatestTimes();
  for (const [name, column] of Object.entries(table)) {
    writeColumn(writer, column, latest.referencesFor(name));
    latest.add(name, column);
  }
}

/** Copies parsed JSON, replacing each placeholder with the next column from `reader`. */
function withColumns(value: unknown, reader: ByteReader): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => withColumns(each, reader));
  const entries = Object.entries(value);
  if (!isPlaceholder(entries[0]?.[1]))
    return Object.fromEntries(entries.map(([name, each]) => [name, withColumns(each, reader)]));
  const latest = new LatestTimes();
  return Object.fromEntries(
    entries.map(([name, { rows }]: [string, ColumnPlaceholder]) => {
      const column = readColumn(reader, rows, latest.referencesFor(name));
      latest.add(name, column);
      return [name, column];
    }),
  );
}

function isPlaceholder(value: unknown): value is ColumnPlaceholder {
  return typeof value === 'object' && value !== null && 'rows' in value;
}

/** For each row of a table, the last timestamp other than NaN in the columns added so far. */
class LatestTimes {
  private times: Float64Array | undefined;

  /** The reference values for delta-encoding this column. */
  referencesFor(name: string): Float64Array | undefined {
    return isTime(name) ? this.times : undefined;
  }

  add(name: string, column: Float64Array): void {
    if (!isTime(name)) return;
    const { times } = this;
    this.times = times === undefined ? column : column.map((time, row) => (Number.isNaN(time) ? times[row]! : time));
  }
}

function isTime(name: string): boolean {
  return name.endsWith('Us');
}

async function pipeBytes(stream: CompressionStream | DecompressionStream, bytes: Uint8Array<ArrayBuffer>) {
  const response = new Response(new Blob([bytes]).stream().pipeThrough(stream));
  return new Uint8Array(await response.arrayBuffer());
}

/** Stands for NaN in a delta-encoded column. */
const NAN_CODE = 0;

/** A growable byte buffer. */
class ByteWriter {
  private bytes = new Uint8Array(1024);
  private length = 0;

  /** @param value a whole number from 0 to 2^53; small ones take one byte */
  addVarint(value: number): void {
    if (this.length + 8 > this.bytes.length) this.grow(8);
    let rest = value;
    while (rest >= 128) {
      this.bytes[this.length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    this.bytes[this.length++] = rest;
  }

  addAll(bytes: Uint8Array): void {
    if (this.length + bytes.length > this.bytes.length) this.grow(bytes.length);
    this.bytes.set(bytes, this.length);
    this.length += bytes.length;
  }

  finished(): Uint8Array<ArrayBuffer> {
    return this.bytes.slice(0, this.length);
  }

  private grow(minExtraBytes: number): void {
    const larger = new Uint8Array(2 * this.bytes.length + minExtraBytes);
    larger.set(this.bytes);
    this.bytes = larger;
  }
}

class ByteReader {
  private readonly bytes: Uint8Array;
  private offset = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  readVarint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.bytes[this.offset++]!;
      value += (byte % 128) * scale;
      if (byte < 128) return value;
    }
  }

  take(length: number): Uint8Array<ArrayBuffer> {
    this.offset += length;
    return this.bytes.slice(this.offset - length, this.offset);
  }
}

/**
 * Writes a column without loss: as 1 and one varint delta per row if it has only integers and NaN, or else as 0 and raw
 * doubles.
 *
 * @param references the base of each row's delta; where it is missing or NaN, the base is the column's previous value
 */
function writeColumn(writer: ByteWriter, values: Float64Array, references?: Float64Array): void {
  const isWhole = values.every((value) => Number.isNaN(value) || Number.isSafeInteger(value));
  writer.addVarint(isWhole ? 1 : 0);
  if (!isWhole) {
    writer.addAll(new Uint8Array(values.buffer, values.byteOffset, values.byteLength));
    return;
  }
  let previous = 0;
  for (let row = 0; row < values.length; row++) {
    const value = values[row]!;
    if (Number.isNaN(value)) {
      writer.addVarint(NAN_CODE);
      continue;
    }
    const difference = value - deltaBase(references, row, previous);
    // Zigzag encoding: 1, 2, 3, 4... stand for 0, -1, 1, -2...
    writer.addVarint(difference >= 0 ? 2 * difference + 1 : -2 * difference);
    previous = value;
  }
}

function readColumn(reader: ByteReader, length: number, references?: Float64Array): Float64Array {
  if (reader.readVarint() === 0) return new Float64Array(reader.take(8 * length).buffer);
  const values = new Float64Array(length);
  let previous = 0;
  for (let row = 0; row < length; row++) {
    const code = reader.readVarint();
    if (code === NAN_CODE) {
      values[row] = Number.NaN;
      continue;
    }
    previous = deltaBase(references, row, previous) + (code % 2 === 1 ? (code - 1) / 2 : -code / 2);
    values[row] = previous;
  }
  return values;
}

function deltaBase(references: Float64Array | undefined, row: number, previous: number): number {
  const known = references?.[row];
  return known === undefined || Number.isNaN(known) ? previous : known;
}
