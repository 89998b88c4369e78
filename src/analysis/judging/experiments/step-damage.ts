/*
 * Divides the damage of a run among the steps of its plan (plan.ts). steps.ts then tests whether each share is more than chance.
 *
 * A *shorter plan* has only the first steps. A step's *gain* is what its plan has more than the plan that ends with the step before.
 * Only damage that the original run has is divided: a member's power loss may fail requests until the end of a shorter plan, although
 * the next step replaces that member.
 *
 * Example: 900 requests fail with the first of three reboots, 1,800 with two, and 2,700 with all. Each reboot has a gain of 900.
 */

import { greatest, min, sum } from 'd3-array';
import type { RunSummary, Span } from '../../../run/summary/summary.ts';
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
} from './damage.ts';
import type { Step } from './plan.ts';

/** What one step adds to one kind of damage. */
export interface Gain {
  readonly measure: DamageWindow;
  /** For a count, the part that the step adds. For a time, its value with the step, µs. */
  readonly amount: number;
  /** For a time, its value without the step; otherwise 0. */
  readonly insteadOf: number;
  /** Set if the time is the longest of several episodes. */
  readonly isLongest?: true;
  /** Set if the time is the duration of a goal that the run did not reach. */
  readonly isLowerBound?: true;
}

/** A gain that a step has with the run's own seed. */
export interface Suspicion {
  readonly gain: Gain;
  /** Whether a run with the step is clearly worse than the run of the same seed without it. */
  isWorse(after: RunSummary, before: RunSummary): boolean;
  /** The kind of damage whose presence without the step shows that the gain may be chance. */
  readonly noise: DamageWindow;
  /** For a time: how much of each episode the step accounts for, in the order of its kind's windows. */
  readonly episodeAmounts?: readonly number[];
}

/** The part of one kind of damage that was traced to no step. */
export interface Remainder {
  readonly measure: DamageWindow;
  /** How many requests, episodes or the like were not traced, and how many there are in all. */
  readonly count: number;
  readonly total: number;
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
  const episodesByKind = Map.groupBy(damagesOf(run), ({ kind }) => kind);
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
  const episodes = windows.map(gainIn);
  const lengthened = episodes.filter(isLonger);
  const longest = greatest([...lengthened, ...[gainIn(WHOLE_RUN)].filter(isLonger)], ({ amount }) => amount);
  if (longest === undefined) return undefined;

  // An episode that begins with the step is compared on its own, or else a later one of the same length would hide it.
  const own = windows.find(({ fromUs, toUs }, i) => fromUs <= atUs && atUs < toUs && isLonger(episodes[i]!));
  const isWorseInOwn = (one: RunSummary, other: RunSummary): boolean =>
    own !== undefined && isClearRise(kind, { rise: harmIn(one, own) - harmIn(other, own), from: harmIn(other, own) });
  const isUnfinished = isGoal(kind) && runs.slice(1).every(({ metrics }) => !(GOAL_METRICS[kind] in metrics));
  return {
    gain: {
      ...longest,
      ...(lengthened.length > 1 && { isLongest: true }),
      ...(isUnfinished && { isLowerBound: true }),
    },
    isWorse: (one, other) => isWorse(one, other) || isWorseInOwn(one, other),
    noise: measure,
    episodeAmounts: episodes.map((episode) => (isLonger(episode) ? episode.amount : 0)),
  };
}

/** The metric that a run has once it has reached its goal. */
const GOAL_METRICS = { 'start-up': 'total', rollout: 'rollout' } as const;

function isGoal(kind: DamageKind): kind is keyof typeof GOAL_METRICS {
  return kind in GOAL_METRICS;
}

/** Whether damage has risen by enough to trace the difference to a step. @param from the damage that there is anyway */
export function isClearRise(
  kind: DamageKind,
  { rise, from }: { readonly rise: number; readonly from: number },
): boolean {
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

/**
 * What the confirmed gains leave of one kind of damage. Any failed request counts. Otherwise more than half must be left: of a count
 * as a whole, or of any one episode of a time.
 */
export function remainderOf(
  { measure, windows }: TracedKind,
  confirmed: readonly Suspicion[],
  runs: PlanRuns,
): Remainder | undefined {
  const { kind } = measure;
  // A goal's duration is no damage unless a step has lengthened it.
  if (isGoal(kind)) return undefined;
  const own = confirmed.filter(({ gain }) => gain.measure.kind === kind);
  const amounts = windows.map((window) => amountOf(runs.at(-1)!, { ...measure, window }));
  const background = amountOf(runs[0]!, measure);

  if (isCount(kind)) {
    const total = sum(amounts);
    const count = total - sum(own, ({ gain }) => gain.amount);
    return count > (kind === 'failed' ? 0 : total / 2) ? { measure, count, total, background } : undefined;
  }
  const untraced = amounts.filter((us, i) => own.every(({ episodeAmounts }) => episodeAmounts![i]! < us / 2));
  return untraced.length > 0 ? { measure, count: untraced.length, total: amounts.length, background } : undefined;
}
