// @module-tag long
import { parquetMetadata, parquetReadObjects } from 'hyparquet';
import { expect, test } from 'vitest';
import type { Column, ColumnValue } from '../../src/report/columns.ts';
import { parquet } from '../../src/report/parquet.ts';

const COLUMNS: readonly Column[] = [
  { name: 'delay_ms', type: 'number' },
  { name: 'size_bytes', type: 'number', hasGaps: true },
  { name: 'pre_vote', type: 'flag' },
  { name: 'replication', type: 'whole-number' },
  { name: 'metric', type: 'text' },
];

function* rowsOf(count: number): Iterable<readonly ColumnValue[]> {
  const sizes = [undefined, 2 ** 33, Number.POSITIVE_INFINITY];
  for (let i = 0; i < count; i++) yield [i / 8, sizes[i % 3], i % 2 === 0, i % 7, `metric_${i % 5} ✓`];
}

/** A Parquet file with this many rows, in the form that the reader expects. */
function fileOf(count: number): ArrayBuffer {
  const about = { scenario: 'hello', version: '1.2.3' };
  const bytes = parquet({ columns: COLUMNS, rows: rowsOf(count), about });
  return bytes.slice().buffer as ArrayBuffer;
}

test.each([0, 3, 50_000])('%i rows round-trip through Parquet', async (count) => {
  const file = fileOf(count);
  const expected = [...rowsOf(count)].map((row) =>
    Object.fromEntries(COLUMNS.map(({ name }, i) => [name, row[i] ?? null])),
  );
  expect(await parquetReadObjects({ file })).toEqual(expected);
});

test('a Parquet file contains its metadata and a type for each column', () => {
  const { schema, key_value_metadata, created_by } = parquetMetadata(fileOf(3));
  expect(schema.slice(1).map(({ type }) => type)).toEqual(['DOUBLE', 'DOUBLE', 'BOOLEAN', 'INT32', 'BYTE_ARRAY']);
  expect(schema.filter(({ repetition_type }) => repetition_type === 'OPTIONAL').map(({ name }) => name)).toEqual([
    'size_bytes',
  ]);
  expect(key_value_metadata).toEqual([
    { key: 'scenario', value: 'hello' },
    { key: 'version', value: '1.2.3' },
  ]);
  expect(created_by).toBe('etcdsim version 1.2.3');
});

test('Parquet output is deterministic, and dictionary-encodes repeated text', () => {
  const file = fileOf(50_000);
  expect(new Uint8Array(fileOf(50_000))).toEqual(new Uint8Array(file));
  const { row_groups } = parquetMetadata(file);
  expect(row_groups.length).toBeGreaterThan(1);
  const text = row_groups.map(({ columns }) => columns.at(-1)!.meta_data!);
  for (const { encodings, total_compressed_size } of text) {
    expect(encodings).toContain('RLE_DICTIONARY');
    expect(Number(total_compressed_size)).toBeLessThan(10_000);
  }
});
