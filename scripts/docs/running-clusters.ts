// The blocks that compare trials of running Kubernetes clusters with the simulation.
//
// A *prediction* comes from a model that its trial had not shaped, and never changes. *Today's model* is simulated again, into results/whole-cluster/.
// Both give the range and the median of ten runs for each metric, and both are judged by one rule, `agrees`.

import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { groups, mean, median as medianOf } from 'd3-array';
import { type CsvRow, markdownTable, readCsv, readJson, signedPercent } from './results.ts';

/** The share of the simulated median by which a measurement may differ from it. */
const TOLERANCE = 0.2;

/** The scenarios whose trials had no part in shaping the model. Remove a scenario once its trial has led to a correction. */
const HELD_OUT = ['churn-35', 'churn-10', 'rollout-25', 'jobs-40', 'follower-crash-30'];

const LABELS: Readonly<Record<string, string>> = {
  stored_start_p50: 'median start, s',
  stored_start_p99: 'p99 of start, s',
  pod_start_count: 'pods started',
  no_pod_starts: 'longest time without a start, s',
  rollout: 'rollout, s',
  user_calls_failed: 'failed user calls',
  user_write_gap: "longest time without a user's write, s",
  user_latency_median: 'median user call, ms',
  leases_lost: 'leader election leases lost',
  nodes_not_ready: 'NotReady nodes',
  nodes_not_ready_time: 'time with NotReady nodes, s',
  pods_not_ready: 'pods marked not ready',
  writes: 'etcd writes',
  'writes: pods': 'writes of pods',
};

const COUNTS = ['pod_start_count', 'user_calls_failed', 'leases_lost', 'nodes_not_ready', 'pods_not_ready'];

/** The results of ten runs. `min` is missing if no run finished, and `max` if some did not. Some predictions have no `median`. */
interface SimulatedRange {
  readonly min?: number;
  readonly median?: number;
  readonly max?: number;
}

interface SimulatedValue {
  readonly scenario: string;
  readonly metric: string;
  readonly simulated: SimulatedRange | undefined;
}

interface ComparedValue extends SimulatedValue {
  /** One for each trial. */
  readonly measurements: readonly number[];
  /** Their mean. */
  readonly measured: number;
}

/** A line of measurements/whole-cluster/predicted.jsonl. */
interface Prediction {
  readonly scenario: string;
  readonly compared: readonly string[];
  readonly predicted: Readonly<Record<string, SimulatedRange | undefined>>;
}

/** A line of measurements/whole-cluster/measured.jsonl. */
interface Trial {
  readonly scenario: string;
  readonly metrics: Readonly<Record<string, number>>;
}

/** Records in place of those in measurements/whole-cluster/. */
interface Records {
  readonly predictions?: readonly Prediction[];
  readonly trials?: readonly Trial[];
}

const readMeasurement = (path: string): string =>
  readFileSync(new URL(`../../measurements/${path}`, import.meta.url), 'utf8');

function readRecords<Line>(name: string): Line[] {
  const lines = readMeasurement(`whole-cluster/${name}.jsonl`).trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

const rounded = (value: number): string =>
  (Number.isInteger(value) ? value : Number(value.toPrecision(3))).toLocaleString('en');

/** The rule of agreement that measurements/whole-cluster/README.md states. */
export function agrees({
  metric,
  measured,
  simulated,
}: Pick<ComparedValue, 'metric' | 'measured' | 'simulated'>): boolean {
  const { min, median, max = Number.POSITIVE_INFINITY } = simulated ?? {};
  if (min === undefined) return false;
  if (min <= measured && measured <= max) return true;

  // An unknown median is assumed to be as bad as the range allows.
  const centre = median ?? (measured < min ? max : min);
  if (!Number.isFinite(centre)) return false;
  const difference = Math.abs(measured - centre);
  const isSmallCount = COUNTS.includes(metric) && Math.max(measured, centre) <= 5;
  return difference <= TOLERANCE * centre || (isSmallCount && difference <= 1);
}

/** Adds the measurement to each simulated value: the mean over the scenario's trials. Values without a trial are left out. */
function withMeasurements(values: readonly SimulatedValue[], trials: readonly Trial[]): ComparedValue[] {
  return values.flatMap(({ scenario, metric, simulated }) => {
    const measurements = trials.filter((trial) => trial.scenario === scenario).map(({ metrics }) => metrics[metric]!);
    if (measurements.length === 0) return [];
    return [{ scenario, metric, simulated, measurements, measured: mean(measurements)! }];
  });
}

/** The predicted values of each scenario's `compared` metrics. */
function predictedValues({
  predictions = readRecords('predicted'),
  trials = readRecords('measured'),
}: Records): ComparedValue[] {
  const values = predictions.flatMap(({ scenario, compared, predicted }) =>
    compared.map((metric) => ({ scenario, metric, simulated: predicted[metric] })),
  );
  return withMeasurements(values, trials);
}

function todaysValues(): ComparedValue[] {
  const rows = readJson<({ scenario: string; metric: string } & SimulatedRange)[]>('whole-cluster/simulated.json');
  const values = rows.map(({ scenario, metric, ...simulated }) => ({ scenario, metric, simulated }));
  return withMeasurements(values, readRecords('measured'));
}

const byScenario = (values: readonly ComparedValue[]): [scenario: string, values: ComparedValue[]][] =>
  groups(values, ({ scenario }) => scenario);
const measuredText = ({ measurements }: ComparedValue): string => measurements.map(rounded).join(' and ');

/** `median (min–max)`, or only the range if it is a single value or has no median. */
function simulatedText({ simulated: { min, median, max } = {} }: SimulatedValue): string {
  if (min === undefined) return 'never ends';
  if (min === max) return rounded(min);
  const range = `${rounded(min)}–${max === undefined ? 'never' : rounded(max)}`;
  return median === undefined ? range : `${rounded(median)} (${range})`;
}

/** Every trial beside today's model, with the held-out scenarios first. A value that does not agree is bold. */
export function wholeClusterTable(): string {
  const scenarios = byScenario(todaysValues());
  const heldOut = scenarios.filter(([scenario]) => HELD_OUT.includes(scenario));
  const others = scenarios.filter(([scenario]) => !HELD_OUT.includes(scenario));

  const rows = [];
  for (const [scenario, values] of [...heldOut, ...others]) {
    const heading = [`\`${scenario}\``, HELD_OUT.includes(scenario) ? 'validation' : 'calibration'];
    for (const value of values) {
      const simulated = agrees(value) ? simulatedText(value) : `**${simulatedText(value)}**`;
      rows.push([...(value === values[0] ? heading : ['', '']), LABELS[value.metric]!, measuredText(value), simulated]);
    }
  }
  return markdownTable(['scenario', 'role', 'metric', 'measured', 'simulated'], rows);
}

/** How many of all stored predictions agree with their trials. */
export function wholeClusterScore(records: Records = {}): string {
  const values = predictedValues(records);
  const scenarios = byScenario(values);
  const withoutMiss = scenarios.filter(([, ofScenario]) => ofScenario.every(agrees));
  return (
    `**${values.filter(agrees).length} of ${values.length}** predicted values agreed with their trials, ` +
    `and ${withoutMiss.length} of ${scenarios.length} scenarios agreed in every value.`
  );
}

/** The median error of today's model over all trials, which shows in which direction it errs. */
export function wholeClusterBias(): string {
  const values = todaysValues();
  const errorOf = (name: string): string => {
    const ofMetric = values.filter(({ metric }) => metric === name);
    // A value without a median gives NaN, which `medianOf` leaves out.
    const ratios = ofMetric.map(({ simulated, measured }) => (simulated?.median ?? Number.NaN) / measured);
    return signedPercent(medianOf(ratios)! - 1, 0);
  };
  return (
    `Over all trials, the median error of today's model is ${errorOf('stored_start_p50')} for a median pod start, ` +
    `${errorOf('stored_start_p99')} for the p99 of pod starts, and ${errorOf('rollout')} for a rollout.`
  );
}

/** The rollouts in which a script stood in for the scheduler and the kubelets. The sweep has the same RTTs, in the same order. */
export function rolloutTable(): string {
  type Rollout = CsvRow<'machine' | 'rtt_ms' | 'measured_s' | 'predicted_s'>;
  const trials = parse<Rollout>(readMeasurement('kubernetes-1.34-running/rollouts.csv'), { columns: true });
  const today = readCsv<'metric' | 'mean'>('rollouts/sweep.csv').filter(({ metric }) => metric === 'rollout');
  const rows = trials
    .filter(({ machine }) => machine === 'quiet')
    .map(({ rtt_ms, measured_s, predicted_s }, i) => [
      `${rtt_ms} ms`,
      ...[measured_s, predicted_s, today[i]!.mean].map((seconds) => `${Number(seconds).toFixed(1)} s`),
    ]);
  return markdownTable(['RTT from the API server to etcd', 'measured', 'predicted', "today's model"], rows);
}
