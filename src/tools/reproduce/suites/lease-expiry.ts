/*
 * Compares what expiring leases cost a simulated and a real cluster: how late the latest lease ends, and how long a median write takes.
 *
 * A lease's *lateness* is the time from the end of its TTL until its key is deleted.
 */

import { mean } from '../../../run/statistics/statistics.ts';
import { measurements, RAW_MEASUREMENTS } from '../measurements.ts';
import { average } from '../results.ts';
import type { Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** One trial of a scenario in scenarios/reproduce/. */
interface Trial {
  readonly scenario: string;
  readonly latenessSec: number;
  readonly writeMedianMs: number;
  readonly errors: number;
}

const TOLERANCE = 0.2;
/** The TTL of each scenario's leases. The simulation reports the time from a lease's grant to its end. */
const TTL_SEC: Readonly<Record<string, number>> = { 'lease-burst': 8, 'lease-steady': 4, 'lease-overload': 5 };
/** Earlier trials of this scenario were known when the model was corrected. */
const KNOWN_BEFORE = 'lease-overload';

function rowsOf(scenario: string, trials: readonly Trial[]): { readonly runs: Runs; readonly figures: Measurement[] } {
  const runs: Runs = { scenario: `reproduce/${scenario}`, replications: 3 };
  const common = {
    cell: { load: scenario.replace('lease-', '') },
    tolerance: TOLERANCE,
    role: scenario === KNOWN_BEFORE ? 'calibration' : 'validation',
  } as const;
  const measured = (column: Exclude<keyof Trial, 'scenario'>): number => mean(trials.map((trial) => trial[column]));
  const figures: Measurement[] = [
    {
      ...common,
      name: 'latest expiry',
      unit: 's',
      measured: measured('latenessSec'),
      simulated: average(runs, (run) => run['lease_expiry_leases_max']! - TTL_SEC[scenario]!),
    },
    {
      ...common,
      name: 'write, median',
      unit: 'ms',
      measured: measured('writeMedianMs'),
      simulated: average(runs, 'latency_writes_median'),
    },
  ];
  if (measured('errors') > 0) {
    figures.push({
      ...common,
      name: 'errors',
      unit: 'count',
      measured: measured('errors'),
      simulated: average(runs, 'errors'),
    });
  }
  return { runs, figures };
}

const trialsByScenario = Map.groupBy(measurements<Trial>('lease-expiry', RAW_MEASUREMENTS), ({ scenario }) => scenario);
const rows = [...trialsByScenario].map(([scenario, trials]) => rowsOf(scenario, trials));

/** Source: measurements/lease-expiry.csv, means of the trials on etcd 3.6.18. */
export const leaseExpiry: Suite = {
  name: 'lease-expiry',
  summary: 'how late leases end, and how long writes take, if many leases expire on a slow disk',
  runs: rows.map(({ runs }) => runs),
  figures: rows.flatMap(({ figures }) => figures),
  notes: ['Accepted: 20 %, which was fixed before the trials.'],
};
