import { basename, dirname } from 'node:path';
import { groupBy } from '../../engine/index.js';
import { addressParts } from '../../words/address.js';
import { elapsedBetween, uptimeSec } from './elapsed.js';
import type { ListedMember, MemberPage, MemberStatus, Reading } from './reading.js';
import { Samples } from './samples.js';

/** What is known about one member. */
export interface MeasuredMember {
  readonly name: string;
  /** In hexadecimal; undefined if nothing names it. */
  readonly id: string | undefined;
  /** Everything that some source calls it: names, hosts, addresses. */
  readonly knownAs: readonly string[];
  /** Hosts with their ports; none of an anonymous member. */
  readonly addresses: readonly string[];
  /** The latest page; without series if there is none. */
  readonly now: Samples;
  /** What its counters gained in `seconds`. */
  readonly gained: Samples;
  /** Time between its two pages, or since its start if there is one page; undefined if there is none, or nothing tells. */
  readonly seconds: number | undefined;
  readonly isSinceStart: boolean;
  readonly status: MemberStatus | undefined;
  /** All its different pages, the earliest first. The first and the last one tell what happened. */
  readonly pages: readonly MemberPage[];
  /** Whether it gets all data, and has no vote. */
  readonly isLearner: boolean;
}

export interface MemberOptions {
  /** Names members m1, m2, ... instead of what their sources call them. */
  readonly isAnonymous?: boolean;
  /** Time between the two pages of each member, if the user told. */
  readonly betweenSec?: number | undefined;
}

/** What a text from there is called, which is no name for a member. */
export const STDIN = 'stdin';

const NOTHING = Samples.of([]);

/** Sorts the readings by member. Members come in the order of their names. */
export function measuredMembers(
  readings: readonly Reading[],
  { isAnonymous = false, betweenSec }: MemberOptions = {},
): readonly MeasuredMember[] {
  const listed = readings.filter((each): each is ListedMember => each.kind === 'listed-member');
  const statuses = readings.filter((each): each is MemberStatus => each.kind === 'member-status');
  const pages = readings.filter((each): each is MemberPage => each.kind === 'member-page');
  const idAt = idsByHost([
    ...listed,
    ...statuses.map(({ memberId, endpoint }) => ({ memberId, endpoints: [endpoint] })),
  ]);
  const keyOf = ({ samples, endpoint, source }: MemberPage): string =>
    samples.label('etcd_server_id', 'server_id') ?? idAt(endpoint) ?? endpoint ?? stem(source);
  const byMember = new Map(groupBy(pages, keyOf));
  const others = [...statuses, ...listed].map(({ memberId }) => memberId);
  for (const id of [...others, ...pages.flatMap(peersIn)]) if (!byMember.has(id)) byMember.set(id, []);

  const found = [...byMember].map(([key, ownPages]) => {
    const status = statuses.findLast(({ memberId }) => memberId === key);
    const entry = listed.find(({ memberId }) => memberId === key);
    const endpoints = [ownPages[0]?.endpoint, status?.endpoint, ...(entry?.endpoints ?? [])].map(hostOf);
    const addresses = [...new Set(endpoints)].filter((endpoint) => endpoint !== '');
    const files = ownPages.filter(({ endpoint, source }) => endpoint === undefined && source !== STDIN);
    const names = [entry?.name, ownPages[0]?.name, stemOfAll(files), folderOf(files), hostName(addresses[0])];
    const pages = progress(ownPages);
    return {
      ...pages,
      id: /^[0-9a-f]+$/.test(key) ? key : undefined,
      names,
      knownAs: [...names.filter((name) => name !== undefined), ...addresses],
      addresses,
      status,
      isLearner: isLearner({ now: pages.now, status, entry }),
    };
  });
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
    .sort((a, b) => (inOrder(a.name) < inOrder(b.name) ? -1 : 1))
    .map((member, i) => (isAnonymous ? { ...member, name: `m${i + 1}`, addresses: [] } : member));
}

/** Metrics have a port of their own, so the host decides, unless several members share it. */
function idsByHost(
  members: readonly Pick<ListedMember, 'memberId' | 'endpoints'>[],
): (endpoint: string | undefined) => string | undefined {
  const ids = members.flatMap(({ memberId, endpoints }) => endpoints.map((each) => ({ memberId, host: hostOf(each) })));
  return (endpoint = '') => {
    const host = hostOf(endpoint);
    const exact = ids.find((each) => each.host === host);
    const alike = new Set(
      ids.filter((each) => withoutPort(each.host) === withoutPort(host)).map(({ memberId }) => memberId),
    );
    return exact?.memberId ?? (alike.size === 1 ? [...alike][0] : undefined);
  };
}

const withoutPort = (host: string): string => host.replace(/:\d+$/, '');

/** What it says itself is newer than a list of the members. */
function isLearner({ now, status, entry }: MemberSources): boolean {
  const shown = now.value('etcd_server_is_learner');
  return shown === undefined ? (status?.isLearner ?? entry?.isLearner ?? false) : shown === 1;
}

interface MemberSources {
  readonly now: Samples;
  readonly status: MemberStatus | undefined;
  readonly entry: ListedMember | undefined;
}

/** The ids of the members that a member talks to. */
function peersIn({ samples }: MemberPage): readonly string[] {
  const peers = [
    ...samples.series('etcd_network_active_peers').map(({ labels }) => labels['Remote']),
    ...samples.series('etcd_network_peer_round_trip_time_seconds_bucket').map(({ labels }) => labels['To']),
  ];
  return [...new Set(peers)].filter((id): id is string => id !== undefined && /^[0-9a-f]{2,}$/.test(id));
}

type Progress = Pick<MeasuredMember, 'now' | 'gained' | 'isSinceStart' | 'seconds' | 'pages'>;

/** The first and the last of a member's pages, in whatever order they were given. */
function progress(given: readonly MemberPage[]): Progress {
  const sorted = [...given].sort(byTime);
  // Somebody may have saved the same page under two names.
  const pages = sorted.filter(({ samples }, i) => i === 0 || !samples.equals(sorted[i - 1]!.samples));
  const [first, last] = [pages[0], pages.at(-1)];
  if (first === undefined || last === undefined) {
    return { now: NOTHING, gained: NOTHING, isSinceStart: true, seconds: undefined, pages };
  }
  const now = last.samples;
  // After a restart, all counters begin anew.
  if (first === last || isRestarted(first.samples, now)) {
    return { now, gained: now, isSinceStart: true, seconds: uptimeSec(last), pages };
  }
  const seconds = first.atSec !== undefined && last.atSec !== undefined ? last.atSec - first.atSec : undefined;
  return { now, gained: now.since(first.samples), isSinceStart: false, seconds, pages };
}

export function isRestarted(before: Samples, now: Samples): boolean {
  const startOf = (samples: Samples) => samples.value('process_start_time_seconds') ?? 0;
  // It is computed from the kernel's idea of when the machine started, which can change by a second.
  return Math.abs(startOf(now) - startOf(before)) > 2;
}

/** What only grows while a process runs. */
const GROWING = [
  'process_cpu_seconds_total',
  'go_memstats_alloc_bytes_total',
  'etcd_disk_wal_fsync_duration_seconds_count',
];

/** Pages without a time are sorted by restarts, and by what the process has done since the last one. */
function byTime(a: MemberPage, b: MemberPage): number {
  if (a.atSec !== undefined && b.atSec !== undefined) return a.atSec - b.atSec;
  const difference = (name: string): number => (a.samples.value(name) ?? 0) - (b.samples.value(name) ?? 0);
  const names = ['process_start_time_seconds', ...GROWING];
  return names.map(difference).find((each) => each !== 0) ?? 0;
}

/** The first kind of name that no two members share. Those without any name get numbers. */
function chooseNames(candidates: readonly (readonly (string | undefined)[])[]): readonly string[] {
  const named = candidates.filter((each) => each.some((name) => asName(name) !== ''));
  const kinds = Array.from({ length: named[0]?.length ?? 0 }, (_, kind) => kind);
  const kind = kinds.find((each) => {
    const names = named.map((own) => asName(own[each]));
    return !names.includes('') && new Set(names).size === names.length;
  });
  const taken = new Set(kind === undefined ? [] : named.map((own) => asName(own[kind])));
  const free = candidates.map((_, i) => `m${i + 1}`).filter((name) => !taken.has(name));
  return candidates.map((own) => (kind !== undefined && named.includes(own) ? asName(own[kind]) : free.shift()!));
}

/** What the names of a member's files have in common, such as `m1` of `m1-start.prom.gz` and `m1-end.prom.gz`. */
function stemOfAll(pages: readonly MemberPage[]): string | undefined {
  if (pages.length === 0) return undefined;
  const stems = pages.map(({ source }) => stem(source));
  const [first = '', ...others] = stems;
  let length = first.length;
  while (!others.every((other) => other.startsWith(first.slice(0, length)))) length--;
  return first.slice(0, length).replace(/[-_.]+$/, '');
}

function folderOf(pages: readonly MemberPage[]): string | undefined {
  const folders = new Set(pages.map(({ source }) => basename(dirname(source))));
  return folders.size === 1 ? [...folders][0] : undefined;
}

function stem(source: string): string {
  return basename(source).replace(/(?:\.(?:gz|txt|prom|metrics|om))+$/i, '');
}

/** `https://10.0.0.1:2379` and `10.0.0.1:2381` are the same host. With several members on one host, the port tells them apart. */
export function hostOf(endpoint = ''): string {
  return addressParts(endpoint)?.place.replace(/\/.*$/, '') ?? '';
}

/** The first part of a host's name; a number says less than `m1` does. */
function hostName(address = ''): string | undefined {
  return /^[a-zA-Z][\w-]*/.exec(address)?.[0];
}

/** `m10` comes after `m9`. */
function inOrder(name: string): string {
  return name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));
}

/** A text as a name that scenarios allow: a letter first, then letters, digits, `-`, `_` and `.`. */
export function asName(text = ''): string {
  const clean = text.replace(/[^\w.-]+/g, '-').slice(0, 63);
  return clean === '' || /^[a-zA-Z]/.test(clean) ? clean : `m-${clean}`.slice(0, 63);
}
