/*
 * Answers "local member, all members, one Service or the proxy?" for the cluster that `advise` was given. Each of these *routings*
 * is run without a fault, and with each of three faults at each voter in turn.
 *
 * A routing is an architecture and not a flag, and the proxy is experimental. So the result is shown, and is not among the changes.
 *
 * Model: `advise` compares the ways to route requests to etcd under a light load of puts and gets, without watches. A real API
 * server is also affected by stalled watches, and a load balancer in front of it eventually moves users to another API server. The
 * `one-sick-member` scenario includes both effects.
 */

import type { ReportSection } from '../../explain/report/section.ts';
import { significantDigitsText } from '../../report/numbers.ts';
import { mean } from '../../run/index.ts';
import { changed, type Document } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { votersOf } from '../../scenario/voters.ts';
import { sentences } from '../../words/list.ts';
import { percentText } from '../../words/number.ts';
import type { Runner } from './runner.ts';
import { type Checked, withRunTime, withSteadyDisks } from './variant.ts';

const FAULTS = [
  { action: 'crash', heading: 'crashes' },
  { action: 'pause', heading: 'hangs' },
  { action: 'partition', heading: 'loses its peers' },
] as const;

const FAULT_AT_SEC = 3;
const FAULT_SEC = 20;
const TIMEOUT_SEC = 1;
const RATE_PER_SEC = 10;

const LOCAL_MEMBER = 'local member';
/** A harm that these short runs cannot show. */
const STRANDED_KUBELETS =
  'With only the local member, a fault of about a minute also makes nodes NotReady, since kubelets stay with their API server.';

/** The results of one routing. */
export interface RoutingRow {
  readonly name: string;
  /** Whether the cluster uses this routing now. */
  readonly isToday: boolean;
  /** The mean request latency without a fault. */
  readonly latencyMs: number;
  /** By the fault's action: the share of the requests during the fault that fail or time out, in the mean over the voters. */
  readonly lostRatios: Readonly<Record<string, number>>;
}

interface Routing {
  readonly name: string;
  /** Undefined: each API server has its local member. */
  readonly endpoints: readonly string[] | undefined;
  readonly balancer: string;
  readonly proxy: boolean;
}

/** Measures each routing. Empty if the scenario has no API servers, or if its cluster does not survive the loss of a member. */
export async function compareRoutings(runner: Runner, { document, scenario }: Checked): Promise<readonly RoutingRow[]> {
  const voters = votersOf(scenario).map(({ name }) => name);
  if (voters.length < 3 || !hasApiServers(scenario)) return [];
  const loaded = changed(withRunTime(withSteadyDisks(document), FAULT_AT_SEC + FAULT_SEC + TIMEOUT_SEC), {
    'cluster.prefill': undefined,
    expect: undefined,
    workload: {
      kind: 'open-loop',
      operations: { put: 1, lget: 1 },
      rate: `${RATE_PER_SEC}/s`,
      arrivals: 'even',
      timeout: `${TIMEOUT_SEC}s`,
    },
  });

  const routings = routingsFor(scenario, voters);
  const rows: RoutingRow[] = [];
  for (const routing of routings) {
    const { name, endpoints, balancer, proxy } = routing;
    const routed = changed(loaded, {
      'client.endpoints': endpoints,
      'client.balancer': balancer,
      'client.proxy': proxy,
    });
    rows.push({ name, isToday: isToday(routing, scenario), ...(await measure(runner, routed, voters)) });
  }
  if (rows.some((row) => row.isToday)) return rows;
  return [{ name: 'as configured', isToday: true, ...(await measure(runner, loaded, voters)) }, ...rows];
}

function hasApiServers({ cluster, client, workload }: ResolvedScenario): boolean {
  const isKubernetes = workload.kind === 'kubernetes' || cluster.distribution !== undefined;
  return isKubernetes || cluster.topology === 'stacked' || client.endpoints !== undefined || client.proxy === true;
}

function routingsFor({ cluster }: ResolvedScenario, endpoints: readonly string[]): readonly Routing[] {
  const local = { name: LOCAL_MEMBER, endpoints: undefined, balancer: 'round-robin', proxy: false };
  return [
    ...(cluster.topology === 'stacked' ? [local] : []),
    { name: 'all members', endpoints, balancer: 'round-robin', proxy: false },
    { name: 'one Service', endpoints, balancer: 'service', proxy: false },
    { name: 'proxy, follow-leader', endpoints, balancer: 'follow-leader', proxy: true },
    { name: 'proxy, nearest-healthy', endpoints, balancer: 'nearest-healthy', proxy: true },
  ];
}

function isToday({ endpoints, balancer, proxy }: Routing, { cluster, client }: ResolvedScenario): boolean {
  if (cluster.topology === 'stacked' && client.endpoints === undefined) return endpoints === undefined;
  const hasAll = endpoints?.every((name) => client.endpoints?.includes(name) ?? true) ?? false;
  return hasAll && balancer === client.balancer.name && proxy === (client.proxy ?? false);
}

/** All runs have one seed, so that a client that is pinned to a random member is hit by exactly one of the voters' faults. */
async function measure(
  runner: Runner,
  document: Document,
  voters: readonly string[],
): Promise<Pick<RoutingRow, 'latencyMs' | 'lostRatios'>> {
  const faults = FAULTS.flatMap(({ action }) => voters.map((target) => ({ at: `${FAULT_AT_SEC}s`, action, target })));
  const documents = [document, ...faults.map((fault) => changed(document, { faults: [fault] }))];
  const [calm, ...troubled] = await runner.results(
    documents.map((each) => ({ document: each, probe: 'latencies', replication: 0 })),
  );

  const lost = troubled.map(({ metrics }) =>
    Math.min(1, (metrics['errors']?.value ?? Number.NaN) / (RATE_PER_SEC * FAULT_SEC)),
  );
  return {
    latencyMs: mean(Object.values(calm!.samples).flat()),
    lostRatios: Object.fromEntries(
      FAULTS.map(({ action }) => [action, mean(lost.filter((_, i) => faults[i]!.action === action))]),
    ),
  };
}

const meanLostRatio = ({ lostRatios }: RoutingRow): number => mean(Object.values(lostRatios));

/** The routings that lose under half as many requests as the current one. So few runs cannot resolve a smaller difference. */
export function saferRoutings(rows: readonly RoutingRow[]): readonly RoutingRow[] {
  return rows.filter((row) => rows.some((today) => today.isToday && meanLostRatio(row) < meanLostRatio(today) / 2));
}

export function routingSection(rows: readonly RoutingRow[], { cluster }: ResolvedScenario): readonly ReportSection[] {
  const today = rows.find((row) => row.isToday);
  if (today === undefined) return [];
  const better = saferRoutings(rows);
  const setsTheFlag = cluster.distribution !== undefined && cluster.distribution !== 'kubeadm';
  return [
    {
      question: ['Local member, all members, one Service or the proxy?'],
      answer: `While one member is sick, ${percentText(meanLostRatio(today))} of the requests are lost today.`,
      reason:
        better.length === 0
          ? 'No other way to etcd halves that.'
          : `These at least halve that: ${better.map((row) => `${row.name} (${percentText(meanLostRatio(row))})`).join('; ')}.${better.some(({ name }) => name.startsWith('proxy')) ? ' The proxy is experimental.' : ''}`,
      table: {
        head: ['', 'mean latency', ...FAULTS.map(({ heading }) => `one ${heading}`)],
        rows: rows.map(({ name, isToday, latencyMs, lostRatios }) => ({
          cells: [
            isToday ? `${name} (today)` : name,
            `${significantDigitsText(latencyMs, 3)} ms`,
            ...FAULTS.map(({ action }) => percentText(lostRatios[action]!)),
          ],
        })),
      },
      notes: [
        `Lost requests fail or take over ${TIMEOUT_SEC} s. Each fault hit each voter once for ${FAULT_SEC} s, under ${RATE_PER_SEC} puts and gets per second instead of the workload. The latency is without a fault.`,
        sentences(
          today.name === LOCAL_MEMBER ? STRANDED_KUBELETS : '',
          'The proxy is experimental, and its own failures are not simulated: see docs/guides/leader-proxy.md.',
          setsTheFlag
            ? `The distribution ${cluster.distribution} sets --etcd-servers itself, so you may not have this choice.`
            : '',
        ),
      ],
    },
  ];
}
