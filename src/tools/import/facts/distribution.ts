/*
 * Recognises the Kubernetes distribution that runs an imported etcd cluster. The default topology and endpoints follow from it.
 *
 * A *setup* holds the flags with which one etcd is started. Its `usual` is the distribution's table of default flags, so the
 * identity of that table names the distribution.
 */

import type { Distribution } from '../../../scenario/config.ts';
import { type Annotated, derived } from '../annotated.ts';
import { inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { type Setup, setupsOf } from '../settings/setups.ts';
import { type Flags, K0S, KOPS, KUBEADM, RANCHER, RKE, TALOS } from '../settings/start.ts';

export interface KnownDistribution {
  readonly name: string;
  /** The value of `cluster.distribution`, if there is one for this distribution. */
  readonly value?: Distribution;
  readonly usual?: Flags;
  /** Where the distribution keeps etcd's data or certificates. */
  readonly path?: string;
  /** Whether it runs an API server beside each member, unless it is configured otherwise. */
  readonly isStackedByDefault: boolean;
  /** Whether a stacked API server has all members as its endpoints. By default, it has only the member beside it. */
  readonly usesAllMembers?: boolean;
}

/** The comment above each distribution gives its default `--etcd-servers`, and where that was looked up. */
export const DISTRIBUTIONS: readonly KnownDistribution[] = [
  // Loopback. Source: K3s, pkg/etcd/etcd.go: getEndpoints.
  { name: 'K3s or RKE2', value: 'k3s', usual: RANCHER, path: '/var/lib/rancher/k3s/', isStackedByDefault: true },
  // Loopback. Source: the API server's command line in RKE2's CIS self-assessment guide.
  { name: 'RKE2', value: 'rke2', usual: RANCHER, path: '/var/lib/rancher/rke2/', isStackedByDefault: true },
  // Loopback. Source: Talos, the controller that configures the API server: EtcdServers.
  { name: 'Talos', value: 'talos', usual: TALOS, path: '/system/secrets/etcd/', isStackedByDefault: true },
  // Every member, and loopback. Source: cluster-kube-apiserver-operator, observe_etcd_endpoints.go: ObserveStorageURLs.
  {
    name: 'OpenShift',
    value: 'openshift',
    path: '/etc/kubernetes/static-pod-',
    isStackedByDefault: true,
    usesAllMembers: true,
  },
  // Loopback. Source: Kubernetes, cmd/kubeadm/app/phases/controlplane/manifests.go.
  { name: 'kubeadm', value: 'kubeadm', usual: KUBEADM, path: '/etc/kubernetes/pki/etcd/', isStackedByDefault: true },
  // Loopback, port 4001. Source: kops, pkg/model/components/apiserver.go: EtcdServers.
  { name: 'kops', usual: KOPS, isStackedByDefault: true },
  // Loopback. Source: k0s, pkg/apis/k0s/v1beta1/storage.go: GetEndpoints.
  { name: 'k0s', usual: K0S, isStackedByDefault: true },
  // Every member, as in any external cluster. Source: RKE, GetEtcdConnString. There is no default topology: each node lists its roles.
  { name: 'RKE', usual: RKE, isStackedByDefault: false },
];

/** A setup that shows which distribution runs etcd. */
export interface DistributionEvidence {
  readonly distribution: KnownDistribution;
  readonly setup: Setup;
  /** How the setup shows it, as a note for the user. */
  readonly why: string;
}

/** All evidence of a distribution. Paths in etcd's flags are the best evidence, and come first. */
export function distributionEvidence(setups: readonly Setup[]): readonly DistributionEvidence[] {
  return [...setups.map(evidenceInPaths), ...setups.map(evidenceInDefaults)].filter((each) => each !== undefined);
}

/** The value of `cluster.distribution`, with a note on the evidence; undefined if no imported file shows it. */
export function distributionOf(parsedInputs: readonly ParsedInput[]): Annotated | undefined {
  for (const { distribution, why } of distributionEvidence(setupsOf(inputsOfKind(parsedInputs, 'settings')))) {
    if (distribution.value !== undefined) return derived(distribution.value, why);
  }
  return undefined;
}

function evidenceInPaths(setup: Setup): DistributionEvidence | undefined {
  const flags = [...setup.flags.values()];
  const distribution = DISTRIBUTIONS.find(({ path }) => path && flags.some(({ value }) => value.startsWith(path)));
  return distribution && { distribution, setup, why: `${setup.source} has paths in ${distribution.path}` };
}

function evidenceInDefaults(setup: Setup): DistributionEvidence | undefined {
  const { source, settings } = setup;
  // K3s and RKE2 share their defaults, so only a name can tell them apart.
  const mentionsRke2 = `${source} ${settings.command}`.includes('rke2');
  const distribution = DISTRIBUTIONS.find(
    ({ usual, value }) => usual === setup.usual && !(value === 'k3s' && mentionsRke2),
  );
  if (distribution === undefined) return undefined;
  const why = distribution.value === 'k3s' ? 'comes from K3s or RKE2; for RKE2, write rke2' : 'is its configuration';
  return { distribution, setup, why: `${source} ${why}` };
}
