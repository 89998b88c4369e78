/* The deprecated functions and signatures of the library's first release, as adapters to the current code. */

import { balancers } from '../model/client/index.js';
import * as run from '../run/index.js';
import { watchMemory } from '../run/jobs/memory.js';
import { supervise } from '../run/plug-ins/supervise.js';
import type { SweepOptions } from '../run/sweep/sweep.js';
import {
  type Choices,
  type Parsed as ParsedScenario,
  parseScenario as parse,
  type ResolvedScenario,
  type ScenarioError,
  type Setting,
  type SweepAxis,
} from '../scenario/index.js';
import { type ContractOptions, checkPolicy, type RuleVerdict } from '../tools/check/contract/suite.js';

/** An error, with its parts as fields. */
interface DetailedError extends ScenarioError {
  readonly expected?: string | undefined;
  readonly found?: string | undefined;
}

/** The result of parsing a scenario. `doubts` is the old name for warnings. */
export type Parsed =
  | (Omit<Extract<ParsedScenario, { ok: true }>, 'warnings'> & { readonly doubts: readonly ScenarioError[] })
  | { readonly ok: false; readonly errors: readonly DetailedError[] };

export interface EarlierParseOptions {
  readonly set?: readonly Setting[] | undefined;
  readonly vary?: readonly SweepAxis[] | undefined;
  readonly choices?: Choices | undefined;
  /** These two return what is wrong with a traffic recording or a classifier that the scenario names, if anything. */
  readonly recordingProblem?: ((path: string) => string | undefined) | undefined;
  readonly modelProblem?: ((name: string) => string | undefined) | undefined;
}

export function parseWithoutThrowing(
  text: string | Uint8Array,
  fileName: string,
  { recordingProblem, modelProblem, ...options }: EarlierParseOptions = {},
): Parsed {
  const fileProblem = (holds: string, file: string) =>
    (holds === 'recording' ? recordingProblem : modelProblem)?.(file);
  const parsed = parse(text, fileName, { ...options, fileProblem });
  if (!parsed.ok) return { ok: false, errors: parsed.errors.map(detailed) };
  const { warnings, ...rest } = parsed;
  return { ...rest, doubts: warnings };
}

function detailed(error: ScenarioError): DetailedError {
  const { expected, found } = /expected (?<expected>.+), found (?<found>.+)$/.exec(error.message)?.groups ?? {};
  return { ...error, expected, found };
}

export type EarlierRunOptions = Pick<
  run.RunOptions,
  'replication' | 'document' | 'version' | 'history' | 'tla' | 'plugIns'
>;

export function runResolved(scenario: ResolvedScenario, options: EarlierRunOptions): run.RunOutput {
  watchMemory();
  return run.runScenario(scenario, options);
}

export type EarlierSweepOptions = Omit<SweepOptions, 'where' | 'until' | 'cache' | 'onParsed'> & {
  readonly version?: string;
};

/** An aborted sweep throws a plain `AbortError`. This class keeps `instanceof SweepAborted` true for that error. */
export class SweepAborted extends Error {
  override readonly name = 'AbortError';

  static override [Symbol.hasInstance](error: unknown): boolean {
    return Object(error).name === 'AbortError';
  }
}

export interface EarlierContractOptions extends ContractOptions {
  /** @deprecated Use `watchdog`. */
  readonly pulse?: run.Watchdog | undefined;
}

export const balancerNames: readonly string[] = balancers.map(({ name }) => name);

/** Checks a built-in balancer against the rules that every balancer must follow. Returns one result per rule. */
export function checkShippedBalancer(
  name: string,
  { pulse, ...settings }: EarlierContractOptions,
): readonly RuleVerdict[] {
  return checkPolicy(
    balancers.find((balancer) => balancer.name === name),
    { watchdog: pulse, ...settings },
  );
}

interface WatchOptions {
  /** The files of the plug-ins that run in the watched thread. */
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
