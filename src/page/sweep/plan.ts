import { knownChoices, readScenario } from '../../explain/read-scenario.js';
import type { SweptScenario } from '../../explain/report/swept-scenario.js';
import { axisColumns } from '../../report/axis-columns.js';
import { sweepCsv } from '../../report/csv.js';
import { withHarmTotals } from '../../run/judging/harm.js';
import { BALANCER_AXIS, findBaseline, type SweepBaseline } from '../../run/sweep/baseline.js';
import type { CellResult } from '../../run/sweep/cell.js';
import { type PlannedRun, plannedRuns } from '../../run/sweep/planned-runs.js';
import { summaries } from '../../run/sweep/summaries.js';
import { fullPath } from '../../scenario/find-path.js';
import type { ResolvedScenario, ScenarioError, Setting } from '../../scenario/index.js';
import { valueAt } from '../../scenario/path.js';
import { shellWord } from '../../words/shell.js';
import type { PlayableScenario } from '../known-runs.js';

/** What the reader has chosen. */
export interface SweepForm {
  path: string;
  from: string;
  to: string;
  points: number;
  balancers: [string, string];
  replications: number;
}

/** More is a job for the command line. */
export const MAX_POINTS = 50;
export const MAX_REPLICATIONS = 100;

export interface SweepPlan {
  readonly text: string;
  readonly set: readonly Setting[];
  readonly scenario: ResolvedScenario;
  readonly document: unknown;
  /** The first replication of every cell comes first, so that the whole curve is there early. */
  readonly runs: readonly PlannedRun[];
  /** The first of two balancers, unless that is round robin, which is the baseline by default. */
  readonly baseline: SweepBaseline | undefined;
  /** The options with which `etcdsim sweep` makes the same runs. */
  readonly options: string;
}

export function errorText({ path, message, hint }: ScenarioError): string {
  return `${path && `${path}: `}${message}${hint ? ` (${hint})` : ''}`;
}

export function planOf({ text, data }: PlayableScenario, form: SweepForm): SweepPlan | { readonly problem: string } {
  const { path, points, replications } = form;
  const isWithin = (count: number, min: number, max: number) => Number.isInteger(count) && count >= min && count <= max;
  if (!isWithin(points, 2, MAX_POINTS)) return { problem: `Expected 2 to ${MAX_POINTS} points.` };
  if (!isWithin(replications, 1, MAX_REPLICATIONS)) return { problem: `Expected 1 to ${MAX_REPLICATIONS} runs each.` };
  const ends = [form.from, form.to].map((end) => end.replace(/\s/g, ''));
  if (!ends.every((end) => /^\.?\d[^,]*$/.test(end)))
    return { problem: 'Expected a number at each end, such as 10ms.' };
  // The scenario's own balancer keeps its options. Another one has none of them, so those are swept for it alone.
  const own = valueAt(data, ['client', 'balancer']);
  const balancers = [...new Set(form.balancers)].map((name) =>
    valueAt(own, ['name']) === name ? JSON.stringify(own) : name,
  );
  const vary = [
    { path, values: [ends.join('..'), `points=${points}`] },
    ...(isOfBalancer(path) ? [] : [{ path: BALANCER_AXIS, values: balancers }]),
  ];
  const set = valueAt(data, ['sweep']) === undefined ? [] : [{ path: 'sweep', value: '{}' }];
  const parsed = readScenario(text, { set, vary, sweep: undefined });
  if (!parsed.ok) return { problem: errorText(parsed.errors[0]!) };
  const short = (full: string): string =>
    [full.replace(/.*\./, '')].find((end) => fullPath(end, text) === full) ?? full;
  const { scenario, document } = parsed;
  const compared = scenario.sweep.axes.find(({ path, values }) => path === BALANCER_AXIS && values.length > 1);
  const baseline =
    compared && findBaseline([compared])?.value !== compared.values[0]
      ? { axis: compared.path, value: compared.values[0]! }
      : undefined;
  const words = [
    ...set.flatMap((each) => ['--set', `${each.path}=${each.value}`]),
    ...vary.flatMap((axis) => ['--vary', `${short(axis.path)}=${axis.values}`]),
    ...(baseline ? ['--baseline', `balancer=${form.balancers[0]}`] : []),
  ];
  const runs = plannedRuns(scenario.sweep, { replications }).sort((a, b) => a.replication - b.replication);
  return {
    text,
    set,
    scenario,
    document,
    runs,
    baseline,
    options: `${words.map(shellWord).join(' ')} --replications ${replications}`,
  };
}

export const isOfBalancer = (path: string): boolean => path.startsWith('client.balancer.');

/** What the answer and the chart are made of. @param metric default: the one that the command would choose */
export function sweptOf(
  { text, set, scenario, baseline }: SweepPlan,
  cells: readonly CellResult[],
  metric?: string,
): SweptScenario {
  const { name, sweep } = scenario;
  return {
    name,
    text,
    set,
    axes: sweep.axes,
    choices: knownChoices(),
    cells: withHarmTotals(cells),
    metric,
    axis: baseline?.axis,
    baseline: baseline?.value,
  };
}

/** The command's `sweep.csv`. */
export function csvOf(
  { scenario, document, baseline = findBaseline(scenario.sweep.axes) }: SweepPlan,
  cells: readonly CellResult[],
): string {
  const columns = axisColumns({ axes: scenario.sweep.axes, document, choices: knownChoices() });
  return [...sweepCsv([...summaries(cells, { baseline })], columns)].join('');
}
