/*
 * How a command handles assertions, such as `put_latency_p99 < 100ms`. `run`, `sweep`, `compare`, `drill` and `verify` take three steps:
 * 1. Before any run, `assertionsOf` reads the assertions of the scenario's `expect` and of `--expect`.
 * 2. `checkAssertions` judges the finished runs, which gives each assertion an *outcome*: passed, failed or skipped.
 * 3. `conclude` prints the outcomes, writes `--junit`, and sets the exit code.
 *
 * Terms:
 * - The *scope* of a command says which assertions it can check. A scenario file serves many commands, so its other assertions are
 *   skipped. An `--expect` is meant for this very command, so one that cannot be checked is a usage error.
 * - A *drill* is a run with a standard failure, such as `leader-dies`. Its assertions begin with `drill.`, and its name.
 * - A *cell* is one combination of the values that a sweep varies. It may have assertions of its own.
 * - A *verdict* is the text that says what happened in a run, and which fault caused it. Finding the cause takes further runs.
 *
 * Example: `errors = 0` fails in 2 of a sweep's 10 runs. The user gets the verdict on the worse of the two, the command that
 * repeats that run, and exit code 1.
 */

import { drills } from '../../analysis/drills/drills.ts';
import {
  type Assertion,
  appliesTo,
  type CellValues,
  drillNameOf,
  readAssertion,
  withoutSuffix,
} from '../../analysis/judging/assertions.ts';
import { type WrittenAssertion, writtenAssertions } from '../../analysis/judging/cell-assertions.ts';
import { type FailedRun, missesUnanswered, withoutAssertedRefusals } from '../../analysis/judging/judgement.ts';
import { lostWorkNote, withFailureBounds } from '../../analysis/judging/lost-work.ts';
import { isGrowthMetric, warningsOfRuns, withoutDistantQuota } from '../../analysis/judging/projections.ts';
import { judgeCells, toleratedFailures } from '../../analysis/judging/tolerance.ts';
import type { SweepPlan } from '../../analysis/sweep/plan.ts';
import type { ReportOfCommand } from '../../explain/report/document.ts';
import type { Verdict } from '../../explain/verdict/answer.ts';
import type { SimulationJob } from '../../host/jobs/simulate.ts';
import { markdownText } from '../../report/markdown.ts';
import { OPERATIONS_REFUSED, OPERATIONS_UNFINISHED } from '../../run/measuring/not-injected.ts';
import { resultWarnings } from '../../run/measuring/result-warnings.ts';
import type { RunSummary } from '../../run/summary/summary.ts';
import { capital, sentences } from '../../words/list.ts';
import { countedInDigits } from '../../words/number.ts';
import { EXIT, UsageError } from '../failure.ts';
import { printStderr, styleOf } from '../output/output.ts';
import { checkSingleFile, JUNIT_FILE, writeSingleFile } from '../output/single-file.ts';
import { isReplaceable } from '../output/whole-file.ts';
import type { ValidScenario } from '../scenario-file.ts';
import type { Session } from '../session.ts';
import {
  type AssertionOutcome,
  type CheckedOutcome,
  hasFailed,
  type JudgedScenario,
  junitSuiteOf,
  type NamedRun,
  outcomeLines,
  tallyText,
} from './assertion-text.ts';
import { withFailuresFirst } from './failure-section.ts';
import { closeAssertion, openChecks, type SkippedCheck, skipOpenChecks, skippedText } from './open-checks.ts';
import type { Repetition } from './repeat-command.ts';

export type { JudgedScenario };

/** A run, with the means to explain it and to repeat it. */
export interface RepeatableRun extends NamedRun {
  /** Builds the command that repeats the run, with these assertions. Undefined if the running command makes only this run. */
  readonly repetition?: (expect: readonly string[]) => Promise<Repetition>;
  /** Explains what happened in the run. Without it, the job is run again to find out. */
  readonly verdict?: () => Promise<Verdict>;
  /** With the summary, the warnings have the same words as in the run's verdict. */
  readonly summary?: RunSummary;
  /** The name of its drill, such as `leader-dies`; undefined for a plain run. */
  readonly failure?: string;
}

/** Why a command cannot check an assertion. */
export interface OutOfScope {
  readonly reason: string;
  /** Shown if the assertion came from `--expect`. */
  readonly hint?: string | undefined;
}

/** Returns the reason why a command cannot check an assertion, or undefined if it can. */
export type Scope = (assertion: Assertion) => OutOfScope | undefined;

/** An assertion that a command has to account for. */
export interface AskedAssertion {
  readonly assertion: Assertion;
  /** Whether it comes from `--expect` rather than from the scenario. */
  readonly isGiven: boolean;
  readonly outOfScope: OutOfScope | undefined;
}

/** The scope of commands that make no drills. It leaves out assertions such as `drill.leader-dies.no_writes < 3s`. */
const plainRunScope: Scope = (assertion) =>
  drillNameOf(assertion) === undefined ? undefined : { reason: 'etcdsim drill checks it' };

const REPLACED: OutOfScope = { reason: 'replaced by the expect of a case or an axis' };

/** Such an assertion still accepts lost requests and refused operations in the shard's runs, as it will in `merge`. */
const LEFT_TO_MERGE: OutOfScope = { reason: 'it needs the runs of all shards, so etcdsim merge checks it' };

/**
 * The scope of a sweep. A shard has only some runs of each cell, so it cannot check an assertion that tolerates failed runs.
 *
 * @param out the folder of `--out`. Without one, nothing could check such an assertion later, so the scope throws a UsageError.
 */
export function sweepScope({ shard, replications }: SweepPlan, out: string | undefined): Scope {
  return (assertion) => {
    const isLeftToMerge = shard !== undefined && shard.of > 1 && toleratedFailures(assertion, replications) > 0;
    if (!isLeftToMerge || plainRunScope(assertion) !== undefined) return plainRunScope(assertion);
    if (out !== undefined) return LEFT_TO_MERGE;
    throw new UsageError(
      `${assertion.text} needs the runs of all shards, but this shard would not store its runs`,
      'add --out DIR to each shard; etcdsim merge then checks the assertion',
    );
  };
}

type AssertedScenario = Pick<ValidScenario, 'scenario' | 'document' | 'described' | 'choices'>;

interface Coverage {
  /** Default: all assertions except those on drills. */
  readonly scope?: Scope;
  /** The one cell that the command runs, which is `{}` if it leaves out the sweep; default: all cells. */
  readonly cell?: CellValues;
}

/**
 * Reads the assertions of a scenario and of its cells, followed by those of `--expect`, which apply to all cells.
 *
 * @throws UsageError for an `--expect` that cannot be read, or that this command cannot check
 */
export async function assertionsOf(
  valid: AssertedScenario,
  { expect = [] }: { readonly expect?: readonly string[] | undefined },
  { scope = plainRunScope, cell }: Coverage = {},
): Promise<readonly AskedAssertion[]> {
  const failures = drills.map(({ name }) => name);
  const hasPlugIns = valid.described.length > 0 || valid.choices.unloadedPlugIns === true;
  const read = ({ text, isReplaced, ...where }: WrittenAssertion, isGiven: boolean): AskedAssertion => {
    const assertion = readAssertion(text, { failures, hasPlugIns });
    if ('expected' in assertion) {
      throw new UsageError(`--expect '${text}': expected ${assertion.expected}`, assertion.hint);
    }
    const outOfScope = isReplaced ? REPLACED : scope(assertion);
    if (isGiven && outOfScope !== undefined && outOfScope !== LEFT_TO_MERGE) throw uncheckable(assertion, outOfScope);
    return { assertion: { ...assertion, ...where }, isGiven, outOfScope };
  };

  const fromScenario = writtenAssertions(valid, cell && [cell]).map((written) => read(written, false));
  const given = expect.map((text) => read({ text }, true));
  // The command that repeats a run has the failed assertion as `--expect`, even if the scenario has it too.
  const isDuplicate = ({ assertion }: AskedAssertion): boolean =>
    assertion.onlyIn === undefined && given.some((each) => each.assertion.text === assertion.text);
  const asked = [...fromScenario.filter((each) => !isDuplicate(each)), ...given];
  const checked = inScope(asked);
  warnOfIdleRefusals(checked, valid);
  const bounded = withFailureBounds(checked);
  return asked.map((each) => ({ ...each, assertion: bounded[checked.indexOf(each.assertion)] ?? each.assertion }));
}

/** `operations_refused` is easily taken for a count of refused requests. Without an admin operation, it is always 0. */
function warnOfIdleRefusals(
  assertions: readonly Assertion[],
  { scenario, choices, described }: AssertedScenario,
): void {
  const assertion = assertions.find(({ metric }) => metric === OPERATIONS_REFUSED);
  // A fault from a plug-in may be an admin operation.
  if (assertion === undefined || described.some(({ kind }) => kind === 'fault')) return;
  // The axes of a sweep may add faults too.
  const words = new Set(JSON.stringify([scenario.faults, scenario.sweep.axes]).match(/[\w-]+/g));
  if (choices.faults.some(({ name, isOperation }) => isOperation && words.has(name))) return;
  printStderr(
    `warning: ${assertion.text}: the scenario has no admin operation, so ${OPERATIONS_REFUSED} is always 0\n` +
      'hint: to count the requests that failed or were refused, assert errors, as in errors = 0',
  );
}

/** The assertions that the command can check, or that it leaves to `merge`. */
export function inScope(asked: readonly AskedAssertion[]): readonly Assertion[] {
  return asked
    .filter(({ outOfScope }) => outOfScope === undefined || outOfScope === LEFT_TO_MERGE)
    .map(({ assertion }) => assertion);
}

function uncheckable({ text }: Assertion, { reason, hint }: OutOfScope): UsageError {
  return new UsageError(`--expect '${text}' cannot be checked here: ${reason}`, hint);
}

/** Applies to runs that `--resume` found in a folder of release 0.2.0 or earlier. */
const FROM_EARLIER_RELEASE: OutOfScope = {
  reason: 'the release that made these runs did not count unanswered requests',
  hint: 'run the sweep again, with another --out',
};

interface CheckOptions {
  readonly jobs?: number | undefined;
  readonly metrics?: readonly string[] | undefined;
  /** `false` leaves out the verdicts, which take further runs. */
  readonly hasVerdicts?: false;
  /** The planned runs that have no result. An assertion that applies to one of them cannot pass. */
  readonly missing?: readonly { readonly cell: CellValues }[];
}

/**
 * Judges all runs, and finds out what happened in the worst run that fails an assertion.
 *
 * @throws UsageError for an `--expect` that these runs cannot decide
 */
export async function checkAssertions(
  scenario: string,
  asked: readonly AskedAssertion[],
  recorded: readonly RepeatableRun[],
  options: CheckOptions,
): Promise<JudgedScenario> {
  const runs = withoutAssertedRefusals(recorded, inScope(asked));

  // A verdict takes further runs, so assertions with the same worst run share it.
  const verdictByRun = new Map<string, string>();
  const verdictOn = async (run: RepeatableRun): Promise<string> => {
    if (options.hasVerdicts === false) return '';
    if (!verdictByRun.has(run.name)) verdictByRun.set(run.name, await verdictTextOf(run, options));
    return verdictByRun.get(run.name)!;
  };

  // An `--expect` on refused or unfinished operations changes how the other assertions are judged, so a repetition needs it too.
  const acceptances = inScope(asked.filter(({ isGiven }) => isGiven)).filter(
    ({ metric }) => metric === OPERATIONS_REFUSED || metric === OPERATIONS_UNFINISHED,
  );
  const explainFailure: FailureExplainer = async ({ run, finding }, assertion) => {
    // The command for a drill also makes the earlier replications, among which a suffix might tolerate this one.
    const expect = new Set(
      run.failure ? [withoutSuffix(assertion.text)] : [...acceptances, assertion].map(({ text }) => text),
    );
    const repetition = await run.repetition?.([...expect]);
    // If a run could not be checked, its finding says why, and the command that repeats it prints the verdict.
    const isExplained = finding.kind === 'not-checked' && repetition !== undefined;
    return { cause: isExplained ? '' : await verdictOn(run), repetition };
  };

  const outcomes: AssertionOutcome[] = [];
  for (const each of asked)
    outcomes.push(await checkAssertion(each, runs, { explainFailure, missing: options.missing ?? [] }));

  // Each failure of a drill repeats the metrics of its replication, which must count only once in a warning.
  const plainRuns = runs.filter(({ failure }) => failure === undefined);

  // Warn that the database will fill up in the distant future only if the user is studying its growth.
  const metrics = [...(options.metrics ?? []), ...asked.map(({ assertion }) => assertion.metric)];
  const projected = plainRuns.filter((run) => 'time_to_quota' in run.metrics);
  const isQuotaRelevant = projected.length === 0 || isAboutGrowth(projected[0]!.job, metrics);
  const warned = isQuotaRelevant
    ? plainRuns
    : plainRuns.map((run) => ({ ...run, metrics: withoutDistantQuota(run.metrics) }));
  return { scenario, outcomes, warnings: [...resultWarnings(plainRuns), ...warningsOfRuns(warned)] };
}

/** Whether the user sets the quota or the size of the database, or asks for a metric of either. */
function isAboutGrowth({ text, set }: SimulationJob, metrics: readonly string[]): boolean {
  const settings = [text, ...set.map(({ path, value }) => `${path} ${value}`)];
  return settings.some((each) => /quota-backend-bytes|prefill/.test(each)) || metrics.some(isGrowthMetric);
}

/** Finds the verdict on the worst run that fails an assertion, and the command that repeats that run. */
type FailureExplainer = (
  worst: FailedRun<RepeatableRun>,
  assertion: Assertion,
) => Promise<Pick<CheckedOutcome, 'cause' | 'repetition'>>;

async function checkAssertion(
  { assertion, isGiven, outOfScope }: AskedAssertion,
  allRuns: readonly RepeatableRun[],
  { explainFailure, missing }: { readonly explainFailure: FailureExplainer } & Required<Pick<CheckOptions, 'missing'>>,
): Promise<AssertionOutcome> {
  if (outOfScope !== undefined) return { assertion, skipped: outOfScope.reason };

  // An assertion on a drill concerns only the runs of that drill. Any other assertion concerns the plain runs.
  const drillName = drillNameOf(assertion);
  const runs = allRuns.filter((run) => run.failure === drillName && appliesTo(assertion, run));

  // `failed` has the worst run first.
  const judged = { assertion, runs: runs.length, ...judgeCells(assertion, runs, [...runs, ...missing]) };
  const [worst] = judged.failed;
  if (worst !== undefined) return { ...judged, ...(await explainFailure(worst, assertion)) };

  const { length: lacking } = missing.filter((run) => appliesTo(assertion, run));
  if (lacking > 0) {
    const skipped = `not decided, since ${lacking} of its ${countedInDigits(lacking + runs.length, 'run')} ${lacking === 1 ? 'is' : 'are'} missing`;
    return { assertion, skipped, lacksRuns: true };
  }
  if (runs.length === 0) return { assertion, skipped: 'its runs belong to other shards' };

  // No cell has failed. That proves nothing if the assertion depends on unanswered requests, and a run did not count them.
  if (runs.some((run) => missesUnanswered(assertion, run))) {
    if (isGiven) throw uncheckable(assertion, FROM_EARLIER_RELEASE);
    return { assertion, skipped: FROM_EARLIER_RELEASE.reason };
  }
  const tolerated = new Set(judged.tolerated.map(({ run }) => run));
  const passing = runs.filter((run) => !tolerated.has(run));
  return { ...judged, cause: '', lostWork: lostWorkNote([assertion], passing) };
}

/** The verdict on a run, as `etcdsim run` prints it. */
async function verdictTextOf(run: RepeatableRun, { jobs }: { readonly jobs?: number | undefined }): Promise<string> {
  const [{ runExperiments }, { verdictParagraphs }] = await Promise.all([
    import('../verdict.ts'),
    import('../../explain/verdict/verdict.ts'),
  ]);
  const verdict = run.verdict ? await run.verdict() : (await runExperiments(run.job, undefined, { jobs })).verdict;
  return verdictParagraphs(verdict).join('\n');
}

/** Adds the warnings and the outcome of each assertion to an HTML report. If an assertion has failed, the report begins with it. */
export function withAssertions<Of extends ReportOfCommand>(report: Of, scenarios: readonly JudgedScenario[]): Of {
  const [first, ...others] = report.sections;
  if (first === undefined) return report;

  // The report of a single run already begins with that run's verdict, which includes the warnings.
  const { isOneRun } = report.content;
  const warnings = isOneRun ? [] : warningLines(scenarios);
  const notes = outcomesOf(scenarios).flatMap((outcome) => (hasFailed(outcome) ? [] : outcomeLines(outcome)));

  const remarks = sentences(first.remarks, ...warnings.map(capital));
  const sections = [{ ...first, remarks, notes: [...notes, ...first.notes] }, ...others];
  return withFailuresFirst({ ...report, sections }, scenarios);
}

function outcomesOf(scenarios: readonly JudgedScenario[]): readonly AssertionOutcome[] {
  return scenarios.flatMap(({ outcomes }) => outcomes);
}

/** The warnings as paragraphs to append to Markdown text that ends with a line break; empty if there is none. */
export function warningsMarkdown(scenarios: readonly JudgedScenario[]): string {
  return warningLines(scenarios)
    .map((line) => `\n${markdownText(capital(line))}\n`)
    .join('');
}

/** One line per warning that is not in `printedText`. If there are several scenarios, as in `compare`, each line names its scenario. */
function warningLines(scenarios: readonly JudgedScenario[], printedText = ''): readonly string[] {
  const lines: string[] = [];
  for (const { scenario, warnings } of scenarios) {
    const label = scenarios.length > 1 ? `warning, with ${scenario}` : 'warning';
    for (const warning of warnings) if (!printedText.includes(warning)) lines.push(`${label}: ${warning}`);
  }
  return lines;
}

interface ConcludeOptions {
  /** The file for the outcomes as JUnit XML. */
  readonly junit?: string | undefined;
  /** A run's verdict that the reader of stderr has just seen. Neither the verdict nor the warnings in it are repeated. */
  readonly printedVerdict?: string | undefined;
  /** Whether the command's last line counts the outcomes even if no assertion has failed. */
  readonly alwaysTallies?: boolean;
}

/** Prints the warnings and the outcome of each assertion, writes `--junit`, and sets exit code 1 if an assertion has failed. */
export async function conclude(
  session: Session,
  scenarios: readonly JudgedScenario[],
  { junit, printedVerdict, alwaysTallies = false }: ConcludeOptions,
): Promise<void> {
  printOutcomes(scenarios, printedVerdict);

  // Assertions and invariants that nothing has judged are normally reported when the command ends, but JUnit needs them now.
  const unjudged = skipOpenChecks();
  for (const check of unjudged) printStderr(skippedText(check));
  if (junit !== undefined) await writeJunit(junit, scenarios, unjudged);

  const outcomes = outcomesOf(scenarios);
  const { bold, red } = styleOf(process.stderr);
  if (outcomes.some((outcome) => hasFailed(outcome) || 'lacksRuns' in outcome)) {
    session.setExitCode(EXIT.checkFailed);
    session.setLastLine(bold(red(tallyText(outcomes))));
  } else if (alwaysTallies && outcomes.length > 0) {
    session.setLastLine(bold(tallyText(outcomes)));
  }
}

/** Prints the warnings and the outcome of each assertion. */
function printOutcomes(scenarios: readonly JudgedScenario[], printedVerdict: string | undefined): void {
  for (const line of warningLines(scenarios, printedVerdict)) printStderr(line);
  if (printedVerdict !== undefined && outcomesOf(scenarios).length > 0) printStderr('');

  const { red } = styleOf(process.stderr);
  for (const { scenario, outcomes } of scenarios) {
    const prefix = scenarios.length > 1 ? `${scenario}: ` : '';
    for (const [i, outcome] of outcomes.entries()) {
      // Assertions that fail in the same run share its verdict, which is printed once, after the last of them.
      const isRepeated = outcomes.slice(i + 1).some((later) => haveSameVerdict(later, outcome));
      const [first, ...details] = outcomeLines(outcome, { hasVerdict: printedVerdict === undefined && !isRepeated });
      printStderr([prefix + (hasFailed(outcome) ? red(first) : first), ...details].join('\n  '));
      closeAssertion(outcome.assertion.text);
    }
  }
}

function haveSameVerdict(a: AssertionOutcome, b: AssertionOutcome): boolean {
  return 'cause' in a && 'cause' in b && a.cause === b.cause;
}

/** Writes `--junit` ahead of long work that may be interrupted. `conclude` writes it again, so a pipe or a device is left alone. */
export async function draftJunit(scenarios: readonly JudgedScenario[], { junit }: ConcludeOptions): Promise<void> {
  if (junit === undefined || !(await isReplaceable(junit))) return;
  const judged = outcomesOf(scenarios).map(({ assertion }) => assertion.text.trim());
  const unjudged = openChecks().filter(({ name }) => !judged.includes(name));
  await writeSingleFile(JUNIT_FILE, junit, await junitOf(scenarios, unjudged));
}

async function junitOf(scenarios: readonly JudgedScenario[], unjudged: readonly SkippedCheck[]): Promise<string> {
  const { junitXml } = await import('../../report/junit.ts');
  return junitXml(scenarios.map((scenario, i) => junitSuiteOf(scenario, i === 0 ? unjudged : [])));
}

async function writeJunit(
  file: string,
  scenarios: readonly JudgedScenario[],
  unjudged: readonly SkippedCheck[],
): Promise<void> {
  await writeSingleFile(JUNIT_FILE, file, await junitOf(scenarios, unjudged));
  if (file !== '-') printStderr(`written: ${file}`);
  if (outcomesOf(scenarios).length === 0) {
    printStderr('warning: there are no assertions, so nothing was checked; add one with --expect');
  }
}

/** Throws a `UsageError` if the file of `--junit` cannot be written. Commands call this before they run anything. */
export async function checkJunit({
  junit,
  out,
}: Readonly<Partial<Record<'junit' | 'out', string | undefined>>>): Promise<void> {
  await checkSingleFile(JUNIT_FILE, junit, out);
}
