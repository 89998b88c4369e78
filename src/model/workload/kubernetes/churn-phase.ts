/*
 * Lets a run begin at a known *phase* of the users' churn: how far each of its timers is into its period at 0 s.
 *
 * The users create pods and jobs at fixed rates (*churn*), and start to do so with the lead-in, whose length depends on etcd's latency.
 * If the run began as soon as the lead-in ended, one design would create a Deployment just before a fault and another just after it.
 *
 * No timer's phase may depend on the design, or it could decide a comparison. The timers of kubelets and controllers begin at random
 * phases.
 */

import { type OptionValues, type Process, sleep } from '../../../engine/index.ts';
import type { WorkloadEnv } from '../workload.ts';
import type { OPTIONS } from './options.ts';

type ChurnRates = Pick<OptionValues<typeof OPTIONS>, 'podsPerSec' | 'replicas' | 'jobsPerSec'>;

/** The longest wait for a phase. The wait costs CPU time, and an overloaded cluster's backlog grows meanwhile. */
const MAX_CYCLE_US = 30_000_000;

/** The periods of the churn's timers, without those that are too long to wait for. */
function periodsUs(rates: ChurnRates): readonly number[] {
  const { podsPerSec = 0, replicas, jobsPerSec = 0 } = rates;
  const perSec = [podsPerSec / Math.max(replicas, 1), jobsPerSec];
  return perSec.map((rate) => 1e6 / rate).filter((periodUs) => Math.round(periodUs) <= MAX_CYCLE_US);
}

/**
 * The *cycle* of the churn's timers: the time after which all of them are at their first phase again. If that takes too long, it is
 * the period of the slowest timer. Undefined without timers.
 */
export function churnCycleUs(rates: ChurnRates): number | undefined {
  const periods = periodsUs(rates);
  if (periods.length === 0) return undefined;
  const slowestUs = Math.max(...periods);
  for (let count = 1; Math.round(count * slowestUs) <= MAX_CYCLE_US; count++) {
    const cycleUs = count * slowestUs;
    if (periods.every((periodUs) => Math.abs(cycleUs - Math.round(cycleUs / periodUs) * periodUs) < 1)) return cycleUs;
  }
  return slowestUs;
}

/**
 * Waits until the churn's timers are at the replication's phase. With phase 0, they fire in the run's first microsecond.
 *
 * Model: churn with a period of over 30 s, such as one job per minute, begins the run at whatever phase the
 * lead-in has reached. That phase can differ between designs, so compare them with the faults at several times.
 *
 * @param startedUs when the timers fired first
 */
export function* awaitChurnPhase(env: WorkloadEnv, rates: ChurnRates, startedUs: number): Process {
  const cycleUs = churnCycleUs(rates);
  if (cycleUs === undefined) return;
  const { simulator } = env;
  const firstUs = startedUs + (env.phaseUs?.(Math.max(...periodsUs(rates))) ?? 0) - 1;
  const cycles = Math.ceil((simulator.nowUs - firstUs) / cycleUs);
  yield* sleep(simulator, firstUs + Math.round(cycles * cycleUs) - simulator.nowUs);
}
