/*
 * Names the axes, values and cells of a sweep in English, for summaries, tables and figures.
 *
 * A *named case* is an axis value that has a name and sets any number of settings. A sweep's *question* is the scenario's *sentence*
 * (its description in English), with a range such as `0 to 45 ms` in place of each varied setting.
 */

import { extent } from 'd3-array';
import { BALANCER_AXIS, balancerAxisOf, DELAY_AXIS } from '../../analysis/sweep/baseline.ts';
import { type Cell, readableLabels, shortNames } from '../../report/cells.ts';
import type { Choices } from '../../scenario/choices.ts';
import type { ResolvedScenario, SweepAxis } from '../../scenario/config.ts';
import { kubernetesRelease } from '../../scenario/kubernetes-release.ts';
import { parseScenario } from '../../scenario/parse.ts';
import type { Setting } from '../../scenario/settings.ts';
import { pathsSetBy } from '../../scenario/sweep/cases.ts';
import { valueToSet } from '../../scenario/sweep/cell-settings.ts';
import { readQuantities } from '../../scenario/sweep/quantity.ts';
import { capital, eitherOf, listed, sentences } from '../../words/list.ts';
import { countText } from '../../words/number.ts';
import type { QuestionPart } from '../report/section.ts';
import { type Sentence, sentenceOf } from '../sentence/sentence.ts';

/** A scenario whose settings have several values each. */
export interface VariedScenario {
  readonly text: string;
  readonly set: readonly Setting[];
  readonly axes: readonly SweepAxis[];
  /** The cells that were run. A sweep's conditions may exclude some combinations of values. */
  readonly cells?: readonly { readonly cell: Readonly<Record<string, string>> }[];
  /** The balancers, workloads and faults that the scenario may name, including plug-ins; default: the built-in ones. */
  readonly choices?: Choices | undefined;
  /** Values that are worded as others, such as a `pick-first` that stands for `pick-leader`. */
  readonly aliases?: Readonly<Record<string, string>> | undefined;
}

/** Longer axes are not looked up in the scenario's sentence, since that takes a few milliseconds per value. */
const MAX_WORDED = 50;

/** A word of the scenario's sentence (its description in English) that stands for a setting. */
type Control = Exclude<Sentence[number], string>;

/** An axis in the words of the scenario's sentence. */
export interface WordedAxis {
  readonly path: string;
  /** The heading of a table column: `members`. */
  readonly name: string;
  /** The label of a chart's axis: `number of members`. */
  readonly quantity: string;
  readonly values: readonly WordedValue[];
  /** The unit of the numbers: `ms`. */
  readonly unit: string;
  /** Whether the numbers are spaced by factors. */
  readonly isLogarithmic?: boolean;
  /** Whether the values are named cases, whose names are never reworded. */
  readonly hasCases?: boolean;
  /** Whether it is the axis that changes the balancer. */
  readonly hasBalancers?: boolean;
}

export interface WordedValue {
  /** As the scenario writes it: `30ms`. */
  readonly value: string;
  /** `30 ms`, `pick leader` */
  readonly label: string;
  /** Undefined for a value that is not a number. */
  readonly number: number | undefined;
}

const CLIENT_DELAY = 'network.clients.egress.delay';

/** Names of the axes that most sweeps have; the others are called by their paths. */
const NAMES: Readonly<Record<string, Pick<WordedAxis, 'name' | 'quantity'>>> = {
  [DELAY_AXIS]: { name: 'one-way delay', quantity: 'member one-way delay' },
  [CLIENT_DELAY]: { name: 'client one-way delay', quantity: 'client one-way delay' },
  'cluster.members': { name: 'members', quantity: 'number of members' },
};

/** For a figure: whose delay a setting is, such as `one-way delay from m1`. Undefined for other settings than network delays. */
export function delayQuantity(path: string): string | undefined {
  if (path === DELAY_AXIS || path === CLIENT_DELAY) return NAMES[path]!.quantity;
  const host = delayedHostOf(path);
  return host && `one-way delay from ${host}`;
}

/** The host whose own delay a setting is; undefined for any other setting. */
function delayedHostOf(path: string): string | undefined {
  return /^network\.hosts\.([^.]+)\.egress\.delay$/.exec(path)?.[1];
}

/** Readable labels for etcdsim's abbreviations of read operations. */
const READS: ReadonlyMap<string, string> = new Map([
  ['lget', 'linearizable read'],
  ['sget', 'serializable read'],
]);

/** A comparison of only these balancers uses their names in prose: `pick leader`. */
const BALANCERS: ReadonlySet<string> = new Set(['pick-leader', 'round-robin']);

/** The release of Kubernetes; undefined if there is none, or if an axis varies it. */
export function releaseOf(varied: VariedScenario): string | undefined {
  const { axes, cells } = varied;
  const deciding = axes.filter((axis) => pathsSetBy(axis).some((path) => /^workload(?:\.version|\.kind)?$/.test(path)));
  if (deciding.some(({ values }) => values.length > 1)) return undefined;
  const scenario = scenarioIn(varied, cells?.[0]?.cell);
  return scenario && kubernetesRelease(scenario);
}

/** The scenario of one cell, by default the first; undefined if it cannot be read. */
export function scenarioIn(
  { text, set, axes, choices }: VariedScenario,
  cell: Readonly<Record<string, string>> = {},
): ResolvedScenario | undefined {
  const fixed = axes.map((axis) => ({ path: axis.path, value: valueToSet(axis, cell[axis.path] ?? axis.values[0]!) }));
  const parsed = parseScenario(text, 'scenario.yaml', { set: [...set, ...fixed], choices, sweep: 'ignored' });
  return parsed.ok ? parsed.scenario : undefined;
}

/** The title of an axis, without its unit: `One-way delay`, `Election timeout max`. */
export function axisTitle({ path, quantity }: WordedAxis): string {
  return capital(
    Object.hasOwn(NAMES, path) || delayQuantity(path)
      ? quantity
      : quantity.replace(/[-.]/g, ' ').replace(/\b(rtt|cpu|tls|ttl|qps|api|iops)\b/g, (word) => word.toUpperCase()),
  );
}

export function labelOf({ values }: WordedAxis, value: string | undefined): string {
  return values.find((each) => each.value === value)?.label ?? value ?? '';
}

/** A value that can be read without its axis: `poll-interval = 1 s`. Only delays and balancers are prose. */
export function settingOf(axis: WordedAxis, value: string | undefined): string {
  const label = labelOf(axis, value);
  if (axis.path === BALANCER_AXIS) return label;
  // A name may need quotes. `value` may also be an already formatted list of names, which is not quoted again.
  if (axis.hasCases || axis.hasBalancers)
    return axis.values.some((each) => each.value === value) ? nameInSentence(axis, value) : label;
  if (axis.path === DELAY_AXIS) return `${label} ${axis.name}`;
  const isCompound = /^[[{]/.test(value ?? '') && label.includes(' ');
  return `${axis.name} = ${isCompound ? `(${label})` : label}`;
}

/** A value's label for use inside a sentence, in quotes if it could be mistaken for the words around it. */
export function nameInSentence(axis: WordedAxis, value: string | undefined): string {
  const label = labelOf(axis, value);
  return axis.hasCases || (axis.hasBalancers && axis.path !== BALANCER_AXIS && label.includes(' '))
    ? `"${label}"`
    : label;
}

/** Like `settingOf`, for a heading or a legend, where a name needs no quotes. */
export function captionOf(axis: WordedAxis, value: string | undefined): string {
  return axis.hasCases || axis.hasBalancers ? labelOf(axis, value) : settingOf(axis, value);
}

/** Describes a cell by its axis values: `at 15 ms one-way delay with members = 5`, `with no added delay`. */
export function describeCell(axes: readonly WordedAxis[], cell: Cell): string {
  const delay = axes.find(({ path }) => path === DELAY_AXIS);
  const isDelayed = delay !== undefined && Number.parseFloat(cell[DELAY_AXIS]!) !== 0;
  const settings = axes.filter((axis) => axis !== delay).map((axis) => settingOf(axis, cell[axis.path]));
  if (delay && !isDelayed) settings.unshift('no added delay');
  return sentences(
    isDelayed ? `at ${settingOf(delay, cell[DELAY_AXIS])}` : '',
    settings.length > 0 ? `with ${listed(settings)}` : '',
  );
}

/** How many values of one axis, and how many descriptions of cells, are listed. Beyond that, cells are only counted. */
const MAX_LISTED_VALUES = 4;
const MAX_LISTED_CELLS = 2;

/**
 * Describes some of the cells of a sweep: `with members = 3 or 5`, `in 9 of 12 cells`.
 *
 * @param axes the axes that the description may use
 * @param some a subset of `all`
 * @returns an empty text for all cells
 */
export function describeCells(
  axes: readonly WordedAxis[],
  some: readonly { readonly cell: Cell }[],
  all: readonly { readonly cell: Cell }[],
): string {
  return tryNameCells(axes, some, all) ?? `in ${countText(some.length)} of ${countText(all.length)} cells`;
}

/** Names a subset of cells by their axis values; empty for all cells, and undefined if they are too scattered to be named. */
export function tryNameCells(
  axes: readonly WordedAxis[],
  some: readonly { readonly cell: Cell }[],
  all: readonly { readonly cell: Cell }[],
): string | undefined {
  if (some.length === all.length) return '';
  const chosen = new Set(some);
  const rest = all.filter((each) => !chosen.has(each));

  // Often the values of one axis set these cells apart.
  for (const axis of axes) {
    const values = [...new Set(some.map(({ cell }) => cell[axis.path]!))];
    if (values.length > MAX_LISTED_VALUES || rest.some(({ cell }) => values.includes(cell[axis.path]!))) continue;
    if (values.length === 1) return describeCell([axis], some[0]!.cell);
    const labels = eitherOf(values.map((value) => nameInSentence(axis, value)));
    return `${axis.path === DELAY_AXIS ? 'at' : 'with'} ${settingOf(axis, labels)}`;
  }

  // Otherwise describe each cell. One axis is enough if no cell outside the subset has that value.
  const restValues = axes.map(({ path }) => new Set(rest.map(({ cell }) => cell[path])));
  const descriptions = new Set<string>();
  for (const { cell } of some) {
    const deciding = axes.find(({ path }, i) => !restValues[i]!.has(cell[path]));
    descriptions.add(describeCell(deciding ? [deciding] : axes, cell));
  }
  // Cells that differ only outside `axes` have the same description, which must not also match a cell outside the subset.
  const taken = new Set(rest.map(({ cell }) => describeCell(axes, cell)));
  const isExact = !some.some(({ cell }) => taken.has(describeCell(axes, cell)));
  return descriptions.size <= MAX_LISTED_CELLS && isExact ? eitherOf([...descriptions]) : undefined;
}

/** The axes as tables name them: `delay`, `round-robin`. */
export function plainAxes(axes: readonly SweepAxis[]): readonly WordedAxis[] {
  const balancerAxis = balancerAxisOf(axes);
  const short = shortNames(axes.map(({ path }) => path));
  return axes.map((axis, i) => {
    const { path, isLogarithmic = false } = axis;
    // The key of an item, such as a fault's `at`, says too little without its list.
    const name = /[^.]+\]\.[^.]+$/.exec(path)?.[0] ?? short[i]!;
    return {
      path,
      name,
      quantity: name,
      isLogarithmic,
      hasCases: axis.cases !== undefined,
      hasBalancers: axis === balancerAxis,
      ...plainValues(axis),
    };
  });
}

/** What a sweep asks, as one sentence, and its axes in the same words. */
export function wordsOf(scenario: VariedScenario): {
  readonly question: readonly QuestionPart[];
  readonly axes: readonly WordedAxis[];
} {
  const { axes } = scenario;
  const baseSentence = sentenceWith(scenario, {})!;
  const controlsByIndex = new Map<number, Control[]>();
  const unmentionedAxes: WordedAxis[] = [];
  const worded = plainAxes(axes).map((axis) => inProse(axis, scenario));

  // Find each axis's control: build the sentence for each of its values, and see which words change.
  for (const axis of worded) {
    const { path, values } = axis;
    const controls = (axis.hasCases || values.length > MAX_WORDED ? [] : values).map(({ value }) => {
      const sentence = sentenceWith(scenario, { [path]: value });
      return sentence && changedControls(baseSentence, sentence);
    });
    const changedIndexes = new Set(controls.flatMap((found) => (found === undefined ? [] : [...found.keys()])));
    // An axis fits into the sentence only if its values change exactly one control.
    const [index] = changedIndexes;
    if (index === undefined || changedIndexes.size > 1 || controls.includes(undefined)) unmentionedAxes.push(axis);
    else
      controlsByIndex.set(
        index,
        controls.map((found) => found!.get(index) ?? (baseSentence[index] as Control)),
      );
  }

  // Replace those controls with ranges, and list the remaining axes after the sentence.
  const sentence = baseSentence.flatMap((part, index): readonly QuestionPart[] => {
    if (typeof part === 'string') return [part];
    const controls = controlsByIndex.get(index);
    return controls === undefined ? [part.text] : [{ setting: rangeOf(controls) }];
  });
  const hostDelays = unmentionedAxes.filter(({ path }) => delayedHostOf(path) !== undefined);
  const otherAxes = unmentionedAxes.filter((axis) => !hostDelays.includes(axis));
  const rest = otherAxes.flatMap((axis, i): readonly QuestionPart[] => [
    `${i === 0 ? ' Compared:' : ''} ${axis.name} `,
    { setting: valuesText(axis) },
    i === otherAxes.length - 1 ? '.' : ';',
  ]);
  sentence.splice(endOfMembersClause(baseSentence), 0, ...hostDelayParts(hostDelays));
  const options = balancerOptionsText(scenario);
  return { question: [...sentence, ...rest, ...(options === '' ? [] : [` ${options}`])], axes: worded };
}

/** The balancers' options that no axis varies: `Balancer options: pick-leader with poll-interval = 2s.` Empty if there are none. */
export function balancerOptionsText(varied: VariedScenario): string {
  const axis = balancerAxisOf(varied.axes);
  const variedPaths = varied.axes.flatMap((each) => (each === axis ? [] : pathsSetBy(each)));
  const cells = axis?.values.slice(0, MAX_WORDED).map((value) => ({ [axis.path]: value })) ?? [{}];
  const texts = cells.flatMap((cell) => {
    const { name, options = {} } = scenarioIn(varied, cell)?.client.balancer ?? {};
    const written = Object.entries(options)
      .filter(([key]) => !variedPaths.some((path) => path.startsWith(`${BALANCER_AXIS}.${key}`)))
      .map(([key, value]) => `${key} = ${typeof value === 'object' ? JSON.stringify(value) : value}`);
    return written.length === 0 ? [] : `${name} with ${listed(written)}`;
  });
  return texts.length === 0 ? '' : `Balancer options: ${[...new Set(texts)].join('; ')}.`;
}

/** The index of the first part after `the 3 members of etcd have no added delay`. */
function endOfMembersClause(sentence: Sentence): number {
  const start = sentence.findIndex((part) => typeof part !== 'string' && part.id === 'cluster.members');
  // A comma within a list of zones does not end the clause.
  const isZoneNext = (i: number): boolean =>
    /zone/.test(sentence.slice(i).find((part) => typeof part !== 'string')?.id ?? '');
  const end = sentence.findIndex(
    (part, i) =>
      i > start && typeof part === 'string' && (part.startsWith('.') || (part.startsWith(',') && !isZoneNext(i))),
  );
  return end < 0 ? sentence.length : end;
}

/** The varied delays of single hosts, as exceptions to the delay that the sentence gives. */
function hostDelayParts(axes: readonly WordedAxis[]): readonly QuestionPart[] {
  return axes.flatMap((axis, i) => [
    `${i === 0 ? ', but' : ' and'} ${delayedHostOf(axis.path)}'s one-way delay is `,
    { setting: valuesText(axis) },
  ]);
}

/** `m1 or m3`, or `0 to 100 ms` for many numbers. */
function valuesText({ values, unit }: WordedAxis): string {
  if (values.length <= MAX_LISTED || values.some(({ number }) => number === undefined)) {
    return namedOrCounted(values.map(({ label }) => label));
  }
  const [min, max] = extent(values, ({ number }) => number);
  return `${min} to ${max}${unit === '' || unit.startsWith('/') ? '' : ' '}${unit}`;
}

/** Gives well-known axes and values readable names, such as `one-way delay` and `pick leader`. */
function inProse(axis: WordedAxis, { aliases }: VariedScenario): WordedAxis {
  if (axis.hasCases) return axis;
  // These paths end in the name of a zone or a host, which says nothing by itself.
  const name = axis.path
    .replace(/^network\.zones\.rtt\.([^.]+)\.([^.]+)$/, 'RTT from $1 to $2')
    .replace(/^network\.zones\.of\./, 'zone of ');
  if (name !== axis.path) return { ...axis, name, quantity: name };
  if (axis.path === 'workload.operations') {
    return { ...axis, values: axis.values.map((each) => ({ ...each, label: READS.get(each.value) ?? each.label })) };
  }
  const names = axis.values.map(({ value }) => aliases?.[value] ?? value);
  if (!names.every((name) => BALANCERS.has(name)))
    return { ...axis, quantity: delayQuantity(axis.path) ?? axis.quantity, ...NAMES[axis.path] };
  return { ...axis, values: axis.values.map((each, i) => ({ ...each, label: names[i]!.replace('-', ' ') })) };
}

/** The sentence of the first cell with `changed` applied; undefined if that makes the scenario invalid. */
function sentenceWith(
  { text, set, axes, cells, choices, aliases }: VariedScenario,
  changed: Readonly<Record<string, string>>,
): Sentence | undefined {
  const cell = { ...cells?.[0]?.cell, ...changed };
  const values = axes.map(({ path, values: [first] }) => {
    const value = cell[path] ?? first!;
    return { path, value: aliases?.[value] ?? value };
  });
  const all = [...set, ...values, { path: 'sweep', value: '{}' }];
  const parsed = parseScenario(text, 'scenario.yaml', { set: all, ...(choices && { choices }) });
  if (!parsed.ok && Object.keys(changed).length > 0) return undefined;
  if (!parsed.ok) throw new Error(`a scenario that has run must parse: ${parsed.errors[0]?.message}`);
  const variedDelay = [DELAY_AXIS, CLIENT_DELAY].find((delay) => axes.some(({ path }) => path === delay));
  return sentenceOf(parsed.scenario satisfies ResolvedScenario, { variedDelay });
}

/** The controls of `other` whose text differs from `first`, by index; undefined if the plain words differ too. */
function changedControls(first: Sentence, other: Sentence): ReadonlyMap<number, Control> | undefined {
  const found = new Map<number, Control>();
  if (first.length !== other.length) return undefined;
  for (const [index, part] of other.entries()) {
    const before = first[index]!;
    if (typeof part === 'string' || typeof before === 'string') {
      if (part !== before) return undefined;
    } else if (part.text !== before.text) found.set(index, part);
  }
  return found;
}

/** The unit of numbers that can be compared; undefined for words, and for `500 MB` beside `4 GB`. */
function commonUnit(controls: readonly Control[]): string | undefined {
  const units = new Set(controls.map(({ input }) => (input.kind === 'number' ? input.unit : undefined)));
  return units.size === 1 ? [...units][0] : undefined;
}

/** `0 to 45 ms`, `round robin or pick leader`. */
function rangeOf(controls: readonly Control[]): string {
  const unit = commonUnit(controls);
  if (unit !== undefined) {
    const values = controls.flatMap(({ input }) => (input.kind === 'number' ? [input.value] : []));
    const [min, max] = [Math.min(...values), Math.max(...values)];
    if (unit !== '') return `${min} to ${max} ${unit}`;
    // A count has no unit, but its text may name what is counted: `7 members`.
    const { text } = controls[values.indexOf(max)]!;
    return `${min} to ${text.startsWith(`${max} `) ? text : max}`;
  }
  return namedOrCounted(controls.map(({ text }) => text));
}

const MAX_LISTED = 4;

/** `a, b or c`; many are only counted. */
function namedOrCounted(labels: readonly string[]): string {
  if (labels.length > MAX_LISTED) return `in ${labels.length} ways`;
  return eitherOf(labels);
}

const NUMBER = /^(-?\d+(?:\.\d+)?) ?([a-zA-Zµμ%/]*)$/;

/** Parses an axis's values into labels and numbers, in the largest of their units: `500us` is 0.5 beside `2ms`. */
function plainValues(axis: SweepAxis): Pick<WordedAxis, 'values' | 'unit'> {
  const { values } = axis;
  if (axis.cases) return { unit: '', values: values.map((value) => ({ value, label: value, number: undefined })) };
  const labels = readableLabels(values);
  const parts = values.map((value) => (axis.path.endsWith('version') ? null : NUMBER.exec(value)));
  const quantities = readQuantities(values);
  const unitSizes = parts.map((part, i) => (quantities?.[i]?.value ?? 0) / Number(part?.[1] ?? 1));
  const largestUnitIndex = unitSizes.reduce((largest, size, i) => (size > (unitSizes[largest] || 0) ? i : largest), 0);
  return {
    unit: parts[largestUnitIndex]?.[2] ?? '',
    values: values.map((value, i) => {
      const [, digits, unit] = parts[i] ?? [];
      if (digits === undefined) return { value, label: labels[i]!.replace(/^"(.*)"$/, '$1'), number: undefined };
      // `30 ms`, but `20/s`
      const gap = unit === '' || unit?.startsWith('/') ? '' : ' ';
      const number =
        quantities === undefined ? Number(digits) : quantities[i]!.value / (unitSizes[largestUnitIndex] || 1);
      return { value, label: `${digits}${gap}${unit}`, number: Number(number.toPrecision(12)) };
    }),
  };
}
