/*
 * The figure of one run, in three panels over time: latency, failures, and the requests that each member received, with who led.
 * Faults are marked (fault-marks.ts).
 *
 * *Outcomes* are the run's time series of latency and failures, by metric name; `wait` is the latency of requests to etcd. A
 * *stream* is one source of operations in a mixed workload, and gets a panel of its own if it is slow. The *sheet* is the output
 * medium: a web *page* or a printed *paper*.
 */

import { greatest, sum } from 'd3-array';
import { line } from 'd3-shape';
import { type Leadership, leadersOver } from '../../run/measuring/leaderships.ts';
import { isStreamLatency, type Outcomes, pointsOf } from '../../run/measuring/outcomes.ts';
import type { RunResult } from '../../run/result.ts';
import { countText } from '../../words/number.ts';
import { spanAxis, spansWideRange, valueAxis } from './axis.ts';
import type { Chart, LegendKey, Panel, Plot } from './chart.ts';
import { colorOfMember } from './colors.ts';
import { type FaultNaming, faultNaming, faultShades } from './fault-marks.ts';
import { INK, px, SOFT, TROUBLE } from './figure-frame.ts';
import type { PanelFigureSpec } from './line-figure.ts';
import { lineChart } from './line-figure.ts';
import { boxKey, LEADER_STRIP_PX, leaderStrip, rectangleAt, strokeAt } from './marks.ts';
import type { Sheet } from './plot-frame.ts';

/** What a figure of one run shows. */
export interface RunFigureSpec {
  readonly startUs: number;
  readonly endUs: number;
  /** Requests per second, by the member that received them, with the name of the member. */
  readonly series: RunResult['series'];
  readonly leaderships: readonly Leadership[];
  readonly outcomes?: Outcomes | undefined;
  /** Whether the figure shows Kubernetes API calls instead of requests to etcd. It has to show the same as the run's verdict. */
  readonly isApi: boolean;
}

const BIN_WIDTHS_SEC = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21_600, 86_400];
/** Narrower bars would run together. */
const MIN_BAR_PX = 7;
const TITLE = 'Requests per second';

export function runChart(figure: RunFigureSpec, sheet: Sheet): Chart {
  const load = sheet.isPaper ? lineChart(loadLines(figure), sheet) : loadBars(figure, sheet);
  const { outcomes } = figure;
  const candidates = figure.isApi ? [API_CALLS, ETCD_REQUESTS] : [ETCD_REQUESTS];
  const names = candidates.find(({ failures }) => outcomes?.series[failures[0]] !== undefined);
  if (outcomes === undefined || names === undefined) return load;

  const x = spanAxis([0, outcomes.endSec], { label: 'Time (s)' });
  const loadPanel = load.panels[0]!;
  const naming = faultNaming([outcomes.faults], { minWidthPx: sheet.right - sheet.left - 80, endSec: outcomes.endSec });
  const panels = [latencyPanel(outcomes, names, { sheet, naming })];
  const stream = slowStream(outcomes);
  if (stream !== undefined) panels.push(latencyPanel(outcomes, stream, { sheet, naming }));
  panels.push(failuresPanel(outcomes, names));
  // Members count their requests by whole seconds.
  const hasLoad = outcomes.endSec >= 1;
  if (hasLoad) panels.push({ ...loadPanel, title: 'Requests by member', y: { ...loadPanel.y, label: 'Per second' } });
  const latencyKeys = LATENCY_LINES.map(
    ({ name, ...look }): LegendKey => ({
      name,
      sampleWidth: 24,
      sample: (left, y) => strokeAt(`M${px(left)},${px(y)}h24`, look, sheet),
    }),
  );
  return {
    title: 'Latency, failures and load',
    note: `Requests are plotted at the time when they were sent${stream ? ', and operations of a stream when they were due' : ''}.`,
    keys: [...latencyKeys, ...(hasLoad ? load.keys : []), ...naming.keys],
    panels: panels.map((panel) => ({ ...panel, x })),
    plotHeight: () => (sheet.isPaper ? 95 : 125),
  };
}

interface OutcomeNames extends NamedLatency {
  /** The names of the series that count the failed and the unanswered requests. */
  readonly failures: readonly [string, string];
}

const API_CALLS: OutcomeNames = {
  noun: 'API calls',
  latency: 'api_latency',
  failures: ['api_calls_failed', 'api_calls_unanswered'],
};
const ETCD_REQUESTS: OutcomeNames = { noun: 'etcd requests', latency: 'wait', failures: ['errors', 'unanswered'] };

const LATENCY_LINES = [
  { name: 'p99', color: SOFT, index: 2 },
  { name: 'median', color: INK, index: 0 },
] as const;

interface NamedLatency {
  readonly noun: string;
  /** The name of its series, without the statistic. */
  readonly latency: string;
}

/** The slowest stream, if its operations take over twice as long as any single request, as they do behind a queue. */
function slowStream({ series }: Outcomes): NamedLatency | undefined {
  const peakMs = (latency: string): number => Math.max(...(series[`${latency}_p99`] ?? []).map((ms) => ms ?? 0));
  const latencies = Object.keys(series).flatMap((name) => /^(.*)_p99$/s.exec(name)?.[1] ?? []);
  const latency = greatest(latencies.filter(isStreamLatency), peakMs);
  if (latency === undefined || peakMs(latency) <= 2 * peakMs('wait')) return undefined;
  return { noun: `the stream ${latency.slice('latency_'.length)}, with its queue`, latency };
}

function latencyPanel(
  outcomes: Outcomes,
  { noun, latency }: NamedLatency,
  { sheet, naming }: { readonly sheet: Sheet; readonly naming: FaultNaming },
): Omit<Panel, 'x'> {
  const lines = LATENCY_LINES.map(({ name }) => pointsOf(outcomes, `${latency}_${name}`));
  const values = lines.flat().map(([, ms]) => ms);
  return {
    title: `Latency of ${noun}`,
    y: valueAxis(
      values.map((ms) => [ms]),
      { label: 'ms', isLogarithmic: spansWideRange(values) },
    ),
    room: { above: outcomes.faults.length > 0 ? naming.roomPx : 0 },
    marks: (plot) => [
      faultShades(outcomes.faults, plot) + naming.draw(outcomes.faults, plot),
      ...lines.map((points, i) =>
        strokeAt(
          line().digits(1)(points.map(([sec, ms]) => [plot.x(sec), plot.y(ms)])) ?? '',
          LATENCY_LINES[i]!,
          sheet,
        ),
      ),
    ],
  };
}

function failuresPanel({ series, stepSec, faults }: Outcomes, { noun, failures }: OutcomeNames): Omit<Panel, 'x'> {
  const [failed = [], unanswered = []] = failures.map((name) => series[name]);
  const counts = failed.map((count, i) => count! + unanswered[i]!);
  const barAt = (plot: Plot, count: number, i: number): string =>
    rectangleAt(
      { x: [plot.x(i * stepSec), plot.x((i + 1) * stepSec)], y: [plot.y(0), plot.y(count / stepSec)] },
      `class="failed" fill="${TROUBLE}"`,
    );
  return {
    title: `Failed ${sum(unanswered) > 0 ? 'or unanswered ' : ''}${noun}: ${countText(sum(counts))}`,
    y: valueAxis([], { label: 'Per second', includes: [1, ...counts.map((count) => count / stepSec)] }),
    marks: (plot) => [faultShades(faults, plot), ...counts.map((count, i) => (count > 0 ? barAt(plot, count, i) : ''))],
  };
}

/** The load on a page: stacked bars. */
function loadBars({ startUs, endUs, series, leaderships }: RunFigureSpec, sheet: Sheet): Chart {
  const members = series.map(memberOf);
  const colorOf = (member: string): string => colorOfMember(Math.max(0, members.indexOf(member))).light;
  const endSec = Math.max(1, (endUs - startUs) / 1e6);
  const fits = (binSec: number): boolean => (endSec / binSec) * MIN_BAR_PX <= sheet.width - 80;
  const binSec = BIN_WIDTHS_SEC.find(fits) ?? BIN_WIDTHS_SEC.at(-1)!;
  const rates = series.map(({ points }) => binnedRates(points, binSec, endSec));
  const totals = rates[0]?.map((_, bin) => sum(rates, (each) => each[bin]!)) ?? [];

  const marks = (plot: Plot): readonly string[] => {
    const parts = [leaderStrip(leadersOver(leaderships, { startUs, endUs }), colorOf, plot)];
    for (const bin of totals.keys()) {
      const left = plot.x(bin * binSec);
      const x = [left, Math.max(left + 0.5, plot.x((bin + 1) * binSec) - 1)] as const;
      let below = 0;
      for (const [i, member] of members.entries()) {
        const rate = rates[i]![bin]!;
        if (rate > 0)
          parts.push(rectangleAt({ x, y: [plot.y(below), plot.y(below + rate)] }, `fill="${colorOf(member)}"`));
        below += rate;
      }
    }
    return parts;
  };
  const x = spanAxis([0, endSec], { label: 'Time (s)', isInHeading: true });
  const y = valueAxis([], { label: TITLE, isInHeading: true, includes: [1, ...totals] });
  return {
    title: TITLE,
    aside: 'by member',
    keys: members.map((name) => boxKey(name, (box) => rectangleAt(box, `fill="${colorOf(name)}"`))),
    panels: [{ x, y, room: { above: LEADER_STRIP_PX }, marks }],
  };
}

/** More points would blur a line that is as wide as a paper's column. */
const MAX_POINTS = 120;

/** The load in a paper: lines. */
function loadLines({ startUs, endUs, series, leaderships }: RunFigureSpec): PanelFigureSpec {
  // Nothing was counted for the part of a second at the end.
  const endSec = Math.max(1, (series[0]?.points.at(-1)?.[0] ?? 0) / 1000);
  const binSec = BIN_WIDTHS_SEC.find((each) => endSec / each <= MAX_POINTS) ?? BIN_WIDTHS_SEC.at(-1)!;
  const lines = series.map((each) => ({
    name: memberOf(each),
    points: binnedRates(each.points, binSec, endSec).map(
      (rate, i) => [Math.min(endSec, (i + 1) * binSec), rate] as const,
    ),
  }));
  const leaders = leadersOver(leaderships, { startUs, endUs });
  const panels = [{ title: '', series: lines, leaders }];
  return { title: TITLE, xLabel: 'Time', xUnit: 's', xEnds: [0], yLabel: TITLE, panels };
}

function memberOf({ name }: RunResult['series'][number]): string {
  return name.replace(/^requests /, '');
}

/** The mean rate in each bin of `binSec`. Each point counts the second before it. */
function binnedRates(points: readonly (readonly [number, number])[], binSec: number, endSec: number): number[] {
  const sums = Array.from({ length: Math.max(1, Math.ceil(endSec / binSec)) }, () => 0);
  for (const [timeMs, value] of points) {
    const bin = Math.floor((timeMs / 1000 - 0.5) / binSec);
    if (bin >= 0) sums[Math.min(bin, sums.length - 1)]! += value;
  }
  return sums.map((sum, i) => sum / Math.max(1, Math.min(binSec, endSec - i * binSec)));
}
