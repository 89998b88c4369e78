import { type Assertion, readAmount } from './assertions.js';
import { declarationOf } from './metrics.js';
import type { MetricValue } from './result.js';

/** One run, with what was measured. */
export interface MeasuredValues {
  /** `client.balancer=pick-leader, replication 2` */
  readonly name: string;
  readonly metrics: Readonly<Record<string, MetricValue>>;
  /** Why some metrics are missing, or less than the truth: `no recovery within 24 s`. These pass no upper bound. */
  readonly incomplete?: Readonly<Record<string, string>>;
}

/** Why a run fails an assertion. */
export type Finding =
  | { readonly kind: 'value'; readonly found: MetricValue }
  /** The value with the unanswered requests is out of bounds. */
  | { readonly kind: 'unanswered'; readonly found: Required<MetricValue> }
  | { readonly kind: 'not-measured'; readonly why: string };

export interface FailedRun<Run> {
  readonly run: Run;
  readonly finding: Finding;
}

/** @returns the runs that fail an assertion, the worst first */
export function failedRuns<Run extends MeasuredValues>(
  assertion: Assertion,
  runs: readonly Run[],
): readonly FailedRun<Run>[] {
  return runs
    .flatMap((run) => {
      const failed = failure(assertion, run);
      return failed === undefined ? [] : [{ run, ...failed }];
    })
    .sort((a, b) => (a.off === b.off ? 0 : b.off - a.off))
    .map(({ run, finding }) => ({ run, finding }));
}

/** Whether unanswered requests could decide an assertion, and the run comes from a release that did not count them. */
export function missesUnanswered(assertion: Assertion, { metrics }: MeasuredValues): boolean {
  const declared = declarationOf(assertion.metric);
  const isOfRequests = declared?.about !== undefined || declared?.sampled === true;
  return isOfRequests && isUpperBound(assertion) && !('unanswered' in metrics);
}

/** `errors = 0` is an upper bound too. */
function isUpperBound({ comparison }: Assertion): boolean {
  return !comparison.startsWith('>');
}

/** @returns with the distance from the limit; undefined if the run passes */
function failure(
  assertion: Assertion,
  { metrics, incomplete }: MeasuredValues,
): { readonly finding: Finding; readonly off: number } | undefined {
  const { metric, limit: written } = assertion;
  const notMeasured = (why: string) => ({ finding: { kind: 'not-measured', why }, off: Infinity }) as const;
  const found = metrics[metric];
  const about = declarationOf(metric)?.about;
  if (about !== undefined && hasNone(about, metrics))
    return notMeasured(`nothing to check, since no ${about} has ended`);
  const why = incomplete?.[metric];
  if (found === undefined) return notMeasured(why ?? 'not measured');
  if (why !== undefined && isUpperBound(assertion)) return notMeasured(why);
  const { value, withUnanswered, unit } = found;
  const limit = typeof written === 'number' ? written : readAmount(written, unit);
  // An amount in another unit than the metric's compares with nothing.
  if (typeof limit !== 'number') return { finding: { kind: 'value', found }, off: Infinity };
  if (withUnanswered !== undefined && isUpperBound(assertion) && !holds(withUnanswered, assertion, limit)) {
    const finding = { kind: 'unanswered', found: { value, unit, withUnanswered } } as const;
    return { finding, off: Math.abs(withUnanswered - limit) };
  }
  return holds(value, assertion, limit)
    ? undefined
    : { finding: { kind: 'value', found }, off: Math.abs(value - limit) };
}

/** The metrics that together count all requests, or API calls, of which it is known how they went. */
const COUNTED_BY: Readonly<Record<string, readonly string[]>> = {
  request: ['ended_requests', 'unanswered'],
  'API call': ['api_calls', 'api_calls_unanswered'],
};

function hasNone(about: string, metrics: MeasuredValues['metrics']): boolean {
  return COUNTED_BY[about]!.every((count) => metrics[count]?.value === 0);
}

function holds(value: number, { comparison }: Assertion, limit: number): boolean {
  switch (comparison) {
    case '<':
      return value < limit;
    case '<=':
      return value <= limit;
    case '=':
      return value === limit;
    case '>=':
      return value >= limit;
    case '>':
      return value > limit;
  }
}
