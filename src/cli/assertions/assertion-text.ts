/*
 * Formats the outcomes of assertions, such as `put_latency_p99 < 100ms`, for the terminal and for JUnit.
 *
 * An assertion is checked on many runs, and may apply only to some *cells*: combinations of the values that a sweep varies. A
 * *verdict* is the text that says what happened in a run, and why. A *finding* is the reason why one run fails an assertion.
 */

import { type Assertion, type MeasuredValues, withoutSuffix } from '../../analysis/judging/assertions.ts';
import type { FailedRun } from '../../analysis/judging/judgement.ts';
import { judgedAmount, TOO_THIN } from '../../analysis/judging/judgement.ts';
import { acceptanceText, withNote } from '../../analysis/judging/lost-work.ts';
import type { CellsJudgement } from '../../analysis/judging/tolerance.ts';
import type { SimulationJob } from '../../host/jobs/simulate.ts';
import type { JunitSuite } from '../../report/junit.ts';
import { NEVER_CATCHES_UP } from '../../run/measuring/bounds.ts';
import { declarationOf } from '../../run/measuring/metrics.ts';
import { eitherOf } from '../../words/list.ts';
import { readableUnit } from '../../words/number.ts';
import { repetitionText } from './failed-run.ts';
import { type SkippedCheck, skippedText } from './open-checks.ts';
import type { Repetition } from './repeat-command.ts';
import { passedRunsText, toleranceHint, tooFewRunsNote } from './tolerance-text.ts';

export interface NamedRun extends MeasuredValues {
  /** Such as `client.balancer=pick-leader, replication 2` */
  readonly name: string;
  /** The job that reproduces the run. */
  readonly job: SimulationJob;
}

/** The outcome of one assertion. */
export type AssertionOutcome = CheckedOutcome | SkippedOutcome;

interface SkippedOutcome {
  readonly assertion: Assertion;
  /** The reason. */
  readonly skipped: string;
  /** Set if runs that it applies to are missing. The command then fails, since those runs might fail the assertion. */
  readonly lacksRuns?: true;
}

/** The outcome of an assertion that was not skipped. */
export interface CheckedOutcome extends CellsJudgement<NamedRun> {
  readonly assertion: Assertion;
  readonly runs: number;
  /** The verdict on the worst run, one paragraph per line; empty if none has failed, or if the verdict is left out. */
  readonly cause: string;
  /** For a pass: the lost work that may have helped it (analysis/judging/lost-work.ts). Empty or missing if there is none. */
  readonly lostWork?: string;
  /** The command that repeats the worst run. */
  readonly repetition?: Repetition | undefined;
}

/** The assertions of one scenario, and their outcomes. */
export interface JudgedScenario {
  readonly scenario: string;
  readonly outcomes: readonly AssertionOutcome[];
  /** Unfinished operations, and projected trouble such as a database that nears its quota. They change no exit code. */
  readonly warnings: readonly string[];
}

/** Maximum number of failed runs, or of cells, to list. */
const MAX_NAMED = 3;

export function hasFailed(outcome: AssertionOutcome): boolean {
  return 'failed' in outcome && outcome.failed.length > 0;
}

/** `Assertions: 1 failed | 2 passed (3)` */
export function tallyText(outcomes: readonly AssertionOutcome[]): string {
  const failed = outcomes.filter(hasFailed).length;
  const skipped = outcomes.filter((outcome) => 'skipped' in outcome).length;
  const counts = [`${failed} failed`, `${outcomes.length - failed - skipped} passed`];
  if (skipped > 0) counts.push(`${skipped} skipped`);
  return `Assertions: ${counts.join(' | ')} (${outcomes.length})`;
}

/** An assertion as it is written, and its cells unless all have it: `errors = 0, with design=near or design=far`. */
function assertionName({ text, onlyIn }: Assertion): string {
  if (onlyIn === undefined) return text;
  const valueText = ([path, value]: [string, string]): string => `${path}=${value}`;
  const cells = onlyIn.slice(0, MAX_NAMED).map((values) => Object.entries(values).map(valueText).join(' and '));
  if (onlyIn.length > MAX_NAMED) cells.push(`${onlyIn.length - MAX_NAMED} more`);
  return `${text}, with ${eitherOf(cells)}`;
}

/** `failed: errors = 0, in 2 of 5 runs`, then the worst runs, the verdict, and the command that repeats the worst run. */
export function outcomeLines(outcome: AssertionOutcome, { hasVerdict = true } = {}): readonly string[] {
  const { assertion } = outcome;
  const name = assertionName(assertion);
  if ('skipped' in outcome) return [skippedText({ name, reason: outcome.skipped })];
  const { cells, failed, tolerated, cause, repetition, lostWork = '' } = outcome;
  const note = tooFewRunsNote(assertion, cells);
  if (failed.length === 0) {
    const worst = tolerated.length === 0 ? '' : `worst tolerated: ${findingText({ assertion, failed: tolerated })}`;
    return [withNote(`passed: ${name}${runsText(outcome)}`, lostWork), worst, note].filter(Boolean);
  }
  const worstLines = failed.slice(0, MAX_NAMED).map((_, i) => findingText({ assertion, failed }, i));
  const omitted = failed.length - worstLines.length;
  return [
    `failed: ${name}${runsText(outcome)}`,
    ...worstLines,
    ...(omitted === 0 ? [] : [`and ${omitted} more`]),
    ...[note, toleranceHint(assertion, outcome)].filter(Boolean),
    ...(hasVerdict && cause !== '' ? [...(failed.length > 1 ? ['The worst run:'] : []), ...cause.split('\n')] : []),
    ...(repetition === undefined ? [] : [repetitionText(repetition)]),
  ];
}

/** What follows the name of an assertion: `, in 2 of 5 runs`. Empty for a single run. */
function runsText({ assertion, runs, cells, failed }: CheckedOutcome): string {
  if (runs === 1) return '';
  if (assertion.percentOfRuns !== undefined) return ` (${passedRunsText(cells)})`;
  if (failed.length > 0) return `, in ${failed.length} of ${runs} runs`;
  return `, in ${runs === 2 ? 'both' : `all ${runs}`} runs`;
}

/** Describes one of the runs that failed an assertion, by default the worst: `2.846 s in replication 31`. */
export function findingText(
  {
    assertion: { metric, text },
    failed,
  }: { readonly assertion: Assertion; readonly failed: readonly FailedRun<NamedRun>[] },
  index = 0,
): string {
  const { run, finding } = failed[index]!;
  if (finding.kind === 'not-measured') {
    const hint = finding.instead === undefined ? '' : `; under Kubernetes, assert ${finding.instead}`;
    return `in ${run.name}: ${finding.why}${hint}`;
  }
  if (finding.kind === 'lost-work') {
    // The first such run has the advice for all of them.
    const losses = failed.flatMap((each) => (each.finding.kind === 'lost-work' ? each.finding : []));
    const advice = finding === losses[0] ? `; ${acceptanceText(losses)}` : '';
    return `in ${run.name}: the latency is within its limit, but ${finding.why}${advice}`;
  }
  if (finding.kind === 'not-checked') return `in ${run.name}: not checked, since ${finding.why}`;
  const { value, unit, isLowerBound, isThin } = finding.found;
  if (unit === 'ratio' && withoutSuffix(text).endsWith('%')) return `${amountText(100 * value, '%')} in ${run.name}`;
  if (finding.found.hasOverloadedStream) return `over ${amountText(value, unit)} in ${run.name}: ${NEVER_CATCHES_UP}`;
  // A value is also a lower bound if it has too few samples (`isThin`), or if the run ended before the measured duration did.
  if (isLowerBound)
    return `over ${amountText(value, unit)} in ${run.name}: ${isThin ? TOO_THIN : 'it was still going on when the run ended'}`;
  const scope = finding.found.lacksZone ? ', which lost only one machine, and no zone' : '';
  if (finding.kind === 'value') return `${amountText(value, unit)} in ${run.name}${scope}`;

  // The assertion fails only once the requests that were still open or unanswered at the end of the run are counted.
  const total = judgedAmount(finding);
  const found = `${amountText(total, unit)} in ${run.name}`;
  const unfinished = declarationOf(metric)?.unfinished;
  if (unit === 'count') return `${found}: ${value} ${metric} plus ${total - value} ${unfinished ?? 'unanswered'}`;
  const omitted = finding.kind === 'open' ? 'open requests' : (unfinished ?? 'unanswered requests');
  return `${found}, including the time that ${omitted} have waited so far (${amountText(value, unit)} without them)`;
}

function amountText(value: number, unit: string): string {
  if (unit === 'count' && Number.isInteger(value)) return String(value);
  const { unit: name, size } = readableUnit(unit, Math.abs(value));
  return `${Number((value / size).toPrecision(4))}${unit === 'count' || unit === 'ratio' ? '' : ` ${name}`}`;
}

/** @param unjudged further checks, which the suite lists as skipped */
export function junitSuiteOf(
  { scenario, outcomes, warnings }: JudgedScenario,
  unjudged: readonly SkippedCheck[],
): JunitSuite {
  const cases = outcomes.map((outcome) => {
    const lines = outcomeLines(outcome);
    return {
      name: assertionName(outcome.assertion),
      skipped: 'skipped' in outcome ? outcome.skipped : undefined,
      // GitLab shows only the details, so they repeat the message.
      failure: hasFailed(outcome) ? { message: lines[0]!, details: lines.join('\n') } : undefined,
    };
  });
  for (const { name, reason } of unjudged) cases.push({ name, skipped: reason, failure: undefined });
  // A test's name must not depend on the run, so the note on a pass goes into the output.
  const notes = outcomes
    .filter((outcome) => 'lostWork' in outcome && (outcome.lostWork || outcome.assertion.percentOfRuns))
    .flatMap((each) => outcomeLines(each));
  return { name: scenario, cases, output: [...warnings.map((warning) => `warning: ${warning}`), ...notes].join('\n') };
}
