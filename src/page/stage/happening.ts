import type { NarratedEvent } from '../../explain/why/story.js';
import { minorMomentText } from '../../explain/words/moment-text.js';
import { lastUntil } from '../../run/recording/lookup.js';
import type { Recording } from '../../run/recording/recording.js';
import { messageWords } from './message-words.js';
import type { Way, Ways } from './ways.js';

interface ToldRun {
  readonly recording: Recording;
  readonly ways: Ways;
  readonly story: readonly NarratedEvent[];
}

/** What happens exactly at this moment, in words; undefined if nothing does. Every step of the player has a sentence. */
export function happeningAt({ recording, ways, story }: ToldRun, atUs: number): string | undefined {
  const told = story.filter((each) => each.atUs === atUs).map(({ text }) => text);
  if (told.length > 0) return told.join(' ');
  const moment = recording.moments.find((each) => each.atUs === atUs);
  return (
    (moment && minorMomentText(moment)) ??
    onTheWay(ways, atUs) ??
    ofRequests(recording, atUs) ??
    lossAt(recording, atUs) ??
    (atUs === recording.endUs ? 'The run ends.' : undefined)
  );
}

/** Upper bound on simultaneous events. */
const MAX_AT_ONCE = 100;

/** What can be seen to leave, arrive or get lost. */
function onTheWay(ways: Ways, atUs: number): string | undefined {
  const near = [...ways.between(atUs - 1, atUs, MAX_AT_ONCE), ...ways.ofClients(atUs - 1, atUs, MAX_AT_ONCE).ways];
  const happening = near.flatMap((way) => {
    const word = wordOf(way, atUs);
    return word === undefined || way.kind === 'heartbeat' ? [] : [{ word, way }];
  });
  const first = happening.sort((a, b) => b.way.rank - a.way.rank)[0];
  return first && `${first.word}: ${first.way.sentence}`;
}

function wordOf({ sentUs, arrivedUs, lostUs }: Way, atUs: number): string | undefined {
  if (arrivedUs === atUs) return 'Arrives';
  if (sentUs === atUs) return 'Leaves';
  return lostUs === atUs ? 'Lost' : undefined;
}

/** What happens to a request without a dot that moves: it is made, or it fails, or its client is not on the stage. */
function ofRequests({ requests: { columns, kinds, errors }, members }: Recording, atUs: number): string | undefined {
  const request = (row: number): string => `request (${kinds[columns.kind[row]!]})`;
  const last = lastUntil(columns.issuedUs, atUs);
  if (columns.issuedUs[last] === atUs) return `A client makes a ${request(last)}.`;
  const ended = columns.endedUs.lastIndexOf(atUs, last);
  if (ended >= 0) {
    const error = errors[columns.error[ended]!];
    return `A ${request(ended)} ${error === undefined ? 'gets its response' : `fails: ${error}`}.`;
  }
  const received = columns.receivedUs.lastIndexOf(atUs, last);
  return received < 0 ? undefined : `A ${request(received)} reaches ${members[columns.member[received]!]}.`;
}

/** A message may be lost before the picture shows it, which lets it fly half of its way. */
function lossAt(recording: Recording, atUs: number): string | undefined {
  const { sentUs, droppedUs } = recording.messages.columns;
  const row = droppedUs.lastIndexOf(atUs, lastUntil(sentUs, atUs));
  return row < 0 ? undefined : `Lost: ${messageWords(recording, row).sentence}`;
}
