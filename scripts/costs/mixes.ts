/* A *mix* is a load of writes, lists, watchers and lease renewals on three members that each have a CPU quota. This file runs one, for real or simulated. */

import { median, sum } from 'd3-array';
import { Observations, parseScenario, runScenario } from '../../src/index.ts';
import type { RunTrial, Trial, TrialStream } from './cpu-trial.ts';

export interface Mix {
  readonly name: string;
  /** Between members, one way. */
  readonly delayMs: number;
  readonly valueBytes: number;
  readonly writesPerSec: number;
  readonly listsPerSec: number;
  readonly listedKeys: number;
  readonly watchers: number;
  readonly previousValues: boolean;
  readonly leases: number;
  /** The watchers share this many clients, and so do the leases. Under round robin, a third of them use each member. */
  readonly connections: number;
}

export interface Outcome {
  /** A failed write counts with the time that it took. */
  readonly writeMedianMs: number;
  readonly leaderCores: number;
  readonly failedWrites?: number;
}

export const BALANCERS = ['round-robin', 'pick-leader'] as const;
export type Balancer = (typeof BALANCERS)[number];

/** Each member's quota. */
export const CORES = 0.3;
export const LENGTH_SEC = 9;
/** In a scenario, the leases are granted during this time. */
export const SET_UP_SEC = 1;
const TIMEOUT_SEC = 5;

export const WRITES_ALONE: Mix = {
  name: 'writes',
  delayMs: 0,
  valueBytes: 4000,
  writesPerSec: 20,
  listsPerSec: 0,
  listedKeys: 0,
  watchers: 0,
  previousValues: false,
  leases: 0,
  connections: 3,
};

/** The simulated machine's `cluster.cpu`. */
interface Machine {
  readonly speed: number;
  readonly costs?: Readonly<Record<string, string>>;
}

export const rounded = (value: number): number => Number(value.toPrecision(3));

export function trialOf(mix: Mix, balancer: Balancer): Trial {
  const { valueBytes, watchers, previousValues, connections, delayMs } = mix;
  const to = balancer === 'pick-leader' ? 'leader' : 'all';
  const planned: TrialStream[] = [
    { operation: 'put', to, prefix: '/app', keys: 20, valueBytes, ratePerSec: mix.writesPerSec },
    { operation: 'list', to, prefix: '/list', keys: mix.listedKeys, valueBytes, ratePerSec: mix.listsPerSec },
    { operation: 'watch', to, connections, prefix: '/app', callers: watchers, previousValues },
    { operation: 'renew', to, connections: Math.min(connections, mix.leases), callers: mix.leases },
  ];
  const streams = planned.filter(({ ratePerSec, callers }) => ratePerSec || callers);
  return { cores: CORES, delayMs, lengthMs: 1000 * LENGTH_SEC, streams };
}

export function measureMix(runTrial: RunTrial, mix: Mix, balancer: Balancer): Outcome {
  const { streams, cpuUs, seconds } = runTrial(trialOf(mix, balancer));
  return {
    writeMedianMs: rounded(streams[0]!.medianMs),
    leaderCores: rounded(cpuUs[0] / 1e6 / seconds),
    failedWrites: streams[0]!.failures,
  };
}

export function simulateMix(mix: Mix, balancer: Balancer, machine: Machine): Outcome {
  const leaderUs: number[] = [];
  const observations = new Observations();
  observations.subscribe('usage', (event) => {
    if (event.member === 'm1') leaderUs.push(event.busyUs);
  });
  const scenario = parseScenario(JSON.stringify(scenarioOf(mix, balancer, machine)));
  const { result, history } = runScenario(scenario, { observations, history: true });
  const writes = history!.filter(({ request }) => request.kind === 'put');
  const samplesPerSec = 10;
  const underLoadUs = sum(leaderUs.slice(samplesPerSec * SET_UP_SEC, samplesPerSec * (SET_UP_SEC + LENGTH_SEC)));
  return {
    writeMedianMs: rounded(
      median(writes, ({ invokedUs, returnedUs }) => (returnedUs ?? Number.POSITIVE_INFINITY) - invokedUs)! / 1000,
    ),
    leaderCores: rounded(underLoadUs / 1e6 / LENGTH_SEC),
    failedWrites: result.metrics['errors_writes']!.value,
  };
}

const MEMBERS = ['m1', 'm2', 'm3'];

/** The sections of a scenario that describe the real trials' machine: members and client share its two cores. */
export function clusterOf(balancer: Balancer, { speed, costs }: Machine, delayMs = 0): object {
  // As in scenarios/reproduce/costs.yaml.
  const cpu = { speed, costs: { commit: '500us', ...costs } };
  const links = MEMBERS.flatMap((from) =>
    MEMBERS.filter((to) => to !== from).map((to) => ({ from, to, delay: `${delayMs}ms` })),
  );
  return {
    cluster: { members: 3, leader: 'm1', disk: 'memory', raft: { 'election-timeout': '5s' }, 'shared-cores': 2, cpu },
    network: { 'base-latency': '10us', links: delayMs > 0 ? links : [] },
    // A Go client needs almost as much CPU time to receive a list as the member to send it (measurements/profiles/).
    client: {
      balancer: balancer === 'pick-leader' ? { name: 'fixed', to: 'leader' } : 'round-robin',
      'byte-cpu': '1.3ns',
    },
  };
}

export function scenarioOf(mix: Mix, balancer: Balancer, machine: Machine): object {
  const calls = {
    'value-size': `${mix.valueBytes}B`,
    at: `${SET_UP_SEC}s`,
    for: `${LENGTH_SEC}s`,
    arrivals: 'even',
    timeout: `${TIMEOUT_SEC}s`,
  };
  const streams: Record<string, object> = {
    writes: { operation: 'put', prefix: '/app/', keys: 20, rate: `${mix.writesPerSec}/s`, ...calls },
  };
  if (mix.listsPerSec > 0)
    streams['lists'] = { operation: 'list', keys: mix.listedKeys, rate: `${mix.listsPerSec}/s`, ...calls };

  // As on the real side, watchers and leases are spread exactly evenly.
  const served = balancer === 'pick-leader' ? ['m1'] : MEMBERS;
  for (const to of served) {
    const shareOf = (callers: number) => ({
      to,
      callers: callers / served.length,
      connections: Math.min(mix.connections, callers) / served.length,
    });
    const watch = { operation: 'watch', prefix: '/app/', 'previous-values': mix.previousValues };
    if (mix.watchers > 0) streams[`watchers-${to}`] = { ...watch, ...shareOf(mix.watchers) };
    if (mix.leases > 0) streams[`leases-${to}`] = { operation: 'lease', ttl: '2s', keys: 0, ...shareOf(mix.leases) };
  }

  return {
    name: mix.name,
    ...clusterOf(balancer, machine, mix.delayMs),
    faults: MEMBERS.map((target) => ({ at: '0s', action: 'cpu-limit', target, cores: CORES })),
    workload: { kind: 'mixed', streams },
    stop: { after: `${SET_UP_SEC + LENGTH_SEC + TIMEOUT_SEC}s` },
  };
}
