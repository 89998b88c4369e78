import type { ResolvedScenario } from '../../scenario/config.js';
import type { DrillBaseline } from '../drills/baseline.js';
import { baselineCollector, type DrillResult, failureCollector, type InjectedFailure } from '../drills/collectors.js';
import type { Assertion } from '../judging/assertions.js';
import { untilFailedCollector } from '../judging/early-stop.js';
import type { RunSummary } from '../judging/experiments/summary.js';
import { metricsCollector, type ProbedRun, type ProbeName } from '../measuring/probes/index.js';
import { jobHandler } from './job.js';
import { type Collector, type SimulationJob, simulate } from './simulate.js';

/** What is needed to explain a run's outcome. */
export interface KnownRun {
  readonly settings: ResolvedScenario;
  readonly summary: RunSummary;
}

/** The result of each collector. A job names one, since threads cannot send functions to each other. */
export interface Collected {
  readonly metrics: ProbedRun;
  readonly baseline: DrillBaseline;
  readonly failure: DrillResult;
  /** Undefined if the run has more events than its job's `summary` allows. */
  readonly summary: KnownRun | undefined;
}

export interface CollectorInput extends SimulationJob {
  /** What an error says about the run, besides its replication. */
  readonly title?: string | undefined;
  readonly probe?: ProbeName | undefined;
  /** For `metrics`. The cache has the `requestRates` in any case, so that all commands share their runs. */
  readonly keepsRates?: boolean | undefined;
  /** For `metrics`: counts the latencies of all requests, for a CDF. */
  readonly keepsLatencies?: boolean | undefined;
  /** For `metrics`: keeps latency and failures over time. */
  readonly keepsOutcomes?: boolean | undefined;
  readonly failure?: InjectedFailure;
  /** For `metrics` without a probe: the run is stopped when it has failed one of these. */
  readonly untilFailed?: readonly Assertion[] | undefined;
}

export interface CollectingJob extends CollectorInput {
  readonly collector: keyof Collected;
}

/** Keeps a run that was stopped out of the cache. */
class TooManyEvents extends Error {}

/** A collector says what to observe in a run. Its `about` is part of the cache key. */
const COLLECTORS: { readonly [Name in keyof Collected]: (job: CollectorInput) => Collector<Collected[Name]> } = {
  metrics: ({ probe, untilFailed, keepsLatencies = false, keepsOutcomes = false }) =>
    untilFailed ? untilFailedCollector(untilFailed) : metricsCollector(probe, { keepsLatencies, keepsOutcomes }),
  baseline: () => baselineCollector,
  failure: ({ failure }) => failureCollector(failure!),
  summary: ({ summary }) => ({
    about: ['summary'],
    observe: (_, scenario) => (output) => {
      if (output.events > (summary?.mostEvents ?? Number.POSITIVE_INFINITY)) throw new TooManyEvents();
      // A verdict does not need the recording, which can be large.
      const { recording: _recording, ...workload } = scenario.workload;
      return { settings: { ...scenario, workload }, summary: output.summary! };
    },
  }),
};

export default jobHandler(async (job: CollectingJob, context) => {
  try {
    const result = await simulate<Collected[keyof Collected]>(job, COLLECTORS[job.collector](job), context);
    if (job.collector !== 'metrics' || job.keepsRates) return result;
    const { requestRates: _, ...rest } = result as ProbedRun;
    return rest;
  } catch (error) {
    if (error instanceof TooManyEvents) return undefined;
    throw error;
  }
});
