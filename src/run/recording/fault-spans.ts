import type { Injection } from '../../model/faults/index.js';
import type { SummaryMoment } from '../judging/experiments/summary.js';
import type { Moment } from './recording.js';

/** One injection of a fault, and how long it lasted. */
export interface FaultSpan extends Injection {
  readonly fromUs: number;
  /** Infinity if it lasts to the end of the run. */
  readonly toUs: number;
}

/** All injections, in the order in which they began. */
export function faultSpans(moments: readonly (Moment | SummaryMoment)[]): readonly FaultSpan[] {
  const spans: (Injection & { fromUs: number; toUs: number })[] = [];
  for (const moment of moments) {
    if (moment.kind === 'fault-struck') {
      const { kind: _, atUs, ...injection } = moment;
      // Nothing announces the end of a leadership transfer.
      const toUs = moment.effect === 'leader-transfer' ? atUs : Number.POSITIVE_INFINITY;
      spans.push({ ...injection, fromUs: atUs, toUs });
    } else if (moment.kind === 'fault-ended') {
      const open = spans.find(
        ({ index, member, toUs }) =>
          index === moment.index && member === moment.member && toUs === Number.POSITIVE_INFINITY,
      );
      if (open !== undefined) open.toUs = moment.atUs;
    }
  }
  return spans;
}
