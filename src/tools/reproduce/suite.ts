/*
 * The declaration of a *suite*: values measured on real clusters, and the simulations that should reproduce them. `etcdsim
 * reproduce` prints a table with one *row* per measured value.
 *
 * `Runs` declares the simulations of one scenario. A `Cell` gives values to its axes, such as
 * `{ 'workload.clients': '8' }`. *Pick leader* is a balancer that sends all requests to the leader.
 */

import type { BarFigureSpec, FigureSpec, ReproduceRow, Role } from '../../run/result.ts';
import type { Interval } from '../../run/statistics/statistics.ts';
import type { Results } from './results.ts';
import type { Cell, Runs } from './runs.ts';

interface Named {
  /** The name for `etcdsim reproduce`, and for the suite's files. */
  readonly name: string;
  readonly summary: string;
  /**
   * Where the measured values are published, as a paper would cite it: authors, "title", where, year: figure or table. Without one,
   * they were measured for this project.
   */
  readonly reference?: string;
}

/** Measurements of one phenomenon, and the runs that should reproduce them. */
export interface Suite extends Named {
  /** All runs, in the order in which they are simulated. */
  readonly runs: readonly Runs[];
  /** The measured values, one per row of the table. Despite the name, these are numbers; the charts are in `plots`. */
  readonly figures: readonly Measurement[];
  /** Printed below the table of all rows. */
  readonly notes: readonly string[] | ((results: Results) => readonly string[]);
  /** If all selected suites have a question, the HTML report shows these comparisons instead of the table of rows. */
  readonly question?: SweepQuestion;
  readonly startUp?: StartUp;
  /** Charts by the names of their files. */
  readonly plots?: (results: Results) => Readonly<Record<string, FigureSpec | BarFigureSpec>>;
}

/** Describes the rows of a suite that hold a control plane's start-up times, by delay, with round robin and with pick leader. */
export interface StartUp {
  /** The measured release, such as `Kubernetes 1.34`. */
  readonly release: string;
  /** Who measured the times: `the thesis`. Default: `we`. */
  readonly measuredBy?: string;
  /** The origin of the times, for a heading: `table 6.1 of the thesis`. */
  readonly source: string;
  /** How the times were measured, and which of them the model was fitted to. */
  readonly method?: string;
  /** The `name` of the measurements that hold the start-up times. */
  readonly rows: string;
  /** The value of `client.balancer` that stands for pick leader in these measurements. */
  readonly pickLeader: string;
}

/** A comparison over a whole sweep, with measured values beside the simulated ones. */
export interface SweepQuestion {
  /** One of the suite's runs. */
  readonly runs: Runs;
  readonly metric: string;
  /** The measured value of a cell. */
  readonly measured: (cell: Cell) => number | undefined;
  /** Where the measurements are from: `thesis, table 6.1`. */
  readonly source: string;
  /** Sentences that explain the result. */
  readonly notes: readonly string[];
}

/** A suite that is built from *reference data*: raw measurements in a folder that the user names with `--reference`. */
export interface RawDataSuite extends Named {
  /** Path below the folder of the reference data. */
  readonly file: string;
  /** Builds the suite from the text of `file`. @throws Error if the text is malformed; `path` is for the message */
  readonly declare: (text: string, path: string) => Omit<Suite, keyof Named>;
  /**
   * Builds the suite from measurements in the package if the reference data is missing. Without this fallback, the suite is
   * skipped.
   */
  readonly cited?: () => Omit<Suite, keyof Named>;
}

export type AnySuite = Suite | RawDataSuite;

/** One measured value and its simulated counterpart. */
export interface Measurement {
  readonly name: string;
  /** Distinguishes rows of the same name in the table, and selects the runs with these values on their axes. */
  readonly cell?: Cell;
  readonly unit: string;
  readonly measured: number;
  /** Computes the simulated value from the results of the runs. `above` has the rows that precede this one. */
  readonly simulated: (results: Results, cell: Cell, above: readonly ReproduceRow[]) => Interval | number;
  readonly tolerance: Tolerance;
  /** The error is the difference itself instead of a share of the measured value: for shares, counts and distances. */
  readonly absolute?: boolean;
  /**
   * The value that would mean "no effect", such as 1 for a speedup. The tolerance is capped at half the distance between this
   * value and `measured`, so that a simulation without the effect fails. Default: 0.
   */
  readonly noEffect?: number;
  /** Whether `measured` comes from a single real run. Such a value is noisy, so `noEffect` does not cap its tolerance. */
  readonly isOneTrial?: boolean;
  /**
   * `validation` if held out while the model was built, `analytic` if theoretical. Default, and in case of doubt:
   * `calibration`.
   */
  readonly role?: Role;
  /**
   * Accepts any error as a known miss. This is for users' suites; built-in suites list theirs in
   * measurements/known-misses.yaml.
   */
  readonly known?: boolean;
}

/**
 * The accepted error, in one of four forms: the maximum |error| (0.05 is 5 %, unless `absolute`), the maximum factor in either
 * direction, the range of accepted simulated values, or a function that returns the maximum |error|.
 */
export type Tolerance =
  | number
  | { readonly factor: number }
  | { readonly from: number; readonly to: number }
  | ((simulated: Interval) => number);
