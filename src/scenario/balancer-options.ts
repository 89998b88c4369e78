/*
 * Looks up the options of client balancers in a scenario's plain data.
 *
 * A *foreign option* is an option that the chosen balancer lacks but another balancer has, such as `poll-interval` with round
 * robin. When a sweep varies the balancer, such an option applies only to the balancers that have it.
 */

import type { OptionDeclaration } from '../engine/index.js';
import { listed } from '../words/list.js';
import type { Choices } from './choices.js';
import { CLIENT } from './client.js';
import { type KeyPath, parsePath, startsWith, valueAt, withoutValueAt } from './path.js';

export const BALANCER: KeyPath = ['client', 'balancer'];

export const choosesBalancer = (path: string): boolean => path === 'client.balancer' || path === 'client.balancer.name';

/** `poll-interval` for `client.balancer.poll-interval`; undefined for a path that is no option of a balancer. */
export function balancerOptionIn(path: KeyPath | string): string | undefined {
  const keys = typeof path === 'string' ? (parsePath(path) ?? []) : path;
  const option = startsWith(keys, BALANCER) ? keys[BALANCER.length] : undefined;
  return typeof option === 'string' && option !== 'name' ? option : undefined;
}

/** The balancers that have an option, each with its declaration. */
export function balancersWith(option: string, { balancers }: Choices): ReadonlyMap<string, OptionDeclaration> {
  return new Map(
    balancers.flatMap(({ name, options = {} }) => (Object.hasOwn(options, option) ? [[name, options[option]!]] : [])),
  );
}

/** The name of the scenario's balancer, or of the default balancer. */
export function balancerIn(data: unknown): string {
  const written = valueAt(data, BALANCER);
  return String(typeof written === 'string' ? written : (valueAt(written, ['name']) ?? CLIENT.balancer.default));
}

/** The problem to report if a path is an option that only other balancers than the scenario's have; else undefined. */
export function foreignOption(path: KeyPath | string, data: unknown, choices: Choices) {
  const option = balancerOptionIn(path);
  if (option === undefined) return undefined;
  const [chosen, owners] = [balancerIn(data), [...balancersWith(option, choices).keys()]];
  if (owners.length === 0 || owners.includes(chosen) || !choices.balancers.some(({ name }) => name === chosen))
    return undefined;
  return { option, message: `${chosen} has no option ${option}`, hint: `it applies only to ${listed(owners)}` };
}

/** Removes those options at `paths` that belong to other balancers. */
export function withoutForeignOptions(data: unknown, paths: readonly (KeyPath | string)[], choices: Choices): unknown {
  return paths
    .flatMap((path) => foreignOption(path, data, choices) ?? [])
    .reduce((rest, { option }) => withoutValueAt(rest, [...BALANCER, option]), data);
}
