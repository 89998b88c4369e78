/*
 * Decides which value each etcd flag has on each member, when several imported files (*sources*) state flags.
 *
 * A *setup* holds the flags with which one etcd is started. Its `form` says where they were found, `usual` has the defaults of
 * its Kubernetes distribution, and `missing` the files that it reads but that were not imported. `unread` has the words of its
 * command that were not understood. A *claim* is its value for one flag.
 */

import type { MeasuredMember } from '../members.ts';
import type { SettingsForm } from '../parsed-input.ts';
import { memberCalled } from '../table-names.ts';
import { SIMULATED_FLAGS } from './flags.ts';
import type { Setup } from './setups.ts';

/** What a source says about a flag. */
export interface Claim {
  /** As etcd gets it; undefined for etcd's own default. */
  readonly value: string | undefined;
  readonly source: string;
  /** Whether the flag itself is not there, so that the value is a default. */
  readonly isDefault: boolean;
}

/** By the names of flags. */
export type Claims = ReadonlyMap<string, Claim>;

/**
 * The effective flags by member name.
 *
 * The key `undefined` is for members that no setup names. They get the most common values among the named ones.
 */
export function claimsAbout(
  members: readonly MeasuredMember[],
  setups: readonly Setup[],
): ReadonlyMap<string | undefined, Claims> {
  const byMember = Map.groupBy(setups, (setup) => memberOf(setup, members)?.name);
  const forAll = byMember.get(undefined) ?? [];
  const named = [...byMember].filter(([name]) => name !== undefined);
  const found = new Map<string | undefined, Claims>(
    named.map(([name, own]) => [name, new Map([...byPrecedence(forAll), ...byPrecedence(own)])]),
  );
  return found.set(undefined, named.length === 0 ? byPrecedence(forAll) : mostCommon([...found.values()]));
}

/** The member that a setup starts, by its id or `--name`; undefined if the setup matches none. */
export function memberOf({ flags, memberId }: Setup, members: readonly MeasuredMember[]): MeasuredMember | undefined {
  const byId = memberId === undefined ? undefined : members.find(({ id }) => id === memberId);
  const name = flags.get('name')?.value;
  return byId ?? (name === undefined || name === 'default' ? undefined : memberCalled(name, members));
}

/** In ascending order of precedence. */
const FORMS: readonly SettingsForm[] = ['variables', 'file', 'command', 'log'];

/**
 * Merges the setups of one member, or of none. The form with the highest precedence wins, and within one form the most common
 * value. A written value wins a tie with a default.
 */
function byPrecedence(setups: readonly Setup[]): Claims {
  const byForm = FORMS.map((form) =>
    mostCommon(setups.filter((setup) => setup.form === form).map(claimsOf), writtenFirst),
  );
  return new Map(byForm.flatMap((claims) => [...claims]));
}

/** What one setup says about each flag. If it is complete, a flag that it does not set has its default. */
export function claimsOf({ form, source, flags, usual, missing, unread }: Setup): Claims {
  const hasAllFlags = form !== 'variables' && missing.length === 0 && unread.length === 0;
  return new Map(
    SIMULATED_FLAGS.flatMap((flag): [string, Claim][] => {
      const given = flags.get(flag);
      if (given !== undefined && !isPlaceholder(given.value)) return [[flag, { ...given, isDefault: false }]];
      return hasAllFlags && given === undefined ? [[flag, { value: usual[flag], source, isDefault: true }]] : [];
    }),
  );
}

/** Whether a value is an unexpanded reference: `$(HEARTBEAT)`, `{{ .Values.heartbeat }}` or `<heartbeat>`. */
export const isPlaceholder = (value: string): boolean => /\$|\{\{|^<.*>$/.test(value);

const writtenFirst = (a: Claim, b: Claim): number => Number(a.isDefault) - Number(b.isDefault);

/** @param tieOrder sorts the claims, of which the first wins a tie; by default, they keep the order of their sources */
function mostCommon(all: readonly Claims[], tieOrder: typeof writtenFirst = () => 0): Claims {
  return new Map(
    SIMULATED_FLAGS.flatMap((flag): [string, Claim][] => {
      const claims = all.flatMap((each) => each.get(flag) ?? []).sort(tieOrder);
      const byFrequency = [...Map.groupBy(claims, ({ value }) => value).values()].sort((a, b) => b.length - a.length);
      return byFrequency.length === 0 ? [] : [[flag, byFrequency[0]![0]!]];
    }),
  );
}
