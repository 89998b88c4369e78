import { nearest, type OptionType, readValue } from '../engine/index.js';
import { declarationOf, matches, namesOf, RUN_METRICS } from './metrics.js';
import type { MetricValue } from './result.js';

/** What every run has to keep: `put_latency_p99 < 100ms`. */
export interface Assertion {
  /** As written. */
  readonly text: string;
  readonly metric: string;
  readonly comparison: Comparison;
  /** In the metric's unit; a text if only a run can tell the unit, as for the figures of plug-ins. */
  readonly limit: number | string;
}

type Comparison = '<' | '<=' | '=' | '>=' | '>';

/** Why an assertion cannot be read. */
export interface AssertionProblem {
  readonly expected: string;
  readonly hint?: string | undefined;
}

/** What `etcdsim drill` measures of each failure, after its name: `drill.leader-dies.no_writes`. */
export const DRILL_FIGURES = [
  { name: 'no_writes', unit: 's' },
  { name: 'failed_requests', unit: 'count' },
  { name: 'p99', unit: 'ms' },
  { name: 'leader_changes', unit: 'count' },
  { name: 'recovery', unit: 's' },
  { name: 'no_controllers', unit: 's' },
] as const;

const DRILL = /^drill\.([^.]+)\.([^.]+)$/;
const SHAPE = /^\s*([^\s<>=]+)\s*(<=|>=|==|<|>|=)\s*([^<>=]+?)\s*$/;
const EXAMPLE = 'a figure, a comparison and a value, as in errors = 0 or put_latency_p99 < 100ms';

/**
 * Reads an assertion.
 *
 * @param failures that `etcdsim drill` knows
 * @param hasPlugIns allows every name, since plug-ins may report figures of their own
 */
export function readAssertion(
  text: string,
  { failures, hasPlugIns = false }: { readonly failures: readonly string[]; readonly hasPlugIns?: boolean },
): Assertion | AssertionProblem {
  const match = SHAPE.exec(text);
  if (match === null) return { expected: EXAMPLE, hint: 'etcdsim list metrics names the figures' };
  const [, name, sign, amount] = match as unknown as readonly [string, string, string, string];
  const comparison = (sign === '==' ? '=' : sign) as Comparison;
  const isSampled = RUN_METRICS.some((declared) => declared.sampled && declared.name === name);
  const metric = isSampled ? `${name}_mean` : name;
  const unit = unitOf(metric, failures);
  if (typeof unit === 'object' && !(hasPlugIns && !metric.startsWith('drill.'))) return unit;
  if (typeof unit === 'object') return { text, metric, comparison, limit: amount };
  const limit = readAmount(amount, unit);
  return typeof limit === 'number' ? { text: text.trim(), metric, comparison, limit } : limit;
}

function unitOf(metric: string, failures: readonly string[]): string | AssertionProblem {
  if (metric.startsWith('drill.')) {
    const [, failure, figure] = DRILL.exec(metric) ?? [];
    const known = DRILL_FIGURES.find(({ name }) => name === figure);
    if (failure !== undefined && failures.includes(failure) && known !== undefined) return known.unit;
    const names = DRILL_FIGURES.map(({ name }) => name);
    const close = failure !== undefined && !failures.includes(failure) ? nearest(failure, failures) : undefined;
    return {
      expected: `drill.FAILURE.FIGURE with one of ${names.join(', ')}`,
      hint: close === undefined ? `the failures: ${failures.join(', ')}` : `did you mean drill.${close}?`,
    };
  }
  const declared = declarationOf(metric);
  if (declared !== undefined) return declared.unit;
  const known = RUN_METRICS.flatMap((each) => [each.name, ...namesOf(each)]);
  const close = known.find((each) => matches(each, metric)) ?? nearest(metric, known);
  return {
    expected: `a figure of a run before the comparison, found ${metric}`,
    hint: close === undefined ? 'etcdsim list metrics names them' : `did you mean ${close}?`,
  };
}

/** How amounts are written, and the size of the metric's unit in what is read. */
const UNITS: Readonly<Record<string, readonly [type: OptionType, size: number]>> = {
  s: [{ type: 'duration' }, 1e6],
  ms: [{ type: 'duration' }, 1e3],
  '1/s': [{ type: 'rate' }, 1],
  bytes: [{ type: 'size' }, 1],
  'bytes/s': [{ type: 'byte-rate' }, 1],
  ratio: [{ type: 'ratio' }, 1],
};

function readAmount(text: string, unit: string): number | AssertionProblem {
  const [type, size] = UNITS[unit] ?? [{ type: 'number' }, 1];
  const plain = Number(text);
  // Nothing is nothing in every unit.
  if (plain === 0) return 0;
  const { value, problems } = readValue(type, type.type === 'number' || type.type === 'ratio' ? numberIn(text) : text);
  const [problem] = problems;
  if (problem === undefined) return (value as number) / size;
  return { expected: `${problem.expected} after the comparison, found ${text}`, hint: problem.hint };
}

function numberIn(text: string): number | string {
  return Number.isNaN(Number(text)) ? text : Number(text);
}

/** One run, with what was measured. */
export interface JudgedFigures {
  /** `client.balancer=pick-leader, replication 2` */
  readonly name: string;
  readonly metrics: Readonly<Record<string, MetricValue>>;
}

/** Whether the runs kept an assertion. */
export interface Judgement<Run extends JudgedFigures = JudgedFigures> {
  readonly assertion: Assertion;
  readonly runs: number;
  /** The runs that broke it, the worst first, with what they measured; undefined: nothing. */
  readonly broken: readonly { readonly run: Run; readonly found: MetricValue | undefined }[];
}

export function judge<Run extends JudgedFigures>(assertion: Assertion, runs: readonly Run[]): Judgement<Run> {
  const { metric, comparison, limit: written } = assertion;
  const off = ({ value, unit }: MetricValue): number => {
    const limit = typeof written === 'number' ? written : readAmount(written, unit);
    // An amount in another unit than the figure's compares with nothing.
    if (typeof limit !== 'number' || !holds(value, comparison, limit)) {
      return typeof limit === 'number' ? Math.abs(value - limit) : Number.POSITIVE_INFINITY;
    }
    return -1;
  };
  const broken = runs
    .map((run) => ({ run, found: run.metrics[metric] }))
    .map((each) => ({ ...each, off: each.found === undefined ? Number.POSITIVE_INFINITY : off(each.found) }))
    .filter((each) => each.off >= 0)
    .sort((a, b) => (a.off === b.off ? 0 : b.off - a.off));
  return { assertion, runs: runs.length, broken: broken.map(({ run, found }) => ({ run, found })) };
}

function holds(value: number, comparison: Comparison, limit: number): boolean {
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
