/*
 * Turns the axes of a sweep into typed columns for CSV and Parquet files. A cell's values are YAML text.
 *
 * Example: the axis `network.members.egress.delay` with the values `15ms` and `1s` becomes the column `delay_ms`, with 15 and
 * 1000.
 */
import type { Choices } from '../scenario/choices.ts';
import type { SweepAxis } from '../scenario/config.ts';
import { quantitiesIn } from '../scenario/option-at.ts';
import { formatPath } from '../scenario/path.ts';
import { axisLabels, type Cell, shortNames } from './cells.ts';
import type { Column, ColumnValue } from './columns.ts';

/** A column with the value that an axis of a sweep has in each row: `delay_ms`, `balancer`. */
export interface AxisColumn extends Column {
  readonly valueIn: (cell: Cell) => ColumnValue;
}

/** What the columns depend on. It is the same for every shard of a sweep. */
interface SweptAxes {
  readonly axes: readonly SweepAxis[];
  /** The scenario file's content after `--set`. */
  readonly document: unknown;
  /** The available workloads, balancers and faults, whose declarations give the types and units of their options. */
  readonly choices: Choices;
}

/** The other columns of the tables. No axis may take their names. */
const RESERVED_NAMES = ['replication', 'metric', 'unit', 'value', 'mean', 'n', 'median', 'p25', 'p75'];

/**
 * One column per axis. A numeric column has a single unit, which is the suffix of its name.
 *
 * If the values of an axis are maps, such as `{ size: 1GiB, keys: 200000 }`, the numbers in which they differ have columns
 * of their own after that.
 */
export function axisColumns(swept: SweptAxes): readonly AxisColumn[] {
  const columns = swept.axes.flatMap((axis) => columnsOf(axis, swept));
  const isSeedVaried = swept.axes.some(({ path }) => path === 'seed');
  const others = isSeedVaried ? RESERVED_NAMES : [...RESERVED_NAMES, 'seed'];
  const names = shortNames([...others, ...columns.map(({ path }) => path)]).slice(others.length);
  const taken = new Set(others);
  return columns.map(({ axis, path, unit, type, values }, i) => {
    const name = uniqueName(withUnit(names[i]!, unit), taken);
    taken.add(name);
    return { name, type, hasGaps: path !== axis, valueIn: (cell) => values.get(cell[axis]!) };
  });
}

/** A cell as its columns have it: `{ delay_ms: 15, balancer: 'round-robin' }`. */
export type AxisValues = Readonly<Record<string, ColumnValue>>;

export function axisValues(columns: readonly AxisColumn[], cell: Cell): AxisValues {
  return Object.fromEntries(columns.map(({ name, valueIn }) => [name, valueIn(cell)]));
}

interface UnnamedColumn extends Pick<AxisColumn, 'type'> {
  /** Path of the axis. */
  readonly axis: string;
  /** Path of what the column holds: the axis, or a number inside its values. */
  readonly path: string;
  readonly unit: string;
  /** By the axis' value, as the scenario writes it. */
  readonly values: ReadonlyMap<string, ColumnValue>;
}

function columnsOf(
  { path: axis, values: written, cases }: SweepAxis,
  { document, choices }: SweptAxes,
): readonly UnnamedColumn[] {
  // The values of this axis are the names of cases, each of which may set several settings.
  if (cases !== undefined) {
    return [{ axis, path: axis, unit: '', type: 'text', values: new Map(written.map((name) => [name, name])) }];
  }

  // The numbers and flags in each value, by their path inside it; '' is the value itself. A path with one type and unit gives a
  // column.
  const quantities = written.map((value) => {
    const found = quantitiesIn({ path: axis, value }, document, choices);
    return new Map(found.map(({ path, ...quantity }) => [formatPath(path), quantity]));
  });
  const columnOf = (innerPath: string): UnnamedColumn | undefined => {
    const perValue = quantities.map((each) => each.get(innerPath));
    const known = perValue.filter((quantity) => quantity !== undefined);
    const [first] = known;
    const isAlike = known.every(({ value, unit }) => typeof value === typeof first?.value && unit === first?.unit);
    if (first === undefined || !isAlike) return undefined;
    return {
      axis,
      path: innerPath === '' ? axis : `${axis}.${innerPath}`,
      unit: first.unit,
      type: typeof first.value === 'number' ? 'number' : 'flag',
      values: new Map(written.map((text, i) => [text, perValue[i]?.value])),
    };
  };

  // An axis of plain numbers or flags needs one column. Any other gets a text column, followed by its inner numbers and flags.
  const whole = columnOf('');
  if (whole !== undefined && ![...whole.values.values()].includes(undefined)) return [whole];
  const labels = axisLabels(written);
  const text: UnnamedColumn = {
    axis,
    path: axis,
    unit: '',
    type: 'text',
    values: new Map(written.map((value, i) => [value, labels[i]])),
  };
  const innerPaths = new Set(quantities.flatMap((each) => [...each.keys()]).filter((innerPath) => innerPath !== ''));
  const innerColumns = [...innerPaths].flatMap((innerPath) => columnOf(innerPath) ?? []);
  // An inner column is kept only if it has at least two distinct values besides undefined.
  return [text, ...innerColumns.filter(({ values }) => new Set([...values.values(), undefined]).size > 2)];
}

/** `egress.delay` in ms -> `egress_delay_ms`; `max-request-bytes` already says its unit. */
function withUnit(name: string, unit: string): string {
  const plain = name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '_')
    .replace(/_$/, '');
  return unit === '' || plain.endsWith(`_${unit}`) ? plain : `${plain}_${unit}`;
}

/** Names that differ only in their punctuation get a number. */
function uniqueName(name: string, taken: ReadonlySet<string>): string {
  for (let count = 1; ; count++) {
    const numbered = count === 1 ? name : `${name}_${count}`;
    if (!taken.has(numbered)) return numbered;
  }
}
