/*
 * Turns the text of a scenario file, with the settings of the command line, into a `ResolvedScenario` or a list of errors.
 * It also reads the sweep's axes and cells.
 *
 * A scenario passes through three forms:
 * - The *document* is the YAML as plain data, with the line and column of every value (document.ts).
 * - The *file* is that data after `--set`, checked, with defaults and with units converted (checks.ts).
 * - The *resolved scenario* is what the simulator runs (resolve.ts).
 *
 * A *problem* is a finding of the checks, at a path such as `cluster.members`. It becomes an error or a warning once it has a
 * *place*: a line of the file, or the flag that set the value.
 *
 * Example: a file with `cluster: { members: 3 }` and `--set cluster.members=many` gives one error, whose place is that flag.
 */

import { inCurrentForm } from '../migrations/scenario.ts';
import { withHiddenBuiltIns } from './built-ins.ts';
import { checkMemory } from './check-memory.ts';
import { checkData } from './checks.ts';
import {
  CHOICE_KEYS,
  CHOICE_KINDS,
  type ChoiceKind,
  foreignOption,
  kindChosenAt,
  withoutForeignOptions,
} from './choice-options.ts';
import { SHIPPED_CHOICES } from './choices.ts';
import type { ResolvedScenario } from './config.ts';
import { readDocument } from './document.ts';
import type { ScenarioError } from './error.ts';
import { standardDocument, withFullAxes, withFullPaths } from './find-path.ts';
import { type Problem, toError } from './issues.ts';
import { valueAt } from './path.ts';
import { resolve } from './resolve.ts';
import { withoutSecretsInData } from './secrets.ts';
import { applySettings, type DataWithSettings, memberProblems, placeOf, type Setting } from './settings.ts';
import { shortNameWarnings, type TypedFlags, usesInAxes, usesInFlags, withOtherMeanings } from './short-names.ts';
import { withStandardSpelling } from './spelling.ts';
import { casesAt, pathsSetBy } from './sweep/cases.ts';
import { isPlugInFile, plugInFilesInAxes } from './sweep/plug-in-files.ts';
import { readSweep, type SweepOptions, type SweepReading } from './sweep/read-sweep.ts';

/** How many problems of the checks are reported at once, at most. */
const MAX_PROBLEMS = 100;

export interface ParseOptions extends SweepOptions {
  /** The values of `--set`, which replace those of the file. */
  readonly set?: readonly Setting[] | undefined;
  /** The flags before their short names were expanded, if the caller has done that; default: `set` and `vary`. */
  readonly typed?: TypedFlags | undefined;
  /** The heap limit, for the warning about runs that will not fit; default: Node's usual one. */
  readonly heapBytes?: number | undefined;
}

/** A scenario that can be run, or the errors that prevent it. Warnings are only reported if there is no error. */
export type Parsed =
  | {
      readonly ok: true;
      readonly scenario: ResolvedScenario;
      /** The file's content after `--set`, as plain data without the secrets of its URLs. Results record it. */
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
  // 1. Read the YAML. If that fails, nothing else can be checked.
  const reading = readDocument(input, fileName);
  if (!reading.ok) return reading;
  const { choices = SHIPPED_CHOICES, runsOnlyCells = Boolean(options.vary?.length) } = options;
  const document = standardDocument(reading.document, choices);

  // 2. Apply `--set`. Flags may abbreviate a path, such as `delay` for `network.members.egress.delay`.
  const set = withFullPaths(options.set, input, choices);
  const vary = withFullPaths(options.vary, input, choices, set);
  const flags = applyFlags(document.data, { ...options, set, vary });
  const { data, settings } = flags;
  const inAxes = options.sweep === 'ignored' ? [] : usesInAxes(reading.document, choices);
  const nameUses = [...usesInFlags(options.typed ?? options, input, choices), ...inAxes];
  const nameContext = { before: document.data, after: data, choices };

  // 3. Check the values.
  const own = checkData(data, options);
  const ofMembers = memberProblems(flags.memberChanges, data, options.plansNewRuns === true);
  const refused = ofMembers.filter(({ isWarning }) => !isWarning);
  const problems = own.problems.slice(0, MAX_PROBLEMS);
  const withPlace = (problem: Problem) => toError(problem, placeOf(problem, document, settings));
  // Other errors would only follow from a refused number of members.
  if (refused.length > 0) return { ok: false, errors: [...flags.errors, ...refused.map(withPlace)] };
  const ownErrors = problems.filter(({ isWarning }) => !isWarning);

  // 4. Read the sweep and check its cells. This also happens after errors, so that the user sees all errors at once.
  let sweepReading: SweepReading = { axes: [], errors: [] };
  if (options.sweep !== 'ignored') {
    sweepReading = readSweep(
      { document, data, settings, problems, seed: own.seed ?? '1', set },
      { ...options, vary, runsOnlyCells },
    );
  }
  const { errors: sweepErrors, warnings: sweepWarnings = [], fixedByAxes = [], firstCell, ...sweep } = sweepReading;

  // If only the cells will run, errors that no cell has do not count, and the first cell stands in for the invalid scenario.
  const remaining = runsOnlyCells ? ownErrors.filter((problem) => !fixedByAxes.includes(problem)) : ownErrors;
  const errors = [...flags.errors, ...remaining.map(withPlace), ...sweepErrors];
  const validData =
    errors.length === 0 && ownErrors.length > 0
      ? withStandardSpelling(withAssertionsOf(data, firstCell), choices)
      : data;
  const { file, problems: checkWarnings } = validData === data ? own : checkData(validData, options);
  if (errors.length > 0 || file === undefined) {
    return { ok: false, errors: inFileOrder(errors.map((error) => withOtherMeanings(error, nameUses, nameContext))) };
  }

  // 5. Resolve the scenario. Only then can its need for memory be estimated.
  const scenario = resolve(withHiddenBuiltIns(file, choices), sweep);
  // If only the cells run, a warning that the sweep checks in every cell counts only if the sweep has found it too.
  const isCheckedInCells = ({ isDisabled, isCorrected }: Problem) => runsOnlyCells && (isDisabled || isCorrected);
  const isFixed = (problem: Problem) =>
    isCheckedInCells(problem) && (validData !== data || fixedByAxes.includes(problem));
  const ownWarnings = checkWarnings.slice(0, MAX_PROBLEMS).filter((problem) => !isFixed(problem));
  const scenarioWarnings = [...ofMembers, ...ownWarnings, ...checkMemory(scenario, options.heapBytes)].map(withPlace);
  const warnings = inFileOrder([
    ...shortNameWarnings(nameUses, nameContext),
    ...flags.warnings,
    ...sweepWarnings,
    ...scenarioWarnings,
  ]);
  return { ok: true, scenario, document: withoutSecretsInData(validData), warnings };
}

/**
 * Applies `--set`, and drops the *foreign options* among the settings: options that only other balancers or variants than the
 * scenario's have, such as pick leader's `poll-interval` with round robin.
 */
function applyFlags(
  original: unknown,
  { set = [], vary = [], choices = SHIPPED_CHOICES }: ParseOptions,
): DataWithSettings {
  const applied = applySettings(original, set);
  const { data: written, settings, errors, warnings } = applied;
  const data = set.length === 0 ? written : withFullAxes(withStandardSpelling(written, choices), choices).data;

  for (const { path, flag } of settings) {
    const foreign = foreignOption(path, data, choices);
    const chooses = (other: string): boolean => kindChosenAt(other) === foreign?.kind;
    // With `--vary` over balancers, an option is meant for those balancers that have it, so there is nothing to report here.
    if (foreign === undefined || vary.some((axis) => chooses(axis.path))) continue;

    // If `--set` or an axis of the file chooses the balancer, the same command may also be used for a balancer that has the option.
    const fileAxes = Object.keys(valueAt(data, ['sweep', 'axes']) ?? {}).flatMap((axis) =>
      pathsSetBy({ path: axis, ...casesAt(data, axis) }),
    );
    const mayBeIntended = [...fileAxes, ...set.map((setting) => setting.path)].some(chooses);
    const { message, hint } = foreign;
    (mayBeIntended ? warnings : errors).push({ place: { kind: 'flag', flag }, path: '', message, hint });
  }

  const paths = settings.map(({ path }) => path);
  return { ...applied, data: withoutForeignOptions(data, paths, choices) };
}

/** A cell that stands for its scenario must not pass its own assertions on to the other cells. */
function withAssertionsOf(scenario: unknown, cell: unknown): unknown {
  const { expect: _, ...settings } = Object(cell);
  const { expect } = Object(scenario);
  return expect === undefined ? settings : { ...settings, expect };
}

/** Sorts errors by line and column. Errors in flags come last, in the order in which they were found. */
function inFileOrder(errors: readonly ScenarioError[]): readonly ScenarioError[] {
  const rank = ({ place }: ScenarioError) =>
    place.kind === 'file' ? place.line * 1e6 + place.column : Number.MAX_SAFE_INTEGER;
  return [...errors].sort((a, b) => rank(a) - rank(b));
}

/** A balancer or a Raft variant that a scenario names by the file of a plug-in. */
interface ChosenFile {
  readonly kind: ChoiceKind;
  readonly file: string;
  /** The path of the setting that holds the file name, such as `client.balancer`. */
  readonly at: string;
}

/** The parts of a scenario that may refer to plug-ins. A *plug-in* is a user's file that adds a balancer, a workload or the like. */
export interface NamedFiles {
  /** The files under the key `plug-ins`. */
  readonly plugIns: readonly string[];
  readonly chosen: readonly ChosenFile[];
  /** The files inside the values of the sweep's axes. */
  readonly inAxes: readonly string[];
  /** The kind of the workload. */
  readonly workload: string | undefined;
  /** The faults, as they are written. */
  readonly faults: readonly unknown[];
}

/**
 * Looks up what a scenario names, after `--set`, without checking anything. Plug-ins have to be loaded before `parseScenario` is called,
 * since the checks need the names and options that they declare.
 */
export function namedFiles(input: string | Uint8Array, fileName: string, set: readonly Setting[] = []): NamedFiles {
  const reading = readDocument(input, fileName);
  const written = reading.ok ? reading.document.data : undefined;
  const data = inCurrentForm(applySettings(written, set).data);

  const plugIns = valueAt(data, ['plug-ins']);
  const workload = valueAt(data, ['workload', 'kind']);
  const faults = valueAt(data, ['faults']);
  return {
    plugIns: Array.isArray(plugIns) ? plugIns.filter((file): file is string => typeof file === 'string') : [],
    chosen: chosenFilesIn(data),
    inAxes: plugInFilesInAxes(data),
    workload: typeof workload === 'string' ? workload : undefined,
    faults: Array.isArray(faults) ? faults : [],
  };
}

function chosenFilesIn(data: unknown): readonly ChosenFile[] {
  const chosen: ChosenFile[] = [];
  for (const kind of CHOICE_KINDS) {
    // A choice is written as `balancer: NAME`, or as `balancer: { name: NAME, ... }` if it has options.
    const key = CHOICE_KEYS[kind];
    const isShortForm = typeof valueAt(data, key.split('.')) === 'string';
    const at = isShortForm ? key : `${key}.name`;
    const file = valueAt(data, at.split('.'));
    if (typeof file === 'string' && isPlugInFile(file)) chosen.push({ kind, file, at });
  }
  return chosen;
}
