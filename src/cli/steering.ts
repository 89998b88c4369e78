import { EXIT, endAtOnce } from './failure.js';
import { startProgress } from './progress.js';
import type { Session } from './session.js';

/** Memory that a command shares with its worker thread: the progress, and whether to stop. */
export class Steering {
  readonly memory: SharedArrayBuffer;
  private readonly cells: Int32Array;

  constructor(memory = new SharedArrayBuffer(12)) {
    this.memory = memory;
    this.cells = new Int32Array(memory);
  }

  /** Work that is stopped returns what it has finished. */
  get stopped(): boolean {
    return Atomics.load(this.cells, 0) !== 0;
  }

  stop(): void {
    Atomics.store(this.cells, 0, 1);
  }

  get progress(): { readonly done: number; readonly total: number } {
    return { done: Atomics.load(this.cells, 1), total: Atomics.load(this.cells, 2) };
  }

  reached(done: number, total: number): void {
    Atomics.store(this.cells, 2, total);
    Atomics.store(this.cells, 1, done);
  }
}

/** How long the work may go on after an interrupt, ms. */
const GRACE_MS = 10_000;
const POLL_INTERVAL_MS = 100;

/**
 * Shows the progress of work on another thread, and stops it when the user interrupts; the exit code is then 130.
 *
 * @param what the unit of the progress: `runs`
 */
export async function steered<T>(session: Session, what: string, work: (steering: Steering) => Promise<T>): Promise<T> {
  const steering = new Steering();
  let grace: NodeJS.Timeout | undefined;
  session.onInterrupt(() => {
    steering.stop();
    grace = setTimeout(endAtOnce, GRACE_MS);
  });
  const progress = await startProgress(what);
  const timer = setInterval(() => {
    const { done, total } = steering.progress;
    if (total > 0) progress.update(done, total);
  }, POLL_INTERVAL_MS);
  try {
    return await work(steering);
  } finally {
    clearInterval(timer);
    clearTimeout(grace);
    progress.stop();
    if (steering.stopped) session.setExitCode(EXIT.interrupted);
  }
}
