/*
 * The typical content of a long-running Kubernetes cluster's etcd. Only pods and Events count, since they take most of the
 * space.
 */

import type { EventStorage } from '../apiserver/resource-keys.ts';

// Source: 55,000 pods on 5000 nodes (etcd-io/etcd#10711). Kubernetes supports 30 per node in a cluster of that size.
const PODS_PER_NODE = 11;
// Source: pods of 10 to 20 KB on average, and 4 KB in tests (etcd-io/etcd#22332).
const POD_BYTES = 10_000;
// Source: 60,000 events of 15,000 pods (kubernetes/kubernetes#19637).
const EVENTS_PER_POD = 4;
const EVENT_BYTES = 660;

/**
 * Share of the database file that is free.
 * Source: 37 and 45 % before defragmentations (gardener/etcd-backup-restore#1052, #1061).
 */
export const USUAL_FREE_RATIO = 0.4;

/**
 * The pods and Events of a cluster with this many nodes, by key prefix.
 * @param events whether this etcd stores Events with everything else (`shared`), not at all (`elsewhere`), or alone (`only`)
 */
export function usualObjects(nodes: number, events: EventStorage = 'shared') {
  const pods = PODS_PER_NODE * nodes;
  return [
    ...(events === 'elsewhere'
      ? []
      : [{ prefix: '/registry/events/default/', keys: EVENTS_PER_POD * pods, valueBytes: EVENT_BYTES }]),
    ...(events === 'only' ? [] : [{ prefix: '/registry/pods/default/', keys: pods, valueBytes: POD_BYTES }]),
  ];
}
