import { greatest } from 'd3-array';
import { isMoreBetter } from '../../report/sweep-focus.js';
import { HARM_ORDER, harmOf, isDecisive, isLarge } from '../../run/harm.js';
import type { DifferenceRow } from '../../run/result.js';

/** The difference in one metric between two designs: `value` against `baseline`. */
export interface Pair extends DifferenceRow {
  readonly baseline: string;
}

/** Which design is better, and in what. Metrics are named as in the table. */
export interface Conclusion {
  /** Undefined if several are equal, or if each is worse than another in the same harm. */
  readonly best: string | undefined;
  /** The metrics that rule designs out, the headline's first. Empty if no difference is significant and material. */
  readonly deciding: readonly string[];
  /** A metric of the same harm as the last of these that favours another design. */
  readonly contrary: string | undefined;
  /** A worse harm than the headline's, which differs much but not significantly. */
  readonly uncertain: string | undefined;
}

/** A second without writes weighs as much as this many seconds of any other unavailability, in which some requests are served. */
const OUTAGE_WEIGHT = 3;

/**
 * Goes through the harms, the worst first, and rules out each design that is significantly and materially worse than another.
 *
 * @param pairs of all designs; of the latencies, the first that differs counts
 */
export function conclusionOf(designs: readonly string[], pairs: readonly Pair[]): Conclusion {
  let left = designs;
  const deciding: string[] = [];
  let uncertain: string | undefined;
  for (const harm of HARM_ORDER) {
    const own = pairs.filter(
      ({ metric, value, baseline }) => harmOf(metric) === harm && left.includes(value) && left.includes(baseline),
    );
    const decisive = own.filter(isDecisive);
    const main = harm === 'latency' ? decisive[0] : weightiest(decisive);
    if (main === undefined) {
      if (deciding.length === 0 && harm !== 'latency') uncertain ??= weightiest(own.filter(isLarge))?.metric;
      continue;
    }
    deciding.push(failuresInstead(main, pairs) ?? main.metric);
    const losers = decisive.filter(({ metric }) => harm !== 'latency' || metric === main.metric).map(worseOf);
    const rest = left.filter((design) => !losers.includes(design));
    if (rest.length === 0) {
      const contrary = weightiest(decisive.filter((pair) => betterOf(pair) === worseOf(main)))?.metric;
      return { best: undefined, deciding, contrary, uncertain };
    }
    left = rest;
  }
  return { best: left.length === 1 ? left[0] : undefined, deciding, contrary: undefined, uncertain };
}

function worseOf({ difference, metric, value, baseline }: Pair): string {
  return difference > 0 !== isMoreBetter(metric) ? value : baseline;
}

function betterOf(pair: Pair): string {
  return worseOf(pair) === pair.value ? pair.baseline : pair.value;
}

/** What happens in normal operation comes before what happens under a failure. */
function weightiest(pairs: readonly Pair[]): Pair | undefined {
  const normal = pairs.filter(({ metric }) => !metric.startsWith('drill.'));
  return greatest(
    normal.length > 0 ? normal : pairs,
    ({ metric, difference }) => Math.abs(difference) * (metric.endsWith('no_writes') ? OUTAGE_WEIGHT : 1),
  );
}

/** In normal operation, the length of an outage that never ends is that of the run. Its failed requests say more. */
function failuresInstead(outage: Pair, pairs: readonly Pair[]): string | undefined {
  if (outage.metric !== 'no_writes' || !(outage.isLowerBound || outage.isBaselineLowerBound)) return undefined;
  const isSame = (pair: Pair): boolean => worseOf(pair) === worseOf(outage) && betterOf(pair) === betterOf(outage);
  return pairs.find(
    (pair) =>
      harmOf(pair.metric) === 'failed requests' &&
      !pair.metric.startsWith('drill.') &&
      isDecisive(pair) &&
      isSame(pair),
  )?.metric;
}
