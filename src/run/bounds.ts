import type { MetricValue, RunResult } from './result.js';

type Numbers = Readonly<Record<string, number>>;

/** @returns undefined for a lower bound, as for a metric that the run does not have */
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
