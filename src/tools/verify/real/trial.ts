/*
 * Runs one trial on real etcd (and Kubernetes) processes on this machine, for comparison with the simulation.
 */

import type { StepAttempt } from '../../../analysis/verify/observed.ts';
import type { FaultPeriod } from '../../../run/impact/episodes.ts';
import type { ResolvedScenario } from '../../../scenario/index.ts';
import { nowUs, sleepUntil } from './clock.ts';
import type { KubernetesPrograms } from './control-plane.ts';
import { LONG_CONNECTED_US, RealCluster, type RealMember } from './etcd-cluster.ts';
import { never } from './fault-env.ts';
import { needsStrace } from './faults.ts';
import { RealInjector } from './injector.ts';
import { type RealNetwork, topologyOf } from './links.ts';
import { RealLoad } from './load.ts';
import { type Conditions, watchMachine } from './machine-watch.ts';
import { NEED_LONG_CONNECTIONS } from './membership.ts';
import { Namespaces } from './namespaces.ts';
import { type Overhead, OverheadMeter } from './overhead.ts';
import type { Processes } from './processes.ts';
import { RealKubernetes } from './real-kubernetes.ts';
import { Relays } from './relays.ts';
import type { WorkloadRecord } from './workload.ts';

export type NetworkKind = 'namespaces' | 'loopback';

/** One run of a scenario on real servers. Plain data, which is sent to another process. */
export interface TrialOptions {
  readonly scenario: ResolvedScenario;
  /** The number of the simulated run whose random operations and arrival times the trial repeats. */
  readonly replication: number;
  readonly network: NetworkKind;
  /** The path of the etcd binary. */
  readonly etcd: string;
  /** The path of the Go program that sends requests through clientv3; without it, the clients use grpc-js. */
  readonly driver?: string | undefined;
  /** The path of leader-proxy, if API servers reach etcd through it. */
  readonly proxy?: string | undefined;
  /** Undefined unless the workload needs them. */
  readonly kubernetes: KubernetesPrograms | undefined;
  /** Whether logs, scrapes and the status are wanted. */
  readonly keepsFiles: boolean;
}

/** What happened in a trial. Times count from the start of the workload. */
export interface Trial extends WorkloadRecord {
  /** When members became the leader. */
  readonly electedUs: readonly number[];
  /** When faults were injected, in order. */
  readonly injectionsUs: readonly number[];
  /** How long each injection was in force. */
  readonly faults?: readonly FaultPeriod[];
  /** What became of each injection of a fault. */
  readonly attempts?: readonly StepAttempt[];
  readonly endUs: number;
  readonly timeline: readonly { readonly timeMs: number; readonly text: string }[];
  /** How loaded the machine was. */
  readonly conditions: Conditions;
  /** The latency that the clients and the emulated network added to requests. */
  readonly overhead: Overhead;
  /** One message per member that has exited unexpectedly. */
  readonly failures: readonly string[];
  /** The members that joined late, because their first request to publish themselves timed out. */
  readonly latePublishers?: readonly string[];
  /** Logs, scrapes and the members' status, by file name; empty without `keepsFiles`. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Runs a trial. Its timers and servers keep running afterwards, so the calling process has to exit.
 *
 * @param onStart is called when the workload starts
 * @throws TrialFailed
 */
export async function runTrial(options: TrialOptions, processes: Processes, onStart: () => void): Promise<Trial> {
  // Set up the network, the cluster and the workload.
  const { scenario, kubernetes, keepsFiles } = options;
  const seed = `${scenario.seed}/${options.replication}`;
  const topology = { ...topologyOf(scenario), seed };
  const network: RealNetwork = await (options.network === 'namespaces'
    ? Namespaces.open(processes, topology)
    : Relays.open(topology));
  const cluster = await RealCluster.start(scenario.cluster, { processes, network, command: () => [options.etcd] });
  const workload =
    kubernetes === undefined
      ? new RealLoad(scenario, cluster, { seed, driver: options.driver })
      : new RealKubernetes(scenario, cluster, { kubernetes, proxy: options.proxy });
  await workload.prepare();
  const meter = await OverheadMeter.start(cluster, { isTraced: scenario.faults.some(needsStrace) });
  // The simulated members have been connected for long, and real etcd refuses to change its members until they have too.
  if (scenario.faults.some(({ action }) => NEED_LONG_CONNECTIONS.includes(action))) {
    await sleepUntil(cluster.connectedUs + LONG_CONNECTED_US);
  }
  const scrapes = keepsFiles ? await scrapesOf(cluster, 'start') : {};

  // Run the workload and the faults. Reading how late packets were resets that measurement, so that it excludes the setup.
  await network.lateness();
  onStart();
  const endWatch = watchMachine(processes.folder);
  const startUs = nowUs();
  const notes = [{ atUs: startUs, text: `start: ${cluster.leader?.name ?? 'nobody'} leads` }];
  const faultEnv = {
    cluster,
    topology,
    workload,
    note: (text: string) => void notes.push({ atUs: nowUs(), text }),
  };
  const injectionsUs: number[] = [];
  const injector = new RealInjector(faultEnv, () => injectionsUs.push(nowUs() - startUs));
  // A fault ends the trial only by throwing.
  await Promise.race([
    sleepUntil(startUs + scenario.stop.afterUs),
    workload.run(startUs).then(() => scenario.stop.whenDone || never()),
    injector.run(scenario.faults, startUs).then(never),
  ]);

  // Collect the results.
  const endUs = nowUs() - startUs;
  const record = workload.end();
  const elections = cluster.roles.filter(({ role, atUs }) => role === 'leader' && atUs >= startUs);
  const events = [
    ...notes,
    ...elections.map(({ atUs, member, term }) => ({ atUs, text: `${member} leads in term ${term}` })),
  ];
  return {
    ...record,
    electedUs: elections.map(({ atUs }) => atUs - startUs),
    injectionsUs: injectionsUs.filter((atUs) => atUs <= endUs),
    faults: injector.periods.map((period) => ({
      ...period,
      fromUs: period.fromUs - startUs,
      endUs: period.endUs - startUs,
    })),
    attempts: structuredClone(injector.attempts),
    overhead: meter.overheadOf(record.requests, startUs),
    endUs,
    timeline: events
      .sort((a, b) => a.atUs - b.atUs)
      .map(({ atUs, text }) => ({ timeMs: (atUs - startUs) / 1000, text })),
    failures: cluster.members.flatMap(({ failure }) => failure ?? []),
    latePublishers: cluster.members.filter(({ hasFailedToPublish }) => hasFailedToPublish).map(({ name }) => name),
    conditions: { ...endWatch(), packetLatenessMs: (await network.lateness()) / 1000 },
    files: keepsFiles
      ? { ...scrapes, ...(await scrapesOf(cluster, 'end')), ...(await statusOf(cluster)), ...processes.logs() }
      : {},
  };
}

/** Each member's /metrics, by file name. A member that is down or paused is left out. */
async function scrapesOf({ members }: RealCluster, when: string): Promise<Record<string, string>> {
  const scrapes = await successfulAnswers(members, async ({ name, url }) => {
    const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(1000) });
    const text = await response.text();
    return [`${name}-${when}.prom`, text] as const;
  });
  return Object.fromEntries(scrapes);
}

/**
 * The members' status as `etcdctl endpoint status -w json` prints it. Ids are too large for JavaScript's numbers, so they stay
 * strings until their quotes are removed from the JSON.
 */
async function statusOf({ members }: RealCluster): Promise<Record<string, string>> {
  const statuses = await successfulAnswers(members, async (member) => {
    const { header, ...status } = await member.ask('Status', {}, 1e6);
    const { clusterId, memberId, revision, raftTerm } = header;
    const known = Object.entries(status).filter(([, value]) => value !== '0' && String(value) !== '');
    const named = { cluster_id: clusterId, member_id: memberId, revision, raft_term: raftTerm };
    return { Endpoint: member.url, Status: { header: named, ...Object.fromEntries(known) } };
  });
  return { 'status.json': `${JSON.stringify(statuses).replace(/"(\d+)"/g, '$1')}\n` };
}

async function successfulAnswers<Answer>(members: readonly RealMember[], ask: (member: RealMember) => Promise<Answer>) {
  const results = await Promise.allSettled(members.filter(({ isUp }) => isUp).map(ask));
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}
