/*
 * Draws *mixes* of writes, lists, watchers and lease renewals, and describes each as a scenario and as a trial on real members.
 *
 * A mix's *demand* is the CPU time that a lone leader would need for it, as a share of its quota. It is estimated by arithmetic
 * on the table of costs, so the model has no say in which mixes are drawn.
 */

import seedrandom from 'seedrandom';
import type { Trial, TrialStream } from './cpu-trial.ts';

export interface Mix {
  readonly name: string;
  readonly valueBytes: number;
  readonly writesPerSec: number;
  readonly listsPerSec: number;
  readonly listedKeys: number;
  readonly watchers: number;
  readonly previousValues: boolean;
  readonly leases: number;
}

export const BALANCERS = ['round-robin', 'pick-leader'] as const;
export type Balancer = (typeof BALANCERS)[number];

export const LENGTH_SEC = 9;
/** In a scenario, the leases are granted and the watches opened during this time. */
export const SET_UP_SEC = 1;
const CORES = 0.3;
const MIXES = 12;
const DEMAND = { lowest: 0.25, highest: 2.5 };
/** Watchers and leases share this many clients, a third of which use each member under round robin. */
const CONNECTIONS = 30;

/** A light mix that gives the machine's speed. Work at fixed rates meets cold caches, so a closed loop would overrate the machine. */
export const CALIBRATION_MIX: Mix = {
  name: 'calibration',
  valueBytes: 5000,
  writesPerSec: 25,
  listsPerSec: 10,
  listedKeys: 200,
  watchers: 60,
  previousValues: false,
  leases: 300,
};

/** Rounded from measurements/costs/table.csv, in small reads. */
const COSTS = { listedKey: 0.035, event: 0.16, byte: 22e-6 };

/** The demands rise in equal ratios, so that the lone leader is overloaded in some mixes, and far from it in others. */
export function drawMixes(seed: string, smallReadUs: number): Mix[] {
  const random = seedrandom.alea(seed);
  const between = (low: number, high: number): number => Math.round(low * (high / low) ** random());
  return Array.from({ length: MIXES }, (_, i) => {
    const demand = DEMAND.lowest * (DEMAND.highest / DEMAND.lowest) ** ((i + random()) / MIXES);
    const smallReadsPerSec = (demand * CORES * 1e6) / smallReadUs;
    const [valueBytes, writesPerSec, listedKeys] = [between(1000, 30_000), between(15, 45), between(100, 500)];
    const previousValues = random() < 0.5;
    // Some mixes have only lists, and some only watchers.
    const listShare = Math.min(Math.max(1.5 * random() - 0.25, 0), 1);
    const listCost = listedKeys * (COSTS.listedKey + COSTS.byte * valueBytes);
    const watcherCost = writesPerSec * (previousValues ? 2 : 1) * (COSTS.event + COSTS.byte * valueBytes);
    return {
      name: `mix-${i + 1}`,
      valueBytes,
      writesPerSec,
      listsPerSec: Math.round((listShare * smallReadsPerSec) / listCost),
      listedKeys,
      watchers: CONNECTIONS * Math.round(((1 - listShare) * smallReadsPerSec) / watcherCost / CONNECTIONS),
      previousValues,
      leases: CONNECTIONS * between(2, 40),
    };
  });
}

export function trialOf(mix: Mix, balancer: Balancer): Trial {
  const { valueBytes, watchers, previousValues } = mix;
  const to = balancer === 'pick-leader' ? 'leader' : 'all';
  const held = { to, connections: CONNECTIONS };
  const streams: TrialStream[] = [
    { operation: 'put', to, prefix: '/app', keys: 20, valueBytes, ratePerSec: mix.writesPerSec },
    { operation: 'list', to, prefix: '/list', keys: mix.listedKeys, valueBytes, ratePerSec: mix.listsPerSec },
    { operation: 'watch', ...held, prefix: '/app', callers: watchers, previousValues },
    { operation: 'renew', ...held, callers: mix.leases },
  ];
  return { cores: CORES, lengthMs: 1000 * LENGTH_SEC, streams };
}

/** @param speed that of the real machine, as in `cluster.cpu.speed` */
export function scenarioOf(mix: Mix, balancer: Balancer, speed: number): object {
  const calls = { 'value-size': `${mix.valueBytes}B`, at: `${SET_UP_SEC}s`, arrivals: 'even', timeout: '5s' };
  const streams: Record<string, object> = {
    writes: { operation: 'put', prefix: '/app/', keys: 20, rate: `${mix.writesPerSec}/s`, ...calls },
  };
  if (mix.listsPerSec > 0)
    streams['lists'] = { operation: 'list', keys: mix.listedKeys, rate: `${mix.listsPerSec}/s`, ...calls };

  // As on the real side, watchers and leases are spread exactly evenly.
  const members = balancer === 'pick-leader' ? ['m1'] : ['m1', 'm2', 'm3'];
  for (const to of members) {
    const shareOf = (callers: number) => ({
      to,
      callers: callers / members.length,
      connections: CONNECTIONS / members.length,
    });
    const watch = { operation: 'watch', prefix: '/app/', 'previous-values': mix.previousValues };
    if (mix.watchers > 0) streams[`watchers-${to}`] = { ...watch, ...shareOf(mix.watchers) };
    streams[`leases-${to}`] = { operation: 'lease', ttl: '2s', keys: 0, ...shareOf(mix.leases) };
  }

  return {
    name: mix.name,
    cluster: {
      members: 3,
      leader: 'm1',
      disk: 'memory',
      raft: { 'election-timeout': '5s' },
      cpu: { cores: CORES, speed },
      'client-cpu': { speed },
    },
    network: { 'base-latency': '10us' },
    client: { balancer: balancer === 'pick-leader' ? { name: 'fixed', to: 'leader' } : 'round-robin' },
    workload: { kind: 'mixed', streams },
    stop: { after: `${SET_UP_SEC + LENGTH_SEC}s` },
  };
}
