/*
 * Compares trials with simulated runs, and decides whether `etcdsim verify` passes.
 *
 * A trial on an overloaded machine is *inconclusive*, and does not *count* unless all trials are. The *harness* is the clients
 * and the emulated network around the real servers. analysis/verify/agreement.ts has the statistical rule that accepts or rejects a
 * metric.
 */

import { separateGroups } from '../../analysis/statistics/groups.ts';
import { judgeValues, type MetricVerdict, rowOf, ruleOf, valuesIn } from '../../analysis/verify/agreement.ts';
import { type Allowance, allowanceOf, withStalls } from '../../analysis/verify/allowance.ts';
import { boundsOf, isOfStream, type MetricValues, seenOf, valuesOf } from '../../analysis/verify/observed.ts';
import { judgeSteps, type StepVerdict } from '../../analysis/verify/steps.ts';
import { explanationText } from '../../checking/history/index.ts';
import { baselineOf } from '../../run/impact/baseline.ts';
import type { ReproduceRow, RunGroup } from '../../run/result.ts';
import { median } from '../../run/statistics/statistics.ts';
import { millisecondsText } from '../../words/duration.ts';
import { percentText } from '../../words/number.ts';
import { checkAssertions, type RealAssertion } from './assertions.ts';
import { judgeRealHistory } from './history.ts';
import type { VerifyPlan } from './plan.ts';
import type { Trial } from './real/trial.ts';
import type { Simulated } from './simulation-worker.ts';

/** The comparison of one metric. Its status is `inconclusive` if the machine stalled or was saturated in every trial. */
export interface VerifyRow
  extends Omit<ReproduceRow, 'status'>,
    Pick<MetricVerdict, 'outcome' | 'trials' | 'trialsNeeded'> {
  readonly status: ReproduceRow['status'] | 'inconclusive';
  /** The limits for `measured`. */
  readonly acceptedLow: number;
  readonly acceptedHigh: number;
  /**
   * Set if the simulated values fall into separate groups. `simulated` is their median for one trial and their mean for several
   * trials, so it then describes only one of the groups, or lies between them.
   */
  readonly groups?: readonly RunGroup[];
  /** Set if the duration had not ended in a trial. Both sides cut it off at the end, so equal values prove nothing. */
  readonly isLowerBound?: true;
}

/** A trial (one run on real servers) with its metrics and verdicts. */
export interface JudgedTrial {
  readonly trial: Trial;
  readonly values: MetricValues;
  /** Lower bounds of the durations that had not ended when the trial did. */
  readonly bounds: MetricValues;
  /** Why the trial is inconclusive; undefined if it is conclusive. */
  readonly trouble: string | undefined;
  /** Undefined if the clients were API servers, whose requests to etcd are not seen. */
  readonly history: 'linearizable' | 'not-linearizable' | 'undecided' | undefined;
  /** If the history is not linearizable: a text with the operations that contradict each other. */
  readonly violation: string | undefined;
}

export interface TrialComparison {
  readonly rows: readonly VerifyRow[];
  /** What became of the operator's actions on both sides. */
  readonly steps: readonly StepVerdict[];
  readonly trials: readonly JudgedTrial[];
  /** The trials that count: the conclusive ones, or all if none is conclusive. */
  readonly counted: readonly JudgedTrial[];
  readonly simulated: readonly Simulated[];
  /** How often these rows would reject a simulation that is right. */
  readonly falseAlarmRatio: number;
  readonly assertions: readonly RealAssertion[];
}

/** Above any of these limits, a trial measures the machine instead of etcd. A stall of 250 ms hides two heartbeats. */
const LIMITS = {
  stallMs: 250,
  saturatedRatio: 0.25,
  clientBusyRatio: 0.8,
  packetLatenessMs: 0.5,
  overheadMs: 3,
} as const;

/** Describes a long stall of the machine or its disk; undefined if there was none. */
export function stallOf({ stallMs, diskStallMs }: Trial['conditions']): string | undefined {
  if (stallMs > LIMITS.stallMs) return `the machine stalled for ${millisecondsText(stallMs)}`;
  return diskStallMs > LIMITS.stallMs ? `the disk stalled for ${millisecondsText(diskStallMs)}` : undefined;
}

/** Describes how the machine was overloaded during a trial; undefined if it was not. */
export function troubleOf({
  conditions,
  overhead: { overheadMs },
}: Pick<Trial, 'conditions' | 'overhead'>): string | undefined {
  const { saturatedRatio, clientBusyRatio, packetLatenessMs } = conditions;
  const stall = stallOf(conditions);
  if (stall !== undefined) return stall;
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

/** @param faultFree the trial without faults, which gives the normal latencies; undefined if the scenario needs none */
export function judgeTrial(trial: Trial, faultFree: Trial | undefined): JudgedTrial {
  const verdict = trial.history && judgeRealHistory(trial.history);
  const faultFreeTrouble = faultFree && troubleOf(faultFree);
  const baseline = faultFree && withStalls(baselineOf(seenOf(faultFree)), allowanceOf(trial.conditions));
  return {
    trial,
    values: valuesOf(trial, baseline),
    bounds: boundsOf(trial, baseline),
    trouble: troubleOf(trial) ?? (faultFreeTrouble && `${faultFreeTrouble} in the run without faults`),
    history: verdict?.verdict,
    violation: verdict?.explanation && explanationText(verdict.explanation, 'us'),
  };
}

function countedTrials(trials: readonly JudgedTrial[]): readonly JudgedTrial[] {
  const conclusive = trials.filter(({ trouble }) => trouble === undefined);
  return conclusive.length > 0 ? conclusive : trials;
}

/** The harness's overhead and the machine's stalls, which the simulated runs allow for: medians over the trials that count. */
export function allowanceFor(trials: readonly JudgedTrial[]): Allowance {
  const all = countedTrials(trials).map(({ trial }) => allowanceOf({ ...trial.conditions, ...trial.overhead }));
  const each = all.map(({ overheadsMs = {} }) => overheadsMs);
  return {
    overheadMs: median(all.map(({ overheadMs }) => overheadMs)),
    overheadsMs: Object.fromEntries(each.flatMap(Object.keys).map((name) => [name, median(valuesIn(each, name))])),
    stallMs: median(all.map(({ stallMs }) => stallMs)),
  };
}

/** @param simulated runs that were made with `allowanceFor(trials)` */
export function compare(
  { scenario, expect }: Pick<VerifyPlan, 'scenario' | 'expect'>,
  trials: readonly JudgedTrial[],
  simulated: readonly Simulated[],
): TrialComparison {
  const counted = countedTrials(trials);
  const real = counted.map(({ values }) => values);
  // Metrics of leases and watches are compared only if the trials have reported them.
  const isMeasured = ([metric]: readonly [string, number]): boolean =>
    !isOfStream(metric) || counted[0]!.trial.reported !== undefined;
  const model = simulated.map(({ values }) => Object.fromEntries(Object.entries(values).filter(isMeasured)));
  const rule = ruleOf(model, real.length);
  const rows = judgeValues(real, rule).map((verdict): VerifyRow => {
    const { outcome, trials: values, trialsNeeded, from, to } = verdict;
    const groups = separateGroups(valuesIn(model, verdict.metric));
    const row = { ...rowOf(verdict), ...(groups && { groups }) };
    const isLowerBound = counted.some(({ bounds }) => row.name in bounds);
    return {
      suite: 'verify',
      ...row,
      cell: { scenario: scenario.name },
      status: counted[0]!.trouble === undefined ? row.status : 'inconclusive',
      outcome: isLowerBound && outcome !== 'disagrees' ? 'cannot-tell' : outcome,
      acceptedLow: from,
      acceptedHigh: to,
      trials: values,
      ...(isLowerBound ? { isLowerBound } : trialsNeeded !== undefined && { trialsNeeded }),
    };
  });
  const steps = judgeSteps(scenario, {
    measured: counted.flatMap(({ trial }) => trial.attempts ?? []),
    simulated: simulated.flatMap(({ attempts }) => attempts ?? []),
  });
  const assertions = checkAssertions({ scenario, expect }, counted);
  return { rows, steps, trials, counted, simulated, falseAlarmRatio: rule.falseAlarmRatio, assertions };
}

/** Whether `verify` succeeds. Besides the absence of failures, that needs at least one metric that positively agrees. */
export function hasPassed({ rows, steps, trials, assertions }: TrialComparison): boolean {
  return (
    rows.every(({ status }) => status === 'ok') &&
    rows.some(({ outcome }) => outcome === 'agrees') &&
    steps.every(({ outcome }) => outcome !== 'disagrees') &&
    assertions.every(({ status }) => status === 'passed' || status === 'skipped') &&
    trials.every(({ history = 'linearizable', trial }) => history === 'linearizable' && trial.failures.length === 0)
  );
}
