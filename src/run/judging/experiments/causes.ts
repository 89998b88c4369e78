import { amountOf, type Damage, exceeds, isRelative, WHOLE_RUN } from './damage.js';
import {
  ALL_SEEDS,
  type ExperimentRunner,
  FIRST_SEEDS,
  type Investigation,
  type Subset,
  without,
} from './experiment-runner.js';

/** Where a damage comes from. */
export interface DamageOrigin {
  /**
   * `faults`: each of `subsets` reproduces it. `background`: the run without faults has it too. `chance`: few seeds have it, and the
   * experiments cannot tell it from noise.
   */
  readonly source: 'faults' | 'background' | 'chance';
  /** The minimal subsets that reproduce it, the smallest first. */
  readonly subsets: readonly Subset[];
  /** In how many of the seeds the faults add it. */
  readonly shown: number;
  readonly seeds: number;
}

/** Up to this many faults, all subsets are tried. */
const MAX_EXHAUSTIVE = 6;
/** A subset's share of the damage within this range is too close to the threshold, and needs more seeds. */
const AMBIGUOUS_SHARES = [0.3, 0.7] as const;
/** The faults add a damage if the run without them has less than this share of it. */
const BACKGROUND_SHARE = 0.8;
/** Fewer requests than this, in few seeds, may depend on any fault that shifts the random numbers. */
const FEW_REQUESTS = 5;

/**
 * Finds the faults that cause a damage, such as an outage, by running the scenario again with subsets of them.
 *
 * @param suspects the faults that were due before the damage was over, in chronological order
 */
export function* originOf(runner: ExperimentRunner, damage: Damage, suspects: Subset): Investigation<DamageOrigin> {
  const trial = new SubsetTest(runner, damage);
  let seeds: readonly number[] = FIRST_SEEDS;
  yield* runner.need([[], runner.all], seeds);
  const isAlwaysBackground = (): boolean => seeds.every((seed) => trial.isBackground(seed));
  if (trial.seedsWithDamage(seeds).length < seeds.length && !isAlwaysBackground()) {
    seeds = ALL_SEEDS;
    yield* runner.need([[], runner.all], seeds);
  }
  const counts = { shown: trial.seedsWithDamage(seeds).length, seeds: seeds.length };
  const isRare = 2 * counts.shown < seeds.length;
  if (isRare && !trial.isAbsentWithoutFaults(seeds)) {
    const isBackground = trial.isBackground(0) || isRelative(damage.kind);
    return { source: isBackground ? 'background' : 'chance', subsets: [], ...counts };
  }
  const search = (faults: Subset) => (faults.length <= MAX_EXHAUSTIVE ? bySize : byShrinking)(trial, faults);
  let subsets = yield* search(suspects);
  // With other seeds, the damage may last until a later fault.
  if (subsets.length === 0) subsets = yield* search(runner.all);
  const isFew = ['failed', 'unanswered', 'slow'].includes(damage.kind) && damage.amount < FEW_REQUESTS;
  if (isRare && isFew) subsets = subsets.filter((subset) => subset.length === 1);
  return { source: subsets.length === 0 ? 'chance' : 'faults', subsets, ...counts };
}

/** Decides which subsets reproduce one damage. */
class SubsetTest {
  private readonly runner: ExperimentRunner;
  private readonly damage: Damage;

  constructor(runner: ExperimentRunner, damage: Damage) {
    this.runner = runner;
    this.damage = damage;
  }

  /** The seeds in which all faults together reproduce the damage. The others are ignored. */
  seedsWithDamage(seeds: readonly number[]): readonly number[] {
    return seeds.filter((seed) => this.amount(this.runner.all, seed) > 0 && !this.isBackground(seed));
  }

  isBackground(seed: number): boolean {
    const { kind } = this.damage;
    const [none, all] = [this.amount([], seed), this.amount(this.runner.all, seed)];
    return isRelative(kind) ? !exceeds(kind, all, none) : none > 0 && none >= BACKGROUND_SHARE * all;
  }

  /** Whether no run without faults has such damage at any time. */
  isAbsentWithoutFaults(seeds: readonly number[]): boolean {
    const anywhere = { ...this.damage, window: WHOLE_RUN };
    return seeds.every((seed) => !exceeds(anywhere.kind, amountOf(this.runner.run([], seed), anywhere), 0));
  }

  /** Those of the subsets that, with most of the seeds that show the damage, reach half of it above the run without faults. */
  *reproducing(subsets: readonly Subset[]): Investigation<readonly Subset[]> {
    const { runner } = this;
    const first = this.seedsWithDamage(FIRST_SEEDS);
    yield* runner.need(subsets, first);
    const isClear = (subset: Subset): boolean => {
      const shares = first.map((seed) => this.share(subset, seed));
      const agree =
        shares.every((share) => share < AMBIGUOUS_SHARES[0]) || shares.every((share) => share > AMBIGUOUS_SHARES[1]);
      return shares.length === FIRST_SEEDS.length && agree;
    };
    const found = subsets.filter((subset) => isClear(subset) && this.share(subset, 0) >= 0.5);
    let undecided = subsets.filter((subset) => !isClear(subset));
    if (undecided.length > 0) yield* runner.need([[], runner.all], ALL_SEEDS);
    // One seed after the other, until the rest could not change the majority.
    for (let count = 1; undecided.length > 0; count++) {
      const seeds = this.seedsWithDamage(ALL_SEEDS);
      const asked = seeds.slice(0, count);
      yield* runner.need(undecided, asked);
      const votes = (subset: Subset): number => asked.filter((seed) => this.share(subset, seed) >= 0.5).length;
      found.push(...undecided.filter((subset) => 2 * votes(subset) > seeds.length));
      undecided = undecided.filter(
        (subset) => !found.includes(subset) && 2 * (votes(subset) + seeds.length - count) > seeds.length,
      );
    }
    return subsets.filter((subset) => found.includes(subset));
  }

  /** How much of the damage a subset causes: 0 is as without faults, 1 as with all of them. */
  private share(subset: Subset, seed: number): number {
    const none = this.amount([], seed);
    return (this.amount(subset, seed) - none) / (this.amount(this.runner.all, seed) - none);
  }

  private amount(subset: Subset, seed: number): number {
    return amountOf(this.runner.run(subset, seed), this.damage);
  }
}

/** All minimal subsets. One that contains a smaller one is not minimal, so it need not be run. */
function* bySize(trial: SubsetTest, faults: Subset): Investigation<readonly Subset[]> {
  const minimal: Subset[] = [];
  for (let size = 1; size <= faults.length; size++) {
    const undecided = combinations(faults, size).filter((subset) => !minimal.some((found) => contains(subset, found)));
    minimal.push(...(yield* trial.reproducing(undecided)));
  }
  return minimal;
}

/** Each fault alone; then, for each of the others, a minimal subset that keeps it for as long as possible. */
function* byShrinking(trial: SubsetTest, faults: Subset): Investigation<readonly Subset[]> {
  const minimal = [...(yield* trial.reproducing(faults.map((fault) => [fault])))];
  const others = without(faults, ...minimal.flat());
  if (others.length < 2 || (yield* trial.reproducing([others])).length === 0) return minimal;
  for (const kept of others) {
    if (minimal.some((found) => found.includes(kept))) continue;
    let subset = others;
    for (const fault of [...without(others, kept), kept]) {
      const smaller = without(subset, fault);
      if (smaller.length > 1) subset = (yield* trial.reproducing([smaller]))[0] ?? subset;
    }
    if (!minimal.some((found) => contains(subset, found))) minimal.push(subset);
  }
  return minimal;
}

function combinations(faults: Subset, size: number): readonly Subset[] {
  if (size === 0) return [[]];
  return faults.flatMap((first, i) => combinations(faults.slice(i + 1), size - 1).map((rest) => [first, ...rest]));
}

function contains(subset: Subset, other: Subset): boolean {
  return other.every((fault) => subset.includes(fault));
}
