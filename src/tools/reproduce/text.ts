/*
 * The terminal output of `etcdsim reproduce`. A *suite* is a group of *rows*, each of which compares a measured value with the
 * simulated one.
 *
 * A row's *role* says whether it was used for calibration, held out for validation, or is analytic. Its status is `ok` within
 * its tolerance, `known` if it is outside for a documented reason, and otherwise `miss`. An *agreement* summarizes the rows of
 * one role.
 */

import { AGREEMENT_HEAD, agreementByRole, agreementCells, isDifference, rowText } from '../../report/accuracy.ts';
import { signedPercent, significantDigitsText } from '../../report/numbers.ts';
import { type Colors, renderTable, terminalLines } from '../../report/table.ts';
import type { ReproduceRow } from '../../run/result.ts';
import { findKnownMisses } from './known-misses.ts';
import type { SuiteOutcome } from './runner.ts';
import { conclusionText, startUpTable, startUpText } from './start-up.ts';

/** Whether all suites measure a control plane's start-up time. The output then centres on a table of these times. */
export function isAboutStartUp(suites: readonly SuiteOutcome[]): boolean {
  return suites.every(({ startUp }) => startUp !== undefined);
}

/**
 * The rows that need attention, and then how well each suite agrees.
 *
 * @param all shows every row, and each suite's notes
 */
export function reproduceText(suites: readonly SuiteOutcome[], color: Colors, { all = false } = {}): string {
  const tables = isAboutStartUp(suites)
    ? suites.map(({ startUp, rows, swept }) => startUpTable(startUp!, rows, swept?.cells))
    : [];
  const details = suites.map((suite) => (all ? everyRow(suite, color) : rowsThatAreOff(suite, color)));
  const parts =
    tables.length === 0
      ? [...details, summaryText(suites, color, all), verdictText(suites, color)]
      : [
          startUpText(tables, color),
          ...details,
          all ? summaryText(suites, color, all) : '',
          conclusionText(tables, color),
        ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function rowsThatAreOff({ suite, skipped, rows }: SuiteOutcome, color: Colors): string {
  if (skipped !== undefined) return `${suite}: ${color.yellow('skipped')}: ${skipped}`;
  const off = rows.filter(({ status }) => status !== 'ok');
  return off.length === 0 ? '' : rowTables(suite, off, color);
}

function everyRow(outcome: SuiteOutcome, color: Colors): string {
  const { suite, skipped, rows, notes } = outcome;
  if (skipped !== undefined) return rowsThatAreOff(outcome, color);
  return [rowTables(suite, rows, color), notes.join('\n')].filter((part) => part !== '').join('\n\n');
}

/** One table for each role, and why the known misses among the rows are off. */
function rowTables(suite: string, rows: readonly ReproduceRow[], color: Colors): string {
  const byRole = Map.groupBy(rows, ({ role }) => role);
  const tables = agreementByRole(rows).map(({ role }) => rowTable(`${suite}: ${role}`, byRole.get(role)!, color));
  const causes = new Set(rows.flatMap((row) => (row.status === 'known' ? (findKnownMisses(row)?.cause ?? []) : [])));
  return [
    tables.join('\n\n'),
    ...[...causes].map((cause) => color.dim(terminalLines(`Known miss: ${cause}`, color))),
  ].join('\n');
}

function rowTable(title: string, rows: readonly ReproduceRow[], color: Colors): string {
  const head = ['measured', 'simulated', '± 95 %', 'unit', 'error', 'tolerance', 'status'];
  const cells = rows.map((row) => [
    rowText(row),
    significantDigitsText(row.measured, 3),
    significantDigitsText(row.simulated, 3),
    row.ciHigh > row.ciLow ? significantDigitsText((row.ciHigh - row.ciLow) / 2, 1) : '',
    row.unit,
    isDifference(row) ? significantDigitsText(row.error, 2) : signedPercent(row.error),
    isDifference(row) ? significantDigitsText(row.tolerance, 2) : `${significantDigitsText(row.tolerance * 100, 2)} %`,
    { ok: color.green, known: color.yellow, miss: color.red }[row.status](row.status),
  ]);
  return renderTable({ head: [title, ...head], rows: cells, right: [1, 2, 3, 5, 6] }, color);
}

/** One line for each suite and role, validation first. */
function summaryText(suites: readonly SuiteOutcome[], color: Colors, isAllShown: boolean): string {
  const everything = suites.flatMap(({ rows }) => rows);
  if (everything.length === 0) return '';
  const ran = suites.filter(({ rows }) => rows.length > 0);
  const own = ran.flatMap(({ suite, rows }) => agreementByRole(rows).map((agreement) => ({ suite, agreement })));
  const roles = agreementByRole(everything);
  const perSuite = roles.flatMap(({ role }) => own.filter(({ agreement }) => agreement.role === role));
  const totals = ran.length > 2 ? roles.map((agreement) => ({ suite: 'all suites', agreement })) : [];
  const rows = [...perSuite, ...totals].map(({ suite, agreement }) => [suite, ...agreementCells(agreement)]);
  const table = renderTable({ head: ['suite', ...AGREEMENT_HEAD], rows, right: [2, 3, 4, 5, 6, 7, 8] }, color);
  const legend = 'Only validation rows were held out while the model was built.';
  return `${table}\n${color.dim(isAllShown ? legend : `${legend} --all prints every row.`)}`;
}

function verdictText(suites: readonly SuiteOutcome[], color: Colors): string {
  const rows = suites.flatMap((suite) => suite.rows);
  return rows.length === 0 ? 'Nothing was compared.' : color.bold(terminalLines(verdictOf(rows), color));
}

/** The closing sentence: how many rows are outside their tolerance, and whether that is documented. */
export function verdictOf(rows: readonly ReproduceRow[]): string {
  const count = (status: ReproduceRow['status']): number => rows.filter((row) => row.status === status).length;
  const [known, missed] = [count('known'), count('miss')];
  if (missed > 0) {
    const what = missed === 1 ? 'One row is' : `${missed} rows are`;
    return `${what} outside the tolerance for no known reason, or worse than documented.`;
  }
  if (known === 0) return 'No row is outside its tolerance.';
  const what = known === 1 ? 'One row is a known miss' : `${known} rows are known misses`;
  return `${what}, no worse than documented. No other row is outside its tolerance.`;
}
