import type { Recording } from '../../run/recording/recording.js';
import { fromBase64Url, toBase64Url } from './base64-url.js';
import { thinnedRecording } from './thinned.js';

/** Takes the place of a column in the part that is written as JSON. */
interface ColumnMark {
  readonly rows: number;
}

/** A report of a long run stays under 5 MB, of which the page takes half. */
const MAX_CHARACTERS = 2_500_000;

/** A recording as text that fits into a report. A very long one loses what matters least. */
export async function packForReport(recording: Recording): Promise<string> {
  let packed = await packRecording(recording);
  for (let factor = 1; packed.length > MAX_CHARACTERS; factor *= 2) {
    packed = await packRecording(thinnedRecording(recording, factor));
  }
  return packed;
}

/** A recording as text, a tenth of its size or less. The same in Node and in browsers. */
export async function packRecording(recording: Recording): Promise<string> {
  const columns = new ByteWriter();
  const rest = JSON.stringify(recording, (_, value: unknown) => {
    if (!isTable(value)) return value;
    writeTable(columns, value);
    return Object.fromEntries(Object.entries(value).map(([name, { length }]) => [name, { rows: length }]));
  });
  const all = new ByteWriter();
  const head = new TextEncoder().encode(rest);
  all.addCount(head.length);
  all.addAll(head);
  all.addAll(columns.finished());
  return toBase64Url(await through(new CompressionStream('deflate-raw'), all.finished()));
}

export async function unpackRecording(text: string): Promise<Recording> {
  const reader = new ByteReader(await through(new DecompressionStream('deflate-raw'), fromBase64Url(text)));
  const head = new TextDecoder().decode(reader.take(reader.count()));
  const rest = JSON.parse(head) as unknown;
  return withColumns(rest, reader) as Recording;
}

type Table = Readonly<Record<string, Float64Array>>;

function isTable(value: unknown): value is Table {
  return typeof value === 'object' && value !== null && Object.values(value)[0] instanceof Float64Array;
}

/** Times of one row are close to each other, so each is written as the difference to the last one that is known. */
function writeTable(writer: ByteWriter, table: Table): void {
  const latest = new Latest();
  for (const [name, column] of Object.entries(table)) {
    writeColumn(writer, column, latest.before(name));
    latest.add(name, column);
  }
}

function withColumns(value: unknown, reader: ByteReader): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => withColumns(each, reader));
  const entries = Object.entries(value);
  if (!isMark(entries[0]?.[1]))
    return Object.fromEntries(entries.map(([name, each]) => [name, withColumns(each, reader)]));
  const latest = new Latest();
  return Object.fromEntries(
    entries.map(([name, { rows }]: [string, ColumnMark]) => {
      const column = readColumn(reader, rows, latest.before(name));
      latest.add(name, column);
      return [name, column];
    }),
  );
}

function isMark(value: unknown): value is ColumnMark {
  return typeof value === 'object' && value !== null && 'rows' in value;
}

/** The last time that is known for each row of a table. */
class Latest {
  private times: Float64Array | undefined;

  /** The reference values for delta-encoding this column. */
  before(name: string): Float64Array | undefined {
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

async function through(stream: CompressionStream | DecompressionStream, bytes: Uint8Array<ArrayBuffer>) {
  const answer = new Response(new Blob([bytes]).stream().pipeThrough(stream));
  return new Uint8Array(await answer.arrayBuffer());
}

/** A series of numbers as few bytes. Whole numbers and NaN keep their value exactly; so does everything else, with more bytes. */

const UNKNOWN = 0;

/** Bytes that grow as numbers are added. */
class ByteWriter {
  private bytes = new Uint8Array(1024);
  private length = 0;

  /** @param value a whole number from 0 to 2^53; small ones take one byte */
  addCount(value: number): void {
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

  private grow(least: number): void {
    const larger = new Uint8Array(2 * this.bytes.length + least);
    larger.set(this.bytes);
    this.bytes = larger;
  }
}

class ByteReader {
  private readonly bytes: Uint8Array;
  private place = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  count(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.bytes[this.place++]!;
      value += (byte % 128) * scale;
      if (byte < 128) return value;
    }
  }

  take(length: number): Uint8Array<ArrayBuffer> {
    this.place += length;
    return this.bytes.slice(this.place - length, this.place);
  }
}

/**
 * Writes a column as differences: each value to the one above it, or to a value that is known for its row.
 *
 * @param beside one value per row that is close to the column's; NaN: unknown. Without it, the value above counts.
 */
function writeColumn(writer: ByteWriter, values: Float64Array, beside?: Float64Array): void {
  const isWhole = values.every((value) => Number.isNaN(value) || Number.isSafeInteger(value));
  writer.addCount(isWhole ? 1 : 0);
  if (!isWhole) {
    writer.addAll(new Uint8Array(values.buffer, values.byteOffset, values.byteLength));
    return;
  }
  let above = 0;
  for (let row = 0; row < values.length; row++) {
    const value = values[row]!;
    if (Number.isNaN(value)) {
      writer.addCount(UNKNOWN);
      continue;
    }
    const difference = value - near(beside, row, above);
    // 1, 2, 3, 4... stand for 0, -1, 1, -2...
    writer.addCount(difference >= 0 ? 2 * difference + 1 : -2 * difference);
    above = value;
  }
}

function readColumn(reader: ByteReader, length: number, beside?: Float64Array): Float64Array {
  if (reader.count() === 0) return new Float64Array(reader.take(8 * length).buffer);
  const values = new Float64Array(length);
  let above = 0;
  for (let row = 0; row < length; row++) {
    const code = reader.count();
    if (code === UNKNOWN) {
      values[row] = Number.NaN;
      continue;
    }
    above = near(beside, row, above) + (code % 2 === 1 ? (code - 1) / 2 : -code / 2);
    values[row] = above;
  }
  return values;
}

function near(beside: Float64Array | undefined, row: number, above: number): number {
  const known = beside?.[row];
  return known === undefined || Number.isNaN(known) ? above : known;
}
