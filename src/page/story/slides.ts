/*
 * Turns a run's *story*, the list of its major events with a sentence each, into the slides of a full-screen presentation.
 * Each slide shows the cluster at one point in time.
 */
import type { NarratedEvent } from '../../explain/why/story.ts';
import { valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';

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
 * The slides of a run, in strictly increasing order of time.
 *
 * @param ending the run's result, for the last slide
 * @param travelUs how long a message between members takes
 */
export function slidesOf(
  recording: Recording,
  story: readonly NarratedEvent[],
  { ending, travelUs }: { readonly ending: string; readonly travelUs: number },
): readonly Slide[] {
  const groups: { atUs: number; texts: string[]; sends: boolean }[] = [];
  // Drop a milestone at the very end of the run, which `ending` already reports.
  const events = story.filter(
    ({ atUs, moment }) => moment?.kind !== 'milestone-reached' || atUs < recording.endUs - AT_ONCE_US,
  );
  const narrated = [...withoutRepeatedCampaigns(events), ...introduction(recording, story)].sort(
    (a, b) => a.atUs - b.atUs,
  );

  // Merge events that are almost simultaneous. `sends` is true if they all send a vote or a vote request.
  for (const each of narrated) {
    const { atUs, text } = each;
    const sends = each.moment?.kind === 'campaigned' || each.isVote === true;
    const last = groups.at(-1);
    const joins =
      last !== undefined &&
      (atUs === last.atUs || (atUs - last.atUs < AT_ONCE_US && last.texts.length < MAX_SENTENCES));
    if (joins)
      groups[groups.length - 1] = { atUs, texts: [...new Set([...last.texts, text])], sends: sends && last.sends };
    else groups.push({ atUs, texts: [text], sends });
  }
  // Events at the very end of the run share the last slide.
  const closing = groups.at(-1)?.atUs === recording.endUs ? groups.pop()!.texts : [];
  const slides = groups.map(({ atUs, texts, sends }, i): Slide => {
    // Delay the slide of a vote or a vote request, so that the message is seen in flight.
    const roomUs = (groups[i + 1]?.atUs ?? recording.endUs) - atUs;
    return { atUs: atUs + (sends ? Math.floor(Math.min(travelUs, roomUs) / 2) : 0), text: texts.join(' ') };
  });
  return [...slides, { atUs: recording.endUs, text: [...closing, ending].join(' ') }];
}

/** Without a majority, members ask for votes until the run ends. Only the first campaigns are shown. */
function withoutRepeatedCampaigns(story: readonly NarratedEvent[]): readonly NarratedEvent[] {
  let campaigns = new Map<string, number>();
  let isRepeated = false;
  const winning = new Set(
    story.flatMap(({ moment }, i) => (moment?.kind === 'became-leader' ? campaignBefore(story, i, moment.member) : [])),
  );
  return story.filter((narrated) => {
    const { moment } = narrated;
    if (moment?.kind === 'campaigned') {
      if (moment.cause.kind === 'pre-vote-won') return !isRepeated;
      campaigns.set(moment.member, (campaigns.get(moment.member) ?? 0) + 1);
      isRepeated = campaigns.get(moment.member)! > MAX_CAMPAIGNS && !winning.has(narrated);
      return !isRepeated;
    }
    // The votes of an omitted campaign are omitted too.
    if (moment === undefined) return !(isRepeated && narrated.isVote);
    if (moment.kind === 'became-leader' || moment.kind === 'fault-struck') campaigns = new Map();
    return true;
  });
}

/** The event with which a member began the campaign that it has won at this index of the story. */
function campaignBefore(story: readonly NarratedEvent[], index: number, winner: string): readonly NarratedEvent[] {
  for (let i = index - 1; i >= 0; i--) {
    const { moment } = story[i]!;
    if (moment?.kind === 'campaigned' && moment.member === winner && moment.cause.kind !== 'pre-vote-won')
      return [story[i]!];
  }
  return [];
}

/** An extra event just before the first fault. It shows the healthy cluster, and explains the rings (election timers). */
function introduction(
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
