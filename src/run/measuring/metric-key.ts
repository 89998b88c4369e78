import { declarationOf, type LabelName, STATISTICS } from './metrics.ts';

/**
 * The parts of a metric's name. Only names are typed and stored, and `parseMetric` is the one place that takes them apart.
 *
 * `latency_reads_p99` has the family `latency_*`, the labels `{ subject: 'reads' }`, the quantity `latency_reads` and the
 * statistic `p99`. `drill.leader-dies.no_writes` has the drill `leader-dies` and the quantity `no_writes`.
 */
export interface MetricKey {
  /** The name or pattern under which metrics.json declares the metric; the quantity if it is not declared. */
  readonly family: string;
  /** What the `*` of the family stands for in this name. */
  readonly labels: Readonly<Partial<Record<LabelName, string>>>;
  /** The name without statistic and drill. */
  readonly quantity: string;
  readonly statistic: (typeof STATISTICS)[number] | undefined;
  /** The standard failure under which `etcdsim drill` measured the metric; undefined for a metric of a plain run. */
  readonly drill: string | undefined;
}

export const drillMetricName = (drill: string, quantity: string): string => `drill.${drill}.${quantity}`;

export function parseMetric(name: string): MetricKey {
  const [, drill, drillQuantity = ''] = /^drill\.([^.]*)\.?(.*)/s.exec(name) ?? [];
  if (drill !== undefined)
    return { family: drillQuantity, labels: {}, quantity: drillQuantity, statistic: undefined, drill };

  // Split off a statistic such as `_p99`, unless the metric is declared to have a single value per run.
  const declared = declarationOf(name);
  const statistic = declared && !declared.sampled ? undefined : STATISTICS.find((each) => name.endsWith(`_${each}`));
  const quantity = statistic === undefined ? name : name.slice(0, -statistic.length - 1);
  if (!declared?.name.includes('*')) return { family: quantity, labels: {}, quantity, statistic, drill };
  const { name: family, labels = ['subject'] } = declared;
  // The first `*` becomes one named group per label, separated by spaces.
  const pattern = family.replaceAll('*', '.*').replace('.*', labels.map((label) => `(?<${label}>.*)`).join(' '));
  return { family, labels: { ...new RegExp(`^${pattern}$`, 's').exec(quantity)?.groups }, quantity, statistic, drill };
}

export const isOfFamily = (name: string, ...families: readonly string[]): boolean =>
  families.includes(parseMetric(name).family);

export const isOfDrill = (name: string): boolean => parseMetric(name).drill !== undefined;

/** The values of a label in all metrics of a run. */
export function labelValues(metrics: Readonly<Record<string, unknown>>, label: LabelName): readonly string[] {
  return Object.keys(metrics).flatMap((name) => parseMetric(name).labels[label] ?? []);
}

/** The members to which a client had no connection when the load of a run began. */
export function unconnectedMembers(metrics: Readonly<Record<string, unknown>>): readonly string[] {
  return Object.keys(metrics).flatMap((name) => /^not_connected: (.*)/s.exec(name)?.[1] ?? []);
}

/** The name under which a run reports a built-in metric if a plug-in has taken its usual name. */
export const hiddenName = (metric: string): string => `hidden: ${metric}`;

/** A built-in metric of a run, even if a plug-in has a metric of the same name. */
export function builtInMetric<Value>(metrics: Readonly<Record<string, Value>>, metric: string): Value | undefined {
  return metrics[hiddenName(metric)] ?? metrics[metric];
}
