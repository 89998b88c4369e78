/* The configuration of one simulation, as it results from a scenario file. */

import type { WakeUp, WrittenOptions } from '../engine/index.ts';
import type { ClientConfig } from '../model/client/config.ts';
import type {
  CpuCosts,
  DiskConfig,
  EtcdVersion,
  RaftSettings,
  ReleaseConfig,
  TlsRoundTrips,
} from '../model/etcd/config.ts';
import type { Prefill } from '../model/etcd/database/prefill.ts';
import type { FaultConfig } from '../model/faults/config.ts';
import type { HostConfig, NetworkConfig } from '../model/network/types.ts';
import type { WorkloadConfig } from '../model/workload/config.ts';
import type { Requested } from './on-request.ts';

/** A scenario with all defaults filled in, and with quantities such as `15ms` converted to numbers. */
export interface ResolvedScenario {
  readonly name: string;
  /** '' if the scenario has none. */
  readonly description: string;
  readonly seed: string;
  readonly cluster: ClusterConfig;
  readonly network: NetworkSection;
  readonly client: ClientConfig;
  readonly workload: WorkloadConfig;
  readonly faults: readonly FaultConfig[];
  /** Set if the faults were removed for a comparison: each replication keeps the phase that its balancers' timers had with them. */
  readonly keepsTimerPhase?: true;
  readonly stop: StopConfig;
  /** The unmeasured time at the start of a run, µs. `auto`: until the workload is steady. Undefined: no warm-up. */
  readonly warmUp?: number | 'auto' | undefined;
  /** The optional metrics to compute. They take extra work, so they are off by default. */
  readonly measure?: readonly Requested[] | undefined;
  readonly sweep: SweepConfig;
  /** The assertions that every run must pass, as written. */
  readonly expect?: readonly string[] | undefined;
}

export const DISTRIBUTIONS = ['kubeadm', 'k3s', 'rke2', 'talos', 'openshift'] as const;
export type Distribution = (typeof DISTRIBUTIONS)[number];

export interface ClusterConfig {
  /** external: every apiserver knows all members. stacked: apiserver i shares a host with member i, and knows only that member. */
  readonly topology: 'external' | 'stacked';
  /** The Kubernetes distribution that runs etcd. It changes nothing in a run. */
  readonly distribution?: Distribution;
  readonly members: readonly MemberSetting[];
  /** A plug-in that changes Raft or the members; undefined: stock etcd. */
  readonly variant?: VariantChoice | undefined;
  /** The initial content of the database; undefined if it is empty. */
  readonly prefill: Prefill | undefined;
  /** Number of apiservers that run the workload; in the stacked topology at most one per member. */
  readonly apiservers: number;
  /** The member that leads when the workload starts; undefined: whoever wins the first election. */
  readonly leader: string | undefined;
  /** Cores that all hosts share, as on the testbed where real etcd was measured (the ground truth); undefined: each host has its own. */
  readonly sharedCores: number | undefined;
  /** Whether all members write to the first member's disk. */
  readonly sharedDisk: boolean;
  /** Undefined: no packet switch runs on the shared cores. */
  readonly switchCosts: SwitchCosts | undefined;
  readonly clientCores: number;
  /** Speed of the client hosts' cores relative to the ground truth's machine. */
  readonly clientSpeed: number;
  readonly clientWakeUp: WakeUp;
}

/** A variant's name, and its options as written. */
export interface VariantChoice {
  readonly name: string;
  readonly options: WrittenOptions;
}

/** CPU time of a packet switch that runs as a program, as on the ground truth's testbed. */
export interface SwitchCosts {
  /** The cost of waking the switch, however many packets have arrived, µs. */
  readonly loopUs: number;
  readonly packetUs: number;
}

export interface MemberSetting {
  readonly name: string;
  /** The real member's `--name`, if it differs from `name`. */
  readonly etcdName?: string;
  /** Whether the member stays outside the cluster until a fault adds it. */
  readonly spare?: boolean | undefined;
  readonly version: EtcdVersion;
  readonly patch?: number | undefined;
  readonly memoryLimitBytes?: number;
  readonly raft: RaftSettings;
  readonly disk: DiskConfig;
  readonly cpu: CpuCosts;
  readonly tls?: TlsRoundTrips | undefined;
  /** The member's settings under each etcd release, for upgrades during the run. */
  readonly releases?: Readonly<Record<EtcdVersion, ReleaseConfig>>;
  /** Cores of its host, and their speed relative to the ground truth's machine; below 1 it is a quota. */
  readonly cores: number;
  readonly speed: number;
  readonly quotaPeriodUs: number;
  /** Other programs on the same cores; undefined: there are none. */
  readonly cpuNeighbours: CpuNeighbours | undefined;
}

export interface CpuNeighbours {
  /** Share of all cores that they keep busy. */
  readonly busyRatio: number;
  /** How long one of them keeps a core, on average, µs. */
  readonly burstUs: number;
}

export interface NetworkSection {
  readonly config: NetworkConfig;
  /** One host per member, then one per apiserver (`client1`, ...) unless the topology is stacked. */
  readonly hosts: readonly HostConfig[];
  /** The zones over which hosts are spread round robin; undefined if the scenario has none. */
  readonly spread?: readonly string[];
  /** The host of the forecaster, which reads the members' metrics. */
  readonly monitor?: HostConfig;
}

export interface StopConfig {
  /** Whether the run ends as soon as the workload is done. */
  readonly whenDone: boolean;
  /** When the run ends at the latest, counted from the start of the workload. */
  readonly afterUs: number;
}

/** A *sweep* runs the scenario `replications` times for each *cell*: a combination of values of the varied settings (*axes*). */
export interface SweepConfig {
  readonly axes: readonly SweepAxis[];
  /** The value of each axis in each cell; undefined: every combination of the axes' values is a cell. */
  readonly cells?: readonly Readonly<Record<string, string>>[];
  readonly replications: number;
}

export interface SweepAxis {
  /** Path in the scenario file: `network.members.egress.delay`. For named cases, the name of their axis. */
  readonly path: string;
  /** As written, each once. For `ParseOptions.vary`, also a range: `0ms..60ms`, `step=15ms`. */
  readonly values: readonly string[];
  /** Set for a range whose values are spaced by factors. */
  readonly isLogarithmic?: true;
  /** Only in `ParseOptions.vary`: it stands where the file's axis of the same path stood, instead of after the file's axes. */
  readonly keepsPlace?: true;
  /** Set if the values are the names of cases: what each case sets, by path. */
  readonly cases?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}
