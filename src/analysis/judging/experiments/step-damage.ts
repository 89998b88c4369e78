/*
 * Divides the damage of a run among the steps of its plan (plan.ts). steps.ts then tests whether each share is more than chance.
 *
 * A *shorter plan* has only the first steps. A step's *gain* is what its plan has more than the plan that ends with the step before.
 * Only damage that the original run has is divided: a member's power loss may fail requests until the end of a shorter plan, although
 * the next step replaces that member.
 *
 * Example: 900 requests fail with the first of three reboots, 1,800 with two, and 2,700 with all. Each reboot has a gain of 900.
 */

import { greatest, max, min, sum } from 'd3-array';
import { groupBy } from '../../../engine/index.js';
import type { RunSummary, Span } from '../../../run/summary/summary.js';
import {
  amountOf,
  DAMAGE_KINDS,
  type DamageKind,
  type DamageWindow,
  damagesOf,
  exceeds,
  isCount,
  isOfRequests,
  isRelative,
  WHOLE_RUN,
} from './damage.js';
import type { Step } from './plan.js';

/** What one step adds to one kind of damage. */
export interface Gain {
  readonly measure: DamageWindow;
  /** For a count, the part that the step adds. For a time, its value with the step, µs. */
  readonly amount: number;
  /** For a time, its value without the step; otherwise 0. */
  readonly insteadOf: number;
  /** Set if the time is the longest of several episodes. */
  readonly isLongest?: true;
}

/** A gain that a step has with the run's own seed. */
export interface Suspicion {
  readonly gain: Gain;
  /** Whether a run with the step is clearly worse than the run of the same seed without it. */
  isWorse(after: RunSummary, before: RunSummary): boolean;
  /** The kind of damage whose presence without the step shows that the gain may be chance. */
  readonly noise: DamageWindow;
}

/** The part of one kind of damage that was traced to no step. */
export interface Remainder {
  readonly measure: DamageWindow;
  readonly amount: number;
  /** The whole damage, including the remainder. */
  readonly total: number;
  /** Whether the whole damage is more than one request, outage or the like. */
  readonly isSeveral: boolean;
  /** The amount in the run without faults. */
  readonly background: number;
}

/** One kind of damage in the original run. */
export interface TracedKind {
  /** Measures the kind over the whole run. */
  readonly measure: DamageWindow;
  /** The windows that are divided separately, since a later step may repair the damage in one of them and add more in another. */
  readonly windows: readonly Span[];
}

/** The runs of a plan with the original seed, from the run without any step to the original run. */
export type PlanRuns = readonly RunSummary[];

/** A step is blamed only if it adds more than this share of the damage that the rest of the run has without it. */
const MIN_GAIN_SHARE = 0.5;

/** What a failed or slow request may be in a shorter plan. A request hangs until a later step resets its connection, for example. */
const WORSE_KINDS: Readonly<Partial<Record<DamageKind, readonly DamageKind[]>>> = {
  failed: ['unanswered', 'unsent'],
  slow: ['failed', 'unanswered', 'unsent'],
};

/** The kinds of damage that a run has, the worst first. @param goal the task whose duration the workload measures, if any */
export function kindsToTrace(
  run: RunSummary,
  steps: readonly Step[],
  goal: DamageKind | undefined,
): readonly TracedKind[] {
  const episodesByKind = groupBy(damagesOf(run), ({ kind }) => kind);
  // Requests are counted from step to step. Episodes would leave out a few failures beside many.
  const boundsUs = [0, ...steps.map(({ atUs }) => atUs), WHOLE_RUN.toUs];
  const stepToStep = boundsUs.slice(1).map((toUs, i) => ({ fromUs: boundsUs[i]!, toUs }));

  return DAMAGE_KINDS.flatMap((kind): TracedKind | [] => {
    const episodes = episodesByKind.get(kind) ?? [];
    const limitUs = episodes[0]?.limitUs;
    const measure = { kind, window: WHOLE_RUN, ...(limitUs !== undefined && { limitUs }) };
    if (kind === goal) return { measure, windows: [WHOLE_RUN] };
    const hasOccurred = episodes.length > 0 || (kind === 'failed' && amountOf(run, measure) > 0);
    if (!hasOccurred) return [];
    return { measure, windows: isOfRequests(kind) ? stepToStep : episodes.map(({ window }) => window) };
  });
}

/** A step's gain in one kind of damage; undefined if it has none. @param runs begins with the run just without this step */
export function damageSuspicion(
  { atUs }: Step,
  { measure, windows }: TracedKind,
  runs: PlanRuns,
): Suspicion | undefined {
  const { kind } = measure;
  const [before, after] = runs as [RunSummary, RunSummary];
  const gainIn = (window: Span): Gain => ({
    measure,
    amount: lastingAmount(runs.slice(1), { ...measure, window }),
    insteadOf: lastingAmount(runs, { ...measure, window }),
  });

  // If later steps make this step's damage milder, its pair shows the damage only as the worse kind.
  const isMilderLater = worseAmount(after, measure) > worseAmount(runs.at(-1)!, measure);
  const harmIn = (run: RunSummary, window: Span): number =>
    amountOf(run, { ...measure, window }) + (isMilderLater ? worseAmount(run, { ...measure, window }) : 0);
  const rest = { ...WHOLE_RUN, fromUs: atUs };
  // A count is compared over the whole run, because a step also harms requests that were sent before it.
  const compared = isCount(kind) ? WHOLE_RUN : rest;
  const difference = (one: RunSummary, other: RunSummary): number => harmIn(one, compared) - harmIn(other, compared);
  const isWorse = (one: RunSummary, other: RunSummary): boolean =>
    isClearRise(kind, { rise: difference(one, other), from: harmIn(other, rest) });

  if (isCount(kind)) {
    const inWindows = sum(windows.map(gainIn), ({ amount, insteadOf }) => amount - insteadOf);
    const amount = Math.min(inWindows, difference(after, before));
    return amount > 0 ? { gain: { measure, amount, insteadOf: 0 }, isWorse, noise: measure } : undefined;
  }

  // The whole run counts too, since later steps move episodes that come at random times, as they do with packet loss.
  const isLonger = ({ amount, insteadOf }: Gain): boolean =>
    isClearRise(kind, { rise: amount - insteadOf, from: insteadOf });
  const episodes = windows.map(gainIn).filter(isLonger);
  const longest = greatest([...episodes, ...[gainIn(WHOLE_RUN)].filter(isLonger)], ({ amount }) => amount);
  return longest && { gain: { ...longest, ...(episodes.length > 1 && { isLongest: true }) }, isWorse, noise: measure };
}

function isClearRise(kind: DamageKind, { rise, from }: { readonly rise: number; readonly from: number }): boolean {
  if (isRelative(kind)) return exceeds(kind, from + rise, from);
  return from === 0 ? rise > 0 : rise > MIN_GAIN_SHARE * from && exceeds(kind, from + rise, from);
}

/** The damage of the first of these runs, as far as all longer plans have it too. */
function lastingAmount(runs: PlanRuns, measure: DamageWindow): number {
  const worseInOriginal = worseAmount(runs.at(-1)!, measure);
  return min(runs, (run) => amountOf(run, measure) + Math.max(0, worseAmount(run, measure) - worseInOriginal))!;
}

function worseAmount(run: RunSummary, { kind, window }: DamageWindow): number {
  return sum(WORSE_KINDS[kind] ?? [], (worse) => amountOf(run, { kind: worse, window }));
}

/** What the gains of all steps leave of one kind of damage. Any failed request counts, and otherwise only more than half. */
export function remainderOf(
  { measure, windows }: TracedKind,
  gains: readonly Gain[],
  runs: PlanRuns,
): Remainder | undefined {
  const { kind } = measure;
  // A goal's duration is no damage unless a step has lengthened it.
  if (kind === 'start-up' || kind === 'rollout') return undefined;
  const combined = (amounts: readonly number[]): number => (isCount(kind) ? sum(amounts) : (max(amounts) ?? 0));
  const total = combined(windows.map((window) => amountOf(runs.at(-1)!, { ...measure, window })));
  const amount = total - combined(gains.filter((gain) => gain.measure.kind === kind).map((gain) => gain.amount));
  if (amount <= (kind === 'failed' ? 0 : total / 2)) return undefined;
  const isSeveral = (isCount(kind) ? total : windows.length) > 1;
  return { measure, amount, total, isSeveral, background: amountOf(runs[0]!, measure) };
}
