import type { CheckLevel } from '../../checking/index.js';

/** How many runs each level gets. */
export type Budget = Readonly<Record<CheckLevel, number>>;

/** A round has this many batches of each level. The core comes first, since it is faster and its counterexamples are simpler. */
const BATCHES_PER_ROUND = 25;
const BATCH_RUNS: Budget = { core: 60, members: 4 };
const DEFAULT_RUNS = 800;
/** Each run loads its plug-ins again, which takes longer than a run of the core. */
const PLUG_IN_DISCOUNT = 5;

/** @param runs of complete members. Unless it is given, the core gets as many runs as take about the same time. */
export function budgetOf(
  given: { readonly runs?: number | undefined; readonly coreRuns?: number | undefined },
  hasPlugIns = false,
): Budget {
  const { runs = DEFAULT_RUNS } = given;
  const ratio = BATCH_RUNS.core / BATCH_RUNS.members / (hasPlugIns ? PLUG_IN_DISCOUNT : 1);
  return { core: given.coreRuns ?? Math.ceil(runs * ratio), members: runs };
}

/** Consecutive runs of one level, counted from 1. */
export interface Batch {
  readonly number: number;
  readonly level: CheckLevel;
  readonly first: number;
  readonly last: number;
}

// The cells of a queue. One for each thread follows, with the number of its batch.
const NEXT = 0;
const END = 1;
const THREADS = 2;
const OPEN = 0x7fffffff;

/** Hands out the batches of a search to its threads, in an order that does not depend on how many there are. */
export class BatchQueue {
  private readonly cells: Int32Array;
  private readonly budget: Budget;
  private readonly thread: number;

  static memoryFor(threads: number): SharedArrayBuffer {
    const memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * (THREADS + threads));
    new Int32Array(memory)[END] = OPEN;
    return memory;
  }

  constructor(budget: Budget, memory = BatchQueue.memoryFor(1), thread = 0) {
    this.budget = budget;
    this.cells = new Int32Array(memory);
    this.thread = thread;
  }

  /** Call it when the previous batch has ended without a violation. */
  next(): Batch | undefined {
    const { cells, budget } = this;
    while (Atomics.load(cells, END) === OPEN) {
      const number = Atomics.add(cells, NEXT, 1);
      Atomics.store(cells, THREADS + this.thread, number);
      const before = runsBefore(number);
      if (before.core >= budget.core && before.members >= budget.members) break;
      const level = number % (2 * BATCHES_PER_ROUND) < BATCHES_PER_ROUND ? 'core' : 'members';
      const last = Math.min(before[level] + BATCH_RUNS[level], budget[level]);
      if (last > before[level]) return { number, level, first: before[level] + 1, last };
    }
    return undefined;
  }

  /** No batch is needed from this one on. Earlier ones still end, since they may have an earlier violation. */
  close(end: number): void {
    for (let seen = OPEN; end < seen; ) seen = Atomics.compareExchange(this.cells, END, seen, end);
  }

  /** Whether the batch of this thread is no longer needed. */
  get isOvertaken(): boolean {
    return Atomics.load(this.cells, THREADS + this.thread) >= Atomics.load(this.cells, END);
  }

  /** All batches before this one have ended without a violation. */
  get firstOpen(): number {
    const threads = this.cells.subarray(THREADS);
    return Math.min(...threads.map((_, i) => Atomics.load(threads, i)));
  }

  /** Of both levels. */
  get runsDone(): number {
    const { core, members } = runsBefore(this.firstOpen);
    return Math.min(core, this.budget.core) + Math.min(members, this.budget.members);
  }
}

/** More threads would take longer to start than they save. */
export function usefulThreads({ core, members }: Budget): number {
  return Math.max(1, Math.ceil((core / BATCH_RUNS.core + members / BATCH_RUNS.members) / BATCHES_PER_ROUND));
}

function runsBefore(batch: number): Budget {
  const rounds = Math.floor(batch / (2 * BATCHES_PER_ROUND));
  const core = rounds * BATCHES_PER_ROUND + Math.min(batch % (2 * BATCHES_PER_ROUND), BATCHES_PER_ROUND);
  return { core: core * BATCH_RUNS.core, members: (batch - core) * BATCH_RUNS.members };
}
