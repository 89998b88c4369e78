import { greatest, least, median, sum } from 'd3-array';
import { groupBy } from '../../../engine/index.js';
import { listed } from '../../../words/list.js';
import { countText, percentText, roughSize, timesText } from '../../../words/number.js';
import type { Findings } from '../imported.js';
import { type Episode, MOMENT_SEC, REDIAL_SEC, rareCount } from '../log/episodes.js';
import { firstIn, type Logged } from '../log/events.js';
import type { Incident } from '../log/incident.js';
import { DOCS, episodeText, KINDS, secondsText, timeText, UNKNOWN } from '../log/words.js';
import { readingsOf } from '../reading.js';
import { nameAt, type State, stateOf } from './state.js';

/** Something that is wrong. */
export interface Finding {
  /** `sign`: from a status or a health check. */
  readonly kind: Episode['kind'] | 'sign' | 'slow';
  readonly member: string | undefined;
  readonly peer?: string | undefined;
  /** False if it is only a symptom. */
  readonly isCause: boolean;
  /** Sentences. The first letter is small, since it may be a name's. */
  readonly text: string;
  readonly helps: string | undefined;
}

/** What logs, statuses and health checks say about a cluster. */
export interface Diagnosis {
  readonly verdict: 'cause' | 'inconclusive' | 'all-clear';
  readonly state: State;
  /** The most likely cause comes first. */
  readonly findings: readonly Finding[];
  /** Warnings that nothing here accounts for, and lines that were damaged. */
  readonly unread: readonly Logged[];
  /** Log lines that are only symptoms; empty if a finding explains them. */
  readonly symptoms: readonly Logged[];
  /** Whether every member has a log that begins with its start, or a log and a status. */
  readonly isWhole: boolean;
  /** The slowest of a few brief delays, such as healthy clusters have. */
  readonly delay: Logged | undefined;
}

export function diagnose(sources: Findings): Diagnosis {
  const { cast, incident } = sources;
  const { events } = incident;
  const state = stateOf(sources);
  const unread = events.all.filter(({ kind, damage }) => kind === 'unread' || damage !== undefined);
  const troubled = events.of(
    'slow',
    'late-heartbeat',
    'peer-lost',
    'probe-failed',
    'symptom',
    'clock',
    'leaderless',
    'lost-leader',
    'stepped-down',
    'deposed',
  );
  const brief = troubled.filter((line) => isBrief(line, incident));
  const isCalm =
    brief.length === troubled.length && new Set(brief.map(({ atSec }) => Math.floor(atSec))).size <= rareCount(brief);
  const logged = loggedFindings(incident, state);
  const slowest = greatest(events.of('slow'), ({ tookSec = 0 }) => tookSec);
  const findings = [
    ...[...state.alarms.keys()].flatMap((alarm) =>
      logged.some(({ kind }) => kind === ALARMS[alarm].kind) ? [] : ALARMS[alarm],
    ),
    ...logged,
    ...(slowest === undefined || isCalm || logged.length > 0 ? [] : [slowRequests(slowest)]),
    ...signsIn(sources, state),
  ];
  // A quiet log proves nothing, unless it has the start or a status shows that its member is up.
  const isWhole =
    cast.length > 0 &&
    cast.every(
      ({ name, member, logs }) => logs.length > 0 && (member?.status || events.by(name, 'started').length > 0),
    );
  const isWell = state.quorum === 'held' && state.isComplete && state.absent.size + state.leaderless.length === 0;
  const isClear = isWhole && isWell && isCalm && findings.length + unread.length === 0;
  return {
    verdict: findings.some(({ isCause }) => isCause) ? 'cause' : isClear ? 'all-clear' : 'inconclusive',
    state,
    findings,
    isWhole,
    unread,
    symptoms: isCalm || logged.length > 0 ? [] : troubled.filter(({ kind, damage }) => kind !== 'slow' && !damage),
    delay: isCalm
      ? greatest(
          brief.filter(({ tookSec }) => tookSec),
          ({ tookSec }) => tookSec,
        )
      : undefined,
  };
}

/** Whether it is a delay of under half a second, or a connection that was back at once. */
function isBrief({ kind, tookSec = MOMENT_SEC, failure, other, atSec }: Logged, { events }: Incident): boolean {
  if (kind !== 'peer-lost') return tookSec < MOMENT_SEC && kind !== 'clock';
  return (
    failure !== 'silent' &&
    firstIn(events.about(other, 'peer-back'), atSec - REDIAL_SEC, atSec + REDIAL_SEC) !== undefined
  );
}

const withPage = (helps: string, page: string | undefined): string => (page ? `${helps} ${DOCS}${page}` : helps);

const ALARMS: Readonly<Record<'NOSPACE' | 'CORRUPT', Finding>> = {
  NOSPACE: {
    kind: 'no-space',
    member: undefined,
    isCause: true,
    text: 'the database is full (NOSPACE), so etcd refuses writes.',
    helps: undefined,
  },
  CORRUPT: {
    kind: 'corrupt',
    member: undefined,
    isCause: true,
    text: "the members' data differ (CORRUPT), so etcd refuses reads and writes.",
    helps: withPage(KINDS.corrupt.helps(''), KINDS.corrupt.page),
  },
};

/** One finding for each kind of episode and member. */
function loggedFindings({ episodes, leaderAt }: Incident, { absent, alarms }: State): readonly Finding[] {
  const lengthOf = ({ fromSec, toSec }: Episode): number => toSec - fromSec;
  const hasLed = ({ member, fromSec }: Episode): boolean => member !== undefined && member === leaderAt(fromSec);
  const lists = [...groupBy(episodes, ({ kind, member }) => `${kind} ${member}`).values()];
  const byKind = groupBy(
    lists.map(([first]) => first!),
    ({ kind }) => kind,
  );
  const groups = lists.map((group) => {
    const last = group.at(-1)!;
    const { kind, member, peer } = last;
    const { isOpen = false, fits, helps, page, action } = KINDS[kind];
    const alike = [...new Set(byKind.get(kind)!.map((each) => each.member ?? UNKNOWN))];
    const isActive = alarms.get(kind === 'corrupt' ? 'CORRUPT' : 'NOSPACE') === 'active';
    const isAlarm = kind === 'no-space' || kind === 'corrupt';
    const isLasting = isAlarm ? isActive : !last.hasEnded && (absent.has(member ?? '') || kind === 'removed');
    const shown = isLasting ? last : greatest(group, lengthOf)!;
    const led = action === undefined || kind === 'replaced' ? 0 : group.filter(hasLed).length;
    const role = led === 0 ? '' : `, ${led === group.length ? '' : `${timesText(led)} `}while it was the leader`;
    const when = shown.evidence[0]!.hasTime
      ? `${group.length > 1 && !isLasting ? 'the longest ' : ''}${lengthOf(shown) < MOMENT_SEC ? 'at' : 'from'} ${timeText(shown.fromSec)}`
      : 'time unknown';
    const end = !isLasting || isAlarm || kind === 'removed' ? '' : ' No line shows that it is back.';
    const over = kind === 'no-space' && last.hasEnded ? ` The alarm was disarmed at ${timeText(last.toSec)}.` : '';
    const text = `${episodeText(shown, group.length > 1 ? ` ${timesText(group.length)}` : '')}, ${when}${role}.${end}${over}${fits ? ` ${fits}` : ''}`;
    // What lasts comes first, and what is over or may have been planned last. Between them, what is measured, and what cost a leader.
    const isMinor = kind === 'clock' || (!isLasting && (kind === 'stop' || isAlarm));
    const rank = isOpen
      ? 0
      : isMinor
        ? 1
        : isLasting
          ? isAlarm
            ? 6
            : ['exit', 'stop', 'removed'].includes(kind)
              ? 5
              : 4
          : shown.isMeasured || !action
            ? 3
            : 2;
    const advice = kind === 'no-space' && isActive ? undefined : withPage(helps(listed(alike)), page);
    const finding: Finding = { kind, member, peer, isCause: !isOpen, text, helps: advice };
    return { finding, rank, weight: sum(group, (each) => lengthOf(each) * (hasLed(each) ? 10 : 1)) };
  });
  return groups.sort((a, b) => b.rank - a.rank || b.weight - a.weight).map(({ finding }) => finding);
}

const SCRAPES =
  'Add two scrapes of every member, a minute apart: they tell a slow disk from a busy CPU and a slow network.';

function slowRequests({ member, tookSec }: Logged): Finding {
  const text = `requests were slow${tookSec ? `, for up to ${secondsText(tookSec)}` : ''} at ${member ?? UNKNOWN}.`;
  return { kind: 'slow', member, isCause: false, text, helps: SCRAPES };
}

/** Share of the quota from which the database size gets a warning. */
const NEARLY_FULL = 0.8;
const DEFAULT_QUOTA_BYTES = 2 ** 31;
/** From 5,000 on, etcd refuses requests. */
const MANY_UNAPPLIED = 1000;
/** A health check includes the connection, so it is slow only from here on, s. */
const SLOW_CHECK_SEC = 0.25;

/** What statuses and health checks show besides the state. */
function signsIn(sources: Findings, { alarms }: State): readonly Finding[] {
  const sign = (member: string, text: string, helps?: string): Finding => ({
    kind: 'sign',
    member,
    isCause: false,
    text,
    helps,
  });
  const statuses = sources.cast.flatMap(({ name, member }) => (member?.status ? [{ name, ...member.status }] : []));
  const quotaOf = ({ quotaBytes = DEFAULT_QUOTA_BYTES }: (typeof statuses)[number]): number => quotaBytes;
  // One that is larger than the default quota has another.
  const crowded = statuses.filter(
    (each) =>
      !alarms.has('NOSPACE') && each.sizeBytes > NEARLY_FULL * quotaOf(each) && each.sizeBytes < 1.05 * quotaOf(each),
  );
  const fullest = greatest(crowded, ({ sizeBytes }) => sizeBytes);
  const checks = readingsOf(sources.readings, 'endpoint-health').filter(({ failure }) => failure === undefined);
  const slow = checks.filter(({ tookSec }) => tookSec >= SLOW_CHECK_SEC);
  const usualSec = median(
    checks.filter((each) => !slow.includes(each)),
    ({ tookSec }) => tookSec,
  );
  const names = listed([...new Set(slow.map(({ endpoint }) => nameAt(sources, endpoint)))]);
  const [fastSec, slowSec] = [
    least(slow, ({ tookSec }) => tookSec)?.tookSec,
    greatest(slow, ({ tookSec }) => tookSec)?.tookSec,
  ];
  return [
    ...(slow.length === 0
      ? []
      : [
          sign(
            names,
            `the health check of ${names} took ${fastSec === slowSec ? '' : 'up to '}${secondsText(slowSec)}${usualSec ? `, and the others' ${secondsText(usualSec)}` : ''}.`,
            `Add the log of ${names}. ${SCRAPES}`,
          ),
        ]),
    ...statuses.flatMap(({ name, errors, unapplied }) => [
      ...errors
        .filter((error) => !/NOSPACE|CORRUPT|no leader/.test(error))
        .map((error) => sign(name, `${name} reports "${error}".`)),
      ...(unapplied < MANY_UNAPPLIED
        ? []
        : [sign(name, `${name} has ${countText(unapplied)} entries that it has not applied, so its clients wait.`)]),
    ]),
    ...(fullest === undefined
      ? []
      : [
          sign(
            fullest.name,
            `the database has ${roughSize(fullest.sizeBytes)}, ${percentText(fullest.sizeBytes / quotaOf(fullest))} of ${fullest.quotaBytes ? 'its' : "etcd's default"} quota.`,
            withPage(
              'Once all members are healthy, compact and defragment before the database is full.',
              KINDS['no-space'].page,
            ),
          ),
        ]),
  ];
}
