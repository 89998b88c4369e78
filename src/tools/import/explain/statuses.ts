/*
 * Compares the members' `etcdctl endpoint status` and `endpoint health` output. Most results are *signs*: findings that are
 * worth reporting, such as a lagging member, but are not causes. A `doubt` is a hint that the members' data may differ.
 */

import { extent, greatest, max, median } from 'd3-array';
import { listed } from '../../../words/list.ts';
import { countText, percentText, roughSize } from '../../../words/number.ts';
import { disputedLearners } from '../disagreements.ts';
import type { ImportedSources } from '../imported.ts';
import { ADD_SCRAPES_ADVICE, helpFor, secondsText } from '../log/words.ts';
import { inputsOfKind, type MemberStatus } from '../parsed-input.ts';
import { failedChecks, nameAt } from './failed-checks.ts';
import type { Finding } from './finding.ts';
import { type DiagnosedCluster, statusesOf } from './state.ts';

/** Share of the quota from which the database size gets a warning. */
const NEARLY_FULL = 0.8;
/** A backlog of unapplied entries that is worth reporting. From 5,000 on, etcd refuses requests. */
const MANY_UNAPPLIED = 1000;
/** Statuses are fetched one after another, so their indexes differ. A member that is this far behind may need a snapshot. */
const FAR_BEHIND = 5000;
/** A member may apply this many entries while it fills in its status. */
const INDEX_TOLERANCE = 100;
/** The threshold for a slow health check. It is generous, since a check includes connecting. */
const SLOW_CHECK_SEC = 0.25;

const sign = (text: string, more?: Partial<Finding>): Finding => ({ kind: 'sign', isCause: false, text, ...more });

/** Warning signs in `etcdctl endpoint status` and `endpoint health`, beyond the quorum and the alarms. */
export function signsIn(sources: ImportedSources, { alarms, leaders, absent }: DiagnosedCluster): readonly Finding[] {
  const statuses = statusesOf(sources);
  const quotaShare = ({ sizeBytes, quotaBytes = 2 ** 31 }: MemberStatus): number => sizeBytes / quotaBytes;
  // A status without a quota is compared with etcd's default. A database well above that must have a larger quota.
  const nearlyFull = statuses.filter(
    (each) => quotaShare(each) > NEARLY_FULL && (each.quotaBytes || quotaShare(each) < 1.05),
  );
  const fullest = alarms.has('NOSPACE') ? undefined : greatest(nearlyFull, quotaShare);
  const checks = inputsOfKind(sources.parsedInputs, 'endpoint-health').filter(({ failure }) => failure === undefined);
  const slow = checks.filter(({ tookSec }) => tookSec >= SLOW_CHECK_SEC);
  const usualSec = median(checks, ({ tookSec }) => (tookSec < SLOW_CHECK_SEC ? tookSec : undefined));
  const names = listed([...new Set(slow.map((check) => nameAt(sources, check) ?? check.endpoint))]);
  const highestIndex = max(statuses, ({ index }) => index) ?? 0;
  const failedAddresses = failedChecks(sources).flatMap(({ name, endpoint }) => (name === undefined ? endpoint : []));
  return [
    disagreementIn(statuses, leaders),
    ...disconnectedVoters(sources).map(
      (name) => !absent.has(name) && sign(`no scraped member is connected to ${name}.`, { member: name }),
    ),
    ...[...new Set(failedAddresses)].map((endpoint) =>
      sign(`etcdctl failed at ${endpoint}, an address that does not identify a member.`, {
        helps: `Check what serves ${endpoint}, such as a Service or a load balancer. Restart no member on this evidence.`,
      }),
    ),
    ...disputedLearners([...sources.members, ...sources.learners], sources.parsedInputs).map((text) =>
      sign(`${text}.`, {
        helps: "Take both again at once. If they still disagree, compare each member's own member list.",
      }),
    ),
    slow.length > 0 &&
      sign(
        `the health check of ${names} took ${slow.length > 1 ? 'up to ' : ''}${secondsText(max(slow, ({ tookSec }) => tookSec))}${usualSec ? `, and the others' ${secondsText(usualSec)}` : ''}.`,
        { member: names, helps: `Add the log of ${names}. ${ADD_SCRAPES_ADVICE}` },
      ),
    ...statuses.flatMap(({ name, errors, index, applied }) =>
      [
        ...errors.map((error) => !/NOSPACE|CORRUPT|no leader/.test(error) && `reports "${error}"`),
        Math.abs(index - applied) >= MANY_UNAPPLIED &&
          `has ${countText(Math.abs(index - applied))} entries between its index and its applied index`,
        highestIndex - index > Math.min(FAR_BEHIND, INDEX_TOLERANCE + highestIndex / 2) &&
          `is ${countText(highestIndex - index)} entries behind`,
      ].map((text) => text && sign(`${name} ${text}.`, { member: name })),
    ),
    fullest &&
      sign(
        `the database has ${roughSize(fullest.sizeBytes)}, ${percentText(quotaShare(fullest))} of ${fullest.quotaBytes ? 'its' : "etcd's default"} quota.`,
        { helps: 'Once all members are healthy, compact and defragment before the database is full.' },
      ),
  ].flatMap((each) => each || []);
}

/** The voters that have neither a scrape nor a status, and that every scraped member has lost. */
function disconnectedVoters({ cast, members }: ImportedSources): readonly string[] {
  const series = members.flatMap(({ now }) => now.series('etcd_network_active_peers'));
  return cast.flatMap(({ name, id, member }) => {
    const own = series.filter(({ labels }) => labels['Remote'] === id);
    const isLost = own.length > 0 && own.every(({ value }) => value === 0);
    return isLost && member?.now.isEmpty && member.status === undefined ? name : [];
  });
}

/**
 * The first difference between the members, in this order: cluster id, leader, data, term, size. Later ones follow from earlier
 * ones.
 */
function disagreementIn(all: ReturnType<typeof statusesOf>, leaders: DiagnosedCluster['leaders']): Finding | undefined {
  const membersByValue = (textOf: (status: MemberStatus) => string): string =>
    [...Map.groupBy(all, textOf)].map(([text, own]) => `${text} at ${listed(own.map(({ name }) => name))}`).join('; ');
  const helps = "Take all statuses again at once. If they still disagree, compare each member's own member list.";
  const split = { helps, endangersData: true };
  if (new Set(all.flatMap(({ clusterId }) => clusterId ?? [])).size > 1)
    return sign(`these are several clusters: ${membersByValue(({ clusterId = 'unknown' }) => clusterId)}.`, split);
  const terms = membersByValue(({ term, index }) => `term ${term} and index ${countText(index)}`);
  if (leaders.length > 1) return sign(`${listed(leaders)} each count as the leader${terms && `: ${terms}`}.`, split);
  // An entry raises the revision by one at most, so members can be compared at different indexes too.
  const indexOf = ({ applied, index }: MemberStatus): number => applied || index;
  const gaps = all.flatMap((a) =>
    all.map((b) => ({ entries: indexOf(a) - indexOf(b), revisions: a.revision - b.revision })),
  );
  const tolerance = all.every(({ applied }) => applied) ? INDEX_TOLERANCE : FAR_BEHIND;
  const revisions = membersByValue((each) => `revision ${each.revision} with index ${indexOf(each)}`);
  if (gaps.some(({ entries, revisions }) => revisions > tolerance + 2 * Math.max(entries, 0))) {
    const text = `the members' data differ: ${revisions}.`;
    return { kind: 'corrupt', isCause: true, text, helps: helpFor('corrupt'), endangersData: true };
  }
  if (new Set(all.map(({ term }) => term)).size > 1) return sign(`the members' terms differ: ${terms}.`, { helps });
  if (gaps.some(({ entries, revisions }) => entries === 0 && revisions > 0))
    return sign(`the revisions differ slightly, as they may during a write: ${revisions}.`, { kind: 'doubt' });
  // etcdctl's table output has no revisions, so sizes are its only sign of different data.
  const [minBytes = 0, maxBytes = 0] = extent(all, ({ inUseBytes }) => inUseBytes);
  if (maxBytes < 1.2 * minBytes + 1e7) return undefined;
  const sizes = membersByValue(({ inUseBytes }) => roughSize(inUseBytes));
  return sign(`the sizes differ, as they also do after a defragmentation: ${sizes}.`, { kind: 'doubt' });
}
