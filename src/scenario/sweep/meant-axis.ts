/*
 * If the path of a sweep's axis is wrong, guesses the intended path from the values, for a hint.
 *
 * Example: `crash,pause` are values of `faults[0].action`, and `linearizable,serializable` are `lget,sget` of `workload.operations`.
 */

import { nearest, type OptionDeclaration, type OptionType } from '../../engine/index.ts';
import { search } from '../../words/search.ts';
import { SHIPPED_CHOICES } from '../choices.ts';
import { readYamlValue } from '../document.ts';
import { type SettingExample, yamlLine } from '../examples.ts';
import { likelyPaths } from '../find-path.ts';
import { translationOf } from '../guessed-keys.ts';
import { listItemPath } from '../list-item-path.ts';
import { allOptions, optionAt } from '../option-at.ts';
import { formatPath, type KeyPath, parsePath, startsWith, valueAt, withValueAt } from '../path.ts';
import { isWeight } from '../suggestions.ts';
import type { Axis } from './values.ts';

export interface MeantAxis {
  readonly path: string;
  readonly values: readonly string[];
  /** A setting that has to be added before this axis can be varied. */
  readonly needs?: SettingExample;
}

/** The axis of the first fault's action, if all values are names of faults. */
export function axisOfFaults(values: readonly string[], data: unknown): MeantAxis | undefined {
  if (!values.every((value) => SHIPPED_CHOICES.faults.some(({ name }) => name === value))) return undefined;
  const axis = { path: 'faults[0].action', values };
  if (valueAt(data, ['faults', 0]) !== undefined) return axis;
  return { ...axis, needs: { path: ['faults'], value: [{ at: '1s', action: values[0], target: 'leader' }] } };
}

/** The axis of the setting whose allowed words match all typed values, one each; undefined unless exactly one setting does. */
export function axisOfWords(typed: readonly string[], data: unknown): MeantAxis | undefined {
  const axes = allOptions(data, SHIPPED_CHOICES)
    .map(({ path, type }) => ({ path: formatPath(path), values: typed.flatMap((text) => wordFor(text, type) ?? []) }))
    .filter(({ values }) => new Set(values).size === typed.length);
  return axes.length === 1 ? axes[0] : undefined;
}

/** The text itself if it is a word of the option, or else the word that its help explains so: `serializable reads (sget)`. */
function wordFor(text: string, type: OptionType): string | undefined {
  if (!('words' in type) || !/^[a-z-]{3,}$/i.test(text)) return undefined;
  if (type.words.includes(text)) return text;
  const { help = '' } = type as Partial<OptionDeclaration>;
  const explained = [...help.matchAll(/([^()]+)\((\w+)\)/g)].map((match) => ({ name: match[2]!, help: match[1]! }));
  return search(text, explained, (each) => each).find(({ name }) => type.words.includes(name))?.name;
}

/** For a key that no setting corresponds to, such as `readRatio`: the setting that has its effect, with each value converted. */
export function axisOfTranslations(path: KeyPath, texts: readonly string[], data: unknown): MeantAxis | undefined {
  const option = optionAt(data, path, SHIPPED_CHOICES);
  const settings = texts.flatMap((text) => {
    const read = readYamlValue(text, path);
    const changed = 'value' in read ? withValueAt(data, path, read.value) : read;
    if (!('data' in changed) || !('known' in option)) return [];
    return translationOf({ path, data: changed.data, known: option.known })?.examples ?? [];
  });
  if (settings.length !== texts.length) return undefined;
  return { path: formatPath(settings[0]!.path), values: settings.map(({ value }) => yamlLine(value)) };
}

/** A range may stand for thousands of values, which no hint should list. */
const MAX_VALUES_LENGTH = 200;

/** For an axis that is meant to vary a key in an item of a list, as `fault.at` is: the path with the item's position. */
export function axisInListItem(axis: Axis, data: unknown): MeantAxis | undefined {
  const item = listItemPath(parsePath(axis.path) ?? [], data);
  const values = axis.values.map(({ text }) => text);
  if (item === undefined || values.join().length > MAX_VALUES_LENGTH) return undefined;
  // If the file sweeps the whole list, the two axes would overlap. Setting the list on the command line replaces the file's axis.
  const isListSwept = valueAt(data, ['sweep', 'axes', formatPath(item.list.path)]) !== undefined;
  const needsList = item.isListNeeded || (isListSwept && axis.place.kind === 'flag');
  return { path: formatPath(item.path), values, ...(needsList && { needs: item.list }) };
}

/**
 * For an axis whose path goes on after an unknown key, as `operations.lget` does: the same path below the setting that this key stands for.
 *
 * @param unknown the start of the axis's path, up to the unknown key
 */
export function axisBelowMisplacedKey(unknown: KeyPath, axis: Axis, data: unknown): MeantAxis | undefined {
  const written = parsePath(axis.path) ?? [];
  const option = optionAt(data, unknown, SHIPPED_CHOICES);
  if (!startsWith(written, unknown) || !('known' in option)) return undefined;
  const similar = nearest(String(unknown.at(-1)), option.known);
  const parents = [
    ...(similar === undefined ? [] : [unknown.with(-1, similar)]),
    ...likelyPaths(unknown, data).map((path) => parsePath(path)!),
  ];
  const rest = written.slice(unknown.length);
  // `optionAt` accepts any key below a list, but only a position is valid there.
  const lacksPosition = (path: KeyPath): boolean =>
    Array.isArray(valueAt(data, path)) && !/^\d+$/.test(String(rest[0]));
  const parent = parents.find(
    (path) => !lacksPosition(path) && 'type' in optionAt(data, [...path, ...rest], SHIPPED_CHOICES),
  );
  if (parent === undefined) return undefined;

  const meant = { path: formatPath([...parent, ...rest]), values: axis.values.map(({ text }) => text) };
  if (meant.values.join().length > MAX_VALUES_LENGTH) return undefined;
  // `operations: put` is short for one weight. Setting another weight would replace it, unless it is written as a map.
  const word = valueAt(data, parent);
  const dropsWord =
    isWeight({ path: [...parent, ...rest], data, known: [] }) && typeof word === 'string' && word !== rest[0];
  return dropsWord ? { ...meant, needs: { path: parent, value: { [word]: 1 } } } : meant;
}
