/*
 * Describes the event at which playback is paused, for the status line. It prefers the run's *story* (its major events,
 * already in words), then minor events, then messages and requests. A `Way` is one drawn trip of a message, request or
 * response.
 */
import type { NarratedEvent } from '../../explain/why/story.ts';
import { minorMomentText } from '../../explain/words/moment-text.ts';
import { lastIndexUntil } from '../../run/recording/lookup.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { messageWords } from './message-words.ts';
import type { Way, Ways } from './ways.ts';

interface NarratedRun {
  readonly recording: Recording;
  readonly ways: Ways;
  readonly story: readonly NarratedEvent[];
}

/** What happens exactly at this moment, in words; undefined if nothing does. Every step of the player has a sentence. */
export function happeningAt({ recording, ways, story }: NarratedRun, atUs: number): string | undefined {
  const narrated = story.filter((each) => each.atUs === atUs).map(({ text }) => text);
  if (narrated.length > 0) return narrated.join(' ');
  const moment = recording.moments.find((each) => each.atUs === atUs);
  return (
    (moment && minorMomentText(moment)) ??
    messageText(ways, atUs) ??
    requestText(recording, atUs) ??
    lossText(recording, atUs) ??
    (atUs === recording.endUs ? 'The run ends.' : undefined)
  );
}

/** Upper bound on simultaneous events. */
const MAX_AT_ONCE = 100;

/** Describes the most important message that leaves, arrives or is lost at this time, ignoring heartbeats. */
function messageText(ways: Ways, atUs: number): string | undefined {
  const near = [...ways.between(atUs - 1, atUs, MAX_AT_ONCE), ...ways.ofClients(atUs - 1, atUs, MAX_AT_ONCE).ways];
  const happening = near.flatMap((way) => {
    const word = verbAt(way, atUs);
    return word === undefined || way.kind === 'heartbeat' ? [] : [{ word, way }];
  });
  const first = happening.sort((a, b) => b.way.rank - a.way.rank)[0];
  return first && `${first.word}: ${first.way.sentence}`;
}

function verbAt({ sentUs, arrivedUs, lostUs }: Way, atUs: number): string | undefined {
  if (arrivedUs === atUs) return 'Arrives';
  if (sentUs === atUs) return 'Leaves';
  return lostUs === atUs ? 'Lost' : undefined;
}

/** Describes a request's event that is not drawn: it is issued, it fails, or its client is not in the drawing. */
function requestText({ requests: { columns, kinds, errors }, members }: Recording, atUs: number): string | undefined {
  const request = (row: number): string => `request (${kinds[columns.kind[row]!]})`;
  const last = lastIndexUntil(columns.issuedUs, atUs);
  if (columns.issuedUs[last] === atUs) return `A client makes a ${request(last)}.`;
  const ended = columns.endedUs.lastIndexOf(atUs, last);
  if (ended >= 0) {
    const error = errors[columns.error[ended]!];
    return `A ${request(ended)} ${error === undefined ? 'gets its response' : `fails: ${error}`}.`;
  }
  const received = columns.receivedUs.lastIndexOf(atUs, last);
  return received < 0 ? undefined : `A ${request(received)} reaches ${members[columns.member[received]!]}.`;
}

/** Describes a message that is dropped at this time. The drawing may show the loss later, when the message is halfway. */
function lossText(recording: Recording, atUs: number): string | undefined {
  const { sentUs, droppedUs } = recording.messages.columns;
  const row = droppedUs.lastIndexOf(atUs, lastIndexUntil(sentUs, atUs));
  return row < 0 ? undefined : `Lost: ${messageWords(recording, row).sentence}`;
}
