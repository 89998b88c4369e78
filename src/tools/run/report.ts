/*
 * Collects what the HTML report of `etcdsim run --report` needs. The report replays the run in the browser: it simulates a short
 * run again, and embeds a recording of a long one.
 */
import { packForReport } from '../../explain/recording/packed.ts';
import { runSection } from '../../explain/report/run-section.ts';
import { verdictOf } from '../../explain/verdict/verdict.ts';
import type { Observations } from '../../model/observations.ts';
import { Recorder } from '../../run/recording/recorder.ts';
import type { RunOutput } from '../../run/run.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import type { ReportedRun } from './run-job.ts';

/** A run that takes this much wall-clock time is embedded as a recording, so that its report opens at once. */
const LONG_RUN_MS = 10_000;

/** Records a run that is about to begin, for its report. */
export function startRecording(settings: ResolvedScenario, observations: Observations) {
  const names = settings.cluster.members.map(({ name }) => name);
  const recorder = new Recorder(observations, names);
  const startedMs = Date.now();
  return {
    /** @returns what the report says and shows of the run, without the causes that further runs may find */
    async finish(output: RunOutput): Promise<ReportedRun> {
      const tookMs = Date.now() - startedMs;
      const run = { settings, result: output.result, summary: output.summary!, recording: recorder.finish(output) };
      const section = runSection(run, verdictOf(run));
      const latencies = output.latencies!;
      if (tookMs < LONG_RUN_MS) return { section, latencies, recorded: undefined };
      const packed = await packForReport(run.recording);
      return { section, latencies, recorded: { summary: run.summary, events: output.events, tookMs, packed } };
    },
  };
}
