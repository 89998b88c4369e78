/*
 * A *draw* is twelve mixes from one seed, with the speed of the real machine, the simulator's predictions and the real outcomes.
 * measurements/costs/draw-N.json stores it.
 *
 * A mix's *demand* is the CPU time that a lone leader would need for it, as a share of its quota. It is estimated by arithmetic,
 * so the model has no say in which mixes are drawn.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mean } from 'd3-array';
import seedrandom from 'seedrandom';
import { type Balancer, CORES, type Mix, type Outcome } from './mixes.ts';

export interface DrawnMix extends Mix {
  readonly predicted: Record<Balancer, Outcome>;
  /** One outcome per trial. */
  readonly measured: Record<Balancer, Outcome[]>;
}

/** The highest load that a lone leader carries: lists per second, or watchers. */
export interface Capacity {
  readonly predicted: number;
  readonly measured: number[];
}

export interface Draw {
  /** As in `cluster.cpu.speed`. */
  readonly speed: number;
  /** The trials with pick leader to which the speed was fitted. Those in `afterwards` ran last, and show how the machine has drifted. */
  readonly calibration?: readonly (Mix & Readonly<Record<'measured' | 'afterwards', Outcome[]>>)[];
  readonly seed?: string;
  readonly mixes?: readonly DrawnMix[];
  readonly capacities?: Readonly<Record<string, Capacity>>;
  /** Pick leader's gain in throughput, by the number of writers in a closed loop. `measured` has one ratio per pair of trials. */
  readonly gains?: Readonly<Record<string, { readonly predicted: number; readonly measured: number[] }>>;
}

const fileOf = (name: string): string => join(import.meta.dirname, `../../measurements/costs/draw-${name}.json`);
export const hasDraw = (name: string): boolean => existsSync(fileOf(name));
export const readDraw = (name: string): Draw => JSON.parse(readFileSync(fileOf(name), 'utf8'));
export const storeDraw = (name: string, draw: Draw): void =>
  writeFileSync(fileOf(name), `${JSON.stringify(draw, null, 2)}\n`);

export const geometricMean = (values: readonly number[]): number => Math.exp(mean(values, (value) => Math.log(value))!);

/** Whether the leader used its whole quota. The kernel's counters leave about 1 % unaccounted. */
export const isAtQuota = (leaderCores: number): boolean => leaderCores >= 0.98 * CORES;

const MIXES = 12;
const DEMAND = { lowest: 0.35, highest: 2.2 };
const DELAYS_MS = [0, 0, 5, 10];
/** A leader's CPU time at speed 1, µs. Rounded from measurements/costs/table.csv and the first two draws. */
const COSTS = { idlePerSec: 20_000, write: 1200, list: 600, listedKey: 2, listedByte: 0.0016 };
const WATCH_COSTS = { connection: 50, event: 7, byte: 0.0014 };

/** The demands rise in equal ratios, so that the lone leader is overloaded in about five mixes, and far from it in others. */
export function drawMixes(seed: string, speed: number): Mix[] {
  const random = seedrandom.alea(seed);
  const between = (low: number, high: number): number => Math.round(low * (high / low) ** random());
  return Array.from({ length: MIXES }, (_, i) => {
    const demand = DEMAND.lowest * (DEMAND.highest / DEMAND.lowest) ** ((i + random()) / MIXES);
    const [valueBytes, writesPerSec, listedKeys] = [between(1000, 30_000), between(10, 30), between(100, 500)];
    const previousValues = random() < 0.5;
    const watchersPerConnection = between(1, 30);
    // Some mixes have only lists, and some only watchers.
    const listShare = Math.min(Math.max(1.5 * random() - 0.25, 0), 1);

    const spareUs = Math.max((demand * CORES * 1e6 - COSTS.idlePerSec) * speed - writesPerSec * COSTS.write, 0);
    const listUs = COSTS.list + listedKeys * (COSTS.listedKey + COSTS.listedByte * valueBytes);
    const eventUs = (previousValues ? 2 : 1) * (WATCH_COSTS.event + WATCH_COSTS.byte * valueBytes);
    const connectionUs = writesPerSec * (WATCH_COSTS.connection + watchersPerConnection * eventUs);
    // Each member gets the same number of connections under round robin.
    const watchConnections = 3 * Math.round(((1 - listShare) * spareUs) / connectionUs / 3);
    const connections = Math.max(watchConnections, 3);
    return {
      name: `mix-${i + 1}`,
      delayMs: DELAYS_MS[Math.floor(random() * DELAYS_MS.length)]!,
      valueBytes,
      writesPerSec,
      listsPerSec: Math.round((listShare * spareUs) / listUs),
      listedKeys,
      watchers: watchConnections * watchersPerConnection,
      previousValues,
      leases: 3 * between(10, 60),
      connections,
    };
  });
}
