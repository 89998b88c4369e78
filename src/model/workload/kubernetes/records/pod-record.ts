/*
 * Measures how long pods take to start, and finds the pods that never do.
 *
 * A pod is *requested* when a user creates it, its job or its Deployment, or when a rollout enlarges its ReplicaSet. Controllers that
 * have fallen behind may never create such a pod, so requests are recorded under their *source*: the key of the job or ReplicaSet
 * that will own the pods, or of the pod itself if it has no owner. A request is *abandoned* once the user has deleted the object again,
 * or has failed to create it.
 */

import type { KeyValue } from '../../../api/index.ts';
import type { RequestKind } from '../../open-requests.ts';
import type { WorkloadEnv } from '../../workload.ts';
import { type PodState, stateOf } from '../object-state.ts';

const POD_START: RequestKind = { name: 'pod start', type: 'pod-start', latencies: ['pod_start'], errors: [] };
const ABANDONED_POD_START: RequestKind = { ...POD_START, isAbandoned: true };

/** The calls of the ReplicaSet controller for each pod of a rollout: a creation, a deletion, and an event for each. */
const CALLS_PER_POD = 4;
/** The etcd requests in a row from a user's call to a pod's start, and those with which a pod occupies its kubelet in its whole life. */
const REQUESTS = { untilStart: 10, atKubelet: 12 } as const;
/** A request through a follower takes five one-way delays, and the fastest request takes three. */
const FOLLOWER_FACTOR = 5 / 3;

interface PodRequests {
  /** When each pod was requested, the oldest first. */
  readonly requestedUs: number[];
  /** How many pods the source will have requested in the end. */
  readonly total: number;
  /** How many pods, of all sources, the user has asked for at once. These queue even in an otherwise idle cluster. */
  readonly batchSize: number;
  startedCount: number;
  isAbandoned: boolean;
}

/** What a pod has to wait for even in an idle cluster. */
export interface IdleWaits {
  /** The longest wait for the kubelet's timers and the container runtime. */
  readonly kubeletUs: number;
  /** The time between two calls of a controller, at its rate limit. */
  readonly perCallUs: number;
  /** How many nodes share the pods. */
  readonly nodes: number;
}

/** Counts from `begin` on. */
export class PodRecord {
  private readonly env: WorkloadEnv;
  private readonly idleWaits: IdleWaits;
  /** By source. An entry is removed when all of its pods have started. */
  private readonly unfinished = new Map<string, PodRequests>();
  private beganUs = Number.POSITIVE_INFINITY;

  constructor(env: WorkloadEnv, idleWaits: IdleWaits) {
    this.env = env;
    this.idleWaits = idleWaits;
    env.whenWarm?.(() => this.begin());
  }

  begin(): void {
    this.beganUs = this.env.simulator.nowUs;
  }

  /**
   * Announces a source that is going to request `total` pods.
   *
   * @param batchSize how many pods, of all sources, the user has asked for at once
   */
  expect(source: string, { total, batchSize = total }: { readonly total: number; readonly batchSize?: number }): void {
    this.unfinished.set(source, { requestedUs: [], total, batchSize, startedCount: 0, isAbandoned: false });
  }

  /** Notes that an expected source has requested `count` pods so far. */
  requested(source: string, count: number): void {
    const times = this.unfinished.get(source)?.requestedUs;
    while (times !== undefined && times.length < count) times.push(this.env.simulator.nowUs);
  }

  abandoned(source: string): void {
    const requests = this.unfinished.get(source);
    if (requests !== undefined) requests.isAbandoned = true;
  }

  /** Records a pod whose status has just become Running. */
  started(source: string, createdUs: number): void {
    const { simulator, openRequests, observe } = this.env;
    const requests = this.unfinished.get(source);
    if (requests !== undefined && ++requests.startedCount === requests.total) this.unfinished.delete(source);
    if (simulator.nowUs < this.beganUs) return;
    openRequests.ended(openRequests.sent(POD_START, createdUs), true);
    observe('pod_start', 's', (simulator.nowUs - createdUs) / 1e6);
  }

  /**
   * Registers the pods that have not started as open requests, among which the run finds the overdue ones. It leaves out those that
   * not even an otherwise idle cluster would have started by now.
   *
   * @param existing the pods that exist when the run ends
   * @param fastestWriteUs the latency of the run's fastest API write, which shows how far away etcd is
   */
  registerUnstarted(existing: Iterable<KeyValue>, fastestWriteUs = 0): void {
    const { simulator, openRequests } = this.env;
    const { kubeletUs, perCallUs, nodes } = this.idleWaits;
    const beforeTimersUs = simulator.nowUs - kubeletUs;
    const pending = Map.groupBy([...existing].filter(isPending), (pod) => stateOf<PodState>(pod).owner ?? pod.key);
    for (const [source, { requestedUs, batchSize, startedCount, isAbandoned }] of this.unfinished) {
      const queueUs = (batchSize - 1) * CALLS_PER_POD * perCallUs;
      const othersOnNode = Math.ceil(batchSize / Math.max(nodes, 1)) - 1;
      const requestCount = REQUESTS.untilStart + othersOnNode * REQUESTS.atKubelet;
      const latestUs = beforeTimersUs - requestCount * FOLLOWER_FACTOR * fastestWriteUs;
      for (const [i, sinceUs] of requestedUs.slice(startedCount).entries()) {
        const pod = pending.get(source)?.[i];
        const createdUs = pod === undefined ? Number.POSITIVE_INFINITY : stateOf<PodState>(pod).createdUs;
        if (isAbandoned) {
          if (sinceUs >= this.beganUs && sinceUs < beforeTimersUs) openRequests.sent(ABANDONED_POD_START, sinceUs);
        } else if (sinceUs + queueUs < latestUs) openRequests.sent(POD_START, sinceUs);
        // The rate limit can explain the wait until a pod's creation, but not the wait after it.
        else if (createdUs < latestUs) openRequests.sent(POD_START, createdUs);
      }
    }
  }
}

function isPending(pod: KeyValue): boolean {
  const { phase, isDeleting } = stateOf<PodState>(pod);
  return (phase === 'pending' || phase === 'starting') && !isDeleting;
}
