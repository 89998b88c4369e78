/*
 * Determines the *warm-up*: the first part of a run, which is not measured because latency has not reached its steady state. A
 * scenario gives its length, or `auto`. With `auto`, the length is estimated from the latencies of an extra *pilot* run.
 */

import type { ResolvedScenario } from '../../scenario/config.ts';
import { confidenceInterval, mean, studentT95 } from '../statistics/statistics.ts';
import { studentTTail } from '../statistics/student-t.ts';
import { RequestTracker } from './request-tracker.ts';

export interface WarmUp {
  readonly us: number;
  /** Whether the workload is steady before half of the run is over. Undefined if the scenario says how long the warm-up takes. */
  readonly isSteady?: boolean;
}

/** A worker reuses one scenario object for its replications, so they share one pilot run. */
const warmUpCache = new WeakMap<ResolvedScenario, WarmUp>();

/**
 * The warm-up of a scenario.
 *
 * The pilot must have random numbers of its own. Choosing the cut from the measured run itself would remove real variance too:
 * for a queue at half load, the confidence intervals would then miss the true mean in 20 % of cases.
 *
 * @param pilot runs the scenario without a warm-up, with this tracker for its requests
 */
export function warmUpOf(
  scenario: ResolvedScenario,
  pilot: (requests: RequestTracker) => { readonly startUs: number; readonly endUs: number },
): WarmUp {
  const { warmUp = 0 } = scenario;
  if (warmUp !== 'auto') return { us: warmUp };
  let found = warmUpCache.get(scenario);
  if (found === undefined) {
    const requests = new RequestTracker();
    const latencies = new SteadyState();
    requests.onEnded.push(({ request, sentUs, endedUs }) => request && latencies.observe(endedUs - sentUs, endedUs));
    const { startUs, endUs } = pilot(requests);
    const { endUs: steadyUs = startUs, isSteady } = latencies.find();
    found = { us: isSteady ? Math.max(0, steadyUs - startUs) : Math.round((endUs - startUs) / 2), isSteady };
    warmUpCache.set(scenario, found);
  }
  return found;
}

/** Observations are averaged in batches, at first of this size. */
const FIRST_BATCH_SIZE = 5;
/** At this many batches, neighbours are merged. Larger batches average out noise, which makes an unusual start easier to see. */
const MAX_BATCHES = 100;

/**
 * Finds out when a run has become steady, from all values of one quantity in order.
 *
 * MSER-5 chooses the beginning to be cut such that the mean of the rest has the smallest standard error: cutting too little leaves
 * the start's bias, cutting too much wastes observations. Source: White, Cobb and Spratt, A comparison of five steady-state
 * truncation heuristics for simulation, Proceedings of the Winter Simulation Conference, 2000.
 */
export class SteadyState {
  private means: number[] = [];
  private endsUs: number[] = [];
  private batchSize = FIRST_BATCH_SIZE;
  private sum = 0;
  private count = 0;

  /** @param atUs when the value was observed, never earlier than the one before */
  observe(value: number, atUs: number): void {
    this.sum += value;
    if (++this.count < this.batchSize) return;
    this.means.push(this.sum / this.count);
    this.endsUs.push(atUs);
    this.sum = 0;
    this.count = 0;
    if (this.means.length === MAX_BATCHES) this.mergeBatches();
  }

  private mergeBatches(): void {
    const { means, endsUs } = this;
    this.means = Array.from({ length: means.length / 2 }, (_, i) => (means[2 * i]! + means[2 * i + 1]!) / 2);
    this.endsUs = this.means.map((_, i) => endsUs[2 * i + 1]!);
    this.batchSize *= 2;
  }

  /**
   * Finds the initial part to discard. If the rest is not steady, that is the first half.
   *
   * @returns `cut`, the number of observations to discard, and `endUs`, the time of the last of them
   */
  find(): { readonly cut: number; readonly endUs: number | undefined; readonly isSteady: boolean } {
    const { means, endsUs, batchSize } = this;
    const half = Math.floor(means.length / 2);
    let best = half;
    let minError = Number.POSITIVE_INFINITY;
    let mean = 0;
    let squares = 0;
    // Welford's algorithm, backwards: the mean and the squared deviations of the batches from `first` on.
    for (let first = means.length - 1; first >= 0; first--) {
      const keptBatches = means.length - first;
      const distance = means[first]! - mean;
      mean += distance / keptBatches;
      squares += distance * (means[first]! - mean);
      const error = squares / (keptBatches * keptBatches);
      if (first > half || error > minError) continue;
      minError = error;
      best = first;
    }
    const isSteady = best < half && !drifts(means.slice(best));
    if (!isSteady) best = half;
    return { cut: best * batchSize, endUs: endsUs[best - 1], isSteady };
  }
}

/** Each half is averaged in this many parts for the t-test. Few, long parts are nearly independent of each other. */
const PARTS = 5;
const SIGNIFICANCE_LEVEL = 0.01;

/** Whether the second half of the values differs from the first by more than chance, as in a queue that grows until the end. */
function drifts(values: readonly number[]): boolean {
  const length = Math.floor(values.length / (2 * PARTS));
  if (length === 0) return false;
  const parts = Array.from({ length: 2 * PARTS }, (_, i) => mean(values.slice(i * length, (i + 1) * length)));
  const [first, second] = [confidenceInterval(parts.slice(0, PARTS)), confidenceInterval(parts.slice(PARTS))];
  // The intervals have the same number of values, so their widths add up as standard errors do.
  const [a, b] = [first.ciHigh - first.mean, second.ciHigh - second.mean];
  const error = Math.sqrt(a * a + b * b) / studentT95(PARTS - 1);
  const difference = second.mean - first.mean;
  return difference !== 0 && studentTTail(difference / error, 2 * PARTS - 2) < SIGNIFICANCE_LEVEL;
}
