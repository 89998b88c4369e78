/*
 * The worker for the simulated side of `etcdsim verify`, which compares a scenario with real etcd. Each job simulates one
 * *replication* (a run with its own random numbers), and returns the metrics that are also measured on the real servers.
 */

import { type Allowance, withOverhead } from '../../analysis/verify/allowance.ts';
import {
  type IntervalStats,
  intervalStatsOf,
  type MetricValues,
  type StepAttempt,
  valuesOf,
} from '../../analysis/verify/observed.ts';
import { OBSERVED_PARTS, observe, simulatedBaseline } from '../../analysis/verify/simulated.ts';
import { jobHandler } from '../../host/jobs/job.ts';
import { type SimulationJob, simulate } from '../../host/jobs/simulate.ts';
import type { RunResult } from '../../run/result.ts';

export interface VerifyJob extends SimulationJob {
  /** The length of the intervals (`moments`) of the report's time series; undefined if they are not wanted. */
  readonly intervalUs: number | undefined;
  /** The overhead and the stalls that were measured on the real servers. */
  readonly allowance: Allowance;
}

/** One replication of the simulated side. */
export interface Simulated {
  readonly replication: number;
  readonly values: MetricValues;
  readonly attempts?: readonly StepAttempt[] | undefined;
  readonly moments: readonly IntervalStats[];
  readonly timeline: RunResult['timeline'];
  readonly endUs: number;
}

export default jobHandler<VerifyJob, Simulated>(({ intervalUs, allowance, ...job }, context) =>
  simulate(
    job,
    {
      // Part of the cache key: what the result depends on besides the run.
      about: ['verify', intervalUs, allowance],
      keeps: OBSERVED_PARTS,
      observe(observations, scenario) {
        const observedIn = observe(observations, scenario);
        return (output) => {
          const { replication } = job;
          const observed = withOverhead(observedIn(output), allowance);
          return {
            replication,
            values: valuesOf(observed, simulatedBaseline(scenario, replication, allowance)),
            attempts: observed.attempts,
            moments: intervalUs === undefined ? [] : intervalStatsOf(observed, intervalUs),
            timeline: output.result.timeline,
            endUs: observed.endUs,
          };
        };
      },
    },
    context,
  ),
);
