/* Describes a leader change in a recorded run. The recording's `moments` are its notable events, such as campaigns and faults. */

import { faultSpans, isOverAtOnce } from '../../run/recording/fault-spans.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { durationText } from '../../words/duration.ts';
import { listed, sentences } from '../../words/list.ts';
import { wordsOfFault } from '../words/fault-words.ts';
import { faultsDuring } from './faults-during.ts';
import type { NarratedEvent } from './story.ts';
import { periodsOf } from './wait-chain.ts';

/** What led up to an election. It blames no fault, since a recording shows only what coincided. */
export interface LeaderChange {
  /** `m2 was elected after it heard nothing from m1 for 1.3 s.` */
  readonly title: string;
  /** How long the election took, and the faults that were in force. */
  readonly reason: string;
  /** The last events up to the election, in the order in which they happened. */
  readonly events: readonly NarratedEvent[];
}

/**
 * Describes an election.
 *
 * @param story the recording's events in words, in chronological order
 * @param electedUs when the member became the leader
 */
export function leaderChange(
  recording: Recording,
  story: readonly NarratedEvent[],
  electedUs: number,
): LeaderChange | undefined {
  const { moments } = recording;
  const election = moments.find((moment) => moment.kind === 'became-leader' && moment.atUs === electedUs);
  if (election?.kind !== 'became-leader') return undefined;
  const { member } = election;
  const previousElection = moments.findLast((moment) => moment.kind === 'became-leader' && moment.atUs < electedUs);
  const sinceUs = previousElection?.atUs ?? 0;
  // An earlier campaign, after which the member followed a leader again, is no part of this election.
  const state = recording.states[recording.members.indexOf(member)]!;
  const [leaderless] = periodsOf(state.leader, -1, { fromUs: electedUs - 1, toUs: electedUs });
  const earliestUs = Math.max(sinceUs + 1, leaderless?.fromUs ?? 0);
  const campaign = moments.find(
    (moment) =>
      moment.kind === 'campaigned' && moment.member === member && moment.atUs >= earliestUs && moment.atUs <= electedUs,
  );
  const cause = campaign?.kind === 'campaigned' ? campaign.cause : undefined;
  if (cause?.kind === 'leader-transfer') {
    return {
      title: `${member} leads because ${cause.from} handed over to it.`,
      reason: `That took ${durationText(electedUs - campaign!.atUs)}.`,
      events: between(story, sinceUs, electedUs).slice(-5),
    };
  }
  if (cause?.kind !== 'leader-silent' || cause.leader === undefined) {
    return { title: `${member} was elected.`, reason: '', events: between(story, sinceUs, electedUs).slice(-5) };
  }

  // The election timer fired.
  const { leader, silentUs } = cause;
  const silentSinceUs = campaign!.atUs - silentUs;
  // A leader that is removed still replicates its removal, so that comes just before its silence.
  const removal = faultSpans(moments).findLast(
    (span) =>
      span.member === leader &&
      (span.form === 'remove' || span.form === 'replace') &&
      !span.isRefused &&
      span.fromUs >= sinceUs &&
      span.fromUs < silentSinceUs,
  );
  const faults = faultsDuring(recording, { fromUs: silentSinceUs, toUs: electedUs }).map(({ text }) => text);
  if (removal !== undefined && isOverAtOnce(removal)) faults.unshift(wordsOfFault(removal).noun);
  return {
    title: `${member} was elected after it heard nothing from ${leader} for ${durationText(silentUs)}.`,
    reason: sentences(
      `The election then took ${durationText(electedUs - campaign!.atUs)}.`,
      faults.length === 0 ? 'No fault was in force meanwhile.' : `Faults in force meanwhile: ${listed(faults)}.`,
    ),
    events: between(story, silentSinceUs, electedUs).slice(-6),
  };
}

function between(story: readonly NarratedEvent[], fromUs: number, toUs: number): readonly NarratedEvent[] {
  return story.filter(({ atUs }) => atUs >= fromUs && atUs <= toUs);
}
