import { DEFAULT_SEATS } from '../apiserver/flow-control.ts';
import { ELECTION_OPTIONS } from '../apiserver/leader-elector.ts';
import { KUBERNETES_VERSIONS } from '../apiserver/release.ts';

/**
 * The scenario options of the workload `kubernetes`. By default, only the control plane and idle nodes make traffic. `optional`
 * describes what applies if an option is omitted.
 */
export const OPTIONS = {
  // Source: each of these comes with etcd 3.6, except for 1.20 (3.4) and those from 1.37 on (3.7).
  version: {
    type: 'one-of',
    words: KUBERNETES_VERSIONS,
    default: '1.36',
    help: 'the Kubernetes release; 1.20 and 1.34 were measured, and the others are derived from the source code',
  },
  nodes: { type: 'whole-number', min: 0, max: 50_000, default: 100, help: 'number of nodes' },
  pods: { type: 'rate', optional: 'none', help: 'pods requested per second; as many are deleted' },
  replicas: {
    type: 'whole-number',
    min: 0,
    max: 5_000,
    default: 2,
    help: 'pods per Deployment; 0: pods are created one by one, without Deployments',
  },
  'pod-lifetime': { type: 'duration', default: '15s', help: 'time until a new pod or Deployment is deleted' },
  // Source: the measured pods, on nodes with a fake runtime: no pod was reported stopped sooner.
  'container-runtime': {
    type: 'duration',
    default: '200ms',
    help: 'time that the container runtime needs to start or to stop a pod, without image pulls',
  },
  services: { type: 'flag', default: false, help: 'whether each Deployment has a Service' },
  deployments: {
    type: 'whole-number',
    min: 0,
    max: 10_000,
    default: 0,
    help: 'Deployments that exist for the whole run',
  },
  'roll-out-at': {
    type: 'duration',
    optional: 'never',
    help: 'when all of these Deployments get a new version, as a rolling update; with starts, counted from when the nodes have joined',
  },
  'pod-lists': {
    type: 'rate',
    optional: 'none',
    help: 'lists of all pods per second, as `kubectl get pods -A` and many agents send',
  },
  jobs: { type: 'rate', optional: 'none', help: 'jobs created per second, each with one pod' },
  'job-duration': { type: 'duration', default: '10s', help: 'how long the pod of a job runs' },
  'custom-resources': {
    type: 'whole-number',
    min: 0,
    max: 100_000,
    default: 0,
    help: "number of an operator's custom resources",
  },
  'custom-resource-size': { type: 'size', min: '1B', max: '1MiB', default: '10KiB', help: 'size of each of them' },
  'custom-resource-updates': { type: 'rate', optional: 'none', help: 'how many of them are written per second' },
  events: {
    type: 'one-of',
    words: ['shared', 'elsewhere', 'only'],
    default: 'shared',
    help: 'whether events are stored in this etcd, in a separate one (--etcd-servers-overrides), or are the only data in this etcd',
  },
  probe: {
    type: 'map',
    of: {
      updates: { type: 'rate', optional: 'none', help: 'updates of ConfigMaps per second' },
      lists: { type: 'rate', optional: 'none', help: 'consistent lists of all pods per second, without a limit' },
      gets: { type: 'rate', optional: 'none', help: 'GETs of a ServiceAccount per second' },
      watches: { type: 'flag', default: false, help: 'whether it watches ConfigMaps and pods' },
      objects: { type: 'whole-number', min: 1, max: 100_000, default: 400, help: 'ConfigMaps, updated round robin' },
      size: { type: 'size', min: '1B', max: '1MiB', default: '1KiB', help: 'size of each ConfigMap' },
      'max-in-flight': {
        type: 'whole-number',
        min: 1,
        optional: 'no limit',
        help: 'calls of one verb in flight at one API server; an HTTP/2 connection carries 100, and further calls wait',
      },
    },
    optional: 'none',
    help: 'a user that calls at fixed rates, never retries, and is exempt from API Priority and Fairness',
  },
  users: {
    type: 'map',
    of: {
      apiserver: {
        type: 'whole-number',
        min: 1,
        optional: 'round robin',
        help: 'number of the API server that gets all their calls, ready or not; if stacked, 1 is beside the first member',
      },
      timeout: {
        type: 'duration',
        above: '0s',
        optional: "only the API server's: 34 s for writes, 60 s for reads",
        help: 'their own deadline for a call',
      },
    },
    default: {},
    help: 'how users call the API: the probe, the operator, and whoever creates and lists pods',
  },
  'lease-holders': {
    type: 'whole-number',
    min: 1,
    optional: 'they race',
    help: 'number of the API server whose controller manager and scheduler initially hold the leases',
  },
  ...ELECTION_OPTIONS,
  'load-balancer': {
    type: 'flag',
    default: true,
    help: 'whether users and kubelets reach several API servers through a load balancer that checks /readyz',
  },
  'health-check-interval': {
    type: 'duration',
    min: '100ms',
    default: '2s',
    help: "time between the load balancer's checks, and their timeout; three failures take an API server out",
  },
  'static-pods': {
    type: 'flag',
    optional: 'true, unless loopback',
    help: 'whether kubelets run the control plane, with liveness probes and back-off; else it restarts 1 s after an exit',
  },
  'apiserver-seats': {
    type: 'whole-number',
    min: 1,
    max: 1_000_000,
    default: DEFAULT_SEATS,
    help: 'concurrency limit of each API server (--max-requests-inflight plus --max-mutating-requests-inflight)',
  },
  'kube-api-qps': {
    type: 'rate',
    default: '20/s',
    help: 'rate limit of each controller in the controller manager (--kube-api-qps)',
  },
  starts: {
    type: 'flag',
    default: false,
    help: 'whether the control plane first starts on an empty etcd; otherwise the cluster is in its steady state',
  },
  loopback: {
    type: 'flag',
    default: false,
    help: 'whether the API servers listen on 127.0.0.1 only, as in tests; if so, they cannot publish their endpoints',
  },
  'cpu-scale': {
    type: 'number',
    above: 0,
    max: 1000,
    default: 1,
    help: "how many times longer the control plane's CPU work takes than on the recording's machine",
  },
  'compaction-interval': { type: 'duration', default: '5m', help: 'time between compactions; 0s: never' },
} as const;
