import type { Simulator } from '../engine/index.ts';
import { ClientProgram } from '../model/client/index.ts';
import { NETEM_OFF } from '../model/network/types.ts';
import type { ResolvedScenario } from '../scenario/config.ts';
import { DISK_PROFILES } from '../scenario/disks.ts';
import { resolveRaft } from '../scenario/resolve.ts';
import { Cluster, policyNamed } from './cluster.ts';

/**
 * Random streams are seeded by name. No scenario can give a host these names, so the main cluster's random numbers are
 * unaffected.
 */
const MEMBER = 'other etcd';
const CLIENTS = 'clients of the other etcd';
const CORES = 64;

/**
 * Starts the second cluster of a control plane that keeps its events in an etcd of their own. Nothing observes it, and no fault reaches it.
 *
 * Model: with `--etcd-servers-overrides`, only one of the two etcd clusters is simulated in full. The other cluster is a single
 * member that never fails, with a local SSD, ample CPU and no network delay. API calls that use this cluster are faster than real
 * ones.
 *
 * @returns a function that connects a client process to this cluster
 */
export function startOtherEtcd(
  scenario: ResolvedScenario,
  simulator: Simulator,
): (program: ClientProgram) => ClientProgram {
  const { version, cpu, quotaPeriodUs } = scenario.cluster.members[0]!;
  const raft = resolveRaft(version, { quotaBackendBytes: Number.MAX_SAFE_INTEGER });
  const machine = { disk: DISK_PROFILES.ssd, cores: CORES, speed: 1, quotaPeriodUs, cpuNeighbours: undefined };
  const own: ResolvedScenario = {
    ...scenario,
    cluster: {
      ...scenario.cluster,
      members: [{ name: MEMBER, version, raft, cpu, ...machine }],
      topology: 'external',
      apiservers: 0,
      prefill: undefined,
      variant: undefined,
      sharedCores: undefined,
    },
    network: {
      config: { ...scenario.network.config, links: {} },
      hosts: [MEMBER, CLIENTS].map((name) => ({ name, egress: NETEM_OFF })),
    },
  };
  const { network, members } = new Cluster(own, scenario.seed, { simulator });
  members[0]!.start();
  const config = {
    ...scenario.client,
    balancer: { name: 'round-robin', options: {} },
    tlsRoundTrips: 0,
    hedging: undefined,
  };
  const shared = {
    simulator,
    network,
    host: CLIENTS,
    endpoints: [{ name: MEMBER, host: MEMBER }],
    config,
    policyNamed,
  };
  return ({ name, program }) => new ClientProgram({ ...shared, name: `${name}/other`, program });
}
