import { faultSpans, isOverAtOnce } from '../../run/recording/fault-spans.ts';
import type { Recording } from '../../run/recording/recording.ts';

/** Seconds since the workload started, as people see them. */
export function secondsAt({ startUs }: Pick<Recording, 'startUs'>, atUs: number): number {
  return (atUs - startUs) / 1e6;
}

export function lengthSec(recording: Pick<Recording, 'startUs' | 'endUs'>): number {
  return secondsAt(recording, recording.endUs);
}

/** A stretch of time in seconds since the workload started. */
export interface Stretch {
  readonly fromSec: number;
  readonly toSec: number;
}

/** The times at which faults lasted. One that is never repaired lasts until the end. */
export function faultStretches(recording: Recording): readonly Stretch[] {
  return faultSpans(recording.moments)
    .filter((span) => !isOverAtOnce(span))
    .map(({ fromUs, toUs }) => ({
      fromSec: secondsAt(recording, fromUs),
      toSec: Math.min(secondsAt(recording, toUs), lengthSec(recording)),
    }));
}
