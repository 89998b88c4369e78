/*
 * Decides how a sweep is drawn, and validates the options for that (`--x`, `--series`, `--panels`, `--log` and others).
 *
 * Each axis gets one *role* in the figure: the x axis, the series (one line or bar per value), or the panels (one plot per value).
 */

import { DELAY_AXIS, findAxis, optionError } from '../../analysis/sweep/baseline.ts';
import type { OwnLabels } from '../../report/figures/figure.ts';
import { SERIES_COLORS } from '../../report/figures/series-names.ts';
import { withMedian } from '../../run/measuring/metric-search.ts';
import { declarationOf } from '../../run/measuring/metrics.ts';
import type { SweepAxis } from '../../scenario/config.ts';
import { plainAxes, type WordedAxis } from './axis-words.ts';
import { longestNumericAxis } from './grid.ts';

/** The value of `x` that plots a metric, or each member's request rate, over the time of a run. */
export const TIME = 'time';
/** For `series` and `panels`: the chosen metrics, as if they were the values of an axis. */
export const METRIC = 'metric';
/** Maximum number of distinguishable lines. More go into panels. */
export const MAX_LINES = SERIES_COLORS.length;

export type CdfRequests = 'all' | 'reads' | 'writes';

/** How the user wants a sweep to be drawn. Axes are named by their paths. */
export interface FigureLayout extends OwnLabels {
  readonly x?: string | undefined;
  /** Set instead of `x` if the user has named a metric. */
  readonly xMetric?: string | undefined;
  readonly series?: string | undefined;
  readonly panels?: string | undefined;
  /** Log scales. Default: x, if its values span a factor of 30 or more, and then y if the results do too. */
  readonly log?: 'x' | 'y' | 'xy' | 'none' | undefined;
  readonly heatMap?: boolean | undefined;
  /** Whether single runs are drawn. Default: only where their values fall into separate groups. */
  readonly dots?: boolean | undefined;
  /** The requests to draw a latency CDF of. Default: all requests, if the runs have kept their latencies. */
  readonly cdf?: CdfRequests | undefined;
}

/** The role of each axis that varies. */
export interface AxisRoles {
  /** An axis of numbers gives lines, and any other gives groups of bars. Undefined: grid-bars.ts chooses. */
  readonly x: WordedAxis | undefined;
  /** The lines or bars of a panel, or the rows of a heat map. */
  readonly series: WordedAxis | undefined;
  readonly panels: readonly WordedAxis[];
}

export function isNumeric({ values }: WordedAxis): boolean {
  return values.every(({ number }) => number !== undefined);
}

/**
 * By default, x is the longest axis of numbers, the series are the balancers or else the compared values, and the rest are panels.
 *
 * @param compared the path of the axis that the headline is about
 */
export function axisRoles(axes: readonly WordedAxis[], layout: FigureLayout, compared?: string): AxisRoles {
  const varied = axes.filter(({ values }) => values.length > 1);
  const axisAt = (path: string | undefined, among = varied) => among.find((axis) => axis.path === path);
  const unassigned = varied.filter(({ path }) => ![layout.x, layout.series, layout.panels].includes(path));
  // Of equally long axes, the delay comes first, and the compared one last.
  const rank = ({ path }: WordedAxis): number => Number(path === compared) - Number(path === DELAY_AXIS);
  const x =
    axisAt(layout.x) ??
    longestNumericAxis(
      unassigned.toSorted((a, b) => rank(a) - rank(b)),
      undefined,
    );
  const rest = unassigned.filter((axis) => axis !== x);
  const preferred = layout.heatMap
    ? [longestNumericAxis(rest, undefined)]
    : [rest.find(({ hasBalancers }) => hasBalancers), axisAt(compared, rest), ...rest];
  const hasLines = x !== undefined && !layout.heatMap;
  const series =
    axisAt(layout.series) ?? preferred.find((axis) => axis && (!hasLines || axis.values.length <= MAX_LINES));
  return { x, series, panels: varied.filter((axis) => axis !== x && axis !== series) };
}

/** A CDF has the latency as its x axis, so every axis of the sweep gives lines or panels. */
export function cdfRoles(axes: readonly WordedAxis[], layout: FigureLayout, compared?: string): Omit<AxisRoles, 'x'> {
  const varied = axes.filter(({ values }) => values.length > 1);
  const fitting = varied.filter(({ path, values }) => path !== layout.panels && values.length <= MAX_LINES);
  const preferred = [layout.series, axes.find(({ hasBalancers }) => hasBalancers)?.path, compared].map((path) =>
    fitting.find((axis) => axis.path === path),
  );
  const series = [...preferred, ...fitting].find((axis) => axis !== undefined);
  return { series, panels: varied.filter((axis) => axis !== series) };
}

/**
 * Checks the options of a figure against a sweep, before it runs.
 *
 * @param given may name an axis by the end of its path, such as `delay`
 * @param hasPlugIns lets `x` be any metric, since plug-ins have their own
 * @throws InvalidScenario
 */
export function resolveLayout(
  axes: readonly SweepAxis[],
  given: FigureLayout & { readonly metrics?: readonly string[] },
  hasPlugIns = false,
): FigureLayout {
  // Resolve each name to a full path. No axis may have two roles.
  const taken = new Set<string>();
  const pathOf = (role: 'x' | 'series' | 'panels', keyword: string): string | undefined => {
    const name = given[role];
    if (name === undefined) return undefined;
    const flag = `--${role} ${name}`;
    const path = name === keyword ? name : findAxis(axes, name, flag).path;
    if (taken.has(path))
      throw optionError(
        flag,
        `expected an axis without a role, found ${path} twice`,
        'give --x, --series and --panels different axes',
      );
    taken.add(path);
    return path;
  };
  const { log, heatMap, dots, cdf, title, xLabel, yLabel } = given;
  const xMetric = metricNamed(given.x, axes, hasPlugIns);
  const layout = {
    x: xMetric === undefined ? pathOf('x', TIME) : undefined,
    xMetric,
    title,
    xLabel,
    yLabel,
    series: pathOf('series', METRIC),
    panels: pathOf('panels', METRIC),
    log,
    heatMap,
    dots,
    cdf,
  };

  // Reject the combinations of options that cannot be drawn.
  if (dots && (heatMap || layout.x === TIME)) {
    const other = heatMap ? '--heat-map' : '--x time';
    throw optionError('--dots', `expected a figure of lines or bars, found ${other}`, 'leave out one of the two');
  }
  if (xMetric !== undefined || (layout.x === TIME && given.metrics)) {
    const isLogTime = layout.x === TIME && log?.includes('x');
    if (heatMap || isLogTime || [layout.series, layout.panels].includes(METRIC)) {
      throw optionError(
        `--x ${given.x}`,
        'expected lines of one metric',
        `leave out ${isLogTime ? '--log' : '--heat-map, --series metric and --panels metric'}`,
      );
    }
  } else if (layout.x !== TIME) checkRoles(axisRoles(plainAxes(axes), layout), layout);
  else if (layout.series || layout.panels === METRIC || heatMap || (log ?? 'none') !== 'none') {
    throw optionError(
      '--x time',
      'expected no other choice of series or scales',
      'without --metrics, it draws one line per member, and one panel per cell',
    );
  }
  return layout;
}

/** The metric that `--x` names; undefined if it names an axis, the time, or nothing that is known. */
function metricNamed(name: string | undefined, axes: readonly SweepAxis[], hasPlugIns: boolean): string | undefined {
  if (name === undefined || name === TIME || axes.some(({ path }) => `.${path}`.endsWith(`.${name}`))) return undefined;
  return [withMedian(name), `${name}_mean`].find(declarationOf) ?? (hasPlugIns ? name : undefined);
}

function checkRoles({ x, series }: AxisRoles, { log = 'none', heatMap, cdf, series: chosen }: FigureLayout): void {
  if (heatMap) {
    if (x && series) return;
    throw optionError('--heat-map', 'expected two numeric axes', 'add one with --vary, or name the rows with --series');
  }
  if (x && chosen && series && series.values.length > MAX_LINES) {
    throw optionError(
      `--series ${series.name}`,
      `expected at most ${MAX_LINES} values, found ${series.values.length}`,
      `try --panels ${series.name}, or --heat-map`,
    );
  }
  // A CDF has an x axis of numbers, whatever the other figures have.
  if (log === 'x' && cdf && !(x && isNumeric(x))) return;
  if (log !== 'none' && !x)
    throw optionError(
      `--log ${log}`,
      'expected a numeric axis to draw lines along',
      'bars start at 0; for dots on a log scale, use --x with --log y',
    );
  if (log.includes('x') && x && !isNumeric(x))
    throw optionError(`--log ${log}`, `expected numbers on the x axis, found ${x.name}`, 'use --log y');
  const nonPositive = log.includes('x') ? x?.values.find(({ number }) => number! <= 0) : undefined;
  if (nonPositive)
    throw optionError(
      `--log ${log}`,
      `expected values of ${x!.name} above 0, found ${nonPositive.value}`,
      'start the axis above 0, or use --log y',
    );
}
