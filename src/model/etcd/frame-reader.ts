/*
 * Spends the CPU time for the frames that arrive on one client connection, and hands them on in their order.
 *
 * Go queues the goroutines of a connection's calls on the core that has read them. A core without work of its own polls the network
 * before it steals from that queue. So while only one connection is busy, Raft's messages do not wait behind a
 * burst of its calls, and the calls share Raft's rounds in small batches. Source: runtime/proc.go (findRunnable).
 *
 * Model: the calls of a member's only busy connection are decoded on all cores but one. For each frame that waits on another
 * connection, one more of them enters the CPU's queue. So a status poll changes little. With several equally busy connections,
 * Raft's messages wait behind all calls that have arrived, and batches can be larger and cheaper than in reality.
 */

import { Fifo, type Program } from '../../engine/index.ts';
import type { ClientFrame } from '../api/index.ts';

/** Shared by the readers of one member: how many frames they hold in all. */
export interface ReaderBacklog {
  frames: number;
}

export class FrameReader {
  private readonly program: Program;
  private readonly backlog: ReaderBacklog;
  private readonly handle: (frame: ClientFrame) => void;
  /** Cores may finish out of order, so each takes the oldest frame when it is done. */
  private readonly frames = new Fifo<ClientFrame>();
  /** The CPU time of the last few `frames`, whose work is not in the program's queue yet. */
  private readonly deferredCostsUs = new Fifo<number>();

  constructor(program: Program, backlog: ReaderBacklog, handle: (frame: ClientFrame) => void) {
    this.program = program;
    this.backlog = backlog;
    this.handle = handle;
  }

  get isIdle(): boolean {
    return this.frames.length === 0;
  }

  push(frame: ClientFrame, costUs: number): void {
    this.backlog.frames++;
    this.frames.push(frame);
    this.deferredCostsUs.push(costUs);
    this.queueWork();
  }

  /** Puts all waiting frames into the CPU's queue, ahead of whatever arrives from now on. */
  queueAll(): void {
    this.queueUpTo(Number.POSITIVE_INFINITY);
  }

  private queueWork(): void {
    const { cores } = this.program;
    const framesElsewhere = this.backlog.frames - this.frames.length;
    if (cores === 1) this.queueAll();
    else this.queueUpTo(cores - 1 + framesElsewhere);
  }

  private queueUpTo(limit: number): void {
    const { program, frames, deferredCostsUs } = this;
    while (deferredCostsUs.length > 0 && frames.length - deferredCostsUs.length < limit)
      program.run(deferredCostsUs.shift()!, this.onDecoded, undefined);
  }

  private readonly onDecoded = (): void => {
    const frame = this.frames.shift()!;
    this.backlog.frames--;
    this.handle(frame);
    this.queueWork();
  };
}
