import { greatest } from 'd3-array';
import type { JudgedRun } from '../../explain/verdict/verdict.js';
import type { NarratedEvent } from '../../explain/why/story.js';
import { lengthOf } from '../../run/judging/experiments/summary.js';
import { faultSpans } from '../../run/recording/fault-spans.js';
import { decisiveVoteUs, electionsOf } from '../stage/elections.js';

/** The part of a run that decides its answer. */
export interface DecisiveSeconds {
  /** What happens in it; a few events at most, and none in a calm run. */
  readonly events: readonly NarratedEvent[];
  /** Its beginning, the times of its events, and its end. */
  readonly stopsUs: readonly number[];
  /** The one moment that shows most. */
  readonly stillUs: number;
}

const MAX_EVENTS = 5;
/** Before the first event and after the last, in times that a message takes between members. */
const AROUND = 5;
/** Of a calm run, enough for a few requests. */
const CALM = 16;

export interface Viewing {
  readonly story: readonly NarratedEvent[];
  /** How long a message between members takes. */
  readonly travelUs: number;
  /** The moment that the reader looks at. A run in which nothing fails has none that is better. */
  readonly nowUs: number;
}

/** From the fault before the longest time without an answer to the election that follows it, or else to the fault's end. */
export function decisiveSeconds(run: JudgedRun, { story, travelUs, nowUs }: Viewing): DecisiveSeconds {
  const { recording } = run;
  const within = (atUs: number): number => Math.max(recording.startUs, Math.min(recording.endUs, atUs));
  const faults = faultSpans(recording.moments);
  const outage = greatest(run.summary.stalls, lengthOf);
  const fault = faults.findLast(({ fromUs }) => fromUs < recording.startUs + (outage?.toUs ?? 0)) ?? faults[0];
  const elections = electionsOf(recording).filter(({ toUs }) => toUs > (fault?.fromUs ?? recording.startUs));
  const nextFaultUs = faults.find(({ fromUs }) => fromUs > (fault?.fromUs ?? 0))?.fromUs ?? recording.endUs;
  const election = elections.find(({ fromUs }) => fromUs < nextFaultUs);
  const firstUs = fault?.fromUs ?? election?.fromUs;
  if (firstUs === undefined) {
    // The clients need a moment to connect.
    const atUs = nowUs > recording.startUs ? nowUs : (recording.startUs + recording.endUs) / 2;
    const fromUs = within(Math.min(atUs, recording.endUs - CALM * travelUs));
    return { events: [], stopsUs: [fromUs, within(fromUs + CALM * travelUs)], stillUs: fromUs };
  }
  const lastUs = within(election?.toUs ?? fault!.toUs);
  const all = story.filter(({ atUs }) => atUs >= firstUs && atUs <= lastUs);
  const events = all.length > MAX_EVENTS ? [...all.slice(0, MAX_EVENTS - 2), ...all.slice(-2)] : all;
  const stopsUs = [
    firstUs - AROUND * travelUs,
    firstUs,
    ...events.map(({ atUs }) => atUs),
    lastUs,
    lastUs + AROUND * travelUs,
  ];
  const stillUs = election?.winner === undefined ? (firstUs + lastUs) / 2 : decisiveVoteUs(recording, [election]);
  return { events, stopsUs: [...new Set(stopsUs.map(within))], stillUs };
}

/** The moments of an animation. Each stretch between two stops gets as many, so that it slows down where much happens. */
export function framesOf({ stopsUs }: DecisiveSeconds, count: number): readonly number[] {
  return Array.from({ length: count }, (_, frame) => {
    const place = (frame / (count - 1)) * (stopsUs.length - 1);
    const [fromUs, toUs] = [stopsUs[Math.floor(place)]!, stopsUs[Math.ceil(place)]!];
    return fromUs + (place % 1) * (toUs - fromUs);
  });
}
