import { requireBeside } from '../../cli/command.js';
import { UsageError } from '../../cli/failure.js';
import { printStderr } from '../../cli/output.js';
import { isStacked } from '../../explain/report/breakdown-figure.js';
import { type FigureLayout, MAX_LINES, METRIC, resolveLayout, TIME } from '../../explain/report/figure-layout.js';
import { unitOf } from '../../explain/report/grid.js';
import type { SweptScenario } from '../../explain/report/swept-scenario.js';
import { findBaseline } from '../../run/sweep/baseline.js';
import type { CellResult } from '../../run/sweep/cell.js';
import type { SweepAxis } from '../../scenario/config.js';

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
  series: '--series',
  panels: '--panels',
  log: '--log',
  heatMap: '--heat-map',
  dots: '--dots',
  cdf: '--cdf',
} as const;

/** Checks the options against the axes, before anything runs or is written. @throws UsageError, InvalidScenario */
export function resolveView(axes: readonly SweepAxis[], options: ViewOptions): SweepView {
  const layout = resolveLayout(axes, options);
  for (const [name, flag] of Object.entries(FIGURE_FLAGS)) {
    const value = layout[name as keyof FigureLayout];
    requireBeside(flag, Boolean(value), '--out or --report', (options.out ?? options.report) !== undefined);
    requireBeside(`${flag} ${METRIC}`, value === METRIC, '--metrics', options.metrics !== undefined);
  }
  const baseline = options.baseline === undefined ? undefined : findBaseline(axes, options.baseline);
  return { layout, axis: baseline?.axis, baseline: baseline?.value };
}

/** @throws UsageError if stored runs lack what the figure needs */
export function checkDrawable(cells: readonly CellResult[], { layout }: SweepView): void {
  const lacking = cells.filter(({ latencies }) => latencies === undefined).length;
  if (layout?.cdf && lacking > 0) {
    throw new UsageError(
      `--cdf: expected runs that have kept their latencies, found ${lacking} of ${cells.length} without`,
      'only sweep --cdf keeps them, and etcdsim 1.1.0 or before never did: run the sweep again with --cdf',
    );
  }
  if (layout?.x === TIME && !cells.some(({ requestRates }) => requestRates)) {
    throw new UsageError(
      '--x time: expected runs with their requests over time, found none',
      'only the first replication of a cell has them, and none from etcdsim 1.0.0 or before: run the sweep again',
    );
  }
}

/** The parts of a stack, or else the metrics that fit on one scale with the headline's. Warns of the others, if the figure was to show them. */
export function drawnMetrics(
  { cells, metric, layout = {} }: SweptScenario,
  names: readonly string[] = [],
): readonly string[] {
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
