import { Stopwatch } from '../stopwatch.ts';
import type { WorkloadEnv } from '../workload.ts';

/** Percentiles that etcd's tools print. */
const PERCENTILES = [10, 25, 50, 75, 90, 95, 99, 99.9];

/** What etcd's tools compute from the latencies of successful requests, ms. */
export interface ToolStatistics {
  readonly requestsPerSec: number;
  readonly slowestMs: number;
  readonly stddevMs: number;
  readonly errors: number;
}

/**
 * The summary that etcd's tools print: requests per second, slowest, fastest, average, standard deviation, percentiles.
 *
 * Errors do not count as requests. Source: etcd pkg/report/report.go.
 */
export class ToolReport {
  private readonly env: WorkloadEnv;
  private readonly prefix: string;
  private readonly startUs: number;
  private readonly latenciesMs: number[] = [];
  /** Reports its metric by itself when the run ends. */
  private readonly total: Stopwatch;
  private errors = 0;

  /** @param part what the report is about, if the tool prints several: `reads` */
  constructor(env: WorkloadEnv, part?: string) {
    this.env = env;
    this.prefix = part === undefined ? 'benchmark_' : `benchmark_${part}: `;
    this.startUs = env.simulator.nowUs;
    this.total = new Stopwatch(env, `${this.prefix}total`).start();
  }

  /** Adds a request that ends now. */
  add(startUs: number, succeeded: boolean): void {
    if (succeeded) this.latenciesMs.push((this.env.simulator.nowUs - startUs) / 1000);
    else this.errors++;
  }

  finish(): ToolStatistics {
    const { env, prefix, errors } = this;
    const reportMetric = (name: string, unit: string, value: number) => env.report(prefix + name, unit, value);
    const latencies = Float64Array.from(this.latenciesMs).sort();
    const count = latencies.length;
    const totalSec = (env.simulator.nowUs - this.startUs) / 1e6;
    this.total.stop();
    if (count === 0) return { requestsPerSec: 0, slowestMs: 0, stddevMs: 0, errors };
    const average = latencies.reduce((sum, each) => sum + each, 0) / count;
    const stddevMs = Math.sqrt(latencies.reduce((sum, each) => sum + (each - average) * (each - average), 0) / count);
    const requestsPerSec = totalSec > 0 ? count / totalSec : 0;
    const slowestMs = latencies[count - 1]!;
    reportMetric('requests_per_second', '1/s', requestsPerSec);
    reportMetric('slowest', 'ms', slowestMs);
    reportMetric('fastest', 'ms', latencies[0]!);
    reportMetric('average', 'ms', average);
    reportMetric('stddev', 'ms', stddevMs);
    for (const percent of PERCENTILES) {
      // The first latency that has at least this share of the others before it. Source: etcd pkg/report/report.go (percentiles).
      // Whole thousandths avoid the rounding error of 99.9.
      const rank = Math.ceil((Math.round(percent * 10) * count) / 1000);
      reportMetric(`p${percent}`, 'ms', latencies[Math.min(rank, count - 1)]!);
    }
    return { requestsPerSec, slowestMs, stddevMs, errors };
  }
}
