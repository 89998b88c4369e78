/*
 * Finds where the value of an unknown key belongs by its shape, whatever the key is called.
 *
 * Example: `events: [{ at: 10s, action: crash, target: m1 }]` is a list of faults, and `etcd: { members: 5 }` is the cluster.
 */

import { readValue } from '../engine/index.ts';
import { type Choice, SHIPPED_CHOICES } from './choices.ts';
import { requiredOptions, type SettingExample } from './examples.ts';
import { keyByOtherName, type UnknownKey } from './guessed-keys.ts';
import { allOptions } from './option-at.ts';
import { isMap, valueAt } from './path.ts';
import { FAULT_KEYS } from './schema.ts';

type Written = Readonly<Record<string, unknown>>;

/** The setting that a list or a map is evidently meant for, with the value that it would have there. */
export function settingByShape({ path, data }: UnknownKey): SettingExample | undefined {
  const value = valueAt(data, path);
  const items = [value].flat();
  if (path.length > 2 || path[0] === 'sweep' || items.length === 0 || items.length > MAX_ITEMS || !items.every(isMap))
    return undefined;

  const faults = items.map((item) => asFault(item, String(path.at(-1))));
  if (faults.every((fault) => fault !== undefined)) return { path: ['faults'], value: faults };
  const accepting = onlySettingFor(value);
  if (accepting !== undefined) return accepting;
  const workload = items.length === 1 ? asWorkload(items[0]!, data) : undefined;
  return workload && { path: ['workload'], value: workload };
}

const MAX_ITEMS = 100;

/** A map with our names for the keys that other tools call differently. */
function withOurKeys(map: Written, known: readonly string[]): Written {
  const renamed: Record<string, unknown> = Object.create(null);
  for (const [key, value] of Object.entries(map)) {
    const ours = known.includes(key) ? key : keyByOtherName({ path: [key], data: { ...map, ...renamed }, known });
    renamed[ours ?? key] = value;
  }
  return { ...renamed };
}

/** @param key what the user has put it under, which may name its action, as `crash` or `partitions` does */
function asFault(item: Written, key: string): Written | undefined {
  const fault = withOurKeys(item, FAULT_KEYS);
  const isAction = (name: unknown): boolean => SHIPPED_CHOICES.faults.some((each) => each.name === name);
  const hasTime = 'at' in fault || 'every' in fault;
  if ('action' in item || isAction(fault['action']) || ('action' in fault && 'target' in fault && hasTime))
    return fault;
  const action = [key, key.replace(/s$/, ''), key.replace(/es$/, '')].find(isAction);
  if (action !== undefined && (hasTime || 'target' in fault)) return { at: '1s', action, target: 'follower', ...fault };
  return 'at' in item && 'target' in fault ? fault : undefined;
}

/** The workload that a map names as its kind, or else, if the file has none, the first that has all of the map's keys. */
function asWorkload(item: Written, data: unknown): Written | undefined {
  const inWordsOf = ({ options = {} }: Choice): Written => withOurKeys(item, ['kind', ...Object.keys(options)]);
  const hasAllKeys = (choice: Choice): boolean =>
    Object.keys(inWordsOf(choice)).every((key) => Object.hasOwn(choice.options ?? {}, key));
  const { workloads } = SHIPPED_CHOICES;
  const named = workloads.find((choice) => inWordsOf(choice)['kind'] === choice.name);
  const mayBeUnnamed = Object.keys(item).length > 0 && valueAt(data, ['workload']) === undefined;
  const choice = named ?? (mayBeUnnamed ? workloads.find(hasAllKeys) : undefined);
  return choice && { kind: choice.name, ...requiredOptions(choice.options), ...inWordsOf(choice) };
}

/** The one section, or else the one key of a section, that accepts the value as it is. For a key, no deeper setting may accept it too. */
function onlySettingFor(value: unknown): SettingExample | undefined {
  if (Object.keys(Object(value)).length === 0) return undefined;
  const accepting = allOptions({}, SHIPPED_CHOICES).filter(({ path, type }) => {
    // These types accept keys of any name, which proves nothing.
    const takesAnyKey =
      ['names', 'balancer', 'anything'].includes(type.type) || (type.type === 'map' && type.others !== undefined);
    return path[0] !== 'sweep' && !takesAnyKey && readValue(type, value).problems.length === 0;
  });
  const sections = accepting.filter(({ path }) => path.length === 1);
  const [only, ...others] = sections.length > 0 ? sections : accepting;
  return only !== undefined && only.path.length <= 2 && others.length === 0 ? { path: only.path, value } : undefined;
}
