/* Matches the names that users write in RTT tables and file names, such as `cp1` or `10.0.0.1`, to the cluster's members. */

import { basename, dirname } from 'node:path';
import { UsageError } from '../../cli/failure.js';
import { groupBy } from '../../engine/index.js';
import { hostOf } from './address-book.js';
import type { MeasuredMember } from './members.js';
import { inputsOfKind, type ParsedInput, type RoundTrip } from './parsed-input.js';

interface NamedTables {
  /** The inputs, with each RTT's ends renamed to the members' names. RTTs to other hosts are dropped. */
  readonly parsedInputs: readonly ParsedInput[];
  /** Warnings about names in tables that match no member. */
  readonly warnings: readonly string[];
}

/**
 * Finds the members that tables of round-trip times are about. People call them by their hosts, addresses, or the first part of a name.
 *
 * @throws UsageError if a table has no RTT between two members
 */
export function withMemberNames(parsedInputs: readonly ParsedInput[], members: readonly MeasuredMember[]): NamedTables {
  const warnings: string[] = [];
  const tables = groupBy(inputsOfKind(parsedInputs, 'round-trip'), ({ source }) => source);
  const named = [...tables].flatMap(([source, trips]) => {
    const found = trips.flatMap((trip): RoundTrip[] => {
      const [from, to] = [memberCalled(trip.from, members), memberCalled(trip.to, members)];
      return from === undefined || to === undefined ? [] : [{ ...trip, from: from.name, to: to.name }];
    });
    const names = [...new Set(trips.flatMap(({ from, to }) => [from, to]))];
    const unknownNames = names.filter((name) => memberCalled(name, members) === undefined);
    const known = members.map(({ name }) => name).join(', ');
    if (found.length === 0 && trips.length > 0) {
      throw new UsageError(
        `${source} names ${listOf(names)}; the members are ${known}`,
        'use their names, hosts or addresses, or add `etcdctl member list -w json`, which has all of them',
      );
    }
    if (unknownNames.length > 0)
      warnings.push(`left out ${listOf(unknownNames)} of ${source}; the members are ${known}`);
    return found;
  });
  return { parsedInputs: [...parsedInputs.filter(({ kind }) => kind !== 'round-trip'), ...named], warnings };
}

/** Joins names, and shortens a long list: a table may have hundreds. */
function listOf(names: readonly string[]): string {
  return names.length > 8 ? `${names.slice(0, 7).join(', ')} and ${names.length - 7} more` : names.join(', ');
}

/** The member that a name or an address refers to: an exact match, or else a unique match by spelling or by prefix. */
export function memberCalled(name: string, members: readonly MeasuredMember[]): MeasuredMember | undefined {
  const called = hostOf(name).toLowerCase();
  const matching = (fits: (own: string) => boolean) =>
    members.filter((member) => [...member.knownAs, member.name].some((own) => fits(own.toLowerCase())));
  const exact = matching(
    (own) => own === called || own.split(':')[0] === called || own.startsWith(`[${name.toLowerCase()}]`),
  );
  if (exact.length > 0) return exact[0];
  // `East US` for `eastus` or `east_us`.
  const bare = (text: string): string => text.replace(/(?<!\d)[-_]|[-_](?!\d)/g, '');
  const respelled = matching((own) => own !== '' && bare(own) === bare(called));
  if (respelled.length === 1) return respelled[0];
  // `m1` for `m1-end`, or `m1.example.org` for `m1`; an IP address is not split.
  const alike = /^\d/.test(called) ? [] : matching((own) => isPrefixOf(called, own) || isPrefixOf(own, called));
  return alike.length === 1 ? alike[0] : undefined;
}

/** The members that any run of words in a file's name stands for, from left to right: `fio-cp1.txt` names `cp1.example.org`. */
export function membersInFileName(source: string, members: readonly MeasuredMember[]): readonly MeasuredMember[] {
  const name = basename(source);
  const words = [...name.matchAll(/[a-z\d]+/gi)];
  const runs = words.flatMap(({ index: start }, i) =>
    words
      .slice(i)
      .reverse()
      .map((last) => name.slice(start, last.index + last[0].length)),
  );
  const candidates = withoutCommonFolder(members);
  const found = new Set(runs.flatMap((run) => memberCalled(run, candidates) ?? []));
  return [...found].map((each) => members[candidates.indexOf(each)]!);
}

/** A member is also known by the folder of its scrapes. A folder that holds all scrapes, such as `dump`, identifies nobody. */
function withoutCommonFolder(members: readonly MeasuredMember[]): readonly MeasuredMember[] {
  const folders = new Set(members.flatMap(({ scrapes }) => scrapes.map(({ source }) => basename(dirname(source)))));
  if (folders.size !== 1) return members;
  return members.map((member) => ({ ...member, knownAs: member.knownAs.filter((name) => !folders.has(name)) }));
}

function isPrefixOf(short: string, long: string): boolean {
  return short !== '' && long.startsWith(short) && /^[-_.:]/.test(long.slice(short.length));
}
