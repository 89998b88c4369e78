import type { DifferenceRow, RunResult } from './result.js';
import { isShown } from './sweep/many-comparisons.js';

/** A difference is material if it is at least `least`, in the metric's unit, and at least `share` of the higher value. */
interface Threshold {
  readonly least: number;
  readonly share: number;
}

/** What can harm the users of a cluster, the worst first. Less is better in all these metrics; those of drills are named without their failure. */
const HARMS = {
  'lost writes': { metrics: ['acknowledged_writes_lost'], least: 0, share: 0 },
  unavailability: {
    metrics: ['no_writes', 'recovery', 'no_controllers', 'without_controller_manager', 'without_scheduler'],
    least: 0.5,
    share: 0.2,
  },
  'failed requests': { metrics: ['failed_requests', 'api_calls_failed', 'errors'], least: 1, share: 0.2 },
  latency: { metrics: [], least: 0, share: 0.01 },
} as const satisfies Readonly<Record<string, Threshold & { readonly metrics: readonly string[] }>>;

export type Harm = keyof typeof HARMS;

/** The worst first. */
export const HARM_ORDER = Object.keys(HARMS) as readonly Harm[];

/** A metric that belongs to no other harm counts as latency. */
export function harmOf(metric: string): Harm {
  const name = metric.replace(/^drill\.[^.]+\./, '');
  return HARM_ORDER.find((harm) => HARMS[harm].metrics.some((each) => each === name)) ?? 'latency';
}

/** Whether the difference between two values of a metric is material. */
export function isMaterial(metric: string, one: number, other: number): boolean {
  const { least, share } = HARMS[harmOf(metric)];
  const gap = Math.abs(one - other);
  return gap > 0 && gap >= least && gap >= share * Math.max(Math.abs(one), Math.abs(other));
}

/** A count in a single run may differ by this much by chance. */
export const CHANCE_COUNT = 5;

/** Whether a difference is significant. A single pair of runs has no interval, so any difference counts, except one of a few events. */
export function isCertain(row: DifferenceRow): boolean {
  if (row.n > 1) return isShown(row);
  return row.unit !== 'count' || harmOf(row.metric) === 'lost writes' || Math.abs(row.difference) > CHANCE_COUNT;
}

/** Whether the lower value is only a lower bound, so that their order is unknown. */
function isOpen(row: DifferenceRow): boolean {
  return (row.difference < 0 ? row.isLowerBound : row.isBaselineLowerBound) === true;
}

/** Whether a difference can decide between two designs. */
export function isDecisive(row: DifferenceRow): boolean {
  return !isOpen(row) && isCertain(row) && isMaterial(row.metric, row.mean, row.baselineMean);
}

/** Whether the higher of two values is at least one and a half times the lower, which is mentioned even if it is not significant. */
export function isLarge(row: DifferenceRow): boolean {
  const { metric, mean, baselineMean } = row;
  return (
    !isOpen(row) &&
    isMaterial(metric, mean, baselineMean) &&
    Math.max(mean, baselineMean) >= 1.5 * Math.min(mean, baselineMean)
  );
}

type Run = Pick<RunResult, 'metrics'>;

/** Under Kubernetes, API calls count instead of requests to etcd. */
function failureCounts({ metrics }: Run): readonly [failed: number, unanswered: number] {
  const names = 'api_calls' in metrics ? ['api_calls_failed', 'api_calls_unanswered'] : ['errors', 'unanswered'];
  return names.map((name) => metrics[name]?.value ?? 0) as [number, number];
}

/** If any request stayed unanswered, gives all runs `failed_requests`: those and the ones that failed. Otherwise a hang would beat an error. */
export function withFailedRequests<Of extends Run>(runs: readonly Of[]): readonly Of[] {
  if (runs.every((run) => failureCounts(run)[1] === 0)) return runs;
  return runs.map((run) => {
    const [failed, unanswered] = failureCounts(run);
    return { ...run, metrics: { ...run.metrics, failed_requests: { value: failed + unanswered, unit: 'count' } } };
  });
}

/** The metrics of the harms above latency that are not 0 in all of these runs, the worst harm first. @param runs see `withFailedRequests` */
export function harmMetricsOf(runs: readonly Run[]): readonly string[] {
  const has = (metric: string): boolean => runs.some(({ metrics }) => metrics[metric]?.value);
  const names = HARM_ORDER.flatMap((harm): readonly string[] => HARMS[harm].metrics).filter(has);
  // It includes the other counts of failures, which follow it.
  return names.includes('failed_requests') ? names.slice(0, names.indexOf('failed_requests') + 1) : names;
}
