/** A resource of the Kubernetes API, as metrics name it. */
export interface GroupResource {
  /** Empty for the core group. */
  readonly group: string;
  readonly resource: string;
}

/**
 * By API group, the resources whose etcd keys do not name their group.
 * Source: Kubernetes, pkg/kubeapiserver/default_storage_factory_builder.go.
 */
const RESOURCES_BY_GROUP: Readonly<Record<string, readonly string[]>> = {
  'admissionregistration.k8s.io': [
    ...['mutatingadmissionpolicies', 'mutatingadmissionpolicybindings', 'mutatingwebhookconfigurations'],
    ...['validatingadmissionpolicies', 'validatingadmissionpolicybindings', 'validatingwebhookconfigurations'],
  ],
  apps: ['controllerrevisions', 'daemonsets', 'deployments', 'replicasets', 'statefulsets'],
  autoscaling: ['horizontalpodautoscalers'],
  batch: ['cronjobs', 'jobs'],
  'certificates.k8s.io': ['certificatesigningrequests', 'clustertrustbundles'],
  'coordination.k8s.io': ['leases', 'leasecandidates'],
  'discovery.k8s.io': ['endpointslices'],
  'flowcontrol.apiserver.k8s.io': ['flowschemas', 'prioritylevelconfigurations'],
  'networking.k8s.io': ['ingress', 'ingressclasses', 'ipaddresses', 'networkpolicies', 'servicecidrs'],
  'node.k8s.io': ['runtimeclasses'],
  policy: ['poddisruptionbudgets'],
  'rbac.authorization.k8s.io': ['clusterrolebindings', 'clusterroles', 'rolebindings', 'roles'],
  'resource.k8s.io': ['deviceclasses', 'resourceclaims', 'resourceclaimtemplates', 'resourceslices'],
  'scheduling.k8s.io': ['priorityclasses'],
  'storage.k8s.io': ['csidrivers', 'csinodes', 'csistoragecapacities', 'storageclasses', 'volumeattachments'],
};

const GROUP_BY_RESOURCE: ReadonlyMap<string, string> = new Map(
  Object.entries(RESOURCES_BY_GROUP).flatMap(([group, names]) => names.map((name) => [name, group] as const)),
);

/** The resources whose name differs from their etcd key prefix, by that prefix. */
const RESOURCE_BY_PREFIX: Readonly<Record<string, string>> = {
  controllers: 'replicationcontrollers',
  ingress: 'ingresses',
  minions: 'nodes',
  'services/specs': 'services',
  'services/endpoints': 'endpoints',
};

/** The resource of a key below `/registry/`; undefined for other keys. */
export function resourceAt(key: string): GroupResource | undefined {
  const [, first = '', second = ''] = /^\/registry\/([^/]+)(?:\/([^/]+))?/.exec(key) ?? [];
  if (first === '') return undefined;
  // Groups that are not built in have a folder of their own: /registry/apiregistration.k8s.io/apiservices/...
  if (first.includes('.') && second !== '') return { group: first, resource: second };
  const prefix = first === 'services' ? `${first}/${second}` : first;
  return { group: GROUP_BY_RESOURCE.get(first) ?? '', resource: RESOURCE_BY_PREFIX[prefix] ?? first };
}
