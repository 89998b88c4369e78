import type { CellResult } from '../../analysis/judging/cell.ts';
import { LATENCIES } from '../../analysis/judging/harm.ts';
import { estimateOf } from '../../analysis/statistics/estimate.ts';
import { amountText, metricPhrase } from '../../explain/report/metric-words.ts';
import { axisLabel } from '../../report/cells.ts';
import { boundText } from '../../report/numbers.ts';
import { isOfDrill, isOfFamily, parseMetric } from '../../run/measuring/metric-key.ts';
import type { RunResult } from '../../run/result.ts';
import type { SweepAxis } from '../../scenario/index.ts';
import { counted } from '../../words/number.ts';

type Run = Pick<RunResult, 'metrics'>;

/**
 * The interim results that `etcdsim compare` shows in its progress line: the very first run, and then the mean of each *row* once all its
 * replications have finished. A row is one compared configuration, such as `15ms, pick-leader`.
 */
export class InterimRows {
  private readonly runs = new Map<string, Run[]>();
  private readonly replications: number;
  private readonly wanted: readonly string[];

  /** @param wanted the metrics that the user has asked for */
  constructor(replications: number, wanted: readonly string[] = []) {
    this.replications = replications;
    this.wanted = wanted;
  }

  /** @returns a line to show, if this run is the first or completes its row */
  add(row: string, run: Run): string | undefined {
    const isFirst = this.runs.size === 0;
    const runs = this.runs.get(row) ?? [];
    runs.push(run);
    this.runs.set(row, runs);
    if (!isFirst && runs.length !== this.replications) return undefined;
    const names = Object.keys(run.metrics);
    const metric =
      [...this.wanted, ...LATENCIES].find((name) => names.includes(name)) ??
      names.find((name) => isOfFamily(name, 'no_writes'));
    if (metric === undefined) return undefined;
    const { unit } = run.metrics[metric]!;
    const estimate = estimateOf(runs, { metric, unit });
    const value = boundText(estimate) + amountText(estimate.mean, unit);
    return `${row}: ${metricPhrase(isOfDrill(metric) ? parseMetric(metric).quantity : metric)} ${value}, from ${counted(estimate.n, 'run')}${estimate.notInjected ? '; did not run as planned' : ''}`;
  }
}

/** `15ms, pick-leader`: the short labels of a cell's values, or the full value where a label is ambiguous. */
export function cellName({ cell }: CellResult, axes: readonly SweepAxis[]): string {
  const labels = Object.entries(cell).map(([path, value]) => {
    const label = axisLabel(value);
    if (label === value) return value;
    const others = axes.find((axis) => axis.path === path)?.values.filter((other) => other !== value) ?? [];
    return others.some((other) => axisLabel(other) === label) ? value : label;
  });
  return labels.join(', ');
}
