/*
 * Finds out whether the members that the logs list are out of date. Users often import only the beginning of a log, and a cluster
 * that grows one member at a time, as with kubeadm or K3s, has more members by now. The other *sources* (imported files) then
 * have to say who the members are.
 */

import { max, min, subset } from 'd3-array';
import { counted } from '../../../words/number.ts';
import { latestTimeSec } from '../elapsed.ts';
import { idsIn } from '../member-ids.ts';
import { ACTIVE, type Membership, peersWith, removedIdsIn } from '../membership.ts';
import { inputsOfKind, isInMemberList, type ListedMember, type ParsedInput } from '../parsed-input.ts';
import { initialClusters } from '../settings/initial-cluster.ts';
import { configurationsIn, idsOf } from './configurations.ts';

/** A process may run this long before etcd, which may be embedded in it, logs its first line. */
const LAUNCH_SEC = 60;

/** Whether an entry comes from a log, and not from a member list or a failed status. */
const isLogged = (entry: ListedMember): boolean =>
  !isInMemberList(entry) && entry.failure === undefined && entry.memberId !== '';

/** Marks the members that the logs list as `isOutdated`, if another member has joined since the logs end. */
export function withOutdatedEntries(parsedInputs: readonly ParsedInput[]): readonly ParsedInput[] {
  const entries = inputsOfKind(parsedInputs, 'listed-member').filter(isLogged);
  if (entries.length === 0 || !(hasUnloggedMember(parsedInputs) || hasLaterInitialCluster(parsedInputs, entries)))
    return parsedInputs;
  return parsedInputs.map((each) =>
    each.kind === 'listed-member' && isLogged(each) ? { ...each, isOutdated: true } : each,
  );
}

/** Whether a status or a scrape shows a member that no log mentions, and that cannot have been removed before the logs begin. */
function hasUnloggedMember(parsedInputs: readonly ParsedInput[]): boolean {
  const logs = inputsOfKind(parsedInputs, 'member-log');
  const configurations = logs.flatMap(({ events }) => configurationsIn(events));
  const explained = new Set([...logs.flatMap(idsIn), ...configurations.flatMap(idsOf), ...removedIdsIn(parsedInputs)]);
  const firstLineSec = min(logs, ({ timesSec }) => timesSec[0]) ?? Infinity;
  const lastChangeSec = max(configurations, ({ atSec }) => atSec) ?? 0;

  const shown = inputsOfKind(parsedInputs, 'member-status').flatMap(idsIn);
  for (const scrape of inputsOfKind(parsedInputs, 'member-scrape')) {
    if ((latestTimeSec(scrape) ?? Infinity) < lastChangeSec) continue;
    // A process keeps the series of a removed peer, so a peer that is not connected counts only if the process began with the logs or later.
    const isRecentProcess = (scrape.samples.value('process_start_time_seconds') ?? 0) > firstLineSec - LAUNCH_SEC;
    const connected = peersWith([scrape], ACTIVE, 1);
    shown.push(...(isRecentProcess ? idsIn(scrape) : connected));
  }
  return shown.some((id) => !explained.has(id));
}

/**
 * Whether some `--initial-cluster` extends the one in a log, and has more members than the logs list. etcd logs that flag only at
 * a member's first start, so the further members cannot have been removed before.
 */
function hasLaterInitialCluster(parsedInputs: readonly ParsedInput[], entries: readonly ListedMember[]): boolean {
  if (removedIdsIn(parsedInputs).size > 0) return false;
  const all = initialClusters(parsedInputs).map((members) => ({
    source: members[0]!.source,
    names: members.map(({ name }) => name),
  }));
  const logged = all.filter(({ source }) => entries.some((entry) => entry.source === source));
  const count = new Set(entries.map(({ memberId }) => memberId)).size;
  return all.some(({ names }) => names.length > count && logged.some((first) => subset(first.names, names)));
}

/** Warns if the members come from the logs, but another source has more of them than removals and learners explain. */
export function outgrownLogWarning(
  voterCount: number,
  { roles, removedIds }: Membership,
  parsedInputs: readonly ParsedInput[],
): string | undefined {
  const entries = inputsOfKind(parsedInputs, 'listed-member');
  const logged = entries.find((entry) => isLogged(entry) && !entry.isOutdated);
  if (logged === undefined || entries.some(isInMemberList)) return undefined;

  // Beside an even number of voters, a learner has probably been promoted since.
  const learnerCount = voterCount % 2 === 0 ? 0 : [...roles.values()].filter((role) => role === 'learner').length;
  const endpoints = [...inputsOfKind(parsedInputs, 'member-status'), ...entries.filter(({ failure }) => failure)];
  const counts = [
    ...inputsOfKind(parsedInputs, 'member-scrape').map((scrape) => ({
      source: scrape.source,
      count: idsIn(scrape).length,
    })),
    ...[...Map.groupBy(endpoints, ({ source }) => source)].map(([source, own]) => ({
      source,
      count: new Set(own.map((each) => each.memberId || each)).size,
    })),
    ...initialClusters(parsedInputs).map((members) => ({ source: members[0]!.source, count: members.length })),
  ];
  const larger = counts.find(
    ({ source, count }) => source !== logged.source && count > voterCount + learnerCount + removedIds.size,
  );
  if (larger === undefined) return undefined;
  return `sources disagree about the number of members: ${logged.source} has ${counted(voterCount, 'voter')}, but ${larger.source} has ${counted(larger.count, 'member')}; add a current \`etcdctl member list -w json\``;
}
