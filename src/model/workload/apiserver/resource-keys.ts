/*
 * Where an apiserver stores a resource: under which keys, and in which etcd cluster. The apiserver has one etcd client per
 * resource, named after it. If Kubernetes Events have their own cluster (--etcd-servers-overrides), only one of the two
 * clusters is simulated in full; the *other etcd* is fast and never fails.
 */

import { memoized } from '../../../engine/index.ts';
import type { Release } from './release.ts';

/** An object's key in etcd. @param client the name of an etcd client: its resource, maybe with an API version (`events.v1`) */
export function keyOf(client: string, name: string): string {
  return name === '' ? `/registry/${resourceOf(client)}` : prefixOf(client) + name;
}

/** The resource that a client serves: `events` of `events.v1`. */
export const resourceOf = memoized((client) => client.replace(/\.\w+$/, ''));

export const prefixOf = memoized((client) => `/registry/${resourceOf(client)}/`);

/** Whether the simulated etcd stores events beside everything else, everything but events, or only events. */
export type EventStorage = 'shared' | 'elsewhere' | 'only';

/**
 * The name of the client that only compacts. Random streams are named after it, so renaming it would change results.
 *
 * Source: Kubernetes, apiserver/pkg/storage/storagebackend/factory/etcd3.go (startCompactorOnce).
 */
export const COMPACTOR_CLIENT = 'config';

/**
 * Whether a client talks to the etcd cluster that is not simulated in full. Each cluster has a compactor, and in newer releases its own
 * health checks. Only those of the simulated cluster matter.
 */
export function isAtOtherEtcd(client: string, events: EventStorage, release: Release): boolean {
  if (events === 'shared' || client === COMPACTOR_CLIENT) return false;
  if (release.checksEveryEtcd && release.healthClients.includes(client)) return false;
  const servesEvents = resourceOf(client) === 'events';
  return events === 'elsewhere' ? servesEvents : !servesEvents;
}

/**
 * The resources of the apiserver's shared informers, which serve authentication, authorization and admission.
 *
 * Source: the lists that a starting API server of 1.34 sends to itself, without those of its controllers' private informers.
 *
 * Model: an API server's own informers cover the same resources in all releases, and copy a watch cache only once it is filled. Real
 * informers may also read pages from etcd before that.
 */
export const INFORMER_RESOURCES = new Set(
  `clusterrolebindings clusterroles csidrivers endpointslices flowschemas ingressclasses ipaddresses limitranges minions
  mutatingwebhookconfigurations namespaces persistentvolumeclaims persistentvolumes pods priorityclasses prioritylevelconfigurations
  resourcequotas resourceslices rolebindings roles runtimeclasses secrets serviceaccounts servicecidrs services/specs storageclasses
  validatingadmissionpolicies validatingadmissionpolicybindings validatingwebhookconfigurations volumeattachments`.split(
    /\s+/,
  ),
);
