/*
 * Tabulates how well the simulator has predicted *trials*: runs on real clusters that were predicted first, or held out. Their
 * scores are stored and never recomputed, so a later correction of the model cannot improve them.
 *
 * The table has one row per *question*: a topic such as latency or memory, to which the metrics of a trial are assigned.
 */

import { readdirSync, readFileSync } from 'node:fs';
import type { MetricVerdict } from '../../src/analysis/verify/agreement.ts';
import { isOfStream, MILESTONES, TIMES_TO_LEADER, unitOf } from '../../src/analysis/verify/observed.ts';
import { percentText } from '../../src/report/accuracy.ts';
import { median } from '../../src/run/statistics/statistics.ts';
import { RAW_MEASUREMENTS } from '../../src/tools/reproduce/measurements.ts';

/** One metric of a trial. A value that was not measured, or not simulated, is null. */
type Scored = Pick<MetricVerdict, 'metric' | 'outcome'> & Record<'measured' | 'simulated', number | null>;

/** One record of measurements/predictions/. */
export interface Prediction {
  readonly name: string;
  /**
   * The question for all metrics of the trial. Default: `loss` if the scenario has packet loss, or else it depends on the
   * metric.
   */
  readonly question?: Question;
  readonly scenario?: { readonly network?: unknown; readonly faults?: unknown };
  /** The releases of the trial, with commas between several. */
  readonly etcd?: string;
  readonly kubernetes?: string;
  /** Undefined until the trial has been measured. */
  readonly score?: readonly Scored[];
}

const QUESTIONS = {
  'start-up': 'start-up time',
  latency: 'median latency',
  outage: 'time without writes',
  errors: 'failed requests',
  streams: 'leases and watches',
  loss: 'packet loss',
  throughput: 'saturated throughput',
  memory: 'memory',
} as const;
type Question = keyof typeof QUESTIONS;

/** The question that a metric counts for; undefined if the table ignores the metric. */
function questionOf({ question, scenario }: Prediction, metric: string): Question | undefined {
  if (question !== undefined) return question;
  // At a given rate, the number of operations says nothing that the errors do not.
  if (metric === 'operations') return undefined;
  if (/loss"/.test(JSON.stringify([scenario?.network, scenario?.faults]))) return 'loss';
  // Even a healthy watch has some lag, so only the counts show whether anything happened.
  if (isOfStream(metric)) return unitOf(metric) === 'count' ? 'streams' : undefined;
  if (MILESTONES.includes(metric)) return 'start-up';
  if (unitOf(metric) === 'ms') return 'latency';
  if (metric === 'no_writes' || TIMES_TO_LEADER.includes(metric)) return 'outage';
  return metric === 'errors' || metric === 'unanswered' ? 'errors' : undefined;
}

/** The files with predictions, below the folder of the measurements. */
export function predictionFiles(): readonly string[] {
  const names = readdirSync(`${RAW_MEASUREMENTS}predictions`).filter((name) => name.endsWith('.json'));
  return names.sort().map((name) => `predictions/${name}`);
}

/** The predictions whose trials have been measured. */
export function scoredPredictions(): readonly Prediction[] {
  return predictionFiles()
    .flatMap((file) => JSON.parse(readFileSync(`${RAW_MEASUREMENTS}${file}`, 'utf8')) as readonly Prediction[])
    .filter(({ score }) => score !== undefined);
}

/** The relative error; 1 if the measured value is 0, or if either value is missing. */
function errorOf({ measured, simulated }: Scored): number {
  return !measured || simulated === null ? 1 : Math.abs(simulated / measured - 1);
}

/** The minor releases that some trials used: `etcd 3.4–3.6; Kubernetes 1.34`. */
function releasesOf(trials: readonly Prediction[]): string {
  const minors = (of: 'etcd' | 'kubernetes', label: string): readonly string[] => {
    const all = trials.flatMap((trial) => trial[of]?.match(/(?<![\d.])\d+\.\d+/g) ?? []);
    const names = [...new Set(all)].sort();
    const [first, last] = [names[0], names.at(-1)].map((name) => Number(name?.split('.')[1]));
    const isRange = names.length > 2 && last! - first! === names.length - 1;
    return all.length === 0 ? [] : [`${label} ${isRange ? `${names[0]}–${names.at(-1)}` : names.join(', ')}`];
  };
  return [...minors('etcd', 'etcd'), ...minors('kubernetes', 'Kubernetes')].join('; ');
}

export const QUESTION_LEGEND =
  'Trials are not scored again after the model is corrected. A trial is unclear if its accepted range is so wide that half or twice the prediction would also have passed. Trials in which prediction and measurement were both 0 are left out.';

/**
 * One row per question. A trial agrees if at least one of its metrics for that question agrees and none disagrees. A trial's
 * error is the median error of these metrics.
 */
export function questionTable(predictions = scoredPredictions()) {
  const rows = Object.entries(QUESTIONS).map(([question, title]) => {
    const trials = predictions.flatMap((trial) => {
      const own = trial.score!.filter(({ metric }) => questionOf(trial, metric) === question);
      const score = own.filter(({ measured, simulated }) => measured !== 0 || simulated !== 0);
      return score.length === 0 ? [] : [{ ...trial, score }];
    });
    const has = ({ score }: (typeof trials)[number], wanted: Scored['outcome']): boolean =>
      score.some(({ outcome }) => outcome === wanted);
    const disagreed = trials.filter((trial) => has(trial, 'disagrees')).length;
    const agreed = trials.filter((trial) => has(trial, 'agrees') && !has(trial, 'disagrees')).length;
    const errors = trials.map(({ score }) => median(score.map(errorOf)));
    if (trials.length === 0) return [title, '0', '-', '-', '-', '-', 'not predicted yet'];
    const counts = [trials.length, agreed, disagreed, trials.length - agreed - disagreed];
    return [title, ...counts.map(String), percentText(median(errors)), releasesOf(trials)];
  });
  return { head: ['question', 'trials', 'agreed', 'missed', 'unclear', 'median error', 'releases'], rows };
}
