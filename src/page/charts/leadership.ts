import { valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';
import { type Stretch, secondsAt } from './time.ts';

export interface LedStretch extends Stretch {
  /** Index into `Recording.members`. */
  readonly member: number;
  readonly term: number;
}

const LEADER = ROLES.indexOf('leader');

/**
 * Who led, and when, in chronological order.
 *
 * A leader that was cut off may not know that another one has replaced it. Then the one with the higher term counts.
 */
export function leaderships(recording: Recording): readonly LedStretch[] {
  const { states, startUs, endUs } = recording;
  const all = states.flatMap(({ role, term }, member) =>
    Array.from(role.atUs, (atUs, i) => ({
      member,
      term: valueAt(term, atUs),
      fromUs: Math.max(atUs, startUs),
      toUs: Math.min(role.atUs[i + 1] ?? endUs, endUs),
      leads: role.values[i] === LEADER,
    })),
  );
  const led = all.filter(({ leads, fromUs, toUs }) => leads && toUs > fromUs).sort((a, b) => a.term - b.term);
  return led.flatMap(({ member, term, fromUs, toUs }, i) => {
    const until = Math.min(toUs, led[i + 1]?.fromUs ?? endUs);
    return until > fromUs
      ? [{ member, term, fromSec: secondsAt(recording, fromUs), toSec: secondsAt(recording, until) }]
      : [];
  });
}

/** The times at which no member led. */
export function leaderless(recording: Recording): readonly Stretch[] {
  const gaps: Stretch[] = [];
  let fromSec = 0;
  for (const each of leaderships(recording)) {
    if (each.fromSec > fromSec) gaps.push({ fromSec, toSec: each.fromSec });
    fromSec = Math.max(fromSec, each.toSec);
  }
  const endSec = secondsAt(recording, recording.endUs);
  return endSec > fromSec ? [...gaps, { fromSec, toSec: endSec }] : gaps;
}
