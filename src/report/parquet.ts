import { ByteWriter, ParquetWriter, schemaFromColumnData } from 'hyparquet-writer';
import type { Column, Table } from './columns.ts';

const TYPES = { text: 'STRING', number: 'DOUBLE', 'whole-number': 'INT32', flag: 'BOOLEAN' } as const;

/** Readers can skip whole groups of rows. While the file is written, one of them is in memory. */
const ROWS_PER_GROUP = 20_000;

interface ParquetTable extends Table {
  /** The file's key-value metadata. */
  readonly about: Readonly<Record<string, string>> & { readonly version: string };
}

/** A table as an Apache Parquet file. The same table gives the same bytes. */
export function parquet({ columns, rows, about }: ParquetTable): Uint8Array {
  const writer = new ByteWriter();
  const file = new ParquetWriter({
    writer,
    schema: schemaFromColumnData({ columnData: columns.map(emptyColumn) }),
    kvMetadata: Object.entries(about).map(([key, value]) => ({ key, value })),
    createdBy: `etcdsim version ${about.version}`,
  });
  for (const group of groupsOf(rows, ROWS_PER_GROUP)) {
    const columnData = columns.map(({ name }, i) => ({ name, data: group.map((row) => row[i]) }));
    file.write({ columnData, rowGroupSize: ROWS_PER_GROUP });
  }
  file.finish();
  return writer.getBytes();
}

function emptyColumn({ name, type, hasGaps = false }: Column) {
  return { name, type: TYPES[type], nullable: hasGaps, data: [] };
}

function* groupsOf<Item>(items: Iterable<Item>, size: number): Iterable<readonly Item[]> {
  let group: Item[] = [];
  for (const item of items) {
    group.push(item);
    if (group.length < size) continue;
    yield group;
    group = [];
  }
  if (group.length > 0) yield group;
}
