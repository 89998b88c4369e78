/*
 * Finds out whether a metric is multimodal: whether repeated runs with the same settings fall into separate groups, so that their
 * mean describes few of them or none.
 *
 * The sorted values are split at the widest gap that leaves enough runs on both sides. The split counts if the gap is twice as wide as both
 * groups together, and if evenly spread values would rarely have such a gap. An even spread is the shape with one peak that looks
 * most like several, which is why Hartigan's dip test uses it too. Each group may then be split again.
 *
 * Example: after a leadership transfer, five starts take 40.4 to 40.7 s and three take 52.0 to 53.2 s. The groups cover 12 % of the
 * range. Of eight evenly spread values, 5 × 0.12⁶ = 0.001 % look like that, so these are two groups. No start took the mean of 45 s.
 */

import { log, pow } from '../../engine/index.ts';
import type { RunGroup } from '../../run/result.ts';

/** A group has at least this many runs, and this share of them. Fewer cannot be told from the outliers of a long tail. */
const MIN_RUNS = 2;
const MIN_RUN_SHARE = 0.15;
/** A gap is at least this share of the value above it. Nobody is misled by a mean between closer groups. */
const MIN_GAP_SHARE = 0.05;
/** Two groups together cover at most this share of the range of their values. */
const MAX_COVERED_SHARE = 1 / 3;
/** The accepted probability of splitting values that are in fact uniformly distributed. */
const FALSE_ALARM_RATE = 0.005;

/**
 * @param values one per run, in any order
 * @returns two or more groups, the lowest first; undefined if the values form one group, as fewer than four always do
 */
export function separateGroups(values: readonly number[]): readonly RunGroup[] | undefined {
  if (values.length < 2 * MIN_RUNS) return undefined;
  const minRuns = Math.max(MIN_RUNS, Math.ceil(MIN_RUN_SHARE * values.length));
  const groups = split(
    values.toSorted((a, b) => a - b),
    minRuns,
  );
  if (groups.length === 1) return undefined;
  return groups.map((group) => ({
    n: group.length,
    share: group.length / values.length,
    min: group[0]!,
    max: group.at(-1)!,
  }));
}

function split(sorted: readonly number[], minRuns: number): readonly (readonly number[])[] {
  const possibleSplits = sorted.length - 2 * minRuns + 1;
  if (possibleSplits < 1) return [sorted];
  const gapBelow = (index: number): number => sorted[index]! - sorted[index - 1]!;
  let at = minRuns;
  for (let index = minRuns + 1; index <= sorted.length - minRuns; index++) {
    if (gapBelow(index) > gapBelow(at)) at = index;
  }
  if (gapBelow(at) <= MIN_GAP_SHARE * Math.abs(sorted[at]!)) return [sorted];

  // A count or a timer's tick repeats a few values. Such ties are no evidence of a group, so each value counts once.
  const distinct = new Set(sorted).size;
  const covered = coveredShare([sorted[0]!, sorted[at - 1]!, sorted[at]!, sorted.at(-1)!]);
  if (distinct < 3 || covered > MAX_COVERED_SHARE) return [sorted];

  // Among m uniformly distributed values, the groups on both sides of a given gap cover at most the share c of the range with
  // probability c^(m - 2).
  const chance = covered === 0 ? 0 : possibleSplits * pow(covered, distinct - 2);
  if (chance > FALSE_ALARM_RATE) return [sorted];
  return [...split(sorted.slice(0, at), minRuns), ...split(sorted.slice(at), minRuns)];
}

/**
 * The share of the range that two groups cover. Skewed values have wide gaps in their tail, which a logarithmic scale closes, so the
 * less favourable of the two scales counts.
 *
 * @param ends the minimum and maximum of the lower group, then those of the higher group
 */
function coveredShare(ends: readonly number[]): number {
  const share = ([a, b, c, d]: readonly number[]): number => (b! - a! + (d! - c!)) / (d! - a!);
  return ends[0]! > 0 ? Math.max(share(ends), share(ends.map((end) => log(end)))) : share(ends);
}
