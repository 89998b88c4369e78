import type { ReproduceRow } from '../../run/result.js';

export interface Experiment {
  readonly name: string;
  /** What it compares, in a line. */
  readonly summary: string;
  readonly figures: readonly ReproduceRow[];
}

/** How close the simulator comes to measurements, for people to read. */
export interface Accuracy {
  readonly thesis: readonly ThesisRow[];
  readonly experiments: readonly ExperimentSummary[];
  /** The experiments in which not all figures agree, that with the most misses first. */
  readonly inaccuracies: readonly Inaccuracy[];
}

/** How long a control plane takes to start with one delay, s. */
export interface ThesisRow {
  readonly delay: string;
  readonly inTurn: Compared;
  readonly leaderOnly: Compared;
}

export interface Compared {
  readonly measured: number;
  readonly simulated: number;
}

export interface ExperimentSummary {
  readonly name: string;
  readonly summary: string;
  readonly figures: number;
  readonly within: number;
  /** Median of the relative errors, 0..1. */
  readonly medianError: number;
}

export interface Inaccuracy {
  /** As in the experiment's summary. */
  readonly summary: string;
  readonly figures: number;
  readonly misses: number;
  /** The relative error of the miss that is off by the largest factor; negative if the simulated value is too small. */
  readonly worstError: number;
  /** What docs/accuracy.md gives as the reason, as plain text; empty if it only refers to another place. */
  readonly reason: string;
}

const DELAY = 'network.members.egress.delay';
const BALANCER = 'client.balancer';

/** @param page the text of docs/accuracy.md */
export function accuracyOf(experiments: readonly Experiment[], page: string): Accuracy {
  return {
    thesis: thesisRows(experiments.find(({ name }) => name === 'thesis-init')!.figures),
    experiments: experiments.map(summaryOf),
    inaccuracies: inaccuraciesOf(experiments, reasonsIn(page)),
  };
}

function thesisRows(figures: readonly ReproduceRow[]): ThesisRow[] {
  const times = figures.filter(({ name }) => name === 'initialisation time');
  const timeOf = (delay: string, balancer: string): Compared => {
    const { measured, simulated } = times.find(({ cell }) => cell[DELAY] === delay && cell[BALANCER] === balancer)!;
    return { measured, simulated };
  };
  return [...new Set(times.map(({ cell }) => cell[DELAY]!))].map((delay) => ({
    delay,
    inTurn: timeOf(delay, 'round-robin'),
    leaderOnly: timeOf(delay, 'pick-leader'),
  }));
}

function summaryOf({ name, summary, figures }: Experiment): ExperimentSummary {
  const errors = figures
    .filter(({ measured }) => measured !== 0)
    .map(({ measured, simulated }) => Math.abs(simulated / measured - 1))
    .sort((a, b) => a - b);
  return {
    name,
    summary,
    figures: figures.length,
    within: figures.filter(({ status }) => status === 'ok').length,
    medianError: errors[Math.floor(errors.length / 2)] ?? 0,
  };
}

function inaccuraciesOf(experiments: readonly Experiment[], reasons: ReadonlyMap<string, string>): Inaccuracy[] {
  const all = experiments.flatMap(({ name, summary, figures }): Inaccuracy[] => {
    const errors = figures.filter(({ status }) => status !== 'ok').map(({ error }) => error);
    const [worstError] = errors.toSorted((a, b) => Math.abs(Math.log1p(b)) - Math.abs(Math.log1p(a)));
    if (worstError === undefined) return [];
    return [{ summary, figures: figures.length, misses: errors.length, worstError, reason: reasons.get(name) ?? '' }];
  });
  return all.sort((a, b) => b.misses - a.misses);
}

/** The list under "Known inaccuracies", whose items begin with the name of an experiment. */
function reasonsIn(page: string): ReadonlyMap<string, string> {
  const [section = ''] = page.split('\n## Known inaccuracies\n')[1]?.split('\n## ') ?? [];
  const items = [...section.matchAll(/^- `([\w-]+)`: (.*(?:\n {2}.*)*)/gm)];
  return new Map(items.filter(([, , text]) => !/^see /.test(text!)).map(([, name, text]) => [name!, plainText(text!)]));
}

function plainText(markdown: string): string {
  return markdown
    .replace(/\s+/g, ' ')
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/[`*]/g, '')
    .replace(/(\d) us\b/g, '$1 µs');
}
