/*
 * Combines the values of a sweep's axes into cells. read-sweep.ts uses it to check the cells, and analysis/sweep/planned-runs.ts to run them.
 *
 * Axes with listed values combine freely. *Sampled* axes do not: their values are drawn together, and sample i consists of
 * the i-th value of each sampled axis.
 *
 * Example: the listed axis `members: [3, 5]`, and 50 samples of `delay` and `loss`, give 2 x 50 cells, not 2 x 50 x 50.
 */

import type { SweepConfig } from '../config.ts';
import type { Axis } from './values.ts';

/** One cell of a sweep. It maps the path of each axis to a value, as written: `{ 'cluster.members': '3' }`. */
export type SweepCell = Readonly<Record<string, string>>;

/** All cells of a sweep in order: those that it lists, or every combination of its axes' values. */
export function cellsOf({ axes, cells }: Pick<SweepConfig, 'axes' | 'cells'>): readonly SweepCell[] {
  if (cells !== undefined) return cells;
  const groups = axes.map(({ path, values }) => values.map((value) => [[path, value] as const]));
  return combinations(groups).map((cell) => Object.fromEntries(cell));
}

/** A cell while the sweep is read, with the source position of each value for errors. */
export type AxisCell = readonly { readonly axis: Axis; readonly value: Axis['values'][number] }[];

/**
 * Arranges the axes into *groups* of alternatives. Choosing one alternative from each group gives a cell.
 * A listed axis is a group by itself, whose alternatives are its values. All sampled axes form a single group, whose alternatives are
 * the samples. That group takes the position of the first sampled axis.
 */
export function freeGroups(axes: readonly Axis[]): readonly (readonly AxisCell[])[] {
  const sampledAxes = axes.filter(({ isSampled }) => isSampled);
  const groups: (readonly AxisCell[])[] = [];
  for (const axis of axes) {
    if (!axis.isSampled) groups.push(axis.values.map((value) => [{ axis, value }]));
    else if (axis === sampledAxes[0]) groups.push(distinct(samplesOf(sampledAxes)));
  }
  return groups;
}

/** @param sampledAxes at least one; all have as many values as there are samples */
function samplesOf(sampledAxes: readonly Axis[]): readonly AxisCell[] {
  return sampledAxes[0]!.values.map((_, i) => sampledAxes.map((axis) => ({ axis, value: axis.values[i]! })));
}

/** Drops duplicate samples, which occur when axes have discrete values, such as names or integers. */
function distinct(samples: readonly AxisCell[]): readonly AxisCell[] {
  const byText = new Map(samples.map((sample) => [JSON.stringify(sample.map(({ value }) => value.text)), sample]));
  return [...byText.values()];
}

/**
 * Concatenates one alternative of each group in every possible way. The first group changes slowest:
 * the groups `[[a], [b]]` and `[[x], [y]]` give `[a, x]`, `[a, y]`, `[b, x]` and `[b, y]`.
 */
export function combinations<Part>(groups: readonly (readonly (readonly Part[])[])[]): readonly (readonly Part[])[] {
  let combined: (readonly Part[])[] = [[]];
  for (const group of groups) {
    const extended: (readonly Part[])[] = [];
    for (const start of combined) {
      for (const alternative of group) extended.push([...start, ...alternative]);
    }
    combined = extended;
  }
  return combined;
}
