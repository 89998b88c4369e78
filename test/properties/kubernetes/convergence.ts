/*
 * The law of convergence: once its faults have ended, a cluster finishes all of its work. Each function yields what is still to be
 * done, as `kind: detail`. While users create and delete pods there is always some work, but no single item may stay.
 */

import { difference, group } from 'd3-array';
import type { KeyValue } from '../../../src/model/api/index.ts';
import type { KubernetesView, ObjectCopies } from '../../../src/model/workload/kubernetes-view.ts';
import type { InspectedRun } from '../../../src/run/run.ts';
import { hasFields, list, newestStore, objectOf, type StoredObject } from './stored.ts';

const RESOURCES = [
  'deployments',
  'replicasets',
  'pods',
  'jobs',
  'services/specs',
  'services/endpoints',
  'endpointslices',
  'minions',
];

const isReady = (pod: StoredObject): boolean => pod.phase === 'running' && !pod.isNotReady && !pod.isDeleting;

/** Every API server serves, and exactly one controller manager and one scheduler work. */
export function* controlPlaneProblems({ hasUsers, apiservers, leaders }: KubernetesView): Iterable<string> {
  if (!hasUsers) yield 'start-up: not finished';
  for (const [i, { isServing }] of apiservers.entries()) if (!isServing) yield `API server down: ${i + 1}`;
  const names = leaders.map(({ name }) => name).sort();
  if (names.join() !== 'kube-controller-manager,kube-scheduler') yield `leaders: ${names}`;
}

export function* unfinishedWork(run: InspectedRun): Iterable<string> {
  const store = newestStore(run)!;
  yield* unsettledObjects((resource) => list(store, resource).map(objectOf));
  yield* staleCopies(run.kubernetesView!(), (resource) => list(store, resource));
  for (const { kind, sinceUs } of run.openRequests()) yield `open call: ${kind.name}, sent at ${sinceUs} µs`;
}

/** The keys of the pods that have yet to start. */
export function waitingPods(run: InspectedRun): readonly string[] {
  const pods = list(newestStore(run)!, 'pods').map(objectOf);
  return pods.filter(({ phase }) => phase === 'pending' || phase === 'starting').map(({ key }) => key);
}

function* unsettledObjects(stored: (resource: string) => readonly StoredObject[]): Iterable<string> {
  const all = RESOURCES.flatMap(stored);
  const keys = new Set(all.map(({ key }) => key));
  const byOwner = group(all, ({ owner }) => owner);
  const ownedBy = (key: string) => byOwner.get(key) ?? [];
  const podsOf = (deployment: string) =>
    ownedBy(deployment).flatMap((set) => ownedBy(set.key).map((pod) => ({ ...pod, template: set.template! })));

  for (const { key, replicas, template, status } of stored('deployments')) {
    const pods = podsOf(key);
    const hasItsPods = pods.length === replicas && pods.every((pod) => isReady(pod) && pod.template === template);
    if (!hasItsPods || status!.ready !== replicas || status!.replicas !== replicas) yield `Deployment: ${key}`;
  }
  for (const pod of stored('pods'))
    if (pod.isDeleting || (pod.phase !== 'succeeded' && !isReady(pod))) yield `pod: ${pod.key}`;
  for (const { key, isComplete } of stored('jobs')) if (!isComplete) yield `job: ${key}`;
  for (const { key, owner } of all) if (owner !== undefined && !keys.has(owner)) yield `orphan: ${key}`;
  for (const { key, isUnknown, isTainted } of stored('minions')) if (isUnknown || isTainted) yield `node: ${key}`;
  for (const { key } of stored('services/specs')) {
    const ready = podsOf(key.replace('services/specs', 'deployments'))
      .filter(isReady)
      .map((pod) => pod.key);
    // Each pod is listed twice: in the Endpoints object, and in an EndpointSlice.
    const listed = ownedBy(key).flatMap(({ pods }) => pods!);
    if (listed.sort().join() !== [...ready, ...ready].sort().join()) yield `endpoints: ${key}`;
  }
}

/** The versions of objects in which an informer or a watch cache differs from etcd. */
function* staleCopies(
  { apiservers, leaders }: KubernetesView,
  stored: (resource: string) => readonly KeyValue[],
): Iterable<string> {
  const versions = (kvs: Iterable<KeyValue>) =>
    [...kvs].filter(hasFields).map(({ key, modRevision }) => `${key}@${modRevision}`);
  function* compare(label: string, copies: ObjectCopies, resource: string) {
    const [copied, actual] = [versions(copies.all()), versions(stored(resource))];
    for (const version of [...difference(copied, actual), ...difference(actual, copied)]) yield `${label}, ${version}`;
  }
  for (const { name, informers } of leaders)
    for (const [resource, informer] of informers) yield* compare(`informer: ${name}`, informer, resource);
  for (const [i, { watchCache }] of apiservers.entries())
    for (const resource of [...RESOURCES, 'leases', 'example.com/widgets'])
      yield* compare(`watch cache: ${i + 1}`, watchCache(resource), resource);
}
