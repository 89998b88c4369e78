/*
 * The three kinds of job that the page's worker runs. `simulate` runs a scenario, optionally with a *recording* of its
 * events for playback. `experiment` runs it again with subsets of its faults, to find out which fault caused what.
 * `replay` repeats a *schedule*, a random test case of `etcdsim check`.
 */

import { runInvestigation, withFaults } from '../analysis/judging/experiments/experiment-runner.ts';
import { type Budget, type Findings, investigate } from '../analysis/judging/experiments/findings.ts';
import { readScenario } from '../explain/read-scenario.ts';
import type { PlugIn } from '../host/plug-ins/plug-in.ts';
import { PlugInUse } from '../host/plug-ins/use.ts';
import { readModel } from '../model/forecast/read-model.ts';
import { Observations } from '../model/observations.ts';
import { Recorder } from '../run/recording/recorder.ts';
import type { Recording } from '../run/recording/recording.ts';
import type { RunResult } from '../run/result.ts';
import { type RunOptions, runScenario } from '../run/run.ts';
import type { StartConditions } from '../run/start-conditions.ts';
import { NO_SUMMARY, type RunSummary } from '../run/summary/summary.ts';
import { traceRecords, withRecording } from '../run/trace-records.ts';
import type { ResolvedScenario } from '../scenario/config.ts';
import type { ScenarioError } from '../scenario/error.ts';
import { startsControlPlane } from '../scenario/on-request.ts';
import type { Setting } from '../scenario/settings.ts';
import { type Counterexample, mutantNamed, replaySchedule } from '../search/counterexample.ts';
import { runAtItsLevel } from '../search/levels.ts';
import { checkScenario } from '../search/members/scenario.ts';
import { PLAIN_SETTINGS } from '../search/members/schedule.ts';
import type { CheckRunOptions } from '../search/subject.ts';

/** A request for a run. */
export interface ScenarioJob {
  /** The scenario as YAML. */
  readonly text: string;
  readonly set?: readonly Setting[];
  readonly replication: number;
  readonly version: string;
  /** Whether to record the run for playback; otherwise only its metrics are needed. */
  readonly record: boolean;
  /** The contents of the trace and model files that the scenario refers to, by file name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  readonly plugIns?: readonly PlugIn[];
}

export type RunReply =
  | { readonly kind: 'invalid'; readonly errors: readonly ScenarioError[] }
  | {
      readonly kind: 'ran';
      readonly result: RunResult;
      readonly settings: ResolvedScenario;
      readonly events: number;
      readonly conditions?: StartConditions | undefined;
      /** Undefined unless the job has `record` set. */
      readonly recording: Recording | undefined;
      /** Empty unless a recording was asked for. */
      readonly summary: RunSummary;
      /** For a counterexample: the steps that break a rule of Raft, which the recording does not mark. */
      readonly mistakes?: readonly { readonly atUs: number; readonly text: string }[];
    };

/** Runs a scenario from its text. The results are the same in a browser as in Node. */
export function simulate(job: ScenarioJob): RunReply {
  const prepared = prepare(job);
  if (prepared.kind === 'invalid') return prepared;
  const { settings, play } = prepared;
  const observations = new Observations();
  const names = settings.cluster.members.map(({ name }) => name);
  const recorder = job.record ? new Recorder(observations, names) : undefined;
  const measured = job.record ? withBreakdown(settings) : settings;
  const keeps = { outcomes: job.record, latencies: job.record };
  const output = play(measured, { replication: job.replication, observations, keeps, summary: recorder && {} });
  const { result, events, conditions, summary = NO_SUMMARY } = output;
  return { kind: 'ran', result, settings, events, conditions, summary, recording: recorder?.finish(output) };
}

/** For a control plane's start-up, also measures the breakdown of the start-up time, as a report does. */
function withBreakdown(settings: ResolvedScenario): ResolvedScenario {
  if (!startsControlPlane(settings.workload)) return settings;
  return { ...settings, measure: [...(settings.measure ?? []), 'breakdown'] };
}

/** The experiments on a run that the page shows. */
export interface ExperimentsJob extends Omit<ScenarioJob, 'record'> {
  readonly summary: RunSummary;
  /** The limit on the cost of the experiments, in simulated events. */
  readonly budget: Budget;
}

export type ExperimentsReply =
  Extract<RunReply, { kind: 'invalid' }> | { readonly kind: 'found'; readonly findings: Findings };

export function experiment({ summary, budget, ...job }: ExperimentsJob): ExperimentsReply {
  const prepared = prepare(job);
  if (prepared.kind === 'invalid') return prepared;
  const { settings, play } = prepared;
  const findings = runInvestigation(
    investigate(settings, summary, {
      replication: job.replication,
      ...budget,
      joinsIncidents: Number.isFinite(budget.budget),
    }),
    ({ faults, replication, maxEvents }) =>
      play(withFaults(settings, faults), { replication, summary: { mostEvents: maxEvents } }).summary,
  );
  return { kind: 'found', findings };
}

/** Parses a job's scenario. Returns its errors, or its settings and a function that runs them. */
function prepare({ text, set = [], version, files = {}, plugIns = [] }: Omit<ScenarioJob, 'record'>) {
  const parsed = readScenario(text, { set });
  if (!parsed.ok) return { kind: 'invalid', errors: parsed.errors } as const;
  const { document } = parsed;
  return {
    kind: 'valid' as const,
    settings: withRecording(parsed.scenario, (file) => traceRecords(files[file] ?? '', file)),
    play: (
      settings: ResolvedScenario,
      options: Pick<RunOptions, 'keeps' | 'replication' | 'observations' | 'summary'>,
    ) =>
      runScenario(settings, {
        ...options,
        document,
        version,
        ...(plugIns.length > 0 && { plugIns: new PlugInUse(plugIns) }),
        modelNamed: (name) => (files[name] === undefined ? undefined : readModel(files[name], name)),
      }),
  };
}

/** What a run of `check` needs to happen again. */
export type ReplayedSchedule = Pick<Counterexample, 'schedule' | 'mutant'> &
  Partial<Pick<Counterexample, 'violation'>> &
  Pick<CheckRunOptions, 'only'>;

/** A request to replay a counterexample. */
export interface ReplayJob {
  readonly counterexample: ReplayedSchedule;
  readonly version: string;
}

/** Runs a schedule again, up to the violation if there is one. */
export function replay({ counterexample, version }: ReplayJob): RunReply {
  const { schedule, mutant, only } = counterexample;
  const settings = checkScenario({ ...PLAIN_SETTINGS, ...schedule.settings });
  const observations = new Observations();
  const recorder = new Recorder(
    observations,
    settings.cluster.members.map(({ name }) => name),
  );
  const run = runAtItsLevel(schedule, { mutant: mutantNamed(mutant), only, observations });
  const { endUs, events } = run;
  // Every time in a counterexample counts from the start of the members.
  const startUs = 0;
  const manifest = { version, scenario: null, seed: String(schedule.seed), replication: 0 };
  const result = { metrics: {}, members: [], series: [], timeline: [], manifest };
  const recording = recorder.finish({ startUs, endUs });
  return {
    kind: 'ran',
    result,
    settings,
    events,
    summary: NO_SUMMARY,
    recording,
    mistakes: mistakesIn(counterexample),
  };
}

function mistakesIn({ schedule, mutant, only, violation }: ReplayedSchedule) {
  if (violation === undefined) return [];
  const { trace } = replaySchedule(schedule, { mutant: mutantNamed(mutant), only });
  const mistakes = trace.filter(({ brokenRule }) => brokenRule !== undefined);
  return mistakes.map(({ atUs, member, text }) => ({ atUs, text: `${member} makes a mistake: it ${text}.` }));
}
