import { KnownRuns, keyOf, relabelled, type WantedRun } from './known-runs.js';
import { content } from './report/content.js';
import type { ExperimentsJob, ReplayJob, ScenarioJob } from './simulate.js';
import type { WorkerJob, WorkerReply } from './worker.js';
import SimulationWorker from './worker.js?worker&inline';

/** A superseded run may finish if it needs at most this long, which is the cost of restarting the worker. */
const GRACE_MS = 1000;
/** Even a long run gets this time, so that a number that is being dragged does not start a thread with every step. */
const MIN_MS = 300;

/** What all threads have computed. */
export const knownRuns = new KnownRuns();

type Job =
  | WantedRun
  | Pick<ScenarioJob, 'text' | 'set' | 'replication' | 'record'>
  | Omit<ReplayJob, 'version'>
  | Pick<ExperimentsJob, 'text' | 'replication' | 'summary' | 'budget'>;

interface PendingJob {
  readonly job: Job;
  readonly reply: (reply: WorkerReply | undefined) => void;
}

/**
 * Runs scenarios one after the other on a thread of its own, so that the page never waits for them.
 *
 * Only the newest job counts: it replaces one that waits, and ends one in progress unless that is nearly done. No run is
 * computed twice: one that is known is answered at once, and one that is in progress goes on for whoever asks again.
 */
export class SimulationThread {
  private worker: Worker | undefined;
  private present: (PendingJob & { readonly sinceMs: number }) | undefined;
  private waiting: PendingJob | undefined;
  private giveUp: ReturnType<typeof setTimeout> | undefined;
  /** How long the last run took, or at least took before it was ended. */
  private lastMs = 0;

  /** @returns the reply, or undefined if a newer job or `stop` came first */
  run(job: Job): Promise<WorkerReply | undefined> {
    this.waiting?.reply(undefined);
    this.waiting = undefined;
    return new Promise((reply) => {
      const { present } = this;
      const known = 'scenario' in job ? knownRuns.find(job) : undefined;
      if (present !== undefined && (known !== undefined || isSame(job, present.job))) {
        // Its reply would come after the newer one.
        present.reply(undefined);
      }
      if (known !== undefined) reply(known);
      else if (present !== undefined && isSame(job, present.job)) {
        this.present = { ...present, job, reply };
        this.stopWaiting();
        return;
      } else this.waiting = { job, reply };
      if (present === undefined) this.begin();
      else this.giveUp ??= setTimeout(() => this.abandon(), this.graceMs(present.sinceMs));
    });
  }

  /** Ends the run in progress at once, and forgets the one that waits. */
  stop(): void {
    this.waiting?.reply(undefined);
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

  private end(reply: WorkerReply | undefined): void {
    this.stopWaiting();
    const ended = this.present;
    this.present = undefined;
    this.begin();
    if (ended === undefined) return;
    if (reply?.kind === 'ran' && 'scenario' in ended.job) {
      knownRuns.keep(ended.job, reply);
      ended.reply(relabelled(reply, ended.job.scenario));
    } else ended.reply(reply);
  }

  private begin(): void {
    const pending = this.waiting;
    if (pending === undefined) return;
    this.waiting = undefined;
    this.present = { ...pending, sinceMs: performance.now() };
    this.worker ??= this.start();
    const { files, plugIns = [] } = content ?? {};
    const { job } = pending;
    const what =
      'scenario' in job ? { text: job.scenario.text, replication: job.replication, record: job.record } : job;
    this.worker.postMessage({ ...what, version: __VERSION__, files, plugIns } satisfies WorkerJob);
  }

  private start(): Worker {
    const worker = new SimulationWorker();
    const reply = (data: WorkerReply): void => {
      // The last word of a thread that has been ended.
      if (worker !== this.worker) return;
      if (this.present !== undefined) this.lastMs = performance.now() - this.present.sinceMs;
      this.end(data);
    };
    worker.onmessage = ({ data }: MessageEvent<WorkerReply>) => reply(data);
    worker.onerror = ({ message }) => reply({ kind: 'failed', message });
    return worker;
  }
}

function isSame(one: Job, other: Job): boolean {
  return 'scenario' in one && 'scenario' in other && one.record === other.record && keyOf(one) === keyOf(other);
}
