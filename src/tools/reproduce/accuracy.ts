import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { agreementByRole, rowText, valueText } from '../../report/accuracy.js';
import type { SuiteResult } from '../../run/result.js';
import { suites } from './index.js';
import { knownMisses, missesWith } from './known-misses.js';
import { questionTable } from './predictions.js';
import { startUpTable } from './start-up.js';

/**
 * The accuracy tables of the docs and the playground. A row compares a measured value with the simulated one. Its role
 * says whether it served for calibration, was held out for validation, or is analytic.
 *
 * @param folder with the stored results of all suites
 */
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
    byQuestion: questionTable(),
    /** Validation first. */
    bySuite: byRole.flatMap(({ role }) => bySuite.filter(({ agreement }) => agreement.role === role)),
    startUp: stored.flatMap((each) => ('startUp' in each.suite ? [startUpTable(each.suite.startUp!, each.rows)] : [])),
    knownMisses: knownMisses().map((misses) => ({
      suite: misses.suite,
      cause: misses.cause,
      rows: rows
        .filter((row) => missesWith(row) === misses)
        .map((row) => [rowText(row), valueText(row.measured, row.unit), valueText(row.simulated, row.unit)]),
    })),
  };
}
