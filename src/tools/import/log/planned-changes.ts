/*
 * Tells planned membership changes from problems, in the merged log lines of a cluster. In a line, `member` is the writer and `other`
 * the peer that it names.
 *
 * A removal is *planned* if a log shows it being applied, and the removed member does not try to return. Its shutdown and its closed
 * connections are then expected. So are the failed connections to a new member, until that member has started.
 */

import { Events, firstIn, type Logged, lastUpTo, START_UP_SEC } from './events.ts';

/** A removed member has noticed its removal, and has stopped, within this time. */
const LEAVING_SEC = 10;
/** Members apply a change at slightly different times. */
const SKEW_SEC = 1;

/** Drops the lines that planned changes cause. The line of a planned removal is then the last one that shows the member missing. */
export function withoutPlannedChanges(events: Events): Events {
  const removals = plannedRemovals(events);
  const joins = joinsIn(events);
  const isExpected = (line: Logged): boolean => {
    const { kind, member, other, atSec } = line;
    if (kind === 'leader' || removals.get(other) === line) return false;
    const hasLeft = (name: string | undefined): boolean => atSec > (removals.get(name)?.atSec ?? Infinity) - SKEW_SEC;
    if (
      hasLeft(member) ||
      (hasLeft(other) && kind !== 'lost-leader' && kind !== 'leaderless' && kind !== 'late-heartbeat')
    )
      return true;
    return (kind === 'peer-lost' || kind === 'probe-failed') && atSec <= (joins.get(other) ?? -Infinity);
  };
  return removals.size + joins.size === 0 ? events : new Events(events.all.filter((line) => !isExpected(line)));
}

/** The first line that applies each planned removal, by the removed member. */
function plannedRemovals(events: Events): ReadonlyMap<string | undefined, Logged> {
  const removals = new Map<string, Logged>();
  for (const name of new Set(events.of('member-removed').flatMap(({ other }) => other ?? []))) {
    const line = events.about(name, 'member-removed')[0]!;
    const attemptToReturn =
      firstIn(events.by(name, 'started'), line.atSec) ??
      firstIn(events.by(name, 'removed'), line.atSec + LEAVING_SEC) ??
      firstIn(events.about(name, 'member-rejected'), line.atSec + LEAVING_SEC);
    if (attemptToReturn === undefined) removals.set(name, line);
  }
  return removals;
}

/** When each member that was added to a running cluster first connected, if it did so without delay. */
function joinsIn(events: Events): ReadonlyMap<string | undefined, number> {
  const joins = new Map<string, number>();
  for (const { member, other, atSec } of events.of('member-added')) {
    // A member that is starting logs the old members as added too.
    if (other === undefined || lastUpTo(events.by(member, 'started', 'serving'), atSec)?.kind === 'started') continue;
    const [first] = events.about(other, 'peer-lost', 'probe-failed', 'peer-back');
    const connected = firstIn(events.about(other, 'peer-back'), atSec, atSec + START_UP_SEC);
    if (connected !== undefined && first!.atSec > atSec - SKEW_SEC) joins.set(other, connected.atSec);
  }
  return joins;
}
