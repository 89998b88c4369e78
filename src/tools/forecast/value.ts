import { groupBy } from '../../engine/index.js';
import type { DifferenceRow } from '../../run/result.js';
import { isSignificant } from '../../run/sweep/many-comparisons.js';
import { policyLabel, type Regime, regimeOf, trafficOf } from './labels.js';

/** Metrics that should be low, with their names in the answer. */
export const COSTS: Readonly<Record<string, string>> = {
  total: 'up after',
  put_latency_mean: 'write mean',
  put_latency_p99: 'write p99',
  lget_latency_mean: 'read mean',
  lget_latency_p99: 'read p99',
  errors: 'failed',
};
/** Metrics that are shown, but do not decide whether a policy pays. */
export const BESIDE: Readonly<Record<string, string>> = {
  leader_changes: 'leader changes',
  forecast_moves: 'moves',
  forecast_moves_failed: 'moves failed',
};

/** A difference below this share of the baseline does not matter, however certain it is. */
const MIN_SHARE = 0.02;
/** The same for counts, whose baseline may be 0. */
const MIN_COUNT = 0.5;

/** Verdicts on a policy, in the order in which they are shown. */
export const VERDICTS = ['pays', 'harms', 'pays and harms', 'does nothing'] as const;
type PolicyRating = (typeof VERDICTS)[number];

/** How one balancer policy did in one cell (a `ValueCase`), compared with the baseline policy. */
export interface ValueOutcome {
  /** The policy as the scenario writes it. */
  readonly value: string;
  readonly policy: string;
  readonly verdict: PolicyRating;
  /** Differences to the baseline, by metric. */
  readonly rows: ReadonlyMap<string, DifferenceRow>;
  /** A forecaster's accuracy: the share of its predictions that were right. */
  readonly right: number | undefined;
}

/** One combination of workload and faults. */
export interface ValueCase extends Regime {
  readonly outcomes: readonly ValueOutcome[];
}

type Accuracy = Pick<DifferenceRow, 'cell' | 'value' | 'mean'>;

/** Whether a difference in cost is unlikely to be chance and large enough to matter. */
export function counts(row: DifferenceRow): boolean {
  if (!(row.metric in COSTS) || !isSignificant(row)) return false;
  const least = row.unit === 'count' ? MIN_COUNT : Math.abs(row.baselineMean) * MIN_SHARE;
  return Math.abs(row.difference) >= least;
}

/** Groups the differences by cell and policy, and judges each policy in each cell. */
export function cellsOf(rows: readonly DifferenceRow[], accuracies: readonly Accuracy[]): ValueCase[] {
  return [...groupBy(rows, ({ cell }) => JSON.stringify(cell)).values()].map((inCell) => {
    const { cell } = inCell[0]!;
    const traffic = trafficOf(cell['workload']);
    const regime = regimeOf(cell['faults'] ?? '[]');
    const outcomes = [...groupBy(inCell, (row) => row.value)].map(([value, own]): ValueOutcome => {
      const isSame = (each: Accuracy): boolean =>
        each.value === value && JSON.stringify(each.cell) === JSON.stringify(cell);
      return {
        value,
        policy: policyLabel(value),
        verdict: verdictOf(own.filter(counts)),
        rows: new Map(own.map((row) => [row.metric, row])),
        right: accuracies.find(isSame)?.mean,
      };
    });
    return { ...regime, label: `${traffic}: ${regime.label}`, family: `${traffic}: ${regime.family}`, outcomes };
  });
}

function verdictOf(differences: readonly DifferenceRow[]): PolicyRating {
  const isBetter = differences.some(({ difference }) => difference < 0);
  const isWorse = differences.some(({ difference }) => difference > 0);
  if (isBetter) return isWorse ? 'pays and harms' : 'pays';
  return isWorse ? 'harms' : 'does nothing';
}
