/*
 * Decides what a *bare name* means in a flag, an axis or a named case: a word such as `pick-leader` or `gp3`, in a place that also
 * takes a map of that name and its options.
 *
 * A bare name means the defaults, unless the scenario has that same choice with options. Those are then kept. The exception is an
 * axis that has the name both bare and with options, which compares the options with the defaults.
 *
 * Example: the scenario has `balancer: { name: pick-leader, poll-interval: 30s }`. The axis `[round-robin, pick-leader]` runs pick
 * leader with 30 s. In `[pick-leader, { name: pick-leader, poll-interval: 1s }]`, the first value has the default of 5 s.
 */

import { isMap, type KeyPath, type PathSegment, valueAt, withValueAt } from './path.ts';

/** The keys that take a bare name, each with the path of that name inside the key's map. */
const NAME_PATHS: ReadonlyMap<PathSegment | undefined, KeyPath> = new Map([
  ['balancer', ['name']],
  ['variant', ['name']],
  ['disk', ['volume', 'type']],
]);

interface BareName {
  readonly name: string;
  /** Where it stands in the scenario. */
  readonly path: KeyPath;
  readonly namePath: KeyPath;
}

/** The value to write at `path`: each bare name in it that the scenario `data` has with options becomes the scenario's map. */
export function withOwnOptions(value: unknown, path: KeyPath, data: unknown): unknown {
  return mapBareNames(value, path, (bare) => {
    const own = valueAt(data, bare.path);
    return isNamedWithOptions(own, bare) ? own : bare.name;
  });
}

/**
 * A value of an axis, in which each bare name that means the defaults has become a map without options.
 *
 * @param axis all values or cases of the axis, as plain data
 */
export function withDefaultsSpelledOut(value: unknown, path: KeyPath, axis: unknown): unknown {
  return mapBareNames(value, path, (bare) => {
    const hasOptions = (data: unknown): boolean =>
      typeof data === 'object' &&
      data !== null &&
      (isNamedWithOptions(data, bare) || Object.values(data).some(hasOptions));
    return hasOptions(axis) ? valueAt(withValueAt({}, bare.namePath, bare.name), ['data']) : bare.name;
  });
}

/** Whether a value is a map of this name and at least one option. Names ignore case, as in spelling.ts. */
function isNamedWithOptions(value: unknown, { name, namePath }: BareName): boolean {
  const written = valueAt(value, namePath);
  if (typeof written !== 'string' || written.toLowerCase() !== name.toLowerCase()) return false;
  return namePath.some((_, depth) => Object.keys(valueAt(value, namePath.slice(0, depth))!).length > 1);
}

/** Replaces the bare names in a value, also inside its maps. Returns the value itself if nothing changes. */
function mapBareNames(value: unknown, path: KeyPath, replace: (bare: BareName) => unknown): unknown {
  const namePath = NAME_PATHS.get(path.at(-1));
  if (typeof value === 'string' && namePath !== undefined) return replace({ name: value, path, namePath });
  if (!isMap(value)) return value;
  const entries = Object.keys(value).map((key) => [key, mapBareNames(value[key], [...path, key], replace)] as const);
  return entries.every(([key, inner]) => inner === value[key]) ? value : Object.fromEntries(entries);
}
