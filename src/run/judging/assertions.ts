import { nearest, type OptionType, readValue } from '../../engine/index.js';
import { isOfDrill, parseMetric } from '../measuring/metric-key.js';
import { declarationOf, type MetricDeclaration, matches, namesOf, RUN_METRICS } from '../measuring/metrics.js';

/** What every run must satisfy: `put_latency_p99 < 100ms`. */
export interface Assertion {
  /** As written. */
  readonly text: string;
  readonly metric: string;
  readonly comparison: Comparison;
  /** In the metric's unit; a text if only a run can tell the unit, as for the metrics of plug-ins. */
  readonly limit: number | string;
}

type Comparison = '<' | '<=' | '=' | '>=' | '>';

/** Why an assertion cannot be read. */
export interface AssertionProblem {
  readonly expected: string;
  readonly hint?: string | undefined;
}

/** What `etcdsim drill` measures of each failure, after its name: `drill.leader-dies.no_writes`. */
export const DRILL_METRICS = [
  { name: 'no_writes', unit: 's', better: 'lower', isSpeed: false },
  { name: 'failed_requests', unit: 'count', better: 'lower', isSpeed: false },
  { name: 'p99', unit: 'ms', better: 'lower', isSpeed: true },
  { name: 'leader_changes', unit: 'count', better: 'lower', isSpeed: false },
  { name: 'recovery', unit: 's', better: 'lower', isSpeed: false },
  { name: 'no_controllers', unit: 's', better: 'lower', isSpeed: false },
  { name: 'lost_leases', unit: 'count', better: 'lower', isSpeed: false },
  { name: 'overdue_leases', unit: 'count', better: 'lower', isSpeed: false },
  { name: 'late_events', unit: 'count', better: 'lower', isSpeed: false },
] as const satisfies readonly Omit<MetricDeclaration, 'help'>[];

const SYNTAX = /^\s*([^\s<>=]+)\s*(<=|>=|==|<|>|=)\s*([^<>=]+?)\s*$/;
const EXAMPLE = 'a metric, a comparison and a value, as in errors = 0 or put_latency_p99 < 100ms';

/**
 * Reads an assertion.
 *
 * @param failures the names of the drills, such as `leader-dies`
 * @param hasPlugIns allows every name, since plug-ins may report metrics of their own
 */
export function readAssertion(
  text: string,
  { failures, hasPlugIns = false }: { readonly failures: readonly string[]; readonly hasPlugIns?: boolean },
): Assertion | AssertionProblem {
  const match = SYNTAX.exec(text);
  if (match === null) return { expected: EXAMPLE, hint: 'etcdsim list metrics lists the metrics' };
  const [, name, sign, amount] = match as unknown as readonly [string, string, string, string];
  const comparison = (sign === '==' ? '=' : sign) as Comparison;
  const isSampled = RUN_METRICS.some((declared) => declared.sampled && declared.name === name);
  const metric = isSampled ? `${name}_mean` : name;
  const unit = unitOrProblem(metric, failures);
  // An unknown metric is an error, unless a plug-in may report it.
  if (typeof unit === 'object' && !(hasPlugIns && !isOfDrill(metric))) return unit;
  if (typeof unit === 'object') return { text, metric, comparison, limit: amount };
  const limit = readAmount(amount, unit);
  return typeof limit === 'number' ? { text: text.trim(), metric, comparison, limit } : limit;
}

/** The name of the drill that an assertion is about, such as `leader-dies`; undefined for an assertion on a plain run. */
export function failureOf({ metric }: Assertion): string | undefined {
  return parseMetric(metric).drill;
}

function unitOrProblem(metric: string, failures: readonly string[]): string | AssertionProblem {
  const { drill: failure, quantity: own } = parseMetric(metric);
  if (failure !== undefined) {
    const known = DRILL_METRICS.find(({ name }) => name === own);
    if (failures.includes(failure) && known !== undefined) return known.unit;
    const names = DRILL_METRICS.map(({ name }) => name);
    const suggestion = failures.includes(failure) ? undefined : nearest(failure, failures);
    return {
      expected: `drill.FAILURE.METRIC with one of ${names.join(', ')}`,
      hint: suggestion === undefined ? `the failures: ${failures.join(', ')}` : `did you mean drill.${suggestion}?`,
    };
  }
  const declared = declarationOf(metric);
  if (declared !== undefined) return declared.unit;
  const known = RUN_METRICS.flatMap((each) => [each.name, ...namesOf(each)]);
  const suggestion = known.find((each) => matches(each, metric)) ?? nearest(metric, known);
  return {
    expected: `a metric of a run before the comparison, found ${metric}`,
    hint: suggestion === undefined ? 'etcdsim list metrics lists them' : `did you mean ${suggestion}?`,
  };
}

/** For each unit of a metric: how an amount is parsed, and the conversion factor. */
const UNITS: Readonly<Record<string, readonly [type: OptionType, size: number]>> = {
  s: [{ type: 'duration' }, 1e6],
  ms: [{ type: 'duration' }, 1e3],
  '1/s': [{ type: 'rate' }, 1],
  bytes: [{ type: 'size' }, 1],
  'bytes/s': [{ type: 'byte-rate' }, 1],
  ratio: [{ type: 'ratio' }, 1],
};

export function readAmount(text: string, unit: string): number | AssertionProblem {
  const [type, size] = UNITS[unit] ?? [{ type: 'number' }, 1];
  const plain = Number(text);
  // Zero needs no unit.
  if (plain === 0) return 0;
  const { value, problems } = readValue(type, type.type === 'number' || type.type === 'ratio' ? numberIn(text) : text);
  const [problem] = problems;
  if (problem === undefined) return (value as number) / size;
  return { expected: `${problem.expected} after the comparison, found ${text}`, hint: problem.hint };
}

function numberIn(text: string): number | string {
  return Number.isNaN(Number(text)) ? text : Number(text);
}
