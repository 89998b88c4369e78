/*
 * Spreads the replications of a scenario over the *phases* of the balancers' timers: how far each timer is into its period at 0 s.
 *
 * A fault on a real cluster can come at any time between two status polls. If every replication began just after a poll, a leader that
 * hangs at 13 s would stop pick leader's writes for 1.9 s, and one that hangs at 14 s for 5.9 s, each with a narrow confidence interval.
 *
 * So before the load begins, the balancers' clock skips ahead by an amount that depends on the replication. The cluster's clock does
 * not skip: it runs only while a balancer waits for a response, and elections are held off during that time. A balancer without timers
 * therefore gives exactly the same run as without the skip. Lease renewals need no skip: their workload asks for `phaseUs`.
 */

import { type Process, sleep } from '../engine/index.ts';
import type { ResolvedScenario } from '../scenario/config.ts';
import type { Cluster } from './cluster.ts';

/** The skips are spread over at least this range, which most round periods divide evenly. */
const RANGE_US = 60_000_000;

/** The multiples of an irrational number, modulo 1, cover the range from 0 to 1 evenly, however many replications there are. */
const GOLDEN_STEP = (Math.sqrt(5) - 1) / 2;
const SILVER_STEP = Math.SQRT2 - 1;

/** Whether a run shifts its timers. Replication 0 does not, and neither does a scenario without faults, where the phase is irrelevant. */
export function shiftsTimers({ faults, keepsTimerPhase }: ResolvedScenario, replication: number): boolean {
  return replication > 0 && (faults.length > 0 || keepsTimerPhase === true);
}

/** The scenario with only some of its faults, or none. Each of its replications has the same phase as with all faults. */
export function withOnlyFaults(scenario: ResolvedScenario, faults: ResolvedScenario['faults']): ResolvedScenario {
  const losesAllFaults = faults.length === 0 && scenario.faults.length > 0;
  return losesAllFaults ? { ...scenario, faults, keepsTimerPhase: true } : { ...scenario, faults };
}

/** How far a timer with this period is into it at 0 s, µs. */
export function phaseUs(replication: number, periodUs: number): number {
  return Math.floor(((replication * GOLDEN_STEP) % 1) * periodUs);
}

/**
 * Lets the balancers' clock skip ahead to this replication's phase.
 *
 * @param hasOpenRequests whether the workload waits for a response. A skip would make that request look slow to its balancer.
 */
export function* shiftTimers(cluster: Cluster, replication: number, hasOpenRequests: () => boolean): Process {
  const { simulator, members, programs, policyClock } = cluster;
  const untilUs = policyClock.nowUs + skipLengthUs(replication, policyClock.timerDelaysUs);
  const isWaiting = (): boolean => hasOpenRequests() || programs.some(({ setUp }) => setUp.isPolling);

  const releases = members.map((member) => member.disturb({ holdsElections: true }));
  while (policyClock.nowUs < untilUs) {
    // Waiting for whole heartbeat intervals keeps the phase of the leader's heartbeats.
    if (isWaiting()) yield* sleep(simulator, members[0]!.config.raft.heartbeatIntervalUs);
    else {
      policyClock.skipTowards(untilUs);
      if (policyClock.timerDelaysUs.length > 0) yield* sleep(simulator, 0);
    }
  }
  for (const release of releases) release();
}

/**
 * The longest pending timer usually has the period that matters, so the skip covers that period evenly. A number of whole periods
 * comes on top, for balancers that count short timers towards a longer interval.
 */
function skipLengthUs(replication: number, delaysUs: readonly number[]): number {
  const periodUs = Math.max(0, ...delaysUs.filter((delayUs) => delayUs <= RANGE_US)) || RANGE_US;
  const wholePeriods = Math.floor(((replication * SILVER_STEP) % 1) * Math.ceil(RANGE_US / periodUs));
  return phaseUs(replication, periodUs) + wholePeriods * periodUs;
}
