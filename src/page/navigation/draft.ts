/*
 * Keeps what the user has typed for as long as the URL (the *address*) does not hold it.
 *
 * The address holds a scenario only if it is valid and its run has ended, and only without the secrets of its URLs. The address of a
 * report never holds one. Anything else is a *draft*: the editor's text, the user's own question, and the form of an open sweep.
 * Every keystroke stores the draft in this tab, and the address gets a suffix that names it, as in `#/ask/election/draft-k3x9`.
 * A reload and the back button therefore find the draft, whereas a shared link, which has no suffix, opens what was shared.
 * Other tabs do not have the draft, and ignore the suffix.
 */
import { watch } from 'vue';
import { withoutScenarioSecrets } from '../../scenario/secrets.ts';
import { session } from '../session.ts';
import { isExercise, ownQuestion } from '../share/question.ts';
import { readForm, type SweepForm } from '../sweep/form.ts';
import { form, isSweeping, showForm } from '../sweep/shown-sweep.ts';
import { panel } from './panel.ts';
import { addDraftToUrl, isPlayground, place, updateUrl } from './place.ts';
import { readFromTab, storeInTab } from './tab-storage.ts';

interface Draft {
  readonly text: string;
  readonly question: string;
  readonly isExercise: boolean;
  readonly sweep: SweepForm | undefined;
}

/** What the address opens without a draft, as JSON. Undefined while nothing is open, or something else is being opened. */
let addressed: string | undefined;
/** Names the draft of the current history entry. Undefined until the first change, which creates that entry. */
let draftId: string | undefined;
/** Whether a reload would lose a draft, because the browser has refused to store it. */
let isDraftAtRisk = false;

const keyOf = (id: string): string => `etcdsim draft ${id}`;
const newDraftId = (): string => Math.random().toString(36).slice(2);

function currentDraft(text = session.text.value): string {
  const draft: Draft = {
    text,
    question: ownQuestion.value,
    isExercise: isExercise.value,
    sweep: isSweeping.value ? form.value : undefined,
  };
  return JSON.stringify(draft);
}

/** Starts storing drafts. Call it once. */
export function keepDrafts(): void {
  // Closing a sweep begins a new history entry, so that the back button returns to the sweep.
  watch(
    isSweeping,
    (isOpen) => {
      if (!isOpen && addressed !== undefined) draftId = undefined;
    },
    { flush: 'sync' },
  );
  watch([session.text, ownQuestion, isExercise, isSweeping, form], storeDraft, { flush: 'sync' });
  // The browser asks the user before it discards the page.
  addEventListener('beforeunload', (event) => {
    if (isDraftAtRisk) event.preventDefault();
  });
}

function storeDraft(): void {
  if (addressed === undefined || !isPlayground(place.value)) return;
  const draft = currentDraft();
  const isNamed = place.value.draft !== undefined;
  if (draft === addressed && !isNamed) return;
  const newEntry = draftId === undefined;
  draftId ??= newDraftId();
  isDraftAtRisk = !storeInTab(keyOf(draftId), draft) && draft !== addressed;
  if (place.value.draft !== draftId) addDraftToUrl(draftId, { newEntry });
}

/** Call it before another scenario is opened, whose text must not overwrite the draft. */
export function leaveDraft(): void {
  addressed = undefined;
  draftId = undefined;
}

/** Call it as soon as the session has the text that the address names. It restores the address's draft, if this tab has it. */
export function resumeDraft(): void {
  const id = isPlayground(place.value) ? place.value.draft : undefined;
  const draft = id === undefined ? undefined : storedDraft(id);
  const opened = currentDraft();
  if (draft !== undefined) {
    draftId = id;
    ownQuestion.value = draft.question;
    isExercise.value = draft.isExercise;
    if (draft.text !== session.text.value) void session.replaceText(draft.text);
    showForm(draft.sweep, draft);
    if (session.errors.value.length > 0) panel.value = 'yaml';
  }
  addressed = opened;
}

function storedDraft(id: string): Draft | undefined {
  try {
    const { text, question, isExercise: hidesAnswer, sweep } = JSON.parse(readFromTab(keyOf(id)) ?? '');
    const isDraft = typeof text === 'string' && typeof question === 'string';
    if (!isDraft) return undefined;
    // An empty number field holds a text.
    const numbers = { points: Number(sweep?.points), replications: Number(sweep?.replications) };
    return { text, question, isExercise: hidesAnswer === true, sweep: sweep && readForm({ ...sweep, ...numbers }) };
  } catch {
    return undefined;
  }
}

/** Writes the current text and question into the address. The first change gets a history entry, so that the back button undoes all. */
export function writeIntoAddress(packed: string): void {
  updateUrl({ kind: 'run', packed }, { newEntry: draftId === undefined });
  draftId ??= newDraftId();
  addressed = currentDraft(withoutScenarioSecrets(session.text.value));
  isDraftAtRisk = false;
  // A text with secrets remains a draft.
  storeDraft();
}
