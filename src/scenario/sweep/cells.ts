import type { SweepConfig } from '../config.js';
import type { Axis } from './values.js';

/** One cell of a sweep, that is, one combination of its axes' values: the value as written, by the axis' path. */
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
 * The groups of partial cells whose Cartesian product is the sweep. Each listed axis is one group. All sampled axes are
 * zipped into a single group, at the position of the first: sample i has the i-th value of each.
 */
export function freeGroups(axes: readonly Axis[]): readonly (readonly AxisCell[])[] {
  const sampled = axes.filter(({ isSampled }) => isSampled);
  return axes.flatMap((axis): (readonly AxisCell[])[] => {
    if (!axis.isSampled) return [axis.values.map((value) => [{ axis, value }])];
    if (axis !== sampled[0]) return [];
    const samples = axis.values.map((_, i) => sampled.map((each) => ({ axis: each, value: each.values[i]! })));
    return [distinct(samples)];
  });
}

/** Drops duplicate samples, which occur when axes have discrete values, such as names or integers. */
function distinct(samples: readonly AxisCell[]): readonly AxisCell[] {
  const byText = new Map(samples.map((sample) => [JSON.stringify(sample.map(({ value }) => value.text)), sample]));
  return [...byText.values()];
}

/** Joins one part of each group in every possible way; the first group changes slowest. */
export function combinations<Part>(groups: readonly (readonly (readonly Part[])[])[]): readonly (readonly Part[])[] {
  return groups.reduce<readonly (readonly Part[])[]>(
    (joined, group) => joined.flatMap((before) => group.map((parts) => [...before, ...parts])),
    [[]],
  );
}
