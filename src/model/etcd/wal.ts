/*
 * The timing of WAL writes. A synced write is a chain of callbacks: CPU time to encode it (then `onEncoded`), CPU time for the
 * system calls (`onWritten`), the disk's flush (`onDisk`), and the wait for a core (`onSaved`). `program` spends the CPU time.
 */

import type { ProcessContext } from './context.ts';
import { ETCD_RELEASES } from './release.ts';
import type { Syncer } from './syncer.ts';
import { UnsyncedWrites } from './unsynced-writes.ts';

/** Record framing of one entry in the WAL: length, CRC, type, raft entry header. */
export const WAL_RECORD_OVERHEAD_BYTES = 40;
/** If the bytes of a write need less CPU time than this, it counts as part of the fixed cost, which saves a simulation event. */
export const NEGLIGIBLE_US = 50;
/** The write that fills a file syncs that file, the next one, and their folder. Source: wal.go (SegmentSizeBytes, cut). */
const NEW_FILE = { afterBytes: 64_000_000, syncs: 3 };

interface WalParts
  extends Pick<ProcessContext, 'simulator' | 'program' | 'metrics' | 'config' | 'publish' | 'storage' | 'decisions'> {
  readonly syncer: Syncer;
}

/**
 * The write-ahead log. It saves one batch at a time: a write and, if raft demands it, an fdatasync.
 *
 * Model: a WAL write that does not need a sync takes no time. Each process begins with an empty WAL file, so its first new file is due
 * after 64 MB. A real member's may be due at any time.
 */
export class Wal {
  /** The contents of the writes that a crash could still lose. */
  readonly unsynced: UnsyncedWrites;
  private readonly parts: WalParts;
  /** Whether this release of etcd counts each byte twice in its metric. */
  private readonly countsTwice: boolean;
  /** The size, start and callback of the current batch. */
  private bytes = 0;
  private startedUs = 0;
  private saved: () => void = () => {};
  /** How many syncs the current batch needs, the running one included. */
  private syncsLeft = 0;
  /** The size of the current file. */
  private fileBytes = 0;
  /** A batch that came while another was being saved. Only the Ready loop and the apply loop save, so there is at most one. */
  private waiting: (() => void) | undefined = undefined;
  private readonly onEncoded = (): void => {
    const { simulator, program, config, syncer } = this.parts;
    this.startedUs = simulator.nowUs;
    if (syncer.failed === undefined) this.unsynced.flushed();
    program.run(config.disk.syncUs, this.onWritten, undefined);
  };
  private readonly onWritten = (): void => this.parts.syncer.flush(this.bytes, this.onDisk);
  private readonly onDisk = (begunUs: number): void => {
    const { program, publish } = this.parts;
    publish.disks?.({ kind: 'disk-written', purpose: 'wal', bytes: this.bytes, askedUs: this.startedUs, begunUs });
    this.unsynced.synced();
    program.wake(this.onSaved, undefined);
  };
  private readonly onSaved = (): void => {
    const { metrics, simulator } = this.parts;
    metrics.walFsync.observe((simulator.nowUs - this.startedUs) / 1e6);
    this.bytes = 0;
    if (--this.syncsLeft > 0) {
      this.onEncoded();
      return;
    }
    const { saved, waiting } = this;
    this.waiting = undefined;
    waiting?.();
    saved();
  };

  constructor(parts: WalParts) {
    this.parts = parts;
    this.unsynced = new UnsyncedWrites(parts.storage, parts.decisions);
    this.countsTwice = ETCD_RELEASES[parts.config.version].countsWalBytesTwice;
  }

  /** Writes a batch, then calls `saved`; unless `syncs` is 0, the batch is durable by then. */
  save(bytes: number, syncs: number, saved: () => void): void {
    if (this.syncsLeft > 0) {
      this.waiting = () => this.save(bytes, syncs, saved);
      return;
    }
    const { metrics, program, config } = this.parts;
    metrics.walWriteBytes.value += this.countsTwice ? 2 * bytes : bytes;
    this.fileBytes += bytes;
    this.syncsLeft = syncs;
    if (this.fileBytes >= NEW_FILE.afterBytes) {
      this.fileBytes = 0;
      this.syncsLeft = Math.max(syncs, NEW_FILE.syncs);
    }
    if (this.syncsLeft === 0) {
      saved();
      return;
    }
    this.saved = saved;
    this.bytes = bytes;
    const encodingUs = config.cpu.entryByteUs * bytes;
    if (encodingUs < NEGLIGIBLE_US) this.onEncoded();
    else program.runNext(encodingUs, this.onEncoded, undefined);
  }
}
