/*
 * The output files of `etcdsim reproduce`. A *suite* is a group of *rows*, each of which compares a value measured on a real
 * cluster with the simulated value.
 */

import { manifestJson } from '../../cli/output/manifest.ts';
import { AGREEMENT_COLUMNS } from '../../report/agreement-columns.ts';
import { cellColumns, csvOf } from '../../report/csv.ts';
import { figureSvg } from '../../report/figures/figure.ts';
import { toJson } from '../../report/json.ts';
import type { ReproduceRow, SuiteResult } from '../../run/result.ts';

export function reproduceCsv(rows: readonly ReproduceRow[]): string {
  return csvOf(rows, {
    suite: ({ suite }) => suite,
    name: ({ name }) => name,
    ...cellColumns(rows),
    ...AGREEMENT_COLUMNS,
    role: ({ role }) => role,
    expected: ({ expected }) => expected ?? '',
  });
}

/** The contents of one suite's files, by name. Suites share no file, so each can be run again on its own. */
export function suiteFiles(
  result: SuiteResult,
  about: { readonly version: string; readonly replications?: number | undefined },
): Record<string, string> {
  const { suite, skipped, scenarios, rows, notes, figures } = result;
  if (skipped !== undefined) return {};
  return {
    [`${suite}.csv`]: reproduceCsv(rows),
    [`${suite}.json`]: toJson({ suite, rows, notes }),
    [`${suite}.manifest.json`]: manifestJson('reproduction', { ...about, suite, scenarios }),
    ...Object.fromEntries(figures.map(({ name, figure }) => [`${name}.svg`, figureSvg(figure)])),
  };
}
