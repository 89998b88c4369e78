/*
 * Makes a flag, an axis or a named case apply even if every member *overrides* it: has a value of its own for that setting, as each
 * member of an imported cluster has its own disk. If only some members override a setting, they keep their values.
 *
 * Example: with `members: [{ name: a, disk: slow }, { name: b, disk: gp3 }]`, `--set cluster.disk=ssd` gives both members an SSD.
 */

import type { Problem } from './issues.ts';
import { founders, MEMBERS_PATH, writtenMembers } from './member-count.ts';
import { formatPath, isMap, type KeyPath, startsWith, valueAt, withoutValueAt } from './path.ts';

/** The sections for all members, each with the keys that a member can override, and the place of a member's own values. */
const SECTIONS = [
  {
    path: ['cluster'],
    keys: ['version', 'patch', 'memory-limit', 'raft', 'disk', 'cpu'],
    ownPath: (index: number): KeyPath => [...MEMBERS_PATH, index],
  },
  {
    path: ['network', 'members'],
    keys: ['egress', 'line-rate'],
    ownPath: (_: number, name: string): KeyPath => ['network', 'hosts', name],
  },
] as const;

/** The maps that a member overrides key by key. Any other value of a member replaces that of all members as a whole. */
const LAYERS: readonly string[] = ['network.members', 'cluster.raft', 'cluster.cpu', 'cluster.cpu.costs'];

/** A setting that every member overrides. */
export interface Override {
  /** The value that the members replace as a whole: the setting itself, or a map around it, such as `cluster.disk`. */
  readonly path: KeyPath;
  /** Where the members have their own values in its place. */
  readonly ownPaths: readonly KeyPath[];
}

/** Undefined unless every member overrides the setting at this path. Spare members need not. */
export function overrideOf(data: unknown, setting: KeyPath): Override | undefined {
  const section = SECTIONS.find(({ path, keys }) => keys.some((key) => startsWith(setting, [...path, key])));
  if (section === undefined) return undefined;
  let path = setting.slice(0, section.path.length + 1);
  while (LAYERS.includes(formatPath(path))) {
    if (path.length === setting.length) return undefined;
    path = setting.slice(0, path.length + 1);
  }
  const overriding = writtenMembers(data)
    .map(({ name, spare }, i) => ({ spare, own: [...section.ownPath(i, name), ...path.slice(section.path.length)] }))
    .filter(({ own }) => valueAt(data, own) !== undefined);
  const { length } = overriding.filter(({ spare }) => spare !== true);
  if (length === 0 || length < founders(data).length) return undefined;
  return { path, ownPaths: overriding.map(({ own }) => own) };
}

/** One value to set. */
interface Assignment {
  readonly path: KeyPath;
  readonly value: unknown;
}

/**
 * Applies a setting so that every member has it.
 *
 * @param set returns the data with one value set
 * @returns undefined unless every member overrides the setting, or a key inside its value
 */
export function withEveryMember(
  data: unknown,
  setting: Assignment,
  set: (data: unknown, assignment: Assignment) => unknown,
): { readonly data: unknown; readonly overrides: readonly Override[] } | undefined {
  const found = keysOf(setting).flatMap((key) => {
    const override = key.value === null ? undefined : overrideOf(data, key.path);
    return override === undefined ? [] : { key, override };
  });
  if (found.length === 0) return undefined;

  // One key of a disk or an egress is incomplete by itself, so it is set for all members only if some member inherits it.
  const { path, ownPaths } = found[0]!.override;
  const isUnused = setting.path.length > path.length && ownPaths.length === writtenMembers(data).length;
  let changed = isUnused ? data : set(data, setting);
  for (const { key, override } of found) {
    for (const own of override.ownPaths) {
      changed = set(changed, { path: [...own, ...key.path.slice(override.path.length)], value: key.value });
      // A value that only repeats that of all members is dropped, so that a wrong value gets one error. A patch
      // number stays, since a member of another release would not inherit it.
      const [ofMember, ofAll] = [own, override.path].map((at) => JSON.stringify(valueAt(changed, at)));
      if (ofMember === ofAll && own.at(-1) !== 'patch') changed = withoutValueAt(changed, own);
      // A patch number belongs to its release.
      if (own.at(-1) === 'version') changed = withoutValueAt(changed, own.with(-1, 'patch'));
    }
  }
  return { data: changed, overrides: found.map(({ override }) => override) };
}

/** Splits a map that members override key by key into its keys. */
function keysOf({ path, value }: Assignment): readonly Assignment[] {
  if (!isMap(value) || !LAYERS.includes(formatPath(path))) return [{ path, value }];
  return Object.entries(value).flatMap(([key, inner]) => keysOf({ path: [...path, key], value: inner }));
}

/** Tells the user that a setting has replaced the members' own values. */
export function overrideNotice(setting: KeyPath, overrides: readonly Override[]): Problem {
  const keys = overrides.map(({ path }) => path.at(-1)).join(', ');
  const [own] = overrides[0]!.ownPaths;
  const ofOne = formatPath([...own!, ...setting.slice(overrides[0]!.path.length)]);
  return {
    path: setting,
    message: `every member has its own ${keys}, so this is set for every member`,
    hint: `to change only one member, set ${ofOne}`,
    isWarning: true,
    isCorrected: true,
  };
}
