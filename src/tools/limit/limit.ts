/*
 * The result of `etcdsim limit`, which varies one setting to find where the scenario's assertions begin to fail; also as JSON
 * and CSV.
 *
 * A *bracket* is two neighbouring values, of which one passes and one fails. A *reading* is the result of one assertion, and
 * *strain* is the highest ratio of a metric to its threshold. A *relief* adds much more of a resource, to identify the
 * bottleneck. *Headroom* is a factor: 4 if the scenario has 500 nodes and passes up to 2,000.
 */

import { csv } from '../../report/csv.ts';
import type { Bottleneck } from './bottleneck.ts';
import type { Point, SearchRange } from './range.ts';
import { bracketsOf, isMaximum, mainBracket, type Tried } from './search.ts';
import { isStopped, type VariantResult } from './variant-runner.ts';

/** One value of the setting, with the results of its runs. */
export interface TriedValue extends Tried, VariantResult {
  /** False for a load beyond what the model covers. */
  readonly isCovered: boolean;
}

/** All that a search has found. */
export interface Limit {
  readonly scenario: string;
  readonly range: SearchRange;
  /** The unit in which the setting's values are reported: a name such as `ms`, and its size in base units such as µs. */
  readonly unit: { readonly name: string; readonly size: number };
  readonly replications: number;
  /** The values that were tried, ascending. */
  readonly tried: readonly TriedValue[];
  /** The scenario's own value, which may lie outside the range; undefined if it has none, or if that was not reached. */
  readonly own: TriedValue | undefined;
  /** Whether a higher value means more load. */
  readonly isLoad: boolean;
  /** Undefined if nothing fails, or if the search was interrupted. */
  readonly bottleneck: Bottleneck | undefined;
  /** Who led at the start of the runs next to the limit; undefined if that cannot matter. */
  readonly leaders?: { readonly note: string; readonly isWarning: boolean } | undefined;
  readonly caveats: readonly string[];
  readonly runs: number;
  readonly isInterrupted: boolean;
}

/** The values that pass or fail, without those whose runs could not decide. */
export function checkedValues(tried: readonly TriedValue[]): readonly TriedValue[] {
  return tried.filter(({ unchecked }) => unchecked === undefined);
}

/** The passing and the failing value around the limit. If all pass, only the highest is set; if all fail, only the lowest. */
export function endsOf({ tried, range }: Pick<Limit, 'tried' | 'range'>): {
  readonly passes: TriedValue | undefined;
  readonly fails: TriedValue | undefined;
} {
  const checked = checkedValues(tried);
  const [first] = checked;
  const withoutBracket = first?.passes
    ? { passes: checked.at(-1), fails: undefined }
    : { passes: undefined, fails: first };
  return mainBracket(checked, range.own) ?? withoutBracket;
}

/** Whether all values gave exactly the same metrics, so that the search says nothing about the setting. */
export function hasNoEffect({ tried }: Pick<Limit, 'tried'>): boolean {
  // Runs that were stopped early may only have been alike so far.
  if (tried.length < 2 || tried.some(({ runs, passes }) => runs.some(isStopped) || passes !== tried[0]!.passes))
    return false;
  // Values differ in how many replications they have, and perhaps only a later replication shows the effect.
  const { runs: mostRuns } = tried.reduce((one, other) => (other.runs.length > one.runs.length ? other : one));
  return tried.every(({ runs }) =>
    runs.every(({ metrics }, i) => JSON.stringify(metrics) === JSON.stringify(mostRuns[i]!.metrics)),
  );
}

interface Headroom {
  /** Below 1, the scenario's own value is beyond the limit. */
  readonly factor: number;
  /** The value at which the headroom ends. */
  readonly to: TriedValue;
  /** Whether the next value beyond `to` fails. Otherwise, the factor is a lower bound. */
  readonly isLimit: boolean;
}

/** How far the scenario's own value may move towards failure, over values that have passed and that the model is valid for. */
export function headroomOf(limit: Limit): Headroom | undefined {
  const { own, tried } = limit;
  const { passes, fails } = endsOf(limit);
  if (!own?.value || own.unchecked !== undefined || passes === undefined || hasNoEffect(limit)) return undefined;

  // Walk from the scenario's own value towards failure: upwards if `sign` is 1, and downwards if it is -1.
  const sign = fails === undefined ? harderDirection(limit) : isMaximum({ passes, fails }) ? 1 : -1;
  const ahead = (sign > 0 ? tried : tried.toReversed()).filter(({ value }) => sign * (value - own.value) >= 0);
  const firstBlocked = ahead.findIndex((each) => !each.passes || !each.isCovered);
  const farthestPassing = firstBlocked < 0 ? ahead.at(-1) : ahead[firstBlocked - 1];
  // If the scenario's own value fails, the factor leads back to the passing end of the bracket.
  const to = own.passes ? farthestPassing : fails && passes;
  if (sign === 0 || !to?.value) return undefined;
  const factor = sign > 0 ? to.value / own.value : own.value / to.value;
  // A factor that contradicts the outcome at the scenario's own value is not reported.
  const hasRoom = factor >= 1;
  return own.passes === hasRoom ? { factor, to, isLimit: fails !== undefined && to === passes } : undefined;
}

/**
 * The direction towards failure if all values pass: 1 for higher values, -1 for lower values, and 0 if there is no clear trend.
 */
function harderDirection({ tried, isLoad }: Limit): number {
  const [low, high] = [tried[0]!.strain, tried.at(-1)!.strain];
  return isLoad || high > 1.1 * low ? 1 : low > 1.1 * high ? -1 : 0;
}

function inUnit({ unit }: Limit, point: Point | undefined): number | null {
  return point === undefined ? null : Number((point.value / unit.size).toPrecision(12));
}

/** What `--format json` prints. */
export function limitData(limit: Limit, warnings: readonly string[]): object {
  const { range, tried, bottleneck } = limit;
  const { passes, fails } = endsOf(limit);
  const number = (point: Point | undefined) => inUnit(limit, point);
  const readings = (result: VariantResult) =>
    result.readings.map(({ assertion, worst = null, unit, threshold = null, finding, isLowerBound, failures }) => ({
      assertion: assertion.text,
      metric: assertion.metric,
      unit,
      worst,
      threshold,
      passes: finding === undefined,
      ...(isLowerBound && { isLowerBound }),
      ...(assertion.percentOfRuns !== undefined && { failedRuns: failures }),
    }));
  const brackets = bracketsOf(checkedValues(tried));
  return {
    scenario: limit.scenario,
    path: range.path,
    unit: limit.unit.name,
    low: number(range.low),
    high: number(range.high),
    passes: number(passes),
    fails: number(fails),
    bottleneck: bottleneck === undefined ? null : (bottleneck.reliefs[0]?.resource.name ?? 'unknown'),
    relief: bottleneck?.relieved
      ? {
          resources: bottleneck.reliefs.map(({ resource }) => resource.name),
          set: Object.assign({}, ...bottleneck.reliefs.map(({ set }) => set)),
          assertions: readings(bottleneck.relieved),
        }
      : null,
    own: number(range.own),
    headroom: headroomOf(limit)?.factor ?? null,
    noEffect: hasNoEffect(limit),
    warnings,
    monotonic: brackets.length <= 1,
    brackets: brackets.map((each) => ({ passes: number(each.passes), fails: number(each.fails) })),
    caveats: limit.caveats,
    replications: limit.replications,
    runs: limit.runs,
    interrupted: limit.isInterrupted,
    tried: tried.map((each) => ({
      value: number(each),
      passes: each.passes,
      checked: each.unchecked === undefined,
      covered: each.isCovered,
      replications: each.runs.length,
      stopped: each.runs.some(isStopped),
      assertions: readings(each),
    })),
  };
}

/** One row per value and assertion. */
export function limitCsv(limit: Limit): string {
  const rows = limit.tried.flatMap((each) =>
    each.readings.map(({ assertion, worst, unit, threshold, finding, isLowerBound }) => {
      const value = [limit.range.path, inUnit(limit, each)!, limit.unit.name];
      return [
        ...value,
        assertion.metric,
        unit,
        worst,
        threshold,
        finding === undefined,
        each.runs.length,
        isLowerBound,
        finding?.kind !== 'not-checked',
      ];
    }),
  );
  return csv(
    ['path', 'value', 'value_unit', 'metric', 'unit', 'worst', 'threshold', 'passes', 'n', 'lower_bound', 'checked'],
    rows,
  );
}
