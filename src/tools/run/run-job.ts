/*
 * What `etcdsim run` sends to the worker that simulates a scenario (`RunJob`), and what it gets back (`CollectedRun`). Both are
 * plain data, so that they can pass between threads.
 */

import type { RecordedRun } from '../../explain/report/content.ts';
import type { ReportSection } from '../../explain/report/section.ts';
import type { SimulationJob } from '../../host/jobs/simulate.ts';
import type { RunFigureSpec } from '../../report/figures/run-figure.ts';
import type { RequestRecord } from '../../report/request-table.ts';
import type { ScrapedMetrics } from '../../run/index.ts';
import type { LatencyCounts } from '../../run/measuring/latency-counts.ts';
import type { RunResult } from '../../run/result.ts';
import type { RunSummary } from '../../run/summary/summary.ts';

/** A simulation, and the optional outputs to collect from it. */
export interface RunJob extends SimulationJob {
  /** Whether an HTML report is wanted. */
  readonly report: boolean;
  /** Whether every single request is wanted. */
  readonly requests: boolean;
  /** Whether latency and failures over time are wanted. */
  readonly outcomes: boolean;
}

export interface CollectedRun {
  readonly result: RunResult;
  readonly summary: RunSummary;
  /** The simulated Prometheus scrapes; undefined unless asked for. */
  readonly scraped: ScrapedMetrics | undefined;
  readonly tla: CollectedTrace | undefined;
  /** Undefined unless asked for. */
  readonly requests: readonly RequestRecord[] | undefined;
  /** Requests per second, who led, and the outcomes if they were asked for. */
  readonly figure: RunFigureSpec;
  /** Undefined unless asked for. */
  readonly report: ReportedRun | undefined;
}

/** What a report needs of the run. */
export interface ReportedRun {
  readonly section: ReportSection;
  readonly latencies: LatencyCounts;
  /** The recording to embed; undefined for a short run, which the browser simulates again. */
  readonly recorded: Omit<RecordedRun, 'result'> | undefined;
}

/** A trace for etcd-io/raft's TLA+ specification. */
export interface CollectedTrace {
  readonly lines: readonly string[];
  /** Set if the trace ends before the run. */
  readonly end: { readonly atUs: number; readonly reason: string } | undefined;
}
