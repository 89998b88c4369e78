/*
 * What 123462c4 exported, as far as it had another form or has moved. `index.ts` exports all of it, so that programs of that time still
 * run. Everything else uses today's forms.
 */

import * as library from './library.js';
import { balancers } from './model/client/index.js';
import * as run from './run/index.js';
import { watchMemory } from './run/jobs/memory.js';
import { supervise } from './run/plug-ins/supervise.js';
import {
  type Choices,
  type Parsed as ParsedScenario,
  parseScenario as parse,
  type ResolvedScenario,
  type ScenarioError,
  type Setting,
  type SweepAxis,
} from './scenario/index.js';
import * as atlas from './tools/atlas/atlas.js';
import { checkBalancerFile as check } from './tools/check/check-balancer.js';
import { type ContractOptions, checkPolicy, type RuleVerdict } from './tools/check/contract/suite.js';
import * as reproduce from './tools/reproduce/index.js';

/** An error, with its parts as fields. */
interface DetailedError extends ScenarioError {
  readonly expected?: string | undefined;
  readonly found?: string | undefined;
}

export type Parsed =
  | (Omit<Extract<ParsedScenario, { ok: true }>, 'warnings'> & { readonly doubts: readonly ScenarioError[] })
  | { readonly ok: false; readonly errors: readonly DetailedError[] };

interface EarlierParseOptions {
  readonly set?: readonly Setting[] | undefined;
  readonly vary?: readonly SweepAxis[] | undefined;
  readonly choices?: Choices | undefined;
  readonly recordingProblem?: ((path: string) => string | undefined) | undefined;
  readonly modelProblem?: ((name: string) => string | undefined) | undefined;
}

export function parseScenario(text: string | Uint8Array, options?: library.ParseOptions): library.Scenario;
/** @deprecated Leave out the file's name, or pass it as an option. Errors are then thrown. */
export function parseScenario(text: string | Uint8Array, fileName: string, options?: EarlierParseOptions): Parsed;
export function parseScenario(
  text: string | Uint8Array,
  given: library.ParseOptions | string = {},
  { recordingProblem, modelProblem, ...options }: EarlierParseOptions = {},
): library.Scenario | Parsed {
  if (typeof given !== 'string') return library.parseScenario(text, given);
  const fileProblem = (holds: string, file: string) =>
    (holds === 'recording' ? recordingProblem : modelProblem)?.(file);
  const parsed = parse(text, given, { ...options, fileProblem });
  if (!parsed.ok) return { ok: false, errors: parsed.errors.map(detailed) };
  const { warnings, ...rest } = parsed;
  return { ...rest, doubts: warnings };
}

function detailed(error: ScenarioError): DetailedError {
  const { expected, found } = /expected (?<expected>.+), found (?<found>.+)$/.exec(error.message)?.groups ?? {};
  return { ...error, expected, found };
}

type EarlierRunOptions = Pick<run.RunOptions, 'replication' | 'document' | 'version' | 'history' | 'tla' | 'plugIns'>;

export function runScenario(scenario: library.Scenario, options?: library.RunOptions): Omit<run.RunOutput, 'tla'>;
/** @deprecated Pass what `parseScenario` returns. */
export function runScenario(scenario: ResolvedScenario, options: EarlierRunOptions): run.RunOutput;
export function runScenario(scenario: library.Scenario | ResolvedScenario, options = {}): Omit<run.RunOutput, 'tla'> {
  if ('settings' in scenario) return library.runScenario(scenario, options);
  watchMemory();
  return run.runScenario(scenario, options as EarlierRunOptions);
}

type EarlierSweepOptions = Omit<run.SweepOptions, 'where' | 'until' | 'cache'> & { readonly version?: string };

export function runSweep(text: string, options?: library.SweepOptions): Promise<run.SweepOutput>;
/** @deprecated Pass the text first, then options with today's names. */
export function runSweep(options: EarlierSweepOptions): Promise<run.SweepOutput>;
export function runSweep(
  given: string | EarlierSweepOptions,
  options?: library.SweepOptions,
): Promise<run.SweepOutput> {
  return typeof given === 'string' ? library.runSweep(given, options) : run.runSweep(given);
}

/** Thrown by a sweep that its signal ended. */
export class SweepAborted extends Error {
  override readonly name = 'AbortError';

  static override [Symbol.hasInstance](error: unknown): boolean {
    return Object(error).name === 'AbortError';
  }
}

interface AtlasOptions extends atlas.AtlasOptions {
  readonly progress?: (done: number, total: number) => void;
  readonly stop?: () => boolean;
}

export function livenessAtlas({ progress, stop, ...options }: AtlasOptions): atlas.AtlasRow[] {
  const cells = atlas.atlasCells(options);
  const rows: atlas.AtlasRow[] = [];
  for (const { graph, settings } of cells) {
    if (stop?.()) break;
    rows.push(atlas.rowOf(graph, settings, options));
    progress?.(rows.length, cells.length);
  }
  return rows;
}

/** Every suite, with the function that runs it. */
export const suites: readonly (reproduce.AnySuite & {
  run(options?: reproduce.SuiteOptions): Promise<reproduce.SuiteOutcome>;
})[] = reproduce.suites.map((suite) => ({ ...suite, run: (options) => reproduce.runSuite(suite, options) }));

export async function checkBalancerFile(...given: Parameters<typeof check>) {
  return { kind: 'checked' as const, ...(await check(...given)) };
}

export const balancerNames: readonly string[] = balancers.map(({ name }) => name);

export function checkShippedBalancer(name: string, settings: ContractOptions): readonly RuleVerdict[] {
  return checkPolicy(
    balancers.find((balancer) => balancer.name === name),
    settings,
  );
}

interface WatchOptions {
  /** The files of the plug-ins that run there. */
  readonly files: readonly string[];
  readonly patienceMs?: number | undefined;
  readonly stuck: (error: run.PlugInError) => void;
}

/** Calls `stuck` if a thread with plug-ins stalls, until `over` is called. */
export function watchPulse(watchdog: run.Watchdog, { stuck, ...plugIns }: WatchOptions): { readonly over: () => void } {
  let over = (): void => {};
  const work = new Promise<void>((resolve) => {
    over = resolve;
  });
  supervise(work, watchdog, plugIns).catch(stuck);
  return { over };
}
