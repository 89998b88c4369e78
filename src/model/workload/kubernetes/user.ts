/*
 * The load from a Kubernetes cluster's users: *churn* (pods, Deployments or jobs that are created at a steady rate, and deleted
 * after their lifetime), and lists of all pods.
 */

import { type Process, type Simulator, sleep, spawn } from '../../../engine/index.ts';
import type { ApiClient } from '../apiserver/api-client.ts';
import { keyOf } from '../apiserver/resource-keys.ts';
import { CLIENT_LIST_LIMIT } from '../apiserver/timing.ts';
import { atRate, type RateTimer } from './at-rate.ts';
import { type DeploymentState, type JobState, replicaSetName, SIZE_BYTES } from './object-state.ts';
import { NAMESPACES, type ObjectToCreate, type RunningObjects } from './objects-at-start.ts';
import { createPod, deletePod, PODS } from './pods.ts';
import type { PodRecord } from './records/pod-record.ts';

interface ChurnOptions {
  readonly podsPerSec: number | undefined;
  /** Lists of all pods. */
  readonly podListsPerSec: number | undefined;
  /** Pods per Deployment; 0: pods without one. */
  readonly replicas: number;
  readonly services: boolean;
  readonly podLifetimeUs: number;
  readonly jobsPerSec: number | undefined;
  readonly jobDurationUs: number;
}

/** The churn of one kind of object: pods, Deployments or jobs. */
interface Churn {
  /** The prefix of the objects' names. */
  readonly kind: string;
  readonly perSec: number;
  readonly lifetimeUs: number;
  /** How many pods each object requests. */
  readonly podCount: number;
  /** The key under which `PodRecord` knows the pods of an object. */
  podSource(name: string): string;
  /** @returns whether there is anything to delete */
  create(client: ApiClient, name: string): Process<boolean>;
  delete(client: ApiClient, name: string): Process<unknown>;
  /** The objects that one pod, Deployment or job consists of once its controllers have finished their work. */
  settled(objects: RunningObjects, name: string): Iterable<ObjectToCreate>;
}

export class Users {
  private readonly simulator: Simulator;
  private readonly options: ChurnOptions;
  private readonly pods: PodRecord;
  private readonly churns: readonly Churn[];
  /** The objects from `createdEarlier`, each with its remaining lifetime at `start`. */
  private readonly earlier: { readonly churn: Churn; readonly name: string; readonly leftUs: number }[] = [];
  private created = 0;

  constructor(simulator: Simulator, options: ChurnOptions, pods: PodRecord) {
    this.pods = pods;
    this.simulator = simulator;
    this.options = options;
    this.churns = churnsOf(options);
  }

  /** Yields the objects that would exist if the churn had always been running. `start` schedules their deletion. */
  *createdEarlier(objects: RunningObjects): Iterable<ObjectToCreate> {
    for (const churn of this.churns) {
      const { kind, perSec, lifetimeUs } = churn;
      for (let periodsAgo = Math.floor((lifetimeUs * perSec) / 1e6); periodsAgo > 0; periodsAgo--) {
        const name = this.newName(kind);
        this.earlier.push({ churn, name, leftUs: Math.max(lifetimeUs - Math.round((periodsAgo * 1e6) / perSec), 0) });
        yield* churn.settled(objects, name);
      }
    }
  }

  /** @returns the timer of the lists, if there are any */
  start(client: ApiClient): RateTimer | undefined {
    const { simulator } = this;
    for (const churn of this.churns) atRate(simulator, churn.perSec, () => spawn(this.createThenDelete(client, churn)));
    for (const { churn, name, leftUs } of this.earlier.splice(0)) {
      simulator.schedule(leftUs, () => spawn(churn.delete(client, name)), undefined);
    }
    const { podListsPerSec } = this.options;
    if (podListsPerSec === undefined) return undefined;
    // `kubectl get pods --all-namespaces`, or an agent that does the same.
    return atRate(simulator, podListsPerSec, () => spawn(client.call((call) => call.list('pods', CLIENT_LIST_LIMIT))));
  }

  private *createThenDelete(client: ApiClient, churn: Churn): Process {
    const name = this.newName(churn.kind);
    const source = churn.podSource(name);
    this.pods.expect(source, { total: churn.podCount });
    this.pods.requested(source, churn.podCount);
    if (yield* churn.create(client, name)) {
      yield* sleep(this.simulator, churn.lifetimeUs);
      yield* churn.delete(client, name);
    }
    this.pods.abandoned(source);
  }

  private newName(kind: string): string {
    return `${NAMESPACES.churn}/${kind}-${String(++this.created).padStart(4, '0')}`;
  }
}

function churnsOf(options: ChurnOptions): readonly Churn[] {
  const { podsPerSec, replicas, jobsPerSec } = options;
  return [
    ...(podsPerSec === undefined ? [] : [(replicas === 0 ? podChurn : deploymentChurn)(podsPerSec, options)]),
    ...(jobsPerSec === undefined ? [] : [jobChurn(jobsPerSec, options)]),
  ];
}

function podChurn(perSec: number, { podLifetimeUs }: ChurnOptions): Churn {
  return {
    kind: 'pod',
    podCount: 1,
    podSource: (name) => PODS + name,
    perSec,
    lifetimeUs: podLifetimeUs,
    *create(client, name) {
      return (yield* createPod(client, name, { owner: undefined })).kind === 'ok';
    },
    delete: (client, name) => deletePod(client, PODS + name),
    settled: (objects, name) => [objects.pod(name)],
  };
}

/**
 * A Service is created before its Deployment, and deleted after it.
 *
 * Model: creating a Service takes one write. A real API server first stores the Service's cluster IP, and holds a lock meanwhile, so it
 * creates at most one Service per etcd write latency. With an RTT of 200 ms, ten Services per second for 15 s took 11 s each on
 * average, whereas no simulated call takes over 0.5 s.
 *
 * Model: a Service has no IPAddress object, which leaves out 2 of the 56 writes in the life of a Deployment with two pods. Its Endpoints
 * are deleted by their controller. In reality, the API server deletes them within the user's call, and the controller's two attempts fail.
 */
function deploymentChurn(podsPerSec: number, { replicas, services, podLifetimeUs }: ChurnOptions): Churn {
  const status = { observed: 0, replicas: 0, updated: 0, ready: 0 };
  const state: DeploymentState = { template: 1, replicas, revision: 0, status };
  const sizeBytes = SIZE_BYTES.deployment(state);
  return {
    kind: 'web',
    podCount: replicas,
    podSource: (name) => keyOf('replicasets', replicaSetName(name, state.template)),
    perSec: podsPerSec / replicas,
    lifetimeUs: podLifetimeUs,
    *create(client, name) {
      const service = { name, state: {}, sizeBytes: SIZE_BYTES.service };
      if (services) yield* client.callWithRetries((call) => call.create('services/specs', service));
      yield* client.callWithRetries((call) => call.create('deployments', { name, state, sizeBytes }));
      return true;
    },
    *delete(client, name) {
      yield* client.callWithRetries((call) => call.delete('deployments', name));
      if (services) yield* client.callWithRetries((call) => call.delete('services/specs', name));
    },
    settled: (objects, name) => objects.deployment(name),
  };
}

/** A job is deleted after its duration plus one pod lifetime. */
function jobChurn(perSec: number, { jobDurationUs, podLifetimeUs }: ChurnOptions): Churn {
  const state: JobState = { active: 0, isComplete: false, runsForUs: jobDurationUs };
  return {
    kind: 'job',
    podCount: 1,
    podSource: (name) => keyOf('jobs', name),
    perSec,
    lifetimeUs: jobDurationUs + podLifetimeUs,
    *create(client, name) {
      yield* client.callWithRetries((call) => call.create('jobs', { name, state, sizeBytes: SIZE_BYTES.job(state) }));
      return true;
    },
    delete: (client, name) => client.callWithRetries((call) => call.delete('jobs', name)),
    settled: (objects, name) => objects.completedJob(name, jobDurationUs),
  };
}
