import { type Process, wait } from '../../engine/index.ts';
import type { ProcessContext } from './context.ts';
import type { DiskSlowdown } from './disk.ts';

/** Makes every sync of one process, for its WAL, its database and its snapshots, so that a fault of the disk affects them all. */
export class Syncer {
  /** Set by a slow-disk fault. */
  slowdown: DiskSlowdown = { factor: 1, extraUs: 0 };
  /**
   * Set by a failing-disk fault, and called when a sync would have ended.
   *
   * Model: every failed sync ends the process. Real etcd survives one in a snapshot that it is still receiving. In every release,
   * a defragmentation that begins on a failing disk is refused, as in 3.6.18, whereas 3.4.23 commits first and so dies.
   */
  failed: (() => void) | undefined = undefined;
  private readonly parts: Pick<ProcessContext, 'program' | 'disk'>;

  constructor(parts: Pick<ProcessContext, 'program' | 'disk'>) {
    this.parts = parts;
  }

  /** Calls `done` once `bytes` are durable, before the process has a core again. `begunUs` is when the disk started on them. */
  flush(bytes: number, done: (begunUs: number) => void): void {
    const { program, disk } = this.parts;
    disk.flush(bytes, this.slowdown, (begunUs) => {
      if (this.failed === undefined) done(begunUs);
      else if (program.alive) this.failed();
    });
  }

  /** Waits until `bytes` are durable, and the process has a core again. */
  sync(bytes: number): Process {
    return wait<void>((done) => this.flush(bytes, () => this.parts.program.wake(done, undefined)));
  }
}
