/*
 * The section with which an HTML report begins if an assertion has failed. It lists the worst runs of each failed assertion, as
 * links that open them in the playground, and the commands that repeat them.
 */

import type { ReportOfCommand } from '../../explain/report/document.ts';
import { RunList } from '../../explain/report/run-list.ts';
import type { ReportSection, SectionRow } from '../../explain/report/section.ts';
import { capital, sentences } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import { type CheckedOutcome, findingText, type JudgedScenario, outcomeLines } from './assertion-text.ts';
import { repetitionText } from './failed-run.ts';

/** The table lists at most this many runs per assertion. */
const MAX_LINKED = 5;

interface Failure extends CheckedOutcome {
  /** `Failed: errors = 0, in 2 of 5 runs` */
  readonly heading: string;
}

/** Returns the report unchanged if no assertion has failed. */
export function withFailuresFirst<Of extends ReportOfCommand>(report: Of, scenarios: readonly JudgedScenario[]): Of {
  const failures = failuresOf(scenarios);
  const [first] = failures;
  if (first === undefined) return report;

  const { content } = report;
  const names = scenarios.length === 1 ? scenarios[0]!.scenario : capital(counted(scenarios.length, 'scenario'));
  const headline: ReportSection = {
    question: [`${names}: ${counted(failures.length, 'assertion')} failed`],
    answer: first.heading,
    reason: `${capital(findingText(first))}.`,
    notes: [],
  };
  const title = `${names}: ${first.heading}`;

  // The report of a single run opens that run at once, so the playground has to show the failures.
  if (content.isOneRun) {
    const lines = failures.map((each) => `${each.heading} (${findingText(each)})`);
    const runs = content.runs.map((run) => ({ ...run, failures: lines }));
    const sections = [{ ...headline, notes: lines }, ...report.sections];
    return { ...report, title, sections, content: { ...content, runs } };
  }

  // The failed runs are added at the end, so that the links to the other runs keep their numbers.
  const runs = new RunList(content);
  const rows = failures.flatMap((failure) => rowsOf(failure, runs, report));
  const repetitions = failures.flatMap(({ repetition }) => repetition ?? []);
  const section: ReportSection = {
    ...headline,
    cause: first.cause || undefined,
    // With one failed assertion, the headline is the heading of its runs.
    table: { head: ['The worst runs'], rows: failures.length === 1 ? rows.slice(1) : rows },
    commands: repetitions.flatMap((each) => ('command' in each ? each.command : [])),
    notes: [...new Set(repetitions.flatMap((each) => ('missing' in each ? `${capital(repetitionText(each))}.` : [])))],
  };
  // A report that begins with the failure anyway needs no second headline.
  const [own, ...others] = report.sections;
  const sections = own?.statesFailure
    ? [own, { ...section, answer: '', reason: sentences(`${first.heading}.`, section.reason) }, ...others]
    : [section, ...report.sections];
  return { ...report, title, sections, content: runs };
}

function failuresOf(scenarios: readonly JudgedScenario[]): readonly Failure[] {
  const failures: Failure[] = [];
  for (const { scenario, outcomes } of scenarios) {
    for (const outcome of outcomes) {
      if (!('failed' in outcome) || outcome.failed.length === 0) continue;
      const heading = capital(outcomeLines(outcome)[0]!) + (scenarios.length > 1 ? ` (${scenario})` : '');
      failures.push({ ...outcome, heading });
    }
  }
  return failures;
}

function rowsOf(
  { heading, assertion, failed }: Failure,
  runs: RunList,
  { otherBuild }: ReportOfCommand,
): readonly SectionRow[] {
  const links = failed.slice(0, MAX_LINKED).map((each, i): SectionRow => {
    const { text, set, replication } = each.run.job;
    const finding = findingText({ assertion, failed }, i);
    // The playground simulates the run again, so another build's value must not stand above its verdict.
    const failures = otherBuild === undefined ? [`Failed: ${assertion.text} (${finding})`] : undefined;
    const run = runs.add(text, set, { replication, failures });
    return { cells: [{ text: finding, run }] };
  });
  return [{ cells: [heading] }, ...links];
}
