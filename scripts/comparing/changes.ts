/*
 * Finds what has changed between two builds in one scenario, and groups changes across scenarios. compare-builds.ts calls it.
 */

import { groups, mean, sort } from 'd3-array';

/** Runs without randomness have no spread between seeds, so a change must also reach this fraction of the value. */
const LEAST_CHANGE = 0.05;

/** A metric's value in each replication; undefined where the run had none. */
type Values = readonly (number | undefined)[];

/** What one build makes of a scenario. */
export interface Outcome {
  readonly exitCode: number;
  /** By metric. */
  readonly values: Readonly<Record<string, Values>>;
}

export interface Change {
  /** Changes of one kind, such as "wait_mean rises", form a group. */
  readonly kind: string;
  /** From 0 to 1. The largest change of a group is its example. */
  readonly size: number;
  readonly detail: string;
}

interface WithTraits {
  readonly traits: readonly string[];
}

export interface ComparedCase extends WithTraits {
  readonly name: string;
  readonly changes: readonly Change[];
}

export function changesBetween(before: Outcome, after: Outcome): Change[] {
  const changes: Change[] = [];
  if (before.exitCode !== after.exitCode)
    changes.push({ kind: `exit code ${before.exitCode} becomes ${after.exitCode}`, size: 1, detail: '' });
  if (before.exitCode > 1 || after.exitCode > 1) return changes;
  for (const metric of new Set([...Object.keys(before.values), ...Object.keys(after.values)])) {
    const change = changeOf(before.values[metric] ?? [], after.values[metric] ?? []);
    // Metrics that differ only in a member or a label, as `errors: timeout` does, are grouped together.
    const family = metric.replace(/: .*/, '').replace(/_m\d+$/, '');
    if (change !== undefined) changes.push({ ...change, kind: `${family} ${change.kind}` });
  }
  return groups(changes, ({ kind }) => kind).map(([, alike]) => sort(alike, ({ size }) => -size)[0]!);
}

function isEverywhere(values: Values): values is readonly number[] {
  return values.length > 0 && !values.includes(undefined);
}

function changeOf(before: Values, after: Values): Change | undefined {
  if (before.length === 0)
    return isEverywhere(after) && Math.max(...after) > 0 ? { kind: 'appears', size: 1, detail: '' } : undefined;
  if (after.length === 0) return isEverywhere(before) ? { kind: 'disappears', size: 1, detail: '' } : undefined;
  if (!isEverywhere(before) || !isEverywhere(after)) return undefined;

  const [from, to] = [mean(before)!, mean(after)!];
  const gap = Math.max(Math.min(...after) - Math.max(...before), Math.min(...before) - Math.max(...after));
  const spread = Math.max(Math.max(...before) - Math.min(...before), Math.max(...after) - Math.min(...after));
  const size = Math.abs(to - from) / Math.max(from, to);
  if (gap <= 0 || Math.abs(to - from) <= spread || size < LEAST_CHANGE) return undefined;
  return {
    kind: to > from ? 'rises' : 'falls',
    size,
    detail: `${Number(from.toPrecision(3))} to ${Number(to.toPrecision(3))}`,
  };
}

/**
 * Groups changes by their kind, and then by the traits that set their scenarios apart from the others.
 *
 * @param cases all scenarios, including those that did not change
 * @param noun what the last line calls the cases
 */
export function reportLines(cases: readonly ComparedCase[], noun = 'scenarios'): string[] {
  const all = cases.flatMap(({ name, traits, changes }) => changes.map((change) => ({ name, traits, ...change })));
  const lines = [];
  for (const [kind, alike] of sort(
    groups(all, (change) => change.kind),
    ([kind]) => !kind.startsWith('exit'),
    ([kind]) => kind,
  )) {
    lines.push(`${kind} in ${alike.length}`);
    let left = sort(alike, ({ size }) => -size);
    while (left.length > 0) {
      const largest = left[0]!;
      const traits = tellingTraits(largest, left, cases);
      const share = `${having(left, traits).length} of ${having(cases, traits).length}`;
      lines.push(`  ${share} with ${traits.join(' and ')}; ${largest.name} ${largest.detail}`.trimEnd());
      left = left.filter((each) => having([each], traits).length === 0);
    }
  }
  return [...lines, `${cases.filter(({ changes }) => changes.length > 0).length} of ${cases.length} ${noun} changed`];
}

function having(cases: readonly WithTraits[], traits: readonly string[]): WithTraits[] {
  return cases.filter((each) => traits.every((trait) => each.traits.includes(trait)));
}

/** The one or two traits of a scenario that cover many of the changed scenarios, and few of the others. */
function tellingTraits({ traits }: WithTraits, changed: readonly WithTraits[], cases: readonly WithTraits[]): string[] {
  const candidates = [
    ...traits.map((one) => [one]),
    ...traits.flatMap((one, i) => traits.slice(i + 1).map((other) => [one, other])),
  ];
  return sort(candidates, (each) => -(having(changed, each).length ** 2) / having(cases, each).length)[0]!;
}
