import { type Process, sleep, spawn, wait } from '../../../engine/index.ts';
import type { Backend } from '../backend.ts';
import type { ProcessContext } from '../context.ts';
import { ETCD_RELEASES, patchOf } from '../release.ts';

/** The pause between two batches. Source: storage/mvcc (defaultCompactionSleepInterval). */
const PAUSE_US = 10_000;

export interface CompactorParts
  extends Pick<ProcessContext, 'simulator' | 'program' | 'config' | 'decisions' | 'metrics' | 'file'> {
  readonly backend: Pick<Backend, 'whenFree' | 'hold' | 'commitHeld' | 'commitNow' | 'release'>;
}

/**
 * The background half of a compaction: deletes outdated versions of keys from the database file, in batches that each hold the
 * backend's lock. `run` is a generator that waits in simulated time with `yield*`.
 *
 * It scans every version up to the compaction's revision, even if there is nothing to delete. So the duration grows with the
 * number of versions in the file. All members compact at the same time.
 *
 * Model: compaction uses etcd's default batch size of 1000 key versions, and its default pause of 10 ms between batches. etcd has
 * flags for both, but a scenario cannot change them.
 *
 * Source: etcd, server/storage/mvcc/kvstore_compaction.go (scheduleCompaction).
 */
export class Compactor {
  private readonly parts: CompactorParts;
  private isRunning = false;
  private waiting: (() => void)[] = [];

  constructor(parts: CompactorParts) {
    this.parts = parts;
  }

  /** Call it when the file may have a new, unfinished compaction. */
  start(): void {
    const { file, backend } = this.parts;
    if (!file.isCompacting) return;
    // The compaction's revision is committed first, so that a restart can resume it. Source: mvcc/kvstore.go (updateCompactRev).
    spawn(backend.commitNow());
    if (this.isRunning) return;
    this.isRunning = true;
    spawn(this.run(), () => {
      this.isRunning = false;
      const { waiting } = this;
      this.waiting = [];
      for (const done of waiting) done();
    });
  }

  /** Calls `done` when no compaction is left. */
  whenDone(done: () => void): void {
    if (this.isRunning) this.waiting.push(done);
    else done();
  }

  private *run(): Process {
    const { simulator, program, config, decisions, metrics, file, backend } = this.parts;
    const release = ETCD_RELEASES[config.version];
    const hasTicker = release.compactsByTickerIn.includes(patchOf(config));
    const commitsDeletions = patchOf(config) >= release.commitsRevocationsSince;
    yield* wait<void>((done) => backend.whenFree(done));
    const startUs = simulator.nowUs;
    let nextBatchUs = startUs;
    while (file.isCompacting) {
      yield* wait<void>((done) => backend.hold(done));
      // During that wait, a snapshot may have replaced the file with one that has no compaction left.
      if (!file.isCompacting) {
        backend.release();
        continue;
      }
      const versionsBefore = file.versions;
      const batch = file.sweep(decisions.limits.compactedVersions);
      const hasDeleted = file.versions < versionsBefore;
      yield* wait<void>((done) => program.run(config.cpu.compactUs * batch.scanned, done, undefined));
      // Unless its deletions force a commit, the last batch is committed with whatever comes next.
      const isCommitted = !batch.isOver || (commitsDeletions && hasDeleted);
      if (isCommitted) yield* wait<void>((done) => backend.commitHeld(batch.rewrittenPages, done));
      backend.release();
      if (batch.isOver) continue;
      // Some releases pace batches with a ticker instead of a sleep. After a slow batch its tick is already due, so
      // others get the lock only once before the next batch.
      nextBatchUs = hasTicker ? Math.max(nextBatchUs + PAUSE_US, simulator.nowUs) : simulator.nowUs + PAUSE_US;
      yield* sleep(simulator, nextBatchUs - simulator.nowUs);
      yield* wait<void>((done) => program.run(0, done, undefined));
    }
    metrics.compactionMs.observe((simulator.nowUs - startUs) / 1000);
  }
}
