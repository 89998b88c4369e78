import { Observations } from '../../model/observations.js';
import { InvalidScenario, parseScenario, type ResolvedScenario, type Setting } from '../../scenario/index.js';
import { type Cache, remembered } from '../cache/cache.js';
import { plugInFingerprint } from '../cache/fingerprints.js';
import { choicesWith, description, loadPlugIns, type PlugIn, PlugInUse, type Pulse } from '../plug-ins/index.js';
import { type RunOptions, type RunOutput, runScenario } from '../run.js';
import { withTrace } from '../trace-file.js';
import { watchMemory } from './memory.js';

/** One run of a scenario. Plain data, which is sent to threads. */
export interface SimulationTask extends Pick<RunOptions, 'replication' | 'scrape' | 'tla'> {
  /** The scenario's file. */
  readonly text: string;
  readonly fileName: string;
  /** All that differs from the file. */
  readonly set: readonly Setting[];
  /** The folder from which the paths in the scenario start; default: the current one. */
  readonly folder?: string | undefined;
  /** Absolute paths of the files with the plug-ins that the scenario may name. */
  readonly plugIns: readonly string[];
  /** For the manifest of the result, if anybody wants that. */
  readonly version?: string;
  /** Where the answer may be known, and is kept. */
  readonly cache?: Cache | undefined;
}

/** A scenario as it was read, with its recording. */
interface ReadScenario {
  readonly scenario: ResolvedScenario;
  readonly document: unknown;
}

/** Subscribes to what happens in a run before it begins. @returns makes the answer when the run is over */
export type Observer<Answer> = (
  observations: Observations,
  scenario: ResolvedScenario,
) => (output: RunOutput) => Answer;

/** What somebody wants to know of a run. */
export interface Question<Answer> {
  /** Plain data that differs whenever `observe` would answer differently: a name, and what it depends on besides the run. */
  readonly about: readonly [name: string, ...details: unknown[]];
  readonly observe: Observer<Answer>;
}

/**
 * Loads a task's plug-ins, reads its scenario and runs it, unless the answer is known. Whatever is simulated on a thread goes this way.
 *
 * @throws PlugInError, InvalidScenario, BadTrace, and what `runScenario` throws
 */
export async function simulate<Answer>(
  task: SimulationTask,
  question: Question<Answer>,
  pulse: Pulse | undefined,
): Promise<Answer> {
  const loaded = await loadedPlugIns(task, pulse);
  return await answerFrom(task, read(task, loaded.plugIns), question, { ...loaded, pulse });
}

interface LoadedPlugIns {
  readonly plugIns: readonly PlugIn[];
  readonly fingerprint: string | undefined;
}

/** Answers a question about a scenario that has been read already. */
export function answerFrom<Answer>(
  { replication, version = '', scrape, tla = false, cache }: SimulationTask,
  { scenario, document }: ReadScenario,
  { about, observe }: Question<Answer>,
  own?: LoadedPlugIns & { readonly pulse: Pulse | undefined },
): Answer {
  const plugIns = own?.plugIns.length && { choices: choicesWith(own.plugIns.map(description)), ...own };
  const asked = { scenario, replication, question: [about, version, scrape, tla], ...(plugIns && { plugIns }) };
  return remembered(cache, asked, () => {
    watchMemory();
    const observations = new Observations();
    const answer = observe(observations, scenario);
    const use = own && { plugIns: new PlugInUse(own.plugIns, own.pulse) };
    return answer(runScenario(scenario, { replication, document, version, scrape, tla, observations, ...use }));
  });
}

/** Of the plug-ins as this thread has loaded them, by their files. It keeps that code, even if somebody edits them. */
const fingerprints = new Map<string, string | undefined>();

async function loadedPlugIns({ plugIns: files }: SimulationTask, pulse: Pulse | undefined): Promise<LoadedPlugIns> {
  const names = files.join('\0');
  if (fingerprints.has(names))
    return { plugIns: await loadPlugIns(files, pulse), fingerprint: fingerprints.get(names) };
  const current = (): string | undefined => (files.length > 0 ? plugInFingerprint(files) : undefined);
  const before = current();
  const plugIns = await loadPlugIns(files, pulse);
  fingerprints.set(names, current() === before ? before : undefined);
  return { plugIns, fingerprint: fingerprints.get(names) };
}

let last: { readonly key: string; readonly found: ReadScenario } | undefined;

/** The scenario of a task, kept for its next replication: parsing takes as long as a short run. */
function read({ text, fileName, set, folder }: SimulationTask, plugIns: readonly PlugIn[]): ReadScenario {
  const described = plugIns.map(description);
  const key = JSON.stringify([text, fileName, set, folder, described]);
  if (last?.key !== key) {
    // Whoever made the task has read the sweep, and of a large one checked only the values, not how they go together.
    const parsed = parseScenario(text, fileName, { set, choices: choicesWith(described), sweep: 'ignored' });
    if (!parsed.ok) throw new InvalidScenario(parsed.errors);
    last = { key, found: { document: parsed.document, scenario: withTrace(parsed.scenario, folder) } };
  }
  return last.found;
}
