import type { ResolvedScenario } from '../../../scenario/config.js';
import { withDrawnTimes } from '../../../scenario/fault-times.js';
import { confidenceInterval } from '../../sweep/statistics.js';
import { type Origin, originOf } from './causes.js';
import {
  amountOf,
  DAMAGE_KINDS,
  type Damage,
  type DamageKind,
  damagesOf,
  exceeds,
  type Measure,
  slowLimitUs,
  WHOLE_RUN,
  wholeRunDamage,
} from './damage.js';
import {
  ALL_SEEDS,
  ExperimentRunner,
  FIRST_SEEDS,
  type Investigation,
  inWrittenOrder,
  OverBudget,
  type Subset,
  without,
} from './experiment-runner.js';
import type { RunSummary } from './summary.js';

/** The default budget of events for the experiments of one verdict: a few seconds of one core. */
export const BUDGET_EVENTS = 8_000_000;

/** What was learned by repeating a run with subsets of its faults. It can be serialised as JSON. */
export type Findings = Shown | { readonly kind: 'over-budget' } | { readonly kind: 'failed'; readonly message: string };

export interface Shown {
  readonly kind: 'shown';
  readonly runs: number;
  readonly explanations: readonly Attribution[];
  /** In chronological order. */
  readonly faults: readonly FaultFinding[];
  /** The run without faults, less its requests. */
  readonly background: RunSummary;
}

export interface Attribution extends Origin {
  readonly damage: Damage;
  /** The damage with the run's own seed: without any fault, and without each fault of `subsets`. */
  readonly withoutAll: Amount;
  /** The most that one of the faults of `subsets` does alone, above the run without faults. */
  readonly mostAlone: number;
  readonly without: readonly (Amount & { readonly fault: number })[];
}

export interface Amount {
  /** In the damage's window, and in the whole run. */
  readonly amount: number;
  readonly total: number;
}

/** `cause`: it reproduces a damage alone. `joint`: it belongs to a minimal subset that does. */
export type CausalEffect = 'cause' | 'joint' | 'none';

export interface Cause {
  /** Its index in the scenario's list of faults, from 0. */
  readonly fault: number;
  /** The strongest over all damages of the verdict. */
  readonly effect: CausalEffect;
}

export interface FaultFinding extends Cause {
  /** For `none`: the worst that it does alone, what it adds to the others, and what it prevents. Harmless without the first two. */
  readonly alone?: Difference | undefined;
  readonly adds?: Difference | undefined;
  readonly prevents?: Difference | undefined;
  readonly retargeted?: Retargeting | undefined;
}

/** A measure in two runs with the same seed. */
export interface Difference {
  readonly measure: Measure;
  readonly more: number;
  readonly less: number;
  /** Whether the seeds agree. If not, chance may be the reason. */
  readonly isSignificant: boolean;
  readonly isOwnSeed: boolean;
}

/** Without some other faults, a fault hits another member. */
export interface Retargeting {
  readonly without: Subset;
  /** Undefined: none. */
  readonly member: string | undefined;
  readonly insteadOf: string | undefined;
}

/** The effect of each fault, in the order of the scenario. */
export function causesIn({ faults }: Shown): readonly Cause[] {
  return faults.map(({ fault, effect }) => ({ fault, effect })).sort((a, b) => a.fault - b.fault);
}

/** The task whose duration the workload measures, if it has one. */
export function goalOf({ workload }: ResolvedScenario, { metrics }: RunSummary): 'start-up' | 'rollout' | undefined {
  if (workload.options['roll-out-at'] !== undefined) return 'rollout';
  return 'total' in metrics || ['kube-apiserver-init', 'trace-replay'].includes(workload.kind) ? 'start-up' : undefined;
}

/** Finds the causes of a run's damages. @param budget in events; `Infinity` for none */
export function* investigate(
  scenario: ResolvedScenario,
  run: RunSummary,
  { replication, budget }: { readonly replication: number; readonly budget: number },
): Investigation<Findings> {
  const drawn = withDrawnTimes(scenario, replication);
  const dueUs = (fault: number): number => drawn.faults[fault]!.atUs;
  const isAimedAtRole = (fault: number): boolean =>
    scenario.cluster.members.every(({ name }) => name !== scenario.faults[fault]!.target);
  const faults = [...scenario.faults.keys()].sort((a, b) => dueUs(a) - dueUs(b));
  if (faults.length === 0)
    return { kind: 'shown', runs: 0, explanations: [], faults: [], background: withoutRequests(run) };
  const runner = new ExperimentRunner({ faults, run, replication, budget });
  const observed = damagesOf(run);
  const goal = goalOf(scenario, run);
  const relative = goal ?? (observed.length === 0 ? 'latency' : undefined);
  try {
    // No investigation needs fewer runs: none, all, each alone, and all but each.
    runner.afford(FIRST_SEEDS.length * Math.min(2 ** faults.length, 2 * faults.length + 2) - 1);
    const explanations: Attribution[] = [];
    for (const damage of [...observed, ...(relative === undefined ? [] : [wholeRunDamage(run, relative)])]) {
      const suspects = faults.filter((fault) => dueUs(fault) <= damage.settledUs);
      const origin = yield* originOf(runner, damage, suspects);
      if (origin.source === 'faults' || observed.includes(damage))
        explanations.push(yield* explained(runner, damage, origin));
    }
    const kinds = DAMAGE_KINDS.filter((kind) => (kind !== 'start-up' && kind !== 'rollout') || kind === goal);
    const findings: FaultFinding[] = [];
    for (const fault of faults) {
      const sizes = explanations
        .flatMap(({ subsets }) => subsets.filter((each) => each.includes(fault)))
        .map(({ length }) => length);
      const effect = sizes.includes(1) ? 'cause' : sizes.length > 0 ? 'joint' : 'none';
      findings.push({ fault, effect, ...(effect === 'none' && (yield* sideEffects(runner, fault, kinds))) });
    }
    return {
      kind: 'shown',
      runs: runner.runs,
      explanations,
      faults: findings.map((finding) => ({
        ...finding,
        retargeted: isAimedAtRole(finding.fault) ? retargetingOf(runner, finding.fault) : undefined,
      })),
      background: withoutRequests(runner.run([], 0)),
    };
  } catch (error) {
    if (error instanceof OverBudget) return { kind: 'over-budget' };
    throw error;
  }
}

function withoutRequests(run: RunSummary): RunSummary {
  return { ...run, slices: [], stalls: [] };
}

function* explained(runner: ExperimentRunner, damage: Damage, origin: Origin): Investigation<Attribution> {
  const blamed = runner.all.filter((fault) => origin.subsets.some((subset) => subset.includes(fault)));
  yield* runner.need(
    blamed.flatMap((fault) => [[fault], without(runner.all, fault)]),
    [0],
  );
  const amountWith = (subset: Subset): Amount => ({
    amount: amountOf(runner.run(subset, 0), damage),
    total: amountOf(runner.run(subset, 0), { ...damage, window: WHOLE_RUN }),
  });
  return {
    ...origin,
    damage,
    withoutAll: amountWith([]),
    mostAlone: Math.max(0, ...blamed.map((fault) => amountWith([fault]).amount - amountWith([]).amount)),
    without: blamed.map((fault) => ({ fault, ...amountWith(without(runner.all, fault)) })),
  };
}

/** The effects of a fault that caused none of the run's damages. */
function* sideEffects(
  runner: ExperimentRunner,
  fault: number,
  kinds: readonly DamageKind[],
): Investigation<Partial<FaultFinding>> {
  const others = without(runner.all, fault);
  yield* runner.need([[], [fault], others, runner.all], FIRST_SEEDS);
  const limitUs = slowLimitUs(runner.run([], 0));
  const measures = kinds.map((kind) => ({ kind, window: WHOLE_RUN, limitUs }));
  const alone = yield* worstDifference(runner, measures, { more: [fault], less: [] });
  const adds =
    others.length === 0 ? undefined : yield* worstDifference(runner, measures, { more: runner.all, less: others });
  if (alone !== undefined || adds !== undefined) return { alone, adds };
  const prevents = yield* worstDifference(runner, measures, { more: others, less: runner.all });
  return prevents?.isSignificant ? { prevents } : {};
}

/** The worst kind of damage of which one subset has more than another: significantly if there is one, or else with some seed. */
function* worstDifference(
  runner: ExperimentRunner,
  measures: readonly Measure[],
  { more, less }: { readonly more: Subset; readonly less: Subset },
): Investigation<Difference | undefined> {
  let possible: Difference | undefined;
  for (const measure of measures) {
    const pairOf = (seed: number) => ({
      more: amountOf(runner.run(more, seed), measure),
      less: amountOf(runner.run(less, seed), measure),
      isOwnSeed: seed === 0,
    });
    const isMore = (pair: { more: number; less: number }): boolean => exceeds(measure.kind, pair.more, pair.less);
    const first = FIRST_SEEDS.map(pairOf);
    if (!first.some(isMore)) continue;
    if (first.every((pair) => isMore(pair) && pair.more > 2 * pair.less))
      return { measure, ...first[0]!, isSignificant: true };
    yield* runner.need([more, less], ALL_SEEDS);
    const pairs = ALL_SEEDS.map(pairOf);
    const isNew = pairs.every((pair) => pair.less === 0);
    const isInMostSeeds = 2 * pairs.filter(isMore).length > pairs.length;
    const isSignificant =
      isInMostSeeds && (isNew || confidenceInterval(pairs.map((pair) => pair.more - pair.less)).ciLow > 0);
    const difference = { measure, ...pairs.find(isMore)!, isSignificant };
    if (isSignificant) return difference;
    // A difference that other seeds reverse is noise.
    const isReversed = pairs.some((pair) => exceeds(measure.kind, pair.less, pair.more));
    if (isNew || (difference.isOwnSeed && !isReversed)) possible ??= difference;
  }
  return possible;
}

/** Of the experiments with the run's own seed in which a fault hit another member, the one that differs least from the run. */
function retargetingOf(runner: ExperimentRunner, fault: number): Retargeting | undefined {
  const targetsIn = (subset: Subset): readonly (string | undefined)[] => {
    const index = inWrittenOrder(subset).indexOf(fault);
    return runner.run(subset, 0).moments.flatMap((moment) => {
      if (moment.kind === 'fault-struck' && moment.index === index) return [moment.member];
      return moment.kind === 'fault-missed' && moment.index === index ? [undefined] : [];
    });
  };
  const own = targetsIn(runner.all);
  for (const subset of runner.tried.filter((each) => each.includes(fault)).sort((a, b) => b.length - a.length)) {
    const targets = targetsIn(subset);
    const place = own.findIndex((member, i) => (i === 0 || i < targets.length) && member !== targets[i]);
    if (place >= 0) return { without: without(runner.all, ...subset), member: targets[place], insteadOf: own[place] };
  }
  return undefined;
}
