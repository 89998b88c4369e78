/*
 * The law of conservation: nothing that was requested is lost or done twice. Every pod (a job's too) and every API call has completed,
 * has failed or is reported as outstanding. The counts here come from etcd's history and from the events of API calls, and never
 * from the code that computes the metrics.
 */

import { sum } from 'd3-array';
import type { WatchEvent } from '../../../src/model/api/index.ts';
import type { Observations } from '../../../src/model/observations.ts';
import type { InspectedRun } from '../../../src/run/run.ts';
import { hasFields, list, newestStore, objectOf, type StoredObject } from './stored.ts';

/** A user's Deployment, job or bare pod. The name in the first group is also the beginning of its pods' names. */
const USERS_OBJECT = /^\/registry\/(?:deployments|jobs|pods)\/(churn\/[a-z]+-\d+)$/;

/** A kubelet that is behind can skip the status Running of a job's pod. */
const hasStarted = ({ phase }: StoredObject): boolean => phase === 'running' || phase === 'succeeded';

/** Follows every write to etcd from 0 s on. */
export class PodHistory {
  private revision: number | undefined = undefined;
  private readonly objects = new Map<string, StoredObject>();
  private readonly requests = new Map<string, { readonly pods: number; isDeleted: boolean }>();
  private readonly startedPods = new Set<string>();
  private readonly markedNodes = new Set<string>();
  private readonly wrongWrites: string[] = [];

  /** Reads the writes since the last call. It has to be called often enough to see them before they are compacted. */
  catchUp(run: InspectedRun): void {
    const store = newestStore(run);
    if (store === undefined || store.revision <= (this.revision ?? 0)) return;
    if (this.revision === undefined) for (const kv of list(store, 'pods')) this.objects.set(kv.key, objectOf(kv));
    else {
      const from = Math.max(this.revision + 1, store.compactRevision);
      for (const event of store.events({ start: '/registry/', end: '/registry0' }, from, store.revision))
        this.apply(event);
    }
    this.revision = store.revision;
  }

  private apply({ type, kv }: WatchEvent): void {
    const { key } = kv;
    const name = USERS_OBJECT.exec(key)?.[1] ?? '';
    if (type === 'delete') {
      if (this.requests.has(name)) this.requests.get(name)!.isDeleted = true;
      this.objects.delete(key);
      return;
    }
    if (!hasFields(kv)) return;
    const [before, after] = [this.objects.get(key), objectOf(kv)];
    this.objects.set(key, after);
    if (name !== '' && kv.version === 1) this.requests.set(name, { pods: after.replicas ?? 1, isDeleted: false });
    if (after.isUnknown) this.markedNodes.add(key);
    if (after.template! > 2) this.wrongWrites.push(`rolled out twice: ${key}`);
    if (before === undefined) return;
    if (before.node !== undefined && before.node !== after.node) this.wrongWrites.push(`pod moved: ${key}`);
    if (!hasStarted(after) || hasStarted(before)) return;
    // A paused member can commit a timed-out creation after the object's deletion. That is another pod of the same name.
    const pod = `${key}@${kv.createRevision}`;
    if (this.startedPods.has(pod)) this.wrongWrites.push(`pod started twice: ${key}`);
    this.startedPods.add(pod);
  }

  /**
   * @param usersPods how many pods the users have requested, by arithmetic on their rates
   * @param inFlight how many pods can be starting at any one time in the healthy cluster
   */
  *breaches(
    metric: (name: string) => number,
    { usersPods, inFlight }: { usersPods: number; inFlight: number },
  ): Iterable<string> {
    yield* this.wrongWrites;
    const started = [...this.startedPods];
    const requests = Array.from(this.requests, ([name, request]) => ({
      ...request,
      started: Math.min(request.pods, started.filter((pod) => pod.startsWith(`/registry/pods/${name}`)).length),
    }));
    const deletedUnstarted = sum(requests, (each) => (each.isDeleted ? each.pods - each.started : 0));
    const unstarted = usersPods - sum(requests, (each) => each.started);
    const reported = metric('pods_never_started');
    if (reported < deletedUnstarted || Math.abs(reported - unstarted) > inFlight)
      yield `pods lost: ${reported} reported, but ${unstarted} did not start, of which ${deletedUnstarted} were deleted`;
    if (Math.abs(metric('pod_start_count') - started.length) > inFlight)
      yield `pod starts miscounted: ${metric('pod_start_count')} reported, ${started.length} in etcd`;
    if (metric('nodes_not_ready') !== this.markedNodes.size)
      yield `nodes miscounted: ${metric('nodes_not_ready')} reported, ${this.markedNodes.size} in etcd`;
  }
}

/** Follows every API call. */
export class CallHistory {
  private readonly openCallers = new Map<number, string>();
  private counts = { api_calls: 0, api_calls_failed: 0 };

  constructor(observations: Observations) {
    observations.subscribe('api', (event) => {
      if (event.kind === 'api-call-sent') {
        this.openCallers.set(event.id, event.caller);
        return;
      }
      this.openCallers.delete(event.id);
      this.counts.api_calls++;
      if (event.failure !== undefined) this.counts.api_calls_failed++;
    });
  }

  /** Forgets the calls that ended before 0 s. */
  begin(): void {
    this.counts = { api_calls: 0, api_calls_failed: 0 };
  }

  *breaches(metric: (name: string) => number, run: InspectedRun): Iterable<string> {
    for (const [name, count] of Object.entries(this.counts))
      if (metric(name) !== count) yield `calls miscounted: ${name} is ${metric(name)} instead of ${count}`;
    // Nobody waits for the calls of a controller manager or scheduler that has exited, so their calls are left out.
    const open = [...this.openCallers.values()].filter(
      (caller) => !['controller', 'lease-holder', 'standby'].includes(caller),
    );
    const known = run.openRequests().filter(({ kind }) => kind.type === 'api-call' && !kind.caller);
    if (open.length !== known.length) yield `calls lost: ${open.length} are open, but the run knows of ${known.length}`;
  }
}
