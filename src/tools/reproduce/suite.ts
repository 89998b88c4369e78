import type { BarFigureSpec, FigureSpec, ReproduceRow, Role } from '../../run/result.js';
import type { Interval } from '../../run/sweep/statistics.js';
import type { Results } from './results.js';
import type { Cell, Runs } from './runs.js';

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

/** Measurements of one phenomenon, and the runs that should show the same. */
export interface Suite extends Named {
  /** All runs, in the order in which they are simulated. */
  readonly runs: readonly Runs[];
  /** The values to compare, one per row of the table. Charts are in `plots`. */
  readonly figures: readonly Measurement[];
  /** Printed below the table of all rows. */
  readonly notes: readonly string[] | ((results: Results) => readonly string[]);
  /** What a report asks and answers if each of its suites has a question. */
  readonly question?: SweepQuestion;
  readonly startUp?: StartUp;
  /** Charts by the names of their files. */
  readonly plots?: (results: Results) => Readonly<Record<string, FigureSpec | BarFigureSpec>>;
}

/** Where a suite has the start-up times of a control plane, by delay, with round robin and with pick leader. */
export interface StartUp {
  /** `Kubernetes 1.34` */
  readonly release: string;
  /** Who measured the times: `the thesis`. */
  readonly measuredBy: string;
  /** For a heading, beside the release. */
  readonly source: string;
  /** How the times were measured, and which of them the model was fitted to. */
  readonly method: string;
  /** The name of these rows. */
  readonly rows: string;
  /** The balancer that stands for pick leader in their cells. */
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
  /** Why the answer is as it is. */
  readonly notes: readonly string[];
}

/** A suite that reads its measurements from the reference data. Without them, it uses those that ship, or is skipped. */
export interface RawDataSuite extends Named {
  /** Path below the folder of the reference data. */
  readonly file: string;
  /** @throws Error if the file's text is not as expected; `path` is for the message */
  readonly declare: (text: string, path: string) => Omit<Suite, keyof Named>;
  /** The same from measurements that ship. */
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
  /** Receives `cell`, and the rows before this one. */
  readonly simulated: (results: Results, cell: Cell, above: readonly ReproduceRow[]) => Interval | number;
  readonly tolerance: Tolerance;
  /** The error is the difference itself instead of a share of the measured value: for shares, counts and distances. */
  readonly absolute?: boolean;
  /**
   * The value if what was varied made no difference: 1 for a ratio of two results. The tolerance is capped at half its
   * distance from `measured`. Default: 0.
   */
  readonly noEffect?: number;
  /** One trial is a single draw, which may lie anywhere in the simulated range. So `noEffect` does not cap its tolerance. */
  readonly isOneTrial?: boolean;
  /** Default: `calibration`, as whenever there is any doubt. */
  readonly role?: Role;
  /** For suites of your own: a miss is expected, however large. Those that ship have theirs in `measurements/known-misses.yaml`, with a bound. */
  readonly known?: boolean;
}

/** The largest |error|, the largest factor in either direction, the range of simulated values, or a function of the simulated value. */
export type Tolerance =
  | number
  | { readonly factor: number }
  | { readonly from: number; readonly to: number }
  | ((simulated: Interval) => number);
