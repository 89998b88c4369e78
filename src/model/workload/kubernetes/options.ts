import { KUBERNETES_VERSIONS } from '../apiserver/release.js';

/** Options of the workload `kubernetes`. Everything but the control plane is off unless it is asked for. */
export const OPTIONS = {
  // Source: each of these comes with etcd 3.6, except for 1.20.
  version: {
    type: 'one-of',
    words: KUBERNETES_VERSIONS,
    default: '1.36',
    help: 'release of Kubernetes',
  },
  nodes: { type: 'whole-number', min: 0, max: 20_000, default: 100, help: 'number of nodes' },
  pods: { type: 'rate', optional: 'none', help: 'pods created per second; as many are deleted' },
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
    help: 'when all of these Deployments get a new version, as a rolling update',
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
    help: 'whether the API servers listen on 127.0.0.1 only, as in tests; they cannot publish their endpoints then',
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
