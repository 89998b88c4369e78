import type { LatencyCounts } from '../../run/measuring/latency-counts.ts';
import type { Outcomes } from '../../run/measuring/outcomes.ts';
import type { ProbeSamples } from '../../run/measuring/probes/index.ts';
import type { RequestRates } from '../../run/measuring/request-rates.ts';
import type { MetricValue } from '../../run/result.ts';
import type { StartConditions } from '../../run/start-conditions.ts';

/**
 * The result of one replication of one cell, which is one combination of a sweep's axes. Plain data, which is sent between threads and
 * written to files.
 */
export interface CellResult {
  /** Index among all results of the sweep: by cell, the first axis changing slowest, then by replication. */
  readonly index: number;
  readonly cell: Readonly<Record<string, string>>;
  readonly replication: number;
  readonly metrics: Readonly<Record<string, MetricValue>>;
  /** Such as who was elected. Left out if there is nothing to point out, and in sweeps of etcdsim 1.5.0 and earlier. */
  readonly conditions?: StartConditions;
  /** Raw samples, such as the latency of every request; only if the run had a probe to collect them. */
  readonly samples?: ProbeSamples;
  /** The requests per second at each member over time. */
  readonly requestRates?: RequestRates;
  /** Latency, failures and throughput over time; only on request. */
  readonly outcomes?: Outcomes;
  /** Latency histograms for a CDF; only on request. */
  readonly latencies?: LatencyCounts;
}
