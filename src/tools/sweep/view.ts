/*
 * The *view* of a sweep is how its results are shown: the baseline, the layout of the figure and the metrics in it. It affects
 * no run. This file derives the view from the options of `sweep` and `merge`, and checks that the runs have the data for it.
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { LATENCIES } from '../../analysis/judging/harm.ts';
import { findBaseline } from '../../analysis/sweep/baseline.ts';
import { requireOtherFlag } from '../../cli/command.ts';
import { UsageError } from '../../cli/failure.ts';
import { checkLabels } from '../../cli/figure-labels.ts';
import { printStderr } from '../../cli/output/output.ts';
import type { ValidScenario } from '../../cli/scenario-file.ts';
import { isStacked } from '../../explain/sweep/breakdown-figure.ts';
import { type FigureLayout, MAX_LINES, METRIC, resolveLayout, TIME } from '../../explain/sweep/figure-layout.ts';
import { unitOf } from '../../explain/sweep/grid.ts';
import { firstVarying } from '../../explain/sweep/sweep-focus.ts';
import type { SweptScenario } from '../../explain/sweep/swept-scenario.ts';
import { hasSeries } from '../../run/measuring/outcomes.ts';

interface ViewOptions extends FigureLayout {
  readonly baseline?: string;
  readonly metrics?: readonly string[];
  readonly out?: string;
  readonly report?: unknown;
}

/** How the results of a sweep are to be shown. */
export type SweepView = Pick<SweptScenario, 'axis' | 'baseline' | 'layout'>;

const FIGURE_FLAGS = {
  x: '--x',
  xMetric: '--x',
  series: '--series',
  panels: '--panels',
  log: '--log',
  heatMap: '--heat-map',
  dots: '--dots',
  cdf: '--cdf',
} as const;

/** Checks the options against the axes, before anything runs or is written. @throws UsageError, InvalidScenario */
export function resolveView({ scenario, described }: ValidScenario, options: ViewOptions): SweepView {
  const { axes } = scenario.sweep;
  const layout = resolveLayout(axes, options, described.length > 0);
  checkLabels(options);
  for (const [name, flag] of Object.entries(FIGURE_FLAGS)) {
    const value = layout[name as keyof FigureLayout];
    requireOtherFlag(flag, Boolean(value), '--out or --report', (options.out ?? options.report) !== undefined);
    requireOtherFlag(`${flag} ${METRIC}`, value === METRIC, '--metrics', options.metrics !== undefined);
  }
  const baseline = options.baseline === undefined ? undefined : findBaseline(axes, options.baseline);
  return { layout, axis: baseline?.axis, baseline: baseline?.value };
}

/** @throws UsageError if stored runs lack what the figure needs */
export function checkDrawable(cells: readonly CellResult[], { layout }: SweepView): void {
  const lacking = cells.filter(({ latencies }) => latencies === undefined).length;
  if (layout?.cdf && lacking > 0) {
    throw new UsageError(
      `--cdf: expected runs with stored latencies, found ${lacking} of ${cells.length} without`,
      'only sweep --cdf stores them, and etcdsim 1.1.0 and earlier never did: run the sweep again with --cdf',
    );
  }
  if (layout?.x === TIME && !cells.some(({ requestRates }) => requestRates)) {
    throw new UsageError(
      '--x time: expected runs with their requests over time, found none',
      'only the first replication of a cell has them, and etcdsim 1.0.0 and earlier did not store them: run the sweep again',
    );
  }
}

/**
 * The metrics of `--metrics` (`names`) to draw: one for `--x time`, all for stacked bars, or, with metrics as series or panels,
 * those that have the main metric's unit. Warns of metrics that do not fit. Empty for an ordinary figure of the main metric.
 */
export function drawnMetrics(
  { cells, metric, layout = {} }: SweptScenario,
  names: readonly string[] = [],
): readonly string[] {
  if (layout.x === TIME) return metric === undefined ? [] : metricOverTime(cells, [metric, ...names]);
  if (isStacked(names, layout)) return names;
  if (metric === undefined || ![layout.series, layout.panels].includes(METRIC)) return [];
  const unit = unitOf({ cells, metric });
  const sameUnit = names.filter((name) => unitOf({ cells, metric: name }) === unit);
  const drawn = layout.series === METRIC ? sameUnit.slice(0, MAX_LINES) : sameUnit;
  const omitted = names.filter((name) => !drawn.includes(name));
  if (omitted.length > 0)
    printStderr(
      `warning: the figure leaves out ${omitted.join(', ')}: it has one unit (${unit}), and at most ${MAX_LINES} series`,
    );
  return drawn;
}

/** The first of these metrics that the runs have kept over time. Warns if there is none, since the figure then shows requests. */
function metricOverTime(cells: readonly CellResult[], names: readonly string[]): readonly string[] {
  const kept = names.find((name) => cells.some(({ outcomes }) => outcomes?.series[name]));
  if (kept !== undefined) return [kept];
  const hint = names.some(hasSeries)
    ? 'only a sweep with both --x time and --metrics keeps it: run the sweep again with them'
    : 'choose a latency such as wait_p99, latency_STREAM_mean or api_latency_mean, errors, api_calls_failed or throughput';
  printStderr(
    `warning: --x time: ${names[0]} has no time series, so the figure shows the requests of each member\nhint: ${hint}`,
  );
  return [];
}

/**
 * The main metric, if the options decide it: the first of `--metrics` that varies. With `--x METRIC`, that metric is excluded,
 * and the default is the latency.
 *
 * @param written `--metrics` as typed
 * @param names `written` with its wildcards expanded
 */
export function chosenMetric(
  cells: readonly CellResult[],
  { layout: { xMetric } = {} }: SweepView,
  { names, written }: Readonly<Record<'names' | 'written', readonly string[] | undefined>>,
): string | undefined {
  const asked =
    names &&
    firstVarying(
      cells,
      names.filter((name) => name !== xMetric),
      written,
    );
  if (xMetric === undefined) return asked;
  const isMeasured = (name: string): boolean => cells.some(({ metrics }) => name in metrics);
  if (!isMeasured(xMetric))
    printStderr(`warning: --x ${xMetric}: not measured in this scenario, so there is no figure`);
  return asked ?? LATENCIES.find((name) => name !== xMetric && isMeasured(name));
}
