import type { ClientProgram, EtcdClient } from '../../client/index.ts';
import type { Release } from './release.ts';

/** Source: apiserver/pkg/storage/storagebackend/factory/etcd3.go (keepaliveTime, keepaliveTimeout). */
export const ETCD_KEEPALIVE = { keepaliveTimeUs: 30_000_000, keepaliveTimeoutUs: 10_000_000 } as const;

type Keepalive = Record<keyof typeof ETCD_KEEPALIVE, number>;

/** An apiserver always sends pings. A keepalive that the scenario sets wins, as in a patched apiserver. */
function apiserverKeepalive({ keepaliveTimeUs, keepaliveTimeoutUs }: Keepalive): Keepalive {
  return keepaliveTimeUs === 0 ? ETCD_KEEPALIVE : { keepaliveTimeUs, keepaliveTimeoutUs };
}

/** An etcd client with the settings of an apiserver. */
export function newEtcdClient({ retriesReads }: Release, program: ClientProgram, name: string): EtcdClient {
  const { retry } = program.config;
  return program.newClient(`kube-apiserver-init/${name}`, undefined, {
    ...apiserverKeepalive(program.config),
    ...(!retriesReads && { retry: { ...retry, attempts: 1 } }),
  });
}
