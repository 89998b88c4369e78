// Reads the results of the sweeps in results/rules/, with one outcome per combination of axis values.

import { parse } from 'yaml';
import type { SweepRow } from '../../src/run/result.ts';
import { readJson } from './results.ts';
import type { RULE_SWEEPS, RuleScenario } from './rule-sweeps.ts';

/** The mean of each metric. A sweep has only the metrics that RULE_SWEEPS lists for it. */
export type Figures = Readonly<Record<(typeof RULE_SWEEPS)[RuleScenario][number], number>>;

/** The values of the axes, as in the scenario file. A sweep has only some of these axes. */
interface Axes {
  readonly 'cluster.disk': string | { readonly 'slow-phases'?: object };
  readonly 'cluster.members': number;
  readonly 'cluster.prefill': { readonly size: string };
  readonly 'cluster.raft': { readonly 'election-timeout': string };
  readonly 'cluster.raft.heartbeat-interval': string;
  readonly 'cluster.topology': string;
  readonly 'network.members.egress.delay': string;
  readonly 'network.members.egress.jitter': string;
  readonly 'network.members.egress.loss': string;
  readonly faults: readonly object[];
}

export interface RuleOutcome {
  readonly axes: Axes;
  readonly figures: Figures;
}

export function outcomesOf(scenario: RuleScenario): RuleOutcome[] {
  const cells = Map.groupBy(readJson<SweepRow[]>(`rules/${scenario}/sweep.json`), ({ cell }) => JSON.stringify(cell));
  return [...cells.values()].map((rows) => ({
    axes: Object.fromEntries(Object.entries(rows[0]!.cell).map(([path, text]) => [path, parse(text)])) as Axes,
    figures: Object.fromEntries(rows.map(({ metric, mean }) => [metric, mean])) as Figures,
  }));
}

const MS_PER_UNIT: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000 };

/** `1.5s` -> 1500 */
export function inMs(duration: string): number {
  const [, value, unit] = /^([\d.]+)(us|ms|s|m)$/.exec(duration)!;
  return Number(value) * MS_PER_UNIT[unit!]!;
}

/** The outcome whose quantity is closest to `value`. */
export function nearestTo<Outcome extends { readonly quantity: number }>(
  outcomes: readonly Outcome[],
  value: number,
): Outcome {
  const distance = ({ quantity }: Outcome): number => Math.abs(Math.log(quantity / value));
  return outcomes.reduce((best, each) => (distance(each) < distance(best) ? each : best));
}
