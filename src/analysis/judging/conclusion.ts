/*
 * Picks the best of several *designs*, such as balancers or cluster sizes, from their pairwise differences.
 *
 * Metrics are sorted into *harm classes*, ranked from lost writes down to latency (harm.ts). The worst class that differs decides
 * first. A difference is *decisive* if it is significant and material. A metric is measured either in normal operation or in a drill. A
 * metric in which neither direction is better decides nothing.
 */

import { greatest } from 'd3-array';
import { isOfDrill, isOfFamily } from '../../run/measuring/metric-key.ts';
import type { DifferenceRow } from '../../run/result.ts';
import { HARM_ORDER, harmClassOf, isDecisive, isIncomparable, isLarge } from './harm.ts';
import { meaningOf } from './metric-meaning.ts';

/** The difference in one metric between two designs, whose names are `value` and `baseline`. */
export interface Pair extends DifferenceRow {
  readonly baseline: string;
}

/** The name of the best design, and the names of the metrics behind that choice. */
export interface Conclusion {
  /** Undefined if several designs tie, if each loses to another in the same harm class, or if runs did not finish. */
  readonly best: string | undefined;
  /** One metric per harm class that ruled a design out, the worst class first. Empty if no difference is decisive. */
  readonly deciding: readonly string[];
  /**
   * If all designs were ruled out: a metric of the same class as the last deciding metric that favours the loser of that metric.
   */
  readonly contrary: string | undefined;
  /** A metric with a large but not significant difference, from a worse harm class than any deciding metric. */
  readonly uncertain: string | undefined;
  /** A metric in which designs that are not ruled out cannot be compared, since runs did not finish. */
  readonly incomparable?: string;
}

/** A second without writes weighs as much as this many seconds of any other unavailability, in which some requests are served. */
const OUTAGE_WEIGHT = 3;

/**
 * Goes through the harm classes, the worst first, and rules out each design that is decisively worse than another.
 *
 * @param pairs the differences between all designs. Among the latency metrics, only the first that differs counts.
 */
export function conclusionOf(designs: readonly string[], pairs: readonly Pair[]): Conclusion {
  let contenders = designs;
  const deciding: string[] = [];
  let uncertain: string | undefined;
  let incomparable: string | undefined;
  for (const harm of HARM_ORDER) {
    // Select the differences of this class between the remaining designs.
    const ofHarm = pairs
      .filter(hasDirection)
      .filter(
        ({ metric, value, baseline }) =>
          harmClassOf(metric) === harm && contenders.includes(value) && contenders.includes(baseline),
      );
    const first = ofHarm.find((pair) => isDecisive(pair) || isIncomparable(pair));
    const relevant = harm === 'latency' ? ofHarm.filter(({ metric }) => metric === first?.metric) : ofHarm;

    // The loser of any decisive difference is ruled out.
    const decisive = relevant.filter(isDecisive);
    const losers = decisive.map(worseOf);
    const survivors = contenders.filter((design) => !losers.includes(design));
    incomparable ??= relevant.find(
      (pair) => preventsConclusion(pair) && survivors.includes(pair.value) && survivors.includes(pair.baseline),
    )?.metric;

    // Choose the metric that represents this class in the conclusion.
    const main = harm === 'latency' ? decisive[0] : largestDifference(decisive);
    if (main === undefined) {
      if (deciding.length === 0 && harm !== 'latency') uncertain ??= largestDifference(ofHarm.filter(isLarge))?.metric;
      continue;
    }
    deciding.push(failureMetricForOpenOutage(main, pairs) ?? main.metric);
    if (survivors.length === 0) {
      const contrary = largestDifference(decisive.filter((pair) => betterOf(pair) === worseOf(main)))?.metric;
      return { best: undefined, deciding, contrary, uncertain };
    }
    contenders = survivors;
  }
  if (incomparable !== undefined) return { best: undefined, deciding, contrary: undefined, uncertain, incomparable };
  return { best: contenders.length === 1 ? contenders[0] : undefined, deciding, contrary: undefined, uncertain };
}

/**
 * Whether two designs cannot be ranked. They count as equal instead if neither shows the harm, or if neither recovers from a drill,
 * which waits as long as a recovery is plausible.
 */
function preventsConclusion(pair: Pair): boolean {
  if (pair.mean === 0 && pair.baselineMean === 0) return false;
  return isIncomparable(pair) && !(isOfDrill(pair.metric) && pair.isLowerBound && pair.isBaselineLowerBound);
}

/** For each harm in which a winner is decisively worse than another design, the largest such difference. The worst harm first. */
export function costsOf(winner: string, pairs: readonly Pair[]): readonly Pair[] {
  const decisive = pairs.filter(hasDirection).filter(isDecisive);
  // Errors can come faster than responses, so the lower latency of a design with more failed requests does not count.
  const failing = decisive
    .filter(
      (pair) => harmClassOf(pair.metric) === 'failed requests' && !isOfDrill(pair.metric) && betterOf(pair) === winner,
    )
    .map(worseOf);
  return HARM_ORDER.flatMap((harm) => {
    const ofHarm = decisive.filter((pair) => harmClassOf(pair.metric) === harm && worseOf(pair) === winner);
    const relevant =
      harm === 'latency'
        ? ofHarm.filter((pair) => pair.metric === ofHarm[0]!.metric && !failing.includes(betterOf(pair)))
        : ofHarm;
    return largestDifference(relevant) ?? [];
  });
}

const hasDirection = (pair: Pair): boolean => meaningOf(pair).better !== 'neither';

function worseOf(pair: Pair): string {
  const direction = pair.difference > 0 ? 'higher' : 'lower';
  return direction === meaningOf(pair).better ? pair.baseline : pair.value;
}

function betterOf(pair: Pair): string {
  return worseOf(pair) === pair.value ? pair.baseline : pair.value;
}

/** The largest difference. Those in normal operation take precedence over those in drills. */
function largestDifference(pairs: readonly Pair[]): Pair | undefined {
  const normal = pairs.filter(({ metric }) => !isOfDrill(metric));
  return greatest(
    normal.length > 0 ? normal : pairs,
    ({ metric, difference }) => Math.abs(difference) * (isOfFamily(metric, 'no_writes') ? OUTAGE_WEIGHT : 1),
  );
}

/**
 * The metric of failed requests to quote in place of `no_writes`, if it favours the same design. An outage in normal operation
 * that never ends only measures the length of the run, so the failed requests say more.
 */
function failureMetricForOpenOutage(outage: Pair, pairs: readonly Pair[]): string | undefined {
  if (outage.metric !== 'no_writes' || !(outage.isLowerBound || outage.isBaselineLowerBound)) return undefined;
  const isSame = (pair: Pair): boolean => worseOf(pair) === worseOf(outage) && betterOf(pair) === betterOf(outage);
  return pairs.find(
    (pair) =>
      harmClassOf(pair.metric) === 'failed requests' && !isOfDrill(pair.metric) && isDecisive(pair) && isSame(pair),
  )?.metric;
}
