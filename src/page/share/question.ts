/*
 * The question that the page shows as the title of a run, and the state that goes into a shared link or a saved report.
 * The question is the user's own, or else one of the playground's examples (`QUESTIONS`), or else one of its menu.
 */
import { computed, ref } from 'vue';
import { QUESTIONS } from '../lessons/questions.ts';
import { menuQuestion } from '../navigation/shipped.ts';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { currentVerdict } from '../shown-run.ts';
import { sharedSweep } from '../sweep/shown-sweep.ts';
import type { SharedRun } from './link.ts';

/** The reader's own question, or that of whoever sent the link; empty if there is none. */
export const ownQuestion = ref('');

/** Whether links and files begin without the answer, as an exercise. */
export const isExercise = ref(false);

/** Whether the reader has still to ask for the answer. */
export const isAnswerHidden = ref(false);

/** Shows the question that came with a link or a file, or none. */
export function restoreQuestion({
  question = '',
  hidesAnswer = false,
}: Pick<SharedRun, 'question' | 'hidesAnswer'>): void {
  ownQuestion.value = question;
  isExercise.value = hidesAnswer;
  isAnswerHidden.value = hidesAnswer;
}

const scenarioName = computed(() => session.valid.value?.settings.name ?? '');
const ofMenu = computed(() => menuQuestion(scenarioName.value));

/** The question that the run answers; empty if there is none. */
export const askedQuestion = computed((): string => {
  const text = session.text.value;
  // Until the run has finished, an example question is recognised by its scenario's text.
  const pending = session.run.value?.text === text ? undefined : QUESTIONS.find(({ scenario }) => scenario === text);
  const answered = session.hasResult.value ? currentVerdict.value?.question : undefined;
  const example = pending ?? QUESTIONS.find(({ name }) => name === answered);
  const fromMenu = ofMenu.value;
  const isOpen = fromMenu?.scenario === text && (fromMenu.pinned === undefined || session.isComparing.value);
  return ownQuestion.value.trim() || (example?.text ?? (isOpen ? fromMenu.text : ''));
});

/** The run and the moment that are shown, with the reader's question and sweep. */
export function shownRun(): SharedRun | undefined {
  const run = session.run.value;
  if (run === undefined) return undefined;
  const question = ownQuestion.value.trim();
  const sweep = sharedSweep.value;
  // The run of a schedule, which has no text, may be left over from before a scenario was opened.
  const isSchedule = run.schedule !== undefined && session.text.value === '';
  return {
    // An edit counts at once, even if its run is still in progress or was stopped.
    text: isSchedule ? '' : (session.valid.value?.text ?? ''),
    sweep,
    atS: player.nowSec.value,
    pinned: (session.counterpart.value ?? session.pinned.value)?.text,
    ...(session.isPaired.value && { isPaired: true }),
    version: __VERSION__,
    ...(question !== '' && { question, hidesAnswer: isExercise.value }),
  };
}
