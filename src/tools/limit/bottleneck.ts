/*
 * Finds out why a scenario fails its assertions just beyond the limit that `etcdsim limit` has found.
 *
 * A *relief* gives the cluster much more of one resource, such as CPU or quota. That resource is the *bottleneck* if the
 * scenario then passes. *Strain* is the highest ratio of a metric to its assertion's threshold: 1.5 for a p99 of 300 ms against
 * `< 200ms`. *Fresh* seeds are those that the search has not used.
 *
 * The relief that helped most is repeated three to eight times with fresh seeds. All must pass, and the gain must be significant and
 * at least 10 %, unless the failing run already showed that the resource was exhausted.
 */

import {
  type Adjustable,
  type Adjustment,
  changesSomething,
  minimalSubset,
  RESOURCES,
  type Resource,
  type Symptoms,
  shorterTimeouts,
} from '../../analysis/resources.ts';
import { firstReplications } from '../../host/jobs/study.ts';
import { ETCD_ERRORS } from '../../model/api/index.ts';
import { confidenceInterval, mean } from '../../run/index.ts';
import { isOfDrill, labelValues } from '../../run/measuring/metric-key.ts';
import { asSettings } from '../../scenario/change.ts';
import type { Setting } from '../../scenario/index.ts';
import { startsOverQuota } from '../../scenario/resolve.ts';
import { strainOf, type VariantResult, type VariantRunner } from './variant-runner.ts';

/** A change that gives much more of one resource. */
export interface Relief extends Adjustment {
  readonly resource: Resource;
  /** Whether the failing run shows that the resource was used up. */
  readonly isUsedUp: boolean;
}

/** What the experiments on a failing value have shown. */
export interface Bottleneck {
  /** The relief that makes the scenario pass, or several that only do so together. Empty if none passed on fresh seeds. */
  readonly reliefs: readonly Relief[];
  /** The runs with these reliefs on the fresh seeds. */
  readonly relieved: VariantResult | undefined;
}

/** Strains within this factor count as equal. */
const CLEAR_FACTOR = 1.1;
/** Two batches of fresh replications. The second runs only if the first is inconclusive. */
const FRESH = [firstReplications(3, 1000), firstReplications(5, 1003)];

/**
 * Finds the bottleneck by relieving one resource at a time in the worst replication. Just beyond a limit, almost any relief may
 * pass, even by chance. So the relief that lowers the strain most is chosen, and is confirmed on fresh seeds.
 *
 * A resource that the failing run shows to be used up is tried first, and spares the runs for the others.
 */
export async function findBottleneck(
  runner: VariantRunner,
  failing: VariantResult,
  scenario: Adjustable,
): Promise<Bottleneck> {
  const tried = reliefsFor(scenario, failing);
  const setWith = (some: readonly Relief[]): readonly Setting[] => [
    ...failing.set,
    ...some.flatMap(({ set }) => asSettings(set)),
  ];
  /** The strain of the assertions that do not pass without a relief. */
  const strain = (result: VariantResult): number => strainOf(result, (i) => failing.readings[i]!.finding !== undefined);
  /** Runs each combination of reliefs once, with the seed that failed worst. */
  const screen = (choices: readonly (readonly Relief[])[]) =>
    runner.run(choices.map(setWith), [failing.worst.replication]);
  const unrelievedStrains: number[] = [];
  const strains = ({ set, runs }: VariantResult): number[] => runs.map((run) => strain(runner.judgeRuns(set, [run])));

  /**
   * Tests reliefs on fresh seeds. All runs must pass and, unless the resources were visibly used up, have a clearly lower
   * strain.
   */
  const confirm = async (reliefs: readonly Relief[]): Promise<Bottleneck | undefined> => {
    let relieved = runner.judgeRuns(setWith(reliefs), []);
    for (const replications of FRESH) {
      const [more] = await runner.run([relieved.set], replications);
      relieved = runner.judgeRuns(relieved.set, [...relieved.runs, ...more!.runs]);
      if (!relieved.passes) return undefined;
      if (reliefs.every(({ isUsedUp }) => isUsedUp)) return { reliefs, relieved };
      if (unrelievedStrains.length < relieved.runs.length)
        unrelievedStrains.push(...strains((await runner.run([failing.set], replications, 'whole'))[0]!));
      const after = strains(relieved);
      const before = unrelievedStrains.slice(0, after.length);
      const isSignificant = confidenceInterval(before.map((each, i) => each - after[i]!)).ciLow > 0;
      if (isSignificant && mean(before) > CLEAR_FACTOR * mean(after)) return { reliefs, relieved };
    }
    return undefined;
  };

  // Screen single reliefs, and confirm those that pass, from the lowest strain up.
  for (const group of [tried.filter(({ isUsedUp }) => isUsedUp), tried.filter(({ isUsedUp }) => !isUsedUp)]) {
    const screened = await screen(group.map((relief) => [relief]));
    let helping = group.flatMap((relief, i) =>
      screened[i]!.passes ? { relief, remainingStrain: strain(screened[i]!) } : [],
    );
    while (helping.length > 0) {
      const minStrain = Math.min(...helping.map(({ remainingStrain }) => remainingStrain));
      const best = helping.find(({ remainingStrain }) => remainingStrain <= CLEAR_FACTOR * minStrain)!;
      helping = helping.filter((each) => each !== best);
      const found = await confirm([best.relief]);
      if (found !== undefined) return found;
    }
  }
  // No single relief is enough, so try them together.
  const isEnough = async (some: readonly Relief[]): Promise<boolean> =>
    some.length > 1 && (await screen([some]))[0]!.passes;
  const all = tried.filter(({ resource }) => !resource.mayHarm);
  const together = (await isEnough(all)) ? await confirm(await minimalSubset(all, isEnough)) : undefined;
  return together ?? { reliefs: [], relieved: undefined };
}

/** The reliefs that apply to a scenario, each marked with whether the worst run shows its resource to be used up. */
function reliefsFor(adjustable: Adjustable, { worst }: VariantResult): readonly Relief[] {
  // A run that was stopped at its first failure has most of its metrics in `untilStopped`.
  const metrics = { ...worst.untilStopped, ...worst.metrics };
  const hasFaults = adjustable.scenario.faults.length > 0 || Object.keys(metrics).some(isOfDrill);
  const isFull = startsOverQuota(adjustable.scenario) || labelValues(metrics, 'cause').includes('no-space');
  // A timeout does not say which resource is used up.
  const refusals = [ETCD_ERRORS.noSpace.text, ETCD_ERRORS.requestTooLarge.text];
  const signs: Symptoms = {
    errors: [
      ...labelValues(metrics, 'error').filter((text) => refusals.includes(text)),
      ...(isFull ? [ETCD_ERRORS.noSpace.text] : []),
    ],
    losesLeader: !hasFaults && Boolean(metrics['leader_changes']?.value),
    isOutOfMemory: Boolean(metrics['out_of_memory_kills']?.value),
  };
  return RESOURCES.filter((resource) => hasFaults || resource !== shorterTimeouts).flatMap((resource) => {
    const isUsedUp = resource.isUsedUp?.(signs) ?? false;
    const relief = resource.relief?.(adjustable) ?? (isUsedUp ? resource.remedies?.(adjustable).at(-1) : undefined);
    return relief && changesSomething(relief) ? { ...relief, resource, isUsedUp } : [];
  });
}
