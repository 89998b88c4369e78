import type { RecordedRun } from '../../explain/report/content.js';
import type { ReportSection } from '../../explain/report/section.js';
import type { RequestRecord } from '../../report/request-table.js';
import type { RunFigureSpec } from '../../report/run-figure.js';
import type { ScrapedMetrics, SimulationJob } from '../../run/index.js';
import type { RunSummary } from '../../run/judging/experiments/summary.js';
import type { LatencyCounts } from '../../run/measuring/latency-counts.js';
import type { RunResult } from '../../run/result.js';

/** The outputs that the command needs from a run. */
export interface RunJob extends SimulationJob {
  /** Whether a report is wanted. */
  readonly report: boolean;
  /** Whether every single request is wanted. */
  readonly requests: boolean;
  /** Whether latency and failures over time are wanted. */
  readonly outcomes: boolean;
}

export interface CollectedRun {
  readonly result: RunResult;
  readonly summary: RunSummary;
  /** Undefined unless asked for. */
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
  /** Undefined for a short run, which the page repeats at once. */
  readonly recorded: Omit<RecordedRun, 'result'> | undefined;
}

/** A trace for etcd-io/raft's TLA+ specification. */
export interface CollectedTrace {
  readonly lines: readonly string[];
  /** Set if the trace ends before the run. */
  readonly end: { readonly atUs: number; readonly reason: string } | undefined;
}
