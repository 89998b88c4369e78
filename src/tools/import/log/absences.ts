/*
 * Infers which member was at fault from log lines about unreachable peers and lost leaders. A timeout does not say which end
 * failed, so a member is blamed only if a second line rules out the other end.
 *
 * The results are *anomalies*: periods in which a member was, for example, `silent` (did not respond) or `cut-off` (ran without
 * a network). The kinds `link`, `isolated` and `replaced` leave the blame open. A *search* is a period in which a member knew
 * no leader. In a log line, `member` is the writer (`events.by`), and `other` is the peer or leader that it names
 * (`events.about`).
 */

import { bisectRight, greatest } from 'd3-array';
import { anomalyOf, isContradicted, type LogAnomaly, MOMENT_SEC, REDIAL_SEC } from './anomalies.ts';
import {
  type Events,
  firstIn,
  type LeaderChange,
  type Logged,
  lastUpTo,
  overlapFinder,
  type Search,
} from './events.ts';

/** The merged logs, and what is already known from them. */
export interface Scene {
  readonly events: Events;
  /** Periods in which a member knew no leader. */
  readonly searches: readonly Search[];
  readonly changes: readonly LeaderChange[];
  /** The times of all lines in a member's logs, in order. */
  readonly timesOf: (member: string | undefined) => readonly number[];
  readonly electionSec: number;
  /** The number of members that connect to each other: the voters and the learners. */
  readonly size: number;
}

/** A stream that carries nothing for this long is closed, s. Source: etcd, rafthttp.ConnReadTimeout. */
const READ_TIMEOUT_SEC = 5;
/** While a peer is missed, some line says so at least this often, s. */
const REMINDER_SEC = 35;

/** Marks an anomaly as ended if the peer that complained has long since kept logging without complaining again. */
export function withQuietEnd(anomaly: LogAnomaly, { timesOf }: Scene): LogAnomaly {
  const { member, kind, toSec, evidence } = anomaly;
  const witness = evidence.at(-1)!.member;
  const isOver = witness !== member && kind !== 'removed' && (timesOf(witness).at(-1) ?? 0) - toSec > 2 * REMINDER_SEC;
  return isOver ? { ...anomaly, hasEnded: true } : anomaly;
}

/** Anomalies of members that their peers cannot reach. Lines that a `known` anomaly of either end explains are skipped. */
export function silencesIn(scene: Scene, known: readonly LogAnomaly[]): readonly LogAnomaly[] {
  const { events } = scene;
  const anomalyDuring = overlapFinder(known, ({ member }) => member);
  const isExplained = (member: string | undefined, atSec: number): boolean =>
    member !== undefined && anomalyDuring(member, atSec - REDIAL_SEC, atSec + MOMENT_SEC) !== undefined;
  // A storm is a burst of lines about unreachable peers. It may have longer gaps while some pair (`open`) has not reconnected.
  const storms: Logged[][] = [];
  const open = new Set<string>();
  for (const event of events.of('peer-lost', 'probe-failed', 'peer-back')) {
    const { kind, member, other, failure, atSec } = event;
    if (kind === 'peer-back') open.delete(`${member} ${other}`);
    if (other === undefined || failure === undefined || isExplained(member, atSec) || isExplained(other, atSec))
      continue;
    if (failure === 'closed' || (failure === 'refused' && !isContradicted(events, event))) continue;
    const gapSec = atSec - (storms.at(-1)?.at(-1)?.atSec ?? -Infinity);
    if (gapSec > (open.size === 0 ? READ_TIMEOUT_SEC : REMINDER_SEC)) {
      storms.push([]);
      open.clear();
    }
    storms.at(-1)!.push(event);
    open.add(`${member} ${other}`);
  }
  const searchDuring = overlapFinder(scene.searches, ({ member }) => member);
  return storms.flatMap((storm) => {
    const attributed = storm.filter(({ member }) => member !== undefined);
    return blame(attributed.length > 0 ? attributed : storm, scene, searchDuring);
  });
}

type SearchLookup = ReturnType<typeof overlapFinder<Search>>;

const countDistinct = (lines: readonly Logged[], key: 'member' | 'other'): number =>
  new Set(lines.map((line) => line[key])).size;

/**
 * Decides who is at fault: first a member that several peers miss, then one that misses at least half the cluster, then one end of
 * a single link.
 *
 * @param lines in each, `member` cannot reach `other`
 */
function blame(lines: readonly Logged[], scene: Scene, searchDuring: SearchLookup): readonly LogAnomaly[] {
  if (lines.length === 0) return [];
  const { events, timesOf, size, electionSec } = scene;
  const blameWithout = (member: string | undefined) =>
    blame(
      lines.filter((line) => line.member !== member && line.other !== member),
      scene,
      searchDuring,
    );

  // 1. Several members cannot reach the same peer.
  const [missed, against] = greatest(
    Map.groupBy(lines, ({ other }) => other),
    ([, own]) => countDistinct(own, 'member'),
  )!;
  if (countDistinct(against, 'member') > 1) return [absenceOf(missed!, against, scene), ...blameWithout(missed)];

  // 2. One member cannot reach at least half of the cluster.
  const [member, own] = greatest(
    Map.groupBy(lines, (line) => line.member),
    ([, some]) => countDistinct(some, 'other'),
  )!;
  const [first] = own as [Logged];
  const reconnections = events.by(member, 'peer-back');
  const back = firstIn(reconnections, own.at(-1)!.atSec - REDIAL_SEC / 10);
  const anomaly = (kind: LogAnomaly['kind']) =>
    anomalyOf(kind, member, back === undefined ? own : [first, back], back !== undefined);
  if (countDistinct(own, 'other') >= size / 2) {
    const ofPeers = lines.filter(({ other }) => other === member);
    return [ofPeers.length > 0 ? absenceOf(member!, ofPeers, scene) : anomaly('isolated'), ...blameWithout(member)];
  }

  // 3. A single link failed. Below, `from` is the witness, and `to` the suspect.
  const peer = first.other!;
  const between = lines.filter((line) => [line.member, line.other].every((each) => each === member || each === peer));
  const others = blame(
    lines.filter((line) => !between.includes(line)),
    scene,
    searchDuring,
  );
  const searchOf = (one: string | undefined) =>
    searchDuring(one, first.atSec - READ_TIMEOUT_SEC, own.at(-1)!.atSec + 2 * electionSec);
  const isCutOff = (one: string | undefined): boolean => {
    const { fromSec = 0, toSec = 0 } = searchOf(one) ?? {};
    return toSec - fromSec > 2 * electionSec;
  };
  const isMutual = between.some((line) => line.member === peer);
  const [from, to] = isMutual && isCutOff(member) ? [peer, member!] : [member, peer];
  const seen = between.filter((line) => line.member === from);
  const sinceSec = seen[0]!.atSec;
  const untilSec = Math.min(
    firstIn(events.by(from, 'peer-back'), sinceSec)?.atSec ?? Infinity,
    timesOf(from).at(-1) ?? 0,
  );
  // The witness is not the one cut off if it has a leader meanwhile, or if its probes keep failing for this peer alone.
  const hasLeader = lastUpTo(events.by(from, 'leader'), untilSec) !== undefined && !searchDuring(from, untilSec);
  const probes = seen.filter(({ kind }) => kind === 'probe-failed');
  const isProbed = probes.length > 0 && probes.at(-1)!.atSec - probes[0]!.atSec > 3 * electionSec;
  const lastSec = seen.at(-1)!.atSec;
  const isLasting =
    !isMutual &&
    !searchDuring(from, lastSec - electionSec, lastSec + 2 * electionSec) &&
    untilSec - sinceSec > 3 * electionSec;
  const isClear = !isCutOff(from) && ((hasLeader && isCutOff(to)) || (isLasting && (hasLeader || isProbed)));
  return [isClear ? absenceOf(to, seen, scene) : { ...anomaly('link'), peer }, ...others];
}

/**
 * The anomaly of a member that its peers cannot reach in `lines`. The member's own log decides the kind: `cut-off` if it kept
 * complaining, `stall` if it logged nothing until it was back, and otherwise `silent`.
 */
function absenceOf(member: string, lines: readonly Logged[], { events, timesOf }: Scene): LogAnomaly {
  const [first, last] = [lines[0]!, lines.at(-1)!];
  // From 3.5 on, a silent stream is not closed, so no line says that it works again.
  const back =
    firstIn(events.about(member, 'peer-back'), Math.max(first.atSec, last.atSec - REDIAL_SEC)) ??
    firstIn(events.by(member, 'leader'), Math.max(first.atSec, last.atSec - READ_TIMEOUT_SEC));
  const sinceSec = first.atSec - READ_TIMEOUT_SEC;
  // The member went silent before the first timeout. If it was the leader, its followers noticed sooner.
  const lost = firstIn(events.about(member, 'lost-leader'), sinceSec - READ_TIMEOUT_SEC, first.atSec);
  const anomaly = anomalyOf('silent', member, [lost ?? first, back ?? last], back !== undefined);

  // Only complaints since the member last found a leader count. A member that wakes from a stall complains too, but only
  // briefly.
  const ledSec =
    lastUpTo(events.by(member, 'leader'), Math.min(last.atSec, (back?.atSec ?? Infinity) - 1e-3))?.atSec ?? 0;
  const complaints = events.by(member, 'leaderless', 'stepped-down', 'peer-lost', 'probe-failed');
  const firstComplaint = firstIn(complaints, Math.max(sinceSec, ledSec + 1e-3), back?.atSec);
  const laterComplaint = firstComplaint && firstIn(complaints, firstComplaint.atSec + REDIAL_SEC, back?.atSec);
  if (
    firstComplaint !== undefined &&
    (laterComplaint !== undefined || firstComplaint.atSec < last.atSec - MOMENT_SEC)
  ) {
    return {
      ...anomaly,
      kind: 'cut-off',
      fromSec: Math.min(anomaly.fromSec, firstComplaint.atSec),
      evidence: [firstComplaint, ...anomaly.evidence],
    };
  }
  const times = timesOf(member);
  const index = bisectRight(times, anomaly.fromSec);
  const hasWoken = index > 0 && back !== undefined && Math.abs((times[index] ?? Infinity) - back.atSec) < REDIAL_SEC;
  return hasWoken && back.atSec - first.atSec > MOMENT_SEC ? { ...anomaly, kind: 'stall' } : anomaly;
}

const ABSENT: readonly LogAnomaly['kind'][] = ['stop', 'exit', 'removed', 'down', 'closed', 'cut-off', 'silent'];

/** Why members lost their leader, where no known anomaly says so. */
export function electionsIn(scene: Scene, known: readonly LogAnomaly[]): readonly LogAnomaly[] {
  const { events, searches, changes, electionSec } = scene;
  const anomalyDuring = overlapFinder(known, ({ member }) => member);
  const absenceDuring = overlapFinder(known, ({ kind }) => ABSENT.includes(kind));
  const searchDuring = overlapFinder(searches, ({ member }) => member);
  const anySearchDuring = overlapFinder(searches, () => true);

  // For each unexplained change of leader: what happened to the old leader?
  const ofLeaders = changes.flatMap(({ from, to, atSec, isTransfer, evidence }): readonly LogAnomaly[] => {
    const firstSignSec = Math.min(anySearchDuring(true, atSec)?.fromSec ?? atSec, atSec);
    const [fromSec, toSec] = [firstSignSec - electionSec, atSec + MOMENT_SEC];
    if (
      isTransfer ||
      anomalyDuring(from, fromSec - electionSec, toSec) ||
      firstIn(events.of('deposed'), fromSec, toSec)
    )
      return [];
    const own = searchDuring(from, fromSec, toSec + 2 * electionSec);
    if (own?.first.kind === 'stepped-down') {
      // The others had a quorum without it.
      const isLeftOut = evidence.member !== from && own.toSec - atSec > REDIAL_SEC;
      return isLeftOut ? [toAnomaly('cut-off', own)] : [];
    }
    // A leader that runs steps down within two election timeouts.
    const woke = firstIn(events.by(from, 'leader', 'lost-leader'), firstSignSec);
    const hasSlept =
      woke && (woke.kind === 'leader' ? woke.former : woke.other) === from && woke.atSec - atSec > 1.5 * electionSec;
    if (hasSlept) return [{ ...anomalyOf('stall', from, [evidence, woke], true), fromSec }];
    return [{ ...anomalyOf('replaced', from, [evidence], true), peer: to }];
  });

  // For each unexplained search: the member was `cut-off` if its leader stayed healthy, and otherwise `isolated`. Brief
  // searches and those of an ordinary election give no anomaly.
  const ofLeader = overlapFinder(ofLeaders, ({ member }) => member);
  const elected = changes.map(({ evidence }) => evidence).sort((a, b) => a.atSec - b.atSec);
  const ofSearches = searches.flatMap((search): readonly LogAnomaly[] => {
    const { member, first, found, fromSec, toSec } = search;
    const leader = first.kind === 'lost-leader' ? first.other : undefined;
    const hasAnomaly = (one: string | undefined) =>
      one && (anomalyDuring(one, fromSec - MOMENT_SEC, toSec) ?? ofLeader(one, fromSec, toSec));
    if (hasAnomaly(member) || (hasAnomaly(leader) && found !== undefined)) return [];
    const isLong = toSec - fromSec > 2 * electionSec;
    const hasDeposed =
      firstIn(events.about(member, 'deposed'), fromSec + electionSec, toSec + MOMENT_SEC) !== undefined;
    // A leader that stalls logs that, and one that has no quorum steps down.
    const isLeaderHealthy =
      lastUpTo(events.by(leader, 'started'), fromSec) && !hasAnomaly(leader) && !absenceDuring(true, fromSec, toSec);
    const hasStayed = hasDeposed || (found?.other === leader && found?.term === first.term);
    if (isLong && isLeaderHealthy && hasStayed) return [toAnomaly('cut-off', search)];
    const isElection = first.kind !== 'stepped-down' && firstIn(elected, fromSec - electionSec, toSec) !== undefined;
    const isBrief = found !== undefined && first.kind !== 'stepped-down' && toSec - fromSec < electionSec;
    return isElection || isBrief || hasAnomaly(leader) || absenceDuring(true, fromSec, toSec)
      ? []
      : [toAnomaly('isolated', search)];
  });
  return [...ofLeaders, ...ofSearches];
}

function toAnomaly(kind: LogAnomaly['kind'], { member, first, found, fromSec, toSec, hasEnded }: Search): LogAnomaly {
  return { ...anomalyOf(kind, member, found ? [first, found] : [first], hasEnded), fromSec, toSec };
}
