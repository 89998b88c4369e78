/*
 * Turns the incident in a cluster's logs into the faults of a scenario, so that it can be simulated.
 *
 * An *anomaly* is one thing that the logs show, such as "m1 was down for 20 s". It becomes a fault such as `{ at: 10s, action:
 * crash, target: m1, for: 20s }`, with a comment from `read` or `derived`. The *cast* maps the members' names in the logs to
 * those in the scenario.
 */

import { exactDuration } from '../../../words/duration.ts';
import { type Annotated, derived, read } from '../annotated.ts';
import type { LogAnomaly } from './anomalies.ts';
import type { Cast } from './cast.ts';
import { overlapFinder } from './events.ts';
import type { Incident } from './incident.ts';
import { anomalyText, KINDS, timeText } from './words.ts';

/** An incident as the faults of a scenario. */
export interface Replay {
  readonly faults: readonly Annotated[];
  /** The leader before the first fault; undefined if the logs do not show it. */
  readonly leader: string | undefined;
  /** How long the run has to last. */
  readonly stopAfter: string;
  /** How often the leader changed in the time that is replayed. */
  readonly leaderChanges: number;
  /** How the replay differs from the logs, as sentences. */
  readonly notes: readonly string[];
}

/** When the first fault is injected, s. */
const START_SEC = 10;
/**
 * A cluster has settled after `timeouts` election timeouts, and at least `minSec`. Longer gaps between faults are cut to that.
 */
const QUIET = { timeouts: 6, minSec: 30 } as const;
const MAX_FAULT_SEC = 300;
const MAX_FAULTS = 40;

/** A fault with its period in log time. `fault` builds it once its scenario time `at` is known. */
interface LoggedFault {
  readonly fromSec: number;
  readonly toSec: number;
  readonly fault: (at: string) => Annotated;
}

/** @returns undefined if nothing in the logs can be replayed */
export function replayOf(incident: Incident, cast: Cast, electionSec: number, isAnonymous = false): Replay | undefined {
  const { changes, leaderAt } = incident;
  const scenarioNameOf = (name: string | undefined) => cast.find((each) => each.name === name)?.member?.name;
  const anomalies = incident.anomalies.filter(({ kind, member }) => KINDS[kind].action && scenarioNameOf(member));
  if (anomalies.length === 0) return undefined;
  const longest = anomalies.toSorted((a, b) => b.toSec - b.fromSec - (a.toSec - a.fromSec)).slice(0, MAX_FAULTS);
  const during = overlapFinder(anomalies, ({ member }) => member);
  // A leader transfer is replayed too, unless it is part of an anomaly of the old leader, such as its shutdown.
  const transfers = changes.filter(
    ({ isTransfer, from, to, atSec }) => isTransfer && scenarioNameOf(to) && !during(from, atSec),
  );
  const logged: readonly LoggedFault[] = [
    ...longest.map((anomaly) => {
      const { member, fromSec, toSec, isMeasured } = anomaly;
      // An anomaly of unknown length lasts at least three election timeouts, so that the other members notice it.
      const lengthSec = Math.min(Math.max(toSec - fromSec, isMeasured ? 0 : 3 * electionSec), MAX_FAULT_SEC);
      const fault = (at: string): Annotated => {
        const value = {
          at,
          action: KINDS[anomaly.kind].action,
          target: scenarioNameOf(member),
          ...optionsOf(anomaly, lengthSec),
        };
        // An anonymous scenario uses only its own names, and quotes no log message, since one may hold names and addresses.
        const evidence = anomaly.evidence.map((line) => (isAnonymous ? { ...line, message: '…' } : line));
        const named = { ...anomaly, evidence, member: scenarioNameOf(member), peer: scenarioNameOf(anomaly.peer) };
        const when = anomaly.evidence[0]!.hasTime ? `${timeText(fromSec)}: ` : '';
        return (isMeasured ? read : derived)(value, when + anomalyText(named));
      };
      return { fromSec, toSec: fromSec + lengthSec, fault };
    }),
    ...transfers.slice(0, MAX_FAULTS).map(({ atSec, to }) => ({
      fromSec: atSec,
      toSec: atSec,
      fault: (at: string) =>
        read({ at, action: 'move-leader', target: scenarioNameOf(to) }, `${timeText(atSec)}: the leader hands over`),
    })),
  ].sort((a, b) => a.fromSec - b.fromSec);
  const quietSec = Math.max(QUIET.minSec, QUIET.timeouts * electionSec);
  // Scenario time is log time minus `shiftSec`, which grows with each quiet period that is shortened.
  let [shiftSec, endSec] = [logged[0]!.fromSec - START_SEC, logged[0]!.fromSec];
  const faults = logged.map(({ fromSec, toSec, fault }) => {
    shiftSec += Math.max(0, fromSec - endSec - quietSec);
    endSec = Math.max(endSec, toSec);
    return fault(durationSetting(fromSec - shiftSec));
  });
  const renamed = cast.filter(
    ({ name, member }) => member && member.name !== name && anomalies.some((each) => each.member === name),
  );
  const isShortened = shiftSec > logged[0]!.fromSec - START_SEC;
  return {
    faults,
    leader: scenarioNameOf(leaderAt(logged[0]!.fromSec - 1e-3)),
    stopAfter: `${Math.ceil(endSec - shiftSec + quietSec)}s`,
    leaderChanges: changes.filter(({ atSec }) => atSec >= logged[0]!.fromSec).length,
    notes: [
      ...renamed.map(({ name, member }) => `${member!.name} stands for ${name}.`),
      ...(isShortened ? [`Quiet times are shortened to ${quietSec} s.`] : []),
      ...(anomalies.length > MAX_FAULTS
        ? [`Only the ${MAX_FAULTS} longest of ${anomalies.length} episodes are replayed.`]
        : []),
    ],
  };
}

function optionsOf({ kind }: LogAnomaly, lengthSec: number): Readonly<Record<string, string>> {
  // The fault is shorter than the `extra` delay that it adds, so it slows down only one fsync.
  if (kind === 'disk-stall') return { extra: durationSetting(lengthSec), for: durationSetting(0.9 * lengthSec) };
  return kind === 'defragmentation' ? {} : { for: durationSetting(lengthSec) };
}

/** A duration as a scenario writes it, rounded to 10 ms, and at least that long. */
const durationSetting = (seconds: number): string => exactDuration(Math.max(1, Math.round(seconds * 100)) * 10_000);
