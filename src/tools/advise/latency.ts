/*
 * Measures the mean request latency of the scenarios that `advise` tries. A *document* is a scenario's parsed YAML, and a
 * *replication* selects the seed of a run. A disk's *slow phases* are rare periods in which its fsyncs take much longer.
 */

import { mean, type ProbeSamples } from '../../run/index.ts';
import type { Document } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import type { ReplicationValues } from './paired.ts';
import type { Runner } from './runner.ts';
import { slowPhasesOf } from './stability.ts';
import { withRunTime, withSteadyDisks } from './variant.ts';

/** The number of requests that a run aims at, within the following limits for its length. */
const REQUESTS = 600;
const MIN_SEC = 2;
const MAX_SEC = 30;
const PILOT_SEC = MAX_SEC / 6;

/** The seconds that a run needs for enough requests, within the limits; undefined if no read or write ended in the pilot run. */
export async function chooseRunSec(runner: Runner, document: Document): Promise<number | undefined> {
  const [samples] = await runner.run([
    { document: withRunTime(document, PILOT_SEC), probe: 'latencies', replication: 0 },
  ]);
  const perSec = latenciesOf(samples!).length / PILOT_SEC;
  if (perSec === 0) return undefined;
  return Math.min(MAX_SEC, Math.max(MIN_SEC, Math.ceil(REQUESTS / perSec)));
}

/** The replications of every latency that is shown. Their seeds played no part in choosing a change, which avoids selection bias. */
export const FRESH_REPLICATIONS: readonly number[] = Array.from({ length: 8 }, (_, i) => 1000 + i);

export interface LatencyCase {
  readonly document: Document;
  readonly scenario: ResolvedScenario;
  readonly replication: number;
}

/**
 * The mean request latency of each case, ms; undefined for a case in which no request ended.
 *
 * A run is too short to meet a slow phase. So a second run keeps one disk slow throughout, preferably the leader's. With
 * `share` as the share of time in slow phases, the result is (1 - share) * usual latency + share * slow latency.
 */
export async function measureLatencies(runner: Runner, cases: readonly LatencyCase[]): Promise<ReplicationValues> {
  const weightedRuns = cases.flatMap(({ document, scenario, replication }, index) => {
    const phases = slowPhasesOf(scenario);
    const usual = { index, weight: 1 - (phases?.share ?? 0), document: withSteadyDisks(document), replication };
    if (phases === undefined) return [usual];
    return [usual, { index, weight: phases.share, document: withSteadyDisks(document, phases.member), replication }];
  });
  const samples = await runner.run(weightedRuns.map((run) => ({ ...run, probe: 'latencies' })));
  return cases.map(({ scenario }, index) => {
    const runsOfCase = weightedRuns.flatMap((run, i) =>
      run.index === index ? [{ ...run, latencies: latenciesOf(samples[i]!) }] : [],
    );
    if (runsOfCase[0]!.latencies.length === 0) return undefined;
    // Requests that a slow phase holds up until the end have waited about as long as the run is.
    const meanMs = (latencies: readonly number[]): number =>
      latencies.length > 0 ? mean(latencies) : scenario.stop.afterUs / 1000;
    return runsOfCase.reduce((total, { weight, latencies }) => total + weight * meanMs(latencies), 0);
  });
}

function latenciesOf({ write = [], read = [] }: ProbeSamples): readonly number[] {
  return [...write, ...read];
}
