/*
 * The load from a Kubernetes cluster's users: *churn* (pods, Deployments or jobs that are created at a steady rate, and deleted
 * after their lifetime), lists of all pods, and a rollout of the *standing* Deployments, which exist for the whole run. A
 * Deployment's `template` is the version number of its pod template.
 */

import { type Process, type Simulator, sleep, spawn } from '../../../engine/index.js';
import type { WatchEvent } from '../../api/index.js';
import type { ApiClient } from '../apiserver/api-client.js';
import { CLIENT_LIST_LIMIT } from '../apiserver/timing.js';
import { Stopwatch } from '../stopwatch.js';
import type { WorkloadEnv } from '../workload.js';
import type { ApiserverPool } from './apiserver-pool.js';
import { type DeploymentState, type JobState, SIZE_BYTES, stateOf } from './object-state.js';
import { NAMESPACES, type ObjectToCreate, type RunningObjects, standingName } from './objects-at-start.js';
import { createPod, deletePod, PODS } from './pods.js';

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
  /** @returns whether there is anything to delete */
  create(client: ApiClient, name: string): Process<boolean>;
  delete(client: ApiClient, name: string): Process<unknown>;
  /** The objects that one pod, Deployment or job consists of once its controllers have finished their work. */
  settled(objects: RunningObjects, name: string): Iterable<ObjectToCreate>;
}

export class Users {
  private readonly simulator: Simulator;
  private readonly options: ChurnOptions;
  private readonly churns: readonly Churn[];
  /** The objects from `createdEarlier`, each with its remaining lifetime at `start`. */
  private readonly earlier: { readonly churn: Churn; readonly name: string; readonly leftUs: number }[] = [];
  private created = 0;

  constructor(simulator: Simulator, options: ChurnOptions) {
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

  start(client: ApiClient): void {
    const { simulator } = this;
    for (const churn of this.churns) atRate(simulator, churn.perSec, () => spawn(this.createThenDelete(client, churn)));
    for (const { churn, name, leftUs } of this.earlier.splice(0)) {
      simulator.schedule(leftUs, () => spawn(churn.delete(client, name)), undefined);
    }
    const { podListsPerSec } = this.options;
    if (podListsPerSec === undefined) return;
    // `kubectl get pods --all-namespaces`, or an agent that does the same.
    atRate(simulator, podListsPerSec, () => spawn(client.call((call) => call.list('pods', CLIENT_LIST_LIMIT))));
  }

  private *createThenDelete(client: ApiClient, churn: Churn): Process {
    const name = this.newName(churn.kind);
    if (!(yield* churn.create(client, name))) return;
    yield* sleep(this.simulator, churn.lifetimeUs);
    yield* churn.delete(client, name);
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
    perSec,
    lifetimeUs: podLifetimeUs,
    *create(client, name) {
      return (yield* createPod(client, name, { owner: undefined })).kind === 'ok';
    },
    delete: (client, name) => deletePod(client, PODS + name),
    settled: (objects, name) => [objects.pod(name)],
  };
}

/** A Service is created before its Deployment, and deleted after it. */
function deploymentChurn(podsPerSec: number, { replicas, services, podLifetimeUs }: ChurnOptions): Churn {
  const status = { observed: 0, replicas: 0, updated: 0, ready: 0 };
  const state: DeploymentState = { template: 1, replicas, revision: 0, status };
  const sizeBytes = SIZE_BYTES.deployment(state);
  return {
    kind: 'web',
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

/** Calls `run` now, and from then on at a fixed rate. It gets the number of earlier calls. */
export function atRate(simulator: Simulator, perSec: number, run: (count: number) => void): void {
  const startUs = simulator.nowUs;
  const next = (count: number): void => {
    run(count);
    // From the start, so that rounding errors do not add up.
    simulator.scheduleAt(startUs + Math.round(((count + 1) * 1e6) / perSec), next, count + 1);
  };
  next(0);
}

/** Deployments begin with template 1. */
const NEW_TEMPLATE = 2;

/** Gives all permanent Deployments a new template at once, and reports how long it takes until only new pods run. */
export function rollOut(
  env: WorkloadEnv,
  client: ApiClient,
  { deployments, pool }: { readonly deployments: number; readonly pool: ApiserverPool },
): void {
  const rollout = new Stopwatch(env, 'rollout').runWhile(deployments > 0);
  const left = new Set(Array.from({ length: deployments }, (_, i) => `/registry/deployments/${standingName(i)}`));
  const endTransient = env.beginTransient?.();
  env.atEnd(() => env.report('rollout_left', 'count', left.size));
  const changed = ({ type, kv }: WatchEvent): void => {
    if (type === 'delete' || !left.has(kv.key)) return;
    const { template, replicas, status } = stateOf<DeploymentState>(kv);
    const isDone =
      template === NEW_TEMPLATE &&
      status.observed === template &&
      status.updated === replicas &&
      status.replicas === replicas &&
      status.ready === replicas;
    if (!isDone) return;
    left.delete(kv.key);
    if (left.size > 0) return;
    endTransient?.();
    rollout.stop();
    env.note('every Deployment runs its new version');
  };
  pool.forEvery((apiserver) => apiserver.listen('deployments', changed));
  const update = (number: number): Process<unknown> =>
    client.callWithRetries((call) =>
      call.update<DeploymentState>('deployments', standingName(number), {
        // A call that has timed out may have been committed, and applying the same manifest again changes nothing.
        change: (state) => (state.template === NEW_TEMPLATE ? undefined : { ...state, template: NEW_TEMPLATE }),
        sizeOf: SIZE_BYTES.deployment,
      }),
    );
  env.note(`${deployments} ${deployments === 1 ? 'Deployment gets' : 'Deployments get'} a new version`);
  for (let i = 0; i < deployments; i++) spawn(update(i));
}
