/*
 * Short labels for the axes of a sweep and for their values. An axis is named by its path, and its values are YAML text,
 * from `15ms` to whole maps and lists. A *leaf* is a scalar inside a value, with its keys: `median 3ms`.
 *
 * There are three kinds of label: `axisLabels` only abbreviates faults and named maps, `valueNames` gives stable names for data
 * files, and `readableLabels` shortens those further for tables and figures.
 */
import { readYamlValue } from '../scenario/document.ts';
import { isMap } from '../scenario/path.ts';
import { listed } from '../words/list.ts';

/** A cell of a sweep or of a comparison: the value of each axis, as written. */
export type Cell = Readonly<Record<string, string>>;

/** Axes in order of their first appearance. */
export function axesOf(rows: readonly { readonly cell: Cell }[]): readonly string[] {
  const axes = new Set<string>();
  for (const { cell } of rows) for (const axis of Object.keys(cell)) axes.add(axis);
  return [...axes];
}

/**
 * Shorter names for a table's head: the last piece of each path, or as many as tell them apart.
 *
 * `network.members.egress.delay`, `client.balancer` -> `delay`, `balancer`.
 */
export function shortNames(paths: readonly string[]): readonly string[] {
  return paths.map((path) => {
    const pieces = path.split('.');
    for (let count = 1; count < pieces.length; count++) {
      const short = pieces.slice(-count).join('.');
      if (paths.every((other) => other === path || !`.${other}`.endsWith(`.${short}`))) return short;
    }
    return path;
  });
}

/** The values of an axis in order of their first appearance. */
export function valuesOf(rows: readonly { readonly cell: Cell }[], axis: string): readonly string[] {
  return [...new Set(rows.map((row) => row.cell[axis] ?? ''))];
}

/** A short label for a value of an axis: `[{at: 3s, action: crash, target: leader}]` is `crash leader`. */
export function axisLabel(value: string): string {
  const actions = [...value.matchAll(/action: ?([\w-]+), ?target: ?([\w-]+)/g)].map(
    ([, action, target]) => `${action} ${target}`,
  );
  if (actions.length > 0) return actions.join(', ');
  if (value.trim() === '[]') return 'none';
  return /^\{ ?name: ?([\w.-]+)/.exec(value)?.[1] ?? value;
}

/** Labels for the values of an axis: short ones, or the values as written where short ones would be the same. */
export function axisLabels(values: readonly string[]): readonly string[] {
  const short = values.map(axisLabel);
  return values.map((value, i) => (short.indexOf(short[i]!) === short.lastIndexOf(short[i]!) ? short[i]! : value));
}

/** Parses a YAML map, list or quoted string. Any other text is returned as it is. */
function parseValue(text: string): unknown {
  const read = /^[{["']/.test(text) ? readYamlValue(text, []) : undefined;
  return read !== undefined && 'value' in read ? read.value : text;
}

/**
 * Short labels for tables and figures, which differ from each other: `{ balancer: follow-leader, proxy: true }` is `follow-leader, proxy`.
 * Keys that all values share are left out.
 */
export function readableLabels(values: readonly string[]): readonly string[] {
  const names = valueNames(values);
  const data = values.map(parseValue);
  const isShared = (key: string, value: unknown): boolean =>
    data.every((other) => isMap(other) && JSON.stringify(other[key]) === JSON.stringify(value));
  const labelOf = (each: unknown, i: number, isShortened: boolean): string => {
    if (!isMap(each) || briefLabel(each) !== '') return names[i]!;
    if (isShortened && typeof each['kind'] === 'string') return each['kind'];
    const entries = Object.entries(each);
    // For a single nested map, `valueNames` is shorter, since it also drops the inner values that all share.
    if (entries.length === 1 && briefLabel(entries[0]![1]) === '') return names[i]!;
    const own = entries.filter(([key, value]) => !isShared(key, value));
    const label = entriesLabel(own.length > 0 ? own : entries);
    if (!isShortened || label.length <= MAX_LABEL_LENGTH) return label;
    // After the first nested map, the others go by their key alone.
    return entriesLabel(
      (own.length > 0 ? own : entries).map(([key, value], at) => [key, at > 0 && isMap(value) ? true : value]),
    );
  };

  // Take the first set of labels that has no duplicates.
  const [short, full] = [true, false].map((isShortened) => data.map((each, i) => labelOf(each, i, isShortened)));
  return [short!, full!, names].find((all) => new Set(all).size === all.length) ?? values;
}

const MAX_LABEL_LENGTH = 50;

/** A label omits these keys, since their values are clear alone. */
const CHOICE_KEYS: readonly string[] = ['balancer', 'kind', 'variant'];

/** Keys with the same nested map are named together: `m2 and m3 delay 50ms`. */
function entriesLabel(entries: readonly (readonly [string, unknown])[]): string {
  const groups = Map.groupBy(entries, ([key, value]) => (isMap(value) ? JSON.stringify(value) : key));
  const parts = [...groups.values()].map((group) => {
    const [key, value] = group[0]!;
    if (typeof value === 'boolean') return value ? key : `no ${key}`;
    const leaves = Array.isArray(value) ? briefLabel(value) : leavesOf(value, 1).join(', ') || 'default';
    return CHOICE_KEYS.includes(key) ? leaves : `${listed(group.map(([each]) => each))} ${leaves}`;
  });
  return parts.join(', ');
}

/**
 * The values of an axis in words. The JSON and CSV of `compare` name designs by them, so they must not change.
 *
 * A map is named by its first key and its leaves, without the leaves that all values share:
 * `{ fsync: { lognormal: { median: 3ms, sigma: 0.6 } } }` is `fsync median 3ms, sigma 0.6`. A list of members is `5 members`.
 */
export function valueNames(values: readonly string[]): readonly string[] {
  const data = values.map(parseValue);
  // An ambiguous label gets the leaves that set it apart, with more of their keys in each round.
  let labels = data.map(briefLabel);
  for (const depth of [1, 2, Number.POSITIVE_INFINITY]) {
    const isAmbiguous = (i: number): boolean =>
      labels[i] === '' || labels.indexOf(labels[i]!) !== labels.lastIndexOf(labels[i]!);
    const isUnnamedMap = (i: number): boolean => briefLabel(data[i]) === '';
    const ambiguous = [...data.keys()].filter((i) => isAmbiguous(i) && typeof data[i] === 'object');
    const leaves = new Map(ambiguous.map((i) => [i, leavesOf(data[i], depth)]));
    labels = labels.map((label, i) => {
      // Drop the leaves that this value shares with all others of the same brief label.
      const lookalikes = ambiguous.filter((other) => other !== i && briefLabel(data[other]) === briefLabel(data[i]));
      const distinguishing = leaves
        .get(i)
        ?.filter((leaf) => lookalikes.length === 0 || !lookalikes.every((j) => leaves.get(j)!.includes(leaf)));
      if (distinguishing === undefined) return label;
      if (!isUnnamedMap(i)) return withDetails(briefLabel(data[i]), distinguishing);
      // A map without a name is described by its leaves, in the first round after its first key.
      const [[key, first]] = Object.entries(data[i] as object) as [[string, unknown]];
      const all = distinguishing.length === 0 ? leaves.get(i)! : distinguishing;
      return `${depth === 1 && isMap(first) ? `${key} ` : ''}${all.join(', ')}`;
    });
  }
  return labels;
}

/** `fixed (to m1)`. A name is not repeated, unless nothing else tells `{ name: fixed }` from `fixed`. */
function withDetails(label: string, leaves: readonly string[]): string {
  if (leaves.length === 0) return label;
  const details = leaves.length === 1 ? leaves : leaves.filter((leaf) => leaf !== label);
  return `${label} (${details.join(', ')})`;
}

/** A value's name, action and target, length or text. @returns '' for a map that only its keys can describe */
function briefLabel(data: unknown): string {
  if (isMap(data)) {
    if (Object.keys(data).length === 0) return 'default';
    return [data['name'] ?? data['action'] ?? '', data['target'] ?? ''].join(' ').trim();
  }
  if (!Array.isArray(data)) return String(data);
  if (data.length === 0) return 'none';
  const count = (noun: string): string => `${data.length} ${noun}${data.length === 1 ? '' : 's'}`;
  if (data.some((each) => isMap(each) && 'name' in each)) return count('member');
  const names = data.map(briefLabel);
  return names.includes('') ? count('item') : names.join(', ');
}

/** The leaves of a value, each with its last `depth` keys: `median 3ms`. A named list element prefixes its leaves with its name. */
function leavesOf(data: unknown, depth: number, keys: readonly string[] = []): readonly string[] {
  if (Array.isArray(data)) {
    return data.flatMap((each, i) => {
      const key = isMap(each) && typeof each['name'] === 'string' ? each['name'] : String(i + 1);
      const isMember = key !== String(i + 1);
      // A member's settings mean nothing without its name.
      if (isMember)
        return Object.keys(each).length === 1
          ? key
          : leavesOf({ ...each, name: {} }, depth).map((leaf) => `${key} ${leaf}`);
      return leavesOf(each, depth, isMap(each) && depth > 2 ? [...keys, key] : keys);
    });
  }
  if (isMap(data)) return Object.entries(data).flatMap(([key, each]) => leavesOf(each, depth, [...keys, key]));
  // A name speaks for itself: `balancer nearest`, not `balancer name nearest`.
  const lastKeys = keys.slice(-depth).filter((key) => key !== 'name');
  return [[...lastKeys, String(data)].join(' ')];
}

/** The label of a value by itself. */
export function readableLabel(value: string): string {
  return readableLabels([value])[0]!;
}
