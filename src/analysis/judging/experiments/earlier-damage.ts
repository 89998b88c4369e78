/*
 * Recognises a run whose damage began before the first step of its plan (plan.ts), such as a plan that repairs a full database. The verdict
 * can say so without any experiment, and also after which step the damage ended.
 *
 * One long episode can hide what the steps add to it. So the run must also show no sign of new trouble after the first step.
 */

import { min, sum } from 'd3-array';
import { requestsIn } from '../../../run/summary/slices.ts';
import { overlapOf, type RunSummary, type Span } from '../../../run/summary/summary.ts';
import { hasOpenOutage } from './benefit.ts';
import { DATING_ERROR_US, type DamageKind, damagesOf, hasBegunBefore, slicesIn } from './damage.ts';
import type { Subset } from './experiment-runner.ts';
import type { Step } from './plan.ts';
import { isSteadilyAbove, latencyWindowsOf, meanLatencyUs } from './step-latency.ts';

/** A share of failed requests that is this many times as high as before the first step is new trouble. */
const MIN_RISE_FACTOR = 1.25;

/** Whether a run has damage, all of which began before the first step, and no sign that a step did more. */
export function isAllDamageEarlier(run: RunSummary, steps: readonly Step[]): boolean {
  const firstStepUs = steps[0]!.atUs;
  const damages = damagesOf(run);
  if (damages.length === 0 || !damages.every((damage) => hasBegunBefore(run, damage, firstStepUs))) return false;

  const hasElection = run.moments.some(({ kind, atUs }) => kind === 'elected' && atUs >= firstStepUs);
  const losesQuorum = run.minorities.some(({ fromUs }) => fromUs >= firstStepUs);
  if (hasElection || losesQuorum) return false;

  // While requests fail or hang, their share is what matters. At other times, it is their latency.
  const grave = damages.filter(({ kind }) => kind !== 'slow');
  const earlierShare = harmedShare(run, { fromUs: min(grave, ({ fromUs }) => fromUs) ?? 0, toUs: firstStepUs });
  const usualUs = meanLatencyUs(run, { fromUs: 0, toUs: firstStepUs });
  const isWorse = (window: Span): boolean =>
    grave.some((damage) => overlapOf(damage, window) > 0)
      ? harmedShare(run, window) > MIN_RISE_FACTOR * earlierShare
      : isSteadilyAbove(run, window, usualUs);
  return !steps.flatMap((step) => latencyWindowsOf(step, steps, run)).some(isWorse);
}

/** The end of a run's worst damage, and the faults of the last step before it. That is observed, and shows no cause. */
export interface DamageEnd {
  readonly kind: DamageKind;
  readonly atUs: number;
  readonly after: Subset;
}

/** @returns undefined unless an outage, or else the failures, ended for good after a step */
export function damageEndOf(run: RunSummary, steps: readonly Step[]): DamageEnd | undefined {
  const damages = damagesOf(run);
  const last = damages.findLast(({ kind }) => kind === 'outage') ?? damages.findLast(({ kind }) => kind === 'failed');
  if (last === undefined || hasOpenOutage(run) || last.settledUs > run.endUs - DATING_ERROR_US) return undefined;
  const step = steps.findLast(({ atUs }) => atUs <= last.settledUs);
  return step && { kind: last.kind, atUs: Math.max(last.toUs, step.atUs), after: step.faults };
}

/** The share of the requests in a window that failed or got no response. */
function harmedShare(run: RunSummary, window: Span): number {
  const slices = slicesIn(run, window);
  return sum(slices, ({ failed, unanswered }) => failed + unanswered) / Math.max(1, sum(slices, requestsIn));
}
