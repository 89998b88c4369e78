/*
 * Measures how long pods take to start, and finds the pods that never do.
 *
 * A pod is *requested* when a user creates it, its job or its Deployment, or when a rollout enlarges its ReplicaSet. Controllers that
 * have fallen behind may never create such a pod, so requests are recorded under their *source*: the key of the job or ReplicaSet
 * that will own the pods, or of the pod itself if it has no owner. A request is *abandoned* once the user has deleted the object again,
 * or has failed to create it.
 */

import type { RequestKind } from '../open-requests.js';
import type { WorkloadEnv } from '../workload.js';

const POD_START: RequestKind = {
  name: 'pod start',
  counter: undefined,
  isPod: true,
  latencies: ['pod_start'],
  errors: [],
};
const ABANDONED_POD_START: RequestKind = { ...POD_START, isAbandoned: true };

interface PodRequests {
  /** When each pod was requested, the oldest first. */
  readonly requestedUs: number[];
  /** How many pods the source will have requested in the end. */
  readonly total: number;
  startedCount: number;
  isAbandoned: boolean;
}

/** What a pod has to wait for even in an idle cluster. */
export interface IdleWaits {
  /** The longest wait for the kubelet's timers and the container runtime. */
  readonly kubeletUs: number;
  /** The time between two pods of one ReplicaSet, at the controller's rate limit. */
  readonly perPodUs: number;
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

  /** Announces a source that is going to request this many pods. */
  expect(source: string, total: number): void {
    this.unfinished.set(source, { requestedUs: [], total, startedCount: 0, isAbandoned: false });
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

  /** Registers the pods that have not started as open requests, among which the run finds the overdue ones. */
  report(): void {
    const { simulator, openRequests } = this.env;
    const { kubeletUs, perPodUs } = this.idleWaits;
    for (const { requestedUs, startedCount, isAbandoned } of this.unfinished.values()) {
      // A pod does not count if not even an idle cluster, which creates a source's pods one after another, would have started it.
      let creationUs = Number.NEGATIVE_INFINITY;
      for (const [i, sinceUs] of requestedUs.entries()) {
        creationUs = isAbandoned ? sinceUs : Math.max(sinceUs, creationUs + perPodUs);
        if (i >= startedCount && sinceUs >= this.beganUs && simulator.nowUs > creationUs + kubeletUs)
          openRequests.sent(isAbandoned ? ABANDONED_POD_START : POD_START, sinceUs);
      }
    }
  }
}
