/*
 * Compares the simulation with stored trials, recorded by `etcdsim verify`.
 *
 * Each trial's scenario is simulated many times, and the spread of these runs decides which measured values are accepted. Each
 * metric becomes one *row*, a `Measurement` in `figures`. The *allowance* accounts for delays and stalls that the test machine
 * itself added. A trial is *validation* unless it has led to a change of the model, which makes it *calibration*.
 */

import { readFileSync } from 'node:fs';
import { judgeValues, type MetricVerdict, REPLICATIONS, rowOf, ruleOf } from '../../../analysis/verify/agreement.ts';
import { allowanceOf, slowedCallers } from '../../../analysis/verify/allowance.ts';
import { type MetricValues, unitOf } from '../../../analysis/verify/observed.ts';
import { simulatedValues } from '../../../analysis/verify/simulated.ts';
import { RAW_MEASUREMENTS } from '../measurements.ts';
import type { Results } from '../results.ts';
import type { Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** One stored run of a scenario on real etcd, by `etcdsim verify`. */
interface StoredTrial {
  readonly name: string;
  /** The scenario, including the etcd release and the disk of the trial. */
  readonly scenario: Readonly<Record<string, unknown>>;
  readonly values: MetricValues;
  readonly conditions: Parameters<typeof allowanceOf>[0];
  /** The longest stall that the metric `recovery` ignores; by default it is derived from `conditions`. */
  readonly allowedStallMs?: number;
  /** Whether clients connected before the trial began. Missing in trials recorded by etcdsim 1.2.0 and earlier. */
  readonly waitedForSetUp?: true;
}

/** The workloads whose clients connected during the trial, unless it has `waitedForSetUp`. */
const WERE_COLD = ['sequential', 'open-loop', 'closed-loop'];

/**
 * Trials of `etcdsim verify` as rows, which are judged as that command judges them.
 *
 * @param calibrated the names of the trials that count as calibration
 */
export function verifiedRows(file: string, calibrated: readonly string[] | 'all'): Pick<Suite, 'runs' | 'figures'> {
  const stored: readonly Partial<StoredTrial>[] = JSON.parse(readFileSync(`${RAW_MEASUREMENTS}${file}`, 'utf8'));
  const trials = stored.filter((each): each is StoredTrial => each.values !== undefined);
  const isCalibration = ({ name }: StoredTrial): boolean => calibrated === 'all' || calibrated.includes(name);
  const all = trials.map((trial) => rowsOf(trial, isCalibration(trial) ? 'calibration' : 'validation'));
  return { runs: all.map(({ runs }) => runs), figures: all.flatMap(({ figures }) => figures) };
}

/**
 * In these trials, `no_writes` is skipped: it counted slow requests as an outage, and the requests were not kept to recompute
 * it.
 */
const SLOW_TRIALS = ['random-1-06', 'random-1-15', 'random-1-19'];

/**
 * The measured values that today's metrics can be compared with. With injections at several times, the stored `recovery` runs from the first
 * fault to the last trouble, and the requests were not kept to divide it into episodes.
 */
function comparableValues({ name, scenario, values }: StoredTrial): MetricValues {
  const faults = (scenario['faults'] ?? []) as readonly { readonly at: string }[];
  const hasSeveralInjections = faults.some((fault) => 'every' in fault || fault.at !== faults[0]!.at);
  const outdated = [SLOW_TRIALS.includes(name) && 'no_writes', hasSeveralInjections && 'recovery'];
  return Object.fromEntries(Object.entries(values).filter(([metric]) => !outdated.includes(metric)));
}

/** The runs that simulate one trial, and one row for each of its metrics. */
function rowsOf(trial: StoredTrial, role: 'calibration' | 'validation') {
  const { scenario, conditions, allowedStallMs } = trial;
  const values = comparableValues(trial);
  const allowance = { ...allowanceOf(conditions), ...(allowedStallMs !== undefined && { stallMs: allowedStallMs }) };
  const wasCold = !trial.waitedForSetUp && WERE_COLD.includes(Object(scenario['workload']).kind);
  const runs: Runs = {
    scenario: 'reproduce/verify',
    set: Object.fromEntries([
      ...Object.entries(scenario).map(([section, value]) => [section, JSON.stringify(value)]),
      ...(wasCold ? [['workload.dial-first', 'true']] : []),
      ...slowedCallers(scenario, allowance).map(({ path, value }) => [path, value]),
    ]),
    replications: REPLICATIONS,
    // Older trials did not record every metric.
    simulate: (resolved, replication) => [
      Object.fromEntries(
        Object.entries(simulatedValues(resolved, replication, allowance)).filter(([name]) => name in values),
      ),
    ],
  };

  // All metrics of a trial are judged together, so the verdicts are computed once and shared by its rows.
  const verdicts = new WeakMap<Results, readonly MetricVerdict[]>();
  const figures = Object.entries(values).map(([name, measured]): Measurement => {
    const verdictIn = (results: Results): MetricVerdict => {
      return verdicts
        .getOrInsertComputed(results, () => judgeValues([values], ruleOf(results.samplesOf(runs))))
        .find(({ metric }) => metric === name)!;
    };
    const unit = unitOf(name);
    return {
      name,
      cell: { trial: trial.name },
      unit,
      measured,
      absolute: unit === 'count' || measured === 0,
      isOneTrial: true,
      role,
      simulated(results) {
        const { simulated, min, max } = verdictIn(results);
        const { tolerance } = rowOf(verdictIn(results));
        return { mean: simulated, ciLow: min, ciHigh: max, n: results.samplesOf(runs).length, tolerance };
      },
      // `simulated` above passes the tolerance along with its interval.
      tolerance: (simulated) => (simulated as typeof simulated & { readonly tolerance: number }).tolerance,
    };
  });
  return { runs, figures };
}

/** Source: `node scripts/random-scenarios.ts`, each run once, on etcd 3.4.23 and 3.5.30. */
export const verify: Suite = {
  name: 'verify',
  summary: 'random scenarios with one or two faults, each run once on real etcd by etcdsim verify',
  ...verifiedRows('verify/trials.json', ['random-1-04', 'random-1-13', 'random-1-15', 'random-1-21', 'random-1-37']),
  notes: [
    'Each measured value is one trial. The simulated one is the median of 40 runs, and the interval is their range.',
    'The rule of etcdsim verify accepts the rows. It aims to reject a right simulation in at most one trial of twenty.',
    'Three trials have no row for no_writes: it was recorded by an earlier definition, which counted slow requests.',
    'The 18 trials with faults at two times have no row for recovery: it was recorded from the first fault, and not by episode.',
    'measurements/verify/trials.json has the scenario of each trial.',
  ],
};
