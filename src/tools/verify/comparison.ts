import { explanationText } from '../../checking/history/index.js';
import { usualOf } from '../../run/drills/usual.js';
import type { ReproduceRow } from '../../run/result.js';
import { median } from '../../run/sweep/statistics.js';
import { rangeOf, rowOf, valuesIn } from '../../run/verify/agreement.js';
import { type Allowance, allowanceOf, withStalls } from '../../run/verify/allowance.js';
import { seenOf, type Values, valuesOf } from '../../run/verify/observed.js';
import { millisecondsText } from '../../words/duration.js';
import { percentText } from '../../words/number.js';
import { judgeRealHistory } from './history.js';
import type { Trial } from './real/trial.js';
import type { Simulated } from './simulation-worker.js';

/** `inconclusive`: the machine stalled or was saturated in every trial. */
export type VerifyRow = Omit<ReproduceRow, 'status'> & { readonly status: ReproduceRow['status'] | 'inconclusive' };

export interface JudgedTrial {
  readonly trial: Trial;
  readonly values: Values;
  /** Why it says nothing about the model; undefined if it does. */
  readonly trouble: string | undefined;
  /** Undefined if the clients were API servers, whose requests to etcd are not seen. */
  readonly history: 'linearizable' | 'not-linearizable' | 'undecided' | undefined;
  /** The operations that contradict each other. */
  readonly violation: string | undefined;
}

export interface Comparison {
  readonly rows: readonly VerifyRow[];
  readonly trials: readonly JudgedTrial[];
  /** Those that count: the conclusive ones, or else all. */
  readonly counted: readonly JudgedTrial[];
  readonly simulated: readonly Simulated[];
}

/** Past these, the machine decides the results. A stall of 250 ms hides two heartbeats. */
const LIMITS = {
  stallMs: 250,
  saturatedRatio: 0.25,
  clientBusyRatio: 0.8,
  packetLatenessMs: 0.5,
  overheadMs: 3,
} as const;

export function troubleOf({
  conditions,
  overheadMs = 0,
}: Pick<Trial, 'conditions' | 'overheadMs'>): string | undefined {
  const { stallMs, diskStallMs, saturatedRatio, clientBusyRatio, packetLatenessMs } = conditions;
  if (stallMs > LIMITS.stallMs) return `the machine stalled for ${millisecondsText(stallMs)}`;
  if (diskStallMs > LIMITS.stallMs) return `the disk stalled for ${millisecondsText(diskStallMs)}`;
  if (saturatedRatio > LIMITS.saturatedRatio)
    return `the CPUs were saturated ${percentText(saturatedRatio)} of the time`;
  if (packetLatenessMs > LIMITS.packetLatenessMs) {
    return `the machine was so busy that packets were ${millisecondsText(packetLatenessMs)} late on average`;
  }
  if (overheadMs > LIMITS.overheadMs) {
    return `the machine was so busy that it added ${millisecondsText(overheadMs)} to each call`;
  }
  return clientBusyRatio > LIMITS.clientBusyRatio ? 'the one thread of the clients was saturated' : undefined;
}

/** @param quiet the trial without faults; undefined if the scenario has none */
export function judgeTrial(trial: Trial, quiet: Trial | undefined): JudgedTrial {
  const verdict = trial.history && judgeRealHistory(trial.history);
  const before = quiet && troubleOf(quiet);
  return {
    trial,
    values: valuesOf(trial, quiet && withStalls(usualOf(seenOf(quiet)), allowanceOf(trial.conditions))),
    trouble: troubleOf(trial) ?? (before && `${before} in the run without faults`),
    history: verdict?.verdict,
    violation: verdict?.explanation && explanationText(verdict.explanation, 'us'),
  };
}

function countedOf(trials: readonly JudgedTrial[]): readonly JudgedTrial[] {
  const conclusive = trials.filter(({ trouble }) => trouble === undefined);
  return conclusive.length > 0 ? conclusive : trials;
}

/** What the simulated side gets: the median of the trials that count. */
export function allowanceFor(trials: readonly JudgedTrial[]): Allowance {
  const all = countedOf(trials).map(({ trial }) => allowanceOf({ ...trial.conditions, overheadMs: trial.overheadMs }));
  return {
    overheadMs: median(all.map(({ overheadMs }) => overheadMs)),
    stallMs: median(all.map(({ stallMs }) => stallMs)),
  };
}

/** @param simulated with the `allowanceFor` these trials */
export function compare(name: string, trials: readonly JudgedTrial[], simulated: readonly Simulated[]): Comparison {
  const counted = countedOf(trials);
  const real = counted.map(({ values }) => values);
  const model = simulated.map(({ values }) => values);
  const metrics = [...new Set(real.flatMap(Object.keys))].filter((metric) => valuesIn(model, metric).length > 0);
  const rows = metrics.map((metric): VerifyRow => {
    const row = rowOf(metric, median(valuesIn(real, metric)), rangeOf(valuesIn(model, metric)));
    const status = counted[0]!.trouble === undefined ? row.status : 'inconclusive';
    return { suite: 'verify', ...row, cell: { scenario: name }, status };
  });
  return { rows, trials, counted, simulated };
}

/** What was not checked has not passed. */
export function hasPassed({ rows, trials }: Comparison): boolean {
  return (
    rows.every(({ status }) => status === 'ok') &&
    trials.every(({ history, trial }) => history !== 'not-linearizable' && trial.failures.length === 0)
  );
}
