/* Writes etcd's flags as a configuration snippet for a Kubernetes distribution, such as kubeadm or K3s. */

import { stringify } from 'yaml';
import { OPENSHIFT_PROFILES } from '../../run/release-limits.ts';
import type { Distribution } from '../../scenario/config.ts';

/** Values of etcd's flags, by their names without dashes. */
export type Flags = Readonly<Record<string, string>>;

/** Parses a command line such as `--quota-backend-bytes=1024 --pre-vote=true`. */
export function flagsIn(commandLine: string): Flags {
  return Object.fromEntries([...commandLine.matchAll(/--([\w-]+)=(\S+)/g)].map(([, name, value]) => [name, value]));
}

/** How settings are written: comments that say where, and the lines to put there. How to apply them is left to the vendor. */
type Form = (flags: Flags) => readonly string[];

const pairs = (flags: Flags): readonly string[] => Object.entries(flags).map(([name, value]) => `${name}=${value}`);
const yaml = (content: object): string => stringify(content).trimEnd();

const plain: Form = (flags) => [
  '# Flags for every member:',
  pairs(flags)
    .map((pair) => `--${pair}`)
    .join(' '),
  '# Or these variables. etcd does not start with both, and ignores both beside --config-file:',
  ...Object.entries(flags).map(([name, value]) => `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}`),
];

const rancher =
  (name: string, procedure: string): Form =>
  (flags) => [
    `# Merge into /etc/rancher/${name}/config.yaml on each server. The procedure:`,
    `# ${procedure}`,
    yaml({ 'etcd-arg': pairs(flags) }),
  ];

const FORMS: Readonly<Record<Distribution, Form>> = {
  kubeadm: (flags) => [
    '# Merge into the ClusterConfiguration, in your file and in the ConfigMap kubeadm-config.',
    '# This is v1beta4. In v1beta3, extraArgs is a map from names to values.',
    '# kubeadm rewrites the manifest, so manual edits are lost. The procedure:',
    '# https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/',
    yaml({ etcd: { local: { extraArgs: Object.entries(flags).map(([name, value]) => ({ name, value })) } } }),
  ],
  k3s: rancher('k3s', 'https://docs.k3s.io/installation/configuration'),
  rke2: rancher('rke2', 'https://docs.rke2.io/install/configuration'),
  talos: (flags) => [
    '# Merge into the machine configuration of each control plane node. The procedure:',
    '# https://www.talos.dev/v1.11/advanced/etcd-maintenance/',
    yaml({ cluster: { etcd: { extraArgs: flags } } }),
  ],
  openshift(flags) {
    const { 'election-timeout': electionMs, 'quota-backend-bytes': quotaBytes } = flags;
    const spec = {
      controlPlaneHardwareSpeed: OPENSHIFT_PROFILES.find((each) => String(each.electionMs) === electionMs)?.name,
      backendQuotaGiB: quotaBytes && Number(quotaBytes) / 2 ** 30,
    };
    return [
      '# Merge into the resource etcd/cluster. Its operator restarts the members. The procedure:',
      '# https://docs.redhat.com/en/documentation/openshift_container_platform/4.19/html/etcd/',
      yaml({ spec }),
    ];
  },
};

/** The flags in the distribution's configuration format or, without a distribution, as etcd's own flags and variables. */
export function settingsSnippet(flags: Flags, distribution: Distribution | undefined): string {
  return (distribution === undefined ? plain : FORMS[distribution])(flags).join('\n');
}
