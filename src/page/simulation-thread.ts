import { KnownRuns, keyOf, relabelled, type WantedRun } from './known-runs.js';
import { content } from './report/content.js';
import type { ExperimentsOrder, ReplayOrder, RunJob } from './simulate.js';
import type { WorkerAnswer, WorkerOrder } from './worker.js';
import SimulationWorker from './worker.js?worker&inline';

/** A superseded run may finish if it needs at most this long, which is the cost of restarting the worker. */
const GRACE_MS = 1000;
/** Even a long run gets this time, so that a number that is being dragged does not start a thread with every step. */
const MIN_MS = 300;

/** What all threads have computed. */
export const knownRuns = new KnownRuns();

type Order =
  | WantedRun
  | Pick<RunJob, 'text' | 'set' | 'replication' | 'record'>
  | Omit<ReplayOrder, 'version'>
  | Pick<ExperimentsOrder, 'text' | 'replication' | 'summary' | 'budget'>;

interface Task {
  readonly order: Order;
  readonly answer: (answer: WorkerAnswer | undefined) => void;
}

/**
 * Runs scenarios one after the other on a thread of its own, so that the page never waits for them.
 *
 * Only the newest order counts: it replaces one that waits, and ends one in progress unless that is nearly done. No run is
 * computed twice: one that is known is answered at once, and one that is in progress goes on for whoever asks again.
 */
export class SimulationThread {
  private worker: Worker | undefined;
  private present: (Task & { readonly sinceMs: number }) | undefined;
  private waiting: Task | undefined;
  private giveUp: ReturnType<typeof setTimeout> | undefined;
  /** How long the last run took, or at least took before it was ended. */
  private lastMs = 0;

  /** @returns the answer, or undefined if a newer order or `stop` came first */
  run(order: Order): Promise<WorkerAnswer | undefined> {
    this.waiting?.answer(undefined);
    this.waiting = undefined;
    return new Promise((answer) => {
      const { present } = this;
      const known = 'scenario' in order ? knownRuns.find(order) : undefined;
      if (present !== undefined && (known !== undefined || isSame(order, present.order))) {
        // Its answer would come after the newer one.
        present.answer(undefined);
      }
      if (known !== undefined) answer(known);
      else if (present !== undefined && isSame(order, present.order)) {
        this.present = { ...present, order, answer };
        this.stopWaiting();
        return;
      } else this.waiting = { order, answer };
      if (present === undefined) this.begin();
      else this.giveUp ??= setTimeout(() => this.abandon(), this.graceMs(present.sinceMs));
    });
  }

  /** Ends the run in progress at once, and forgets the one that waits. */
  stop(): void {
    this.waiting?.answer(undefined);
    this.waiting = undefined;
    if (this.present !== undefined) this.abandon();
  }

  private graceMs(sinceMs: number): number {
    const goneMs = performance.now() - sinceMs;
    const leftMs = this.lastMs - goneMs;
    return leftMs > GRACE_MS ? Math.max(0, MIN_MS - goneMs) : Math.max(0, leftMs) + GRACE_MS;
  }

  private abandon(): void {
    this.lastMs = Math.max(this.lastMs, performance.now() - (this.present?.sinceMs ?? 0));
    this.worker?.terminate();
    // The next run finds a thread that is ready.
    this.worker = this.start();
    this.end(undefined);
  }

  private stopWaiting(): void {
    clearTimeout(this.giveUp);
    this.giveUp = undefined;
  }

  private end(answer: WorkerAnswer | undefined): void {
    this.stopWaiting();
    const ended = this.present;
    this.present = undefined;
    this.begin();
    if (ended === undefined) return;
    if (answer?.kind === 'ran' && 'scenario' in ended.order) {
      knownRuns.keep(ended.order, answer);
      ended.answer(relabelled(answer, ended.order.scenario));
    } else ended.answer(answer);
  }

  private begin(): void {
    const task = this.waiting;
    if (task === undefined) return;
    this.waiting = undefined;
    this.present = { ...task, sinceMs: performance.now() };
    this.worker ??= this.start();
    const { files, plugIns = [] } = content ?? {};
    const { order } = task;
    const what =
      'scenario' in order ? { text: order.scenario.text, replication: order.replication, record: order.record } : order;
    this.worker.postMessage({ ...what, version: __VERSION__, files, plugIns } satisfies WorkerOrder);
  }

  private start(): Worker {
    const worker = new SimulationWorker();
    const answer = (data: WorkerAnswer): void => {
      // The last word of a thread that has been ended.
      if (worker !== this.worker) return;
      if (this.present !== undefined) this.lastMs = performance.now() - this.present.sinceMs;
      this.end(data);
    };
    worker.onmessage = ({ data }: MessageEvent<WorkerAnswer>) => answer(data);
    worker.onerror = ({ message }) => answer({ kind: 'failed', message });
    return worker;
  }
}

function isSame(one: Order, other: Order): boolean {
  return 'scenario' in one && 'scenario' in other && one.record === other.record && keyOf(one) === keyOf(other);
}
