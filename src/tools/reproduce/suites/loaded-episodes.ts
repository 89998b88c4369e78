/*
 * Compares the simulation with real training episodes, in which large reads overload the leader, with or without a network
 * delay. It reuses the simulation behind `etcdsim forecast dataset`, whose *sessions* are series of episodes.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { LEAD_IN_SEC } from '../../../run/forecast/plan.ts';
import { runSession } from '../../../run/forecast/session.ts';
import { TRAINING_SETTINGS } from '../../../run/forecast/training-episode.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { measurements } from '../measurements.ts';
import { average, type Metric } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** An episode in which many clients read 700 kB each from the leader, beside small background requests. */
interface Measured {
  readonly delayMs: number;
  readonly clients: number;
  /** Large reads in flight per client. */
  readonly inFlight: number;
  /** The rates of the background requests. */
  readonly putsPerSec: number;
  readonly getsPerSec: number;
  readonly lastedS: number;
  /** Undefined where leadership was lost before the end, so that the number says little. */
  readonly largeGetsPerSec: number | undefined;
  readonly meanMs: number;
}

/** The configuration that models the cluster on which the episodes were recorded. */
const SETTING = TRAINING_SETTINGS.find(({ name }) => name === 'recorded')!;
/** The numbers of two of the leader's states: overloaded, and both overloaded and delayed. */
const [OVERLOAD, BOTH] = [2, 3] as const;

function run(scenario: ResolvedScenario, replication: number, measured: Measured): RunMetrics {
  const state = measured.delayMs > 0 ? BOTH : OVERLOAD;
  const times = { startS: LEAD_IN_SEC, endS: LEAD_IN_SEC + measured.lastedS };
  const session = { number: 0, episodes: [{ ...measured, episode: 0, state, regime: 'none', ...times } as const] };
  const seed = `${scenario.seed}/loaded-episodes/${replication}`;
  const { gets, meanMs } = runSession(scenario, SETTING, session, seed).records[0]!;
  return { gets, meanMs };
}

const episodes = measurements<Measured>('loaded-episodes').map((measured) => {
  const runs: Runs = {
    scenario: SETTING.scenario,
    replications: 2,
    simulate: (scenario, replication) => [run(scenario, replication, measured)],
  };
  return { measured, runs };
});

/** A leader from which many clients read at once, delayed or not. Source: measurements of etcd 3.4.23. */
export const loadedEpisodes: Suite = {
  name: 'loaded-episodes',
  summary:
    '41 to 386 large reads at a time at the leader, with one-way delays of 0 to 390 ms: how many succeed, and how long each takes',
  runs: episodes.map(({ runs }) => runs),
  figures: episodes.flatMap(({ measured: { delayMs, clients, inFlight, lastedS, largeGetsPerSec, meanMs }, runs }) => {
    const cell = { delay: `${delayMs}ms`, clients: String(clients), 'in-flight': String(inFlight) };
    const measurement = (name: string, unit: string, measured: number, metric: Metric): Measurement => {
      return { name, cell, unit, measured, simulated: average(runs, metric), tolerance: { factor: 1.4 } };
    };
    const latency = measurement('latency', 'ms', meanMs, 'meanMs');
    if (largeGetsPerSec === undefined) return [latency];
    return [measurement('gets', '1/s', largeGetsPerSec, (each) => each['gets']! / lastedS), latency];
  }),
  notes: ['Accepted: a factor of 1.4. Source: forecast-episodes.csv.'],
};
