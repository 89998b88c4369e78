/*
 * Divides a scenario's faults into the steps of a plan. steps.ts then finds what each step adds to a run's damage.
 *
 * A *step* is the faults that are due at the same time, and a *plan* has two or more steps. A *fault* is an index into
 * `scenario.faults`, and a *span* is the time in which one injection of a fault acted.
 */

import { max } from 'd3-array';
import { type FaultSpan, faultSpans, isOverAtOnce } from '../../../run/recording/fault-spans.ts';
import type { RunSummary } from '../../../run/summary/summary.ts';
import type { ExperimentRunner, Subset } from './experiment-runner.ts';

export interface Step {
  readonly atUs: number;
  /** When it stopped acting. This equals `atUs` if it is over at once, and is infinite if it never ends. */
  readonly endUs: number;
  readonly faults: Subset;
  /** The faults of the earlier steps. */
  readonly before: Subset;
  /** The faults of the earlier steps and of this one. */
  readonly after: Subset;
  /** The spans of earlier steps that were still acting when it was due. */
  readonly during: readonly FaultSpan[];
}

/**
 * The steps in chronological order.
 *
 * @param dueUs when each fault is due, by its index
 */
export function stepsOf(runner: ExperimentRunner, run: RunSummary, dueUs: readonly number[]): readonly Step[] {
  const spans = faultSpans(run.moments);
  const lastingSpans = spans.filter((span) => !isOverAtOnce(span));
  // A member stays down after its removal, but its crash no longer concerns the cluster.
  const isRemovedSince = ({ member, fromUs }: FaultSpan, untilUs: number): boolean =>
    spans.some(
      (other) =>
        other.member === member &&
        other.form === 'remove' &&
        isOverAtOnce(other) &&
        !other.isRefused &&
        other.fromUs >= fromUs &&
        other.fromUs < untilUs,
    );
  const spansOf = (faults: Subset): readonly FaultSpan[] => {
    const injected = runner.injectedBy(faults);
    return lastingSpans.filter(({ index }) => injected.includes(index));
  };

  return [...Map.groupBy(runner.all, (fault) => dueUs[fault]!)].map(([atUs, faults]) => {
    const before = runner.all.filter((fault) => dueUs[fault]! < atUs);
    return {
      atUs,
      endUs: max(spansOf(faults), ({ toUs }) => toUs) ?? atUs,
      faults,
      before,
      after: [...before, ...faults],
      during: spansOf(before).filter((span) => span.fromUs <= atUs && atUs < span.toUs && !isRemovedSince(span, atUs)),
    };
  });
}
