/** The events that a workload publishes about its progress. */
export type WorkloadEvent = MilestoneEvent | ComponentEvent;

export type ApiVerb = 'get' | 'list' | 'create' | 'update' | 'delete';

/**
 * Who calls the Kubernetes API. The first three are the scenario's users. A `heartbeat` is a kubelet's call about its node; a
 * `standby` is a controller manager or scheduler that waits for the lease.
 */
export type ApiCaller =
  'probe' | 'user' | 'operator' | 'heartbeat' | 'kubelet' | 'controller' | 'lease-holder' | 'standby';

/** Why a call of the Kubernetes API has failed. docs/internals/kubernetes.md explains each. */
export type ApiFailure =
  'timeout' | 'etcd-timeout' | 'no-space' | 'etcd-error' | 'cache-not-ready' | 'throttled' | 'unreachable';

/** A call of the Kubernetes API, as its caller sees it. One that was sent and has not ended is in flight. */
export type ApiCallEvent =
  | {
      readonly atUs: number;
      readonly kind: 'api-call-sent';
      /** Unique in the run. */
      readonly id: number;
      readonly caller: ApiCaller;
      /** If the caller is a `controller`: its user in an audit log, such as `job-controller` or `kube-scheduler`. */
      readonly controller?: string;
      readonly verb: ApiVerb;
      readonly resource: string;
      /** Number of the apiserver, from 0. */
      readonly apiserver: number;
    }
  | {
      readonly atUs: number;
      readonly kind: 'api-call-ended';
      readonly id: number;
      /** Undefined if the call has not failed. */
      readonly failure: ApiFailure | undefined;
    };

/** A call of the Kubernetes API has been answered, or given up. */
export interface ApiCallEnd {
  /** Number of the apiserver, from 0. */
  readonly apiserver: number;
  /** As in HTTP, such as `PUT`. */
  readonly verb: string;
  readonly resource: string;
  /** The HTTP status code. */
  readonly code: number;
  readonly tookUs: number;
}

interface MilestoneEvent {
  readonly atUs: number;
  /** The workload reached a milestone, such as `readyz` of a control plane that starts. */
  readonly kind: 'milestone-reached';
  readonly text: string;
}

/** A change in which process of the controller manager or the scheduler holds the leader election lease. */
export type ComponentEvent =
  ComponentChange<'component-began'> | ComponentChange<'component-lost-lease'> | ComponentChange<'component-stopped'>;

interface ComponentChange<Kind> {
  readonly atUs: number;
  readonly kind: Kind;
  /** Either `controller manager` or `scheduler`. */
  readonly component: string;
  /** Number of the machine that it runs on, from 0. */
  readonly machine: number;
}
