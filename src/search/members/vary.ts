/*
 * Varies a *schedule*, the settings and steps of one run of `etcdsim check`, from the *moment* at which a member was in a rare
 * state.
 *
 * A run is deterministic, so the variation does the same as its original up to the moment. There it adds a fault, a *volley*
 * (one request of every kind), or both. It then continues with the steps of a newly drawn schedule, so that it explores as much
 * as a fresh run does, but from a state that fresh runs seldom reach.
 *
 * Example: at 1,240 ms, m2 has just become leader and has an unapplied compaction. One variation sends m2 a request of each kind at
 * 1,240 ms. Another slows m2's disk from then on, and cuts it off at 1,241 ms.
 */

import type { Stream } from '../../engine/index.ts';
import type { Example } from '../steering/rarity.ts';
import type { Moment } from '../steering/situations.ts';
import { drawVolley } from './random-calls.ts';
import { adaptSteps, drawFault, drawSchedule, type ScheduleConstraints } from './random-schedule.ts';
import { MAX_MS, type Schedule, type ScheduleStep, type Target } from './schedule.ts';

interface Variation {
  readonly draws: Stream;
  readonly original: Schedule;
  readonly moment: Moment;
  /** The election timeout. */
  readonly timeoutMs: number;
  readonly constraints: ScheduleConstraints;
}

export function varySchedule(
  draws: Stream,
  { run: original, moment }: Example<Schedule>,
  constraints: ScheduleConstraints,
): Schedule {
  const { settings } = original;
  const timeoutMs = settings.tickMs * settings.electionTicks;
  const variation = { draws, original, moment, timeoutMs, constraints };

  // A step that waits for an event stays, since that event may come before the moment.
  const steps = original.steps.filter(({ after, atMs }) => after !== undefined || atMs <= moment.atMs);

  const disrupts = draws.chance(0.5);
  if (draws.chance(0.4)) steps.push(...conditionAt(variation));
  if (disrupts) steps.push(...disruptionAt(variation));
  if (!disrupts || draws.chance(0.5)) steps.push(...volleyAt(variation));
  steps.push(...sequel(variation));

  const runMs = Math.min(moment.atMs + draws.pickFrom([3, 4]) * timeoutMs, MAX_MS);
  const inTime = steps.filter(({ atMs }) => atMs < runMs);
  return { ...original, runMs, steps: adaptSteps(inTime, settings, runMs) };
}

/** A slow disk or network from the moment on, so that the rare state lasts. */
function conditionAt({ draws, moment, constraints }: Variation): ScheduleStep[] {
  const fault = drawFault(draws, 'condition', constraints);
  if (fault === undefined) return [];
  const target = draws.pickFrom<Target>([`m${moment.member}`, `m${moment.member}`, 'all']);
  return [{ kind: 'fault', ...fault, atMs: moment.atMs, target, forMs: 0 }];
}

/** A fault right after the moment, at the member itself or at one that it depends on. */
function disruptionAt({ draws, moment, timeoutMs, constraints }: Variation): ScheduleStep[] {
  const fault = drawFault(draws, 'disruption', constraints);
  if (fault === undefined) return [];
  const target = draws.pickFrom<Target>([`m${moment.member}`, `m${moment.member}`, 'leader', 'leader', 'follower']);
  const atMs = moment.atMs + draws.pickFrom([0, 1, 1, 1 + draws.below(20)]);
  return [{ kind: 'fault', ...fault, atMs, target, forMs: draws.pickFrom([0, 0, 50, timeoutMs, 3 * timeoutMs]) }];
}

/** Requests to the member itself, or to the leader. Some come a little later, when a client may have had a response. */
function volleyAt({ draws, original, moment }: Variation): ScheduleStep[] {
  const via = draws.chance(0.75) ? (`m${moment.member}` as const) : 'leader';
  return drawVolley(draws, original.settings, { atMs: moment.atMs + draws.pickFrom([0, 0, 0, 2, 12]), via });
}

/** The steps of a newly drawn schedule for the same cluster, delayed until after the moment. */
function sequel({ draws, original, moment, constraints }: Variation): ScheduleStep[] {
  const { steps } = drawSchedule(draws, { ...constraints, settings: original.settings });
  // Drop the steps that wait for an event, since events are counted from the start of the run. Also drop permanent faults and
  // new learners, since a run has only a few of them, and the original may already have those.
  const movable = steps.filter((step) => {
    if (step.after !== undefined) return false;
    return step.kind === 'client' || !(step.lasting || step.action === 'add-learner');
  });
  return movable.map((step) => ({ ...step, atMs: step.atMs + moment.atMs + 1 }));
}
