/*
 * What kube-controller-manager does once it holds the leader election lease. Its initialization replays *chains*: named
 * sequences of requests that were recorded from the real program. `machine` is its OS process, and `release` its Kubernetes
 * version.
 */

import { all, type Process, sleep, spawn } from '../../../../engine/index.ts';
import type { Apiserver } from '../../apiserver/apiserver.ts';
import { awaitHealthy, UNHEALTHY_APISERVER } from '../../apiserver/await-healthy.ts';
import { RecordedProgram } from '../../apiserver/recorded-program.ts';
import { CLIENT_LIST_LIMIT, TIMERS_US } from '../../apiserver/timing.ts';
import { CONTROLLER_LIMIT, RateLimitClock } from '../../rate-limit.ts';
import type { Signal } from '../../signal.ts';
import { CONTROLLERS_START_US } from '../timing.ts';
import type { ComponentProcess } from './component.ts';
import { DeploymentController } from './deployment-controller.ts';
import { EndpointsController } from './endpoints-controller.ts';
import { collectUnscheduledPods, GarbageCollector } from './garbage-collector.ts';
import { JobController } from './job-controller.ts';
import { ReplicaSetController } from './replica-set-controller.ts';

/** The resources whose caches have to be full before a Deployment gets its pods. */
const NEEDED_FIRST = ['deployments', 'replicasets', 'pods'];

/**
 * Initializes a new leader: it waits for a healthy API server, reads its controllers' service accounts one after another, and
 * fills its caches. That takes long if etcd is far away or a member hangs.
 *
 * Model: in Kubernetes 1.20, a controller manager that takes over as leader always needs 3 s to start its controllers.
 *
 * @param isSuccessor whether it takes over from an earlier leader; the first leader only waits for a fixed time
 */
export function* buildControllers(process: ComponentProcess, isSuccessor: boolean): Process {
  const { machine, exit } = process;
  if (isSuccessor && !(yield* awaitHealthy(process.apiserver))) return exit(UNHEALTHY_APISERVER);

  const apiserver = process.apiserver();
  const steps = apiserver.release.recording.programs['controller-manager'];
  if (!isSuccessor || !('informers' in steps.chains)) return yield* sleep(machine.simulator, CONTROLLERS_START_US);
  const conditions = { elected: true, published: true };
  const limit = new RateLimitClock(CONTROLLER_LIMIT);
  const program = new RecordedProgram({ steps, apiserver, machine, conditions, limit, exit });
  yield* program.run('controllers');
  spawn(program.run('informers'));
  yield* all(NEEDED_FIRST.map((resource) => program.milestone(resource).wait()));
}

/** What all controller managers of a cluster share. */
export interface ClusterWide {
  /** Fires when the cluster's initial objects exist. They are written in any order, so until then some look like orphans. */
  readonly populated: Signal;
  /** Stands for the random suffix of a pod's name, so a new leader never reuses the names of its predecessor. */
  readonly nextPodNumber: () => number;
}

/** Starts the controllers of a controller manager that has just become the leader. Each has a client of its own. */
export function* startControllers(process: ComponentProcess, { populated, nextPodNumber }: ClusterWide): Process {
  const { newClient, newInformer } = process;
  const apiserver = process.apiserver();
  const deployments = newInformer('deployments');
  const replicaSets = newInformer('replicasets');
  const pods = newInformer('pods');
  const jobs = newInformer('jobs');
  const services = newInformer('services/specs');
  const endpoints = newInformer('services/endpoints');
  const slices = newInformer('endpointslices');
  for (const { synced } of [deployments, replicaSets, pods, jobs, services, endpoints, slices]) yield* synced.wait();
  // Each controller subscribes to its informers in its constructor, and needs no reference.
  new DeploymentController({ client: newClient('deployment-controller'), deployments, replicaSets });
  new ReplicaSetController({ client: newClient('replicaset-controller'), replicaSets, pods, nextPodNumber });
  new JobController({
    client: newClient('job-controller'),
    jobs,
    pods,
    tracksPods: apiserver.release.tracksPodsOfJobs,
  });
  const clients = { endpoints: newClient('endpoint-controller'), slices: newClient('endpointslice-controller') };
  new EndpointsController({ clients, services, replicaSets, pods }, endpoints, slices);
  populated.whenFired(() => {
    const client = newClient('generic-garbage-collector', apiserver.release.garbageCollectorRateFactor);
    new GarbageCollector(client, [deployments, replicaSets, jobs, services, slices, pods]);
  });
  spawn(collectUnscheduledPods(newClient('pod-garbage-collector'), pods, process.machine));
  if (apiserver.release.pollsCronJobs) spawn(listCronJobs(process));
  if (apiserver.release.collectsEvents) spawn(watchEvents(apiserver));
}

/** The cron job controller lists its objects instead of watching them. Source: pkg/controller/cronjob, Kubernetes 1.20. */
function* listCronJobs({ machine, apiserver }: ComponentProcess): Process {
  const think = machine.worker('controllerServer', 'cron-jobs');
  for (;;) {
    for (const resource of ['jobs', 'cronjobs']) {
      yield* think();
      if (apiserver().accepts) yield* apiserver().list(resource, CLIENT_LIST_LIMIT);
    }
    yield* sleep(machine.simulator, TIMERS_US.cronJobs);
  }
}

/** The garbage collector watches events too. The apiserver has no cache of them, so its watch reaches etcd. */
function* watchEvents(apiserver: Apiserver): Process {
  if (apiserver.isWatching('events.v1')) return;
  apiserver.watch('events.v1', yield* apiserver.list('events.v1', CLIENT_LIST_LIMIT));
}
