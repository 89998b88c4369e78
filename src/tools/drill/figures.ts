/*
 * The charts of `etcdsim drill`, which injects standard failures, such as a leader crash, into a scenario.
 *
 * A `DrillRow` has the `plan` of one failure, and one result per replication in `seen`. A result's `course` is a timeline that
 * counts requests by outcome. A *band* draws that timeline as a strip of columns, each split by the outcomes' shares.
 */

import { sum } from 'd3-array';
import type { Counts } from '../../analysis/drills/index.ts';
import type { DrillOutput, DrillRow } from '../../host/jobs/study.ts';
import type { BandFigureSpec } from '../../report/figures/band-figure.ts';
import type { RankFigureSpec, RankPanel } from '../../report/figures/rank-figure.ts';
import {
  type DrillSummary,
  isMedianLowerBound,
  latencyText,
  type MetricSummary,
  secondsDigits,
  summaryOf,
} from './summary.ts';

const TITLE = 'Outcome of requests, by the time at which they were sent';
const SUBTITLE =
  'The failure is injected at 0 s. In a gap, all clients wait and send nothing. Where a band turns pale, its run has ended.';

/** A figure for print: the median of each metric per failure, with whiskers from the best run to the worst. */
export function drillPaperFigure(rows: readonly DrillSummary[]): RankFigureSpec {
  const panel = (label: string, of: (row: DrillSummary) => MetricSummary | undefined): RankPanel => ({
    title: '',
    label,
    isRange: true,
    values: rows.map(of).map((found) => found && [found.median, found.least, found.most]),
  });
  const panels = [
    {
      ...panel('Time without writes (s)', (row) => row.withoutWritesSec),
      bounds: rows.flatMap((row, i) => (isMedianLowerBound(row) ? i : [])),
    },
    panel('Failed requests', (row) => row.failedRequests),
    panel('p99 latency during the failure (ms)', (row) => row.p99DuringMs),
  ];
  return {
    title: 'Impact of each failure',
    rows: rows.map(({ title }) => title),
    panels: panels.filter(({ values }) => values.some((value) => value !== undefined)),
  };
}

/** The label of each outcome, with its colours in the light and the dark theme. */
const SHARES = [
  { name: 'as usual', light: '#bfe0d0', dark: '#2c5a48' },
  { name: 'slower than usual', light: '#f3cd7a', dark: '#8f6d1c' },
  { name: 'over a second', light: '#e08b35', dark: '#d07c2a' },
  { name: 'failed', light: '#b3261e', dark: '#ff8a80' },
] as const;
/** The number of requests that a column should have on average. */
const MIN_REQUESTS = 10;
/** Narrower columns could not be seen. */
const MAX_COLUMNS = 300;

/** The outcomes of requests over time, one band per failure. @param answer the conclusion, as the title of a standalone figure */
export function drillFigure({ rows, drilled }: DrillOutput, answer?: string): BandFigureSpec {
  // The time axis covers the slowest recovery. A permanent failure (`stays`) has none.
  const recoveriesSec = rows.map(({ plan, seen }) =>
    plan.stays ? 0 : Math.max(...seen.map(({ impact }) => impact.recoverySec ?? impact.watchedSec)),
  );
  const endSec = Math.max(8, Math.ceil(Math.max(0, ...recoveriesSec)) + 3);
  return {
    title: answer ?? TITLE,
    subtitle: answer === undefined ? SUBTITLE : `${drilled.scenario.name}: ${TITLE.toLowerCase()}. ${SUBTITLE}`,
    shares: SHARES,
    endSec,
    bands: rows.map((row) => ({ name: row.plan.title, aside: asideOf(row), ...outcomeCounts(row, endSec) })),
  };
}

/** The label beside a band: the median time without writes or, if there is none, the p99 latency. */
function asideOf(row: DrillRow): string {
  const summary = summaryOf(row);
  const { withoutWritesSec, p99DuringMs } = summary;
  if (withoutWritesSec !== undefined && withoutWritesSec.median > 0)
    return `${isMedianLowerBound(summary) ? 'over ' : ''}${secondsDigits(withoutWritesSec.median)} s without writes`;
  return `p99 ${latencyText(p99DuringMs)}`;
}

/** Counts the requests of all replications (`seen`) by outcome, in bins that are wide enough for meaningful percentages. */
function outcomeCounts({ plan, seen }: DrillRow, endSec: number) {
  // Add up the replications, interval by interval, over the longest timeline.
  const timelines = seen.map(({ course }) => course);
  const { fromSec, stepSec, intervals } = timelines.reduce((a, b) => (b.intervals.length > a.intervals.length ? b : a));
  const sums = intervals.map((_, i) => {
    const counts = OUTCOMES.map((name) => sum(seen, ({ course }) => course.intervals[i]?.[name] ?? 0));
    // If the failure is there from the start, the time before it comes from the run without it, and counts as usual.
    const isBefore = plan.isFromStart && fromSec + i * stepSec < 0;
    return isBefore ? [sum(counts), 0, 0, 0] : counts;
  });

  // Merge `width` intervals into each column.
  const all = sum(sums.flat());
  const perInterval = all / Math.max(1, sums.length);
  const widthForSampleSize = Math.min(8, Math.ceil(MIN_REQUESTS / Math.max(perInterval, 1e-9)));
  const width = Math.max(widthForSampleSize, Math.ceil(endSec / stepSec / MAX_COLUMNS));
  const bins = Array.from({ length: Math.ceil(sums.length / width) }, (_, i) => {
    const part = sums.slice(i * width, (i + 1) * width);
    return OUTCOMES.map((_, share) => sum(part, (counts) => counts[share]!));
  });
  return { fromSec, stepSec: stepSec * width, intervals: bins };
}

/** In the order of `SHARES`. */
const OUTCOMES = ['usual', 'slow', 'verySlow', 'failed'] as const satisfies readonly (keyof Counts)[];
