/** A column of a machine-readable table, as written to CSV or Parquet. */
export interface Column {
  readonly name: string;
  readonly type: 'text' | 'number' | 'whole-number' | 'flag';
  /** Whether some rows have no value. */
  readonly hasGaps?: boolean;
}

/** Undefined where there is no value. */
export type ColumnValue = string | number | boolean | undefined;

export interface Table {
  readonly columns: readonly Column[];
  /** Values in the order of the columns. Large tables generate their rows lazily. */
  readonly rows: Iterable<readonly ColumnValue[]>;
}
