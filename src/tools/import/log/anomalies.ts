/*
 * Finds the *anomalies* that etcd's logs state directly: stalls, downtimes, alarms and errors. An anomaly is one thing that
 * happened over a period, such as "the disk of m1 stalled for 6 s", with the log lines that show it. absences.ts infers further
 * anomalies.
 *
 * In a log line (`Logged`), `member` is the writer, and `other` the peer that it names. `events.of(kind)` selects lines by
 * kind, and `events.by(member, kind)` also by writer.
 */

import { greatest } from 'd3-array';
import { type Events, firstIn, type Logged, overlapFinder } from './events.ts';

/** Something that happened to a member, or to the cluster. words.ts says what each kind means. */
export interface LogAnomaly {
  readonly kind:
    | ('disk-stall' | 'stall' | 'defragmentation' | 'stop' | 'exit' | 'removed' | 'down' | 'cut-off' | 'silent')
    | ('no-space' | 'corrupt' | 'certificate' | 'lookup' | 'mismatch' | 'clock' | 'large-lists')
    | ('join-failed' | 'slow-snapshot' | 'planned-removal')
    | ('late' | 'closed' | 'isolated' | 'link' | 'replaced' | 'client');
  /** Undefined if unknown, or if it concerns all. */
  readonly member: string | undefined;
  /** The other end of a connection, or the next leader. */
  readonly peer?: string | undefined;
  /** Unix times. Unless `isMeasured`, these are the times of the first and the last evidence, and the anomaly may be longer. */
  readonly fromSec: number;
  readonly toSec: number;
  readonly isMeasured: boolean;
  /** False if the logs end before the anomaly does. */
  readonly hasEnded: boolean;
  readonly evidence: readonly Logged[];
}

export interface Timeouts {
  readonly heartbeatSec: number;
  readonly electionSec: number;
}

/** Lines this close together are about the same moment, s. */
export const MOMENT_SEC = 0.5;
/** Members redial every 100 ms, so a connection that stays closed for this long has lost its other end, s. */
export const REDIAL_SEC = 1;

/** An anomaly from the first of some lines to the last. */
export function anomalyOf(
  kind: LogAnomaly['kind'],
  member: string | undefined,
  lines: readonly Logged[],
  hasEnded: boolean,
): LogAnomaly {
  const [first, last] = [lines[0]!, lines.at(-1)!];
  return {
    kind,
    member,
    fromSec: first.atSec,
    toSec: last.atSec,
    isMeasured: false,
    hasEnded,
    evidence: [...new Set([first, last])],
  };
}

/** Stalls whose duration is logged: slow fsyncs, defragmentations and late heartbeats. */
export function stallsIn(events: Events, { heartbeatSec, electionSec }: Timeouts): readonly LogAnomaly[] {
  const measured = (kind: LogAnomaly['kind'], event: Logged, lengthSec: number): LogAnomaly => ({
    ...anomalyOf(kind, event.member, [event], true),
    fromSec: event.atSec - lengthSec,
    isMeasured: true,
  });
  const slower = (kind: Logged['kind'], sec: number) => events.of(kind).filter(({ tookSec = 0 }) => tookSec > sec);
  const ofDisk = [
    ...events.of('slow-fsync').map((event) => measured('disk-stall', event, event.tookSec ?? 0)),
    ...slower('defragmented', MOMENT_SEC).map((event) => measured('defragmentation', event, event.tookSec!)),
  ];
  const during = overlapFinder(ofDisk, ({ member }) => member);
  const late = events.of('late-heartbeat');
  // A leader logs one line for each follower. On average, half an interval had passed since the last heartbeat.
  const stalls = slower('late-heartbeat', 0)
    .filter((event) => firstIn(events.by(event.member, 'late-heartbeat'), event.atSec - heartbeatSec) === event)
    .map((event) => measured('stall', event, event.tookSec! - heartbeatSec / 2))
    .filter(
      ({ member, fromSec, toSec }) => !during(member, Math.max(fromSec, toSec - 2 * REDIAL_SEC), toSec + MOMENT_SEC),
    );
  if (stalls.length > normalDelayCount(late)) return [...ofDisk, ...stalls];
  // With only a few late heartbeats, the brief ones are dropped, and those under the election timeout count as `late`, not as
  // stalls.
  const noticed = stalls.filter(({ fromSec, toSec }) => toSec - fromSec >= Math.min(MOMENT_SEC, electionSec));
  return [
    ...ofDisk,
    ...noticed.map((each): LogAnomaly => (each.toSec - each.fromSec < electionSec ? { ...each, kind: 'late' } : each)),
  ];
}

/** How many brief delays are still normal in the time that these lines span: five, plus one per hour. */
export function normalDelayCount(lines: readonly Logged[]): number {
  return 5 + ((lines.at(-1)?.atSec ?? 0) - (lines[0]?.atSec ?? 0)) / 3600;
}

/** A member that cannot reach its peers logs that at least this often, s. */
const COMPLAINT_SEC = 6;

/**
 * Whether the peer's own log shows it running, although this line says that it refused or closed a connection, as a firewall
 * can.
 */
export function isContradicted(events: Events, { other, atSec, failure }: Logged): boolean {
  const later = firstIn(
    events.by(other, 'leaderless', 'peer-lost', 'probe-failed'),
    atSec + REDIAL_SEC,
    atSec + COMPLAINT_SEC,
  );
  // A process that ends closes its connections before it refuses any.
  const earlier =
    failure === 'refused'
      ? firstIn(events.by(other, 'leaderless'), atSec - 2 * REDIAL_SEC, atSec + REDIAL_SEC)
      : undefined;
  const line = later ?? earlier;
  return (
    line !== undefined &&
    !firstIn(events.by(other, 'started', 'stopping'), atSec - COMPLAINT_SEC, Math.max(atSec, line.atSec))
  );
}

/**
 * How well a line explains a downtime; higher is better. A member's own log outranks its peers' observations. A fatal line
 * outranks a shutdown, which a member that cannot start logs first.
 */
const rankOf = (kind: LogAnomaly['kind'], { isFatal }: Logged): number =>
  ['closed', 'down', 'exit', 'stop', 'fatal', 'removed'].indexOf(isFatal ? 'fatal' : kind);
const SELF_REPORTED: Partial<Record<Logged['kind'], LogAnomaly['kind']>> = {
  exited: 'exit',
  stopping: 'stop',
  removed: 'removed',
};

/**
 * The periods in which a member's process did not run. Their kinds: `stop`, `exit` and `planned-removal` as logged;
 * `removed` if its peers rejected it; `down` if it
 * refused connections, stayed away or started again; `closed` if a closed connection is all that is known.
 *
 * @param endOf the time of the last line in a member's log
 */
export function downtimesIn(events: Events, endOf: (member: string | undefined) => number): readonly LogAnomaly[] {
  const anomalies: LogAnomaly[] = [];
  const ongoing = new Map<string | undefined, LogAnomaly>();
  /** Has a key for each member that was seen running. The value is the first line since then in which a peer misses it. */
  const firstMissedIn = new Map<string | undefined, Logged | undefined>();
  const extendDowntime = (member: string | undefined, kind: LogAnomaly['kind'], event: Logged): void => {
    const known = ongoing.get(member) ?? anomalyOf(kind, member, [event], false);
    const isBetter = rankOf(kind, event) > rankOf(known.kind, known.evidence[0]!);
    // The first line of the highest rank says why, and the last one how long.
    const evidence = [...new Set([isBetter ? event : known.evidence[0]!, event])];
    ongoing.set(member, { ...known, kind: isBetter ? kind : known.kind, toSec: event.atSec, evidence });
  };
  const endDowntime = (member: string | undefined, event: Logged): void => {
    const known = ongoing.get(member);
    if (known === undefined || known.kind === 'removed') return;
    ongoing.delete(member);
    const isMeasured = event.kind === 'started' && known.kind !== 'down' && known.kind !== 'closed';
    if (known.kind === 'closed' && event.kind !== 'started' && event.atSec - known.fromSec < REDIAL_SEC) return;
    const evidence = [...new Set([known.evidence[0]!, event])];
    anomalies.push({
      ...known,
      kind: known.kind === 'closed' ? 'down' : known.kind,
      toSec: event.atSec,
      isMeasured,
      hasEnded: true,
      evidence,
    });
  };

  // Go through the lines in time order. Signs of absence begin or extend a downtime, and signs of life end it.
  for (const event of events.all) {
    const { kind, member, other, failure, atSec } = event;
    const own = SELF_REPORTED[kind];
    if (own !== undefined) extendDowntime(member, own, event);
    else if (kind === 'started') {
      // If the writer is unknown, nothing says that the member that starts is the one that stopped.
      if (member === undefined) continue;
      if (firstMissedIn.has(member) && !ongoing.has(member))
        extendDowntime(member, 'down', firstMissedIn.get(member) ?? event);
      endDowntime(member, event);
    } else if (other === undefined) continue;
    else if (kind === 'member-removed') {
      // A member that was down no longer counts as missing.
      endDowntime(other, event);
      if (events.about(other, kind)[0] === event) anomalies.push(anomalyOf('planned-removal', other, [event], false));
    } else if (kind === 'member-rejected') extendDowntime(other, 'removed', event);
    else if (kind === 'peer-back') {
      // A shutdown takes a while, and connections may open in it.
      if (ongoing.get(other)?.evidence[0]?.member !== other || atSec > ongoing.get(other)!.toSec + 2 * REDIAL_SEC)
        endDowntime(other, event);
    } else if (kind === 'peer-lost' || kind === 'probe-failed' || kind === 'lost-leader') {
      if (firstMissedIn.has(other) && firstMissedIn.get(other) === undefined) firstMissedIn.set(other, event);
      const isGone =
        (failure === 'refused' || failure === 'closed') && (ongoing.has(other) || !isContradicted(events, event));
      if (isGone) extendDowntime(other, failure === 'refused' ? 'down' : 'closed', event);
    } else if (kind === 'leader' && member !== undefined && ongoing.get(member)?.kind === 'down')
      endDowntime(member, event);
    if (kind === 'started' || kind === 'leader' || kind === 'peer-back') firstMissedIn.set(member, undefined);
  }

  // Downtimes that outlast the logs. A closed connection means `down` if the witness logged on without reconnecting.
  const lasting = [...ongoing.values()].map((each): LogAnomaly => {
    const isDown =
      each.kind === 'closed' && each.evidence.some(({ member, atSec }) => endOf(member) - atSec >= REDIAL_SEC);
    return isDown ? { ...each, kind: 'down' } : each;
  });
  return [...anomalies, ...lasting];
}

/** A response of this size keeps a member busy for a noticeable time. */
const LARGE_BYTES = 10e6;
/** A clock offset up to this size, if it is reported only briefly, may be a pause of the process. */
const MAX_PAUSE_SEC = 30;

/**
 * Anomalies that lines state outright and that no simulated fault replays: alarms, TLS and DNS errors, clock drift and the like.
 */
export function noticesIn(events: Events): readonly LogAnomaly[] {
  const anomaliesBy = (
    kind: LogAnomaly['kind'],
    lines: readonly Logged[],
    keyOf: (line: Logged) => string | undefined,
  ) => [...Map.groupBy(lines, keyOf)].map(([key, own]) => anomalyOf(kind, key, own, false));
  const alarms = (['no-space', 'corrupt'] as const).flatMap((kind) =>
    anomaliesBy(kind, events.of(kind), () => undefined).map((alarm) => {
      // The members apply the disarming one after the other.
      const disarmed = firstIn(events.of('disarmed'), Math.max(alarm.fromSec, alarm.toSec - REDIAL_SEC));
      return disarmed === undefined ? alarm : anomalyOf(kind, undefined, [alarm.evidence[0]!, disarmed], true);
    }),
  );
  // A pause in the middle of one probe looks like an offset of its length.
  const clocks = [...Map.groupBy(events.of('clock'), ({ member, other }) => [member, other].sort().join()).values()]
    .map((lines) => ({ ...anomalyOf('clock', lines[0]!.other, lines, false), peer: lines[0]!.member }))
    .filter(
      ({ fromSec, toSec, evidence }) =>
        toSec - fromSec > 2 * COMPLAINT_SEC || (evidence[0]!.tookSec ?? 0) > MAX_PAUSE_SEC,
    );
  const largest = greatest(events.of('slow'), ({ bytes }) => bytes);
  return [
    ...alarms,
    ...(['certificate', 'lookup', 'mismatch'] as const).flatMap((kind) =>
      anomaliesBy(kind, events.of(kind), () => undefined),
    ),
    ...clocks,
    // A joining member asks its peers in turn, so a failure does not count if the member runs afterwards.
    ...anomaliesBy(
      'join-failed',
      events.of('join-failed').filter(({ member, atSec }) => !firstIn(events.by(member, 'leader', 'serving'), atSec)),
      ({ member }) => member,
    ),
    ...anomaliesBy('slow-snapshot', events.of('slow-snapshot').slice(-1), ({ member }) => member),
    ...anomaliesBy('client', events.of('client'), ({ address }) => address),
    ...(largest !== undefined && largest.bytes >= LARGE_BYTES
      ? [anomalyOf('large-lists', largest.member, [largest], true)]
      : []),
  ];
}
