import { computed, ref } from 'vue';
import { knowPlugIns } from '../../explain/read-scenario.js';
import { unpackRecording } from '../../explain/recording/packed.js';
import { textOfRun } from '../../explain/report/run-list.js';
import { session, validScenario } from '../session.js';
import { knowFindings } from '../verdict/experiments.js';
import { content } from './content.js';

/** The run that is open: its place in `content.runs`. */
const opened = ref<number>();

/** Whether the report's own text is shown, and not one of its runs. */
export const showsReport = computed(() => content !== undefined && opened.value === undefined);

/** The counterexample that is open; undefined for the run of a scenario. */
export const openedCounterexample = computed(() => {
  const run = opened.value === undefined ? undefined : content?.runs[opened.value];
  return run !== undefined && 'counterexample' in run ? run.counterexample : undefined;
});

/** Shows what the address names: `#run=3` is a run, anything else the report's text. */
async function follow(): Promise<void> {
  if (content === undefined) return;
  const named = /^#run=(\d+)$/.exec(location.hash)?.[1];
  const place = content.isOneRun ? 0 : Number(named ?? Number.NaN);
  if (!(place < content.runs.length)) {
    opened.value = undefined;
    return;
  }
  const run = content.runs[place]!;
  if ('scenario' in run && run.findings !== undefined) {
    const settings = validScenario(textOfRun(content, run))?.settings;
    if (settings !== undefined) knowFindings(settings, run.findings);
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
  } else await session.open(textOfRun(content, run));
  if (session.run.value === undefined) return;
  opened.value = place;
  scrollTo({ top: 0 });
}

/** Opens the report of this file. */
export function startReport(): void {
  knowPlugIns((content?.plugIns ?? []).map(({ description }) => description));
  void follow();
  if (!content?.isOneRun) addEventListener('hashchange', follow);
}
