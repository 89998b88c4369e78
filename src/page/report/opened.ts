/*
 * Navigation within an HTML report, whose data is `content`. The URL fragment selects the report's text or one of its
 * runs.
 * A run is a counterexample of `etcdsim check` to replay, a stored recording, or a scenario to simulate. Its *findings*,
 * if stored, say which fault caused what, and save the page from computing that again.
 */
import { computed, ref } from 'vue';
import { registerPlugIns } from '../../explain/read-scenario.ts';
import { unpackData, unpackRecording } from '../../explain/recording/packed.ts';
import { textOfRun } from '../../explain/report/run-list.ts';
import { leaveDraft, resumeDraft } from '../navigation/draft.ts';
import { panel } from '../navigation/panel.ts';
import { withoutDraft } from '../navigation/place.ts';
import { player } from '../player.ts';
import { session, validScenario } from '../session.ts';
import { restoreQuestion } from '../share/question.ts';
import { restoreResults, type SavedResults } from '../sweep/running-sweep.ts';
import { plan, restoreSweep } from '../sweep/shown-sweep.ts';
import { cacheFindings } from '../verdict/experiments.ts';
import { content } from './content.ts';

/** The run that is open: its index in `content.runs`. */
const opened = ref<number>();

/** Whether the report's own text is shown, and not one of its runs. */
export const showsReport = computed(() => content !== undefined && opened.value === undefined);

/** The counterexample that is open; undefined for the run of a scenario. */
export const openedCounterexample = computed(() => {
  const run = opened.value === undefined ? undefined : content?.runs[opened.value];
  return run !== undefined && 'counterexample' in run ? run.counterexample : undefined;
});

/** The runs that have failed assertions. A report may link to the same run under several numbers, of which only some have them. */
const failedRuns = computed(() =>
  (content?.runs ?? []).flatMap((run) =>
    'scenario' in run && run.failures ? { ...run, failures: run.failures, text: textOfRun(content!, run) } : [],
  ),
);

/** The assertions that the open run has failed. An edit makes it another run, of which they say nothing. */
export const openedFailures = computed(() => {
  if (opened.value === undefined || session.isStale.value) return [];
  const isOpen = ({ text, replication = 0 }: (typeof failedRuns.value)[number]): boolean =>
    text === session.run.value?.text && replication === session.replication.value;
  return [...new Set(failedRuns.value.filter(isOpen).flatMap(({ failures }) => failures))];
});

/** Shows what the address names: `#run=3` is a run, anything else the report's text. */
async function openFromUrl(): Promise<void> {
  if (content === undefined) return;
  leaveDraft();
  restoreSweep(undefined);
  panel.value = undefined;
  const named = /^#run=(\d+)$/.exec(withoutDraft(location.hash))?.[1];
  const index = content.isOneRun ? 0 : Number(named ?? Number.NaN);
  if (!(index < content.runs.length)) {
    opened.value = undefined;
    return;
  }
  const run = content.runs[index]!;
  session.replication.value = 'scenario' in run ? (run.replication ?? 0) : 0;
  if ('scenario' in run && run.findings !== undefined) {
    const settings = validScenario(textOfRun(content, run))?.settings;
    if (settings !== undefined) cacheFindings(settings, session.replication.value, run.findings);
  }
  if ('counterexample' in run) await session.replay(run.counterexample);
  else if (run.recorded !== undefined) {
    const { result, events, packed, summary, ...known } = run.recorded;
    session.show({
      text: textOfRun(content, run),
      result,
      events,
      summary,
      known,
      recording: await unpackRecording(packed),
    });
  } else await openScenario(textOfRun(content, run));
  if (session.run.value === undefined) return;
  if ('scenario' in run) resumeDraft();
  opened.value = index;
  scrollTo({ top: 0 });
}

/** Simulates a scenario. A report that was saved from the page also gets back its question, comparison, sweep and playback time. */
async function openScenario(text: string): Promise<void> {
  const { shared, sweepResults } = content!;
  if (shared === undefined) return session.open(text);
  restoreQuestion(shared);
  await session.open(text, shared.pinned, shared);
  const results = sweepResults === undefined ? [] : ((await unpackData(sweepResults)) as SavedResults);
  restoreSweep(shared.sweep, { isExercise: shared.hidesAnswer });
  if (plan.value !== undefined) restoreResults(plan.value, results);
  const recording = session.run.value?.recording;
  if (recording !== undefined) player.seek(recording.startUs + shared.atS * 1e6);
}

/** Registers the report's plug-ins, and starts following the URL. */
export function startReport(): void {
  registerPlugIns((content?.plugIns ?? []).map(({ description }) => description));
  void openFromUrl();
  addEventListener('hashchange', openFromUrl);
}
