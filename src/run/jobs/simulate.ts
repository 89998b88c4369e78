import { Observations } from '../../model/observations.js';
import {
  type Choices,
  InvalidScenario,
  parseScenario,
  type ResolvedScenario,
  type Setting,
} from '../../scenario/index.js';
import { type Cache, memoize } from '../cache/cache.js';
import { checkUnchanged, type Input, type PlugInIdentity } from '../cache/identity.js';
import type { CacheKey } from '../cache/key.js';
import { modelOf, type ScenarioModel } from '../forecast/models.js';
import { withFaults } from '../judging/experiments/experiment-runner.js';
import { choicesWith, PlugInCode, PlugInUse, type Watchdog } from '../plug-ins/index.js';
import { findWarmUp, type RunOptions, type RunOutput, runScenario } from '../run.js';
import { withTraceInput } from '../trace-file.js';
import { watchMemory } from './memory.js';

/** One run of a scenario. Plain data, which is sent to threads. */
export interface SimulationJob extends Pick<RunOptions, 'replication' | 'scrape' | 'tla' | 'summary' | 'availability'> {
  /** The scenario's file. */
  readonly text: string;
  readonly fileName: string;
  /** All that differs from the file. */
  readonly set: readonly Setting[];
  /** For an experiment: the places of the scenario's faults that stay. */
  readonly faults?: readonly number[] | undefined;
  /** The folder from which the paths in the scenario start; default: the current one. */
  readonly folder?: string | undefined;
  /** Absolute paths of the files with the plug-ins that the scenario may name. */
  readonly plugIns: readonly string[];
  /** For the result's manifest, if it is needed. */
  readonly version?: string;
  /** Where the answer may be cached. */
  readonly cache?: Cache | undefined;
  /** Identifies the pool that runs it. A thread reads files again for each pool. */
  readonly pool?: string | undefined;
  /** What its files have to contain, if a journal has recorded that. */
  readonly inputs?: readonly Input[] | undefined;
}

/** A scenario as it was read, with its recording. */
interface ReadScenario {
  readonly scenario: ResolvedScenario;
  readonly document: unknown;
}

/** Subscribes to what happens in a run before it begins. @returns makes the answer when the run is over, and may end it early */
export type Observer<Result> = (
  observations: Observations,
  scenario: ResolvedScenario,
) => ((output: RunOutput) => Result) & Pick<RunOptions, 'isOver'>;

/** What to observe in a run. */
export interface Collector<Result> {
  /** Plain data that differs whenever `observe` would answer differently: a name, and what it depends on besides the run. */
  readonly about: readonly [name: string, ...details: unknown[]];
  readonly observe: Observer<Result>;
}

/**
 * Loads a task's plug-ins, reads its scenario and runs it, unless the answer is cached. Whatever is simulated on a thread goes this way.
 *
 * @throws PlugInError, InvalidScenario, BadTrace, InputChanged, and what `runScenario` throws
 */
export async function simulate<Result>(
  job: SimulationJob,
  collector: Collector<Result>,
  watchdog: Watchdog | undefined,
): Promise<Result> {
  const memo = memoFor(job);
  const plugIns = await plugInsOf(job, memo, watchdog);
  const read = scenarioOf(job, memo, plugIns);
  const { code, choices, identity } = plugIns;
  if (job.plugIns.length === 0) return await answerOf(job, read, collector, new PlugInUse([], watchdog));
  return await memoize(job.cache, { ...asked(job, read, collector), plugIns: { ...identity, choices } }, async () => {
    // The run that finds the warm-up must not leave its state to this one.
    if (read.scenario.warmUp === 'auto' && !read.hasWarmUp) {
      await code.forOneRun(watchdog, (own) =>
        findWarmUp(read.scenario, optionsOf(job, read, new PlugInUse(own, watchdog))),
      );
      read.hasWarmUp = true;
    }
    return code.forOneRun(watchdog, (own) => computed(job, read, collector, new PlugInUse(own, watchdog)));
  });
}

/** Answers a question about a scenario without plug-ins that has been read already. */
export function answerFrom<Result>(job: SimulationJob, read: ReadScenario, collector: Collector<Result>): Result {
  return answerOf(job, { ...read, model: modelOf(read.scenario) }, collector);
}

function answerOf<Result>(job: SimulationJob, read: Prepared, collector: Collector<Result>, use?: PlugInUse): Result {
  return memoize(job.cache, asked(job, read, collector), () => computed(job, read, collector, use));
}

function asked(job: SimulationJob, { scenario, model }: Prepared, { about }: Collector<unknown>): CacheKey {
  const { replication, version = '', scrape, tla = false } = job;
  return { scenario, model: model?.input, replication, collector: [about, version, scrape, tla] };
}

function computed<Result>(job: SimulationJob, read: Prepared, { observe }: Collector<Result>, use?: PlugInUse): Result {
  watchMemory();
  const observations = new Observations();
  const result = observe(observations, read.scenario);
  return result(runScenario(read.scenario, { ...optionsOf(job, read, use), observations, isOver: result.isOver }));
}

function optionsOf(job: SimulationJob, { document, model }: Prepared, plugIns: PlugInUse | undefined): RunOptions {
  const { replication, version = '', scrape, tla = false, summary, availability } = job;
  const asked = { scrape, tla, summary, availability };
  return { replication, document, version, ...asked, modelNamed: model?.load, ...(plugIns && { plugIns }) };
}

/** A scenario with all files that it names. */
interface Prepared extends ReadScenario {
  readonly model: ScenarioModel | undefined;
  hasWarmUp?: boolean;
}

interface PreparedPlugIns {
  readonly code: PlugInCode;
  readonly identity: PlugInIdentity;
  readonly choices: Choices;
}

/** What this thread has read for the tasks of one pool. Reading takes as long as a short run. */
interface Memo {
  readonly pool: string | undefined;
  readonly files: string;
  plugIns?: PreparedPlugIns;
  /** The latest one, for its next replication. */
  scenario?: { readonly key: string; readonly prepared: Prepared };
}

let latest: Memo | undefined;

/** No other pool, and no task without one, gets what was read: the files may have changed by then. */
function memoFor({ pool, plugIns }: SimulationJob): Memo {
  const files = plugIns.join('\0');
  if (pool === undefined) return { pool, files };
  if (latest?.pool !== pool || latest.files !== files) latest = { pool, files };
  return latest;
}

async function plugInsOf(job: SimulationJob, memo: Memo, watchdog: Watchdog | undefined): Promise<PreparedPlugIns> {
  if (memo.plugIns === undefined) {
    const code = new PlugInCode(job.plugIns);
    const { described, identity } = await code.inspect(watchdog);
    checkUnchanged(identity.inputs, job.inputs ?? []);
    memo.plugIns = { code, identity, choices: choicesWith(described) };
  }
  return memo.plugIns;
}

function scenarioOf(job: SimulationJob, memo: Memo, { choices }: PreparedPlugIns): Prepared {
  const { text, fileName, set, folder, faults } = job;
  const key = JSON.stringify([text, fileName, set, folder, faults]);
  if (memo.scenario?.key !== key) {
    // A large sweep was validated value by value, so this combination may still be invalid.
    const parsed = parseScenario(text, fileName, { set, choices, sweep: 'ignored' });
    if (!parsed.ok) throw new InvalidScenario(parsed.errors);
    const { scenario, inputs } = withTraceInput(faults ? withFaults(parsed.scenario, faults) : parsed.scenario, folder);
    const model = modelOf(scenario);
    checkUnchanged(model === undefined ? inputs : [...inputs, model.input], job.inputs ?? []);
    memo.scenario = { key, prepared: { document: parsed.document, scenario, model } };
  }
  return memo.scenario.prepared;
}
