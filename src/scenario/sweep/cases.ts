/*
 * The values of an axis may be *named cases*, each of which sets any number of settings:
 *
 *     sweep:
 *       axes:
 *         design:
 *           cases:
 *             today: {}
 *             five with proxy: { members: 5, client: { balancer: follow-leader, proxy: true } }
 *
 * The axis's name works like the path of a setting, and a case's name like its value. settings.ts replaces `design=five with proxy`
 * by the three settings of that case, so cells, `--set` and `--vary` need to know nothing about cases.
 */

import { nearest, type OptionType } from '../../engine/index.ts';
import { SHIPPED_CHOICES } from '../choices.ts';
import type { SweepAxis } from '../config.ts';
import { fullPathIn } from '../find-path.ts';
import { optionAt } from '../option-at.ts';
import { isMap, type KeyPath, parsePath, valueAt } from '../path.ts';

/** One setting of a case. */
export interface CaseSetting {
  /** The full path. */
  readonly path: string;
  readonly value: unknown;
  /** The keys that lead to the value in the scenario file. */
  readonly writtenAt: KeyPath;
}

export const pathOfCases = (axis: string): KeyPath => ['sweep', 'axes', axis, 'cases'];

/** The names of an axis's cases; undefined if the scenario has no such axis of named cases. */
export function caseNames(data: unknown, axis: string): readonly string[] | undefined {
  const cases = valueAt(data, pathOfCases(axis));
  return isMap(cases) ? Object.keys(cases) : undefined;
}

/** A name may be quoted where it contains a comma or the word `and`. */
export const unquoted = (name: string): string => name.trim().replace(/^(["'])(.*)\1$/s, '$2');

export function unknownCase(name: string, names: readonly string[]): { problem: string; hint: string } {
  const similar = nearest(name, names);
  return {
    problem: `expected one of the cases ${names.map((each) => `"${each}"`).join(', ')}, found "${name}"`,
    hint: similar === undefined ? 'add the case to the scenario, under sweep.axes' : `did you mean "${similar}"?`,
  };
}

/** A name that is a number also selects a case that spells the number differently, since up to etcdsim 1.3.0 the case `1.0` was called `1`. */
export function caseCalled(name: string, cases: unknown): string {
  if (!isMap(cases) || Object.hasOwn(cases, name) || Number.isNaN(Number(name))) return name;
  return Object.keys(cases).find((each) => String(Number(each)) === name) ?? name;
}

/** What a case sets, in the order in which it is written; undefined if there is no such case. */
export function settingsOfCase(data: unknown, axis: string, name: string): readonly CaseSetting[] | undefined {
  const writtenAt = [...pathOfCases(axis), caseCalled(name, valueAt(data, pathOfCases(axis)))];
  const content = valueAt(data, writtenAt);
  if (content === undefined) return undefined;
  if (content === null) return [];
  // If the axis is named after a setting, such as `faults`, a case may be just a value of that setting.
  if (!isMap(content)) return [{ path: fullPathIn(axis, data), value: content, writtenAt }];

  // Plug-ins are loaded once for the whole sweep (plug-in-files.ts).
  return Object.entries(content)
    .filter(([key]) => key !== 'plug-ins')
    .flatMap(([key, value]) =>
      splitIntoKeys({ path: fullPathIn(key, data), value, writtenAt: [...writtenAt, key] }, data),
    );
}

/**
 * Splits a section into its keys, so that `cluster: { members: 5 }` keeps the rest of the scenario's cluster. A map that is a single
 * choice stays whole, and replaces the scenario's: a workload with its `kind`, a balancer, a disk or a distribution.
 */
function splitIntoKeys(setting: CaseSetting, data: unknown): readonly CaseSetting[] {
  const { path, value, writtenAt } = setting;
  if (!isMap(value) || 'kind' in value || 'name' in value || Object.keys(value).length === 0) return [setting];
  const option = optionAt(data, parsePath(path) ?? [], SHIPPED_CHOICES);
  if ('missing' in option || !isSection(option.type)) return [setting];
  return Object.entries(value).flatMap(([key, inner]) =>
    splitIntoKeys({ path: `${path}.${key}`, value: inner, writtenAt: [...writtenAt, key] }, data),
  );
}

function isSection(type: OptionType): boolean {
  return type.type === 'derived' ? isSection(type.of) : type.type === 'map' || type.type === 'names';
}

/**
 * The field `cases` of an axis, if its values are named cases.
 *
 * @param names the values of the axis; default: all its cases
 */
export function casesAt(data: unknown, axis: string, names = caseNames(data, axis) ?? []): Pick<SweepAxis, 'cases'> {
  const cases: [string, Record<string, unknown>][] = [];
  for (const name of names) {
    const settings = settingsOfCase(data, axis, name);
    if (settings) cases.push([name, Object.fromEntries(settings.map(({ path, value }) => [path, value]))]);
  }
  return cases.length === 0 ? {} : { cases: Object.fromEntries(cases) };
}

/** The paths of the settings that an axis changes: its own path, or those that any of its cases sets. */
export function pathsSetBy({ path, cases }: Pick<SweepAxis, 'path' | 'cases'>): readonly string[] {
  return cases === undefined ? [path] : [...new Set(Object.values(cases).flatMap(Object.keys))];
}
