import type { SimulationJob } from '../jobs/simulate.js';
import type { ProbeName, ProbeSamples } from '../measuring/probes/index.js';
import type { MetricValue } from '../result.js';

/** One replication of one cell to be run. */
export interface CellTask extends SimulationJob {
  readonly index: number;
  /** The values of the axes by path. */
  readonly cell: Readonly<Record<string, string>>;
  /** Measures something besides the metrics. */
  readonly probe?: ProbeName;
}

/** The result of one replication of one cell. Plain data, which is sent between threads and written to files. */
export interface CellResult {
  /** Index among all results of the sweep: by cell, the first axis changing slowest, then by replication. */
  readonly index: number;
  readonly cell: Readonly<Record<string, string>>;
  readonly replication: number;
  readonly metrics: Readonly<Record<string, MetricValue>>;
  /** What the task's probe observed. */
  readonly samples?: ProbeSamples;
}
