import { greatest } from 'd3-array';
import { isOfDrill, isOfFamily } from '../measuring/metric-key.js';
import type { DifferenceRow } from '../result.js';
import { HARM_ORDER, harmOf, isDecisive, isIncomparable, isLarge, isMoreBetter } from './harm.js';

/** The difference in one metric between two designs: `value` against `baseline`. */
export interface Pair extends DifferenceRow {
  readonly baseline: string;
}

/** Which design is better, and in what. Metrics are named as in the table. */
export interface Conclusion {
  /** Undefined if several are equal, if each is worse than another in the same harm, or if runs did not finish. */
  readonly best: string | undefined;
  /** The metrics that rule designs out, the headline's first. Empty if no difference is significant and material. */
  readonly deciding: readonly string[];
  /** A metric of the same harm as the last of these that favours another design. */
  readonly contrary: string | undefined;
  /** A worse harm than the headline's, which differs much but not significantly. */
  readonly uncertain: string | undefined;
  /** A metric in which designs that are not ruled out cannot be compared, since runs did not finish. */
  readonly incomparable?: string;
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
  let incomparable: string | undefined;
  for (const harm of HARM_ORDER) {
    const own = pairs.filter(
      ({ metric, value, baseline }) => harmOf(metric) === harm && left.includes(value) && left.includes(baseline),
    );
    const first = own.find((pair) => isDecisive(pair) || isIncomparable(pair));
    const counting = harm === 'latency' ? own.filter(({ metric }) => metric === first?.metric) : own;
    const decisive = counting.filter(isDecisive);
    const losers = decisive.map(worseOf);
    const rest = left.filter((design) => !losers.includes(design));
    incomparable ??= counting.find(
      (pair) => blocks(pair) && rest.includes(pair.value) && rest.includes(pair.baseline),
    )?.metric;
    const main = harm === 'latency' ? decisive[0] : weightiest(decisive);
    if (main === undefined) {
      if (deciding.length === 0 && harm !== 'latency') uncertain ??= weightiest(own.filter(isLarge))?.metric;
      continue;
    }
    deciding.push(failuresInstead(main, pairs) ?? main.metric);
    if (rest.length === 0) {
      const contrary = weightiest(decisive.filter((pair) => betterOf(pair) === worseOf(main)))?.metric;
      return { best: undefined, deciding, contrary, uncertain };
    }
    left = rest;
  }
  if (incomparable !== undefined) return { best: undefined, deciding, contrary: undefined, uncertain, incomparable };
  return { best: left.length === 1 ? left[0] : undefined, deciding, contrary: undefined, uncertain };
}

/** A drill watches for as long as there is hope. Designs that both never recover from it are equal, and so are those in which none of a harm was seen. */
function blocks(pair: Pair): boolean {
  if (pair.mean === 0 && pair.baselineMean === 0) return false;
  return isIncomparable(pair) && !(isOfDrill(pair.metric) && pair.isLowerBound && pair.isBaselineLowerBound);
}

/** For each harm in which a winner is decisively worse than another design, the largest such difference. The worst harm first. */
export function costsOf(winner: string, pairs: readonly Pair[]): readonly Pair[] {
  const decisive = pairs.filter(isDecisive);
  // Errors can come faster than responses.
  const failing = decisive
    .filter((pair) => harmOf(pair.metric) === 'failed requests' && !isOfDrill(pair.metric) && betterOf(pair) === winner)
    .map(worseOf);
  return HARM_ORDER.flatMap((harm) => {
    const own = decisive.filter((pair) => harmOf(pair.metric) === harm && worseOf(pair) === winner);
    const counting =
      harm === 'latency'
        ? own.filter((pair) => pair.metric === own[0]!.metric && !failing.includes(betterOf(pair)))
        : own;
    return weightiest(counting) ?? [];
  });
}

function worseOf({ difference, metric, value, baseline }: Pair): string {
  return difference > 0 !== isMoreBetter(metric) ? value : baseline;
}

function betterOf(pair: Pair): string {
  return worseOf(pair) === pair.value ? pair.baseline : pair.value;
}

/** What happens in normal operation comes before what happens under a failure. */
function weightiest(pairs: readonly Pair[]): Pair | undefined {
  const normal = pairs.filter(({ metric }) => !isOfDrill(metric));
  return greatest(
    normal.length > 0 ? normal : pairs,
    ({ metric, difference }) => Math.abs(difference) * (isOfFamily(metric, 'no_writes') ? OUTAGE_WEIGHT : 1),
  );
}

/** In normal operation, the length of an outage that never ends is that of the run. Its failed requests say more. */
function failuresInstead(outage: Pair, pairs: readonly Pair[]): string | undefined {
  if (outage.metric !== 'no_writes' || !(outage.isLowerBound || outage.isBaselineLowerBound)) return undefined;
  const isSame = (pair: Pair): boolean => worseOf(pair) === worseOf(outage) && betterOf(pair) === betterOf(outage);
  return pairs.find(
    (pair) => harmOf(pair.metric) === 'failed requests' && !isOfDrill(pair.metric) && isDecisive(pair) && isSame(pair),
  )?.metric;
}
