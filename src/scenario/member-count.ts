/*
 * Decides what a number for `cluster.members` means in a flag, an axis or a named case. The scenario's members stay, and members are
 * added or removed at the end.
 *
 * A number cannot say which disk a new member has, or how far away it is. So it is refused if members have *own settings*, such as a
 * disk, or if the network is described member by member. Stored results of such a number still open, with a warning.
 *
 * Example: `members=5` turns `[a, b, c]` into `[a, b, c, m4, m5]`. It is refused if `network.links` connects a, b and c.
 */

import { Document, isScalar, visit } from 'yaml';
import { listed } from '../words/list.ts';
import { CLUSTER, MAX_MEMBERS } from './cluster.ts';
import { printable } from './error.ts';
import type { Problem } from './issues.ts';
import { formatPath, isMap, type KeyPath, valueAt } from './path.ts';

export const MEMBERS_PATH: KeyPath = ['cluster', 'members'];

/** A member as it is written. A member that is only a name or a number has only `name`. */
export type WrittenMember = Readonly<Record<string, unknown>> & { readonly name: string };

/** A number that was set for `cluster.members`, and the scenario just before. */
export interface CountChange {
  readonly count: number;
  readonly before: unknown;
}

/** The members of a scenario's plain data, which may be invalid. */
export function writtenMembers(data: unknown): readonly WrittenMember[] {
  const written = valueAt(data, MEMBERS_PATH) ?? CLUSTER.members.default;
  if (Array.isArray(written)) return written.map((each) => (isMap(each) ? each : { name: each }) as WrittenMember);
  return isCount(written) ? namesUpTo(written, []).map((name) => ({ name })) : [];
}

export function isCount(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) >= 1 && Number(value) <= MAX_MEMBERS;
}

/** The value to write for a number of members. Spare members do not count. */
export function membersFor({ count, before }: CountChange): unknown {
  const written = valueAt(before, MEMBERS_PATH);
  if (!Array.isArray(written)) return count;
  if (count === founders(before).length) return written;
  if (withOwnSettings(before).length > 0) return count;
  const names = writtenMembers(before).map(({ name }) => name);
  return namesUpTo(count, names).map((name, i) => written[i] ?? name);
}

/** The members that the cluster begins with. */
export function founders(data: unknown): readonly WrittenMember[] {
  return writtenMembers(data).filter(({ spare }) => spare !== true);
}

/** The names of the members that differ from the cluster's settings. */
export function withOwnSettings(data: unknown): readonly string[] {
  const isSetting = (value: unknown): boolean =>
    isMap(value) ? Object.values(value).some(isSetting) : value !== false;
  return writtenMembers(data)
    .filter(({ name, 'etcd-name': etcdName, ...settings }) => isSetting(settings))
    .map(({ name }) => String(name));
}

/** The first `count` names, continued with unused ones such as `m4`. */
function namesUpTo(count: number, names: readonly string[]): readonly string[] {
  const all = names.slice(0, count);
  for (let number = all.length + 1; all.length < count; number++) {
    if (!names.includes(`m${number}`)) all.push(`m${number}`);
  }
  return all;
}

/**
 * The problem if a number of members changes more than that number.
 *
 * @param after the scenario with all its settings, since a named case may also give the new members their links
 * @param isRefused whether it is an error; otherwise a warning
 */
export function countProblem(change: CountChange, after: unknown, isRefused: boolean): Problem | undefined {
  const { count, before } = change;
  const { length } = founders(before);
  const loss = count === length ? undefined : lossOf(change, after);
  if (loss === undefined) return undefined;
  if (!isRefused) {
    const hint = 'write each size as a named case, with its list of members and their links';
    return {
      path: MEMBERS_PATH,
      message: printable(`${count} changes more than the number of members: ${loss}`),
      hint,
      isWarning: true,
      isCorrected: true,
    };
  }
  const copies = count > length ? `, in which new members copy ${founders(before).at(-1)!.name}` : '';
  return {
    path: MEMBERS_PATH,
    message: printable(`expected ${length} or a list of members, found ${count}: ${loss}`),
    advise: () => ({
      hint: printable(`add these named cases to the scenario${copies}; --set size=${count} selects one:`),
      examples: linesOfCases({ [length]: {}, [count]: caseFor(change) }),
    }),
  };
}

/** Maps by host name. New members would have no entry there. */
const BY_HOST: readonly KeyPath[] = [
  ['network', 'hosts'],
  ['network', 'zones', 'of'],
];

/** What would be wrong with the resized cluster, as a clause. */
function lossOf({ count, before }: CountChange, after: unknown): string | undefined {
  const special = withOwnSettings(before);
  if (special.length > 0) return `${listed(special)} would lose ${special.length === 1 ? 'its' : 'their'} own settings`;

  const names = writtenMembers(before).map(({ name }) => name);
  const resized = namesUpTo(count, names);
  const added = resized.slice(names.length);
  const areAllLinked = (members: readonly string[]): boolean =>
    members.every((a, i) => members.slice(i + 1).every((b) => linkOf(after, a, b) ?? linkOf(after, b, a)));
  if (names.length > 1 && areAllLinked(names) && (added.length === 0 || !areAllLinked(resized))) {
    return added.length > 0
      ? `${listed(added)} would be missing from network.links`
      : 'network.links would name removed members';
  }

  for (const path of BY_HOST) {
    // A member without a zone gets one from `spread`.
    if (path.includes('zones') && valueAt(after, ['network', 'zones', 'spread']) !== undefined) continue;
    const hasEntry = (name: string): boolean => valueAt(after, [...path, name]) !== undefined;
    const missing = added.filter((name) => !hasEntry(name));
    if (names.every(hasEntry) && missing.length > 0)
      return `${listed(missing)} would be missing from ${formatPath(path)}`;
  }
  return undefined;
}

function linksOf(data: unknown): readonly Readonly<Record<string, unknown>>[] {
  return [valueAt(data, ['network', 'links'])].flat().filter(isMap);
}

function linkOf(data: unknown, from: string, to: string): object | undefined {
  return linksOf(data).find((link) => link['from'] === from && link['to'] === to);
}

/** The settings of a named case with this number of members. New members copy the last member's settings and links. */
function caseFor({ count, before }: CountChange): Readonly<Record<string, unknown>> {
  const all = writtenMembers(before);
  const old = founders(before);
  const { name: model, 'etcd-name': etcdName, ...settings } = old.at(-1)!;
  const names = all.map(({ name }) => name);
  const added = namesUpTo(all.length + count - old.length, names).slice(all.length);
  const removed = old.slice(count).map(({ name }) => name);
  const members = [
    ...all.filter(({ name }) => !removed.includes(name)),
    ...added.map((name) => ({ name, ...settings })),
  ];
  const ofCase: Record<string, unknown> = {
    'cluster.members': members.map((member) => (Object.keys(member).length === 1 ? member.name : member)),
  };

  // Each link of the model is repeated for its copies. Among themselves, they are as far apart as the model and the first member.
  const withCopies = (host: unknown): readonly unknown[] => (host === model ? [model, ...added] : [host]);
  const links = linksOf(before)
    .filter(({ from, to }) => !removed.some((name) => name === from || name === to))
    .flatMap((link) =>
      withCopies(link['from']).flatMap((from) => withCopies(link['to']).map((to) => ({ ...link, from, to }))),
    );
  const ownLink = linkOf(before, model, old[0]!.name) ?? linkOf(before, old[0]!.name, model);
  for (const from of ownLink === undefined ? [] : withCopies(model)) {
    for (const to of withCopies(model)) if (from !== to) links.push({ ...ownLink, from, to });
  }
  if (linksOf(before).length > 0) ofCase['network.links'] = links;

  for (const path of BY_HOST) {
    const entry = valueAt(before, [...path, model]);
    if (entry !== undefined) for (const name of added) ofCase[formatPath([...path, name])] = entry;
  }
  return ofCase;
}

/** The `sweep` section with these cases, with one line for each member and link unless that is too long. */
function linesOfCases(cases: object): readonly string[] {
  const document = new Document({ sweep: { axes: { size: { cases } } } }, { aliasDuplicateObjects: false });
  visit(document, {
    Map(key, map) {
      map.flow = typeof key === 'number' || map.items.length === 0;
    },
    Seq(_, list) {
      list.flow = list.items.every(isScalar);
    },
  });
  return document.toString({ lineWidth: 96 }).trimEnd().split('\n').map(printable);
}
