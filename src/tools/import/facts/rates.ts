import { sum } from 'd3-array';
import type { MeasuredMember } from '../members.ts';

export interface Rate {
  /** The member that gets these requests; undefined if all get about as many. */
  readonly to: string | undefined;
  readonly perSec: number;
}

/** Minimum request rate to import. Lower rates have no effect, and may come from the scraper. */
export const MIN_PER_SEC = 0.05;

/** The load counts as even if every member's rate is within this ratio of the mean. */
const EVEN_TOLERANCE = 0.1;

/**
 * How many requests of a kind the members get per second.
 *
 * Members without metrics are assumed to get as many as the others.
 *
 * @param countOf the number of requests that a member received during `member.seconds`
 * @returns one rate if all get about as many, as with round robin; otherwise one for each member; none if there are hardly any
 */
export function ratesOf(
  members: readonly MeasuredMember[],
  countOf: (member: MeasuredMember) => number | undefined,
): readonly Rate[] {
  const measured = members.flatMap((member) => {
    const { name, seconds } = member;
    const count = countOf(member);
    return count === undefined || seconds === undefined ? [] : [{ to: name, perSec: count / seconds, count }];
  });
  const perSec = sum(measured.map((each) => each.perSec));
  if (perSec < MIN_PER_SEC) return [];
  const mean = perSec / measured.length;
  // Three standard deviations of a Poisson count, relative to its mean.
  const noise = 3 / Math.sqrt(sum(measured.map(({ count }) => count)) / measured.length);
  const isEven = measured.every((each) => Math.abs(each.perSec / mean - 1) < Math.max(EVEN_TOLERANCE, noise));
  if (isEven) return [{ to: undefined, perSec: mean * members.length }];
  return measured.filter((each) => each.perSec >= MIN_PER_SEC);
}

export function rateSetting(rate: number): string {
  return `${Number(rate.toPrecision(3))}/s`;
}
