import type { ArticleRow } from '../../explain/report/article.js';
import type { ReportOfCommand } from '../../explain/report/document.js';
import { RunList } from '../../explain/report/run-list.js';
import { sweepReport } from '../../explain/report/sweep-report.js';
import {
  agreementByRole,
  agreementText,
  isDifference,
  percentText,
  rowText,
  valueText,
} from '../../report/accuracy.js';
import type { ReproduceRow } from '../../run/result.js';
import type { SuiteOutcome } from './runner.js';
import { verdictOf } from './text.js';

/** The suites' own questions and answers if each has one, or else how well they agree with reality. */
export function reproduceReport(results: readonly SuiteOutcome[]): ReportOfCommand {
  const ran = results.filter(({ skipped }) => skipped === undefined);
  const swept = ran.flatMap((result) => result.swept ?? []);
  if (swept.length > 0 && swept.length === ran.length) return sweepReport(...swept);
  const rows = ran.flatMap((result) => result.rows);
  const [answer = 'Nothing was compared.', ...others] = agreementByRole(rows).map(agreementText);
  const runs = new RunList();
  const figure = ran.length === 1 ? ran[0]!.figures[0]?.figure : undefined;
  return {
    title: `How accurate? ${answer}`,
    articles: [
      {
        question: ['How close does the simulator come to what was measured on ', { setting: 'real machines' }, '?'],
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

function rowOf({ suite, scenarios, runs }: SuiteOutcome, row: ReproduceRow, i: number, list: RunList): ArticleRow {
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
