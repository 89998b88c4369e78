import { groups } from 'd3-array';
import { faultSpans, isOverAtOnce } from '../../run/recording/fault-spans.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { wordsOfFault } from '../words/fault-words.ts';
import type { Period } from './wait-chain.ts';

/** A fault that was in force during a period. */
export interface FaultRow {
  /** `m3's partition from its peers` */
  readonly text: string;
  /** The parts of that period in which it was in force. They have no length for a fault that is over at once. */
  readonly periods: readonly Period[];
}

/** The faults that were in force at some time of a period, in the order of their start. */
export function faultsDuring({ moments }: Recording, { fromUs, toUs }: Period): readonly FaultRow[] {
  const inForce = faultSpans(moments)
    .map((span) => (isOverAtOnce(span) ? { ...span, toUs: span.fromUs } : span))
    .filter((span) => span.fromUs < toUs && (span.toUs > fromUs || span.fromUs === fromUs));
  // The injections into the members of a zone share one noun, and so do the repetitions of a fault.
  return groups(inForce, (span) => wordsOfFault(span).noun).map(([text, spans]) => ({
    text,
    periods: spans.map((span) => ({ fromUs: Math.max(span.fromUs, fromUs), toUs: Math.min(span.toUs, toUs) })),
  }));
}
