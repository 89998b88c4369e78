import { optionValues } from '../engine/index.js';
import type { ClientConfig } from '../model/client/config.js';
import { clientRelease, MIN_KEEPALIVE_US } from '../model/client/release.js';
import type { EtcdVersion, RaftSettings, ReleaseConfig, TlsRoundTrips } from '../model/etcd/config.js';
import { type Prefill, prefillOf } from '../model/etcd/database/prefill.js';
import { STOCK_ETCD } from '../model/etcd/variant.js';
import type { FaultConfig } from '../model/faults/config.js';
import type { WorkloadConfig } from '../model/workload/config.js';
import { workloads } from '../model/workload/index.js';
import { OPTIONS as KUBERNETES } from '../model/workload/kubernetes/options.js';
import { USUALLY_FREE, usualObjects } from '../model/workload/kubernetes/usual-objects.js';
import { type ClusterFile, CPU, type MemberFile, RAFT, type RaftFile } from './cluster.js';
import type { ClusterConfig, MemberSetting, ResolvedScenario, SweepConfig } from './config.js';
import { COSTS_BY_VERSION, RAFT_BY_VERSION } from './etcd-defaults.js';
import { requestedBy } from './on-request.js';
import { resolveNetwork } from './resolve-network.js';
import type { FaultFile, ScenarioFile } from './schema.js';

const DEFAULT_STOP_US = 600_000_000;

/** Turns a checked scenario file into the simulator's configuration. @param sweep its axes, with their values as written */
export function resolve(file: ScenarioFile, sweep: Omit<SweepConfig, 'replications'> = { axes: [] }): ResolvedScenario {
  const cluster = resolveCluster(file.cluster, file.workload);
  const measure = requestedBy([...(file.measure ?? []), ...(file.expect ?? [])]);
  return {
    name: file.name,
    description: file.description ?? '',
    seed: file.seed,
    cluster,
    network: resolveNetwork(file.network, cluster, file.cluster.members),
    client: resolveClient(file),
    workload: file.workload,
    faults: resolveFaults(file.faults),
    stop: { whenDone: file.stop.whenDone, afterUs: file.stop.afterUs ?? DEFAULT_STOP_US },
    warmUp: file.warmUp,
    ...(measure.length > 0 && { measure }),
    sweep: { ...sweep, replications: file.sweep.replications },
    ...(file.expect && { expect: file.expect }),
  };
}

function resolveCluster(file: ClusterFile, workload: WorkloadConfig): ClusterConfig {
  const { cores, speed, wakeAfterUs, wakeUs, spinUs } = file.clientCpu;
  return {
    topology: file.topology,
    ...(file.distribution && { distribution: file.distribution }),
    members: file.members.map((member) => resolveMember(member, file)),
    ...(file.variant.name !== STOCK_ETCD && { variant: file.variant }),
    prefill: file.prefill && resolvePrefill(file.prefill, workload),
    apiservers: file.apiservers,
    leader: file.leader,
    sharedCores: file.sharedCores,
    sharedDisk: file.sharedDisk,
    switchCosts: file.switch,
    clientCores: cores,
    clientSpeed: speed,
    clientWakeUp: { afterUs: wakeAfterUs, costUs: wakeUs, spinUs },
  };
}

function resolveMember(member: MemberFile, cluster: ClusterFile): MemberSetting {
  const version = member.version ?? cluster.version;
  const cpu = { ...CPU_DEFAULTS, ...cluster.cpu, ...member.cpu };
  const memoryLimitBytes = member.memoryLimitBytes ?? cluster.memoryLimitBytes;
  const inRelease = (release: EtcdVersion): ReleaseConfig => ({
    raft: resolveRaft(release, cluster.raft, member.raft),
    cpu: { ...COSTS_BY_VERSION[release], ...cluster.cpu.costs, ...member.cpu?.costs },
  });
  const releases = {
    '3.4': inRelease('3.4'),
    '3.5': inRelease('3.5'),
    '3.6': inRelease('3.6'),
    '3.7': inRelease('3.7'),
  };
  return {
    name: member.name,
    ...(member.etcdName !== undefined && { etcdName: member.etcdName }),
    ...(member.spare && { spare: true }),
    version,
    // The cluster's patch belongs to the cluster's release.
    patch: member.patch ?? (version === cluster.version ? cluster.patch : undefined),
    ...releases[version],
    disk: member.disk ?? cluster.disk,
    ...(memoryLimitBytes !== undefined && { memoryLimitBytes }),
    tls: roundTripsOf(cluster.tls),
    releases,
    cores: cpu.cores,
    speed: cpu.speed,
    quotaPeriodUs: cpu.quotaPeriodUs,
    cpuNeighbours: cpu.neighbours && { busyRatio: cpu.neighbours.busy, burstUs: cpu.neighbours.burstUs },
  };
}

/** @param workload says how many nodes a Kubernetes cluster has; with any other workload, it has the default number */
export function resolvePrefill(
  prefill: NonNullable<ClusterFile['prefill']>,
  workload: Partial<WorkloadConfig> = {},
): Prefill {
  if (prefill === 'kubernetes') {
    const { nodes, events } = optionValues(KUBERNETES, workload.kind === 'kubernetes' ? (workload.options ?? {}) : {});
    return prefillOf('/registry/', usualObjects(nodes, events), USUALLY_FREE);
  }
  const { free, ...rest } = prefill;
  return { ...rest, freeRatio: free };
}

/** Whether the prefilled database leaves a member no room, so that writes are rejected from the start. */
export function startsOverQuota({ cluster: { prefill, members } }: ResolvedScenario): boolean {
  return prefill !== undefined && members.some(({ raft }) => prefill.sizeBytes >= raft.quotaBackendBytes);
}

const CPU_DEFAULTS = optionValues(CPU, {});
const RAFT_DEFAULTS = optionValues(RAFT, {});

/** A member's own setting overrides the cluster's, and that overrides the version's. */
export function resolveRaft(version: EtcdVersion, cluster: RaftFile = {}, member: RaftFile = {}): RaftSettings {
  const { autoCompactionMode, autoCompactionRetention, ...settings } = {
    ...RAFT_DEFAULTS,
    ...RAFT_BY_VERSION[version],
    ...cluster,
    ...member,
  };
  return {
    ...settings,
    electionTimeoutMaxUs: settings.electionTimeoutMaxUs ?? 2 * settings.electionTimeoutUs,
    autoCompaction: autoCompactionRetention,
  };
}

const TLS_ROUND_TRIPS = { off: 0, '1.2': 2, '1.3': 1 } as const;

function roundTripsOf({ clients, members }: ClusterFile['tls']): TlsRoundTrips | undefined {
  if (clients === 'off' && members === 'off') return undefined;
  return { clients: TLS_ROUND_TRIPS[clients], members: TLS_ROUND_TRIPS[members] };
}

function resolveClient({ client, cluster, workload }: ScenarioFile): ClientConfig {
  const { retry, version, patch, ...settings } = client;
  const { attempts, backoffUs, jitter } = retry;
  const { clientVersion, options = {} } = workloads.find(({ kind }) => kind === workload.kind) ?? {};
  const defaultRelease = clientVersion?.(optionValues(options, workload.options)) ?? cluster;
  return {
    ...settings,
    release:
      version === undefined
        ? clientRelease(defaultRelease.version, patch ?? defaultRelease.patch)
        : clientRelease(version, patch),
    keepaliveTimeUs: settings.keepaliveTimeUs && Math.max(settings.keepaliveTimeUs, MIN_KEEPALIVE_US),
    tlsRoundTrips: TLS_ROUND_TRIPS[cluster.tls.clients],
    retry: { attempts, backoffUs, jitterRatio: jitter },
  };
}

function resolveFaults(faults: readonly FaultFile[]): readonly FaultConfig[] {
  let randomStreams = 0;
  return faults.map(({ at, everyUs = 0, forUs = 0, ...fault }) => ({
    ...fault,
    atUs: at?.minUs ?? everyUs,
    everyUs,
    forUs,
    ...(at !== undefined && at.maxUs > at.minUs && { drawnAt: { ...at, stream: `faults/${randomStreams++}/at` } }),
  }));
}
