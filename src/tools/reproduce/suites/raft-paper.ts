/*
 * Compares simulated elections with figure 16 of the Raft paper. A *range* such as `150-300` bounds the random election
 * timeout, in ms. A *curve* is the distribution of the time until all servers know the new leader (`heardMs`) with one range.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import {
  type Interval,
  kolmogorovSmirnov,
  kolmogorovSmirnovLimit,
  mean,
  median,
  quantile,
} from '../../../run/statistics/statistics.ts';
import { ElectionSeries } from '../election-trials.ts';
import type { Runs } from '../runs.ts';
import type { Measurement, RawDataSuite } from '../suite.ts';

const ELECTIONS = 10_000;
/** Further ranges of election timeouts (ms) in the paper's figure. There is no data for them, only what the text says of some. */
const UNMEASURED = ['12-24', '25-50', '100-200', '150-151', '150-175', '150-200'];
/** How many elections those ranges get, as a share of a measured range's: more if the paper's text quotes a value. */
const [UNMEASURED_SHARE, QUOTED_SHARE] = [1 / 5, 1 / 2];
/** The paper's elections per range. */
const ELECTIONS_PER_SERIES = 1_000;
const QUANTILES = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99];
/** The quantiles that are compared, each with the relative difference that chance may cause at the paper's sample size. */
const JUDGED_QUANTILES = [
  { share: 0.1, tolerance: 0.08 },
  { share: 0.5, tolerance: 0.05 },
  { share: 0.9, tolerance: 0.2 },
  { share: 0.99, tolerance: 0.25 },
];
function settingsOf(range: string) {
  const [shortest, longest] = range.split('-').map(Number);
  return {
    'cluster.raft.election-timeout': `${shortest}ms`,
    'cluster.raft.election-timeout-max': `${longest}ms`,
    'cluster.raft.heartbeat-interval': `${shortest! / 2}ms`,
  };
}

const elections = (range: string, count: number): Runs => ({
  scenario: 'reproduce/raft-paper',
  set: settingsOf(range),
  simulate: (scenario) => {
    const conditions = { down: 1, logs: 'different', start: 'heartbeat' } as const;
    return new ElectionSeries(scenario, conditions, `${scenario.seed}/${range}`).run(count);
  },
});

/**
 * Adds a 95 % interval to a Kolmogorov-Smirnov distance, for a simulated curve of `n` values.
 *
 * The half-width is the Dvoretzky-Kiefer-Wolfowitz bound (with Massart's constant) on the error of an empirical distribution
 * function: sqrt(ln(2 / 0.05) / 2) / sqrt(n).
 */
function withCurveError(distance: number, n: number): Interval {
  const error = 1.3581 / Math.sqrt(n);
  return { mean: distance, ciLow: Math.max(0, distance - error), ciHigh: distance + error, n };
}

/** Splits the times into series of the paper's size, and returns the median of their maxima. */
function longestOf(times: readonly number[]): number {
  const series = Array.from({ length: Math.floor(times.length / ELECTIONS_PER_SERIES) }, (_, i) => {
    return Math.max(...times.slice(i * ELECTIONS_PER_SERIES, (i + 1) * ELECTIONS_PER_SERIES));
  });
  return median(series);
}

/** What the paper says in its text. The longest of 1000 elections varies a lot. */
const QUOTED = [
  { range: '12-24', name: 'mean', measured: 35, of: mean, tolerance: 0.1 },
  { range: '12-24', name: 'longest of 1000', measured: 152, of: longestOf, tolerance: { factor: 1.5 } },
  { range: '150-200', name: 'longest of 1000', measured: 513, of: longestOf, tolerance: { factor: 1.5 } },
] as const;

function quantileLine(name: string, times: readonly number[]): string {
  return `  ${name.padEnd(18)}${QUANTILES.map((q) => quantile(times, q).toFixed(1).padStart(8)).join('')}`;
}

/** A distribution function up to its 99th percentile. A few very long elections would otherwise stretch the axis. */
function curve(times: readonly number[], steps: number) {
  const sorted = Float64Array.from(times).sort();
  return Array.from({ length: steps }, (_, i) => {
    const share = ((i + 0.5) / steps) * 0.99;
    return [quantile(sorted, share), share] as const;
  });
}

/**
 * Builds the suite's runs, rows and chart from the paper's data.
 *
 * @param measured times from the crash until all other servers know the new leader, ms, by range of election timeouts
 * @param count elections per measured range
 */
function declare(measured: Curves, count: number): ReturnType<RawDataSuite['declare']> {
  const judged = [...measured].map(([range, times]) => ({ range, times, runs: elections(range, count) }));
  const unmeasured = UNMEASURED.filter((range) => !measured.has(range)).map((range) => {
    const share = QUOTED.some((each) => each.range === range) ? QUOTED_SHARE : UNMEASURED_SHARE;
    return { range, times: undefined, runs: elections(range, count * share) };
  });
  return {
    runs: [...judged, ...unmeasured].map(({ runs }) => runs),
    figures: [
      ...judged.map(
        ({ range, times, runs }): Measurement => ({
          name: 'distance to the curve',
          cell: settingsOf(range),
          unit: 'ratio',
          measured: 0,
          simulated: (results) => withCurveError(kolmogorovSmirnov(times, results.values(runs, 'heardMs')), count),
          tolerance: kolmogorovSmirnovLimit(count, times.length),
          absolute: true,
        }),
      ),
      {
        name: 'mean distance',
        unit: 'ratio',
        measured: 0,
        simulated: (_results, _cell, above) => withCurveError(mean(above.map(({ simulated }) => simulated)), count),
        tolerance: 0.04,
        absolute: true,
      },
      ...judged.flatMap(({ range, times, runs }) =>
        JUDGED_QUANTILES.map(({ share, tolerance }): Measurement => {
          const at = (values: readonly number[]): number => quantile(values, share);
          return {
            name: `${share * 100} % of elections are over within`,
            cell: settingsOf(range),
            unit: 'ms',
            measured: at(times),
            simulated: (results) => at(results.values(runs, 'heardMs')),
            tolerance,
          };
        }),
      ),
      ...unmeasured.flatMap(({ range, runs }) =>
        QUOTED.filter((each) => each.range === range).map(
          ({ name, measured, of, tolerance }): Measurement => ({
            name: `time to a new leader, ${name}`,
            cell: settingsOf(range),
            unit: 'ms',
            measured,
            simulated: (results) => of(results.values(runs, 'heardMs')),
            tolerance,
          }),
        ),
      ),
    ],
    notes: (results) => [
      'Distances are Kolmogorov-Smirnov statistics, accepted up to the 5 % limit; their interval is that of the simulated',
      "curve. Means and longest elections are from the paper's text. Quantiles in ms:",
      `  ${'range'.padEnd(18)}${QUANTILES.map((q) => `p${q * 100}`.padStart(8)).join('')}`,
      ...[...judged, ...unmeasured].flatMap(({ range, times, runs }) => [
        quantileLine(`${range} ms`, results.values(runs, 'heardMs')),
        ...(times === undefined ? [] : [quantileLine('  measured', times)]),
      ]),
    ],
    plots: (results) => ({
      'raft-paper': {
        title: 'Time to a new leader by range of election timeouts (LogCabin)',
        xLabel: 'time without a leader',
        xUnit: 'ms',
        yLabel: 'share of elections',
        series: judged.flatMap(({ range, times, runs }) => [
          { name: `${range} ms`, points: curve(results.values(runs, 'heardMs'), 99) },
          { name: `${range} ms, measured`, points: curve(times, 20), measured: true },
        ]),
      },
    }),
  };
}

/**
 * Time without a leader on LogCabin, by range of the election timeout.
 *
 * The leader crashes anywhere in its heartbeat interval (half the shortest election timeout) after a heartbeat to all, and all logs
 * have different lengths, so two of the four remaining servers cannot win.
 *
 * @param count elections per measured range
 */
export const raftPaperWith = (count: number): RawDataSuite => ({
  name: 'raft-paper',
  summary: "figure 16 of Raft's paper: time to a new leader on LogCabin by range of election timeouts, trial by trial",
  reference:
    'D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", Stanford University, 2014: §9.3 and figure 16 (figure 14 of the paper at USENIX ATC 2014)',
  file: 'elections/raft-paper-figure-16.csv',
  declare: (text, path) => declare(readCurves(text, path), count),
});

export const raftPaper = raftPaperWith(ELECTIONS);

/** Times in ms by range of election timeouts (`150-300`), in the file's order. */
type Curves = ReadonlyMap<string, readonly number[]>;

const RANGE = /^(\d+)-(\d+)$/;

/**
 * Reads lines of `range,cumulative share,time in ms`; the first line is the heading.
 *
 * @throws Error with the file name and number of a malformed line
 */
export function readCurves(text: string, fileName: string): Curves {
  const curves = new Map<string, number[]>();
  const lines = text.split(/\r?\n/);
  for (let i = 1; i < lines.length; i++) {
    const line = lines[i]!.trim();
    if (line === '') continue;
    const [range = '', , time = ''] = line.split(',').map((field) => field.trim());
    const [, shortest, longest] = RANGE.exec(range) ?? [];
    const timeMs = time === '' ? Number.NaN : Number(time);
    if (!(Number(shortest) <= Number(longest)) || !(timeMs >= 0 && timeMs < Number.POSITIVE_INFINITY)) {
      throw new Error(`${fileName}:${i + 1}: expected range,share,time in ms (150-300,0.5,171.3), found ${line}`);
    }
    curves.getOrInsert(range, []).push(timeMs);
  }
  if (curves.size === 0) throw new Error(`${fileName}: no elections in it`);
  return curves;
}
