import type { Distribution } from '../../../scenario/config.js';
import { type Annotated, derived } from '../annotated.js';
import { inputsOfKind, type ParsedInput } from '../parsed-input.js';
import { setupsOf } from '../settings/setups.js';
import { KUBEADM, RANCHER, TALOS } from '../settings/start.js';

/** Where each distribution keeps etcd's data or certificates. */
const PATHS: readonly (readonly [Distribution, string])[] = [
  ['k3s', '/var/lib/rancher/k3s/'],
  ['rke2', '/var/lib/rancher/rke2/'],
  ['talos', '/system/secrets/etcd/'],
  ['openshift', '/etc/kubernetes/static-pod-'],
  ['kubeadm', '/etc/kubernetes/pki/etcd/'],
];

/** The Kubernetes distribution that runs etcd, with a note on the evidence; undefined if no imported file shows it. */
export function distributionOf(parsedInputs: readonly ParsedInput[]): Annotated | undefined {
  // A setup holds the flags with which one etcd is started. The paths in them are the best evidence.
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  for (const { source, flags } of setups) {
    const found = PATHS.find(([, path]) => [...flags.values()].some(({ value }) => value.startsWith(path)));
    if (found !== undefined) return derived(found[0], `${source} has paths in ${found[1]}`);
  }
  // `usual` is the distribution's table of default flags, so its identity names the distribution.
  for (const { source, form, usual, settings } of setups) {
    if (usual === KUBEADM) return derived('kubeadm', `${source} is its configuration`);
    if (usual === TALOS) return derived('talos', `${source} is its configuration`);
    // RKE 1 shares the defaults of K3s and RKE2, and is skipped. Unlike theirs, its configuration file implies no topology.
    const isStacked = inputsOfKind(parsedInputs, 'topology').some((each) => each.source === source);
    if (usual !== RANCHER || (form === 'file' && !isStacked)) continue;
    if (/rke2/.test(`${source} ${settings.command}`)) return derived('rke2', `${source} is its configuration`);
    return derived('k3s', `${source} is of K3s or RKE2; for RKE2, write rke2`);
  }
  return undefined;
}
