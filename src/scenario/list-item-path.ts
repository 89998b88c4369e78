/*
 * Corrects a path that is meant to lead into an item of a list, for the hints of `--set` and `--vary`. `data` is the scenario as
 * plain data.
 *
 * Example: `fault.at` and `faults.at` both give `faults[0].at`. If the scenario has no faults, a fault has to be added first.
 */

import { nearest } from '../engine/index.ts';
import { SHIPPED_CHOICES } from './choices.ts';
import { exampleAt, type SettingExample } from './examples.ts';
import { containerOf, optionAt } from './option-at.ts';
import { formatPath, isMap, type KeyPath, valueAt, withValueAt } from './path.ts';

export interface ListItemPath {
  /** The corrected path, which includes the item's position. */
  readonly path: KeyPath;
  /** The list's path and items. If the scenario's list is empty, the items are an example. */
  readonly list: SettingExample;
  /** Whether `list` has to be set before `path` exists. */
  readonly isListNeeded: boolean;
}

/** The list that a path leads into. */
interface EnclosingList {
  readonly path: KeyPath;
  readonly example: unknown;
}

/** @returns undefined if the path leads into no list, or if no item of the list takes the key */
export function listItemPath(typed: KeyPath, data: unknown): ListItemPath | undefined {
  const list = enclosingList(typed, data);
  if (list === undefined) return undefined;

  const written = valueAt(data, list.path);
  const isListNeeded = !Array.isArray(written) || written.length === 0;
  const items = isListNeeded ? list.example : written;
  const withList = withValueAt(data, list.path, items);
  if (!Array.isArray(items) || 'problem' in withList) return undefined;

  // Without a position, any item that takes the key may be meant. An item that already sets the key is the likeliest.
  const rest = typed.slice(list.path.length);
  const hasPosition = /^\d+$/.test(String(rest[0]));
  const positions = hasPosition ? [Number(rest[0])] : [...items.keys()];
  const keysInItem = hasPosition ? rest.slice(1) : rest;
  const paths = positions
    .filter((position) => isMap(items[position]))
    .map((position): KeyPath => [...list.path, position, ...keysInItem])
    .filter((path) => 'type' in optionAt(withList.data, path, SHIPPED_CHOICES));
  const path = paths.find((each) => valueAt(withList.data, each) !== undefined) ?? paths[0];
  return path && { path, list: { path: list.path, value: items }, isListNeeded };
}

/** Follows a path up to its first list, and corrects misspelled keys on the way. Undefined if the path does not go on after a list. */
function enclosingList(typed: KeyPath, data: unknown): EnclosingList | undefined {
  const path: string[] = [];
  for (const key of typed.slice(0, -1).map(String)) {
    const asTyped = optionAt(data, [...path, key], SHIPPED_CHOICES);
    path.push('known' in asTyped ? (nearest(key, asTyped.known) ?? key) : key);
    const option = optionAt(data, path, SHIPPED_CHOICES);
    // A key below `cluster.members` is more likely a member's name, or a setting for all members.
    if ('missing' in option || formatPath(path) === 'cluster.members') return undefined;
    if (containerOf(option.type, [])?.type === 'list') return { path, example: exampleAt(path, option.type).value };
  }
  return undefined;
}
