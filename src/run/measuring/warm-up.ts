import { Observations } from '../../model/observations.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import { confidenceInterval, mean, studentT95 } from '../sweep/statistics.js';
import { studentTTail } from '../sweep/student-t.js';

export interface WarmUp {
  readonly us: number;
  /** Whether the workload is steady before half of the run is over. Undefined if the scenario says how long the warm-up takes. */
  readonly isSteady?: boolean;
}

/** A worker reuses one scenario object for its replications, so they share one pilot run. */
const warmUpCache = new WeakMap<ResolvedScenario, WarmUp>();

/**
 * How long the warm-up of a scenario takes. With `auto`, a run is made to find out.
 *
 * That run must have random numbers of its own. Truncating the unusual start of the same run also removes real variance, and the
 * mean of what is left is too close to the usual: for a queue with half load, intervals would miss in 20 % of cases.
 *
 * @param pilot runs the scenario without a warm-up, and publishes what happens
 */
export function warmUpOf(
  scenario: ResolvedScenario,
  pilot: (observations: Observations) => { readonly startUs: number; readonly endUs: number },
): WarmUp {
  const { warmUp = 0 } = scenario;
  if (warmUp !== 'auto') return { us: warmUp };
  let found = warmUpCache.get(scenario);
  if (found === undefined) {
    const observations = new Observations();
    const latencies = new SteadyState();
    observations.subscribe('clients', (event) => {
      if (event.kind !== 'operation-ended') return;
      const { invokedUs, returnedUs } = event.operation;
      latencies.observe(returnedUs - invokedUs, returnedUs);
    });
    const { startUs, endUs } = pilot(observations);
    const { endUs: steadyUs = startUs, isSteady } = latencies.find();
    found = { us: isSteady ? Math.max(0, steadyUs - startUs) : Math.round((endUs - startUs) / 2), isSteady };
    warmUpCache.set(scenario, found);
  }
  return found;
}

/** Initial batch size. */
const BATCH = 5;
/** Beyond this, neighbouring batches are merged. Larger batches hide less of a start that differs, as they even out the noise of single requests. */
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
  private size = BATCH;
  private sum = 0;
  private count = 0;

  /** @param atUs when the value was observed, never earlier than the one before */
  observe(value: number, atUs: number): void {
    this.sum += value;
    if (++this.count < this.size) return;
    this.means.push(this.sum / this.count);
    this.endsUs.push(atUs);
    this.sum = 0;
    this.count = 0;
    if (this.means.length === MAX_BATCHES) this.halve();
  }

  private halve(): void {
    const { means, endsUs } = this;
    this.means = Array.from({ length: means.length / 2 }, (_, i) => (means[2 * i]! + means[2 * i + 1]!) / 2);
    this.endsUs = this.means.map((_, i) => endsUs[2 * i + 1]!);
    this.size *= 2;
  }

  /**
   * The end of the part to cut.
   *
   * @returns `cut`, the number of observations in it; half of all if the rest is not steady
   */
  find(): { readonly cut: number; readonly endUs: number | undefined; readonly isSteady: boolean } {
    const { means, endsUs, size } = this;
    const half = Math.floor(means.length / 2);
    let best = half;
    let leastError = Number.POSITIVE_INFINITY;
    let mean = 0;
    let squares = 0;
    // Welford's algorithm, backwards: the mean and the squared deviations of the batches from `first` on.
    for (let first = means.length - 1; first >= 0; first--) {
      const keptBatches = means.length - first;
      const distance = means[first]! - mean;
      mean += distance / keptBatches;
      squares += distance * (means[first]! - mean);
      const error = squares / (keptBatches * keptBatches);
      if (first > half || error > leastError) continue;
      leastError = error;
      best = first;
    }
    const isSteady = best < half && !drifts(means.slice(best));
    if (!isSteady) best = half;
    return { cut: best * size, endUs: endsUs[best - 1], isSteady };
  }
}

/** Parts of each half that are compared; so long that what happens in one hardly depends on the one before. */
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
