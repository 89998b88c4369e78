/*
 * Sends the large responses of one connection, a *slice* at a time. Each slice waits for room in HTTP/2's flow-control window, and
 * then for its turn on the CPU. The responses take turns, and a cancelled one is dropped where it stands.
 *
 * This is why too many lists all finish late. A member reads every list that has arrived before the writer gets its next turn, so
 * responses pile up, and each gets an ever smaller share. Source: grpc-go, controlbuf.go (loopyWriter.processData), and an execution
 * trace of etcd 3.6.18 (measurements/costs/README.md).
 */

import { Fifo, type Program, type Simulator } from '../../engine/index.ts';
import { type ServerFrame, serverFrameBytes } from '../api/index.ts';

/** The size that gRPC's flow-control window reaches on a fast connection. */
const WINDOW_BYTES = 4 * 1024 * 1024;
/** What the writer sends in one turn on the CPU. In the trace, it was 330 kB on average. */
const TURN_BYTES = 256 * 1024;
/** A turn is shared among the waiting responses, but no slice is smaller than HTTP/2's frames. */
const MIN_SLICE_BYTES = 16 * 1024;
/** How often a blocked sender checks whether the window has room. */
const POLL_INTERVAL_US = 1_000;

interface LargeResponsesParts {
  readonly simulator: Simulator;
  readonly program: Program;
  readonly end: { readonly unsentBytes: number };
  /** CPU time to wake the writer, and to encrypt and send one byte, µs. */
  readonly wakeUs: number;
  readonly byteUs: number;
  readonly isWanted: (id: number) => boolean;
  readonly write: (frame: ServerFrame, bytes: number) => void;
}

export class LargeResponses {
  /** The total size of what has not been written yet. */
  waitingBytes = 0;
  private readonly parts: LargeResponsesParts;
  /** Whole responses, the rests of those that have begun, and the chunks of streamed ones. Chunks keep their order. */
  private readonly waiting = new Fifo<ServerFrame>();
  /** What the current turn writes when it has had its CPU time. */
  private readonly slices = new Fifo<ServerFrame>();
  private isBusy = false;

  constructor(parts: LargeResponsesParts) {
    this.parts = parts;
  }

  push(frame: ServerFrame, bytes: number): void {
    this.waitingBytes += bytes;
    this.waiting.push(frame);
    if (!this.isBusy) this.beginTurn(this.parts.wakeUs);
  }

  /** Calls `next` once the unsent bytes fit into the window, or the stream is no longer wanted. */
  whenRoom(id: number, next: () => void): void {
    const { simulator, program, end, isWanted } = this.parts;
    const poll = (): void => {
      if (program.alive && isWanted(id) && this.waitingBytes + end.unsentBytes > WINDOW_BYTES)
        simulator.schedule(POLL_INTERVAL_US, poll, undefined);
      else program.run(0, next, undefined);
    };
    poll();
  }

  private readonly beginTurn = (wakeUs = 0): void => {
    const { simulator, program, end, byteUs, isWanted } = this.parts;
    const { waiting } = this;
    while (waiting.length > 0 && !isWanted(waiting.peek()!.id)) this.waitingBytes -= serverFrameBytes(waiting.shift()!);
    this.isBusy = waiting.length > 0;
    if (!this.isBusy || !program.alive) return;
    if (end.unsentBytes > WINDOW_BYTES) {
      simulator.schedule(POLL_INTERVAL_US, this.beginTurn, wakeUs);
      return;
    }

    const sliceBytes = Math.max(Math.floor(TURN_BYTES / waiting.length), MIN_SLICE_BYTES);
    let turnBytes = 0;
    for (let left = waiting.length; left > 0 && turnBytes < TURN_BYTES; left--) turnBytes += this.takeSlice(sliceBytes);
    // The window has room only when the client's update has been read.
    program.runFromNetwork(wakeUs + byteUs * turnBytes, this.endTurn, undefined);
  };

  /** Adds a slice of the first response to this turn, and moves the rest to the back of the queue. @returns the slice's size */
  private takeSlice(maxBytes: number): number {
    const frame = this.waiting.shift()!;
    const bytes = serverFrameBytes(frame);
    if (!this.parts.isWanted(frame.id)) {
      this.waitingBytes -= bytes;
      return 0;
    }
    if (frame.kind !== 'answer' || bytes <= maxBytes + MIN_SLICE_BYTES) {
      this.slices.push(frame);
      return bytes;
    }
    const slice = { kind: 'answer-part', id: frame.id, bytes: maxBytes } as const;
    this.slices.push(slice);
    this.waitingBytes += serverFrameBytes(slice) - maxBytes;
    this.waiting.push({ ...frame, sentBytes: (frame.sentBytes ?? 0) + maxBytes });
    return maxBytes;
  }

  private readonly endTurn = (): void => {
    while (this.slices.length > 0) {
      const slice = this.slices.shift()!;
      const bytes = serverFrameBytes(slice);
      this.waitingBytes -= bytes;
      this.parts.write(slice, bytes);
    }
    this.beginTurn();
  };
}
