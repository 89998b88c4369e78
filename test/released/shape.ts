import { parse } from 'csv-parse/sync';

/** `om` is OpenMetrics. */
export type Format = 'json' | 'csv' | 'om';

/**
 * The structure of an output that a program can rely on, regardless of its values: one line per field with its type, per unit, and
 * per named row. For a JSON Schema, this is all keys that it allows. For OpenMetrics, it is the sample names.
 */
export function shapeOf(text: string, format: Format): ReadonlySet<string> {
  if (format === 'om') return new Set(text.match(/^\w+/gm));
  const lines = new Set<string>();
  const data = format === 'json' ? JSON.parse(text) : parse(text, { columns: true });
  if (data.$schema === undefined) describe(data, '', lines);
  else describeSchema(data, '', lines);
  return lines;
}

function describe(value: unknown, path: string, lines: Set<string>): void {
  if (Array.isArray(value)) {
    // Which metrics a suite compares is a result, and not part of the structure.
    const nameOf = (each: Readonly<Record<string, unknown>> | null) =>
      each?.['measured'] ? '' : (each?.['name'] ?? each?.['metric'] ?? '');
    for (const each of value) describe(each, `${path}[${nameOf(each)}]`, lines);
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, inner] of Object.entries(value)) describe(inner, path === '' ? key : `${path}.${key}`, lines);
  } else {
    // Which member receives a kind of request is a result too.
    const field = path.replace(/^members\[\w+\]\.requests\./, 'members[].requests.');
    lines.add(`${field}: ${path.endsWith('unit') ? value : typeof value}`);
  }
}

function describeSchema(schema: unknown, path: string, lines: Set<string>): void {
  if (typeof schema !== 'object' || schema === null) return;
  for (const [keyword, value] of Object.entries(schema)) {
    if (keyword !== 'properties') describeSchema(value, path, lines);
    else {
      for (const [key, inner] of Object.entries(value)) {
        lines.add(`${path}.${key}`);
        describeSchema(inner, `${path}.${key}`, lines);
      }
    }
  }
}
