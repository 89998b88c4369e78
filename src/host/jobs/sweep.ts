/*
 * Runs a sweep, for the commands `sweep` and `compare` and for the library.
 *
 * In analysis/sweep/, plan.ts and planned-runs.ts list the runs, and replicate-until.ts adds more until a mean is precise enough.
 * summaries.ts gives each cell's mean with its confidence interval. Runs with the same replication number form a pair, which
 * paired-runs.ts and ratio.ts use to compare cells.
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { readableAssertions } from '../../analysis/judging/cell-assertions.ts';
import { withoutAssertedRefusals } from '../../analysis/judging/judgement.ts';
import { findBaseline } from '../../analysis/sweep/baseline.ts';
import { type PlannedRun, plannedRuns } from '../../analysis/sweep/planned-runs.ts';
import type { Precision } from '../../analysis/sweep/precision.ts';
import { MAX_REPLICATIONS } from '../../analysis/sweep/replicate-until.ts';
import { summaries } from '../../analysis/sweep/summaries.ts';
import type { ProbedRun } from '../../run/measuring/probes/index.ts';
import type { SweepRow } from '../../run/result.ts';
import {
  InvalidScenario,
  type Parsed,
  parseScenario,
  type Setting,
  type SweepAxis,
  type SweepConfig,
  settingsOfCell,
  withFullPaths,
} from '../../scenario/index.ts';
import type { Cache } from '../cache/cache.ts';
import type { Input } from '../files/identity.ts';
import { choicesWith } from '../plug-ins/index.ts';
import { describePlugIns } from './describe.ts';
import { Executor } from './executor.ts';
import { SIMULATIONS } from './simulations.ts';

export interface SweepOptions {
  /** The scenario's YAML. */
  readonly text: string;
  readonly fileName: string;
  readonly set?: readonly Setting[];
  /** The settings to vary, in addition to the file's axes. */
  readonly axes?: readonly SweepAxis[];
  /** Conditions that cells have to meet, in addition to the file's. */
  readonly where?: readonly string[] | undefined;
  /** The scenario with these settings, axes and conditions, if the caller has parsed it. That has checked every cell, which is slow. */
  readonly parsed?: Extract<Parsed, { ok: true }>;
  readonly replications?: number | undefined;
  /** Replicates each cell until its metrics have this precision, `replications` times at most. */
  readonly until?: readonly Precision[] | undefined;
  /** What the rows' ratios refer to: see `findBaseline`. */
  readonly baseline?: string | undefined;
  /** Whether the first replication of each cell keeps its `requestRates`. */
  readonly keepsRates?: boolean;
  /** Whether the first replication of each cell keeps its `outcomes`. */
  readonly keepsOutcomes?: boolean;
  /** Whether every run keeps its `latencies`. */
  readonly keepsLatencies?: boolean;
  /** The number of worker threads; default: 1. With 1 and no `signal`, everything runs on the calling thread. */
  readonly jobs?: number;
  /** Runs only every `of`-th run, starting with the `index`-th (1-based). With `until`, every `of`-th cell. */
  readonly shard?: { readonly index: number; readonly of: number } | undefined;
  /** Results of an earlier, interrupted sweep of the same scenario. They are not computed again. */
  readonly completed?: readonly CellResult[];
  /** Called before the first run, with the scenario and its warnings. */
  readonly onParsed?: (parsed: Extract<Parsed, { ok: true }>) => void;
  /** Called as results come in, in any order. */
  readonly onCell?: (result: CellResult, done: number, total: number) => void;
  readonly onProgress?: (done: number, total: number) => void;
  /** Aborts the sweep at once. Results that were finished by then have been passed to `onCell`. */
  readonly signal?: AbortSignal | undefined;
  /** Absolute paths of the files with the plug-ins that the scenario may name. */
  readonly plugIns?: readonly string[] | undefined;
  /** The folder to which a trace's relative path refers. */
  readonly folder?: string | undefined;
  /** The fingerprints that the scenario's files and plug-ins must still have; default: they are not checked. */
  readonly inputs?: readonly Input[] | undefined;
  /** The cache; default: that of the running command. */
  readonly cache?: Cache | undefined;
  /** An executor that several sweeps share. It stays open, and brings its own threads, signal and cache. */
  readonly sharedExecutor?: Executor | undefined;
}

export interface SweepOutput {
  /** The statistics of each cell and metric, computed on first access. */
  readonly rows: readonly SweepRow[];
  /** The result of every run. */
  readonly cells: readonly CellResult[];
}

/**
 * Runs every replication of every cell of a sweep. The order of the rows does not depend on the number of workers.
 *
 * Replication r has the same seed in every cell, so cells can be compared with common random numbers.
 *
 * @throws InvalidScenario; an `AbortError` if the signal ended it
 */
export async function runSweep(options: SweepOptions): Promise<SweepOutput> {
  const { text, fileName, set = [], axes: vary, where, plugIns = [] } = options;
  const choices = choicesWith(await describePlugIns(plugIns));
  const parsed =
    options.parsed ??
    parseScenario(text, fileName, { set, vary, where, choices, runsOnlyCells: true, plansNewRuns: true });
  if (!parsed.ok) throw new InvalidScenario(parsed.errors);
  const { sweep } = parsed.scenario;
  options.onParsed?.(parsed);
  const baseline = findBaseline(sweep.axes, options.baseline, 'baseline');

  const cells = await runCells(sweep, options);

  // A cell's keys are full paths. If the caller typed a short name, such as `delay`, add it as an alias. The alias is not
  // enumerable, so a cell still has one key for each axis.
  const paths = (vary ?? []).map((axis) => [axis.path, withFullPaths([axis], text, choices, set)[0]!.path] as const);
  const withTypedNames = <Row extends Pick<CellResult, 'cell'>>(row: Row): Row => {
    for (const [typed, full] of paths) {
      if (!(typed in row.cell)) Object.defineProperty(row.cell, typed, { value: row.cell[full] });
    }
    return row;
  };

  let rows: readonly SweepRow[] | undefined;
  return {
    get rows() {
      rows ??= [...summaries(withoutAssertedRefusals(cells, readableAssertions(parsed)), { baseline })].map(
        withTypedNames,
      );
      return rows;
    },
    cells: cells.map(withTypedNames),
  };
}

/** Makes every run of the sweep that has no result yet. @returns the results of all its runs, in the order of the sweep */
async function runCells(sweep: SweepConfig, options: SweepOptions): Promise<readonly CellResult[]> {
  const { until, shard, signal, cache, plugIns = [], completed = [], sharedExecutor } = options;
  const replications = options.replications ?? (until ? MAX_REPLICATIONS : sweep.replications);
  const resultByIndex = new Map(completed.map((result) => [result.index, result]));
  const plan = (): readonly PlannedRun[] => plannedRuns(sweep, { replications, until, shard }, resultByIndex);
  const isPending = ({ index }: PlannedRun): boolean => !resultByIndex.has(index);

  let runs = plan();
  let pending = runs.filter(isPending);
  const threads = Math.min(options.jobs ?? 1, pending.length);
  const executor = sharedExecutor ?? new Executor({ threads, plugIns, signal, cache });
  try {
    while (pending.length > 0) {
      const jobs = pending.map((run) => jobOf(run, sweep.axes, options));
      await executor.runAll(SIMULATIONS, jobs, (collected, i) => {
        const result = { ...pending[i]!, ...(collected as ProbedRun) };
        resultByIndex.set(result.index, result);
        options.onCell?.(result, resultByIndex.size, runs.length);
        options.onProgress?.(resultByIndex.size, runs.length);
      });

      // With `until`, a cell whose mean is not yet precise enough gets further runs. Otherwise one round is all.
      if (until !== undefined) runs = plan();
      pending = runs.filter(isPending);
    }
  } finally {
    if (executor !== sharedExecutor) await executor.close();
  }
  return runs.map(({ index }) => resultByIndex.get(index)!);
}

/** One run as plain data for the executor. */
function jobOf({ cell, replication }: PlannedRun, axes: readonly SweepAxis[], options: SweepOptions) {
  const { text, fileName, folder, plugIns = [], inputs, set = [], keepsRates, keepsLatencies } = options;
  return {
    text,
    fileName,
    folder,
    plugIns,
    inputs,
    collector: 'metrics' as const,
    replication,
    set: [...set, ...settingsOfCell(cell, axes).map((each) => ({ ...each, flag: `--vary ${each.path}` }))],
    keepsRates: keepsRates && replication === 0,
    keepsOutcomes: options.keepsOutcomes && replication === 0,
    keepsLatencies,
    title: titleOf(cell),
  };
}

function titleOf(cell: CellResult['cell']): string {
  return Object.entries(cell)
    .map(([path, value]) => `${path}=${value}`)
    .join(', ');
}
