import type { NarratedEvent } from '../../explain/why/story.js';
import { valueAt } from '../../run/recording/lookup.js';
import { type Recording, ROLES } from '../../run/recording/recording.js';

/** A moment of a run with its sentence. */
export interface Slide {
  readonly atUs: number;
  readonly text: string;
}

/** How long before the first fault the cluster is shown as it was, µs. */
const BEFORE_US = 300_000;
/** Maximum number of failed campaigns to narrate per member. */
const MAX_CAMPAIGNS = 2;
/** Events within this time share a slide, µs. */
const AT_ONCE_US = 1500;
/** More sentences than this do not fit on the screen. */
const MAX_SENTENCES = 2;

/**
 * Any run as a story: what happened in it, a moment at a time, and its result. Each slide is later than the one before.
 *
 * @param ending what the run has shown
 * @param travelUs how long a message between members takes
 */
export function slidesOf(
  recording: Recording,
  story: readonly NarratedEvent[],
  { ending, travelUs }: { readonly ending: string; readonly travelUs: number },
): readonly Slide[] {
  const moments: { atUs: number; texts: string[]; sends: boolean }[] = [];
  // The last milestone of a workload is what the ending says, too.
  const news = story.filter(
    ({ atUs, moment }) => moment?.kind !== 'milestone-reached' || atUs < recording.endUs - AT_ONCE_US,
  );
  const told = [...withoutVainCampaigns(news), ...calmBefore(recording, story)].sort((a, b) => a.atUs - b.atUs);
  for (const each of told) {
    const { atUs, text } = each;
    const sends = each.moment?.kind === 'campaigned' || each.isVote === true;
    const last = moments.at(-1);
    const joins =
      last !== undefined &&
      (atUs === last.atUs || (atUs - last.atUs < AT_ONCE_US && last.texts.length < MAX_SENTENCES));
    if (joins)
      moments[moments.length - 1] = { atUs, texts: [...new Set([...last.texts, text])], sends: sends && last.sends };
    else moments.push({ atUs, texts: [text], sends });
  }
  // A run often ends with what it waited for, or with what went wrong.
  const closing = moments.at(-1)?.atUs === recording.endUs ? moments.pop()!.texts : [];
  const slides = moments.map(({ atUs, texts, sends }, i): Slide => {
    // A question or a vote is best seen on its way.
    const roomUs = (moments[i + 1]?.atUs ?? recording.endUs) - atUs;
    return { atUs: atUs + (sends ? Math.floor(Math.min(travelUs, roomUs) / 2) : 0), text: texts.join(' ') };
  });
  return [...slides, { atUs: recording.endUs, text: [...closing, ending].join(' ') }];
}

/** Without a majority, members ask for votes until the run ends. Only the first campaigns are shown. */
function withoutVainCampaigns(story: readonly NarratedEvent[]): readonly NarratedEvent[] {
  let campaigns = new Map<string, number>();
  let isRepeated = false;
  const winning = new Set(
    story.flatMap(({ moment }, i) => (moment?.kind === 'became-leader' ? campaignBefore(story, i, moment.member) : [])),
  );
  return story.filter((told) => {
    const { moment } = told;
    if (moment?.kind === 'campaigned') {
      if (moment.cause.kind === 'pre-vote-won') return !isRepeated;
      campaigns.set(moment.member, (campaigns.get(moment.member) ?? 0) + 1);
      isRepeated = campaigns.get(moment.member)! > MAX_CAMPAIGNS && !winning.has(told);
      return !isRepeated;
    }
    // The answers to a campaign that is left out go with it.
    if (moment === undefined) return !(isRepeated && told.isVote);
    if (moment.kind === 'became-leader' || moment.kind === 'fault-struck') campaigns = new Map();
    return true;
  });
}

/** The event with which a member began the campaign that it has won at this place of the story. */
function campaignBefore(story: readonly NarratedEvent[], place: number, winner: string): readonly NarratedEvent[] {
  for (let i = place - 1; i >= 0; i--) {
    const { moment } = story[i]!;
    if (moment?.kind === 'campaigned' && moment.member === winner && moment.cause.kind !== 'pre-vote-won')
      return [story[i]!];
  }
  return [];
}

/** The cluster just before its first fault, which is also where the rings are explained. */
function calmBefore(
  { startUs, members, states }: Recording,
  story: readonly NarratedEvent[],
): readonly NarratedEvent[] {
  const atUs = (story.find(({ moment }) => moment?.kind === 'fault-struck')?.atUs ?? startUs) - BEFORE_US;
  const leader = members.find((_, i) => ROLES[valueAt(states[i]!.role, atUs)] === 'leader');
  if (atUs <= startUs || leader === undefined || members.length === 1) return [];
  return [
    {
      atUs,
      text: `${leader} leads. Its heartbeats keep the rings of the others from running down.`,
      moment: undefined,
    },
  ];
}
