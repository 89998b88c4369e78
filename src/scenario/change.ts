/* Edits a scenario as plain data, for commands that try out variations of it. */

import { invariant } from '../engine/index.ts';
import { readYamlValue } from './document.ts';
import { formatPath, type KeyPath, parsePath, valueAt, withoutValueAt, withValueAt } from './path.ts';
import type { Setting } from './settings.ts';

/** A scenario as plain data, as its file has it. */
export type Document = Readonly<Record<string, unknown>>;

/** What is to be different in a scenario, by path: `{ 'cluster.leader': 'm2', faults: [] }`. */
export type Changes = Readonly<Record<string, NonNullable<unknown>>>;

/**
 * A changed copy of a scenario, which has to be checked: it may name what a change has removed.
 *
 * @param changes new values by path, applied in order; undefined removes the value
 */
export function changed(document: Document, changes: Readonly<Record<string, unknown>>): Document {
  return Object.entries(changes).reduce((data: Document, [text, value]) => {
    const path = parsePath(text)!;
    if (value === undefined) return withoutValueAt(data, path) as Document;
    const applied = withValueAt(data, path, value);
    invariant('data' in applied, 'a change must fit the scenario', { path: text });
    return applied.data as Document;
  }, document);
}

/** Converts changes to `--set` settings. */
export function asSettings(changes: Changes): readonly Setting[] {
  return Object.entries(changes).map(([path, value]) => ({ path, value: asWritten(value) }));
}

/** A value as YAML. A string stays unquoted, unless YAML would read it as something else. */
function asWritten(value: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value);
  const read = readYamlValue(value, []);
  return 'value' in read && read.value === value ? value : JSON.stringify(value);
}

/** The changes that set `values` for the cluster, and for each member that overrides the cluster's value. */
export function changesForAllMembers(document: Document, section: 'raft' | 'cpu', values: Changes): Changes {
  const members = valueAt(document, ['cluster', 'members']);
  const indexes = Array.isArray(members) ? [...members.keys()] : [];
  const changes = Object.entries(values).flatMap(([key, value]) => {
    const memberPaths = indexes.map((i): KeyPath => ['cluster', 'members', i, section, key]);
    const paths = [['cluster', section, key], ...memberPaths.filter((path) => valueAt(document, path) !== undefined)];
    return paths.map((path) => [formatPath(path), value]);
  });
  return Object.fromEntries(changes);
}

/** The paths at which a scenario has a key. */
export function pathsWithKey(document: Document, key: string): readonly string[] {
  return valuesIn(document).flatMap(([path]) => (path.at(-1) === key ? formatPath(path) : []));
}

/** Every value inside some data with its path, maps and lists included. */
export function valuesIn(data: unknown, above: KeyPath = []): readonly (readonly [KeyPath, unknown])[] {
  if (typeof data !== 'object' || data === null) return [];
  const entries: readonly [string | number, unknown][] = Array.isArray(data)
    ? [...data.entries()]
    : Object.entries(data);
  return entries.flatMap(([key, value]) => [[[...above, key], value] as const, ...valuesIn(value, [...above, key])]);
}
