/*
 * The report of one or more sweeps, and their figures. Each sweep gets a section with its summary, its figure and its means, and
 * further down a section with the table of each comparison that the summary mentions.
 *
 * A *grid* is one metric over all cells.
 */

import { failedRuns } from '../../analysis/judging/judgement.ts';
import type { Labelled, PaperFigure } from '../../report/figures/figure.ts';
import { meansText } from '../../report/numbers.ts';
import { capital, listed, sentences } from '../../words/list.ts';
import type { ReportOfCommand } from '../report/document.ts';
import { figureTitle, metricPhrase } from '../report/metric-words.ts';
import { RunList } from '../report/run-list.ts';
import type { ReportSection, SectionCell } from '../report/section.ts';
import { phraseIn } from '../report/successful-latency.ts';
import { breakdownFigure, isStacked } from './breakdown-figure.ts';
import { type ComparisonTable, comparisonTable, differencesTable } from './comparison-table.ts';
import { METRIC, TIME } from './figure-layout.ts';
import {
  type Grid,
  gridCells,
  gridTable,
  gridTitle,
  unansweredText,
  unfinishedText,
  unitOf,
  unitText,
} from './grid.ts';
import { gridFigure } from './grid-figure.ts';
import { sweepCdfSections } from './latency-cdf.ts';
import { metricFigure } from './metric-figure.ts';
import { plottedCells } from './plotted.ts';
import { ratioFigure } from './ratio-figure.ts';
import { rankingTables } from './sample-ranking.ts';
import { sweepAnswer } from './sweep-answer.ts';
import { comparisonsOf } from './sweep-comparison.ts';
import type { Focus } from './sweep-focus.ts';
import { analysisOf, baselineIn, inReadableUnit, type SweptScenario } from './swept-scenario.ts';
import { metricTimeFigure, timeFigure } from './time-figure.ts';

/** Each sweep as a question, its answer, a figure and a table whose values open as runs. */
export function sweepReport(...sweeps: readonly SweptScenario[]): ReportOfCommand {
  const content = new RunList();
  const sections = [
    ...sweeps.map((swept) => sweepSection(swept, content)),
    ...sweeps.flatMap(sweepCdfSections),
    ...sweeps.flatMap((swept) => comparisonSections(swept, sweeps.length > 1)),
  ];
  return { title: `${sweeps[0]!.name}: ${sections[0]!.answer}`, sections, content };
}

/** The figure alone, for those who need no report: with thousands of cells, the rest takes long. */
export function sweepFigure(swept: SweptScenario): Labelled<PaperFigure> | undefined {
  const figure = plainFigure(swept);
  return figure && { ...figure, own: swept.layout ?? {} };
}

/** The figure that the layout asks for, without the user's own title and axis labels. */
function plainFigure(swept: SweptScenario): PaperFigure | undefined {
  const { grid } = analysisOf(swept);
  const { layout = {}, metrics = [] } = swept;
  if (layout.x === TIME)
    return metrics[0] === undefined ? timeFigure(grid) : metricTimeFigure(grid, metrics[0], layout);
  if (layout.xMetric === undefined && isStacked(metrics, layout)) return breakdownFigure(grid, layout);
  // The note omits faults that were not injected, since the figure marks those with an asterisk.
  const unfinished = unfinishedText(
    grid,
    gridCells(grid).map((each) => ({ ...each, interval: { ...each.interval, notInjected: 0 } })),
  );
  const note = sentences(unfinished, unansweredText(grid, [grid.metric, ...metrics]));
  if (metrics.length > 1 && [layout.series, layout.panels].includes(METRIC)) {
    // Several metrics are drawn as the values of an extra axis. `grid` has rescaled only the main metric, so use the raw runs.
    const unscaledGrid = { ...grid, cells: swept.cells };
    const unit = unitOf(unscaledGrid);
    const labels = metrics.map((value) => ({ value, label: phraseIn(swept.cells, value), number: undefined }));
    const axis = { path: METRIC, name: METRIC, quantity: METRIC, unit: '', values: labels };
    const values = metrics.flatMap((metric) =>
      plottedCells({ ...unscaledGrid, metric }, layout).map((each) => ({
        ...each,
        cell: { ...each.cell, [METRIC]: metric },
      })),
    );
    const title = unit === 's' || unit === 'ms' ? 'Time' : 'Mean';
    return gridFigure(
      { ...unscaledGrid, axes: [...grid.axes, axis] },
      { title, label: title + bracketed(unit), values, layout, note },
    );
  }

  // One metric, along an axis of the sweep or against another metric.
  const title = figureTitle(grid.metric, gridTitle(grid));
  // A metric without a title goes by its key.
  const name = title === grid.metric ? capital(title.replaceAll('_', ' ')) : title;
  const plotted = { title, label: name + bracketed(unitOf(grid)), values: plottedCells(grid, layout), layout, note };
  const { xMetric } = layout;
  if (xMetric === undefined) return gridFigure(grid, plotted);
  return metricFigure({ ...grid, metric: xMetric, cells: inReadableUnit(swept.cells, xMetric) }, plotted);
}

/** The figure of the headline metric against the baseline; undefined without one. */
export function sweepRatioFigure(swept: SweptScenario): Labelled<PaperFigure> | undefined {
  const baseline = baselineIn(swept);
  const { layout = {} } = swept;
  // Ratios are always drawn along an axis of the sweep, so what the user says about another x axis does not apply.
  const hasSameX = layout.x !== TIME && layout.xMetric === undefined;
  const figure =
    baseline && ratioFigure(analysisOf(swept).grid, baseline, hasSameX ? layout : { ...layout, log: undefined });
  const hasRows = figure !== undefined && 'categories' in figure && !figure.isUpright;
  return (
    figure && { ...figure, own: { title: layout.title, xLabel: hasSameX && !hasRows ? layout.xLabel : undefined } }
  );
}

function comparisonSections(swept: SweptScenario, isNamed: boolean): readonly ReportSection[] {
  const name = isNamed ? swept.name : undefined;
  const comparisons = comparisonsOf(swept).map((comparison, i) => {
    // The figure is about the headline metric, and has to have the table's reference.
    const hasFigure = i === 0 && baselineIn(swept)?.axis === comparison.axis.path;
    return {
      ...tableSection(i === 0 ? differencesTable(comparison) : comparisonTable(comparison), name),
      figure: hasFigure ? sweepRatioFigure(swept) : undefined,
    };
  });
  return [...comparisons, ...rankingTables(analysisOf(swept).grid).map((table) => tableSection(table, name))];
}

/** @param name of the sweep, if the report has several */
function tableSection({ title, head, rows, right, notes }: ComparisonTable, name: string | undefined): ReportSection {
  const aligned = (texts: readonly string[]): readonly SectionCell[] =>
    texts.map((text, column) => (right.includes(column) ? text : { text, look: 'text' }));
  return {
    question: [name === undefined ? title : `${title} (${name})`],
    answer: '',
    reason: '',
    table: { head: aligned(head), rows: rows.map((texts) => ({ cells: aligned(texts) })) },
    notes,
  };
}

function bracketed(unit: string): string {
  return ['', 'count', 'ratio'].includes(unit) ? '' : ` (${unit === '1/s' ? '/s' : unit})`;
}

function sweepSection(swept: SweptScenario, runs: RunList): ReportSection {
  const { question, grid, focus } = analysisOf(swept);
  const { cells, source } = swept;
  const figure = sweepFigure(swept);
  const replications = new Set(cells.map(({ replication }) => replication)).size;
  // A map keeps the last entry of a key, so reversing leaves each cell's worst run of the first assertion that fails there.
  const failed = (swept.assertions ?? []).flatMap((assertion) => failedRuns(assertion, cells)).reverse();
  const failedByCell = new Map(failed.map(({ run }) => [JSON.stringify(run.cell), run]));
  const table = gridTable(grid, runs, (cell) => failedByCell.get(JSON.stringify(cell)));
  const notes = [
    replications > 1
      ? sentences(
          `Simulated values are means of ${replications} runs.`,
          swept.layout?.x === TIME ? 'The chart shows the first run.' : intervalsText(grid, figure),
        )
      : 'Each value comes from one run.',
    ...(focus.alsoDifferent.length === 0 ? [] : [alsoDifferentText(grid, focus)]),
    ...(source === undefined ? [] : [`Measured on a real cluster: ${source}.`]),
    ...(swept.notes ?? []),
  ];
  const { answer, reason, remarks, caveats } = sweepAnswer(swept);
  const statesFailure = failed.length > 0;
  return { question, answer, reason, remarks: sentences(remarks, caveats), figure, table, notes, statesFailure };
}

/** An interval narrower than this share of the highest value is invisible in the chart. */
const INVISIBLE_SHARE = 0.02;

/** Says how the figure shows confidence intervals. Empty for heat maps, stacked bars and scatter plots. */
function intervalsText(grid: Grid, figure: PaperFigure | undefined): string {
  if (
    figure === undefined ||
    'maps' in figure ||
    'parts' in figure ||
    ('series' in figure && figure.series.some(({ hasDots, measured }) => hasDots && !measured))
  )
    return '';
  const intervals = gridCells(grid).map(({ interval }) => interval);
  const highest = intervals.reduce((max, each) => Math.max(max, each.mean), 0);
  if (intervals.every(({ ciLow, ciHigh }) => ciHigh - ciLow <= INVISIBLE_SHARE * highest)) {
    return 'Their 95 % confidence intervals are too narrow to see.';
  }
  return `The ${'xLabel' in figure ? 'bands' : 'whiskers'} show their 95 % confidence intervals.`;
}

const MAX_OTHERS = 5;

function alsoDifferentText(grid: Grid, { alsoDifferent }: Focus): string {
  const others = alsoDifferent.slice(0, MAX_OTHERS).map((metric) => {
    const metricGrid = { ...grid, metric, cells: inReadableUnit(grid.cells, metric) };
    const means = gridCells(metricGrid).map(({ interval }) => interval);
    return metricPhrase(metric, [meansText(means, unitText(metricGrid, metric))]);
  });
  const omitted = alsoDifferent.length - others.length;
  const all = listed(omitted === 0 ? others : [...others, `${omitted} more`]);
  const first = alsoDifferent[0]!;
  return `Other metrics that differ, with their range over all cells: ${all}. For a report on ${metricPhrase(first)}, add --metrics ${first}.`;
}
