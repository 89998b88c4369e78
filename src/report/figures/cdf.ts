/*
 * The cumulative distribution (CDF) of request latencies as a figure: for each latency, the share of requests that took at most that long.
 *
 * A line *pools* the requests of several runs. Requests of one run are not independent of each other, so no confidence interval can be
 * computed from their number. The band around a line therefore reaches from the lowest single run to the highest.
 */

import { extent, max, sum } from 'd3-array';
import { type Histogram, pooled } from '../../run/measuring/latency-counts.ts';
import type { FigureSeries } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import { numberText } from '../numbers.ts';
import { suitsLogScale } from './axis.ts';
import type { PanelFigureSpec } from './line-figure.ts';

export interface CdfPanel {
  readonly title: string;
  readonly lines: readonly CdfLine[];
}

interface CdfLine {
  readonly name: string;
  readonly runs: readonly Histogram[];
  /** The share of its requests that failed; undefined if that is not known. */
  readonly failedShare?: number | undefined;
}

interface CdfOptions {
  /** The name of what is measured, such as `Request latency`. */
  readonly quantity: string;
  /** Default: if the latencies span a factor of 30 or more. */
  readonly isLogarithmic?: boolean | undefined;
  readonly note?: string | undefined;
}

/** A latency with the share of requests up to it: of all runs together, and of the single runs with the lowest and the highest share. */
export type CdfPoint = readonly [latencyMs: number, share: number, low: number, high: number];

/** One point for each latency that occurs. */
export function cdfOf(histograms: readonly Histogram[]): readonly CdfPoint[] {
  const runs = histograms.filter((histogram) => histogram.length > 0);
  const states = runs.map((histogram) => ({
    histogram,
    next: 0,
    cumulativeCount: 0,
    total: sum(histogram, ([, count]) => count),
  }));
  const total = sum(states, (state) => state.total);
  return pooled(runs).map(([latencyMs]) => {
    for (const state of states) {
      if (state.histogram[state.next]?.[0] === latencyMs) state.cumulativeCount += state.histogram[state.next++]![1];
    }
    const [low, high] = extent(states, (state) => state.cumulativeCount / state.total) as [number, number];
    return [latencyMs, sum(states, ({ cumulativeCount }) => cumulativeCount) / total, low, high];
  });
}

/** The lowest latency that this share of the requests did not exceed. @param cdf not empty */
function latencyCovering(cdf: readonly CdfPoint[], share: number): number {
  return cdf.find((point) => point[1] >= share)![0];
}

/** A linear axis ends at the highest p99 of any line if the maximum latency is more than MAX_STRETCH times that. */
const SHOWN_QUANTILE = 0.99;
const MAX_STRETCH = 1.5;
/** A band that spans a smaller share is hidden by its line, and needs no explanation. */
const VISIBLE_BAND = 0.01;

/** @returns undefined if no request has ended */
export function cdfFigure(given: readonly CdfPanel[], options: CdfOptions): PanelFigureSpec | undefined {
  // An error can come faster than a response. If any request failed, each line says how many did: in the legend, or above its panel.
  const hasFailures = given.some(({ lines }) => lines.some(({ failedShare }) => failedShare));
  const isInLegend = hasFailures && given.length === 1;
  const panels = given.map(({ title, lines }) => {
    const drawn = lines.map((line) => ({ ...line, cdf: cdfOf(line.runs) })).filter(({ cdf }) => cdf.length > 0);
    if (isInLegend) return { title, lines: drawn.map((line) => ({ ...line, name: withFailures(line) })) };
    return { title: hasFailures ? [title, ...drawn.map(withFailures)].join(', ') : title, lines: drawn };
  });
  const all = panels.flatMap(({ lines }) => lines.map(({ cdf }) => cdf));
  if (all.length === 0) return undefined;

  // A few slow requests must not squeeze all others against the axis.
  const slowest = max(all, (cdf) => cdf.at(-1)![0])!;
  const bulkEnd = max(all, (cdf) => latencyCovering(cdf, SHOWN_QUANTILE))!;
  const bulk = all.flatMap((cdf) => cdf.map(([latencyMs]) => latencyMs).filter((latencyMs) => latencyMs <= bulkEnd));
  const isLogarithmic = (options.isLogarithmic ?? suitsLogScale(bulk)) && !bulk.includes(0);
  const isCut = !isLogarithmic && slowest > MAX_STRETCH * bulkEnd;
  const end = 1.05 * (isCut ? bulkEnd : slowest);

  const hasBands = all.some((cdf) => cdf.some(([, , low, high]) => high - low > VISIBLE_BAND));
  return {
    title: `${options.quantity}: cumulative distribution`,
    xLabel: options.quantity,
    xUnit: 'ms',
    xEnds: isLogarithmic ? [end] : [0, end],
    isLogarithmic,
    yLabel: 'Share of requests (CDF)',
    isShared: true,
    panels: panels.map(({ title, lines }) => ({
      title,
      series: lines.map(({ name, cdf }) => stepsOf(name, cdf, end)),
    })),
    note: sentences(
      hasFailures ? 'A failed request counts with the time until its error.' : '',
      hasBands ? 'Bands span the single runs.' : '',
      isCut ? `Up to 1 % of a line lies beyond the axis; the slowest request took ${numberText(slowest)} ms.` : '',
      options.note,
    ),
  };
}

/** `round robin: 90.2 % failed` */
function withFailures({ name, failedShare = 0 }: CdfLine): string {
  return `${name && `${name}: `}${failedShare === 0 ? 'none' : `${numberText(100 * failedShare)} %`} failed`;
}

/** A step of less than this share is less than a pixel high, and is drawn as a part of the next one. */
const MIN_STEP = 0.002;

/** A line from a share of 0 to the end of the axis. */
function stepsOf(name: string, cdf: readonly CdfPoint[], end: number): FigureSeries {
  const shown = cdf.filter(([latencyMs]) => latencyMs <= end);
  const points: CdfPoint[] = [[cdf[0]![0], 0, 0, 0]];
  for (const point of shown) {
    const last = points.at(-1)!;
    const isVisible = [1, 2, 3].some((i) => point[i]! - last[i]! >= MIN_STEP);
    if (isVisible || point === shown.at(-1)) points.push(point);
  }
  const [, ...shares] = points.at(-1)!;
  return { name, points: [...points, [end, ...shares]], isStepped: true };
}
