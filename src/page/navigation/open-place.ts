/*
 * Keeps the URL (the *address*) and the playground in sync: navigating opens the scenario that the URL names, and editing
 * the scenario writes it back into the URL.
 * A `Place` is a route, parsed from the URL fragment. A *packed* run is a scenario and a playback time, compressed for a
 * URL. The *pinned* scenario is the one that it is compared with. A change that the URL does not hold yet is a *draft* (draft.ts).
 */
import { ref, watch } from 'vue';
import { parseEmbed } from '../embed/embed.ts';
import { QUESTIONS } from '../lessons/questions.ts';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { BadLink, packRun, type SharedRun, unpackRun } from '../share/link.ts';
import { isExercise, ownQuestion, restoreQuestion, shownRun } from '../share/question.ts';
import { openingUs } from '../stage/elections.ts';
import { formProblem, restoreSweep, sharedSweep } from '../sweep/shown-sweep.ts';
import { leaveDraft, resumeDraft, writeIntoAddress } from './draft.ts';
import { isAlreadyShown, isPlayground, type Place, place } from './place.ts';
import { questionNamed, SHIPPED } from './shipped.ts';

/** What the reader should know about the link that was opened; empty if nothing. */
export const notice = ref('');

/** The `contentKey` of what was opened from the URL; undefined once the page has written a change into the URL. */
let openedKey: string | undefined;

/** How long a person has to pause before a typed question is written into the URL, ms. Browsers limit how often the URL changes. */
const QUESTION_PAUSE_MS = 300;

/** The number of `open` calls in progress. The URL is not rewritten until all have finished. */
let pendingOpens = 0;

/** Starts the synchronisation. Call it once. */
export function followAddress(): void {
  watch(place, open, { immediate: true });
  watch([session.run, session.pinned, session.isRunning, player.isPlaying, sharedSweep, formProblem], writeAddress);
  watch([ownQuestion, isExercise], (_now, _before, onCleanup) => {
    const timer = setTimeout(writeAddress, QUESTION_PAUSE_MS);
    onCleanup(() => clearTimeout(timer));
  });
}

/** What an embed is about: a question, a scenario that ships, or a packed run. Undefined if it is none of them. */
export function placeOfSource(source: string): Place | undefined {
  if (QUESTIONS.some(({ name }) => name === source)) return { kind: 'question', name: source };
  if (SHIPPED.has(source)) return { kind: 'scenario', name: source };
  return /^\d/.test(source) ? { kind: 'run', packed: source } : undefined;
}

async function open(wanted: Place): Promise<void> {
  const next = wanted.kind === 'embed' ? placeOfSource(parseEmbed(wanted.address).source) : wanted;
  if (isAlreadyShown(wanted)) return;
  leaveDraft();
  restoreQuestion({});
  restoreSweep(undefined);
  if (next === undefined || !isPlayground(next)) return;
  notice.value = '';
  pendingOpens++;
  try {
    await (next.kind === 'run' ? openLink(next.packed) : openNamed(next));
  } catch (error) {
    if (!(error instanceof BadLink)) throw error;
    notice.value = error.message;
    // An embed must not fall back to the default run, which would be mistaken for the requested one.
    if (wanted.kind === 'embed') session.run.value = undefined;
    else await openNamed({ kind: 'question', name: undefined });
  } finally {
    pendingOpens--;
  }
  // The user may have changed something, such as opening a sweep, before the first answer was there.
  await writeAddress();
}

async function openNamed(next: Place): Promise<void> {
  const name = 'name' in next ? next.name : undefined;
  const question = name === undefined ? QUESTIONS[0] : questionNamed(name);
  const [text, pinned] = next.kind === 'scenario' ? [SHIPPED.get(next.name)] : [question?.scenario, question?.pinned];
  if (text === undefined) throw new BadLink(`This version of etcdsim has no ${next.kind} called "${name}".`);
  restoreQuestion({});
  openedKey = contentKey({ text, pinned });
  const played = session.open(text, pinned, { isPaired: true });
  resumeDraft();
  await played;
  const run = session.run.value;
  if (run?.text === text) player.seek(openingUs(run.recording, player.elections.value));
}

async function openLink(packed: string): Promise<void> {
  const shared = await unpackRun(packed);
  const { text, pinned, atS, version } = shared;
  restoreQuestion(shared);
  if (version !== __VERSION__) {
    notice.value = `This link was made by version ${version} of etcdsim. This is version ${__VERSION__}, so some results may differ.`;
  }
  // The session has read the text by the time this returns. Only the run is still to come.
  const played = session.open(text, pinned, shared);
  const { run, errors } = session;
  const problem = errors.value[0];
  if (problem !== undefined) throw new BadLink(`The scenario in this link has an error: ${problem.message}`);

  const sweepProblem = restoreSweep(shared.sweep, { isExercise: shared.hidesAnswer });
  if (sweepProblem !== '')
    notice.value = `The sweep in this link has an error, so this is a single run. ${sweepProblem}`;
  openedKey = contentKey({ ...shared, sweep: sharedSweep.value });
  resumeDraft();
  await played;
  if (run.value?.text === text) player.seek(run.value.recording.startUs + atS * 1e6);
}

/** The run that is shown, packed for a link. */
export async function packShown(): Promise<string | undefined> {
  const shown = shownRun();
  return shown && packRun(shown);
}

/** After a change of the scenario, and while a sweep is open, the address holds the run itself. */
async function writeAddress(): Promise<void> {
  const shown = shownRun();
  if (shown === undefined || pendingOpens > 0 || session.isRunning.value || !isPlayground(place.value)) return;
  // A link cannot hold a sweep whose form has an error, so that remains a draft.
  if (formProblem.value !== '') return;
  if (contentKey(shown) === openedKey && place.value.draft === undefined) return;
  const packed = await packRun(shown);

  // The page may have changed meanwhile. If the text has errors, it is not the one that is shown, and remains a draft.
  const now = shownRun();
  const isCurrent = now !== undefined && contentKey(now) === contentKey(shown) && shown.text === session.text.value;
  if (!isCurrent || pendingOpens > 0 || formProblem.value !== '' || !isPlayground(place.value)) return;
  openedKey = undefined;
  notice.value = '';
  writeIntoAddress(packed);
}

/** A string that changes whenever the content of a link does, apart from its playback time. */
function contentKey({ text, pinned, question, hidesAnswer, sweep }: Omit<SharedRun, 'atS' | 'version'>): string {
  return JSON.stringify([text, pinned, question, hidesAnswer, sweep]);
}
