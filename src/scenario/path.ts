/* Paths into a scenario: `network.links[2].loss` as text, `['network', 'links', 2, 'loss']` as a `KeyPath`. */

import { isMap } from '../engine/index.ts';

export type PathSegment = string | number;
export type KeyPath = readonly PathSegment[];

export function formatPath(path: KeyPath): string {
  let text = '';
  for (const segment of path) {
    if (typeof segment === 'number') text += `[${segment}]`;
    else text += text === '' ? segment : `.${segment}`;
  }
  return text;
}

/**
 * Reads `a.b[2].c`; `a.b.2.c` means the same where `b` is a list.
 *
 * @returns undefined for an empty name or a bracket without a number
 */
export function parsePath(text: string): KeyPath | undefined {
  const path: PathSegment[] = [];
  for (const part of text.split('.')) {
    const match = /^([^[\]]+)((?:\[\d{1,6}\])*)$/.exec(part.trim());
    if (!match) return undefined;
    if (match[1] === '__proto__') return undefined;
    path.push(match[1]!);
    for (const [, index] of match[2]!.matchAll(/\[(\d+)\]/g)) path.push(Number(index));
  }
  return path;
}

export function startsWith(path: KeyPath, start: KeyPath): boolean {
  return start.length <= path.length && start.every((segment, i) => String(segment) === String(path[i]));
}

export { isMap };

export function valueAt(data: unknown, path: KeyPath): unknown {
  let here = data;
  for (const segment of path) {
    if (typeof here !== 'object' || here === null || !Object.hasOwn(here, segment)) return undefined;
    here = (here as Record<PathSegment, unknown>)[segment];
  }
  return here;
}

/**
 * A copy of `data` with `value` at `path`; missing maps on the way are created.
 *
 * @returns an explanation instead if the path leads through a single value or past the end of a list
 */
export function withValueAt(data: unknown, path: KeyPath, value: unknown): { data: unknown } | { problem: string } {
  if (path.length === 0) return { data: value };
  const [segment, ...rest] = path;
  if (Array.isArray(data)) {
    const index = typeof segment === 'number' ? segment : /^\d+$/.test(segment!) ? Number(segment) : Number.NaN;
    if (!(index < data.length)) {
      return { problem: `there is no element ${String(segment)} in the list of ${data.length}` };
    }
    const inner = withValueAt(data[index], rest, value);
    return 'problem' in inner ? inner : { data: data.map((element, i) => (i === index ? inner.data : element)) };
  }
  if (data !== undefined && data !== null && typeof data !== 'object') {
    return { problem: `${JSON.stringify(data)} is not a map, so it has no ${String(segment)}` };
  }
  if (typeof segment === 'number') return { problem: `there is no list to take element ${segment} of` };
  const map = (data ?? {}) as Record<string, unknown>;
  const inner = withValueAt(Object.hasOwn(map, segment!) ? map[segment!] : undefined, rest, value);
  return 'problem' in inner ? inner : { data: { ...map, [segment!]: inner.data } };
}

/** A copy of `data` without the value at `path`; `data` itself if there is none. */
export function withoutValueAt(data: unknown, path: KeyPath): unknown {
  const [segment, ...rest] = path;
  if (valueAt(data, path) === undefined) return data;
  const map = data as Readonly<Record<PathSegment, unknown>>;
  const inner = rest.length === 0 ? undefined : withoutValueAt(map[segment!], rest);
  if (Array.isArray(data))
    return data.flatMap((each, i) => (i !== Number(segment) ? [each] : inner === undefined ? [] : [inner]));
  const { [segment!]: _, ...others } = map;
  return rest.length === 0 ? others : { ...map, [segment!]: inner };
}
