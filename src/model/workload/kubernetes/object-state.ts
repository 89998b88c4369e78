/*
 * Kubernetes objects as values in etcd. A value has no real content: only a size, and a *state* with the few fields that the
 * simulated controllers read. A `template` is the version number of a Deployment's pod template. A *prefilled* pod is filler in
 * the initial database, and has no stored state until it is first written.
 */

import type { KeyValue } from '../../api/index.ts';
import type { ApiObject } from '../apiserver/api-call.ts';

/** The prefixes of the keys under which etcd stores Deployments and ReplicaSets. */
export const DEPLOYMENTS = '/registry/deployments/';
export const REPLICA_SETS = '/registry/replicasets/';

/** The state stored in a value. A prefilled pod gets a default; for other objects without a state, the result is undefined. */
export function stateOf<State>(kv: KeyValue): State {
  const { state } = kv.value as Partial<ApiObject<State>>;
  return (state === undefined && kv.key.startsWith('/registry/pods/') ? LONG_RUNNING : state) as State;
}

export interface PodState {
  /** Key of the ReplicaSet or job that created the pod; undefined if a user did. */
  readonly owner: string | undefined;
  /** Number of the node that the pod is bound to. */
  readonly node?: number;
  readonly phase: 'pending' | 'starting' | 'running' | 'succeeded';
  /** Whether deletion was requested. The object stays until the kubelet has stopped the containers (`isStopped`). */
  readonly isDeleting?: boolean;
  /** Whether the kubelet's status has acknowledged the deletion. */
  readonly isTerminating?: boolean;
  readonly isStopped?: boolean;
  /** The controller manager has marked its node NotReady. It gets no traffic from Services until its kubelet reports again. */
  readonly isNotReady?: boolean;
  /** Size of a pod that was prefilled and has been written since. */
  readonly prefilledBytes?: number;
  readonly createdUs: number;
  /** The containers end by themselves after this time; undefined: never. */
  readonly runsForUs?: number;
}

/** The `node` of a prefilled pod. */
export const PREFILLED = -1;

/** A pod that exists from the start. Model: a prefilled pod does not belong to a Deployment, and is updated only if its node is lost. */
const LONG_RUNNING: PodState = { owner: undefined, node: PREFILLED, phase: 'running', createdUs: 0 };

/** False for an object that has only a size: filler in the initial database, or one of the control plane's own objects. */
export function hasState(kv: KeyValue): boolean {
  return (kv.value as Partial<ApiObject<unknown>>).state !== undefined;
}

/** The key of an object's owner, if it has one. */
export function ownerOf(kv: KeyValue): string | undefined {
  return stateOf<{ readonly owner?: string }>(kv).owner;
}

export function isReady(pod: KeyValue): boolean {
  const { phase, isNotReady, isStopped } = stateOf<PodState>(pod);
  return phase === 'running' && !isNotReady && !isStopped;
}

export function hasStarted({ phase }: PodState): boolean {
  return phase === 'running' || phase === 'succeeded';
}

export interface ReplicaSetState {
  /** Key of the Deployment. */
  readonly owner: string;
  /** Which version of the Deployment's pod template it stands for. */
  readonly template: number;
  readonly replicas: number;
  /** Rises with every change of `replicas`. */
  readonly generation: number;
  readonly status: ReplicaSetStatus;
}

/** The name of a Deployment's ReplicaSet. A template's hash has ten characters. */
export function replicaSetName(deployment: string, template: number): string {
  return `${deployment}-${String(template).padStart(10, '0')}`;
}

export interface ReplicaSetStatus {
  /** The generation that the controller has acted on; 0 = none yet. */
  readonly observed: number;
  readonly replicas: number;
  readonly ready: number;
}

export interface DeploymentState {
  readonly owner?: undefined;
  readonly template: number;
  readonly replicas: number;
  /** The template that the annotation `revision` names; 0 = none yet. */
  readonly revision: number;
  readonly status: DeploymentStatus;
}

export interface DeploymentStatus {
  /** The template that the controller has acted on; 0 = none yet. */
  readonly observed: number;
  readonly replicas: number;
  readonly updated: number;
  readonly ready: number;
}

export interface JobState {
  readonly owner?: undefined;
  readonly active: number;
  /** Whether its pod is ready. Only newer releases record that. */
  readonly isReady?: boolean;
  readonly isComplete: boolean;
  /** How long its pod works. */
  readonly runsForUs: number;
}

/** The pods behind a Service, by key, sorted. Endpoints have all of them, an endpoint slice up to 100. */
export interface EndpointsState {
  /** Key of the Service. */
  readonly owner: string;
  readonly pods: readonly string[];
}

/**
 * The size of each kind of object in etcd: a base size, plus the bytes that each field adds once it is set.
 *
 * Source: a running control plane of Kubernetes 1.20 (reproduce/measured/kubernetes-requests.csv); pods with one container,
 * Deployments with the usual annotations.
 */
export const SIZE_BYTES = {
  namespace: 277,
  node: 6284,
  nodeLease: 545,
  pod: ({ node, phase, isDeleting, isStopped, prefilledBytes }: PodState) =>
    prefilledBytes ??
    2539 +
      (node === undefined ? 0 : 52) +
      (phase === 'pending' ? 0 : 875) +
      (phase === 'running' || phase === 'succeeded' ? 120 : 0) +
      (isDeleting ? 12 : 0) +
      (isStopped ? 284 : 0),
  replicaSet: ({ status }: ReplicaSetState) =>
    2784 + (status.observed > 0 ? 39 : 0) + (status.replicas > 0 ? 44 : 0) + (status.ready > 0 ? 46 : 0),
  deployment: ({ replicas, revision, status }: DeploymentState) =>
    2189 +
    (revision > 0 ? 484 : 0) +
    (status.observed > 0 ? 311 : 0) +
    (status.replicas > 0 ? 39 : 0) +
    (status.ready > 0 ? 46 : 0) -
    (status.ready === replicas && status.ready > 0 ? 22 : 0),
  job: ({ active, isComplete }: JobState) => 2300 + (active > 0 ? 30 : 0) + (isComplete ? 260 : 0),
  service: 900,
  /** Source: Kubernetes, api/core/v1 (EndpointAddress with its target) as protobuf. */
  endpoints: ({ pods }: EndpointsState) => 350 + 190 * pods.length,
  endpointSlice: ({ pods }: EndpointsState) => 420 + 230 * pods.length,
} as const;

/** Sizes of events by their reasons, bytes. */
export const EVENT_BYTES = {
  scalingReplicaSet: 648,
  successfulCreate: 661,
  successfulDelete: 661,
  completed: 620,
  scheduled: 697,
  pulled: 632,
  created: 694,
  started: 632,
  killing: 633,
} as const;

export type EventReason = keyof typeof EVENT_BYTES;
