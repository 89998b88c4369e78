/* `summary.md` of a sweep: its conclusion, and for each metric a table of every cell's mean with its confidence interval. */

import { summaries } from '../../analysis/sweep/summaries.ts';
import { failuresNote } from '../../explain/report/successful-latency.ts';
import { sweepAnswer } from '../../explain/sweep/sweep-answer.ts';
import { analysisOf, baselineIn, type SweptScenario } from '../../explain/sweep/swept-scenario.ts';
import { shortNames } from '../../report/cells.ts';
import { markdownTable, markdownText } from '../../report/markdown.ts';
import {
  censoringText,
  columnDecimals,
  groupsText,
  ratioTexts,
  STAR_NOTE,
  unitSuffix,
  withInterval,
} from '../../report/numbers.ts';
import { headlinesOf, inReadingOrder } from '../../run/measuring/metrics.ts';
import { sentences } from '../../words/list.ts';
import { countText } from '../../words/number.ts';
import { inReadableUnits } from './text.ts';

/**
 * Yields the text in pieces.
 *
 * @param asked the metrics of `--metrics`; default: the key metrics
 * @param warnings as Markdown
 */
export function* sweepSummary(
  swept: SweptScenario,
  asked: readonly string[] | undefined,
  warnings: string,
): Iterable<string> {
  const { name, cells, planned = [] } = swept;
  const metrics = [
    ...new Set([analysisOf(swept).focus.metric, ...(asked ? inReadingOrder(asked) : headlinesOf(cells))]),
  ];
  const { answer, reason, remarks, caveats } = sweepAnswer(swept, metrics);
  const isPartial = planned.length > cells.length;
  const paragraphs = [
    isPartial ? `This covers only ${countText(cells.length)} of the sweep's ${countText(planned.length)} runs.` : '',
    sentences(answer, reason),
    remarks,
    caveats,
    "Each table has the mean of a cell's runs, ± its 95 % confidence interval. A single run has no interval.",
  ];
  yield `# ${markdownText(name)}\n\n${paragraphs.filter(Boolean).map(markdownText).join('\n\n')}\n${warnings}`;
  for (const metric of metrics) yield sectionOf(swept, metric);
}

function sectionOf(swept: SweptScenario, metric: string): string {
  const baseline = baselineIn(swept);
  const rows = inReadableUnits([...summaries(swept.cells, { names: [metric], baseline })]);
  if (rows.length === 0) return '';
  const paths = swept.axes.map(({ path }) => path);
  const decimals = columnDecimals(rows);
  const ratios = ratioTexts(
    rows.map(({ cell, ratio }) => (cell[baseline?.axis ?? ''] === baseline?.value ? undefined : ratio)),
  );
  const notes = rows.map((row) =>
    [(row.unfinished ?? row.missing) && censoringText(row), row.groups && groupsText(row.groups, unitSuffix(row.unit))]
      .filter(Boolean)
      .join('; '),
  );

  // Each column is its heading, followed by its values.
  const columns = [
    ...shortNames(paths).map((heading, i) => [heading, ...rows.map(({ cell }) => cell[paths[i]!] ?? '')]),
    ['mean', ...rows.map((row) => withInterval(row, decimals))],
    ['runs', ...rows.map(({ n }) => String(n))],
  ];
  if (rows.some(({ ratio }) => ratio)) columns.push([`ratio to ${baseline!.value}`, ...ratios]);
  if (notes.some(Boolean)) columns.push(['note', ...notes]);
  const line = (i: number): string[] => columns.map((column) => markdownText(column[i]!));
  const table = markdownTable(
    line(0),
    rows.map((_, i) => line(i + 1)),
  );
  const footer = [failuresNote(swept.cells, metric), rows.some(({ notInjected }) => notInjected) ? STAR_NOTE : ''];
  const parts = [
    `## ${markdownText(`${metric} (${rows[0]!.unit})`)}`,
    table.join('\n'),
    ...footer.filter(Boolean).map(markdownText),
  ];
  return `\n${parts.join('\n\n')}\n`;
}
