import type { Findings } from '../imported.js';
import type { Actor } from '../log/cast.js';
import type { Episode } from '../log/episodes.js';
import { firstIn, type Search } from '../log/events.js';
import { type EndpointHealth, readingsOf } from '../reading.js';
import { countBasis, hostOf, withoutPort } from '../roster.js';

/** Why a member does not count towards the quorum. */
export type Absence = 'down' | 'cut off' | 'not responding' | 'unhealthy';

/** The cluster at the end of the evidence. A status, a health check and a scrape are taken to be newer than the logs. */
export interface State {
  readonly quorum: 'held' | 'lost' | 'unknown';
  readonly leader: string | undefined;
  /** Members that run, and know no leader. */
  readonly leaderless: readonly string[];
  /** The longest time for which the logs show one of them so. */
  readonly search: Search | undefined;
  readonly absent: ReadonlyMap<string, Absence>;
  /** The number of voting members. */
  readonly size: number;
  /** Otherwise it is that of the members that are named, and at least three. */
  readonly isSizeKnown: boolean;
  /** How many more members may fail; negative if too many are absent. */
  readonly spare: number;
  /** Whether something shows the state of every member. */
  readonly isComplete: boolean;
  /** An alarm is doubtful if the database was defragmented since: from 3.6 on, the disarming is not logged. */
  readonly alarms: ReadonlyMap<'NOSPACE' | 'CORRUPT', 'active' | 'doubtful'>;
}

const ABSENCES: Partial<Record<Episode['kind'], Absence>> = {
  stop: 'down',
  exit: 'down',
  down: 'down',
  'cut-off': 'cut off',
  silent: 'not responding',
};

export function stateOf(findings: Findings): State {
  const { cast, readings, incident } = findings;
  const { episodes, events, searches } = incident;
  const lasting = episodes.filter(({ hasEnded }) => !hasEnded);
  const removed = new Set(lasting.flatMap(({ kind, member }) => (kind === 'removed' ? (member ?? []) : [])));
  const voters = cast.filter(({ name, member }) => member !== undefined && !removed.has(name));
  const checks = readingsOf(readings, 'endpoint-health');
  // A health check fails while there is an alarm.
  const failures = [
    ...readingsOf(readings, 'listed-member').flatMap(({ endpoints, failure }) =>
      failure ? [[endpoints[0]!, 'not responding'] as const] : [],
    ),
    ...checks.flatMap(({ endpoint, failure }) =>
      failure && !/alarm/i.test(failure) ? [[endpoint, 'unhealthy'] as const] : [],
    ),
  ];
  const healthy = checks
    .filter(({ failure }) => failure === undefined)
    .map(({ endpoint }) => nameAt(findings, endpoint));
  const answered = cast.filter(({ member }) => member?.status !== undefined);
  const responds = (name: string): boolean => healthy.includes(name) || answered.some((each) => each.name === name);
  const logged = lasting.flatMap(({ kind, member }) =>
    member && ABSENCES[kind] ? [[member, ABSENCES[kind]] as const] : [],
  );
  const absent = new Map(
    [...failures.toReversed().map(([endpoint, why]) => [nameAt(findings, endpoint), why] as const), ...logged].filter(
      ([name, why]) => !removed.has(name) && (why === 'cut off' ? !healthy.includes(name) : !responds(name)),
    ),
  );

  const following = answered.filter((each) => !lacksLeader(each));
  const isAsked = following.length > 0 || healthy.length > 0;
  const open = searches.filter(
    ({ member, hasEnded }) => !hasEnded && !absent.has(member) && !removed.has(member) && !isAsked,
  );
  const leaderless = [
    ...new Set([...open.map(({ member }) => member), ...cast.filter(lacksLeader).map(({ name }) => name)]),
  ].filter((name) => !absent.has(name));
  const isAlone = events.of('alone').length > 0;
  const isSizeKnown = isAlone || isListed(findings);
  const size = isAlone ? 1 : Math.max(voters.length, isSizeKnown ? 1 : 3 - removed.size);
  // A name that is tied to no id may stand for a member that has no log.
  const tied = voters.filter(({ name }) => absent.has(name));
  const away = absent.size - Math.min(absent.size - tied.length, tied.filter(({ logs }) => logs.length === 0).length);
  const spare = size - away - (Math.floor(size / 2) + 1);
  const stated = following.map(({ member }) => cast.find((each) => each.member?.id === member!.status!.leaderId)?.name);
  const leader = isAsked
    ? stated.find(Boolean)
    : spare < 0 || leaderless.length > 0
      ? undefined
      : loggedLeader(findings, absent, removed);
  const search = open.toSorted((a, b) => b.toSec - b.fromSec - (a.toSec - a.fromSec))[0];
  // Not conclusive: etcdctl may be misconfigured, and an assumed size may be wrong.
  const isSure = isSizeKnown
    ? logged.length > 0 || leaderless.length > 0
    : leaderless.length > 0 &&
      (search === undefined || search.first.kind === 'stepped-down' || search.toSec - search.fromSec > 2);
  const isLost = (spare < 0 && isSure) || (isSizeKnown && search === undefined && leaderless.length > size / 2);
  const isDoubtful = lasting.some(
    ({ kind, member }) => kind === 'closed' || (member === undefined && kind in ABSENCES),
  );
  return {
    quorum: isAsked || (leader !== undefined && !isDoubtful) ? 'held' : isLost ? 'lost' : 'unknown',
    leader,
    leaderless,
    search,
    absent,
    size,
    isSizeKnown,
    spare: isAsked ? spare - leaderless.length : spare,
    isComplete: isSizeKnown && voters.every(({ name, logs }) => logs.length > 0 || responds(name) || absent.has(name)),
    alarms: alarmsOf(findings, checks),
  };
}

/** The member at an endpoint, or else the endpoint's host. */
export function nameAt({ cast }: Findings, endpoint: string): string {
  const host = hostOf(endpoint);
  return cast.find(({ member }) => member?.addresses.includes(host))?.name ?? withoutPort(host);
}

function lacksLeader({ member }: Actor): boolean {
  const { leaderId, errors = [] } = member?.status ?? {};
  return (
    leaderId === '0' ||
    errors.some((error) => error.includes('no leader')) ||
    member?.now.value('etcd_server_has_leader') === 0
  );
}

/** Whether some source has all members. A log has them only if it has a start up to the first leader. */
function isListed({ readings, incident: { events } }: Findings): boolean {
  const logs = new Set(readingsOf(readings, 'member-log').map(({ source }) => source));
  const others = readings.filter(
    (each) => each.kind !== 'listed-member' || each.name !== undefined || each.failure || !logs.has(each.source),
  );
  const asked = readings.filter(
    (each) => each.kind === 'member-status' || (each.kind === 'listed-member' && each.failure),
  );
  return (
    countBasis(others).basis !== 'assumed' ||
    Math.max(asked.length, logs.size === 0 ? readingsOf(readings, 'endpoint-health').length : 0) > 1 ||
    events
      .of('started')
      .some(
        ({ member, atSec }) =>
          member &&
          firstIn(events.by(member, 'member-added'), atSec) &&
          firstIn(events.by(member, 'leader', 'leaderless'), atSec),
      )
  );
}

/** The leader of the highest term, unless something has happened to it since. */
function loggedLeader(
  { incident }: Findings,
  absent: State['absent'],
  removed: ReadonlySet<string>,
): string | undefined {
  const { events, leaderAt, episodes, span } = incident;
  const leader = leaderAt(Number.POSITIVE_INFINITY);
  const last = events.about(leader, 'leader').at(-1);
  if (leader === undefined || last === undefined || absent.has(leader) || removed.has(leader)) return undefined;
  // It learns of its successor only after a stall.
  if (
    episodes.some(
      ({ kind, member, toSec }) =>
        member === leader &&
        (kind === 'stall' || kind === 'disk-stall') &&
        toSec > Math.max(last.atSec, (span?.toSec ?? 0) - 1),
    )
  )
    return undefined;
  const doubts = [...events.by(leader, 'started', 'stopping', 'stepped-down'), ...events.about(leader, 'lost-leader')];
  return doubts.some(({ atSec, member = '' }) => atSec > last.atSec && !absent.has(member) && !removed.has(member))
    ? undefined
    : leader;
}

function alarmsOf(
  { cast, incident: { episodes, events } }: Findings,
  checks: readonly EndpointHealth[],
): State['alarms'] {
  const statuses = cast.flatMap(({ member }) => member?.status ?? []);
  const errors = [...statuses.flatMap((status) => status.errors), ...checks.map(({ failure }) => failure)].join();
  const alarms = (
    [
      ['NOSPACE', 'no-space'],
      ['CORRUPT', 'corrupt'],
    ] as const
  ).flatMap(([alarm, kind]) => {
    if (errors.includes(alarm)) return [[alarm, 'active'] as const];
    const logged = statuses.length > 0 ? undefined : episodes.find((each) => each.kind === kind && !each.hasEnded);
    const isDoubtful = logged && kind === 'no-space' && firstIn(events.of('defragmented'), logged.toSec - 1);
    return logged ? [[alarm, isDoubtful ? 'doubtful' : 'active'] as const] : [];
  });
  return new Map(alarms);
}
