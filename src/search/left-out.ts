/*
 * Says what a search of `etcdsim check` has checked and what it has left out, so that it claims no more than it tested.
 *
 * A search runs at two *levels*: Raft alone (the core), and complete etcd members. Users can add plug-ins: invariants, and a
 * *variant*, which replaces some of etcd's *decisions*. An *occasion* is a moment at which a property could have failed.
 */

import {
  checkedProperties,
  isCheckedAt,
  type Properties,
  RECOVERS_IN_TIME,
  stableLeaderProperties,
} from '../checking/properties.ts';
import type { PlugInDescription } from '../host/plug-ins/index.ts';
import type { Exploration } from './explore.ts';
import { LEVEL_NAMES, LEVELS } from './levels.ts';
import { MAX_DELAY_WITH_LARGE_VALUES_MS } from './members/grammar.ts';
import type { ScheduleConstraints } from './members/random-schedule.ts';

/** Why a search cannot run on the Raft core, which is Raft without clients, a store or clocks that agree; undefined if it can. */
export function whyNotCore(
  { settings, actions }: ScheduleConstraints,
  plugIns: readonly PlugInDescription[],
): string | undefined {
  const decisions = plugIns.flatMap((each) => each.decisions ?? []);
  if (settings?.leaseReads || decisions.includes('holdsLease')) return 'lease-based reads need clocks that agree';
  if (decisions.includes('readsLocally')) return 'local reads need a key-value store';
  if (actions !== undefined) return 'it cannot be restricted to the chosen kinds of faults';
  return undefined;
}

/** What a search has left out, and why. */
export function omissions(
  { levels, calledDecisions, found }: Exploration,
  constraints: ScheduleConstraints,
  plugIns: readonly PlugInDescription[],
): string[] {
  const reason = whyNotCore(constraints, plugIns);
  const invariants = LEVELS.filter((level) => levels[level].runs > 0).flatMap((level) =>
    plugIns
      .filter((each) => each.kind === 'invariant' && !isCheckedAt(level, each))
      .map(({ name }) => `${name} on the ${LEVEL_NAMES[level]}, since its levels do not include "${level}"`),
  );
  // A violation ends the search early, and claims nothing about the rest of the variant.
  const replaced = found === undefined ? plugIns.flatMap(({ decisions }) => decisions ?? []) : [];
  const uncalled = replaced.filter((name) => !calledDecisions.has(name));
  const lacksLargeValues =
    levels.members.runs > 0 && (constraints.settings?.delayMs ?? 0) > MAX_DELAY_WITH_LARGE_VALUES_MS;
  return [
    ...(reason === undefined ? [] : [`the Raft core, since ${reason}`]),
    ...(lacksLargeValues ? [`large values, since the one-way delay is over ${MAX_DELAY_WITH_LARGE_VALUES_MS} ms`] : []),
    ...invariants,
    ...uncalled.map((name) => `the variant's decision ${name}, since no completed run called it`),
  ];
}

/** How often a property could have failed, at both levels together. */
function occasionsOf({ levels }: Pick<Exploration, 'levels'>, property: string): number {
  return LEVELS.reduce((sum, level) => sum + (levels[level].occasions[property] ?? 0), 0);
}

/** Why a search without a violation still does not pass: it has run nothing, or has never checked some invariant of the user's. */
export function whyNoPass(
  explored: Exploration,
  constraints: ScheduleConstraints,
  plugIns: readonly PlugInDescription[],
): string | undefined {
  const levelsRun = LEVELS.filter((level) => explored.levels[level].runs > 0);
  const leftOut = omissions(explored, constraints, plugIns)
    .map((text) => `; left out: ${text}`)
    .join('');
  if (levelsRun.length === 0) return `no schedule was run, so nothing was checked${leftOut}`;
  const unchecked = plugIns.find(({ kind, name }) => kind === 'invariant' && occasionsOf(explored, name) === 0);
  if (unchecked === undefined) return undefined;
  const reason = levelsRun.some((level) => isCheckedAt(level, unchecked))
    ? 'none of its events happened'
    : `none of its levels ran${leftOut}`;
  return `the invariant ${unchecked.name} was never checked: ${reason}`;
}

/** The variant among the plug-ins, if it has not opted in to the properties of a stable leader. */
export function variantWithoutStableLeader(plugIns: readonly PlugInDescription[]): PlugInDescription | undefined {
  return plugIns.find(({ kind, stableLeader }) => kind === 'variant' && !stableLeader);
}

/** The heading of the properties that come from plug-ins. */
export const USER_INVARIANTS = 'your invariants';

/**
 * The properties that a search has checked, by topic, and the names of those that had no occasion to fail.
 *
 * @param waived properties to omit from both lists
 */
export function claimsOf(
  explored: Exploration,
  plugIns: readonly PlugInDescription[],
  waived: readonly string[] = [],
): { readonly properties: Properties; readonly neverJudged: readonly string[] } {
  const userInvariants = plugIns.filter(({ kind }) => kind === 'invariant').map(({ name }) => name);
  const omitted = [...waived, ...(variantWithoutStableLeader(plugIns) ? stableLeaderProperties() : [])];
  const all = Object.entries({
    ...checkedProperties(plugIns.flatMap(({ decisions }) => decisions ?? [])),
    'speed of recovery': RECOVERS_IN_TIME in explored.levels.members.occasions ? [RECOVERS_IN_TIME] : [],
    [USER_INVARIANTS]: userInvariants,
  }).map(([about, names]) => [about, names.filter((name) => !omitted.includes(name))] as const);
  const isJudged = (name: string): boolean => occasionsOf(explored, name) > 0;
  return {
    properties: Object.fromEntries(
      all.filter(([, names]) => names.some(isJudged)).map(([about, names]) => [about, names.filter(isJudged)]),
    ),
    neverJudged: all.flatMap(([, names]) => names.filter((name) => !isJudged(name))),
  };
}
