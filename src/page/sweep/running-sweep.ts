/*
 * Runs the playground's sweeps on threads, and keeps the results of the last few. The sweep's card starts and stops them.
 * The results of the sweep that ran last are also stored in the browser tab, so that they survive a reload.
 */

import { LRUCache } from 'lru-cache';
import { ref, shallowRef } from 'vue';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { readableAssertions } from '../../analysis/judging/cell-assertions.ts';
import { withoutAssertedRefusals } from '../../analysis/judging/judgement.ts';
import type { PlannedRun } from '../../analysis/sweep/planned-runs.ts';
import { packData, unpackData } from '../../explain/recording/packed.ts';
import { settingsOfCell } from '../../scenario/sweep/cell-settings.ts';
import { readFromTab, storeInTab } from '../navigation/tab-storage.ts';
import { content } from '../report/content.ts';
import { SimulationThread } from '../simulation-thread.ts';
import { errorText, type SweepPlan } from './plan.ts';

/** One core is left to the page, and each thread has a heap of its own. */
const threads = Array.from(
  { length: Math.max(1, Math.min(4, (navigator.hardwareConcurrency || 2) - 1)) },
  () => new SimulationThread(),
);

/** Results are shown at most this often, since each time all statistics are computed again. */
const SHOW_MS = 250;
/** A running sweep stores its results this often. */
const STORE_MS = 5000;

/** Finished runs by `runKey`. Plans that differ only in their number of replications share them. */
type Results = Map<string, Pick<CellResult, 'metrics' | 'conditions'>>;

const runKey = ({ cell, replication }: PlannedRun): string => JSON.stringify([cell, replication]);

/** The runs of one plan. After a stop, it resumes with those that are missing. */
export class RunningSweep {
  private readonly plan: SweepPlan;
  /** The results of the finished runs, in the same order as `etcdsim sweep` has them. */
  readonly cells = shallowRef<readonly CellResult[]>([]);
  readonly isRunning = ref(false);
  readonly failure = ref('');
  private readonly results: Results;
  private timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(plan: SweepPlan, results: Results) {
    this.plan = plan;
    this.results = results;
  }

  async start(): Promise<void> {
    const { text, set, runs, scenario } = this.plan;
    this.isRunning.value = true;
    this.failure.value = '';
    await restored;
    const pending = runs.filter((run) => !this.results.has(runKey(run)));
    const storing = setInterval(() => void storeResults(this.plan), STORE_MS);
    const work = async (thread: SimulationThread): Promise<void> => {
      for (let run = pending.shift(); run !== undefined; run = pending.shift()) {
        const reply = await thread.run({
          text,
          set: [...set, ...settingsOfCell(run.cell, scenario.sweep.axes)],
          replication: run.replication,
          record: false,
        });
        if (reply?.kind === 'failed' || reply?.kind === 'invalid') {
          const why = reply.kind === 'failed' ? reply.message : errorText(reply.errors[0]!);
          this.failure.value = `The run with ${Object.values(run.cell).join(' and ')} failed: ${why}`;
          this.stop();
        }
        if (reply?.kind !== 'ran') return;
        const { result, conditions } = reply;
        this.results.set(runKey(run), { metrics: result.metrics, ...(conditions && { conditions }) });
        this.timer ??= setTimeout(() => this.show(), SHOW_MS);
      }
    };
    await Promise.all(threads.map(work));
    clearInterval(storing);
    void storeResults(this.plan);
    this.show();
    this.isRunning.value = false;
  }

  stop(): void {
    if (this.isRunning.value) for (const thread of threads) thread.stop();
  }

  /** Brings `cells` up to date. */
  show(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const runs = this.plan.runs
      .filter((run) => this.results.has(runKey(run)))
      .map((run) => ({ ...run, ...this.results.get(runKey(run))! }))
      .sort((a, b) => a.index - b.index);
    this.cells.value = withoutAssertedRefusals(runs, readableAssertions(this.plan));
  }
}

const recent = new LRUCache<string, RunningSweep>({ max: 8 });
const recentResults = new LRUCache<string, Results>({ max: 8 });

/** The finished runs of a plan, as plain data for a saved file. */
export type SavedResults = readonly (readonly [string, Pick<CellResult, 'metrics' | 'conditions'>])[];

export function savedResultsOf({ cellsKey }: SweepPlan): SavedResults {
  return [...(recentResults.get(cellsKey) ?? [])];
}

/** Takes over the runs of a saved file, or those from before a reload. */
export function restoreResults({ cellsKey }: Pick<SweepPlan, 'cellsKey'>, saved: SavedResults): void {
  const results = resultsOf(cellsKey);
  for (const [key, result] of saved) results.set(key, result);
  for (const sweep of recent.values()) sweep.show();
}

function resultsOf(cellsKey: string): Results {
  const results = recentResults.get(cellsKey) ?? new Map();
  recentResults.set(cellsKey, results);
  return results;
}

const STORAGE_KEY = 'etcdsim sweep';
/** Larger results are not stored, so that the tab's storage keeps room for typed text. */
const MAX_STORED_CHARACTERS = 2e6;
/** What results depend on besides their plan. The file may have been replaced before the reload. */
const ORIGIN = JSON.stringify([__BUILD__, content?.files, content?.plugIns]);
/** Whether a reload would lose finished runs, because they could not be stored. */
let areResultsAtRisk = false;

interface StoredResults extends Pick<SweepPlan, 'cellsKey'> {
  readonly origin: string;
  readonly saved: SavedResults;
}

async function storeResults(plan: SweepPlan): Promise<void> {
  const stored: StoredResults = { origin: ORIGIN, cellsKey: plan.cellsKey, saved: savedResultsOf(plan) };
  if (stored.saved.length === 0) return;
  const packed = await packData(stored);
  areResultsAtRisk = packed.length > MAX_STORED_CHARACTERS || !storeInTab(STORAGE_KEY, packed);
}

async function restoreStored(): Promise<void> {
  const packed = readFromTab(STORAGE_KEY);
  if (!packed) return;
  const stored = (await unpackData(packed)) as StoredResults;
  if (stored.origin === ORIGIN) restoreResults(stored, stored.saved);
}

// Runs that cannot be restored are simulated again.
const restored = restoreStored().catch(() => undefined);

// The browser asks the user before it discards the page.
addEventListener('beforeunload', (event) => {
  if (areResultsAtRisk) event.preventDefault();
});

/** The runs of a plan. Another metric or baseline needs no new runs, and more replications need only the additional runs. */
export function runningSweepOf(plan: SweepPlan): RunningSweep {
  const results = resultsOf(plan.cellsKey);
  const key = `${plan.runs.length} ${plan.cellsKey}`;
  const sweep = recent.get(key) ?? new RunningSweep(plan, results);
  recent.set(key, sweep);
  sweep.show();
  return sweep;
}
