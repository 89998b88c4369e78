/*
 * Turns the form of the playground's sweep into runs, and into the options with which `etcdsim sweep` makes the same runs and prints the
 * same table. The form may come from a link, so every field is checked before it reaches a run or the command.
 *
 * Example: the delay from 0ms to 60ms for two balancers gives
 *   --vary delay=0ms..60ms,points=5 --vary balancer=round-robin,pick-leader --baseline balancer=round-robin --metrics total --replications 3
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { withHarmTotals } from '../../analysis/judging/harm.ts';
import { BALANCER_AXIS, type SweepBaseline } from '../../analysis/sweep/baseline.ts';
import { type PlannedRun, plannedRuns } from '../../analysis/sweep/planned-runs.ts';
import { summaries } from '../../analysis/sweep/summaries.ts';
import { knownChoices, readScenario } from '../../explain/read-scenario.ts';
import { balancerOptionsText, plainAxes } from '../../explain/sweep/axis-words.ts';
import type { SweptScenario } from '../../explain/sweep/swept-scenario.ts';
import { axisColumns } from '../../report/axis-columns.ts';
import { sweepCsv } from '../../report/csv.ts';
import type { SweepAxis } from '../../scenario/config.ts';
import { fullPath } from '../../scenario/find-path.ts';
import type { ResolvedScenario, ScenarioError, Setting } from '../../scenario/index.ts';
import { requestedBy } from '../../scenario/on-request.ts';
import { valueAt } from '../../scenario/path.ts';
import { eitherOf, sentences } from '../../words/list.ts';
import { shellWord } from '../../words/shell.ts';
import type { PlayableScenario } from '../known-runs.ts';
import type { SweepForm } from './form.ts';
import { isMetricName } from './metrics.ts';
import { SweepSettings } from './settings.ts';

/** The limits of a sweep in the browser. Larger sweeps need the command line. */
export const MAX_POINTS = 50;
export const MAX_REPLICATIONS = 100;

export interface SweepPlan {
  readonly text: string;
  readonly set: readonly Setting[];
  readonly scenario: ResolvedScenario;
  readonly document: unknown;
  /** The first replication of every cell comes first, so that the whole curve is there early. */
  readonly runs: readonly PlannedRun[];
  /** Plans with the same key have the same cells. They differ only in their replications, and in how they show them. */
  readonly cellsKey: string;
  /** The balancers, if there are two, and then the values of the setting. */
  readonly baselines: readonly SweepBaseline[];
  readonly baseline: SweepBaseline;
  /** Undefined until a run has shown which metrics there are. */
  readonly metric: string | undefined;
  /** What the command would warn of in these settings. */
  readonly warnings: readonly string[];
  /** The options of `etcdsim sweep`, quoted for a shell. */
  readonly options: string;
}

export function errorText({ path, message, hint, examples }: ScenarioError): string {
  // A hint that introduces YAML examples is of no use in a form.
  return `${path && `${path}: `}${message}${hint && !examples ? ` (${hint})` : ''}`;
}

/** An option of the scenario's balancer is swept for that balancer alone, since another one does not have it. */
export const isOfBalancer = (path: string): boolean => path.startsWith('client.balancer.');

export function planOf(
  { text, data }: PlayableScenario,
  form: SweepForm,
  settings = new SweepSettings(data),
): SweepPlan | { readonly problem: string } {
  const problem = formProblem(form, settings);
  if (problem !== undefined) return { problem };
  const { path, points, replications } = form;

  // Check every cell, as the command would.
  const balancers = balancersOf(form);
  const vary: SweepAxis[] = [{ path, values: [endsOf(form).join('..'), `points=${points}`] }];
  if (balancers.length > 0) vary.push({ path: BALANCER_AXIS, values: balancers.map(({ value }) => value) });
  const withoutOwnSweep = valueAt(data, ['sweep']) === undefined ? [] : [{ path: 'sweep', value: '{}' }];
  // The command derives this setting from `--metrics`.
  const measure = requestedBy([form.metric]).map((name) => ({ path: 'measure', value: `[${name}]` }));
  const set = [...withoutOwnSweep, ...measure];
  const parsed = readScenario(text, { set, vary, sweep: undefined });
  if (!parsed.ok) return { problem: errorText(parsed.errors[0]!) };
  const { scenario, document } = parsed;

  const { values } = scenario.sweep.axes.find((axis) => axis.path === path)!;
  const baselines = [...(balancers.length > 1 ? balancers : []), ...values.map((value) => ({ axis: path, value }))];
  const baseline = baselines.find(({ value }) => value === form.baseline) ?? baselines[0]!;

  // The arguments of the equivalent command.
  const args = [
    ...withoutOwnSweep.flatMap((each) => ['--set', `${each.path}=${each.value}`]),
    ...vary.flatMap((axis) => ['--vary', `${shortPath(axis.path, text)}=${axis.values}`]),
    ...['--baseline', `${shortPath(baseline.axis, text)}=${baseline.value}`],
    ...(form.metric === '' ? [] : ['--metrics', form.metric]),
    ...['--replications', String(replications)],
  ];
  return {
    text,
    set,
    scenario,
    document,
    runs: plannedRuns(scenario.sweep, { replications }).sort((a, b) => a.replication - b.replication),
    cellsKey: JSON.stringify([text, set, scenario.sweep.axes]),
    baselines,
    baseline,
    metric: form.metric || undefined,
    warnings: [...new Set(parsed.warnings.filter(({ place }) => place.kind === 'flag').map(errorText))],
    options: args.map(shellWord).join(' '),
  };
}

/**
 * Drops the spaces around a number, before its unit, and between its thousands. `1 5ms` keeps its space, and is refused. A plain 0 gets
 * the unit of the other end.
 */
function endsOf({ from, to }: SweepForm): readonly string[] {
  const ends = [from, to].map((end) => end.trim().replace(/\s+(?=[^\d\s.]|\d{3}(?!\d))/g, ''));
  return ends.map((end, i) => (end === '0' ? `0${ends[1 - i]!.replace(/^[\d.]*/, '')}` : end));
}

/** What is wrong with the form itself. The scenario's own checks find the rest, such as a wrong unit. */
function formProblem(form: SweepForm, settings: SweepSettings): string | undefined {
  const { path, points, replications, balancer, otherBalancer, metric } = form;
  const isWithin = (count: number, min: number, max: number) => Number.isInteger(count) && count >= min && count <= max;
  if (!settings.paths.includes(path)) return `Expected a setting of this scenario that is a number, found "${path}".`;
  if (!isWithin(points, 2, MAX_POINTS)) return `Expected 2 to ${MAX_POINTS} points.`;
  if (!isWithin(replications, 1, MAX_REPLICATIONS)) return `Expected 1 to ${MAX_REPLICATIONS} runs each.`;
  if (!endsOf(form).every((end) => /^\d*\.?\d+[a-zµμ%/]*$/i.test(end)))
    return 'Expected a number at each end, such as 10ms.';
  const unknown = (otherBalancer === '' ? [balancer] : [balancer, otherBalancer]).find(
    (wanted) => !knownChoices().balancers.some(({ name }) => name === wanted),
  );
  if (unknown !== undefined) return `Expected the name of a balancer, found "${unknown}".`;
  if (metric !== '' && !isMetricName(metric)) return `Expected the name of one metric, found "${metric}".`;
  return undefined;
}

/** The values of the balancers' axis. */
function balancersOf({ path, balancer, otherBalancer }: SweepForm): readonly SweepBaseline[] {
  if (isOfBalancer(path)) return [];
  return [...new Set([balancer, otherBalancer || balancer])].map((value) => ({ axis: BALANCER_AXIS, value }));
}

/** The last key of a path, if the command understands it as that path. */
function shortPath(path: string, text: string): string {
  const lastKey = path.replace(/.*\./, '');
  return fullPath(lastKey, text) === path ? lastKey : path;
}

/** Combines a plan with its results, as the input for the sweep's summary, chart and tables. */
export function toSweptScenario(
  { text, set, scenario, baseline, metric }: SweepPlan,
  cells: readonly CellResult[],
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
    axis: baseline.axis,
    baseline: baseline.value,
  };
}

/** Says which settings of the scenario's sentence do not hold for its sweep. @param title that of the swept setting */
export function variedText(plan: SweepPlan, title: string): string {
  const swept = toSweptScenario(plan, []);
  const [setting, balancers] = plainAxes(swept.axes).map(({ values }) => values.map(({ label }) => label));
  const range = `The sweep varies "${title}" from ${setting![0]} to ${setting!.at(-1)}`;
  const routing = balancers === undefined ? '' : `, and routes by ${eitherOf(balancers)}`;
  return sentences(`${range}${routing}. This overrides the scenario above.`, balancerOptionsText(swept));
}

/** The command's `sweep.csv` with all metrics, as it is without `--metrics`. */
export function csvOf({ scenario, document, baseline }: SweepPlan, cells: readonly CellResult[]): string {
  const columns = axisColumns({ axes: scenario.sweep.axes, document, choices: knownChoices() });
  return [...sweepCsv([...summaries(cells, { baseline })], columns)].join('');
}
