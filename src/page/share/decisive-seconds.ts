/*
 * Chooses the part of a run that an exported PNG or GIF shows, typically from a fault to the election that follows it.
 * A *calm* run has neither faults nor elections. The *story* is the list of a run's events, each with a sentence.
 */
import { greatest } from 'd3-array';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import type { NarratedEvent } from '../../explain/why/story.ts';
import { faultSpans } from '../../run/recording/fault-spans.ts';
import { lengthOf } from '../../run/summary/summary.ts';
import { decisiveVoteUs, electionsOf } from '../stage/elections.ts';

/** The excerpt of a run that best explains its result. */
export interface DecisiveSeconds {
  /** What happens in it; a few events at most, and none in a calm run. */
  readonly events: readonly NarratedEvent[];
  /** The key frames: the excerpt's start, the times of its events, and its end. */
  readonly stopsUs: readonly number[];
  /** The time to show in a still image. */
  readonly stillUs: number;
}

const MAX_EVENTS = 5;
/** The padding before the first event and after the last, in one-way delays between members. */
const PADDING_DELAYS = 5;
/** The length of a calm run's excerpt, in one-way delays: enough for a few requests. */
const CALM_DELAYS = 16;

export interface Viewing {
  readonly story: readonly NarratedEvent[];
  /** How long a message between members takes. */
  readonly travelUs: number;
  /** The playback position, at which the excerpt of a calm run starts. */
  readonly nowUs: number;
}

/** The excerpt from the fault behind the longest outage to the end of the following election, or else to the fault's end. */
export function decisiveSeconds(run: JudgedRun, { story, travelUs, nowUs }: Viewing): DecisiveSeconds {
  const { recording } = run;
  const clampToRun = (atUs: number): number => Math.max(recording.startUs, Math.min(recording.endUs, atUs));

  // Take the last fault that began before the longest outage ended, and an election that began before the next fault.
  const faults = faultSpans(recording.moments);
  const outage = greatest(run.summary.stalls, lengthOf);
  const fault = faults.findLast(({ fromUs }) => fromUs < recording.startUs + (outage?.toUs ?? 0)) ?? faults[0];
  const elections = electionsOf(recording).filter(({ toUs }) => toUs > (fault?.fromUs ?? recording.startUs));
  const nextFaultUs = faults.find(({ fromUs }) => fromUs > (fault?.fromUs ?? 0))?.fromUs ?? recording.endUs;
  const election = elections.find(({ fromUs }) => fromUs < nextFaultUs);
  const firstUs = fault?.fromUs ?? election?.fromUs;
  if (firstUs === undefined) {
    // A calm run. At its very start the clients are still connecting, so the middle is shown instead.
    const atUs = nowUs > recording.startUs ? nowUs : (recording.startUs + recording.endUs) / 2;
    const fromUs = clampToRun(Math.min(atUs, recording.endUs - CALM_DELAYS * travelUs));
    return { events: [], stopsUs: [fromUs, clampToRun(fromUs + CALM_DELAYS * travelUs)], stillUs: fromUs };
  }

  // If there are too many events, keep the first ones and the last two.
  const lastUs = clampToRun(election?.toUs ?? fault!.toUs);
  const all = story.filter(({ atUs }) => atUs >= firstUs && atUs <= lastUs);
  const events = all.length > MAX_EVENTS ? [...all.slice(0, MAX_EVENTS - 2), ...all.slice(-2)] : all;
  const stopsUs = [
    firstUs - PADDING_DELAYS * travelUs,
    firstUs,
    ...events.map(({ atUs }) => atUs),
    lastUs,
    lastUs + PADDING_DELAYS * travelUs,
  ];
  const stillUs = election?.winner === undefined ? (firstUs + lastUs) / 2 : decisiveVoteUs(recording, [election]);
  return { events, stopsUs: [...new Set(stopsUs.map(clampToRun))], stillUs };
}

/** The times of `count` frames. Each gap between key frames gets equally many, so the animation slows down where much happens. */
export function framesOf({ stopsUs }: DecisiveSeconds, count: number): readonly number[] {
  return Array.from({ length: count }, (_, frame) => {
    const position = (frame / (count - 1)) * (stopsUs.length - 1);
    const [fromUs, toUs] = [stopsUs[Math.floor(position)]!, stopsUs[Math.ceil(position)]!];
    return fromUs + (position % 1) * (toUs - fromUs);
  });
}
