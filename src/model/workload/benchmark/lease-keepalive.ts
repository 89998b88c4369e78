import { all, type Process, spawn } from '../../../engine/index.ts';
import type { Outcome } from '../../api/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import { workload } from '../workload.ts';
import { COMMON_FLAGS, TOTAL } from './flags.ts';
import { BenchmarkTool, TOOL_TRAITS } from './tool.ts';

const TTL_SEC = 100;

export const benchmarkLeaseKeepalive = workload({
  kind: 'benchmark-lease-keepalive',
  summary: "etcd's `benchmark lease-keepalive`, with the same flags and metrics",
  phrase: "etcd's benchmark [renews] leases {total} (time|times) with {clients} (client|clients)",
  options: { ...COMMON_FLAGS, total: TOTAL },
  ...TOOL_TRAITS,
  isClosedLoop: () => true,
  start(env, flags) {
    const tool = new BenchmarkTool(env, flags);
    const grant = (client: EtcdClient): Process<Outcome> =>
      tool.call(client, 'lease_grant', { kind: 'lease-grant', ttlSec: TTL_SEC });
    spawn(all(tool.callers.map(grant)), (outcomes) => {
      const leaseIds = outcomes.flatMap((outcome) => (outcome.kind === 'lease' ? outcome.leaseId : []));
      // Source: etcd tools/benchmark/cmd/lease.go, which panics.
      if (leaseIds.length < outcomes.length) return tool.abort('a lease grant');
      tool.run({
        ...flags,
        rate: 0,
        next: (_, caller) => ({
          name: 'lease_keep_alive',
          request: { kind: 'lease-keep-alive', leaseId: leaseIds[caller]! },
        }),
      });
    });
  },
});
