/*
 * Reconstructs what happened to a cluster from the logs of its members.
 *
 * The result has the notable lines (`events`), the leader `changes`, the periods in which a member knew no leader (`searches`),
 * and the *anomalies*: conclusions such as "m1 was down from 10:04 to 10:06", each with the lines that show it.
 */

import { bisector, max, min } from 'd3-array';
import { inputsOfKind, type LogEvent, type ParsedInput } from '../parsed-input.ts';
import { electionsIn, type Scene, silencesIn, withQuietEnd } from './absences.ts';
import { downtimesIn, type LogAnomaly, noticesIn, stallsIn, type Timeouts } from './anomalies.ts';
import type { Cast } from './cast.ts';
import { Events, inOrder, type LeaderChange, type Logged, leadersIn, searchesIn, withoutRoutine } from './events.ts';
import { NO_YEAR } from './lines.ts';
import { withoutPlannedChanges } from './planned-changes.ts';

/** What the logs show. Without logs, its lists are empty. */
export interface Incident extends Pick<Scene, 'events' | 'searches' | 'changes'> {
  /** In chronological order. */
  readonly anomalies: readonly LogAnomaly[];
  /** The times of the first and the last line; undefined if no line has a time. */
  readonly span: { readonly fromSec: number; readonly toSec: number } | undefined;
  /** Who led at a time; undefined if no line says. */
  readonly leaderAt: (atSec: number) => string | undefined;
}

/** Syslog's timestamps have no year, and are parsed into the placeholder `NO_YEAR`. Times from this one on have a real year. */
export const DATED_SEC = Date.UTC(NO_YEAR + 1) / 1000;

const hasYear = (atSec: number): boolean => atSec >= DATED_SEC;

/** Merges the logs of all members (`cast`), and finds the leader changes and the anomalies, such as stalls and outages. */
export function incidentOf(cast: Cast, parsedInputs: readonly ParsedInput[], timeouts: Timeouts): Incident {
  const unattributed = inputsOfKind(parsedInputs, 'log-lines').flatMap(({ events }) => events);
  const times = new Map(
    cast.map(({ name, logs }) => [name, logs.flatMap(({ timesSec }) => timesSec).sort((a, b) => a - b)]),
  );
  const allTimes = [...[...times.values()].flat(), ...unattributed.flatMap(({ atSec }) => atSec ?? [])];
  const toSec = max(allTimes);
  // Times without a year cannot be compared with others.
  const isUsable = (atSec: number | undefined): atSec is number =>
    atSec !== undefined && hasYear(atSec) === hasYear(toSec!);

  // Merge all lines into one timeline, with member names instead of ids.
  const names = new Map(cast.map(({ name, id }) => [id, name]));
  const nameOf = (id: string | undefined): string | undefined => id && (names.get(id) ?? id);
  const loggedBy =
    (member: string | undefined) =>
    (event: LogEvent): Logged => {
      const { atSec, line, other, former } = event;
      const hasTime = isUsable(atSec);
      return {
        hasTime,
        member,
        ...event,
        // Lines without a usable time go last, in the order of their line numbers.
        atSec: hasTime ? atSec : (toSec ?? 0) + line * 1e-6,
        other: nameOf(other),
        former: nameOf(former),
      };
    };
  const attributed = cast.flatMap(({ name, logs }) => logs.flatMap(({ events }) => events.map(loggedBy(name))));
  const merged = new Events(inOrder(attributed.concat(unattributed.map(loggedBy(undefined)))));
  const events = withoutPlannedChanges(new Events(withoutRoutine(merged)));
  const { changes, firstLeader } = leadersIn(events);
  const timesOf = (member: string | undefined): readonly number[] => times.get(member ?? '') ?? [];
  const size = Math.max(3, cast.filter(({ role }) => role === 'voter' || role === 'learner').length);
  const scene: Scene = {
    events,
    searches: searchesIn(events),
    changes,
    timesOf,
    electionSec: timeouts.electionSec,
    size,
  };

  // First the anomalies that the logs state, then those inferred from lost peers and from elections. Each step explains only
  // what is left.
  const stated = [
    ...stallsIn(events, timeouts),
    ...downtimesIn(events, (member) => timesOf(member).at(-1) ?? 0).map((each) => withQuietEnd(each, scene)),
  ];
  const absences = [...stated, ...silencesIn(scene, stated).map((each) => withQuietEnd(each, scene))];
  const anomalies = [...absences, ...electionsIn(scene, absences), ...noticesIn(events)];
  const byTime = bisector(({ atSec }: LeaderChange) => atSec);
  return {
    events,
    searches: scene.searches,
    changes,
    anomalies: anomalies.sort((a, b) => a.fromSec - b.fromSec),
    span: toSec === undefined ? undefined : { fromSec: min(allTimes.filter(isUsable))!, toSec },
    leaderAt: (atSec) => changes[byTime.right(changes, atSec) - 1]?.to ?? firstLeader,
  };
}
