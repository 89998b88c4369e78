/*
 * The latency CDF of a sweep and of a single run, as a figure, a table for programs, and a section of a report.
 * run/measuring/latency-counts.ts says what a latency is, and report/figures/cdf.ts what the figure shows.
 *
 * In a sweep, each cell is a line. The lines of a panel differ in the balancer, or else in the compared axis. The other axes give the
 * panels.
 */

import { sum } from 'd3-array';
import type { CellResult } from '../../analysis/judging/cell.ts';
import type { AxisColumn } from '../../report/axis-columns.ts';
import type { Table } from '../../report/columns.ts';
import { type CdfPanel, cdfFigure, cdfOf } from '../../report/figures/cdf.ts';
import type { Labelled } from '../../report/figures/figure.ts';
import type { PanelFigureSpec } from '../../report/figures/line-figure.ts';
import { numberText } from '../../report/numbers.ts';
import { type Histogram, type LatencyCounts, pooled, quantileMs } from '../../run/measuring/latency-counts.ts';
import { sentences } from '../../words/list.ts';
import { countText } from '../../words/number.ts';
import type { ReportSection } from '../report/section.ts';
import { type CdfRequests, cdfRoles } from './figure-layout.ts';
import { missedFaultsText } from './grid.ts';
import { limitPanels, nameBy } from './plotted.ts';
import { analysisOf, type SweptScenario } from './swept-scenario.ts';

const QUANTITIES: Readonly<Record<CdfRequests, string>> = {
  all: 'etcd request latency',
  reads: 'etcd read latency',
  writes: 'etcd write latency',
};

/** Whether every run has kept its latencies. A CDF of only some runs would misrepresent the sweep. */
export function hasLatencies(cells: readonly CellResult[]): boolean {
  return cells.length > 0 && cells.every(({ latencies }) => latencies !== undefined);
}

function histogramOf({ latencies }: Pick<CellResult, 'latencies'>, requests: CdfRequests = 'all'): Histogram {
  const { reads, writes } = latencies!;
  return requests === 'all' ? pooled([reads, writes]) : latencies![requests];
}

/** The share of the requests of some runs that failed; undefined if the runs have not recorded that. */
function failedShareOf(
  runs: readonly Pick<CellResult, 'latencies'>[],
  requests: CdfRequests = 'all',
): number | undefined {
  if (runs.some(({ latencies }) => !latencies!.failed)) return undefined;
  const groups = requests === 'all' ? (['reads', 'writes'] as const) : [requests];
  const failed = sum(runs, ({ latencies }) => sum(groups, (group) => latencies!.failed![group]));
  const all = sum(runs, (run) => sum(histogramOf(run, requests), ([, count]) => count));
  return all === 0 ? 0 : failed / all;
}

function panelsOf(swept: SweptScenario): readonly CdfPanel[] {
  const { grid } = analysisOf(swept);
  const { layout = {} } = swept;
  const { series, panels } = cdfRoles(grid.axes, layout, grid.compared?.path);
  return [...Map.groupBy(swept.cells, nameBy(panels))].map(([title, runs]) => ({
    title,
    lines: [...Map.groupBy(runs, nameBy(series ? [series] : []))].map(([name, own]) => ({
      name,
      runs: own.map((run) => histogramOf(run, layout.cdf)),
      failedShare: failedShareOf(own, layout.cdf),
    })),
  }));
}

/** @returns undefined if the runs have not kept their latencies, or have no such requests */
export function sweepCdfFigure(swept: SweptScenario): Labelled<PanelFigureSpec> | undefined {
  const { cells, layout: { cdf = 'all', log, title } = {} } = swept;
  if (!hasLatencies(cells)) return undefined;
  const { panels, note } = limitPanels(panelsOf(swept));
  const lacksFailures = cells.some(({ latencies, metrics }) => !latencies!.failed && metrics['errors']?.value !== 0);
  const figure = cdfFigure(panels, {
    quantity: QUANTITIES[cdf],
    isLogarithmic: log?.includes('x'),
    note: sentences(
      note,
      lacksFailures ? 'Failed requests are included; etcdsim 1.2.0 did not record their share.' : '',
      unansweredText(cells),
      missedFaultsText(analysisOf(swept).grid),
    ),
  });
  return figure && { ...figure, own: { title } };
}

export function unansweredText(runs: readonly Pick<CellResult, 'metrics'>[]): string {
  const hasAny = runs.some(({ metrics }) => metrics['unanswered']?.value);
  return hasAny ? 'Requests that were unanswered at the end of a run are left out.' : '';
}

/** `cdf.csv`: one row for each cell and each latency that occurs in it. */
export function cdfTable({ cells, layout }: SweptScenario, axes: readonly AxisColumn[]): Table {
  function* rows() {
    for (const runs of Map.groupBy(cells, ({ cell }) => JSON.stringify(cell)).values()) {
      const histograms = runs.map((run) => histogramOf(run, layout?.cdf));
      const counts = pooled(histograms);
      const cell = axes.map(({ valueIn }) => valueIn(runs[0]!.cell));
      const failed = failedShareOf(runs, layout?.cdf);
      const about = [layout?.cdf ?? 'all', failed && Number(failed.toPrecision(6))];
      for (const [i, [latencyMs, ...shares]] of cdfOf(histograms).entries()) {
        yield [...cell, latencyMs, counts[i]![1], ...shares.map((share) => Number(share.toPrecision(6))), ...about];
      }
    }
  }
  const names = ['latency_ms', 'requests', 'share', 'share_lowest_run', 'share_highest_run'];
  return {
    columns: [
      ...axes,
      ...names.map((name) => ({ name, type: 'number' as const })),
      { name: 'request_kind', type: 'text' },
      { name: 'failed_share', type: 'number', hasGaps: true },
    ],
    rows: rows(),
  };
}

/** The report section with a sweep's CDF; empty if no CDF can be drawn. */
export function sweepCdfSections(swept: SweptScenario): readonly ReportSection[] {
  const figure = sweepCdfFigure(swept);
  return figure === undefined ? [] : [sectionOf(figure, limitPanels(panelsOf(swept)).panels)];
}

/** The report section with the CDFs of one run's reads and writes; empty if the run has neither. */
export function runCdfSections(latencies: LatencyCounts, run: Pick<CellResult, 'metrics'>): readonly ReportSection[] {
  const lines = (['reads', 'writes'] as const).map((name) => ({
    name,
    runs: [latencies[name]],
    failedShare: failedShareOf([{ latencies }], name),
  }));
  const panels = [{ title: '', lines }];
  const figure = cdfFigure(panels, { quantity: QUANTITIES.all, note: unansweredText([run]) });
  return figure === undefined ? [] : [sectionOf(figure, panels)];
}

const QUANTILES = { median: 0.5, p90: 0.9, p99: 0.99 };

function sectionOf(figure: PanelFigureSpec, panels: readonly CdfPanel[]): ReportSection {
  const rows = [];
  for (const { title, lines } of panels) {
    for (const { name, runs, failedShare } of lines) {
      const all = pooled(runs);
      if (all.length === 0) continue;
      // Metrics such as `put_latency` leave out failed requests, so a row that has any says so.
      const label = [title, name, failedShare ? 'including failed requests' : ''].filter((text) => text !== '');
      const quantiles = Object.values(QUANTILES).map((share) => `${numberText(quantileMs(all, share))} ms`);
      rows.push({ cells: [label.join(', '), ...quantiles, countText(sum(all, ([, count]) => count))] });
    }
  }

  // The p99 of all runs together differs from the mean of each run's p99, which a sweep's other tables show.
  const isPooled = panels.some(({ lines }) => lines.some(({ runs }) => runs.length > 1));
  const head = Object.keys(QUANTILES).map((name) => (isPooled ? `pooled ${name}` : name));
  return {
    question: ['Latency distribution'],
    answer: '',
    reason: '',
    figure,
    table: { head: ['', ...head, { text: 'requests', look: 'soft' }], rows },
    notes: [
      sentences(
        "Latency is measured from the etcd client's call until it gets a response or an error.",
        'Each latency is rounded to three digits, which can change the last digit of a percentile.',
        isPooled
          ? "This section pools the requests of all runs of a cell. The other sections give the mean of each run's value."
          : '',
      ),
    ],
  };
}
