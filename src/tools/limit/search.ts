/*
 * Decides which value of a setting `etcdsim limit` tries next, to find the *limit* at which the scenario's assertions begin to
 * fail.
 *
 * Example: a coarse scan passes at 100 and 300 nodes, and fails at 900. Then 300 and 900 form a *bracket*, which is narrowed by
 * bisection or extrapolation. A new value runs with one seed. `range.own` is the value that the scenario itself sets.
 */

import type { Point, SearchRange } from './range.ts';

/** A value, and whether its runs so far pass. */
export interface Tried extends Point {
  readonly passes: boolean;
  /** The highest ratio of a metric to its threshold; 1 or more fails. */
  readonly strain: number;
  /** The highest strain among the value's seeds, minus the lowest. */
  readonly spread: number;
  /** Whether the true strain may be higher, since a run was stopped as soon as it failed. */
  readonly isLowerBound: boolean;
}

/** Two neighbouring values, of which one passes and one fails. */
export interface Bracket<Of extends Tried = Tried> {
  readonly passes: Of;
  readonly fails: Of;
}

export interface Search {
  readonly range: SearchRange;
  /** How far apart the ends of a bracket may be, as a share of the lower one. */
  readonly precision: number;
  /** Whether a higher value means more load. Runs far above the limit would then take long, or fill the memory. */
  readonly isLoad: boolean;
}

/**
 * Scans the range in coarse steps, and narrows a bracket where the outcome changes. The scan continues past a bracket, so that a second
 * change is found too.
 *
 * @param tried ascending
 * @returns undefined when the search is over
 */
export function nextPoint(search: Search, tried: readonly Tried[]): Point | undefined {
  const { range, precision, isLoad } = search;
  for (const bracket of bracketsOf(tried).slice(0, MAX_BRACKETS)) {
    const inside = range.between(ascending(bracket), precision, expectedLimit(bracket, tried));
    if (inside !== undefined) return inside;
  }

  // No bracket needs narrowing, so continue the scan. `failingFrom` is the first value above the last one that passes.
  const last = tried.at(-1);
  const nextOnGrid = range.grid().find(({ value }) => last === undefined || value > last.value);
  const [failingFrom] = tried.slice(tried.findLastIndex(({ passes }) => passes) + 1);
  if (nextOnGrid === undefined || !isLoad || failingFrom === undefined || failingFrom === tried[0]) return nextOnGrid;
  // A load that has begun to fail is tried at most once more, at twice that value.
  return last!.value < OVERLOAD_FACTOR * failingFrom.value ? range.twice(failingFrom) : undefined;
}

/**
 * Estimates the limit: where the line through the strains of the last two passing values reaches 1. Undefined unless the
 * failing value fits that line too. A full quota or a saturated queue comes without a trend, and bisection finds it sooner.
 */
function expectedLimit({ passes, fails }: Bracket, tried: readonly Tried[]): number | undefined {
  // The neighbour of `passes` on the side away from `fails`.
  const before = tried[2 * tried.indexOf(passes) - tried.indexOf(fails)];
  // A metric that hits its threshold exactly moves in steps, as counts do.
  if (!before?.passes || passes.strain === 1 || fails.strain === 1) return undefined;
  const slope = (passes.strain - before.strain) / (passes.value - before.value);
  const expectedRise = slope * (fails.value - passes.value);
  const error = (fails.strain - passes.strain) / expectedRise - 1;
  const fits = (fails.isLowerBound ? error : Math.abs(error)) < TREND_TOLERANCE;
  return fits && passes.strain + expectedRise >= 1 ? passes.value + (1 - passes.strain) / slope : undefined;
}

/**
 * The passing values that the answer rests on, which need all their replications: the scenario's own, both ends of each stretch of
 * passing values except the lightest load, and those so near the threshold that another seed may cross it.
 *
 * @param tried ascending
 */
export function decidingValues<Of extends Tried>({ range, isLoad }: Search, tried: readonly Of[]): readonly Of[] {
  /** Whether both neighbours pass. Anything below the lightest load is assumed to pass. */
  const isInside = (i: number): boolean => (tried[i - 1]?.passes ?? isLoad) && tried[i + 1]?.passes === true;
  return tried.filter(
    (each, i) => each.passes && (!isInside(i) || each.value === range.own?.value || each.strain + marginOf(tried) > 1),
  );
}

/**
 * The lowest and the highest passing value, if a failing value lies between it and `limit`. Such a value makes the outcome not
 * monotonic, unless it has only had lucky seeds.
 *
 * @param tried ascending
 */
export function passingBeyondFailure<Of extends Tried>(tried: readonly Of[], limit: Of | undefined): readonly Of[] {
  if (limit === undefined) return [];
  const i = tried.indexOf(limit);
  const outwards = [tried.slice(0, i).reverse(), tried.slice(i + 1)];
  return outwards.flatMap((side) => {
    const outermost = side.findLastIndex(({ passes }) => passes);
    return side.some(({ passes }, j) => !passes && j < outermost) ? side[outermost]! : [];
  });
}

/** How far another seed may take a strain. The spread is doubled, since a few seeds underestimate it. */
export function marginOf(tried: readonly Tried[]): number {
  return 2 * Math.max(...tried.map(({ passes, spread }) => (passes ? spread : 0)));
}

/** With a smaller margin, the seeds are taken to agree. */
export const MIN_CONFIRMED_MARGIN = 0.05;

/** The relative error up to which a value fits a trend. */
const TREND_TOLERANCE = 0.2;
/** Maximum number of brackets to bisect, since a noisy outcome flips repeatedly. */
const MAX_BRACKETS = 3;
/** A load that fails at this multiple of its first failing value is taken to fail from there on. */
const OVERLOAD_FACTOR = 1.4;

/** @param tried ascending */
export function bracketsOf<Of extends Tried>(tried: readonly Of[]): readonly Bracket<Of>[] {
  return tried.slice(1).flatMap((upper, i) => {
    const lower = tried[i]!;
    if (lower.passes === upper.passes) return [];
    return [lower.passes ? { passes: lower, fails: upper } : { passes: upper, fails: lower }];
  });
}

export function ascending<Of extends Tried>({ passes, fails }: Bracket<Of>): readonly [Of, Of] {
  return passes.value < fails.value ? [passes, fails] : [fails, passes];
}

/** Whether the limit is a maximum: the bracket's higher value is the one that fails. */
export function isMaximum({ passes, fails }: Bracket): boolean {
  return passes.value < fails.value;
}

/**
 * The bracket to report as the limit. If the scenario's own value passes, this is the first bracket above it, or else the first
 * below. If that value fails, it is the bracket with the nearest passing value.
 */
export function mainBracket<Of extends Tried>(tried: readonly Of[], own: Point | undefined): Bracket<Of> | undefined {
  const brackets = bracketsOf(tried);
  const start = tried.find(({ value }) => value === own?.value);
  if (start === undefined) return brackets.find(isMaximum) ?? brackets[0];
  if (start.passes) return brackets.find(({ fails }) => fails.value > start.value) ?? brackets.at(-1);
  const distance = ({ passes }: Bracket): number => Math.abs(passes.value - start.value);
  return brackets.toSorted((a, b) => distance(a) - distance(b))[0];
}
