import { type Assertion, failureOf, readAmount } from '../../run/assertions.js';
import { drills } from '../../run/drills/index.js';
import type { MetricValue } from '../../run/index.js';
import { type Finding, failedRuns } from '../../run/judgement.js';
import { hasLowerBound } from '../../run/metrics.js';
import { firstReplications, type Replication, type Study, type Variant } from '../../run/study/study.js';
import type { Setting } from '../../scenario/index.js';

/** How one assertion did in some runs. */
export interface Reading {
  readonly assertion: Assertion;
  /** The value in the worst run, with unanswered requests; undefined if that run has none. */
  readonly worst: number | undefined;
  readonly isLowerBound: boolean;
  readonly unit: string;
  /** In the metric's unit; undefined if that is not known. */
  readonly threshold: number | undefined;
  /** Why the worst run does not pass; undefined if all do. */
  readonly finding: Finding | undefined;
}

/** Some replications of one variant of the scenario. */
export interface VariantResult {
  readonly set: readonly Setting[];
  readonly runs: readonly Replication[];
  readonly readings: readonly Reading[];
  readonly passes: boolean;
  /** Set if it neither passes nor fails: why its runs cannot tell. */
  readonly unchecked: string | undefined;
  /** The run that fails worst, or the first. */
  readonly worst: Replication;
}

interface Parts {
  readonly study: Study;
  readonly variant: Variant;
  readonly assertions: readonly Assertion[];
  readonly replications: number;
}

/** So many replications run before the others. A value that fails in one of them needs no more. */
const FIRST = 2;

/** Runs variants of a scenario, with the drills that its assertions name, and judges them. */
export class Trials {
  private readonly parts: Parts;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** Runs all replications, unless an early one fails. */
  async judge(set: readonly Setting[]): Promise<VariantResult> {
    const all = firstReplications(this.parts.replications);
    const [first] = await this.run([set], all.slice(0, FIRST));
    if (!first!.passes || all.length <= FIRST) return first!;
    const [rest] = await this.run([set], all.slice(FIRST));
    return this.trialOf(set, [...first!.runs, ...rest!.runs]);
  }

  /** @returns one trial per variant */
  async run(sets: readonly (readonly Setting[])[], replications: readonly number[]): Promise<readonly VariantResult[]> {
    const { study, variant, assertions } = this.parts;
    const failures = assertions.map(failureOf);
    const plan = {
      replications,
      drills: drills.filter(({ name }) => failures.includes(name)),
      onlyDrills: !failures.includes(undefined),
    };
    const all = await study.run(
      sets.map((set) => ({ ...variant, set })),
      plan,
    );
    return all.map(({ runs }, i) => this.trialOf(sets[i]!, runs));
  }

  trialOf(set: readonly Setting[], runs: readonly Replication[]): VariantResult {
    const { assertions } = this.parts;
    const failed = assertions.flatMap((assertion) => failedRuns(assertion, runs).slice(0, 1));
    const worst = failed.find(({ finding }) => finding.kind !== 'not-checked') ?? failed[0];
    return {
      set,
      runs,
      readings: assertions.map((assertion) => readingOf(assertion, runs)),
      passes: worst === undefined,
      unchecked: worst?.finding.kind === 'not-checked' ? worst.finding.why : undefined,
      worst: worst?.run ?? runs[0]!,
    };
  }
}

function readingOf(assertion: Assertion, runs: readonly Replication[]): Reading {
  const { metric, comparison, limit } = assertion;
  const [failed] = failedRuns(assertion, runs);
  const isLower = comparison.startsWith('>');
  const judged = ({ value, withUnanswered }: MetricValue): number => (isLower ? value : (withUnanswered ?? value));
  const telling = failed ? [failed.run] : runs;
  const found = telling.flatMap(({ metrics }) => metrics[metric] ?? []);
  const unit = runs.map(({ metrics }) => metrics[metric]?.unit).find((each) => each !== undefined) ?? '';
  const threshold = typeof limit === 'number' ? limit : readAmount(limit, unit);
  const isMeasured = found.length > 0 && failed?.finding.kind !== 'not-measured';
  return {
    assertion,
    worst: isMeasured ? (isLower ? Math.min : Math.max)(...found.map(judged)) : undefined,
    isLowerBound: hasLowerBound(telling, metric),
    unit,
    threshold: typeof threshold === 'number' ? threshold : undefined,
    finding: failed?.finding,
  };
}

/** How much of their thresholds some assertions use at most; 1 or more fails. @param among default: all */
export function strainOf({ readings }: VariantResult, among: (i: number) => boolean = () => true): number {
  const shares = readings
    .filter((_, i) => among(i))
    .map(({ assertion: { comparison }, worst, threshold, finding }) => {
      if (!worst || !threshold || comparison === '=') return finding === undefined ? 0 : 1;
      return Math.abs(comparison.startsWith('>') ? threshold / worst : worst / threshold);
    });
  return Math.max(...shares);
}
