/*
 * Works out the current state of a real cluster (quorum, leader, absent members, alarms) from etcdctl output, scrapes and logs.
 *
 * The `cast` is the members with their logs. An *anomaly* is something that the logs show, such as "m1 was down", and a
 * *search* is a period in which a member knew no leader. *Live evidence* of a leader is a status or a passed health check; it
 * overrides the logs.
 */

import type { ImportedSources } from '../imported.ts';
import type { LogAnomaly } from '../log/anomalies.ts';
import { type Actor, namesWithRole } from '../log/cast.ts';
import { firstIn, type Logged, type Search } from '../log/events.ts';
import { inputsOfKind, isInMemberList, type MemberStatus } from '../parsed-input.ts';
import { countBasis } from '../roster.ts';
import { failedChecks, nameAt } from './failed-checks.ts';
import { inactivePeers } from './inactive-peers.ts';

/** Why a member does not count towards the quorum. */
export type Absence = 'down' | 'cut off' | 'not responding' | 'unhealthy' | 'not started';

/** The cluster at the end of the evidence. A status, a health check and a scrape are taken to be newer than the logs. */
export interface DiagnosedCluster {
  readonly quorum: 'held' | 'lost' | 'unknown';
  readonly leader: string | undefined;
  /** Every member that some status or scrape calls the leader. */
  readonly leaders: readonly string[];
  /** Members that have sent a status, or passed a health check. */
  readonly responding: readonly string[];
  /** Members at which etcdctl failed, but perhaps for a reason on its own side, so that their state is unknown. */
  readonly unreached: readonly string[];
  /** Members that run, and know no leader. */
  readonly leaderless: readonly string[];
  /** The longest ongoing leaderless period in the logs. */
  readonly search: Search | undefined;
  readonly absent: ReadonlyMap<string, Absence>;
  /** Learners and former members do not count towards the quorum, and are never `absent`. */
  readonly learners: readonly string[];
  readonly formerMembers: readonly string[];
  /** The former members whose removal no source shows. */
  readonly assumedRemoved: readonly string[];
  /** The number of voting members. */
  readonly size: number;
  /** If false, `size` counts only the members that the sources name, and nothing follows from it or from `spare`. */
  readonly isSizeKnown: boolean;
  /** How many more members may fail; negative if too many are absent. */
  readonly spare: number;
  /** Whether something shows the state of every member. */
  readonly isComplete: boolean;
  /** An alarm is doubtful if the database was defragmented since: from 3.6 on, the disarming is not logged. */
  readonly alarms: ReadonlyMap<'NOSPACE' | 'CORRUPT', 'active' | 'doubtful'>;
}

const ABSENCES: Partial<Record<LogAnomaly['kind'], Absence>> = {
  stop: 'down',
  exit: 'down',
  down: 'down',
  'cut-off': 'cut off',
  silent: 'not responding',
};

/** Errors of DNS, TLS and authentication, and of a wrong scheme or port. */
const ETCDCTL_SIDE_ERROR =
  /\blookup |x509: |tls: |authentication|permission denied|user name is empty|preface|connection closed/;

const schemeOf = (endpoint: string) => /^\w+:\/\//.exec(endpoint)?.[0];

export function stateOf(sources: ImportedSources): DiagnosedCluster {
  const { cast, parsedInputs, incident, membership } = sources;
  const { anomalies, events, searches } = incident;
  const ongoing = anomalies.filter(({ hasEnded }) => !hasEnded);
  // A log without an id can show that its writer was removed, although the membership cannot tell who that is.
  const rejected = ongoing.flatMap(({ kind, member }) => (kind === 'removed' ? (member ?? []) : []));
  const formerMembers = [...new Set([...namesWithRole(cast, 'former'), ...rejected])];
  const withoutRemoval = cast.filter(({ id = '', name }) => !membership.removedIds.has(id) && !rejected.includes(name));
  const learners = namesWithRole(cast, 'learner');
  const nonVoters = new Set([...learners, ...formerMembers]);
  const voters = cast.filter(({ name, member }) => member !== undefined && !nonVoters.has(name));
  const ofVoters = ongoing.filter(({ member = '' }) => !nonVoters.has(member));
  const checks = inputsOfKind(parsedInputs, 'endpoint-health');
  const healthy = checks.flatMap((check) => (check.failure ? [] : (nameAt(sources, check) ?? check.endpoint)));
  const statuses = statusesOf(sources);
  const responding = [...healthy, ...statuses.map(({ name }) => name)];

  // Absent members: those at which etcdctl failed, unless etcdctl may be at fault, and those that are still away in the logs.
  // If health checks pass and no member that responds leads, the leader runs where etcdctl cannot reach it.
  const missesLeader = healthy.length > 0 && statuses.length > 0 && statuses.every((s) => s.leaderId !== s.memberId);
  const workingSchemes = [...statuses, ...checks.filter(({ failure }) => !failure)].map(({ endpoint }) =>
    schemeOf(endpoint),
  );
  const failures = failedChecks(sources).flatMap(({ name, why, failure, source, endpoint }) => {
    if (name === undefined || nonVoters.has(name)) return [];
    const warnings = events.by(undefined, 'client', 'lookup', 'certificate').filter((line) => line.source === source);
    const words = failure + warnings.map(({ message }) => message);
    const isEtcdctlSide =
      missesLeader || !workingSchemes.includes(schemeOf(endpoint)) || ETCDCTL_SIDE_ERROR.test(words);
    return { name, isEtcdctlSide, why };
  });
  const absent = new Map<string, Absence>(
    failures.flatMap(({ name, why, isEtcdctlSide }) => (isEtcdctlSide ? [] : [[name, why]])),
  );
  for (const { kind, member } of ongoing) {
    const why = ABSENCES[kind];
    if (member && why && !(why === 'cut off' ? healthy : responding).includes(member)) absent.set(member, why);
  }
  for (const name of unstartedIn(sources)) absent.set(name, 'not started');
  for (const name of nonVoters) absent.delete(name);

  // Who is named as the leader, and who has none. The leader id 0 means "no leader".
  const leading = [
    ...statuses.flatMap(({ leaderId }) => (leaderId === '0' ? [] : leaderId || [])),
    ...cast.flatMap(({ name, member }) => (member?.now.value('etcd_server_is_leader') ? (member.id ?? name) : [])),
  ];
  const leaders = [...new Set(leading)].map((id) => cast.find(({ member }) => member?.id === id)?.name ?? id);
  const hasLiveEvidence = (statuses.length > 0 && leaders.length > 0) || healthy.length > 0;
  const ongoingSearches = searches.filter(
    ({ member, hasEnded }) => !hasEnded && !absent.has(member) && !nonVoters.has(member) && !hasLiveEvidence,
  );
  const leaderless = [
    ...new Set([...ongoingSearches.map(({ member }) => member), ...cast.filter(lacksLeader).map(({ name }) => name)]),
  ].filter((name) => !absent.has(name));

  // Count the voters against the majority.
  const isAlone = events.of('alone').length > 0 && sources.membership.listedIn === undefined;
  const isSizeKnown = isAlone || knowsAllMembers(sources);
  const size = isAlone ? 1 : Math.max(voters.length, 1);
  // An absent name that matches no voter may be an absent voter without a log, so it is not counted twice.
  const absentVoters = voters.filter(({ name }) => absent.has(name));
  const absentCount =
    absent.size -
    Math.min(absent.size - absentVoters.length, absentVoters.filter(({ logs }) => logs.length === 0).length);
  const spare = size - absentCount - (Math.floor(size / 2) + 1);
  const lacksMajority = isSizeKnown && spare < 0;

  // Conclude the leader and the quorum. Failures of etcdctl alone never prove that the quorum is lost.
  const logged =
    lacksMajority || leaderless.length + failures.length > 0 ? undefined : loggedLeader(sources, absent, nonVoters);
  const leader = leaders.length > 1 ? undefined : hasLiveEvidence ? leaders[0] : logged;
  const search = ongoingSearches.toSorted((a, b) => b.toSec - b.fromSec - (a.toSec - a.fromSec))[0];
  const areAbsentVotersCertain = absentVoters.every(({ id = '' }) => !sources.membership.assumedIds.has(id));
  const isAbsenceConfirmed =
    leaderless.length > 0 ||
    (areAbsentVotersCertain && ofVoters.some(({ kind, member }) => member && kind in ABSENCES));
  const isLost =
    !hasLiveEvidence &&
    ((lacksMajority && isAbsenceConfirmed) || (isSizeKnown && !search && leaderless.length > size / 2));
  // An inactive peer may be counted already, as an absent name that matches no voter.
  const inactive = inactivePeers(sources, logged).filter((name) => !absent.has(name) && !nonVoters.has(name));
  const inactiveCount = Math.max(0, inactive.length - (absentCount - absentVoters.length));
  // A member names its leader for a while after the quorum is gone. Only a health check proves one.
  const isDoubtful = hasLiveEvidence
    ? healthy.length === 0 && spare - leaderless.length < 0
    : !leader ||
      (isSizeKnown ? inactiveCount > spare : absentCount + inactiveCount > 0) ||
      ofVoters.some(({ kind, member }) => kind === 'closed' || (!member && kind in ABSENCES));
  return {
    quorum: isLost ? 'lost' : isDoubtful || leaders.length > 1 ? 'unknown' : 'held',
    leader,
    leaders,
    responding,
    unreached: [...new Set(failures.map(({ name }) => name))].filter((name) => !absent.has(name)),
    leaderless,
    search,
    absent,
    learners,
    formerMembers,
    assumedRemoved: namesWithRole(withoutRemoval, 'former'),
    size,
    isSizeKnown,
    spare: hasLiveEvidence ? spare - leaderless.length : spare,
    isComplete:
      isSizeKnown && voters.every(({ name, logs }) => logs.length > 0 || responding.includes(name) || absent.has(name)),
    alarms: alarmsOf(sources),
  };
}

/**
 * The last status from each endpoint, learners included. A status from a shared address, such as a Service's, is only a
 * fallback.
 */
export function statusesOf({
  cast,
  parsedInputs,
  addressBook,
}: ImportedSources): readonly (MemberStatus & { readonly name: string })[] {
  const all = inputsOfKind(parsedInputs, 'member-status');
  const direct = all.filter(({ endpoint }) => !addressBook.isShared(endpoint));
  const distinct = all.filter((each) => direct.includes(each) || !direct.some((own) => own.memberId === each.memberId));
  const latest = new Map(distinct.map((each) => [each.endpoint + each.memberId, each]));
  const nameOf = (id: string): string => cast.find(({ member }) => member?.id === id)?.name ?? `the learner ${id}`;
  return [...latest.values()].map((each) => ({ ...each, name: nameOf(each.memberId) }));
}

/** The voters that a member list calls unstarted, unless another source shows them running. */
function unstartedIn({ cast, parsedInputs, incident, membership }: ImportedSources): readonly string[] {
  const entries = inputsOfKind(parsedInputs, 'listed-member').filter(isInMemberList);
  const isUnstarted = ({ id, name, member, logs }: Actor): boolean => {
    if (membership.connectedIds.has(id ?? '')) return false;
    const own = entries.filter(({ memberId }) => memberId === id);
    const hasRun =
      member?.status || member?.scrapes.length || logs.length || incident.events.about(name, 'peer-back').length;
    return !hasRun && own.length > 0 && own.every((entry) => entry.isUnstarted);
  };
  return cast.filter(isUnstarted).map(({ name }) => name);
}

function lacksLeader({ member }: Actor): boolean {
  const { leaderId, errors = [] } = member?.status ?? {};
  return (
    leaderId === '0' ||
    errors.some((error) => error.includes('no leader')) ||
    member?.now.value('etcd_server_has_leader') === 0
  );
}

/** Whether some source lists all members. A log without Raft's configuration does only if it covers a start up to the first election. */
function knowsAllMembers({ members, membership, parsedInputs, incident: { events } }: ImportedSources): boolean {
  if (membership.listedIn !== undefined) return true;
  const logs = new Set(inputsOfKind(parsedInputs, 'member-log').map(({ source }) => source));
  const others = parsedInputs.filter((each) =>
    each.kind === 'listed-member' ? each.name !== undefined || !logs.has(each.source) : each.kind !== 'member-status',
  );
  // One or two endpoints are more often a part of a cluster than all of it.
  const asked = members.filter(({ status, addresses, logs }) => status || (addresses.length > 0 && logs.length === 0));
  const hasStart = ({ member, atSec }: Logged) =>
    member &&
    firstIn(events.by(member, 'member-added'), atSec) &&
    firstIn(events.by(member, 'leader', 'leaderless'), atSec);
  return countBasis(others).basis !== 'assumed' || asked.length > 2 || events.of('started').some(hasStart);
}

/** The leader of the highest term, unless something has happened to it since. */
function loggedLeader(
  { incident }: ImportedSources,
  absent: DiagnosedCluster['absent'],
  nonVoters: ReadonlySet<string>,
): string | undefined {
  const { events, leaderAt, anomalies, span } = incident;
  const leader = leaderAt(Number.POSITIVE_INFINITY);
  const last = events.about(leader, 'leader').at(-1);
  if (leader === undefined || last === undefined || absent.has(leader) || nonVoters.has(leader)) return undefined;
  // A leader that stalled up to the end of the logs may have been replaced without knowing it yet.
  const stalls = anomalies.filter(
    ({ kind, member }) => member === leader && (kind === 'stall' || kind === 'disk-stall'),
  );
  if (stalls.some(({ toSec }) => toSec > Math.max(last.atSec, (span?.toSec ?? 0) - 1))) return undefined;
  const doubts = [...events.by(leader, 'started', 'stopping', 'stepped-down'), ...events.about(leader, 'lost-leader')];
  return doubts.some(({ atSec, member = '' }) => atSec > last.atSec && !absent.has(member) && !nonVoters.has(member))
    ? undefined
    : leader;
}

function alarmsOf(sources: ImportedSources): DiagnosedCluster['alarms'] {
  const { anomalies, events } = sources.incident;
  const statuses = statusesOf(sources);
  const others = sources.parsedInputs.map((each) =>
    each.kind === 'alarm' ? each.name : 'failure' in each && each.failure,
  );
  const errors = [...statuses.flatMap((status) => status.errors), ...others].join();
  const alarms = (['CORRUPT', 'NOSPACE'] as const).flatMap((alarm) => {
    const kind = alarm === 'CORRUPT' ? 'corrupt' : 'no-space';
    if (errors.includes(alarm)) return [[alarm, 'active'] as const];
    const logged = statuses.length > 0 ? undefined : anomalies.find((each) => each.kind === kind && !each.hasEnded);
    const isDoubtful = logged && kind === 'no-space' && firstIn(events.of('defragmented'), logged.toSec - 1);
    return logged ? [[alarm, isDoubtful ? 'doubtful' : 'active'] as const] : [];
  });
  return new Map(alarms);
}
