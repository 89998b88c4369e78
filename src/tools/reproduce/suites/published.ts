/*
 * Compares the simulation with what other people have published about their clusters. measurements/published.yaml lists each
 * report with its values (`figures`), and for each value the simulations (`runs`) and the metric that should reproduce it.
 */

import { yamlData } from '../measurements.ts';
import { average } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** What somebody has reported about a cluster of their own. */
interface Report {
  readonly name: string;
  /** A URL, or a title if there is none. */
  readonly source: string;
  /** What is known of the machines, and what is assumed. */
  readonly machines: string;
  readonly figures: readonly Reported[];
}

interface Reported extends Pick<Measurement, 'name' | 'unit' | 'measured' | 'tolerance' | 'absolute' | 'noEffect'> {
  readonly runs: Runs;
  readonly metric: string;
  /** The simulated metric is divided by this number to convert it to `unit`. */
  readonly divisor?: number;
  /** If set, the simulated value is mean(`runs`) - mean(`from`). */
  readonly from?: Runs;
  /** If set, the simulated value is mean(`over`) / mean(`runs`). */
  readonly over?: Runs;
}

export const reports = yamlData<readonly Report[]>('published')();

const figures = reports.flatMap((report) => report.figures);

function toMeasurement(report: string, { runs, metric, divisor, from, over, ...measurement }: Reported): Measurement {
  const value = divisor === undefined ? metric : (run: RunMetrics) => run[metric]! / divisor;
  const simulated: Measurement['simulated'] = (results) => {
    if (from !== undefined) return results.mean(runs, value) - results.mean(from, value);
    if (over !== undefined) return results.mean(over, value) / results.mean(runs, value);
    return average(runs, value)(results);
  };
  return { ...measurement, cell: { report }, simulated };
}

/** The scenarios were written with the reported results known, so every value counts as calibration, not as validation. */
export const published: Suite = {
  name: 'published',
  summary: "other people's clusters, as they were reported: throughput, RTTs, defragmentation, lost members and leases",
  reference: 'what others have reported about their clusters; scenarios/published/README.md lists them',
  runs: [...new Set(figures.flatMap(({ runs, from, over }) => [runs, from ?? [], over ?? []].flat()))],
  figures: reports.flatMap(({ name, figures }) => figures.map((measurement) => toMeasurement(name, measurement))),
  notes: [
    'The wider a tolerance, the less is known of the cluster:',
    ...reports.flatMap(({ name, source, machines }) => [`  ${name}: ${machines}.`, `    ${source}`]),
  ],
};
