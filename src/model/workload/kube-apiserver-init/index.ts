import { spawn } from '../../../engine/index.ts';
import { ELECTION_OPTIONS } from '../apiserver/leader-elector.ts';
import { objectsAfterStartup } from '../apiserver/objects-of-a-start.ts';
import { KUBERNETES_RELEASES, KUBERNETES_VERSIONS } from '../apiserver/release.ts';
import { storeObjects } from '../apiserver/store-objects.ts';
import { workload } from '../workload.ts';
import { ControlPlane } from './control-plane.ts';

const OPTIONS = {
  // The default is 1.20 because scenarios without a `version` date from when it was the only release.
  version: { type: 'one-of', words: KUBERNETES_VERSIONS, default: '1.20', help: 'release of Kubernetes' },
  restart: {
    type: 'flag',
    default: false,
    inWords: { false: 'starts', true: 'restarts its API server' },
    help: 'whether only the API server restarts, in an existing cluster; the run ends when it is ready',
  },
  'cpu-scale': {
    type: 'number',
    above: 0,
    max: 1000,
    default: 1,
    help: "how many times longer the control plane's CPU work takes than on the recording's machine",
  },
  // local-up-cluster.sh, which started the control planes in the thesis that etcdsim reproduces, turns leader election off.
  'leader-election': {
    type: 'flag',
    default: true,
    help: 'whether the controller manager and the scheduler acquire their leases first',
  },
  ...ELECTION_OPTIONS,
  'local-steps': {
    type: 'duration',
    default: '0s',
    help: "duration of the start script's steps that do not use etcd: building, certificates, kubelet, add-ons",
  },
  // Source: Kubernetes, apiserver/pkg/storage/storagebackend/config.go: DefaultCompactInterval.
  'compaction-interval': { type: 'duration', default: '5m', help: 'time between compactions; 0s: never' },
} as const;

/**
 * The start of a control plane: kube-apiserver, then kube-controller-manager and kube-scheduler.
 *
 * The model is causal, and taken from recordings: chains of requests, each waiting for the one before; CPU work between them
 * on the machine's cores; rate limits, polls and watches. No parameter depends on the network. The run is done when everything
 * that the start script waits for is up (`total`).
 */
export const kubeApiserverInit = workload({
  kind: 'kube-apiserver-init',
  summary: 'the start of a kube-apiserver, controller manager and scheduler; measures the time until all are ready',
  phrase: 'a Kubernetes {version} [control plane] {restart}',
  options: OPTIONS,
  clientVersion: ({ version }) => KUBERNETES_RELEASES[version].client,
  prepare(env, options, ready) {
    const begin = (): void => this.start(env, options);
    if (options.restart) {
      const existing = objectsAfterStartup(KUBERNETES_RELEASES[options.version].recording);
      spawn(storeObjects(env.simulator, env.programs[0], existing), () => ready(begin));
    } else ready(begin);
  },
  start(env, options) {
    const controlPlane = new ControlPlane(env, options, { release: KUBERNETES_RELEASES[options.version] });
    spawn(options.restart ? controlPlane.restart() : controlPlane.run(), () => env.done());
  },
});
