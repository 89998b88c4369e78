/*
 * How a *suite* of `etcdsim reproduce` declares the simulations that it compares with real measurements.
 *
 * A `Cell` maps paths of scenario settings to values in YAML, such as `{ 'cluster.members': '5' }`.
 */

import type { Cell } from '../../report/cells.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';

export type { Cell } from '../../report/cells.ts';

/** Runs of one scenario. Replication r has the same seed in every cell. */
export interface Runs {
  /** The name of a built-in scenario. */
  readonly scenario: string;
  /** Settings that differ from the file. */
  readonly set?: Cell;
  /** Settings with several values, which run in every combination. They are added to the file's axes, or replace them. */
  readonly axes?: Readonly<Record<string, readonly string[]>>;
  /** Runs per combination of settings; default: the number in the scenario file. */
  readonly replications?: number;
  /** Replaces the simulation of a whole cluster under the scenario's workload. Returns one or more samples. */
  readonly simulate?: (scenario: ResolvedScenario, replication: number) => readonly RunMetrics[];
}

/** The results of one run, by metric. */
export type RunMetrics = Readonly<Record<string, number>>;

// The paths of settings that many suites vary, and two balancers that pin a client to one member.
export const DELAY = 'network.members.egress.delay';
export const BALANCER = 'client.balancer';
export const OPERATIONS = 'workload.operations';
export const CLIENTS = 'workload.clients';
export const TO_LEADER = '{name: fixed, to: leader}';
export const TO_FOLLOWER = '{name: fixed, to: follower}';

/** The CPU costs of reads were calibrated on a simulated store without keys, so the suites keep that. */
export const EMPTY_STORE = { 'workload.existing-keys': 'false' } as const;

/**
 * Two runs of clients that each send one request after another, on up to 100 connections.
 *
 * The clients connect during these short runs (`dial-first`), as they did when the CPU costs were calibrated. Otherwise, the
 * client's CPU time per put through round robin is over 40 % below the measured time from 64 clients on.
 */
export const closedLoop = (scenario: string, op: string, clients: number, balancer: string): Runs => ({
  scenario,
  set: {
    ...EMPTY_STORE,
    'workload.dial-first': 'true',
    [OPERATIONS]: op,
    [CLIENTS]: String(clients),
    'workload.connections': String(Math.min(clients, 100)),
    [BALANCER]: { leader: TO_LEADER, follower: TO_FOLLOWER }[balancer] ?? balancer,
  },
  replications: 2,
});
