import { Observations } from '../../model/observations.js';
import {
  type Choices,
  InvalidScenario,
  parseScenario,
  type ResolvedScenario,
  type Setting,
} from '../../scenario/index.js';
import { memoize } from '../cache/cache.js';
import { checkUnchanged, type Input, type PlugInIdentity } from '../cache/identity.js';
import type { CacheKey } from '../cache/key.js';
import { modelOf, type ScenarioModel } from '../forecast/models.js';
import { withFaults } from '../judging/experiments/experiment-runner.js';
import type { WarmUp } from '../measuring/warm-up.js';
import { choicesWith, PlugInCode, PlugInUse, type Watchdog } from '../plug-ins/index.js';
import { findWarmUp, type RunOptions, type RunOutput, runScenario } from '../run.js';
import { withTraceInput } from '../trace-file.js';
import type { JobContext } from './job.js';

/** One run of a scenario. Plain data, which is sent to threads. */
export interface SimulationJob extends Pick<RunOptions, 'replication' | 'scrape' | 'tla' | 'summary' | 'availability'> {
  /** The scenario's file. */
  readonly text: string;
  readonly fileName: string;
  /** All that differs from the file. */
  readonly set: readonly Setting[];
  /** For an experiment: the indexes of the scenario's faults to keep. */
  readonly faults?: readonly number[] | undefined;
  /** The folder from which the paths in the scenario start; default: the current one. */
  readonly folder?: string | undefined;
  /** Absolute paths of the files with the plug-ins that the scenario may name. */
  readonly plugIns: readonly string[];
  /** For the result's manifest, if it is needed. */
  readonly version?: string;
  /** What its files have to contain, if a journal has recorded that. */
  readonly inputs?: readonly Input[] | undefined;
}

/** Subscribes to what happens in a run before it begins. @returns a function that makes the result; its `isOver` may end the run early */
export type Observer<Result> = (
  observations: Observations,
  scenario: ResolvedScenario,
) => ((output: RunOutput) => Result) & Pick<RunOptions, 'isOver'>;

/** What to observe in a run. */
export interface Collector<Result> {
  /** Part of the cache key. It must differ whenever `observe` would give another result: a name, and its inputs besides the run. */
  readonly about: readonly [name: string, ...details: unknown[]];
  readonly observe: Observer<Result>;
}

/**
 * Loads a job's plug-ins, reads its scenario and runs it, unless the result is cached.
 *
 * @throws PlugInError, InvalidScenario, BadTrace, InputChanged, and what `runScenario` throws
 */
export async function simulate<Result>(
  job: SimulationJob,
  { about, observe }: Collector<Result>,
  { watchdog, cache, executorId }: JobContext = {},
): Promise<Result> {
  const memo = memoFor(job, executorId);
  const plugIns = await plugInsOf(job, memo, watchdog);
  const prepared = scenarioOf(job, memo, plugIns);
  const { scenario, model } = prepared;
  const { code, choices, identity } = plugIns;
  const { replication, version = '', scrape, tla = false } = job;
  const hasPlugIns = job.plugIns.length > 0;
  const key: CacheKey = {
    scenario,
    model: model?.input,
    replication,
    collector: [about, version, scrape, tla],
    ...(hasPlugIns && { plugIns: { ...identity, choices } }),
  };
  const withOptions = <Value>(run: (options: RunOptions) => Value): Promise<Value> =>
    code.forOneRun(watchdog, (own) =>
      run(optionsOf(job, prepared, (hasPlugIns || watchdog) && new PlugInUse(own, watchdog))),
    );
  return memoize(cache, key, async () => {
    // The run that finds the warm-up must not leave its plug-ins' state to this one.
    if (hasPlugIns && scenario.warmUp === 'auto')
      prepared.warmUp ??= await withOptions((options) => findWarmUp(scenario, options));
    return withOptions((options) => {
      const observations = new Observations();
      const collect = observe(observations, scenario);
      return collect(runScenario(scenario, { ...options, observations, isOver: collect.isOver }));
    });
  });
}

function optionsOf(job: SimulationJob, { document, model }: Prepared, plugIns: PlugInUse | undefined): RunOptions {
  const { replication, version = '', scrape, tla = false, summary, availability } = job;
  const asked = { scrape, tla, summary, availability };
  return { replication, document, version, ...asked, modelNamed: model?.load, ...(plugIns && { plugIns }) };
}

/** A scenario with all files that it names. */
interface Prepared {
  readonly scenario: ResolvedScenario;
  readonly document: unknown;
  readonly model: ScenarioModel | undefined;
  warmUp?: WarmUp;
}

interface PreparedPlugIns {
  readonly code: PlugInCode;
  readonly identity: PlugInIdentity;
  readonly choices: Choices;
}

/** What this thread has read for the jobs of one executor. Reading takes as long as a short run. */
interface Memo {
  readonly executorId: string | undefined;
  readonly files: string;
  plugIns?: PreparedPlugIns;
  /** The latest one, for its next replication. */
  scenario?: { readonly key: string; readonly prepared: Prepared };
}

let latestMemo: Memo | undefined;

/** Only jobs of the same executor share a memo, since files may change between executors. */
function memoFor({ plugIns }: SimulationJob, executorId: string | undefined): Memo {
  const files = plugIns.join('\0');
  if (executorId === undefined) return { executorId, files };
  if (latestMemo?.executorId !== executorId || latestMemo.files !== files) latestMemo = { executorId, files };
  return latestMemo;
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
