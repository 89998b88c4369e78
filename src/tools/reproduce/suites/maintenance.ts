/*
 * Compares what the steps of a maintenance plan cost the clients of a simulated and a real cluster: failed requests, and outages. The
 * trials ran on a busy machine, so their latencies and the durations of the steps are not compared.
 */

import { readFileSync } from 'node:fs';
import { mean } from '../../../run/statistics/statistics.ts';
import { measurements, RAW_MEASUREMENTS } from '../measurements.ts';
import { average } from '../results.ts';
import type { Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** One run of a plan on real etcd. Under Kubernetes, its values are about the user's API calls. */
interface Trial {
  readonly plan: string;
  readonly failed: number;
  /** The longest time without a successful write. */
  readonly longestGapSec: number;
}

/** A scenario as it is written. */
interface Plan {
  readonly name: string;
  readonly workload: { readonly kind: string };
}

const TOLERANCE = { factor: 1.5 };
/** One request may be in flight at the moment of a step. */
const REQUESTS_IN_FLIGHT = 1;
/** On a busy machine, a shorter gap between two writes need not be an outage. */
const MIN_OUTAGE_SEC = 1;

function rowsOf(plan: Plan, trials: readonly Trial[]): { readonly runs: Runs; readonly figures: Measurement[] } {
  const set = Object.fromEntries(Object.entries(plan).map(([section, value]) => [section, JSON.stringify(value)]));
  const runs: Runs = { scenario: 'reproduce/verify', set, replications: 5 };
  const isKubernetes = plan.workload.kind === 'kubernetes';
  const cell = { plan: plan.name };
  const failed = mean(trials.map((trial) => trial.failed));
  const figures: Measurement[] = [
    {
      name: 'failed requests',
      cell,
      unit: 'count',
      measured: failed,
      simulated: average(runs, isKubernetes ? 'user_calls_failed' : 'errors'),
      ...(failed === 0 ? { absolute: true, tolerance: REQUESTS_IN_FLIGHT } : { tolerance: TOLERANCE }),
    },
  ];
  const gapSec = mean(trials.map((trial) => trial.longestGapSec));
  if (gapSec >= MIN_OUTAGE_SEC) {
    const simulated = average(runs, (run) => (isKubernetes ? run['user_write_gap']! : run['longest_gap']! / 1000));
    figures.push({ name: 'outage', cell, unit: 's', measured: gapSec, simulated, tolerance: TOLERANCE });
  }
  return { runs, figures };
}

const trialsByPlan = Map.groupBy(measurements<Trial>('maintenance/trials', RAW_MEASUREMENTS), ({ plan }) => plan);
// Importing the library reads this file, so it is JSON, which is faster to parse than YAML.
const plans: readonly Plan[] = JSON.parse(readFileSync(`${RAW_MEASUREMENTS}maintenance/plans.json`, 'utf8'));
const rows = plans.map((plan) => rowsOf(plan, trialsByPlan.get(plan.name)!));

/** Source: measurements/maintenance/, means of two or three trials of each plan. */
export const maintenance: Suite = {
  name: 'maintenance',
  summary: 'the failed requests and outages when members join, leave or return, or are defragmented during a backup',
  runs: rows.map(({ runs }) => runs),
  figures: rows.flatMap(({ figures }) => figures),
  notes: ['Accepted: a factor of 1.5, as for other operations, or one failed request where the trials had none.'],
};
