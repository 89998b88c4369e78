/* Explains a leader change in a recorded run. The recording's `moments` are its notable events, such as campaigns and faults. */

import { faultSpans } from '../../run/recording/fault-spans.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { durationText } from '../../words/duration.ts';
import { wordsOfFault } from '../words/fault-words.ts';
import { Silences } from './silence.ts';
import type { NarratedEvent } from './story.ts';

/** Why another member leads, as a short chain of causes. */
export interface LeaderChange {
  /** `m2 leads because m1 was killed.` */
  readonly title: string;
  /** The time without a leader. */
  readonly reason: string;
  /** From the first cause to the election, in the order in which they happened. */
  readonly causes: readonly NarratedEvent[];
}

/**
 * Explains an election.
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
  const campaign = moments.find(
    (moment) =>
      moment.kind === 'campaigned' && moment.member === member && moment.atUs > sinceUs && moment.atUs <= electedUs,
  );
  const cause = campaign?.kind === 'campaigned' ? campaign.cause : undefined;
  if (cause?.kind === 'leader-transfer') {
    return {
      title: `${member} leads because ${cause.from} handed over to it.`,
      reason: `That took ${durationText(electedUs - campaign!.atUs)}.`,
      causes: between(story, sinceUs, electedUs).slice(-5),
    };
  }
  if (cause?.kind !== 'leader-silent' || cause.leader === undefined) {
    return { title: `${member} was elected.`, reason: '', causes: between(story, sinceUs, electedUs).slice(-5) };
  }

  // The election timer fired. Find out why the old leader was silent, and start the chain at that fault, if there is one.
  const { leader, silentUs } = cause;
  const silence = { member, leader, silentUs, atUs: campaign!.atUs };
  const why = new Silences(recording).causeOf(silence) ?? `it heard nothing from ${leader}`;
  const silentSinceUs = campaign!.atUs - silentUs;
  const injection = faultSpans(moments).findLast(
    (fault) => fault.fromUs <= campaign!.atUs && why === wordsOfFault(fault).past,
  );
  return {
    title: `${member} leads because ${why}.`,
    reason: `Nothing was heard from ${leader} for ${durationText(silentUs)}, and the election took ${durationText(electedUs - campaign!.atUs)}.`,
    causes: between(story, Math.min(injection?.fromUs ?? silentSinceUs, silentSinceUs), electedUs).slice(-6),
  };
}

function between(story: readonly NarratedEvent[], fromUs: number, toUs: number): readonly NarratedEvent[] {
  return story.filter(({ atUs }) => atUs >= fromUs && atUs <= toUs);
}
