/*
 * The sentence with which a verdict says that its counts include the *warm-up*, the first part of a run. A verdict covers the whole
 * run, but most metrics leave out the warm-up. The sentence appears only if that makes a count differ.
 *
 * Example: "50 of 367 requests failed" needs the sentence if the metric `errors` is 24. "No write succeeded for 1.7 s" does not, since
 * the metric `no_writes` includes the warm-up too.
 */

import { sum } from 'd3-array';
import { type Damage, slicesIn } from '../../analysis/judging/experiments/damage.ts';
import { requestsIn, slowIn } from '../../run/summary/slices.ts';
import type { RunSummary } from '../../run/summary/summary.ts';

/** The sentence for a verdict that describes these damages; empty if its counts agree with the metrics. */
export function warmUpText(run: RunSummary, damages: readonly Damage[]): string {
  if (!run.metrics['warm_up']) return '';
  // A verdict gives the number of failed requests even if they are no damage of their own.
  const failed = sum(run.slices, (slice) => slice.failed);
  const isNeeded = differs(run, failed, 'errors') || damages.some((damage) => isCountedInWarmUp(run, damage));
  return isNeeded ? 'Unlike the metrics, these counts include the warm-up.' : '';
}

function differs({ metrics }: RunSummary, count: number, metric: string): boolean {
  return metric in metrics && metrics[metric] !== count;
}

/** Whether the description of a damage counts something that happened in the warm-up, and that a metric leaves out. */
function isCountedInWarmUp(run: RunSummary, damage: Damage): boolean {
  const warmUpUs = run.metrics['warm_up']! * 1e6;
  switch (damage.kind) {
    case 'failed': {
      // The 367 in "50 of 367 requests failed".
      const ended = sum(run.slices, (slice) => requestsIn(slice) - slice.unanswered);
      return differs(run, ended, 'wait_count');
    }
    case 'slow':
      // The metrics count a request when it ends.
      return slicesIn(run, damage).some(
        (slice) => slowIn(slice, damage.limitUs!) > 0 && slice.atUs + slice.slowestUs < warmUpUs,
      );
    case 'outage':
    case 'election':
      return run.moments.some(
        ({ kind, atUs }) => kind === 'elected' && atUs >= damage.fromUs && atUs <= Math.min(damage.toUs, warmUpUs),
      );
    case 'out-of-memory':
      return differs(run, damage.amount, 'out_of_memory_kills');
    default:
      return false;
  }
}
