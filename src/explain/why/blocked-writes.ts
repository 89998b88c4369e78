/*
 * Finds when writes were blocked in a recorded run: by the NOSPACE alarm, or by a leader's loss of quorum.
 *
 * A recording stores requests as a table of columns. Each member's role and log indexes (`stored`, `committed`) are step
 * functions of time, which `valueAt` reads.
 */

import { min } from 'd3-array';
import { disablesMember } from '../../model/faults/index.ts';
import { type FaultSpan, faultSpans } from '../../run/recording/fault-spans.ts';
import { lastIndexUntil, valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';
import { countWord } from '../../words/number.ts';

/** What etcd answers to writes while its alarm NOSPACE is raised. */
export const NO_SPACE = /database space exceeded/;

/** When the first write was refused because the databases were full; undefined if none was. */
export function firstRefusalUs({ requests }: Pick<Recording, 'requests'>): number | undefined {
  const { endedUs, error } = requests.columns;
  const isNoSpace = requests.errors.map((text) => NO_SPACE.test(text));
  return isNoSpace.includes(true) ? min(endedUs.filter((_, row) => isNoSpace[error[row]!])) : undefined;
}

/** The time from which a leader can commit nothing, since too few members answer it. */
interface StuckWrites {
  readonly atUs: number;
  /** `Writes wait: m1 still leads, but two of three members are missing, and a write needs a majority.` */
  readonly text: string;
}

/** The members that count for a majority at this time: no spares that have never run, and no learners. */
export function votersAt({ members, states }: Recording, atUs: number): readonly string[] {
  return members.filter((_, i) => {
    const { atUs: times, values } = states[i]!.role;
    const last = values.subarray(0, lastIndexUntil(times, atUs) + 1).findLast((role) => ROLES[role] !== 'down');
    return last !== undefined && ROLES[last] !== 'learner';
  });
}

/** The voters that a fault had disabled at this time. */
export function disabledVotersAt(recording: Recording, atUs: number): readonly string[] {
  const active = disablingFaults(recording).filter(({ fromUs, toUs }) => fromUs <= atUs && atUs < toUs);
  // A member that shuts down gracefully takes part until its process ends.
  const isDown = (name: string): boolean =>
    ROLES[valueAt(recording.states[recording.members.indexOf(name)]!.role, atUs)] === 'down';
  return votersAt(recording, atUs).filter((name) =>
    active.some(({ member, effect }) => member === name && (effect !== 'down' || isDown(name))),
  );
}

function disablingFaults({ moments }: Recording): readonly FaultSpan[] {
  return faultSpans(moments).filter(({ effect }) => disablesMember(effect));
}

/** Finds leaders that lost their majority and had writes that waited for it. */
export function stuckWritesOf(recording: Recording): readonly StuckWrites[] {
  const { members, states, startUs, endUs } = recording;
  const faults = disablingFaults(recording);
  return faults.flatMap(({ fromUs, member }): readonly StuckWrites[] => {
    // Only a fault that takes the quorum away, and does not disable the leader, counts.
    const missing = disabledVotersAt(recording, fromUs);
    const voters = votersAt(recording, fromUs).length;
    const hadMajority = missing.filter((name) => name !== member).length * 2 < voters;
    const leader = states.findIndex(({ role }) => ROLES[valueAt(role, fromUs)] === 'leader');
    const name = members[leader];
    if (fromUs < startUs || name === undefined || missing.includes(name)) return [];
    if (!hadMajority || missing.length * 2 < voters) return [];
    // Writes are stuck if entries wait, and none of them is committed as long as the members are missing.
    const toUs = Math.min(endUs, ...faults.map((fault) => fault.toUs).filter((us) => us > fromUs));
    const { stored, committed } = states[leader]!;
    const isStuck = valueAt(stored, toUs - 1) > valueAt(committed, toUs - 1);
    if (!isStuck) return [];
    const lost = `${countWord(missing.length)} of ${countWord(voters)} members ${missing.length === 1 ? 'is' : 'are'} missing`;
    return [{ atUs: fromUs, text: `Writes wait: ${name} still leads, but ${lost}, and a write needs a majority.` }];
  });
}
