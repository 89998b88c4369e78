/*
 * Looks up the options of balancers and variants in a scenario's plain data. A scenario chooses one of each *kind* by its name.
 *
 * A *foreign option* is an option that the chosen balancer lacks but another balancer has, such as `poll-interval` with round
 * robin. When a sweep varies the balancer, such an option applies only to the balancers that have it. The same holds for variants.
 */

import type { OptionDeclaration } from '../engine/index.ts';
import { STOCK_ETCD } from '../model/etcd/variant.ts';
import { listed } from '../words/list.ts';
import type { Choices } from './choices.ts';
import { CLIENT } from './client.ts';
import { type KeyPath, parsePath, startsWith, valueAt, withoutValueAt } from './path.ts';

export const CHOICE_KINDS = ['balancer', 'variant'] as const;
export type ChoiceKind = (typeof CHOICE_KINDS)[number];

/** Where a scenario chooses each kind. The value is a name, the file of a plug-in, or a map of name and options. */
export const CHOICE_KEYS = { balancer: 'client.balancer', variant: 'cluster.variant' } as const;
export const CHOICE_PATHS = { balancer: ['client', 'balancer'], variant: ['cluster', 'variant'] } as const;
const DEFAULT_NAMES = { balancer: CLIENT.balancer.default, variant: STOCK_ETCD };

/** What the setting at a path chooses; undefined if it chooses neither a balancer nor a variant. */
export function kindChosenAt(path: string): ChoiceKind | undefined {
  return CHOICE_KINDS.find((kind) => path === CHOICE_KEYS[kind] || path === `${CHOICE_KEYS[kind]}.name`);
}

export interface ChoiceOption {
  readonly kind: ChoiceKind;
  readonly option: string;
}

/** The balancer's `poll-interval` for `client.balancer.poll-interval`; undefined for a path that is no such option. */
export function choiceOptionAt(path: KeyPath | string): ChoiceOption | undefined {
  const keys = typeof path === 'string' ? (parsePath(path) ?? []) : path;
  const kind = CHOICE_KINDS.find((each) => startsWith(keys, CHOICE_PATHS[each]));
  const option = kind && keys[CHOICE_PATHS[kind].length];
  return kind && typeof option === 'string' && option !== 'name' ? { kind, option } : undefined;
}

/** The balancers or variants that have an option, each with its declaration. */
export function ownersOf({ kind, option }: ChoiceOption, choices: Choices): ReadonlyMap<string, OptionDeclaration> {
  const owners = choices[`${kind}s`].filter(({ options = {} }) => Object.hasOwn(options, option));
  return new Map(owners.map(({ name, options }) => [name, options![option]!]));
}

/** The name of the scenario's balancer or variant, or of the default one. */
export function chosenName(data: unknown, kind: ChoiceKind): string {
  const written = valueAt(data, CHOICE_PATHS[kind]);
  return String(typeof written === 'string' ? written : (valueAt(written, ['name']) ?? DEFAULT_NAMES[kind]));
}

/** The problem to report if a path is a foreign option; else undefined. */
export function foreignOption(path: KeyPath | string, data: unknown, choices: Choices) {
  const found = choiceOptionAt(path);
  if (found === undefined) return undefined;
  const [chosen, owners] = [chosenName(data, found.kind), [...ownersOf(found, choices).keys()]];
  const isKnown = choices[`${found.kind}s`].some(({ name }) => name === chosen);
  if (owners.length === 0 || owners.includes(chosen) || !isKnown) return undefined;
  return { ...found, message: `${chosen} has no option ${found.option}`, hint: `it applies only to ${listed(owners)}` };
}

/** Removes the foreign options among `paths`. */
export function withoutForeignOptions(data: unknown, paths: readonly (KeyPath | string)[], choices: Choices): unknown {
  return paths
    .flatMap((path) => foreignOption(path, data, choices) ?? [])
    .reduce((rest, { kind, option }) => withoutValueAt(rest, [...CHOICE_PATHS[kind], option]), data);
}
