/*
 * Builds one record per member of the real cluster from the imported files and addresses (the *sources*): chooses the member's
 * name, orders its /metrics scrapes, and computes how much its counters increased over what time.
 */

import { basename, dirname } from 'node:path';
import { AddressBook, hostOf } from './address-book.ts';
import { elapsedBetween, uptimeSec } from './elapsed.ts';
import { isOfFormerMember, type Membership, membershipOf } from './membership.ts';
import type { MemberLog, MemberScrape, MemberStatus, ParsedInput } from './parsed-input.ts';
import { rosterOf, stem } from './roster.ts';
import { FSYNC, Samples } from './samples.ts';
import { byTime } from './scrape-order.ts';

/** What is known about one member. */
export interface MeasuredMember {
  readonly name: string;
  /** Its `--name`; undefined if no source has it, or if it is anonymous. */
  readonly etcdName?: string | undefined;
  /** In hexadecimal; undefined if nothing names it. */
  readonly id: string | undefined;
  /** Everything that some source calls it: names, hosts, addresses. */
  readonly knownAs: readonly string[];
  /** Where clients have reached it or may reach it, including addresses that it shares with other members. */
  readonly clientAddresses: readonly string[];
  /** Hosts with their ports that no other member has; empty with --anonymous. */
  readonly addresses: readonly string[];
  /** The latest scrape; without series if there is none. */
  readonly now: Samples;
  /** How much each metric increased during `seconds`. */
  readonly gained: Samples;
  /** Time between its two scrapes, or since its start if there is one scrape; undefined if there is none, or no source has it. */
  readonly seconds: number | undefined;
  /** Whether `gained` counts from the start of the process, because there are not two scrapes without a restart in between. */
  readonly isSinceStart: boolean;
  readonly status: MemberStatus | undefined;
  readonly logs: readonly MemberLog[];
  /** All its different scrapes, the earliest first. Rates come from the first and the last. */
  readonly scrapes: readonly MemberScrape[];
  readonly isLearner: boolean;
}

export interface MemberOptions {
  /** Names members m1, m2, ... instead of what their sources call them. */
  readonly isAnonymous?: boolean;
  /** Time between the two scrapes of each member, from `--for`. */
  readonly betweenSec?: number | undefined;
}

/** The source name of standard input, which must not become the name of a member. */
export const STDIN = 'stdin';

const NO_SAMPLES = Samples.of([]);

/** Groups the inputs by current member. The result is sorted by name. */
export function measuredMembers(
  allInputs: readonly ParsedInput[],
  { isAnonymous = false, betweenSec }: MemberOptions = {},
  membership: Membership = membershipOf(allInputs),
): readonly MeasuredMember[] {
  const parsedInputs = allInputs.filter((each) => !isOfFormerMember(each, membership));
  const book = new AddressBook(parsedInputs);
  const found = [...rosterOf(parsedInputs, membership)].map(([key, { scrapes: ownScrapes, logs, entries, status }]) => {
    const urls = [...entries, ...logs].flatMap(({ endpoints }) => endpoints);
    const endpoints = [ownScrapes[0]?.endpoint, status?.endpoint, ...urls].map(hostOf);
    const clientAddresses = [...new Set(endpoints)].filter((endpoint) => endpoint !== '');
    const peerAddresses = entries.flatMap(({ peerUrls }) => peerUrls.map(hostOf));
    const addresses = ownAddresses(clientAddresses, peerAddresses, book);
    const files = ownScrapes.filter(({ endpoint, source }) => endpoint === undefined && source !== STDIN);
    // Candidate names, the best first. Each position is one kind of name; see `chooseNames`.
    const names = [
      [...logs, ...entries].find(({ name }) => name !== undefined)?.name,
      ownScrapes[0]?.name,
      commonStem(files),
      folderOf(files),
      hostName(addresses[0]),
      logs.find(({ origin }) => origin !== STDIN)?.origin,
    ];
    const scrapes = increaseOf(ownScrapes);
    return {
      ...scrapes,
      id: /^[0-9a-f]+$/.test(key) ? key : undefined,
      names,
      etcdName: isAnonymous ? undefined : names[0],
      knownAs: [...names.filter((name) => name !== undefined), ...addresses],
      clientAddresses,
      addresses,
      status,
      logs,
      // A scrape without an id is not part of the membership, but may still show its role.
      isLearner: membership.roles.get(key) === 'learner' || scrapes.now.value('etcd_server_is_learner') === 1,
    };
  });

  // Names, and the time between scrapes without timestamps, are decided for all members together.
  const names = chooseNames(found.map((member) => member.names));
  const { seconds: elapsed } = elapsedBetween(
    found.filter((each) => !each.isSinceStart),
    betweenSec,
  );
  return found
    .map(({ names: _, seconds, ...member }, i) => ({
      ...member,
      name: names[i]!,
      seconds: seconds ?? (member.isSinceStart ? undefined : elapsed),
    }))
    .sort((a, b) => (naturalSortKey(a.name) < naturalSortKey(b.name) ? -1 : 1))
    .map((member, i) => (isAnonymous ? { ...member, name: `m${i + 1}`, addresses: [] } : member));
}

/** The member that has this scrape, or else a copy of it under another name. */
export function memberWith(scrape: MemberScrape, members: readonly MeasuredMember[]): MeasuredMember | undefined {
  return (
    members.find(({ scrapes }) => scrapes.includes(scrape)) ??
    members.find(({ scrapes }) => scrapes.some(({ samples }) => samples.equals(scrape.samples)))
  );
}

/** If no client address identifies a member, as when all listen on loopback, its peer addresses show where it runs. */
function ownAddresses(ofClients: readonly string[], ofPeers: readonly string[], book: AddressBook): readonly string[] {
  const identifying = ofClients.filter((each) => !book.isAmbiguous(each));
  if (identifying.length > 0 || ofClients.length === 0) return identifying;
  return [...new Set([...ofPeers, ...ofClients.filter((each) => !book.isShared(each))])];
}

type Increase = Pick<MeasuredMember, 'now' | 'gained' | 'isSinceStart' | 'seconds' | 'scrapes'>;

/** The increase from the earliest to the latest of a member's scrapes, which may be given in any order. */
function increaseOf(given: readonly MemberScrape[]): Increase {
  const sorted = [...given].sort(byTime);
  // The same scrape may have been saved under two names.
  const scrapes = sorted.filter(({ samples }, i) => i === 0 || !samples.equals(sorted[i - 1]!.samples));
  const [first, last] = [scrapes[0], scrapes.at(-1)];
  if (first === undefined || last === undefined) {
    return { now: NO_SAMPLES, gained: NO_SAMPLES, isSinceStart: true, seconds: undefined, scrapes };
  }
  const now = last.samples;
  // After a restart, all counters begin again.
  if (first === last || isRestarted(first.samples, now)) {
    return { now, gained: now, isSinceStart: true, seconds: uptimeSec(last), scrapes };
  }
  const seconds = first.atSec !== undefined && last.atSec !== undefined ? last.atSec - first.atSec : undefined;
  return { now, gained: now.since(first.samples), isSinceStart: false, seconds, scrapes };
}

function isRestarted(before: Samples, now: Samples): boolean {
  const [earlierSec, laterSec] = [before, now].map((samples) => samples.value('process_start_time_seconds'));
  // Filtered scrapes lack the start time, but within one process no bucket loses values.
  if (earlierSec === undefined && laterSec === undefined) return !now.since(before).isCumulative(FSYNC);
  // The start time is computed from the kernel's boot time, which can change by a second.
  return Math.abs((laterSec ?? 0) - (earlierSec ?? 0)) > 2;
}

/**
 * Names the members by the first kind of name (--name, pod, file, ...) that all named members have and no two share. Members
 * that are left without a name become m1, m2, ...
 *
 * @param candidates indexed by member, then by kind of name
 */
function chooseNames(candidates: readonly (readonly (string | undefined)[])[]): readonly string[] {
  const named = candidates.filter((each) => each.some((name) => asName(name) !== ''));
  const kinds = Array.from({ length: named[0]?.length ?? 0 }, (_, kind) => kind);
  const namesOf = (kind: number) => named.map((own) => asMemberName(own[kind])).filter((name) => name !== '');
  const uniqueKinds = kinds.filter((each) => new Set(namesOf(each)).size === namesOf(each).length);
  // What a member calls itself counts even if the others' names are unknown.
  const kind =
    uniqueKinds.find((each) => namesOf(each).length === named.length) ?? uniqueKinds.find((each) => each === 0);
  const taken = new Set(kind === undefined ? [] : namesOf(kind));
  const free = candidates.map((_, i) => `m${i + 1}`).filter((name) => !taken.has(name));
  return candidates.map((own) => (kind === undefined ? '' : asMemberName(own[kind])) || free.shift()!);
}

/** What the names of a member's files have in common, such as `m1` of `m1-start.prom.gz` and `m1-end.prom.gz`. */
function commonStem(scrapes: readonly MemberScrape[]): string | undefined {
  if (scrapes.length === 0) return undefined;
  const stems = scrapes.map(({ source }) => stem(source));
  const [first = '', ...others] = stems;
  let length = first.length;
  while (!others.every((other) => other.startsWith(first.slice(0, length)))) length--;
  return first.slice(0, length).replace(/[-_.]+$/, '');
}

function folderOf(scrapes: readonly MemberScrape[]): string | undefined {
  const folders = new Set(scrapes.map(({ source }) => basename(dirname(source))));
  return folders.size === 1 ? [...folders][0] : undefined;
}

/** The first label of a host name. Undefined for an IP address, which makes a worse name than `m1`. */
function hostName(address = ''): string | undefined {
  return /^[a-zA-Z][\w-]*/.exec(address)?.[0];
}

/** `m10` comes after `m9`. */
function naturalSortKey(name: string): string {
  return name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));
}

/** In a scenario, `leader` and `follower` stand for roles, so the member of `leader.log` becomes `m-leader`. */
function asMemberName(text: string | undefined): string {
  const name = asName(text);
  return name === 'leader' || name === 'follower' ? `m-${name}` : name;
}

/** A text as a name that scenarios allow: a letter first, then letters, digits, `-`, `_` and `.`. */
export function asName(text = ''): string {
  const clean = text.replace(/[^\w.-]+/g, '-').slice(0, 63);
  return clean === '' || /^[a-zA-Z]/.test(clean) ? clean : `m-${clean}`.slice(0, 63);
}
