/*
 * The one way by which responses, watch events and backups leave a member for a client. It charges CPU time for every byte, applies
 * HTTP/2's flow control, and drops what the client no longer wants.
 *
 * A frame's id is its HTTP/2 stream. A stream is *wanted* from the client's request until its last frame is written, or until the
 * client cancels it. Source: grpc-go, internal/transport/controlbuf.go (loopyWriter; cleanupStreamHandler drops a stream's data).
 */

import { BatchWriter, ByNumber, Fifo } from '../../engine/index.ts';
import { type ClientFrame, type ServerFrame, serverFrameBytes } from '../api/index.ts';
import type { ConnectionEnd } from '../network/types.ts';
import type { ProcessContext } from './context.ts';
import { LARGE_RESPONSE_BYTES } from './memory.ts';
import type { TlsCosts } from './tls.ts';

/** The size that gRPC's flow-control window reaches on a fast connection. */
const WINDOW_BYTES = 4 * 1024 * 1024;
/** How often a blocked sender checks whether the window has room. */
const POLL_INTERVAL_US = 1_000;

export type ClientEnd = ConnectionEnd<ServerFrame, ClientFrame>;

interface ResponseWriterParts extends Pick<ProcessContext, 'simulator' | 'program' | 'config' | 'metrics'> {
  readonly end: ClientEnd;
  readonly tls: TlsCosts;
  /** Is told of each watch response just before it is written. */
  readonly writesWatchResponse: (frame: ServerFrame & { kind: 'watch-message' }, bytes: number) => void;
}

export class ResponseWriter {
  private readonly parts: ResponseWriterParts;
  private readonly writer: BatchWriter<ServerFrame>;
  /** The goroutine that encodes watch responses, so that a burst of events does not hold up the responses to calls. */
  private readonly watchEncoder: BatchWriter<ServerFrame>;
  private readonly wanted = new ByNumber<true>();
  /** Large responses and the chunks of streamed ones, while they wait for room in the window. Small frames overtake them. */
  private readonly held = new Fifo<ServerFrame>();
  /** The total size of the frames in `writer` and `held`. */
  private waitingBytes = 0;
  private isOpen = true;

  constructor(parts: ResponseWriterParts) {
    const { program, config, tls } = parts;
    this.parts = parts;
    this.writer = new BatchWriter(program, {
      wakeUs: config.cpu.loopUs + tls.wakeUs,
      write: this.encoded,
      outUsPerByte: config.cpu.sendByteUs,
    });
    this.watchEncoder = new BatchWriter(program, { wakeUs: 0, write: (frame, bytes) => this.push(frame, bytes) });
  }

  /** What the client has not received yet. */
  get unsentBytes(): number {
    return this.isOpen ? this.waitingBytes + this.parts.end.unsentBytes : 0;
  }

  /** The client has made a call, or has opened a stream. */
  want(id: number): void {
    if (this.isOpen) this.wanted.add(id, true);
  }

  /** Drops whatever this stream has not written yet, and all that it sends later. */
  cancel(id: number): void {
    this.wanted.take(id);
  }

  isWanted(id: number): boolean {
    return this.wanted.get(id) !== undefined;
  }

  push(frame: ServerFrame, bytes: number): void {
    if (!this.isWanted(frame.id)) return;
    this.waitingBytes += bytes;
    const { byteUs, messageUs } = this.parts.tls;
    this.writer.push(frame, bytes, byteUs * bytes + (frame.kind === 'lease-message' ? messageUs : 0));
  }

  /** @param encodingUs CPU time to encode the response, besides that for TLS and for sending its bytes */
  pushWatchResponse(frame: ServerFrame, bytes: number, encodingUs: number): void {
    const { writer, watchEncoder } = this;
    const { byteUs, messageUs } = this.parts.tls;
    // A lone small response is encoded by the writer, which saves a simulation event.
    if (writer.isBusy || watchEncoder.isBusy || bytes >= LARGE_RESPONSE_BYTES)
      watchEncoder.push(frame, bytes, encodingUs + messageUs);
    else {
      this.waitingBytes += bytes;
      writer.push(frame, bytes, encodingUs + messageUs + byteUs * bytes);
    }
  }

  /** Writes one of HTTP/2's own frames, which go ahead of all data and have no payload to pay for. */
  control(frame: ServerFrame): void {
    if (this.isOpen) this.write(frame, serverFrameBytes(frame));
  }

  /** Calls `next` once the unsent bytes fit into the window, or the stream is no longer wanted. */
  whenRoom(id: number, next: () => void): void {
    const { simulator, program, end } = this.parts;
    const poll = (): void => {
      if (program.alive && this.isWanted(id) && end.unsentBytes > WINDOW_BYTES)
        simulator.schedule(POLL_INTERVAL_US, poll, undefined);
      else program.run(0, next, undefined);
    };
    poll();
  }

  close(): void {
    this.isOpen = false;
    this.wanted.drain();
    this.writer.clear();
    this.watchEncoder.clear();
  }

  private readonly encoded = (frame: ServerFrame, bytes: number): void => {
    const needsRoom =
      frame.kind === 'answer-part' || (frame.kind === 'answer' && (bytes >= LARGE_RESPONSE_BYTES || !!frame.sentBytes));
    if (!needsRoom) {
      this.writeIfWanted(frame, bytes);
      return;
    }
    this.held.push(frame);
    // Otherwise, an earlier frame is already waiting for room.
    if (this.held.length === 1) this.writeHeld();
  };

  private readonly writeHeld = (): void => {
    for (let frame = this.held.peek(); frame !== undefined; frame = this.held.peek()) {
      if (this.isWanted(frame.id) && this.parts.end.unsentBytes > WINDOW_BYTES) {
        this.whenRoom(frame.id, this.writeHeld);
        return;
      }
      this.writeIfWanted(this.held.shift()!, serverFrameBytes(frame));
    }
  };

  private writeIfWanted(frame: ServerFrame, bytes: number): void {
    this.waitingBytes -= bytes;
    const isWanted = frame.kind === 'answer' ? this.wanted.take(frame.id) : this.isWanted(frame.id);
    if (!isWanted) return;
    if (frame.kind === 'watch-message') this.parts.writesWatchResponse(frame, bytes);
    this.write(frame, bytes);
  }

  private write(frame: ServerFrame, bytes: number): void {
    this.parts.metrics.clientSentBytes.add(bytes);
    this.parts.end.send(frame, bytes, frame.id);
  }
}
