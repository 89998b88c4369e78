import { yamlData } from '../measurements.js';
import { average } from '../results.js';
import type { RunMetrics, Runs } from '../runs.js';
import type { Measurement, Suite } from '../suite.js';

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
  /** Converts the metric to `unit`. */
  readonly divisor?: number;
  /** The value is the difference from these runs. */
  readonly from?: Runs;
  /** The value is the ratio of these runs to `runs`. */
  readonly over?: Runs;
}

export const reports = yamlData<readonly Report[]>('published')();

const figures = reports.flatMap((report) => report.figures);

function toMeasurement(report: string, { runs, metric, divisor, from, over, ...figure }: Reported): Measurement {
  const value = divisor === undefined ? metric : (run: RunMetrics) => run[metric]! / divisor;
  const simulated: Measurement['simulated'] = (results) => {
    if (from !== undefined) return results.mean(runs, value) - results.mean(from, value);
    if (over !== undefined) return results.mean(over, value) / results.mean(runs, value);
    return average(runs, value)(results);
  };
  return { ...figure, cell: { report }, simulated };
}

/** Other people's reports. Their scenarios were completed with the results in view, so every row is calibration. */
export const published: Suite = {
  name: 'published',
  summary: "other people's clusters, as they were reported: throughput, RTTs, defragmentation, lost members and leases",
  reference: 'what others have reported about their clusters; scenarios/published/README.md lists them',
  runs: [...new Set(figures.flatMap(({ runs, from, over }) => [runs, from ?? [], over ?? []].flat()))],
  figures: reports.flatMap(({ name, figures }) => figures.map((figure) => toMeasurement(name, figure))),
  notes: [
    'The wider a tolerance, the less is known of the cluster:',
    ...reports.flatMap(({ name, source, machines }) => [`  ${name}: ${machines}.`, `    ${source}`]),
  ],
};
