/* Runs a `kubernetes` scenario until its cluster has healed, and checks the laws of convergence and conservation. */

import { Observations } from '../../../src/model/observations.ts';
import type { InspectedRun } from '../../../src/run/run.ts';
import { inspectedRun } from '../inspected-run.ts';
import { CallHistory, PodHistory } from './conservation.ts';
import { controlPlaneProblems, unfinishedWork, waitingPods } from './convergence.ts';

/** Durations are written in seconds, and rates per second. */
export interface HealingScenario {
  readonly workload: { readonly replicas?: number } & Readonly<
    Partial<Record<'pods' | 'jobs' | 'roll-out-at', string>>
  >;
  readonly faults?: readonly { readonly at: string; readonly for?: string }[];
}

/**
 * A process may wait five minutes for its restart, and then 137 s for a lease. After that, a controller's back-off can last as long as
 * the outage did.
 */
const DEADLINE_SEC = { controlPlane: 480, work: 240 };
/** Enough for a round of the node monitor, and for a lease renewal that was already failing. */
const CALM_SEC = 15;
const CHECK_INTERVAL_SEC = 5;

/** The durations that must have ended once the cluster has healed. */
const DURATIONS = ['rollout', 'nodes_not_ready_time', 'without_scheduler', 'without_controller_manager'];

/**
 * Whether a healthy cluster has such work too: calls and events in flight, and the objects that users keep creating and deleting. The
 * Deployments in the namespace `apps` change only in a rollout, which ends when its last event has arrived.
 */
const isRoutine = (item: string): boolean =>
  /^(open call|informer|watch cache):|\/churn\//.test(item) && !item.includes('/deployments/apps/');

const amount = (text = '0'): number => Number.parseFloat(text);

/** @returns the breaches of both laws, as `kind: detail`, and the metrics of the run */
export function runUntilHealed(scenario: HealingScenario) {
  const { workload, faults = [] } = scenario;
  const observations = new Observations();
  const [pods, calls] = [new PodHistory(), new CallHistory(observations)];
  const faultsEndSec = Math.max(0, ...faults.map((fault) => amount(fault.at) + amount(fault.for)));
  /** When the cluster was last seen without users, and without a working control plane. */
  let [noUsersSec, downSec, endSec] = [0, 0, 0];
  const firstSeenSec = new Map<string, number>();
  let remaining: readonly string[] = [];
  let waiting: readonly string[] = [];

  const isOver = (run: InspectedRun, nowSec: number): boolean => {
    endSec = nowSec;
    if (nowSec === 0) calls.begin();
    pods.catchUp(run);
    const view = run.kubernetesView!();
    if (!view.hasUsers) noUsersSec = nowSec;
    if (nowSec % CHECK_INTERVAL_SEC !== 0) return false;

    // First wait for the faults to end, for the rollout to begin, and for the control plane to work.
    const problems = [...controlPlaneProblems(view)];
    if (problems.length > 0 || nowSec <= Math.max(faultsEndSec, noUsersSec + amount(workload['roll-out-at']))) {
      [downSec, remaining] = [nowSec, problems];
      return nowSec > faultsEndSec + DEADLINE_SEC.controlPlane;
    }

    // Then wait until only recent routine work is left.
    const work = [...unfinishedWork(run)];
    for (const item of firstSeenSec.keys()) if (!work.includes(item)) firstSeenSec.delete(item);
    for (const item of work) if (!firstSeenSec.has(item)) firstSeenSec.set(item, nowSec);
    remaining = work.filter(
      (item) => !isRoutine(item) || firstSeenSec.get(item)! <= Math.max(downSec + CALM_SEC, nowSec - CALM_SEC),
    );

    // A pod that has waited since the last check may belong to a backlog, while the law of conservation assumes prompt starts.
    const waitedBefore = waiting;
    waiting = waitingPods(run);
    const isCalm = remaining.length === 0 && !waiting.some((pod) => waitedBefore.includes(pod));
    return nowSec > downSec + (isCalm ? CALM_SEC : DEADLINE_SEC.work);
  };
  const { inspected, metrics, value } = inspectedRun({ ...scenario, stop: { after: '1h' } }, isOver, observations);

  // A healthy cluster starts a pod within 4 s, and the pods of one Deployment are requested together.
  const perSec = amount(workload.pods) + amount(workload.jobs);
  const inFlight = Math.ceil(4 * perSec) + (workload.pods === undefined ? 0 : (workload.replicas ?? 2));
  const breaches = [
    ...remaining,
    ...DURATIONS.filter((name) => metrics[name]?.isLowerBound).map((name) => `never ended: ${name}`),
    ...pods.breaches(value, { usersPods: Math.round(perSec * (endSec - noUsersSec)), inFlight }),
    ...calls.breaches(value, inspected),
  ];
  return { breaches, value, endSec };
}
