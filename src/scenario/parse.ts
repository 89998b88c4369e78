import { inCurrentForm } from '../compat/scenario.js';
import { choosesBalancer, foreignOption, withoutForeignOptions } from './balancer-options.js';
import { checkMemory } from './check-memory.js';
import { checkData } from './checks.js';
import { SHIPPED_CHOICES } from './choices.js';
import type { ResolvedScenario } from './config.js';
import { readDocument } from './document.js';
import type { ScenarioError } from './error.js';
import { withFullPaths } from './find-path.js';
import { type Problem, toError } from './issues.js';
import { valueAt } from './path.js';
import { resolve } from './resolve.js';
import { applySettings, placeOf, type Setting } from './settings.js';
import { readSweep, type SweepOptions, type SweepReading } from './sweep/read-sweep.js';

export interface ParseOptions extends SweepOptions {
  readonly set?: readonly Setting[] | undefined;
  /** The heap limit, for the warning about runs that will not fit; default: Node's usual one. */
  readonly heapBytes?: number | undefined;
}

export type Parsed =
  | {
      readonly ok: true;
      readonly scenario: ResolvedScenario;
      /** The file's content after `--set`, as plain data. */
      readonly document: unknown;
      /** Warnings: valid settings that are probably unintended. */
      readonly warnings: readonly ScenarioError[];
    }
  | { readonly ok: false; readonly errors: readonly ScenarioError[] };

/**
 * Reads and checks a scenario file. Returns all problems at once, each with its place, and throws nothing.
 *
 * @param input the file's text, or its bytes
 * @param fileName as it is shown in errors
 */
export function parseScenario(input: string | Uint8Array, fileName: string, options: ParseOptions = {}): Parsed {
  const reading = readDocument(input, fileName);
  if (!reading.ok) return reading;
  const { document } = reading;
  const set = withFullPaths(options.set, input, options.choices);
  const vary = withFullPaths(options.vary, input, options.choices);
  const { data, settings, errors, warnings: flagWarnings } = applyFlags(document.data, { ...options, set, vary });
  const { file, problems: all } = checkData(data, options);
  const problems = all.slice(0, MAX_PROBLEMS);
  const placed = (problem: Problem) => toError(problem, placeOf(problem, document, settings));
  errors.push(...problems.filter(({ isWarning }) => !isWarning).map(placed));
  const seed = file?.seed ?? '1';
  const {
    errors: sweepErrors,
    warnings: cellWarnings = [],
    ...sweep
  } = options.sweep === 'ignored'
    ? NO_SWEEP
    : readSweep({ document, data, settings, problems, seed, set }, { ...options, vary });
  errors.push(...sweepErrors);
  if (errors.length > 0 || file === undefined) return { ok: false, errors: inFileOrder(errors) };
  const scenario = resolve(file, sweep);
  const warnings = [...problems.filter(({ isWarning }) => isWarning), ...checkMemory(scenario, options.heapBytes)];
  return {
    ok: true,
    scenario,
    document: data,
    warnings: inFileOrder([...flagWarnings, ...cellWarnings, ...warnings.map(placed)]),
  };
}

/** Applies `--set`. An option of another balancer is dropped if a flag or an axis chooses the balancer; else it is an error. */
function applyFlags(original: unknown, { set = [], vary = [], choices = SHIPPED_CHOICES }: ParseOptions) {
  const { data, settings, errors, warnings } = applySettings(original, set);
  const fileAxes = Object.keys(valueAt(data, ['sweep', 'axes']) ?? {});
  const isBalancerVaried = vary.some(({ path }) => choosesBalancer(path));
  const isBalancerChosen = [...fileAxes, ...set.map(({ path }) => path)].some(choosesBalancer);
  for (const { path, flag } of isBalancerVaried ? [] : settings) {
    const { message, hint } = foreignOption(path, data, choices) ?? {};
    if (message !== undefined)
      (isBalancerChosen ? warnings : errors).push({ place: { kind: 'flag', flag }, path: '', message, hint });
  }
  const paths = settings.map(({ path }) => path);
  return { data: withoutForeignOptions(data, paths, choices), settings, errors, warnings };
}

const NO_SWEEP: SweepReading = { axes: [], errors: [] };

/** The keys whose value may be the file of a plug-in. */
export const CHOICE_KEYS = { balancer: 'client.balancer', variant: 'cluster.variant' } as const;

/** What a scenario names that may come from plug-ins, whose files are loaded before it is checked. */
export interface NamedFiles {
  readonly plugIns: readonly string[];
  /** The balancer and the variant, if they are named by their files; `at` is the path of the name. */
  readonly chosen: readonly { readonly kind: keyof typeof CHOICE_KEYS; readonly file: string; readonly at: string }[];
  readonly workload: string | undefined;
  readonly faults: readonly unknown[];
}

/** Looks up what a scenario names, after `--set`, without checking anything. */
export function namedFiles(input: string | Uint8Array, fileName: string, set: readonly Setting[] = []): NamedFiles {
  const reading = readDocument(input, fileName);
  const data = inCurrentForm(applySettings(reading.ok ? reading.document.data : undefined, set).data);
  const list = valueAt(data, ['plug-ins']);
  const workload = valueAt(data, ['workload', 'kind']);
  const faults = valueAt(data, ['faults']);
  const chosen = (['balancer', 'variant'] as const).flatMap((kind) => {
    const key = CHOICE_KEYS[kind];
    const at = typeof valueAt(data, key.split('.')) === 'string' ? key : `${key}.name`;
    const file = valueAt(data, at.split('.'));
    return typeof file === 'string' && isPlugInFile(file) ? [{ kind, file, at }] : [];
  });
  return {
    plugIns: Array.isArray(list) ? list.filter((file): file is string => typeof file === 'string') : [],
    chosen,
    workload: typeof workload === 'string' ? workload : undefined,
    faults: Array.isArray(faults) ? faults : [],
  };
}

export function isPlugInFile(text: string): boolean {
  return /\.[cm]?[jt]s$/.test(text);
}

/** Maximum number of errors to report at once. */
const MAX_PROBLEMS = 100;

function inFileOrder(errors: readonly ScenarioError[]): readonly ScenarioError[] {
  const rank = ({ place }: ScenarioError) => (place.kind === 'file' ? place.line * 1e6 + place.column : Infinity);
  return errors
    .map((error, i) => ({ error, i }))
    .sort((a, b) => (rank(a.error) === rank(b.error) ? a.i - b.i : rank(a.error) - rank(b.error)))
    .map(({ error }) => error);
}
