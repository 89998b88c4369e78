/*
 * The *lead-in*: unmeasured time before a run, in which a newly constructed Kubernetes cluster fills its queues as in the
 * steady state. It has two phases, each about as long as its slowest sequence of dependent steps. If a queue keeps growing, so
 * does that estimate, up to `MAX_US`.
 */

import { type OptionValues, type Process, type Simulator, sleep } from '../../../engine/index.ts';
import { KUBERNETES_RELEASES } from '../apiserver/release.ts';
import type { OPTIONS } from './options.ts';
import { JOB_BATCH_US, KUBELET, longestKubeletWaitUs } from './timing.ts';

/** The longest waits so far, from which the length of the lead-in is estimated. */
export interface Waits {
  readonly slowestCallUs: number;
  /** The longest time for which a client's rate limit had less than its whole burst available. */
  readonly longestLimitedUs: number;
}

/** About this many API calls wait for each other between the creation of a Deployment and its last status. */
const CALLS_IN_A_CHAIN = 15;
/** Maximum length of each phase. An overloaded cluster has no steady state, so its backlog at 0 s depends on this, and on the wait for the churn's phase. */
const MAX_US = 30_000_000;
const STEP_US = 1_000_000;

export const leadIn = {
  /**
   * Phase 1 lets pods start and stop, and the controllers' queues fill. It lasts for the kubelet's timers plus twice the
   * longest rate limiting, and needs no node heartbeats.
   */
  *settlePods(simulator: Simulator, options: OptionValues<typeof OPTIONS>, waits: Waits): Process {
    if (options.podsPerSec === undefined && options.jobsPerSec === undefined) return;
    const timersUs = longestTimersUs(options);
    yield* sleepUntilElapsed(simulator, () =>
      Math.max(timersUs, Math.min(timersUs + 2 * waits.longestLimitedUs, MAX_US)),
    );
  },
  /** Phase 2 lets the queues in the API servers and in etcd fill under the full load. */
  settleCalls(simulator: Simulator, waits: Waits): Process {
    return sleepUntilElapsed(simulator, () => Math.min(CALLS_IN_A_CHAIN * waits.slowestCallUs, MAX_US));
  },
};

/** Sleeps for whole steps, at least one. `neededUs` is evaluated after each, since the waits keep growing meanwhile. */
function* sleepUntilElapsed(simulator: Simulator, neededUs: () => number): Process {
  const startUs = simulator.nowUs;
  do yield* sleep(simulator, STEP_US);
  while (simulator.nowUs - startUs < neededUs());
}

/** How long a pod waits for its kubelet's timers at most, while it starts, runs as a job, or is deleted. */
function longestTimersUs({
  version,
  containerRuntimeUs,
  jobsPerSec,
  jobDurationUs,
}: OptionValues<typeof OPTIONS>): number {
  const startUs = longestKubeletWaitUs(KUBERNETES_RELEASES[version], containerRuntimeUs);
  const { endsPodsInSteps, deletesPodsAtOnce } = KUBERNETES_RELEASES[version];
  const endUs = endsPodsInSteps ? 2 * KUBELET.relistUs + JOB_BATCH_US : KUBELET.relistUs;
  const jobUs = jobsPerSec === undefined ? 0 : jobDurationUs + endUs;
  return startUs + Math.max(jobUs, deletesPodsAtOnce ? 0 : KUBELET.statusSweepUs);
}
