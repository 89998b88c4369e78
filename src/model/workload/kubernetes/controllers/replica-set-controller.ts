import { all, type Process } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import { retryQueue } from '../../apiserver/work-queue.ts';
import { EventRecorder } from '../event-recorder.ts';
import {
  isReady,
  type PodState,
  REPLICA_SETS,
  type ReplicaSetState,
  type ReplicaSetStatus,
  SIZE_BYTES,
  stateOf,
} from '../object-state.ts';
import { createPod, deletePod } from '../pods.ts';
import { WORKERS } from '../timing.ts';
import type { Informer } from './informer.ts';

interface ReplicaSetControllerParts {
  readonly client: ApiClient;
  readonly replicaSets: Informer;
  readonly pods: Informer;
  /** Gives a number that no pod's name has had. */
  readonly nextPodNumber: () => number;
}

/** Keeps as many pods as each ReplicaSet wants. Source: pkg/controller/replicaset, Kubernetes 1.20. */
export class ReplicaSetController {
  private readonly client: ApiClient;
  private readonly replicaSets: Informer;
  private readonly pods: Informer;
  private readonly events: EventRecorder;
  /** Expectations, by ReplicaSet: pods whose creation or deletion the informer has not shown yet. Source: controller_utils.go. */
  private readonly expected = new Map<string, Set<string>>();
  private readonly nextPodNumber: () => number;

  constructor({ client, replicaSets, pods, nextPodNumber }: ReplicaSetControllerParts) {
    this.nextPodNumber = nextPodNumber;
    this.client = client;
    this.replicaSets = replicaSets;
    this.pods = pods;
    this.events = new EventRecorder(client);
    const { simulator } = client;
    const queue = retryQueue(simulator, { workers: WORKERS.replicaSets }, (key) => this.synchronise(key));
    replicaSets.onChange(({ key }, change) => {
      if (change === 'deleted') this.expected.delete(key);
      queue.add(key);
    });
    pods.onChange((pod, change) => {
      const { owner, isDeleting } = stateOf<PodState>(pod);
      if (owner === undefined || !owner.startsWith(REPLICA_SETS)) return;
      if (change !== 'updated' || isDeleting) this.expected.get(owner)?.delete(pod.key);
      queue.add(owner);
    });
    queue.start();
  }

  /** Creates or deletes pods, and updates the ReplicaSet's status. @returns false if the ReplicaSet has to be requeued */
  private *synchronise(key: string): Process<boolean> {
    const seen = this.replicaSets.get(key);
    if (seen === undefined) return true;
    const { replicas, generation, status } = stateOf<ReplicaSetState>(seen);
    const pods = this.pods.ownedBy(key).filter((pod) => !stateOf<PodState>(pod).isDeleting);
    const expectationsMet = (this.expected.get(key)?.size ?? 0) === 0;
    const missing = replicas - pods.length;
    let succeeded = true;
    if (expectationsMet && missing > 0) succeeded = yield* this.createPods(key, missing);
    if (expectationsMet && missing < 0) succeeded = yield* this.deletePods(key, leastUsefulLast(pods).slice(missing));
    // The status counts the pods from before these changes.
    const ready = pods.filter(isReady).length;
    const newStatus: ReplicaSetStatus = { observed: generation, replicas: pods.length, ready };
    if (isSame(status, newStatus)) return succeeded;
    return (yield* this.writeStatus(seen, newStatus)) && succeeded;
  }

  /** Creates one pod, then two at once, then four, and so on, until one fails. Source: slowStartBatch. */
  private *createPods(owner: string, count: number): Process<boolean> {
    const expected = this.expectationsOf(owner);
    for (let left = count, batch = 1; left > 0; batch *= 2) {
      const size = Math.min(batch, left);
      const results = yield* all(Array.from({ length: size }, () => this.createOne(owner, expected)));
      if (results.includes(false)) return false;
      left -= size;
    }
    return true;
  }

  private *createOne(owner: string, expected: Set<string>): Process<boolean> {
    const name = `${owner.slice(REPLICA_SETS.length)}-${String(this.nextPodNumber()).padStart(5, '0')}`;
    const key = `/registry/pods/${name}`;
    expected.add(key);
    const result = yield* createPod(this.client, name, { owner });
    if (result.kind === 'ok') this.events.record(owner, 'successfulCreate');
    else expected.delete(key);
    return result.kind === 'ok';
  }

  private *deletePods(owner: string, pods: readonly KeyValue[]): Process<boolean> {
    const expected = this.expectationsOf(owner);
    return !(yield* all(pods.map(({ key }) => this.deleteOne(owner, key, expected)))).includes(false);
  }

  private *deleteOne(owner: string, pod: string, expected: Set<string>): Process<boolean> {
    expected.add(pod);
    const result = yield* deletePod(this.client, pod);
    if (result.kind === 'ok') this.events.record(owner, 'successfulDelete');
    else expected.delete(pod);
    return result.kind === 'ok' || result.kind === 'not-found';
  }

  private expectationsOf(owner: string): Set<string> {
    const expected = this.expected.get(owner) ?? new Set();
    this.expected.set(owner, expected);
    return expected;
  }

  /** If somebody else has changed the object, it is read and written once more. Source: updateReplicaSetStatus. */
  private *writeStatus(seen: KeyValue, status: ReplicaSetStatus): Process<boolean> {
    const name = seen.key.slice(REPLICA_SETS.length);
    const write = (modRevision: number) =>
      this.client.call((call) =>
        call.update<ReplicaSetState>('replicasets', name, {
          seen: modRevision,
          change: (state) => (isSame(state.status, status) ? undefined : { ...state, status }),
          sizeOf: SIZE_BYTES.replicaSet,
        }),
      );
    const first = yield* write(seen.modRevision);
    if (first.kind === 'ok') return true;
    const newer = yield* this.client.call((call) => call.get('replicasets', name));
    if (newer.kind !== 'ok') return newer.kind === 'not-found';
    return (yield* write(newer.object.modRevision)).kind === 'ok';
  }
}

/**
 * A ReplicaSet that shrinks first deletes its pods without a node, then those that do not run, and then those that are not ready.
 * Source: pkg/controller/controller_utils.go (ActivePodsWithRanks).
 */
function leastUsefulLast(pods: readonly KeyValue[]): readonly KeyValue[] {
  const usefulness = (pod: KeyValue): number => {
    const { node, phase } = stateOf<PodState>(pod);
    return Number(node !== undefined) + Number(phase === 'running') + Number(isReady(pod));
  };
  return pods.toSorted((a, b) => usefulness(b) - usefulness(a));
}

function isSame(a: ReplicaSetStatus, b: ReplicaSetStatus): boolean {
  return a.observed === b.observed && a.replicas === b.replicas && a.ready === b.ready;
}
