/*
 * Builds the accuracy tables of the docs and the playground from the stored results of `etcdsim reproduce`.
 *
 * A *suite* is a group of *rows*, each of which compares a measured value with the simulated one. A row's *role* says whether
 * it served for calibration, was held out for validation, or is analytic. An *agreement* summarizes the errors of the rows of
 * one role. A *known miss* is a row that is outside its tolerance for a documented reason.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { agreementByRole, rowText, valueText } from '../../src/report/accuracy.ts';
import type { SuiteResult } from '../../src/run/result.ts';
import { suites } from '../../src/tools/reproduce/index.ts';
import { findKnownMisses, knownMisses } from '../../src/tools/reproduce/known-misses.ts';
import { startUpTable } from '../../src/tools/reproduce/start-up.ts';
import { questionTable } from './predictions.ts';

/** @param folder contains SUITE.json for every suite */
export function accuracyIn(folder: string) {
  const stored = suites.map((suite) => {
    const { rows } = JSON.parse(readFileSync(join(folder, `${suite.name}.json`), 'utf8')) as Pick<SuiteResult, 'rows'>;
    return { suite, rows };
  });
  const rows = stored.flatMap((each) => each.rows);
  const byRole = agreementByRole(rows);
  const bySuite = stored.flatMap((each) => agreementByRole(each.rows).map((agreement) => ({ ...each, agreement })));
  return {
    rows,
    byRole,
    /** The accuracy of predictions by topic, such as latency or memory. */
    byQuestion: questionTable(),
    /** One entry per suite and role, validation first. */
    bySuite: byRole.flatMap(({ role }) => bySuite.filter(({ agreement }) => agreement.role === role)),
    startUp: stored.flatMap((each) => ('startUp' in each.suite ? [startUpTable(each.suite.startUp!, each.rows)] : [])),
    knownMisses: knownMisses().map((misses) => ({
      suite: misses.suite,
      cause: misses.cause,
      rows: rows
        .filter((row) => findKnownMisses(row) === misses)
        .map((row) => [rowText(row), valueText(row.measured, row.unit), valueText(row.simulated, row.unit)]),
    })),
  };
}
