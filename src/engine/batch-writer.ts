import { Fifo } from './fifo.js';
import type { Program } from './program.js';

interface BatchWriterSettings<Frame> {
  /** Fixed CPU time of each batch, µs. */
  readonly wakeUs: number;
  readonly write: (frame: Frame, bytes: number) => void;
  /** CPU time per byte after writing, µs; 0 by default. */
  readonly outUsPerByte?: number;
  /**
   * Whether the writer runs ahead of other waiting work (`Program.runNext`). If not, it lets that work go first, and its batch
   * includes the frames that come of it.
   */
  readonly next?: boolean;
}

/** Bytes of a long frame that are written before other streams get a turn. gRPC takes 16 KiB, which would need 64 times as many events. */
const TURN_BYTES = 1024 * 1024;

/**
 * The writer of one outgoing connection. In each round it encodes all waiting frames and writes them together.
 *
 * A frame that finds the writer idle pays the whole cost of waking it and of the system call; under load, many frames
 * share that cost. The writer stays busy for a while after the bytes have left.
 *
 * Model: half of the CPU time for each byte of a large response is spent before the response leaves, and half afterwards.
 * In reality the work in the kernel and the switch overlaps with the transfer. The split is calibrated against reads of
 * 700 kB over a delayed network (`loaded-episodes`).
 * Source: grpc-go, controlbuf.go (loopyWriter.run yields once before a small flush);
 * etcd rafthttp/stream.go (streamWriter.run flushes when nothing more is waiting).
 */
export class BatchWriter<Frame> {
  /** The frame that found the writer idle. Usually no other comes, and the queues are not needed. */
  private alone: Frame | undefined = undefined;
  private aloneBytes = 0;
  private readonly waiting = new Fifo<Frame>();
  /** Of the frames in `waiting`. */
  private readonly sizes = new Fifo<number>();
  private busy = false;
  /** Written, but their CPU time after writing is still to be spent. */
  private unpaidBytes = 0;
  /** How many of `waiting` are being written. */
  private batch = 0;
  /** CPU time of the next round, µs: to wake up, and to encode the frames that are not in the current one. */
  private nextCostUs: number;
  private readonly program: Program;
  private readonly wakeUs: number;
  private readonly write: BatchWriterSettings<Frame>['write'];
  private readonly outUsPerByte: number;
  private readonly place: 'line' | 'next';

  constructor(program: Program, { wakeUs, write, outUsPerByte = 0, next = false }: BatchWriterSettings<Frame>) {
    this.program = program;
    this.wakeUs = wakeUs;
    this.write = write;
    this.outUsPerByte = outUsPerByte;
    this.place = next ? 'next' : 'line';
    this.nextCostUs = wakeUs;
  }

  get length(): number {
    return this.waiting.length + (this.alone === undefined ? 0 : 1);
  }

  /** @param costUs CPU time to encode the frame, µs */
  push(frame: Frame, bytes: number, costUs: number): void {
    this.nextCostUs += costUs;
    if (this.busy) {
      this.waiting.push(frame);
      this.sizes.push(bytes);
      return;
    }
    this.alone = frame;
    this.aloneBytes = bytes;
    this.begin();
  }

  /** Discards all waiting frames, because the connection is gone. */
  clear(): void {
    this.alone = undefined;
    this.waiting.drain();
    this.sizes.drain();
    this.batch = 0;
    this.unpaidBytes = 0;
    this.nextCostUs = this.wakeUs;
  }

  private begin(): void {
    this.busy = true;
    this.batch = this.waiting.length;
    const costUs = this.nextCostUs;
    this.nextCostUs = this.wakeUs;
    if (this.place === 'next') this.program.runNext(costUs, this.written, undefined);
    else this.program.run(costUs, this.written, undefined);
  }

  private readonly written = (): void => {
    const { write, alone } = this;
    let outBytes = 0;
    // The time to encode them is paid in the next round, so long frames wait for that.
    if (this.place === 'line' && this.nextCostUs <= 2 * this.wakeUs) this.batch = this.waiting.length;
    if (alone !== undefined) {
      this.alone = undefined;
      outBytes = this.aloneBytes;
      write(alone, outBytes);
    }
    for (; this.batch > 0; this.batch--) {
      const bytes = this.sizes.shift()!;
      write(this.waiting.shift()!, bytes);
      outBytes += bytes;
    }
    if (this.outUsPerByte === 0) this.goOn();
    else this.finish(outBytes);
  };

  /** Pays for the bytes that have been written; after each turn, frames that wait meanwhile are written first. */
  private finish(bytes: number): void {
    const turnBytes = Math.min(this.unpaidBytes + bytes, TURN_BYTES);
    this.unpaidBytes += bytes - turnBytes;
    this.program.run(this.outUsPerByte * turnBytes, this.goOn, undefined);
  }

  private readonly goOn = (): void => {
    if (this.waiting.length > 0) this.begin();
    else if (this.unpaidBytes > 0) this.finish(0);
    else this.busy = false;
  };
}
