import type { CpuCosts, EtcdVersion } from '../model/etcd/config.ts';
import { CPU_COSTS, type RaftFile } from './cluster.ts';

/** Flags whose defaults differ from those in cluster.ts. */
export const RAFT_BY_VERSION: Readonly<Record<EtcdVersion, RaftFile>> = {
  // Source: CHANGELOG-3.4: --pre-vote is there and off.
  '3.4': { preVote: false },
  '3.5': {},
  // Source: CHANGELOG-3.6: --snapshot-count is 10000. 3.7 has kept it.
  '3.6': { snapshotCount: 10_000 },
  '3.7': { snapshotCount: 10_000 },
};

/**
 * CPU time of a member's work in 3.6, relative to 3.5.
 *
 * Model: in etcd 3.6 and later, a member's work takes 9 % less CPU time than the times measured with 3.4.23. This is based on the
 * 3.6 announcement, which reports 10 % more throughput from many small improvements. Individual kinds of request may have gained
 * more or less than that.
 */
const WORK_IN_3_6 = 1 / 1.1;

const COSTS_IN_3_6: CpuCosts = {
  ...(Object.fromEntries(
    Object.entries(CPU_COSTS).map(([name, costUs]) => [name, WORK_IN_3_6 * costUs]),
  ) as unknown as CpuCosts),
  // These costs arise in the kernel and in Go's runtime and libraries, so they do not depend on etcd's release.
  handshakeUs: CPU_COSTS.handshakeUs,
  tlsCallUs: CPU_COSTS.tlsCallUs,
  tlsMessageUs: CPU_COSTS.tlsMessageUs,
  tlsByteUs: CPU_COSTS.tlsByteUs,
  wakeUs: CPU_COSTS.wakeUs,
  wakeAfterUs: CPU_COSTS.wakeAfterUs,
  spinUs: CPU_COSTS.spinUs,
};

/** CPU times of a release, unless the scenario sets them. */
export const COSTS_BY_VERSION: Readonly<Record<EtcdVersion, CpuCosts>> = {
  '3.4': CPU_COSTS,
  '3.5': CPU_COSTS,
  '3.6': COSTS_IN_3_6,
  '3.7': COSTS_IN_3_6,
};
