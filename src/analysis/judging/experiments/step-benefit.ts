/*
 * Finds the damage that a step of a plan (plan.ts) ends or reduces. steps.ts then tests whether each such *benefit* is more than chance.
 *
 * The *treated* run has the steps up to this one, and the *untreated* run only the earlier steps. So a benefit says how the run would
 * have gone if the plan had stopped before this step. benefit.ts has the rules that tell a benefit from a mere trade.
 *
 * Example: two crashes cost the quorum at 4 s, and a restart restores it at 10 s. Writes stall for 6 s in the treated run, and until the
 * end of the untreated run.
 */

import { greatest } from 'd3-array';
import { lengthOf, type RunSummary, type Span } from '../../../run/summary/summary.ts';
import {
  endsDamage,
  harmOf,
  hasOpenOutage,
  isDirect,
  isTrade,
  meansWithoutFailuresUs,
  type RemedyPair,
  rankOf,
} from './benefit.ts';
import {
  amountOf,
  type DamageKind,
  type DamageWindow,
  damagesOf,
  exceeds,
  isCount,
  isTrifle,
  WHOLE_RUN,
} from './damage.ts';
import type { Step } from './plan.ts';
import { isClearRise } from './step-damage.ts';
import { afterDamage, isSteadilyAbove, latencyWindowsOf, meanLatencyUs, wasLatencyRaised } from './step-latency.ts';

/** How much of one kind of damage a step takes away. The amounts are counts, or times in µs. */
export interface Benefit {
  readonly measure: DamageWindow;
  readonly untreated: number;
  readonly treated: number;
  /** Set if the untreated run ended before the measured time did. */
  readonly isLowerBound?: true;
  /** Set if the damage ends, and would otherwise go on until the end of the run. */
  readonly isEnded?: true;
}

/** A benefit that a step has with the run's own seed. */
export interface PossibleBenefit {
  readonly benefit: Benefit;
  /** Whether the treated run of any seed is clearly better than its untreated run. */
  isBetter(pair: RemedyPair): boolean;
}

interface Context {
  readonly steps: readonly Step[];
  /** The run without any step. */
  readonly background: RunSummary;
  /** The worst kind of damage that the step adds, if any. */
  readonly cost: DamageKind | undefined;
}

/** The benefits that a step has with the run's own seed, the worst kind of damage first. */
export function possibleBenefits(step: Step, pair: RemedyPair, context: Context): readonly PossibleBenefit[] {
  const candidates = [...damageBenefits(step, pair, context), ...latencyBenefits(step, pair, context)];
  // The figures that a verdict quotes have to show the benefit too.
  return candidates.filter(
    ({ benefit: { measure, untreated, treated }, isBetter }) =>
      exceeds(measure.kind, untreated, treated) && isBetter(pair),
  );
}

/** One candidate for each kind of damage that the untreated run still has after the step's time. */
function damageBenefits({ atUs }: Step, pair: RemedyPair, { cost }: Context): readonly PossibleBenefit[] {
  const remaining = damagesOf(pair.untreated).filter(({ toUs }) => toUs > atUs);
  const kinds = new Set(remaining.map(({ kind }) => kind));
  const creditable = [...kinds].filter((kind) => isDirect(kind) || rankOf(kind) <= rankOf(cost));

  return creditable.map((kind): PossibleBenefit => {
    // A count is compared over the whole run. A time is that of the longest episode, so that an earlier episode cannot hide it.
    const episodes = remaining.filter((damage) => damage.kind === kind);
    const { limitUs, fromUs } = greatest(episodes, ({ amount }) => amount)!;
    const window = isCount(kind) ? WHOLE_RUN : { ...WHOLE_RUN, fromUs: Math.min(fromUs, atUs) };
    const measure = { kind, window, ...(limitUs !== undefined && { limitUs }) };
    const rest = { ...measure, window: { ...WHOLE_RUN, fromUs: atUs } };
    const compared = isCount(kind) ? measure : rest;
    return {
      benefit: {
        measure,
        untreated: amountOf(pair.untreated, measure),
        treated: amountOf(pair.treated, measure),
        ...(kind === 'outage' && hasOpenOutage(pair.untreated) && { isLowerBound: true }),
        ...(endsDamage(measure, pair, atUs) && { isEnded: true }),
      },
      isBetter({ treated, untreated }) {
        const rise = harmOf(untreated, compared) - harmOf(treated, compared);
        return (
          amountOf(untreated, measure) > amountOf(treated, measure) &&
          !isTrifle(kind, rise) &&
          isClearRise(kind, { rise, from: harmOf(treated, rest) }) &&
          !isTrade(measure, { treated, untreated }, atUs)
        );
      },
    };
  });
}

/** One candidate for each window in which the step may undo a rise of the mean latency, the longest window first. */
function latencyBenefits(step: Step, pair: RemedyPair, { steps, background }: Context): readonly PossibleBenefit[] {
  if (!wasLatencyRaised(pair.untreated, background, step.atUs)) return [];

  // The earlier step that has raised the latency may end by itself within a window.
  const withEarlierEnds = (window: Span): readonly Span[] => {
    const endsUs = step.during.map(({ toUs }) => toUs).filter((toUs) => toUs > window.fromUs && toUs < window.toUs);
    return [window, ...endsUs.map((toUs) => ({ ...window, toUs }))];
  };
  // Slow requests are part of the mean latency, so only other damage shortens a window.
  const disruptions = damagesOf(pair.treated).filter(({ kind }) => kind !== 'slow');
  const windows = latencyWindowsOf(step, steps, pair.treated)
    .flatMap(withEarlierEnds)
    .flatMap((window) => afterDamage(disruptions, window))
    .sort((a, b) => lengthOf(b) - lengthOf(a));

  return windows.map((window): PossibleBenefit => {
    const measure = { kind: 'latency', window } as const;
    return {
      benefit: {
        measure,
        untreated: meanLatencyUs(pair.untreated, window),
        treated: meanLatencyUs(pair.treated, window),
      },
      isBetter({ treated, untreated }) {
        // With another seed, the step may cost a request or two. Their timeouts would hide the level at which the latency settles.
        const [treatedUs] = meansWithoutFailuresUs([treated], window);
        return isSteadilyAbove(untreated, window, treatedUs!) && !isTrade(measure, { treated, untreated }, step.atUs);
      },
    };
  });
}
