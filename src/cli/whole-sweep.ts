import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import type { SweptScenario } from '../explain/report/sweep-report.js';
import type { CellResult, SweepOptions, SweepOutput } from '../run/index.js';
import { checkSweepSize, type Plan, sweepSizeWarning } from '../run/sweep/plan.js';
import { heapLimitBytes } from '../run/tasks/memory.js';
import type { RepeatableRun } from './assertions.js';
import { say } from './output.js';
import { version } from './package-info.js';
import { startProgress } from './progress.js';
import type { ScenarioSource, SoundScenario } from './scenario-file.js';

interface WholeSweepOptions
  extends Pick<SweepOptions, 'completed' | 'shard' | 'until' | 'onCell' | 'inputs'>,
    Required<Pick<SweepOptions, 'signal'>> {
  readonly replications: number;
  /** Worker threads; default: one per core. */
  readonly jobs: number | undefined;
}

/**
 * Warns of a sweep whose results will not fit into memory. To be called before anything is written or run.
 *
 * @throws InvalidScenario if it has too many runs
 */
export function checkSize({ scenario }: SoundScenario, plan: Plan): void {
  checkSweepSize(scenario.sweep, plan);
  const warning = sweepSizeWarning(scenario.sweep, plan, heapLimitBytes());
  if (warning !== undefined) say(`warning: ${warning}`);
}

/** Runs every cell of a scenario's axes, with progress. @throws an `AbortError` when its signal ends it */
export async function wholeSweep(
  source: ScenarioSource,
  { scenario, set, vary, where, plugIns }: SoundScenario,
  { jobs, onCell, ...options }: WholeSweepOptions,
): Promise<SweepOutput> {
  const { runSweep } = await import('../run/index.js');
  const progress = await startProgress(`runs of ${scenario.name}`);
  const sweep = runSweep({
    text: new TextDecoder().decode(source.bytes),
    fileName: source.shownAs,
    folder: dirname(source.path),
    set,
    axes: vary,
    where,
    plugIns,
    jobs: jobs ?? availableParallelism(),
    onCell(result, done, total) {
      onCell?.(result, done, total);
      progress.update(done, total);
    },
    ...options,
  });
  return sweep.finally(() => progress.stop());
}

/** The runs of a sweep as assertions see them. */
export function repeatableRuns(
  source: ScenarioSource,
  { set, plugIns }: SoundScenario,
  cells: readonly CellResult[],
): readonly RepeatableRun[] {
  const text = new TextDecoder().decode(source.bytes);
  return cells.map(({ cell, replication, metrics }) => {
    const values = Object.entries(cell);
    return {
      name: [...values.map(([path, value]) => `${path}=${value}`), `replication ${replication}`].join(', '),
      metrics,
      task: {
        text,
        fileName: source.shownAs,
        folder: dirname(source.path),
        set: [...set, ...values.map(([path, value]) => ({ path, value }))],
        plugIns,
        replication,
      },
    };
  });
}

export function sweepManifest({ scenario, document, where }: SoundScenario, replications: number) {
  return {
    version: version(),
    seed: scenario.seed,
    replications,
    axes: scenario.sweep.axes,
    where,
    scenario: document,
  };
}

/** What a report says about a sweep. @param metric the figure that it is about; default: the most important one */
export function sweptScenario(
  source: ScenarioSource,
  { scenario, set, choices }: SoundScenario,
  cells: readonly CellResult[],
  metric?: string,
): SweptScenario {
  const text = new TextDecoder().decode(source.bytes);
  return { name: scenario.name, text, set, axes: scenario.sweep.axes, choices, cells, metric };
}
