/*
 * The last step of reading a scenario: turns the checked file into a `ResolvedScenario` (config.ts), which the simulator runs.
 * parse.ts calls `resolve`. Nothing can fail here, since checks.ts has already rejected what is invalid.
 *
 * In the file, a value may be given for one member, for the whole cluster, or not at all. To *resolve* it is to pick the one that applies:
 * the member's value, or else the cluster's, or else the default of the member's etcd release.
 *
 * Example: with `cluster.raft.election-timeout: 2s`, and `raft: { election-timeout: 5s }` for m3, the resolved members m1 and m2 have
 * an `electionTimeoutUs` of 2,000,000, and m3 has 5,000,000.
 */

import { optionValues } from '../engine/index.ts';
import type { ClientConfig } from '../model/client/config.ts';
import { clientRelease, MIN_KEEPALIVE_US } from '../model/client/release.ts';
import type { EtcdVersion, RaftSettings, ReleaseConfig, TlsRoundTrips } from '../model/etcd/config.ts';
import { type Prefill, prefillOf } from '../model/etcd/database/prefill.ts';
import { STOCK_ETCD } from '../model/etcd/variant.ts';
import type { FaultConfig } from '../model/faults/config.ts';
import type { WorkloadConfig } from '../model/workload/config.ts';
import { OPTIONS as KUBERNETES } from '../model/workload/kubernetes/options.ts';
import { USUAL_FREE_RATIO, usualObjects } from '../model/workload/kubernetes/usual-objects.ts';
import { builtInWorkload } from './built-ins.ts';
import { type ClusterFile, CPU_DEFAULTS, type MemberFile, RAFT, type RaftFile } from './cluster.ts';
import type { ClusterConfig, MemberSetting, ResolvedScenario, SweepConfig } from './config.ts';
import { COSTS_BY_VERSION, RAFT_BY_VERSION } from './etcd-defaults.ts';
import { targetsOf } from './fault-targets.ts';
import { requestedBy } from './on-request.ts';
import { resolveNetwork } from './resolve-network.ts';
import type { ScenarioFile } from './schema.ts';

/** A run without `stop.after` ends after ten minutes of virtual time at the latest. */
const DEFAULT_STOP_US = 600_000_000;

const RAFT_DEFAULTS = optionValues(RAFT, {});

/** The round trips that a TLS handshake adds to a new connection, by TLS version. */
const TLS_ROUND_TRIPS = { off: 0, '1.2': 2, '1.3': 1 } as const;

/**
 * Turns a checked scenario file into the simulator's configuration.
 *
 * @param sweep the axes and cells that `readSweep` found, with their values as written
 */
export function resolve(file: ScenarioFile, sweep: Omit<SweepConfig, 'replications'> = { axes: [] }): ResolvedScenario {
  const cluster = resolveCluster(file.cluster, file.workload);
  // Some metrics are only measured on request: if `measure` or an assertion names them.
  const requested = requestedBy([...(file.measure ?? []), ...(file.expect ?? [])]);
  const measure = requested.length > 0 ? requested : undefined;

  return {
    name: file.name,
    description: file.description ?? '',
    seed: file.seed,
    cluster,
    network: resolveNetwork(file.network, cluster, file.cluster.members),
    client: resolveClient(file),
    workload: file.workload,
    faults: resolveFaults(file),
    stop: { whenDone: file.stop.whenDone, afterUs: file.stop.afterUs ?? DEFAULT_STOP_US },
    warmUp: file.warmUp,
    ...optional('measure', measure),
    sweep: { ...sweep, replications: file.sweep.replications },
    ...optional('expect', file.expect),
  };
}

function resolveCluster(file: ClusterFile, workload: WorkloadConfig): ClusterConfig {
  const { cores, speed, wakeAfterUs, wakeUs, spinUs } = file.clientCpu;
  const variant = file.variant.name === STOCK_ETCD ? undefined : file.variant;
  return {
    topology: file.topology,
    ...optional('distribution', file.distribution),
    members: file.members.map((member) => resolveMember(member, file)),
    ...optional('variant', variant),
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

/** The etcd release that a member runs. */
export function resolveRelease(
  member: MemberFile,
  cluster: Pick<ClusterFile, 'version' | 'patch'>,
): Pick<MemberSetting, 'version' | 'patch'> {
  const version = member.version ?? cluster.version;
  // The cluster's patch number belongs to the cluster's release, so a member of another release does not inherit it.
  return { version, patch: member.patch ?? (version === cluster.version ? cluster.patch : undefined) };
}

function resolveMember(member: MemberFile, cluster: ClusterFile): MemberSetting {
  const { version, patch } = resolveRelease(member, cluster);
  const releases = resolveReleases(member, cluster);
  const cpu = { ...CPU_DEFAULTS, ...cluster.cpu, ...member.cpu };

  return {
    name: member.name,
    ...optional('etcdName', member.etcdName),
    ...optional('spare', member.spare ? true : undefined),
    version,
    patch,
    raft: releases[version].raft,
    cpu: releases[version].cpu,
    disk: member.disk ?? cluster.disk,
    ...optional('memoryLimitBytes', member.memoryLimitBytes ?? cluster.memoryLimitBytes),
    tls: roundTripsOf(cluster.tls),
    releases,
    cores: cpu.cores,
    speed: cpu.speed,
    quotaPeriodUs: cpu.quotaPeriodUs,
    cpuNeighbours: cpu.neighbours && { busyRatio: cpu.neighbours.busy, burstUs: cpu.neighbours.burstUs },
  };
}

/** A member's Raft settings and CPU costs under every release of etcd, since the member may be upgraded during the run. */
function resolveReleases(member: MemberFile, cluster: ClusterFile): Readonly<Record<EtcdVersion, ReleaseConfig>> {
  const under = (release: EtcdVersion): ReleaseConfig => ({
    raft: resolveRaft(release, cluster.raft, member.raft),
    cpu: { ...COSTS_BY_VERSION[release], ...cluster.cpu.costs, ...member.cpu?.costs },
  });
  return { '3.4': under('3.4'), '3.5': under('3.5'), '3.6': under('3.6'), '3.7': under('3.7') };
}

/**
 * Resolves `cluster.prefill`, the content of the database before the run. The word `kubernetes` stands for the usual objects of a
 * Kubernetes cluster.
 *
 * @param workload gives that cluster's number of nodes if it is the Kubernetes workload; otherwise the default number applies
 */
export function resolvePrefill(
  prefill: NonNullable<ClusterFile['prefill']>,
  workload: Partial<WorkloadConfig> = {},
): Prefill {
  if (prefill === 'kubernetes') {
    const written = workload.kind === 'kubernetes' ? workload.options : undefined;
    const { nodes, events } = optionValues(KUBERNETES, written ?? {});
    return prefillOf('/registry/', usualObjects(nodes, events), USUAL_FREE_RATIO);
  }
  const { free, ...rest } = prefill;
  return { ...rest, freeRatio: free };
}

/** Whether the prefilled database leaves a member no room, so that writes are rejected from the start. */
export function startsOverQuota({ cluster: { prefill, members } }: ResolvedScenario): boolean {
  return prefill !== undefined && members.some(({ raft }) => prefill.sizeBytes >= raft.quotaBackendBytes);
}

/** A member's own setting overrides the cluster's setting, which overrides the default of the release. */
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

/** Returns undefined if neither clients nor members use TLS. */
function roundTripsOf({ clients, members }: ClusterFile['tls']): TlsRoundTrips | undefined {
  if (clients === 'off' && members === 'off') return undefined;
  return { clients: TLS_ROUND_TRIPS[clients], members: TLS_ROUND_TRIPS[members] };
}

function resolveClient(file: ScenarioFile): ClientConfig {
  const { retry, version, patch, ...settings } = file.client;
  return {
    ...settings,
    release: resolveClientRelease(file),
    // gRPC raises a shorter keepalive time to its minimum. Without a keepalive time, no pings are sent.
    keepaliveTimeUs: settings.keepaliveTimeUs && Math.max(settings.keepaliveTimeUs, MIN_KEEPALIVE_US),
    tlsRoundTrips: TLS_ROUND_TRIPS[file.cluster.tls.clients],
    retry: { attempts: retry.attempts, backoffUs: retry.backoffUs, jitterRatio: retry.jitter },
  };
}

/** The release of etcd's client library: `client.version`, or else the one that the workload's program uses, or else the cluster's. */
function resolveClientRelease({ client, cluster, workload }: ScenarioFile): ClientConfig['release'] {
  if (client.version !== undefined) return clientRelease(client.version, client.patch);

  const builtIn = builtInWorkload(workload);
  const { version, patch } = builtIn?.clientVersion?.(builtIn.values) ?? cluster;
  return clientRelease(version, client.patch ?? patch);
}

function resolveFaults(file: ScenarioFile): readonly FaultConfig[] {
  const resolved: FaultConfig[] = [];
  let randomTimes = 0;
  for (const written of file.faults) {
    const { at, everyUs = 0, forUs = 0, ...rest } = written;
    // A repeated fault without `at` is first injected after one period.
    const fault = { ...rest, ...targetsOf(written, file), atUs: at?.minUs ?? everyUs, everyUs, forUs };
    if (at !== undefined && at.maxUs > at.minUs) {
      // Each run draws a time from the range. Only such faults are counted, so adding a fault with a fixed time changes no draw.
      resolved.push({ ...fault, drawnAt: { ...at, stream: `faults/${randomTimes++}/at` } });
    } else {
      resolved.push(fault);
    }
  }
  return resolved;
}

/** An optional property, to be spread into an object: `{ key: value }`, or nothing if the value is undefined. */
function optional<Key extends string, const Value>(key: Key, value: Value | undefined): { [K in Key]?: Value } {
  const property: { [K in Key]?: Value } = {};
  if (value !== undefined) property[key] = value;
  return property;
}
