/*
 * The Kubernetes releases that can be simulated, each as a table of behaviours. A *recording* (recorded/*.json) holds the
 * requests of a real control plane's start-up, as named sequences of steps called *chains*. Releases after 1.34 extend its
 * recording.
 */

import { REPAIR_FAILURE } from './error-handling.ts';
import added136 from './recorded/added-1.36.json' with { type: 'json' };
import added137 from './recorded/added-1.37.json' with { type: 'json' };
import added138 from './recorded/added-1.38.json' with { type: 'json' };
import recorded120 from './recorded/kubernetes-1.20.json' with { type: 'json' };
import recorded134 from './recorded/kubernetes-1.34.json' with { type: 'json' };
import { type Additions, extendRecording, type RecordedStart } from './recording.ts';
import { CPU, CPU_1_34 } from './timing.ts';

/**
 * What differs from one release of Kubernetes to another, as far as etcd notices. docs/reference/versions.md has a table.
 *
 * Source: each field names the file in kubernetes/kubernetes that changed it.
 *
 * Model: the pod lifecycle on a node was measured with Kubernetes 1.20 and 1.34. Later releases are simulated like 1.34.
 */
export interface Release {
  readonly name: string;
  /** The release of clientv3 that the apiserver is built with. Source: go.mod. */
  readonly client: { readonly version: string; readonly patch?: number };
  /** What the programs do when they start, and the apiserver's etcd clients. */
  readonly recording: RecordedStart;
  /** The CPU time of each kind of work. */
  readonly cpu: typeof CPU;
  /** The post-start hooks that end the process if they take too long, each with its chain in the recording. */
  readonly hookDeadlines: readonly { readonly chain: string; readonly limitUs: number; readonly failure: string }[];
  /**
   * Whether the apiserver polls the members for the size of their database.
   * Source: storagebackend/factory/etcd3.go (startDBSizeMonitorPerEndpoint).
   */
  readonly pollsDatabaseSize: boolean;
  /**
   * The etcd clients of the health checks, which are opened beside the storage clients. Source: storagebackend/factory/etcd3.go
   * (newETCD3Check).
   */
  readonly healthClients: readonly string[];
  /** Whether the health checks also cover the clusters in --etcd-servers-overrides. Source: kubernetes/kubernetes#129438. */
  readonly checksEveryEtcd: boolean;
  /** The delay until the health clients are opened, from when the apiserver begins to open its storage clients. */
  readonly healthDialDelayUs: number;
  /**
   * The minimum interval between a check's reads; within it, the check repeats its last response.
   * Source: as above, half of the timeout of 2 s.
   */
  readonly minHealthCheckIntervalUs: number;
  /**
   * Whether the apiserver lists a namespace's quotas before each create. Newer releases cache them.
   * Source: resourcequota/resource_access.go.
   */
  readonly listsQuotas: boolean;
  /** Whether a create waits for its namespace. It did in 1.20 too, but the recordings have no such case. */
  readonly awaitsNamespaces: boolean;
  /** Whether the apiserver learns of compactions by others from a watch. Source: apiserver/pkg/storage/etcd3/compact.go. */
  readonly watchesCompactions: boolean;
  /**
   * Whether the apiserver asks each member which features it has.
   * Source: apiserver/pkg/storage/feature/feature_support_checker.go.
   */
  readonly asksForFeatures: boolean;
  /**
   * Whether the apiserver's etcd client repeats failed reads. Up to 1.22.0, the interceptor that counts requests replaced the one
   * that repeats them. Source: apiserver/pkg/storage/storagebackend/factory/etcd3.go.
   */
  readonly retriesReads: boolean;
  /**
   * Whether the apiserver answers consistent lists from its cache (ConsistentListFromCache). It asks etcd only for the current
   * revision, and for a progress notification if its watch has not seen that yet. Source: apiserver/pkg/storage/cacher.
   *
   * Model: consistent lists are served from the watch cache whatever the release of etcd. Before etcd 3.4.31 and 3.5.13, a real API
   * server reads them from etcd. A scenario that lists pods with such a release gets a warning.
   */
  readonly listsFromCache: boolean;
  /**
   * Whether a consistent GET is served from the cache too (ConsistentGetFromCache), so that the GET waits for the member that serves
   * the watch. Source: apiserver/pkg/storage/cacher/delegator.go.
   *
   * Model: in Kubernetes 1.38, every GET is served from the watch cache, as if no resources were encrypted at rest. If an update
   * hits a conflict, the API server takes the newer object from etcd's response, whereas a real API server may wait for its cache.
   */
  readonly getsFromCache: boolean;
  /**
   * Whether etcd watches ask for the previous value of each key (without WatchFromStorageWithoutPrevKV).
   * Source: cacher/lister_watcher.go.
   */
  readonly watchesPreviousValues: boolean;
  /**
   * Whether the apiserver counts objects in its cache, once that is up to date (SizeBasedListCostEstimate). Source:
   * apiserver/pkg/storage/etcd3/stats.go.
   */
  readonly countsInCache: boolean;
  /**
   * Whether a watch that ends because its member has no leader is tried again for a while. Before 1.25, the apiserver lists
   * everything again at once. Source: apiserver/pkg/storage/cacher/cacher.go (MaxInternalErrorRetryDuration).
   */
  readonly resumesWatches: boolean;
  /**
   * Whether the apiserver relists every five minutes, to check its cache (DetectCacheInconsistency).
   * Source: cacher/delegator.go.
   */
  readonly checksCache: boolean;
  /**
   * Whether a cache that is not ready answers 429 (ResilientWatchCacheInitialization). Before, requests waited.
   * Source: cacher/cacher.go.
   */
  readonly rejectsWhileUnready: boolean;
  /** Whether a hook waits until all caches are filled (WatchCacheInitializationPostStartHook). Source: apiserver/pkg/features. */
  readonly awaitsCaches: boolean;
  /**
   * Whether lists use etcd's RangeStream, where the members have it (EtcdRangeStream).
   * Source: apiserver/pkg/storage/etcd3/store.go.
   */
  readonly streamsLists: boolean;
  /** Whether the priority levels of API Priority and Fairness borrow seats. Source: apiserver/pkg/apis/flowcontrol/bootstrap. */
  readonly borrowsSeats: boolean;
  /** Whether the scheduler gives its lease back before it exits (ReleaseOnCancel). Source: kubernetes/kubernetes#100305. */
  readonly schedulerReleasesLease: boolean;
  /** Whether a deletion starts from the object in the cache, as updates do. Source: apiserver/pkg/storage/etcd3/store.go. */
  readonly deletesFromCache: boolean;
  /** The jitter of a kubelet's 10 s lease interval, as a share of it. Source: component-helpers/apimachinery/lease/controller.go. */
  readonly leaseJitterRatio: number;
  /** Whether leaders renew their lease without reading it first. Source: client-go/tools/leaderelection/leaderelection.go. */
  readonly renewsWithoutGet: boolean;
  /**
   * Whether the retry period runs while a leader tries to renew, so that a slow try is repeated at once (wait.PollUntilContextTimeout).
   * Before, it began after the first try, and ticks during a try were dropped (wait.PollImmediateUntil).
   */
  readonly ticksDuringRenewals: boolean;
  /**
   * How long a leader waits for one call about its lease, as a share of its renew deadline. If that is half, one call
   * that hangs does not cost the lease. Source: client-go/tools/leaderelection/resourcelock/interface.go (NewFromKubeconfig);
   * before, cmd/kube-controller-manager/app/options/options.go.
   */
  readonly leaseCallRatio: number;
  /**
   * Whether a kubelet deletes an ended pod with its last status, not in its next sweep.
   * Source: pkg/kubelet/status/status_manager.go.
   */
  readonly deletesPodsAtOnce: boolean;
  /**
   * Whether a kubelet writes one status when a pod begins to terminate, and another as soon as it has stopped.
   * Source: pkg/kubelet/kubelet.go (SyncTerminatingPod, SyncTerminatedPod).
   */
  readonly endsPodsInSteps: boolean;
  /** Whether a kubelet requests a token for each new pod (BoundServiceAccountTokenVolume). Source: pkg/kubelet/token. */
  readonly requestsPodTokens: boolean;
  /**
   * Whether a kubelet closes its connection after two failed heartbeats. Newer kubelets rely on HTTP/2 pings instead.
   * Source: cmd/kubelet/app/server.go (onHeartbeatFailure), kubernetes/kubernetes#108107.
   */
  readonly reconnectsAfterFailedHeartbeats: boolean;
  /** A kubelet's rate limit: QPS and burst. Source: pkg/kubelet/apis/config/v1beta1/defaults.go. */
  readonly kubeletLimit: { readonly perSec: number; readonly burst: number };
  /** A node counts as lost when its lease has not changed for this long. Source: pkg/controller/nodelifecycle/config/v1alpha1. */
  readonly nodeGraceUs: number;
  /** How many nodes the controller manager checks at the same time. Source: pkg/controller/nodelifecycle (nodeUpdateWorkerSize). */
  readonly nodeWorkers: number;
  /** Whether a node's lease is reread before the node is marked NotReady (NodeControllerLeaseCircuitBreaker). Source: as above. */
  readonly rereadsNodeLeases: boolean;
  /** Whether the cron job controller lists its objects every 10 s, instead of watching them. Source: pkg/controller/cronjob. */
  readonly pollsCronJobs: boolean;
  /** The garbage collector's QPS, as a multiple of --kube-api-qps. Source: cmd/kube-controller-manager/app/core.go. */
  readonly garbageCollectorRateFactor: number;
  /** Whether the garbage collector watches events. Source: pkg/controller/garbagecollector/graph_builder.go. */
  readonly collectsEvents: boolean;
  /** Whether the job controller tracks its pods with finalizers, and counts the ready ones. Source: pkg/controller/job/job_controller.go. */
  readonly tracksPodsOfJobs: boolean;
}

/** Source: pkg/registry/core/rest/storage_core.go (legacyProvider.PostStartHook). */
const REPAIR = { limitUs: 60_000_000, failure: `${REPAIR_FAILURE} in time` };
/** Source: pkg/registry/flowcontrol/rest/storage_flowcontrol.go (ensureAPFBootstrapConfiguration). */
const FLOW_CONTROL = { limitUs: 300_000_000, failure: 'it cannot set up API Priority and Fairness in time' };

/** Measured on etcd 3.4.23. */
export const KUBERNETES_1_20: Release = {
  name: '1.20',
  client: { version: '3.4', patch: 13 },
  recording: recorded120 as unknown as RecordedStart,
  cpu: CPU,
  hookDeadlines: [],
  pollsDatabaseSize: true,
  healthClients: ['health'],
  checksEveryEtcd: false,
  healthDialDelayUs: 1_000_000,
  minHealthCheckIntervalUs: 0,
  listsQuotas: true,
  awaitsNamespaces: false,
  watchesCompactions: false,
  asksForFeatures: false,
  retriesReads: false,
  listsFromCache: false,
  getsFromCache: false,
  watchesPreviousValues: true,
  countsInCache: false,
  resumesWatches: false,
  checksCache: false,
  rejectsWhileUnready: false,
  awaitsCaches: false,
  streamsLists: false,
  borrowsSeats: false,
  schedulerReleasesLease: false,
  deletesFromCache: false,
  // The source has 4 % here too, but the measured nodes had none.
  leaseJitterRatio: 0,
  renewsWithoutGet: false,
  ticksDuringRenewals: false,
  leaseCallRatio: 1,
  deletesPodsAtOnce: false,
  endsPodsInSteps: false,
  requestsPodTokens: false,
  reconnectsAfterFailedHeartbeats: true,
  kubeletLimit: { perSec: 5, burst: 10 },
  nodeGraceUs: 40_000_000,
  nodeWorkers: 1,
  rereadsNodeLeases: false,
  pollsCronJobs: true,
  garbageCollectorRateFactor: 1,
  collectsEvents: true,
  tracksPodsOfJobs: false,
};

/** Measured on etcd 3.5.30 and 3.6.14. */
const KUBERNETES_1_34: Release = {
  name: '1.34',
  client: { version: '3.6' },
  recording: recorded134 as unknown as RecordedStart,
  cpu: CPU_1_34,
  hookDeadlines: [
    { chain: 'node-ports', ...REPAIR },
    { chain: 'flow-control', ...FLOW_CONTROL },
  ],
  pollsDatabaseSize: true,
  healthClients: ['health', 'health.ready'],
  checksEveryEtcd: true,
  healthDialDelayUs: 0,
  minHealthCheckIntervalUs: 1_000_000,
  listsQuotas: false,
  awaitsNamespaces: true,
  watchesCompactions: true,
  asksForFeatures: true,
  retriesReads: true,
  listsFromCache: true,
  getsFromCache: false,
  watchesPreviousValues: true,
  countsInCache: true,
  resumesWatches: true,
  checksCache: true,
  rejectsWhileUnready: true,
  awaitsCaches: false,
  streamsLists: false,
  borrowsSeats: true,
  schedulerReleasesLease: true,
  deletesFromCache: true,
  leaseJitterRatio: 0.04,
  renewsWithoutGet: true,
  ticksDuringRenewals: true,
  leaseCallRatio: 0.5,
  deletesPodsAtOnce: true,
  endsPodsInSteps: true,
  requestsPodTokens: true,
  reconnectsAfterFailedHeartbeats: false,
  kubeletLimit: { perSec: 50, burst: 100 },
  nodeGraceUs: 50_000_000,
  nodeWorkers: 8,
  rereadsNodeLeases: false,
  pollsCronJobs: false,
  garbageCollectorRateFactor: 2,
  collectsEvents: false,
  tracksPodsOfJobs: true,
};

/**
 * Mutating admission policies, apiservers that know each other's addresses, and taints of devices are on by default.
 * Source: pkg/features/kube_features.go, apiserver/pkg/features/kube_features.go, bootstrappolicy/controller_policy.go.
 */
const KUBERNETES_1_36: Release = {
  ...KUBERNETES_1_34,
  name: '1.36',
  recording: extendRecording(KUBERNETES_1_34.recording, added136 as unknown as Additions),
  awaitsCaches: true,
};

/**
 * Trust bundles, pod certificates, rules for taints of devices and storage migrations are on by default.
 * Source: v1.37.2, api/discovery/aggregated_v2.json and bootstrappolicy/testdata/.
 *
 * Model: the roles and service accounts added in Kubernetes 1.37 are assumed to be the same size as those added in 1.36.
 */
const KUBERNETES_1_37: Release = {
  ...KUBERNETES_1_36,
  name: '1.37',
  client: { version: '3.7' },
  recording: extendRecording(KUBERNETES_1_36.recording, added137 as unknown as Additions),
  streamsLists: true,
  pollsDatabaseSize: false,
  rereadsNodeLeases: true,
};

/**
 * The hooks for roles and priority classes begin at once. The roles hook skips the roles that its lists show, and
 * reads no namespaces.
 * Source: a recorded start and restart of v1.38.0-rc.0 (measurements/kubernetes-1.38), and k8s.io/apiserver v0.38.0.
 *
 * Model: in Kubernetes 1.38, the first writes of the post-start hooks do not wait for the admission plug-ins. In a recorded real
 * start-up, that wait took 0.1 to 0.3 s. The hook that creates roles skips those that it has listed, and in the model it also skips
 * any that another API server has created since.
 */
const KUBERNETES_1_38: Release = {
  ...KUBERNETES_1_37,
  name: '1.38',
  recording: extendRecording(KUBERNETES_1_37.recording, added138 as unknown as Additions),
  getsFromCache: true,
  watchesPreviousValues: false,
};

export const KUBERNETES_RELEASES = {
  '1.20': KUBERNETES_1_20,
  '1.34': KUBERNETES_1_34,
  // Model: since Kubernetes 1.35, informers start with a consistent read (WatchListClient). The model omits these reads, so a
  // simulated start-up sends slightly fewer reads than a real one.
  '1.35': { ...KUBERNETES_1_34, name: '1.35' },
  '1.36': KUBERNETES_1_36,
  '1.37': KUBERNETES_1_37,
  '1.38': KUBERNETES_1_38,
} satisfies Readonly<Record<string, Release>>;

/** The keys of `KUBERNETES_RELEASES`, oldest first. */
export const KUBERNETES_VERSIONS = ['1.20', '1.34', '1.35', '1.36', '1.37', '1.38'] as const;
