/*
 * Finds the current voters and learners in the members' logs. Raft logs its *configuration* whenever that changes, with decimal ids:
 * "a1 switched to configuration voters=(161 178 195) learners=(212)".
 *
 * The latest such line may be out of date, because a member that starts goes through the configurations of the past again.
 * A configuration is *settled* if it is the last one of a process, and the log shows that this replay was over.
 */

import { bisectLeft, greatest, pairs } from 'd3-array';
import type { LogEvent, MemberLog } from '../parsed-input.ts';

export interface LoggedConfiguration extends Pick<LogEvent, 'source'> {
  readonly atSec: number;
  /** Hexadecimal ids. */
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

/** A replay logs its configurations in quick succession, so one that lasts this long is taken to be the last. */
const SETTLED_SEC = 2;
/** A change that comes this long after the first line of a process is taken to be new. */
const REPLAY_SEC = 60;

export const idsOf = ({ voters, learners }: LoggedConfiguration): readonly string[] => [...voters, ...learners];

export function configurationsIn(events: readonly LogEvent[]): readonly LoggedConfiguration[] {
  const lines = events.filter(({ kind, damage }) => kind === 'configured' && damage !== 'cut');
  return lines.map(({ message, source, atSec = 0 }) => {
    const ids = (pattern: RegExp) =>
      (pattern.exec(message)?.[1]?.match(/\d+/g) ?? []).map((id) => BigInt(id).toString(16));
    return { source, atSec, voters: ids(/voters=\((.*?)\)/), learners: ids(/learners=\((.*?)\)/) };
  });
}

/** The configurations that were in force for a while and then changed, unlike those that a starting member only replays. */
export function supersededIn(log: MemberLog): readonly LoggedConfiguration[] {
  return processesIn(log).flatMap(({ events }) =>
    pairs(configurationsIn(events)).flatMap(([earlier, next]) =>
      next.atSec - earlier.atSec >= SETTLED_SEC ? earlier : [],
    ),
  );
}

/** The events of one process of a member, and the times of its first and last line. */
interface ProcessLog {
  readonly events: readonly LogEvent[];
  readonly fromSec: number;
  readonly toSec: number;
}

function processesIn({ events, timesSec }: MemberLog): readonly ProcessLog[] {
  const groups: LogEvent[][] = [[]];
  for (const event of events) {
    // If several members' lines are mixed without prefixes, a member's log lacks `started`.
    if (event.kind === 'started' || event.kind === 'restarting') groups.push([]);
    groups.at(-1)!.push(event);
  }
  return groups.map((own, i) => ({
    events: own,
    fromSec: (i === 0 ? timesSec[0] : own[0]!.atSec) ?? 0,
    toSec: timesSec[bisectLeft(timesSec, groups[i + 1]?.[0]?.atSec ?? Infinity) - 1] ?? 0,
  }));
}

/** The settled configurations of a log, the earliest first. */
export function settledIn(log: MemberLog): readonly LoggedConfiguration[] {
  return processesIn(log).flatMap(({ events, fromSec, toSec }) => {
    const last = configurationsIn(events).at(-1);
    if (last === undefined) return [];
    // A member serves clients only after it has applied the whole log.
    const hasServed = events.some(({ kind }) => kind === 'serving');
    return hasServed || toSec - last.atSec >= SETTLED_SEC || last.atSec - fromSec > REPLAY_SEC ? last : [];
  });
}

/**
 * The latest settled configuration that is not known to be out of date, as that of a member which restarts without its peers may be.
 *
 * @param removedIds the members that some source shows to be removed
 */
export function currentConfiguration(
  logs: readonly MemberLog[],
  removedIds: ReadonlySet<string>,
): LoggedConfiguration | undefined {
  const keyOf = ({ voters, learners }: LoggedConfiguration): string => `${voters} ${learners}`;
  const leftBehind = new Set<string>();
  for (const { events } of logs.flatMap(processesIn)) {
    const keys = configurationsIn(events).map(keyOf);
    for (const key of keys) if (key !== keys.at(-1)) leftBehind.add(key);
  }
  const settled = logs.flatMap(settledIn);
  const withoutRemoved = settled.filter((each) => !idsOf(each).some((id) => removedIds.has(id)));
  const upToDate = withoutRemoved.filter((each) => !leftBehind.has(keyOf(each)));
  return greatest([upToDate, withoutRemoved].find(({ length }) => length > 0) ?? settled, ({ atSec }) => atSec);
}
