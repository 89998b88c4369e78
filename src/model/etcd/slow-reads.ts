/*
 * Counts the reads that take over 100 ms in `etcd_server_slow_apply_total`. What etcd times depends on the call:
 * - A Range is timed from its arrival, whatever its outcome. Its wait for ReadIndex ends at the caller's deadline.
 * - A read-only Txn is timed only after ReadIndex has succeeded.
 * - A RangeStream is not timed.
 *
 * Source: etcd, etcdserver/v3_server.go (Range, Txn, RangeStream).
 */

import { Fifo } from '../../engine/index.ts';
import { SLOW_APPLY_US } from './applier.ts';
import type { ProcessContext } from './context.ts';

/** The stopwatch of one read. */
export interface ReadTimer {
  readonly startUs: number;
  /** When the caller gives up; Infinity if never. */
  readonly deadlineUs: number;
  isRunning: boolean;
}

/** The timers of one member's reads. */
export class SlowReads {
  private readonly parts: Pick<ProcessContext, 'simulator' | 'metrics'>;
  /** The reads that wait for ReadIndex, which ends their waits in the order of their arrival. */
  private readonly waiting = new Fifo<ReadTimer>();

  constructor(parts: Pick<ProcessContext, 'simulator' | 'metrics'>) {
    this.parts = parts;
  }

  start(deadlineUs: number): ReadTimer {
    return { startUs: this.parts.simulator.nowUs, deadlineUs, isRunning: true };
  }

  /** Counts the read if it was slow, unless its timer has been stopped before. */
  stop(timer: ReadTimer, atUs = this.parts.simulator.nowUs): void {
    if (timer.isRunning && atUs - timer.startUs > SLOW_APPLY_US) this.parts.metrics.slowApply.add();
    timer.isRunning = false;
  }

  beginWait(timer: ReadTimer): void {
    this.waiting.push(timer);
  }

  /** The oldest wait for ReadIndex has ended. */
  endWait(): void {
    this.stopIfAbandoned(this.waiting.shift()!);
  }

  /** Counts the waiting reads whose callers have given up. Calling this before each scrape saves one simulated event per read. */
  countAbandoned(): void {
    for (let i = 0; i < this.waiting.length; i++) this.stopIfAbandoned(this.waiting.at(i));
  }

  private stopIfAbandoned(timer: ReadTimer): void {
    if (timer.deadlineUs <= this.parts.simulator.nowUs) this.stop(timer, timer.deadlineUs);
  }
}
