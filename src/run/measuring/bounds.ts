import type { Censoring, MetricValue, RunResult } from '../result.js';
import { separateGroups } from '../sweep/groups.js';
import { confidenceInterval, type Interval } from '../sweep/statistics.js';
import { faultsNotInjected, isOfDrill } from './metric-key.js';

type Numbers = Readonly<Record<string, number>>;

/** @returns undefined if the metric is missing or only a lower bound, such as a duration that had not ended with the run */
export function exactValue(metric: MetricValue | undefined): number | undefined {
  return metric?.isLowerBound ? undefined : metric?.value;
}

/** The metrics that are plain numbers. */
export function exactValues(metrics: RunResult['metrics']): Numbers {
  return numbersOf(metrics, ({ isLowerBound, value }) => !isLowerBound && Number.isFinite(value));
}

export function lowerBounds(metrics: RunResult['metrics']): Numbers {
  return numbersOf(metrics, ({ isLowerBound }) => isLowerBound === true);
}

function numbersOf(metrics: RunResult['metrics'], isWanted: (metric: MetricValue) => boolean): Numbers {
  return Object.fromEntries(
    Object.entries(metrics).flatMap(([name, metric]) => (isWanted(metric) ? [[name, metric.value]] : [])),
  );
}

type Runs = readonly Pick<RunResult, 'metrics'>[];

interface Named {
  readonly metric: string;
  readonly unit: string;
}

/** A metric of each run that has it, lower bounds included. A count that a run does not report is 0. */
export function valuesOf(runs: Runs, { metric, unit }: Named): number[] {
  return runs.flatMap(({ metrics }) => metrics[metric]?.value ?? (unit === 'count' ? 0 : []));
}

/** Caches the missed faults of a run, since they are looked up for each of its metrics. */
const missedByRun = new WeakMap<RunResult['metrics'], readonly string[]>();

/** The faults that a run never injected. None for a drill's metric, which comes from a separate run that waits for its failure. */
export function missedFaultsOf({ metrics }: Runs[number], metric: string): readonly string[] {
  if (!missedByRun.has(metrics)) missedByRun.set(metrics, faultsNotInjected(metrics));
  const missed = missedByRun.get(metrics)!;
  return missed.length > 0 && isOfDrill(metric) ? [] : missed;
}

/** A mean that accounts for every run. The interval of a lower bound has no width. */
export interface Estimate extends Interval, Censoring {}

/** @param runs of which at least one has the metric */
export function estimateOf(runs: Runs, named: Named): Estimate {
  const values = valuesOf(runs, named);
  const interval = confidenceInterval(values);
  const { mean, n } = interval;
  const bounds = runs.map(({ metrics }) => metrics[named.metric]).filter((each) => each?.isLowerBound);
  const missed = runs.map((run) => missedFaultsOf(run, named.metric)).filter((faults) => faults.length > 0);
  const all = {
    ...interval,
    ...(n < runs.length && { missing: runs.length - n }),
    ...(missed.length > 0 && { notInjected: missed.length, missedFaults: [...new Set(missed.flat())] }),
  };
  if (bounds.length === 0) {
    const groups = separateGroups(values);
    return groups === undefined ? all : { ...all, groups };
  }
  const isThin = bounds.every((each) => each!.isThin);
  return {
    ...all,
    ciLow: mean,
    ciHigh: mean,
    isLowerBound: true,
    unfinished: bounds.length,
    ...(isThin && { isThin }),
  };
}
