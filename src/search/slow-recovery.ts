/*
 * Keeps track of the runs of `etcdsim check` that recover slowly, so that a pass can say so, or so that they can fail.
 *
 * Once the faults have ended, the checker *waits* for several things, such as a leader or a write, and each wait has a *limit*.
 * A run that violates liveness by missing a limit is repeated with longer limits (members/run.ts). A cluster that fails again is
 * *stuck*, and one that recovers in the repetition has a *slow recovery*. A run that needs no repetition has a slow recovery only if
 * one of its waits was far beyond its limit. If the schedule has `failIfSlow`, a slow recovery violates Recovers In Time.
 *
 * Example: a variant campaigns only after 90 s without a leader. The run misses the limit of 30 s, and its repetition passes.
 */

import type { Violation } from '../checking/index.ts';
import { RECOVERS_IN_TIME } from '../checking/properties.ts';
import { clockText } from '../words/duration.ts';
import { countedInDigits } from '../words/number.ts';

/** The limits of a repetition are this many times as long as the first limits. */
export const LONGER_LIMIT_FACTOR = 4;

/**
 * A run that needs no repetition is slow only if a wait took more than this many times its limit. Unchanged etcd 3.5.15 often needs
 * about 35 s after a power cut, against a limit of 30 s, because TCP's keepalive alone takes 30 s to end a dead stream.
 */
export const TOLERATED_FACTOR = 1.5;

/** A wait that has ended in success. */
export interface Wait {
  /** What the checker waited for, in words, such as `a write by every client`. */
  readonly awaited: string;
  readonly waitedUs: number;
  /** The first limit, also if the wait was part of a repetition. */
  readonly limitUs: number;
}

/** A wait, and the time in its run at which it ended. */
export interface TimedWait extends Wait {
  readonly endUs: number;
}

/** The runs of a search that recovered only after the first limit. */
export interface SlowRecoveries {
  readonly runs: number;
  /** The longest wait that exceeded its limit. `run` is its number among the runs of complete members, from 1. */
  readonly longest: Wait & { readonly run: number };
}

/** The longest of the waits that took more than `factor` times their limit; undefined if there is none. */
export function slowestWait(waits: readonly TimedWait[] = [], factor = 1): TimedWait | undefined {
  const late = waits.filter(({ waitedUs, limitUs }) => waitedUs > factor * limitUs);
  return late.sort((a, b) => b.waitedUs - a.waitedUs)[0];
}

/**
 * A slow recovery as a violation. Its time is the end of the slow wait, unless the run had stopped before that.
 *
 * @param missed the violation at which the run with the first limits had stopped, if it needed a repetition
 */
export function slowViolation(wait: TimedWait, missed: Violation | undefined): Violation {
  const { awaited, waitedUs, limitUs, endUs } = wait;
  const text = `the checker had to wait ${clockText(waitedUs)} for ${awaited} (limit: ${clockText(limitUs)})`;
  if (missed === undefined) return { property: RECOVERS_IN_TIME, atUs: endUs, member: '', text };
  return { ...missed, property: RECOVERS_IN_TIME, text: `${text}; at this time, ${missed.text}` };
}

/** The slow recoveries of a search that has only this one. @param run the run's number */
export function oneSlowRecovery({ awaited, waitedUs, limitUs }: Wait, run: number): SlowRecoveries {
  return { runs: 1, longest: { awaited, waitedUs, limitUs, run } };
}

/** Adds up two parts of a search. Of two equally long waits, the earlier one is kept. */
export function addSlowRecoveries(earlier: SlowRecoveries | undefined, later: SlowRecoveries): SlowRecoveries {
  if (earlier === undefined) return later;
  const longest = later.longest.waitedUs > earlier.longest.waitedUs ? later.longest : earlier.longest;
  return { runs: earlier.runs + later.runs, longest };
}

/** The note about the slow recoveries of a search. */
export function slowSearchText({ runs, longest }: SlowRecoveries): string {
  const count = countedInDigits(runs, 'run');
  return `slow recovery: ${count} recovered only after the first limit; ${waitText(longest)}, in run ${longest.run}`;
}

/** The note about a single run with a slow recovery. */
export function slowRunText(wait: Wait): string {
  return `slow recovery: the run recovered only after the first limit; ${waitText(wait)}`;
}

function waitText({ awaited, waitedUs, limitUs }: Wait): string {
  return `the longest wait was ${clockText(waitedUs)} (limit: ${clockText(limitUs)}), for ${awaited}`;
}
