/*
 * Values that several views derive from the current run, and the selection of the "why?" dialogs.
 * A *verdict* is a run's result in words. The *pinned* run is the one that the current run is compared with.
 */
import { computed, ref, shallowRef, watch } from 'vue';
import { keyMetricsOf } from '../explain/verdict/key-metrics.ts';
import { verdictOf } from '../explain/verdict/verdict.ts';
import { type NarratedEvent, storyOf } from '../explain/why/story.ts';
import { isElectionDueToLastFault } from '../run/recording/fault-spans.ts';
import type { Recording } from '../run/recording/recording.ts';
import { runTimeText } from '../search/narrative.ts';
import { sentences } from '../words/list.ts';
import { session, validScenario } from './session.ts';
import { Ways } from './stage/ways.ts';
import { differencesText, settingDifferences } from './two-sides.ts';
import { findings } from './verdict/experiments.ts';
import { headlineOf } from './verdict/headline.ts';

const recording = computed(() => session.run.value?.recording);

/** Looks up the messages, requests and responses that are in flight at a given time. */
export const ways = computed(() => recording.value && new Ways(recording.value));

/** A time of the run. The steps of a counterexample may be only a millisecond apart. */
export function timeText(sec: number): string {
  return session.run.value?.schedule === undefined ? `${sec.toFixed(2)} s` : runTimeText(sec * 1e6);
}

/** What happened, in plain words and in order. */
export const runStory = computed((): readonly NarratedEvent[] => {
  const run = session.run.value;
  if (run === undefined) return [];
  const mistakes = (run.mistakes ?? []).map((mistake) => ({ ...mistake, moment: undefined }));
  return [...storyOf(run.recording), ...mistakes].sort((a, b) => a.atUs - b.atUs);
});

/** The verdict on the run by itself, whatever was asked. */
export const plainVerdict = computed(() => {
  const run = session.run.value;
  return run && verdictOf(run, findings.value);
});

/** The scenarios of the run and of the pinned run, as plain data. */
const bothSides = computed(() =>
  [session.run.value, session.pinned.value].map((run) => run && validScenario(run.text)?.data),
);
/** In how many settings they differ. */
export const differenceCount = computed(() => settingDifferences(bothSides.value[0], bothSides.value[1]).length);
export const differencesSentence = computed(() => differencesText(bothSides.value[0], bothSides.value[1]));

/** The answer to the scenario's question, or how the run differs from the pinned one, or else the plain verdict. */
export const currentVerdict = computed(() => {
  const [run, pinned] = [session.run.value, session.pinned.value];
  if (run === undefined) return undefined;
  if (pinned === undefined || pinned.text === run.text) return headlineOf(run, plainVerdict.value!);

  // A question names the one setting that it is about. Any other result has to say what was compared.
  const headline = headlineOf(run, plainVerdict.value!, { pinned, differences: differenceCount.value });
  if (headline.question !== undefined && differenceCount.value === 1) return headline;
  return { ...headline, reason: sentences(headline.reason, differencesSentence.value) };
});

/** The few metrics that stand below the headline. */
export const keyMetrics = computed(() => {
  const run = session.run.value;
  if (run === undefined) return [];
  const hasFaults = [run, session.pinned.value].some((each) => each !== undefined && each.settings.faults.length > 0);
  const isElectionTimed = isElectionDueToLastFault(run.recording.moments);
  return keyMetricsOf(run.result, currentVerdict.value?.figure?.metric, { hasFaults, isElectionTimed });
});

/** The time of the election that the dialog explains; undefined if the dialog is closed. */
export const openedElection = ref<number>();

/** Explains why another member leads from this time on. */
export function openElection(atUs: number): void {
  openedElection.value = atUs;
}

/** The request that the dialog explains, as a row of `recording.requests`; undefined if the dialog is closed. */
export const openedRequest = shallowRef<{ readonly recording: Recording; readonly row: number }>();

/** Shows where a request's time went. @param recording that of the current or of the pinned run */
export function openRequest(recording: Recording, row: number): void {
  openedRequest.value = { recording, row };
}

// Times and rows belong to one run.
watch(session.run, () => {
  openedElection.value = undefined;
  openedRequest.value = undefined;
});
