/*
 * The HTML report of `etcdsim reproduce`. A *suite* is a group of *rows*, each of which compares a measured value with the
 * simulated one. A row's *role* says whether it was used for calibration, held out for validation, or is analytic.
 *
 * Some suites also answer a question with a parameter sweep (`swept`), such as whether Kubernetes starts sooner with *pick
 * leader*, a balancer that sends all requests to the leader.
 */

import type { ReportOfCommand } from '../../explain/report/document.ts';
import { RunList } from '../../explain/report/run-list.ts';
import type { SectionRow } from '../../explain/report/section.ts';
import { sweepReport } from '../../explain/sweep/sweep-report.ts';
import type { SweptScenario } from '../../explain/sweep/swept-scenario.ts';
import {
  agreementByRole,
  agreementText,
  isDifference,
  percentText,
  rowText,
  valueText,
} from '../../report/accuracy.ts';
import type { ReproduceRow } from '../../run/result.ts';
import type { SuiteOutcome } from './runner.ts';
import { DELAY } from './runs.ts';
import { ACCURACY_LINK, type StartUpTable, startUpAnswer, startUpTable } from './start-up.ts';
import { verdictOf } from './text.ts';

/** Answers the suites' questions if every suite has one. Otherwise, lists all rows and says how well they agree. */
export function reproduceReport(results: readonly SuiteOutcome[]): ReportOfCommand {
  const ran = results.filter(({ skipped }) => skipped === undefined);
  if (ran.length > 0 && ran.every(({ swept }) => swept !== undefined)) return questionsReport(ran);
  const rows = ran.flatMap((result) => result.rows);
  const [answer = 'Nothing was compared.', ...others] = agreementByRole(rows).map(agreementText);
  const runs = new RunList();
  const figure = ran.length === 1 ? ran[0]!.figures[0]?.figure : undefined;
  return {
    title: `How accurate? ${answer}`,
    sections: [
      {
        question: ['How close does the simulator come to what was measured on ', { setting: 'real clusters' }, '?'],
        answer,
        reason: rows.length === 0 ? '' : [...others, verdictOf(rows)].join(' '),
        figure,
        table: {
          head: ['', 'measured', 'simulated', 'role', 'tolerance', 'status'],
          rows: ran.flatMap((result) => result.rows.map((row, i) => rowOf(result, row, i, runs))),
        },
        notes: [
          'Only validation rows were held out while the model was built. docs/reference/accuracy.md explains the known misses.',
        ],
      },
    ],
    content: runs,
  };
}

/** One section per suite. Those on start-up times lead with the time that pick leader saves. */
function questionsReport(results: readonly SuiteOutcome[]): ReportOfCommand {
  const tables = results.map(({ startUp, rows }) => startUp && startUpTable(startUp, rows));
  const { content, sections: plain } = sweepReport(...results.map(({ swept }, i) => withStartUp(swept!, tables[i])));
  // `sweepReport` begins with one section per suite. Its further sections repeat the same values, so they are folded.
  const sections = plain.map((section, i) => ({
    ...section,
    isFolded: i >= results.length,
    ...(tables[i] && { ...startUpAnswer(tables[i]), remarks: '' }),
  }));
  return { title: `${results[0]!.swept!.name}: ${sections[0]!.answer}`, sections, content };
}

/** Annotates a sweep of start-up times: which balancer stands for pick leader, and which delays were held out. */
function withStartUp(swept: SweptScenario, table: StartUpTable | undefined): SweptScenario {
  if (table === undefined) return swept;
  const heldOut = table.times.filter(({ pickLeader }) => pickLeader.role === 'validation');
  return {
    ...swept,
    notes: [...(swept.notes ?? []), ...(heldOut.length > 0 ? [ACCURACY_LINK] : [])],
    aliases: { [table.pickLeader]: 'pick-leader' },
    isHeldOut: (cell) => heldOut.some(({ pickLeader }) => pickLeader.cell[DELAY] === cell[DELAY]),
  };
}

/** The table row for row `i` of a suite. Its simulated value links to the run behind it, if there is one. */
function rowOf({ suite, scenarios, runs }: SuiteOutcome, row: ReproduceRow, i: number, list: RunList): SectionRow {
  const { unit, measured, simulated, role, tolerance, status } = row;
  const text = (value: number): string => valueText(value, unit);
  const run = runs[i];
  const set = Object.entries(run?.set ?? {}).map(([path, value]) => ({ path, value }));
  const opens = run === undefined ? {} : { run: list.add(scenarios[run.scenario]!, set) };
  return {
    cells: [
      `${suite}: ${rowText(row)}`,
      { text: text(measured), look: 'soft' },
      { text: text(simulated), ...opens },
      role,
      isDifference(row) ? text(tolerance) : percentText(tolerance),
      { ok: 'ok', known: 'known miss', miss: 'miss' }[status],
    ],
  };
}
