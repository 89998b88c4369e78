/*
 * Walks a scenario's data together with its declared types, to find the type and value of the option at a path.
 *
 * Types nest through their field `of`. A `map` has fixed keys, `names` has keys that the user chooses, `weights` maps words to
 * numbers, `any-of` has alternatives, and `derived` wraps a type whose value is converted after parsing. In a map with `others`,
 * the key `others.by` names one of the *choices*, such as a workload, which adds its own options to the map.
 */

import {
  type OptionDeclaration,
  type OptionDeclarations,
  type OptionType,
  type Quantity,
  quantityOf,
  readValue,
} from '../engine/index.ts';
import { choiceOptionAt, chosenName, ownersOf } from './choice-options.ts';
import { type Choices, SHIPPED_CHOICES } from './choices.ts';
import { readYamlValue } from './document.ts';
import { formatPath, type KeyPath, type PathSegment, parsePath, valueAt, withValueAt } from './path.ts';
import { SCENARIO } from './schema.ts';

/** An option of a scenario: what it may hold, and what it holds. */
export interface FoundOption {
  readonly type: OptionType;
  /** As written, or the default; undefined if there is neither. */
  readonly written: unknown;
  /** What it means to leave the option out, in words. */
  readonly optional?: string | undefined;
}

/** A path that leads to no option, and the keys that there are instead. */
interface MissingOption {
  readonly missing: string;
  readonly known: readonly string[];
}

/** Looks up the option at a path of a scenario. @param data the scenario as written */
export function optionAt(data: unknown, path: KeyPath, choices: Choices): FoundOption | MissingOption {
  const declared = declarationAt(data, path, choices);
  if (declared)
    return {
      type: declared,
      written: valueAt(data, path) ?? declared.default,
      optional: declared.optional,
    };
  let here: FoundOption = { type: SCENARIO, written: data };
  for (const [i, segment] of path.entries()) {
    const parent: TypedValue = {
      of: containerOf(here.type, here.written) ?? here.type,
      written: here.written,
      choices,
    };
    const option = childType(parent, segment);
    if (option === undefined) {
      return { missing: formatPath(path.slice(0, i + 1)), known: Object.keys(optionsOf(parent)) };
    }
    const { default: defaultValue, optional } = option as Partial<OptionDeclaration>;
    here = { type: option, written: valueAt(here.written, [segment]) ?? defaultValue, optional };
  }
  return here;
}

/** The declaration of a balancer's or variant's option: by the scenario's own, or else by another, which a sweep may choose. */
function declarationAt(data: unknown, path: KeyPath, choices: Choices): OptionDeclaration | undefined {
  const found = choiceOptionAt(path);
  if (found === undefined || found.option !== path.at(-1)) return undefined;
  const owners = ownersOf(found, choices);
  return owners.get(chosenName(data, found.kind)) ?? [...owners.values()][0];
}

/** An option with its path. */
export interface PlacedOption extends FoundOption {
  readonly path: KeyPath;
}

/** Every option that a scenario has or could have. Of lists and of maps with free names, only the entries that it has count. */
export function allOptions(data: unknown, choices: Choices): readonly PlacedOption[] {
  const descendantsOf = ({ type, written, path }: PlacedOption): readonly PlacedOption[] => {
    const parent: TypedValue = { of: containerOf(type, written) ?? type, written, choices };
    const entries = Array.isArray(written)
      ? [...written.keys()]
      : Object.keys(typeof written === 'object' ? (written ?? {}) : {});
    return (parent.of.type === 'map' ? Object.keys(optionsOf(parent)) : entries).flatMap((key) => {
      const option: (OptionType & { default?: unknown }) | undefined = childType(parent, key);
      if (option === undefined) return [];
      const found = { type: option, written: valueAt(written, [key]) ?? option.default, path: [...path, key] };
      return [found, ...descendantsOf(found)];
    });
  };
  return descendantsOf({ type: SCENARIO, written: data, path: [] });
}

/** A value as it is written in the scenario, and its declared type (`of`). */
interface TypedValue {
  readonly of: OptionType;
  readonly written: unknown;
  /** The built-in choices, and those of plug-ins. */
  readonly choices: Choices;
}

/** The type of the value that a map or list has under a key; undefined if nothing declares it. */
export function childType(parent: TypedValue, key: PathSegment): OptionType | undefined {
  const { of } = parent;
  if (of.type === 'list' || of.type === 'names') return of.of;
  if (of.type === 'weights') return { type: 'number' };
  const options = optionsOf(parent);
  return Object.hasOwn(options, key) ? options[key] : undefined;
}

/** All keys that a map may have, with those that depend on what it chooses. */
function optionsOf({ of, written, choices }: TypedValue): OptionDeclarations {
  if (of.type !== 'map') return {};
  if (of.others === undefined) return of.of;
  const { by, choices: declared } = of.others;
  // Plug-ins add to the lists that ship.
  const list = (['balancers', 'variants', 'faults', 'workloads'] as const).find(
    (each) => SHIPPED_CHOICES[each] === declared,
  );
  const known = list === undefined ? declared : choices[list];
  return { ...known.find(({ name }) => name === valueAt(written, [by]))?.options, ...of.of };
}

/** Unwraps `derived` and `any-of` to the first map type, or list type if the value is a list; undefined if there is none. */
export function containerOf(type: OptionType, written: unknown): OptionType | undefined {
  if (type.type === 'derived') return containerOf(type.of, written);
  if (type.type === 'any-of')
    return type.of.map((each) => containerOf(each, written)).find((each) => each !== undefined);
  const isFitting = type.type === 'list' ? Array.isArray(written) : ['map', 'names', 'weights'].includes(type.type);
  return isFitting ? type : undefined;
}

/** A number or flag in the value of a setting. */
interface PlacedQuantity extends Quantity {
  /** The path within the setting's value; empty if the quantity is the whole value. */
  readonly path: KeyPath;
}

/**
 * The numbers and flags in the value of a setting, as the scenario's options declare them: `15ms` is 15 ms,
 * and `{ size: 1GiB, keys: 200000 }` holds two. Those in lists are left out.
 *
 * @param document a valid scenario as plain data, which the setting changes
 */
export function quantitiesIn(
  { path: text, value: written }: { readonly path: string; readonly value: string },
  document: unknown,
  choices: Choices,
): readonly PlacedQuantity[] {
  const path = parsePath(text) ?? [];
  const read = readYamlValue(written, path);
  const declared = declarationAt(document, path, choices);
  if (declared && 'value' in read) return quantitiesAt({ of: declared, written: read.value, choices }, []);
  const changed = 'problem' in read ? read : withValueAt(document, path, read.value);
  return 'problem' in changed ? [] : quantitiesAt({ of: SCENARIO, written: changed.data, choices }, path);
}

/** Descends along `path`, and collects all quantities at or below its end. */
function quantitiesAt(here: TypedValue, path: KeyPath): readonly PlacedQuantity[] {
  const { of, written } = here;
  if (of.type === 'derived') return quantitiesAt({ ...here, of: of.of }, path);
  if (of.type === 'any-of') {
    const type = of.of.find((each) => readValue(each, written).problems.length === 0);
    return type === undefined ? [] : quantitiesAt({ ...here, of: type }, path);
  }
  const [next, ...rest] = path;
  if (next !== undefined) {
    const inner = childType(here, next);
    return inner === undefined ? [] : quantitiesAt({ ...here, of: inner, written: valueAt(written, [next]) }, rest);
  }
  if (of.type === 'list' || typeof written !== 'object' || written === null) {
    const quantity = quantityOf(of, written);
    return quantity === undefined ? [] : [{ ...quantity, path: [] }];
  }
  return Object.keys(written).flatMap((key) =>
    quantitiesAt(here, [key]).map((found) => ({ ...found, path: [key, ...found.path] })),
  );
}
