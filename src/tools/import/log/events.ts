/*
 * The merged log lines of all members, indexed by kind, member and time, and two things that follow directly from them: the
 * leader changes, and the periods in which a member knew no leader (*searches*). All lists of lines are sorted by time. A
 * line's `kind`, such as `peer-lost`, names one of the etcd messages in messages.ts.
 */

import { bisector } from 'd3-array';
import type { LogEvent } from '../parsed-input.ts';

/** A log line with its time and its writer. `other` (the peer or leader) and `former` (the previous leader) are names, not ids. */
export interface Logged extends LogEvent {
  readonly atSec: number;
  /** False if it has no timestamp. It is then sorted last. */
  readonly hasTime: boolean;
  /** The member that wrote the line; undefined if that is unknown, or if another program wrote it. */
  readonly member: string | undefined;
}

export interface LeaderChange {
  readonly atSec: number;
  readonly term: number;
  readonly from: string;
  readonly to: string;
  /** Whether the leader handed over. */
  readonly isTransfer: boolean;
  readonly evidence: Logged;
}

/** A time in which a member knew no leader. */
export interface Search {
  readonly member: string;
  readonly fromSec: number;
  /** If no leader was found, the time of the last line that shows the member without one. */
  readonly toSec: number;
  readonly hasEnded: boolean;
  readonly first: Logged;
  /** The line with which it found a leader. */
  readonly found: Logged | undefined;
}

const byTime = bisector(({ atSec }: Logged) => atSec);

/** Selects lines by kind and member. Each selection is cached, so repeated queries do not scan the logs again. */
export class Events {
  readonly all: readonly Logged[];
  private readonly lists = new Map<string, ReadonlyMap<string | undefined, readonly Logged[]>>();

  constructor(all: readonly Logged[]) {
    this.all = all;
  }

  /** The lines of these kinds that a member wrote. */
  by(member: string | undefined, ...kinds: readonly Logged['kind'][]): readonly Logged[] {
    return this.grouped('member', kinds).get(member) ?? [];
  }

  /** The lines of these kinds that name a member as the peer or the leader. */
  about(member: string | undefined, ...kinds: readonly Logged['kind'][]): readonly Logged[] {
    return this.grouped('other', kinds).get(member) ?? [];
  }

  /** All lines of these kinds. */
  of(...kinds: readonly Logged['kind'][]): readonly Logged[] {
    return this.grouped(undefined, kinds).get(undefined) ?? [];
  }

  private grouped(key: 'member' | 'other' | undefined, kinds: readonly Logged['kind'][]) {
    const name = `${key} ${kinds}`;
    if (!this.lists.has(name)) {
      const some = this.all.filter(({ kind }) => kinds.includes(kind));
      this.lists.set(
        name,
        Map.groupBy(some, (event) => key && event[key]),
      );
    }
    return this.lists.get(name)!;
  }
}

/** The first of some lines in a span of time. */
export function firstIn(events: readonly Logged[], fromSec: number, toSec = Infinity): Logged | undefined {
  const found = events[byTime.left(events, fromSec)];
  return found !== undefined && found.atSec <= toSec ? found : undefined;
}

/** The last of some lines up to a time. */
export function lastUpTo(events: readonly Logged[], toSec: number): Logged | undefined {
  return events[byTime.right(events, toSec) - 1];
}

/**
 * Indexes spans by key.
 *
 * @returns a function that finds a span with a given key that overlaps an interval. A span that has not ended lasts forever.
 */
export function overlapFinder<Span extends Pick<Search, 'fromSec' | 'toSec' | 'hasEnded'>>(
  spans: readonly Span[],
  keyOf: (span: Span) => unknown,
) {
  const endOf = ({ toSec, hasEnded }: Span): number => (hasEnded ? toSec : Infinity);
  const byStart = bisector(({ fromSec }: Span) => fromSec);
  const groups = new Map(
    [
      ...Map.groupBy(
        spans.toSorted((a, b) => a.fromSec - b.fromSec),
        keyOf,
      ),
    ].map(([key, own]) => {
      // `latest[i]` is the span that ends last among `own[0..i]`, so one binary search by start finds an overlap.
      let latest = own[0]!;
      return [key, { own, latest: own.map((span) => (latest = endOf(span) > endOf(latest) ? span : latest)) }];
    }),
  );
  return (key: unknown, fromSec: number, toSec = fromSec): Span | undefined => {
    const group = groups.get(key);
    const found = group?.latest[byStart.right(group.own, toSec) - 1];
    return found !== undefined && endOf(found) >= fromSec ? found : undefined;
  };
}

/** Sorts lines by time, and drops the duplicates that overlapping files cause. */
export function inOrder(events: readonly Logged[]): readonly Logged[] {
  const sorted = events.toSorted((a, b) => a.atSec - b.atSec);
  const seen = new Set<string>();
  return sorted.filter(({ atSec, member, message, other, tookSec }, i) => {
    if (atSec !== sorted[i - 1]?.atSec) seen.clear();
    if (seen.size === 0 && atSec !== sorted[i + 1]?.atSec) return true;
    const key = [member, message, other, tookSec].join();
    return !seen.has(key) && seen.add(key);
  });
}

/** Complaints after a start are routine if the member reaches its peer, or finds a leader, within this time. */
export const START_UP_SEC = 60;
/** A member probes its peers every 5 s, and reports the result later. */
const PROBE_SEC = 6;

/**
 * Drops warnings that healthy members log too: while they start and wait for each other, in a leader transfer, and from old
 * probes.
 */
export function withoutRoutine(events: Events): readonly Logged[] {
  const reconnections = Map.groupBy(events.of('peer-back'), ({ member, other }) => `${member} ${other}`);
  return events.all.filter(({ kind, member, other, failure, atSec }) => {
    const startSec = lastUpTo(events.by(member, 'started'), atSec)?.atSec ?? -Infinity;
    const isStartingUntil = (later: readonly Logged[]): boolean =>
      atSec <= (firstIn(later, startSec, startSec + START_UP_SEC)?.atSec ?? -Infinity);
    switch (kind) {
      case 'lookup':
      case 'peer-lost':
      case 'probe-failed': {
        const own = reconnections.get(`${member} ${other}`) ?? [];
        const backSec = lastUpTo(own, atSec)?.atSec ?? -Infinity;
        const isStaleProbe =
          failure !== 'pending' &&
          atSec - backSec < PROBE_SEC &&
          !firstIn(events.about(other, 'peer-lost'), backSec, atSec);
        return !isStartingUntil(own) && !(kind === 'probe-failed' && isStaleProbe);
      }
      case 'leaderless':
      case 'lost-leader':
      case 'symptom':
      case 'slow':
        return (
          !isStartingUntil(events.by(member, 'leader')) &&
          (kind === 'slow' || !firstIn(events.of('transfer'), atSec - 1, atSec + 0.1))
        );
      // As it starts, a member applies the changes of the past again.
      case 'member-removed':
        return atSec - startSec > PROBE_SEC || firstIn(events.by(member, 'serving'), startSec, atSec) !== undefined;
      default:
        return true;
    }
  });
}

/** One leader change per term with a leader. The earliest term counts only if some line shows who led before it. */
export function leadersIn(events: Events): {
  readonly changes: readonly LeaderChange[];
  readonly firstLeader: string | undefined;
} {
  const found = events.of('leader').filter(({ other }) => other !== undefined);
  const terms = [...Map.groupBy(found, ({ term }) => term).values()].sort((a, b) => a[0]!.term - b[0]!.term);
  const firstSec = terms[0]?.[0]?.atSec ?? Infinity;
  const lost = lastUpTo(events.of('lost-leader'), firstSec);
  const earlier =
    terms[0]?.find(({ former }) => former !== undefined)?.former ??
    lost?.other ??
    lastUpTo(events.of('late-heartbeat', 'stepped-down'), firstSec)?.member;
  const transfers = new Set(events.of('transfer').map(({ term }) => term + 1));
  const changes = terms.flatMap(([evidence], i): readonly LeaderChange[] => {
    const { atSec, term, other: to } = evidence!;
    const from = i === 0 ? earlier : terms[i - 1]![0]!.other;
    // A member that was cut off finds the same leader again, in the term in which it lost it.
    if (from === undefined || (i === 0 && lost?.term === term && from === to)) return [];
    return [{ atSec, term, from, to: to!, isTransfer: transfers.has(term), evidence: evidence! }];
  });
  return { changes, firstLeader: earlier ?? terms[0]?.[0]?.other };
}

export function searchesIn(events: Events): readonly Search[] {
  const searches: Search[] = [];
  const open = new Map<string, Search>();
  const ends = ['leader', 'started', 'stopping', 'exited'] as const;
  for (const event of events.of('lost-leader', 'leaderless', 'stepped-down', ...ends)) {
    const { kind, member, atSec } = event;
    if (member === undefined) continue;
    const search = open.get(member);
    if (kind === 'lost-leader' || kind === 'leaderless' || kind === 'stepped-down') {
      // A campaign is logged before the loss of the leader, which says more.
      const first =
        search === undefined || (kind === 'lost-leader' && search.first.kind === 'leaderless') ? event : search.first;
      open.set(member, {
        member,
        fromSec: search?.fromSec ?? atSec,
        toSec: atSec,
        hasEnded: false,
        first,
        found: undefined,
      });
    } else if (search !== undefined) {
      searches.push(
        kind === 'leader' ? { ...search, toSec: atSec, hasEnded: true, found: event } : { ...search, hasEnded: true },
      );
      open.delete(member);
    }
  }
  return [...searches, ...open.values()];
}
