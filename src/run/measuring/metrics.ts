/*
 * The catalogue of the metrics that a run can report, read from metrics.json, and look-ups in it. A *headline* metric is printed
 * by default. A *secondary* metric is shown only on request, because the run's workload has more important ones.
 */

import type { MetricMeaning, RunResult } from '../result.ts';
import METRICS from './metrics.json' with { type: 'json' };

export type LabelName = 'subject' | 'error' | 'fault' | 'verb' | 'cause';

/** The kinds of work that a run can lose. judging/lost-work.ts measures each. */
export type WorkKind =
  'requests' | 'stream-operations' | 'api-calls' | 'user-calls' | 'watch-events' | 'disk-writes' | 'drill-requests';

/** A metric of a run, as tables, `--metrics`, `list metrics` and the docs show it. */
export interface MetricDeclaration extends MetricMeaning {
  /** `*` stands for what varies, such as the name of a member. */
  readonly name: string;
  /** The labels that `*` stands for; in a name, their values are separated by spaces. Default: one `subject`. */
  readonly labels?: readonly LabelName[];
  /** How summaries and figures name it, such as `Write latency`. Default: its help text. */
  readonly title?: string;
  readonly unit: string;
  readonly help: string;
  /**
   * What it means if a run lacks this count: `zero` for a tally of things that may not happen, such as errors; `no-value` for a
   * property of something that did not happen, such as the terms of an election. Metrics of other units have no value then.
   */
  readonly ifAbsent?: 'zero' | 'no-value';
  /** Measured many times in a run: the run reports its mean, quantiles, minimum, maximum and count. */
  readonly sampled?: boolean;
  /** The time from one event to another: a lower bound if the run ends between them, and missing if it ends before the first. */
  readonly interval?: boolean;
  /** Whether it is printed by default. */
  readonly headline?: boolean;
  /** Whether it is printed by default if it is not 0. */
  readonly headlineUnlessZero?: boolean;
  /** `request` or `API call`, for a metric that is meaningless in a run without any. */
  readonly about?: string;
  /** For a sampled duration or a count of late work: what it leaves out because the run ended first. Default: unanswered requests. */
  readonly unfinished?: string;
  /** The work whose loss can improve the metric, as a request that fails early improves a latency. A pass then mentions that loss. */
  readonly improvedByLost?: readonly WorkKind[];
  /** Whether it describes Kubernetes nodes or pods, and so depends on the kubelets' connections. */
  readonly isOfNodes?: boolean;
  /** For a latency: the work that it times. An upper bound fails if too much of that work was lost. */
  readonly latencyOf?: WorkKind;
  /** The lost work that the metric counts. With an upper bound on it, users say how much of that loss they accept. */
  readonly countsLost?: readonly WorkKind[];
  /** Like `countsLost`, for a count of some of the `errors`. Its bound accepts the loss only in a run that has no other errors. */
  readonly countsSomeLost?: readonly WorkKind[];
}

/** What a run gives of each quantity that it measures many times: `put_latency_mean` and so on. */
export const STATISTICS = ['mean', 'median', 'p95', 'p99', 'min', 'max', 'count'] as const;

/** TypeScript reads every text in a JSON file as a `string`. So it checks that `better` is there, and a test checks its value. */
type WrittenMeaning = { readonly [Key in keyof MetricMeaning]: Key extends 'better' ? string : MetricMeaning[Key] };

/** In the order in which people read them: start-up, requests, the time after the last fault, the cluster, forecasts. */
export const RUN_METRICS = METRICS satisfies readonly WrittenMeaning[] as readonly MetricDeclaration[];

/** The metrics that say how long a finite task took: a control plane's start-up, a rollout, a benchmark. */
export const GOALS: readonly string[] = ['total', 'rollout', 'benchmark_total'];

/** The metric of a run in which a partition should have separated kubelets from API servers, but was not simulated for them. */
export const IGNORED_CUT = 'kubelet_cut_ignored';

const declarationCache = new Map<string, MetricDeclaration | undefined>();

/** @returns undefined for a metric of a plug-in */
export function declarationOf(metric: string): MetricDeclaration | undefined {
  if (!declarationCache.has(metric)) {
    const isMetric = (name: string): boolean => name === metric || (name.includes('*') && matches(name, metric));
    declarationCache.set(
      metric,
      RUN_METRICS.find((declared) => namesOf(declared).some(isMetric)),
    );
  }
  return declarationCache.get(metric);
}

/** Metrics in the order in which they are declared; those of plug-ins come last. */
export function inReadingOrder(metrics: readonly string[]): readonly string[] {
  const indexOf = (metric: string): number => {
    const declared = declarationOf(metric);
    return declared === undefined ? RUN_METRICS.length : RUN_METRICS.indexOf(declared);
  };
  const indexes = new Map(metrics.map((metric) => [metric, indexOf(metric)]));
  return [...metrics].sort((a, b) => indexes.get(a)! - indexes.get(b)!);
}

/**
 * Whether a metric is printed by default. Those of plug-ins always are.
 *
 * @param isZero whether it is 0 in all runs that are shown
 */
export function isHeadline(metric: string, isZero: boolean): boolean {
  const declared = declarationOf(metric);
  if (declared === undefined || declared.headline) return true;
  return declared.headlineUnlessZero === true && !isZero;
}

/** The metrics among which a summary or a default table chooses. */
export function withoutSecondary(metrics: RunResult['metrics']): RunResult['metrics'] {
  return Object.fromEntries(Object.entries(metrics).filter(([, { isSecondary }]) => !isSecondary));
}

/** Whether a metric is only shown on request in one of these runs, as `wait_mean` is beside a start-up time. */
export function isSecondaryIn(runs: readonly Pick<RunResult, 'metrics'>[], metric: string): boolean {
  return runs.some(({ metrics }) => metrics[metric]?.isSecondary);
}

/** The names of the first run's headline metrics. `headlineUnlessZero` is judged over all runs. */
export function headlinesOf(runs: readonly Pick<RunResult, 'metrics'>[]): readonly string[] {
  const isZero = (name: string): boolean =>
    runs.every(({ metrics }) => !metrics[name]?.value) && !hasLowerBound(runs, name);
  return inReadingOrder(
    Object.keys(withoutSecondary(runs[0]?.metrics ?? {})).filter((name) => isHeadline(name, isZero(name))),
  );
}

/** Whether a duration had not ended in one of these runs. Their mean is then a lower bound too. */
export function hasLowerBound(runs: readonly Pick<RunResult, 'metrics'>[], metric: string): boolean {
  return runs.some(({ metrics }) => metrics[metric]?.isLowerBound);
}

export function namesOf({ name, sampled = false }: MetricDeclaration): readonly string[] {
  return sampled ? STATISTICS.map((statistic) => `${name}_${statistic}`) : [name];
}

/** Whether some text fits both patterns. In each, `*` stands for any text; a name is a pattern without it. */
export function matches(a: string, b: string): boolean {
  if (a === '' || b === '') return /^\**$/.test(a + b);
  if (a.startsWith('*')) return matches(a.slice(1), b) || matches(a, b.slice(1));
  if (b.startsWith('*')) return matches(b, a);
  return a[0] === b[0] && matches(a.slice(1), b.slice(1));
}
