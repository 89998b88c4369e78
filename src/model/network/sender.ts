/*
 * The state of one direction of a TCP connection: congestion window and RTT estimate. Two senders take turns using it:
 * `CleanSender` while the path is *clean* (loses nothing), and `PacketSender`, which simulates each packet, otherwise.
 */

import { Flow } from './line.ts';
import type { Path } from './path.ts';
import { INITIAL_WINDOW_BYTES, MAX_WINDOW_BYTES, rtoUs, SEGMENT_BYTES } from './tcp.ts';
import type { TransferListener } from './types.ts';

/** Sends the messages of one direction of a connection, so that they arrive in order. */
export interface Sender {
  /** Sent or waiting to be sent, and not acknowledged yet. */
  readonly unacknowledgedBytes: number;
  /**
   * False if this sender cannot take the message; then nothing was sent.
   *
   * @param goesAhead whether the message overtakes those that wait for the window or the interface
   */
  send(message: unknown, sizeBytes: number, goesAhead: boolean): boolean;
}

/** One direction of a connection, with the state that its two senders share. */
export class Direction {
  readonly path: Path;
  /** The path of the acknowledgements. */
  readonly back: Path;
  readonly window: Window;
  readonly rtt: RttEstimate;
  readonly flow = new Flow();
  /** When the last message on the clean path arrives, µs. Later messages do not arrive before it. */
  lastArrivalUs = 0;
  /** When the latest burst on the clean path begins to arrive, µs. A *burst* is a series of messages whose flights overlap. */
  firstArrivalUs = 0;
  onTransfer: TransferListener | undefined = undefined;

  constructor(path: Path, back: Path) {
    this.path = path;
    this.back = back;
    this.window = new Window(path.autosizes ? SEGMENT_BYTES : path.packetBytes);
    this.rtt = new RttEstimate(path.typicalUs + back.typicalUs);
  }
}

/** What a connection has measured of its RTT, µs. Source: RFC 6298. */
export class RttEstimate {
  smoothedUs: number;
  minUs: number;
  private deviationUs = 0;

  /** @param rttUs of the handshake */
  constructor(rttUs: number) {
    this.smoothedUs = rttUs;
    this.minUs = rttUs;
  }

  get timeoutUs(): number {
    return rtoUs(this.smoothedUs, this.deviationUs);
  }

  sample(rttUs: number): void {
    if (rttUs < this.minUs) this.minUs = rttUs;
    const errorUs = rttUs - this.smoothedUs;
    this.smoothedUs += errorUs / 8;
    this.deviationUs += (Math.abs(errorUs) - this.deviationUs) / 4;
  }
}

/**
 * The congestion window of one direction of a connection. Each sender counts its own bytes in flight.
 *
 * Model: TCP uses Reno congestion control. Linux's default, CUBIC, shrinks the window less after a loss and grows it faster, so
 * long transfers recover sooner in reality. BBR largely ignores losses. The model also counts the window in bytes on loss-free
 * paths and before a connection's first loss, whereas Linux always counts packets.
 */
export class Window {
  cwndBytes = INITIAL_WINDOW_BYTES;
  ssthreshBytes = Number.POSITIVE_INFINITY;
  /** True from the first loss on. Once losses have made the window narrow, it matters that a small packet counts as a whole one. */
  countsPackets = false;
  /** Growth of the window per round trip after a loss. Also the size of a full packet, unless TSO autosizing is on. */
  readonly segmentBytes: number;
  /** When something was last sent, µs; may lie in the future. */
  lastSendUs = 0;
  // Total bytes sent and acknowledged, and the most that was in flight during the current window of data. That window
  // ends when the first `usageMarkBytes` bytes are acknowledged.
  private sentBytes = 0;
  private ackedBytes = 0;
  private usageMarkBytes = 0;
  private maxInFlightBytes = 0;

  constructor(segmentBytes = SEGMENT_BYTES) {
    this.segmentBytes = segmentBytes;
  }

  /** The bytes that a packet occupies in the window. */
  chargeOf(sizeBytes: number): number {
    return this.countsPackets ? Math.max(sizeBytes, SEGMENT_BYTES) : sizeBytes;
  }

  /** Records new data (no retransmission). `inFlightBytes` includes it. Linux: tcp_cwnd_validate. */
  sent(sizeBytes: number, inFlightBytes: number): void {
    this.sentBytes += sizeBytes;
    if (inFlightBytes <= this.maxInFlightBytes && this.ackedBytes < this.usageMarkBytes) return;
    this.maxInFlightBytes = inFlightBytes;
    this.usageMarkBytes = this.sentBytes;
  }

  acknowledged(sizeBytes: number): void {
    this.ackedBytes += sizeBytes;
  }

  /** False while the window is in slow start and hardly used. Most connections never leave that state. */
  get mayGrow(): boolean {
    return this.cwndBytes >= this.ssthreshBytes || this.cwndBytes < 2 * this.maxInFlightBytes;
  }

  /**
   * Grows the window, but only as far as it is used, like Linux: in slow start up to twice the most that was in flight,
   * later only if there was no room for another packet.
   */
  grow(ackedBytes: number, packetBytes = this.segmentBytes): void {
    if (this.cwndBytes < this.ssthreshBytes) {
      if (!this.mayGrow) return;
      this.cwndBytes = Math.min(this.cwndBytes + this.wholePackets(ackedBytes), this.ssthreshBytes);
    } else if (this.maxInFlightBytes + packetBytes > this.cwndBytes) {
      this.cwndBytes += Math.ceil(ackedBytes / Math.max(Math.floor(this.cwndBytes / this.segmentBytes), 1));
    }
    if (this.cwndBytes > MAX_WINDOW_BYTES) this.cwndBytes = MAX_WINDOW_BYTES;
  }

  /** After a loss, the window grows slowly beyond half of its present size. */
  halveThreshold(): void {
    this.countsPackets = true;
    this.maxInFlightBytes = this.chargeOf(this.maxInFlightBytes);
    this.ssthreshBytes = Math.max(Math.floor(this.cwndBytes / this.segmentBytes / 2), 2) * this.segmentBytes;
  }

  /** Before sending, halves the window for each RTO of silence, down to its initial size (tcp_slow_start_after_idle). */
  restartAfterIdle(nowUs: number, rtoUs: number): void {
    for (let idle = nowUs - this.lastSendUs - rtoUs; idle > 0 && this.cwndBytes > INITIAL_WINDOW_BYTES; idle -= rtoUs) {
      this.cwndBytes = Math.max(Math.floor(this.cwndBytes / 2), INITIAL_WINDOW_BYTES);
    }
    if (nowUs > this.lastSendUs) this.lastSendUs = nowUs;
  }

  /** Rounds up to whole packets, because Linux counts packets. */
  private wholePackets(bytes: number): number {
    return bytes <= this.segmentBytes ? bytes : Math.ceil(bytes / this.segmentBytes) * this.segmentBytes;
  }
}
