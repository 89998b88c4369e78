/*
 * Warnings about imported files (*sources*) that contradict each other, such as a manifest and a scrape with different quotas.
 *
 * A *setup* holds the flags with which one etcd is started. A setup that names no member applies to all members.
 */

import { durationText } from '../../words/duration.ts';
import { listed } from '../../words/list.ts';
import { roughSize } from '../../words/number.ts';
import { DISTRIBUTIONS } from './facts/distribution.ts';
import { statedTrips } from './facts/links.ts';
import { QUOTA_FLAG, ROUNDING, statedQuotas } from './facts/quota.ts';
import { simulatedRelease, statedReleases } from './facts/release.ts';
import { statedTopologies } from './facts/topology.ts';
import type { MeasuredMember } from './members.ts';
import { inputsOfKind, isInMemberList, type ParsedInput } from './parsed-input.ts';
import { claimsOf, memberOf } from './settings/claims.ts';
import { comparableValue } from './settings/flags.ts';
import { setupsOf } from './settings/setups.ts';
import { RANCHER } from './settings/start.ts';

/** What one source says about one thing. */
interface Statement {
  /** The subject, such as `the release of m1`. Statements with the same subject are compared. */
  readonly about: string;
  readonly text: string;
  readonly source: string;
  /** The bounds of a quantity. Two statements with bounds agree if these overlap; any others agree if their texts are equal. */
  readonly range?: readonly [low: number, high: number];
}

/** Warns of `experimental-` flags on etcd 3.7, which has none. Source: etcd 3.7, server/embed/config.go. */
export function removedFlagsIn(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): readonly string[] {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  return setups.flatMap((setup) => {
    const own = members.filter((member) => (memberOf(setup, members) ?? member) === member);
    const releases = own.flatMap((member) => statedReleases(member, members, setups));
    if (setup.form === 'log' || releases.every(({ full }) => simulatedRelease(full) < '3.7')) return [];
    const removed = [...setup.flags.values()].filter(({ given }) => given.startsWith('experimental-'));
    return removed.map(
      ({ given, source }) =>
        `${source}: etcd 3.7 has no ${given}: it does not start with the flag, and ignores it in a variable or a file. The scenario assumes that you rename it`,
    );
  });
}

/** Warns if a command lacks a file that it reads, while another imported file may be the one. */
export function unclearLayoutWarning(parsedInputs: readonly ParsedInput[]): string | undefined {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  const incomplete = setups.find(({ missing }) => missing.length > 0);
  const unread = setups.find(
    ({ settings, usual }) =>
      (settings.form === 'file' || (settings.form === 'variables' && settings.variables)) &&
      (usual === RANCHER) === (incomplete?.usual === RANCHER),
  );
  if (incomplete === undefined || unread === undefined) return undefined;
  return `${incomplete.source} reads ${listed(incomplete.missing)}, but ${unread.source} may belong to another node, so they were not combined; keep each node's files in a folder of their own`;
}

/** A sentence for each member that is a voter in a member list and a learner by its own account, or the other way round. */
export function disputedLearners(
  all: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): readonly string[] {
  // The lists that logs and flags give do not say who is a learner.
  const lists = inputsOfKind(parsedInputs, 'listed-member').filter(
    ({ name, endpoints }) => name !== undefined && endpoints.length > 0,
  );
  const role = (isLearner: boolean): string => (isLearner ? 'a learner' : 'a voter');
  return all.flatMap(({ id, name, isLearner }) => {
    const listing = lists.find((each) => each.memberId === id && each.isLearner !== isLearner);
    if (listing === undefined) return [];
    return `the member list in ${listing.source} calls ${name} ${role(listing.isLearner)}, but ${name} calls itself ${role(isLearner)}`;
  });
}

/** One warning for each setting about which two sources say different things. */
export function disagreementsIn(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): readonly string[] {
  const found = [...Map.groupBy(statementsIn(members, parsedInputs), ({ about }) => about)].flatMap(([about, all]) => {
    const conflict = all.flatMap((one) => all.filter((each) => !agree(one, each)).map((each) => [one, each]))[0];
    return conflict === undefined
      ? []
      : [{ about, said: conflict.map(({ source, text }) => `${source} has ${text}`).join(', but ') }];
  });
  // Subjects with the same conflict, such as one flag of three members, share a warning.
  return [...Map.groupBy(found, ({ said }) => said)].map(
    ([said, alike]) => `sources disagree about ${listed(alike.map(({ about }) => about))}: ${said}`,
  );
}

function agree(one: Statement, other: Statement): boolean {
  if (one.range === undefined || other.range === undefined) return one.text === other.text;
  return one.range[0] <= other.range[1] && other.range[0] <= one.range[1];
}

function statementsIn(members: readonly MeasuredMember[], parsedInputs: readonly ParsedInput[]): readonly Statement[] {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  // Per member: its release, flags, quota and database size.
  const ofMembers = members.flatMap((member): readonly Statement[] => {
    const own = setups.filter((setup) => (memberOf(setup, members) ?? member) === member);
    const flags = own.flatMap((setup) => [...claimsOf(setup)].filter(([flag]) => flag !== QUOTA_FLAG));
    // `slack` is the relative tolerance in each direction.
    const sizeStatement = (about: string, bytes: number, source: string, slack: number): Statement => ({
      about: `${about} of ${member.name}`,
      text: roughSize(bytes),
      source,
      range: [bytes * (1 - slack), bytes * (1 + slack)],
    });
    const { status, now, scrapes } = member;
    const size = now.value('etcd_mvcc_db_total_size_in_bytes');
    return [
      ...statedReleases(member, members, setups).map(({ full, source }) => ({
        about: `the release of ${member.name}`,
        text: full,
        source,
      })),
      ...flags.flatMap(([flag, { value, source }]) => {
        const text = comparableValue(flag, value);
        return text === undefined ? [] : { about: `${flag} of ${member.name}`, text, source };
      }),
      ...statedQuotas(member, own).map(({ bytes, source }) => sizeStatement('the quota', bytes, source, ROUNDING)),
      // A database grows between two observations, but a large one rarely doubles.
      ...(status === undefined || size === undefined || Math.max(size, status.sizeBytes) < 1e8
        ? []
        : [
            sizeStatement('the database', size, scrapes.at(-1)!.source, 1 / 3),
            sizeStatement('the database', status.sizeBytes, status.source, 1 / 3),
          ]),
    ];
  });

  // For the cluster: RTTs, topology, number of members and Kubernetes distribution.
  const trips = statedTrips(members, parsedInputs).map(({ a, b, us, lowUs, highUs, source }): Statement => {
    return { about: `the RTT between ${a.name} and ${b.name}`, text: durationText(us), source, range: [lowUs, highUs] };
  });
  const topologies = statedTopologies(members, parsedInputs).map(({ topology, source }) => ({
    about: 'the topology',
    text: String(topology.value),
    source,
  }));
  const lists = Map.groupBy(inputsOfKind(parsedInputs, 'listed-member').filter(isInMemberList), ({ source }) => source);
  const counts = [...lists].map(([source, some]) => ({
    about: 'the number of members',
    text: String(new Set(some.map(({ memberId }) => memberId)).size),
    source,
  }));
  const distributions = setups.flatMap(({ usual, source }) => {
    const text = DISTRIBUTIONS.find((each) => each.usual === usual)?.name;
    return text === undefined ? [] : { about: 'the distribution', text, source };
  });
  return [...ofMembers, ...trips, ...topologies, ...counts, ...distributions];
}
