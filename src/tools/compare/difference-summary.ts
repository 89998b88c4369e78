/*
 * `summary.md` of `etcdsim compare`. A *value* is one of the compared alternatives, such as a balancer. A *cell* is a scenario
 * with one combination of its other varied settings.
 */

import { isSignificant } from '../../analysis/statistics/many-comparisons.ts';
import { hasMissedFault } from '../../explain/sweep/comparison-words.ts';
import { ADJUSTED_INTERVALS_NOTE, type ComparedWith, cellLabel } from '../../explain/sweep/difference-text.ts';
import { readableLabel } from '../../report/cells.ts';
import { markdownTable, markdownText } from '../../report/markdown.ts';
import { boundText, significantDigitsText } from '../../report/numbers.ts';
import type { DifferenceRow, LeastRow } from '../../run/result.ts';

/** The maximum number of tied values that the table names. The rest are counted. */
const MAX_NAMES = 4;

/**
 * Says how often each value is better or worse than the baseline, and which is best in each cell. Lower must be better in all
 * metrics.
 *
 * @param lowest for each cell and metric, the lowest mean, and the values that are not significantly higher (`alike`)
 */
export function differenceSummary(
  rows: readonly DifferenceRow[],
  lowest: readonly LeastRow[],
  { axis, baseline, baselines }: ComparedWith,
): string {
  const runs = Math.max(0, ...rows.map(({ n }) => n));
  const base = markdownText(readableLabel(baseline));
  const missed = [...new Set(rows.filter(hasMissedFault).map(cellLabel))];
  return [
    `# ${markdownText(axis)}: which value is better in each cell`,
    '',
    `Differences from ${base}, over ${runs} paired runs with common random numbers. Lower is better in every column.`,
    `A difference is significant if its confidence interval excludes 0. ${ADJUSTED_INTERVALS_NOTE}`,
    ...(missed.length === 0
      ? []
      : [
          `Both tables leave out runs in which a fault was never injected, an admin operation was refused or the load never began. This affects: ${markdownText(missed.join('; '))}.`,
        ]),
    '',
    '## How often better, how often worse',
    '',
    `Number of cells that are significantly better / worse than ${base}. The other cells show no significant difference, or cannot be compared.`,
    '',
    ...scoreTable(rows),
    '',
    '## The best value in each cell',
    '',
    `The value with the lowest mean, with ${base}'s mean in brackets, followed by the values whose mean is not significantly higher.`,
    `"=" means that ${base} is among them, so no policy is significantly better.`,
    '',
    ...[...new Set(lowest.map(({ scenario }) => scenario))].flatMap((scenario) =>
      bestTable(
        scenario,
        lowest.filter((row) => row.scenario === scenario),
        baselines?.get(scenario) ?? baseline,
      ),
    ),
  ].join('\n');
}

function scoreTable(rows: readonly DifferenceRow[]): string[] {
  const metrics = [...new Set(rows.map(({ metric }) => metric))];
  const values = [...new Set(rows.map(({ value }) => value))];
  const rowsOf = (value: string, metric: string) => rows.filter((row) => row.value === value && row.metric === metric);
  const head = metrics.map((metric) => `${markdownText(metric)} (${rowsOf(values[0]!, metric).length} cells)`);
  const body = values.map((value) => {
    const counts = metrics.map((metric) => {
      const differing = rowsOf(value, metric).filter(
        (row) => isSignificant(row) && !hasMissedFault(row) && row.difference !== 0,
      );
      const better = differing.filter(({ difference }) => difference < 0).length;
      return `${better} / ${differing.length - better}`;
    });
    return [markdownText(readableLabel(value)), ...counts];
  });
  return markdownTable(['', ...head], body);
}

function bestTable(scenario: string, rows: readonly LeastRow[], baseline: string): string[] {
  const metrics = [...new Set(rows.map(({ metric }) => metric))];
  const units = metrics.map((metric) => rows.find((row) => row.metric === metric)!.unit);
  const cells = [...new Set(rows.map(cellLabel))];
  const body = cells.map((label) => {
    const texts = metrics.map((metric) => {
      const row = rows.find((each) => each.metric === metric && cellLabel(each) === label);
      return row === undefined ? '' : bestText(row, baseline);
    });
    return [markdownText(label.replace(`${scenario}, `, '')), ...texts];
  });
  const head = metrics.map((metric, i) => markdownText(`${metric} (${units[i]})`));
  return [`### ${markdownText(scenario)}`, '', ...markdownTable(['', ...head], body), ''];
}

function bestText({ mean, baselineMean, isBaselineLowerBound, alike }: LeastRow, baseline: string): string {
  if (!Number.isFinite(baselineMean)) return 'the baseline has no value';
  if (alike.includes(baseline)) return `= (${significantDigitsText(baselineMean, 3)})`;
  const names = alike.map(readableLabel);
  const shown = markdownText(names.slice(0, MAX_NAMES).join(', '));
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  const baselineText = boundText({ isLowerBound: isBaselineLowerBound }) + significantDigitsText(baselineMean, 3);
  return `**${significantDigitsText(mean, 3)}** (${baselineText}) ${shown}${more}`;
}
