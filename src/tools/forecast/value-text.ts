import { HOW_CERTAIN } from '../../report/difference-text.js';
import { significant } from '../../report/numbers.js';
import { colors, renderTable } from '../../report/table.js';
import type { DifferenceRow, FigureSpec } from '../../run/result.js';
import { mean } from '../../run/sweep/statistics.js';
import { SCRAPE_S, scrapeIntervalOf } from './labels.js';
import { BESIDE, COSTS, counts, type ValueCase, type ValueOutcome, VERDICTS } from './value.js';

/** The results of `forecast value`. A cell is one combination of workload and faults; a policy is a client's balancer. */
export interface ValueReport {
  /** Label of the policy that the others are compared with. */
  readonly baseline: string;
  readonly cells: readonly ValueCase[];
}

const METRICS = { ...COSTS, ...BESIDE };

/** The answer as Markdown: conclusions in words first, then the tables that they come from. */
export function valueText({ baseline, cells }: ValueReport): string {
  const pairs = Math.max(0, ...rowsOf(cells).map(({ n }) => n));
  const forecasters = policiesOf(cells).filter(isForecaster);
  return `# Does it pay to forecast the leader's status?

Each policy is compared with ${baseline} in ${pairs} paired runs with common random numbers. A difference is reported if its
confidence interval excludes 0 and it is at least 2 % of the baseline (for failed requests: half a request). A policy *pays* if
something gets better and nothing gets worse, and *harms* if it is the other way round. ${HOW_CERTAIN}

## Summary

${verdictCountsTable(cells)}

## Where it pays, where it does nothing, where it harms

${forecasters.map((policy) => verdictsOn(policy, cells)).join('\n\n')}

## What no classifier can do

${oracleLimitsText(baseline, cells)}

## How it depends on the duration of the fault

${families(cells).map(byDurationText).join('\n\n') || 'No fault was run with three durations.'}

## Leader changes

${leaderChanges(baseline, cells)}

## All results

The first line of each table is ${baseline} itself. The others show their mean, and the difference from ${baseline} if it is significant and large enough.

${cells.map((cell) => `${cell.label}\n\n${wholeTable(baseline, cell)}`).join('\n\n')}
`;
}

export function isForecaster(policy: string): boolean {
  return policy.startsWith('forecast ');
}

function policiesOf(cells: readonly ValueCase[]): string[] {
  return [...new Set(cells.flatMap(({ outcomes }) => outcomes.map(({ policy }) => policy)))];
}

function outcomeOf(cell: ValueCase, policy: string): ValueOutcome | undefined {
  return cell.outcomes.find((outcome) => outcome.policy === policy);
}

function rowOf(cell: ValueCase, policy: string, metric: string): DifferenceRow | undefined {
  return outcomeOf(cell, policy)?.rows.get(metric);
}

function rowsOf(cells: readonly ValueCase[]): DifferenceRow[] {
  return cells.flatMap(({ outcomes }) => outcomes.flatMap(({ rows }) => [...rows.values()]));
}

/** A Markdown code block with one label per row, and numbers behind it. */
function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const right = head.map((_, i) => i).slice(1);
  return `\`\`\`\n${renderTable({ head, rows, right }, colors(false))}\n\`\`\``;
}

function verdictCountsTable(cells: readonly ValueCase[]): string {
  const rows = policiesOf(cells).map((policy) => {
    const own = cells.map((cell) => outcomeOf(cell, policy)?.verdict);
    return [policy, ...VERDICTS.map((verdict) => String(own.filter((each) => each === verdict).length))];
  });
  return table(['number of cells', ...VERDICTS], rows);
}

/** The cells in which a policy pays, harms or does nothing, with the differences that say so. */
function verdictsOn(policy: string, cells: readonly ValueCase[]): string {
  const lines = ['pays', 'pays and harms', 'harms', 'does nothing'].flatMap((verdict) => {
    const found = cells.filter((cell) => outcomeOf(cell, policy)?.verdict === verdict);
    if (found.length === 0) return [];
    if (verdict === 'does nothing') return [`- ${verdict}: ${found.map(({ label }) => label).join('; ')}.`];
    return [`- ${verdict}:`, ...found.map((cell) => `  - ${cell.label} (${changes(outcomeOf(cell, policy)!)})`)];
  });
  return `**${policy}**\n\n${lines.join('\n')}`;
}

/** The differences that are significant and large enough (`counts`), improvements first. */
function changes({ rows }: ValueOutcome): string {
  const counting = [...rows.values()].filter(counts).sort((a, b) => Math.sign(a.difference) - Math.sign(b.difference));
  return counting.map((row) => `${COSTS[row.metric]} ${differenceText(row)}`).join(', ');
}

/** `-62 %`, or for a count `+3.5`. */
function differenceText({ unit, difference, baselineMean }: DifferenceRow): string {
  const sign = difference > 0 ? '+' : '-';
  if (unit === 'count' || baselineMean === 0) return `${sign}${significant(Math.abs(difference), 2)}`;
  return `${sign}${significant((100 * Math.abs(difference)) / baselineMean, 2)} %`;
}

/** Cells in which even a forecaster that is never wrong gains nothing. */
function oracleLimitsText(baseline: string, cells: readonly ValueCase[]): string {
  const oracle = policiesOf(cells).find((policy) => policy.startsWith('forecast oracle'));
  if (oracle === undefined) return 'No oracle took part.';
  const lines = cells.flatMap((cell) => {
    const verdict = outcomeOf(cell, oracle)?.verdict;
    if (verdict !== 'does nothing' && verdict !== 'harms') return [];
    const others = cell.outcomes.filter((each) => each.verdict === 'pays' && isForecaster(each.policy));
    const names = others.map(({ policy }) => policy).join('; ');
    return [
      `- ${cell.label}.${names === '' ? '' : ` What pays there, by another rule or by misclassification: ${names}.`}`,
    ];
  });
  if (lines.length === 0) return `${oracle}, which is never wrong about the state, gains something everywhere.`;
  return `${oracle} is never wrong about the state. Where even it is no better than ${baseline}, no classifier that follows the same
rule can be expected to be better:

${lines.join('\n')}`;
}

type CellWithLength = ValueCase & { readonly lengthS: number };

/** Groups of cells that differ only in the duration of the fault, shortest first, if there are at least three lengths. */
function families(cells: readonly ValueCase[]): CellWithLength[][] {
  const withLength = cells
    .filter((cell): cell is CellWithLength => cell.lengthS !== undefined)
    .sort((a, b) => a.lengthS - b.lengthS);
  return [...new Set(cells.map(({ family }) => family))]
    .map((name) => withLength.filter(({ family }) => family === name))
    .filter((family) => family.length >= 3);
}

function byDurationText(cells: readonly CellWithLength[]): string {
  const { family } = cells[0]!;
  // Steady traffic is judged by its write latency, a control plane's start by its duration (`total`).
  const metric = family.startsWith('steady') ? 'put_latency_mean' : 'total';
  const policies = policiesOf(cells);
  const rows = policies.map((policy) => [
    policy,
    ...cells.map((cell) => {
      const row = rowOf(cell, policy, metric);
      return row === undefined ? '-' : `${differenceText(row)}${counts(row) ? '' : ' ='}`;
    }),
  ]);
  const sentences = policies.filter(isForecaster).map((policy) => {
    const gains = cells.filter((cell) => {
      const row = rowOf(cell, policy, metric);
      return row !== undefined && row.difference < 0 && counts(row);
    });
    const [first, last] = [gains[0], gains.at(-1)];
    if (first === undefined || last === undefined) return `- ${policy}: no gain at any length.`;
    const scrapeS = scrapeIntervalOf(outcomeOf(first, policy)!.value);
    const scrapes = significant(first.lengthS / scrapeS, 2);
    return `- ${policy}: gains from ${first.lengthS} s on (${scrapes} times the ${scrapeS} s between two scrapes); at ${last.lengthS} s ${differenceText(rowOf(last, policy, metric)!)}.`;
  });
  const head = [`${COSTS[metric]}, by length`, ...cells.map(({ lengthS }) => `${lengthS} s`)];
  return `${family}; "=" marks a difference that is not significant or too small.\n\n${table(head, rows)}\n\n${sentences.join('\n')}`;
}

function leaderChanges(baseline: string, cells: readonly ValueCase[]): string {
  const average = (values: readonly number[]): string => significant(values.length === 0 ? 0 : mean(values), 2);
  const lines = policiesOf(cells).flatMap((policy) => {
    const own = cells.flatMap((cell) => {
      const row = rowOf(cell, policy, 'leader_changes');
      return row === undefined ? [] : [{ label: cell.label, changes: row.mean }];
    });
    if (own.length === 0) return [];
    const most = own.reduce((a, b) => (b.changes > a.changes ? b : a));
    const usual = average(own.map(({ changes }) => changes));
    return [`- ${policy}: ${usual} per run on average, at most ${significant(most.changes, 2)} (${most.label}).`];
  });
  const all = rowsOf(cells).filter(({ metric }) => metric === 'leader_changes');
  const first = `- ${baseline}: ${average(all.map(({ baselineMean }) => baselineMean))} per run on average.`;
  return [first, ...lines].join('\n');
}

/** All metrics of all policies in one cell. */
function wholeTable(baseline: string, cell: ValueCase): string {
  const all = rowsOf([cell]);
  const shown = Object.entries(METRICS).flatMap(([metric, name]) => {
    const row = all.find((each) => each.metric === metric);
    return row === undefined ? [] : [{ metric, name, row }];
  });
  const head = ['', ...shown.map(({ name, row }) => `${name} (${row.unit})`), 'correct predictions'];
  // Only forecasters have verdicts and moves.
  const ofForecasters = ['forecast_moves', 'forecast_moves_failed'];
  const first = shown.map(({ metric, row }) =>
    ofForecasters.includes(metric) ? '' : significant(row.baselineMean, 3),
  );
  const rows = cell.outcomes.map(({ policy, rows, right }) => [
    policy,
    ...shown.map(({ metric }) => {
      const row = rows.get(metric);
      if (row === undefined) return '-';
      return ofForecasters.includes(metric) && !isForecaster(policy) ? '' : meanAndDifference(row);
    }),
    right === undefined ? '' : `${(100 * right).toFixed(0)} %`,
  ]);
  return table(head, [[baseline, ...first, ''], ...rows]);
}

function meanAndDifference(row: DifferenceRow): string {
  const mean = significant(row.mean, 3);
  if (!counts(row)) return mean;
  const half = significant((row.ciHigh - row.ciLow) / 2, 2);
  return `${mean} (${row.difference > 0 ? '+' : ''}${significant(row.difference, 2)} ± ${half})`;
}

/** The mean write's difference to the baseline by duration of the fault, one line per policy; undefined without lengths. */
export function lengthFigure({ baseline, cells }: ValueReport): FigureSpec | undefined {
  const steady = families(cells).find(([first]) => first!.family.startsWith('steady'));
  if (steady === undefined) return undefined;
  return {
    title: `Mean write latency, difference from ${baseline}: ${steady[0]!.family.replace(/^[^:]*: /, '')}`,
    xLabel: `fault duration, ${SCRAPE_S} s between two scrapes`,
    xUnit: 's',
    yLabel: 'difference (ms)',
    series: policiesOf(cells)
      .filter(isForecaster)
      .map((policy) => ({
        name: policy,
        points: steady.flatMap((cell) => {
          const row = rowOf(cell, policy, 'put_latency_mean');
          return row === undefined ? [] : [[cell.lengthS, row.difference, row.ciLow, row.ciHigh] as const];
        }),
      })),
  };
}
