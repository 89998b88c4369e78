import type { ClientChanges, ClientConfig } from '../../client/index.js';
import type { Release } from './release.js';

/** Source: apiserver/pkg/storage/storagebackend/factory/etcd3.go. */
export const ETCD_KEEPALIVE = { keepaliveTimeUs: 30_000_000, keepaliveTimeoutUs: 10_000_000 } as const;

/** How the etcd clients of any apiserver differ from the scenario's. A scenario's own keepalive stands for a patched apiserver. */
export function clientChangesOf({ repeatsReads }: Release, { keepaliveTimeUs, retry }: ClientConfig): ClientChanges {
  return { ...(keepaliveTimeUs === 0 && ETCD_KEEPALIVE), ...(!repeatsReads && { retry: { ...retry, attempts: 1 } }) };
}
