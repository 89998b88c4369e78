/*
 * The fast model of a TCP sender, for a *clean* path: one that loses, duplicates and reorders nothing. On other paths,
 * packet-sender.ts simulates every packet.
 * `path` carries the data and `back` the acknowledgements. `path.group` sends bytes as one group of packets and returns their
 * arrival time, or LOST if a queue has no room; `groupLater` does so for a future time. A message *goes ahead* if it is short
 * and may overtake the unsent part of a long message on another HTTP/2 stream.
 */

import { type Handler, NumberPairs, type Simulator } from '../../engine/index.ts';
import { LOST } from './netem.ts';
import type { Direction, RttEstimate, Sender, Window } from './sender.ts';
import { MIN_OFFLOAD_SEGMENTS, MIN_RTO_US, SEGMENT_BYTES } from './tcp.ts';

/**
 * TCP on a path that loses nothing. A message costs one event, its arrival, which is computed when the message is sent.
 *
 * If the latency suddenly exceeds the retransmission timeout (a step in the delay), the kernel assumes that everything in
 * flight is lost. It sends nothing new until the first acknowledgement shows that this was wrong: see `SpuriousTimeout`.
 *
 * Model: on a path without packet loss, TCP acknowledgements take up no space in queues, so congestion on the return path does not
 * slow the sender down.
 */
export class CleanSender implements Sender {
  private readonly simulator: Simulator;
  private readonly direction: Direction;
  private readonly arrive: Handler<unknown>;
  private readonly inFlight: InFlight;
  private readonly timeout: SpuriousTimeout;
  private nextSendUs = 0;
  /** A message that goes ahead arrives no earlier than this: it overtakes only what waits, and nothing that is on the wire. */
  private lastAheadUs = 0;

  constructor(simulator: Simulator, direction: Direction, arrive: Handler<unknown>) {
    this.simulator = simulator;
    this.direction = direction;
    this.arrive = arrive;
    this.inFlight = new InFlight(direction.window);
    this.timeout = new SpuriousTimeout(direction.rtt);
  }

  get unacknowledgedBytes(): number {
    return this.inFlight.unacknowledgedBytes(this.simulator.nowUs);
  }

  /** Whether something waits for the window. */
  get isBusy(): boolean {
    return this.nextSendUs > this.simulator.nowUs;
  }

  /** When the next acknowledgement arrives, µs; now if none is due. */
  get nextAckUs(): number {
    return this.inFlight.nextAckAfter(this.simulator.nowUs);
  }

  /** Returns false, and sends nothing, if packets could be lost, have to wait for the interface, or find a queue full. */
  send(message: unknown, sizeBytes: number, goesAhead: boolean): boolean {
    const { direction, simulator } = this;
    const { path, back } = direction;
    if (!path.clean || !back.passable || (path.packetwise && this.mustQueue(sizeBytes))) return false;
    if (goesAhead && this.isBusy && !path.hasRate) {
      // The message leaves with the next acknowledgement. The few bytes by which it delays the long message are ignored.
      const arrivalUs = path.groupLater(this.nextAckUs, sizeBytes);
      this.lastAheadUs = Math.max(arrivalUs, this.lastAheadUs);
      direction.lastArrivalUs = Math.max(direction.lastArrivalUs, this.lastAheadUs);
      simulator.scheduleAt(this.lastAheadUs, this.arrive, message);
      return true;
    }
    if (!this.isBusy) this.lastAheadUs = direction.lastArrivalUs;
    const arrivalUs = path.loopback ? path.group(simulator.nowUs, sizeBytes) : this.transmit(sizeBytes);
    if (arrivalUs === LOST) return false;
    if (direction.lastArrivalUs <= simulator.nowUs)
      direction.firstArrivalUs = sizeBytes > SEGMENT_BYTES ? simulator.nowUs + path.typicalUs : arrivalUs;
    direction.lastArrivalUs = arrivalUs;
    simulator.scheduleAt(arrivalUs, this.arrive, message);
    return true;
  }

  /** True if the message is larger than one packet, or if its packet may not go to the interface yet. */
  private mustQueue(sizeBytes: number): boolean {
    const { path, flow } = this.direction;
    const { nowUs } = this.simulator;
    const packetBytes = path.autosizes ? MIN_OFFLOAD_SEGMENTS * SEGMENT_BYTES : path.packetBytes;
    return sizeBytes > packetBytes || (path.smallQueues && flow.heldUntilUs(nowUs) > nowUs);
  }

  /** @returns the message's arrival, or LOST */
  private transmit(sizeBytes: number): number {
    const { direction, inFlight, timeout } = this;
    const { path, back, window, flow } = direction;
    const { nowUs } = this.simulator;
    const silentUntilUs = timeout.silentUntil(nowUs);
    if (silentUntilUs > this.nextSendUs) this.nextSendUs = silentUntilUs;
    // Earlier messages, or a spurious timeout, hold this message back.
    if (this.nextSendUs > nowUs) return this.transmitInRounds(this.nextSendUs, sizeBytes);
    inFlight.processAcks(nowUs);
    if (nowUs - window.lastSendUs > MIN_RTO_US) window.restartAfterIdle(nowUs, direction.rtt.timeoutUs);
    else if (nowUs > window.lastSendUs) window.lastSendUs = nowUs;
    if (inFlight.bytes + sizeBytes > window.cwndBytes) return this.transmitInRounds(nowUs, sizeBytes);
    // The whole message fits into the window, and leaves now.
    let arrivalUs = path.group(nowUs, sizeBytes, flow);
    if (arrivalUs === LOST) return LOST;
    if (arrivalUs < direction.lastArrivalUs) arrivalUs = direction.lastArrivalUs;
    const ackUs = arrivalUs + back.typicalUs;
    inFlight.push(ackUs, sizeBytes, nowUs);
    // With a rate limit, acknowledgements of earlier packets in the queue keep postponing the timeout.
    if (!path.hasNetemRate) timeout.sent(nowUs, ackUs);
    return arrivalUs;
  }

  /**
   * Sends a message that does not fit into the window, or that follows such a message. The rest goes out as
   * acknowledgements arrive.
   *
   * Model: on a path without packet loss, the arrival time of a message that spans several TCP windows is calculated when the
   * message is sent. Later changes to the network delay do not affect that message.
   *
   * @returns the message's arrival, or LOST
   */
  private transmitInRounds(startUs: number, sizeBytes: number): number {
    const { direction, inFlight } = this;
    const { path, window, back } = direction;
    const { nowUs } = this.simulator;
    if (path.hasRate) return LOST;
    let atUs = startUs;
    let leftBytes = sizeBytes;
    let arrivalUs = direction.lastArrivalUs;
    for (;;) {
      const inFlightBytes = inFlight.bytes;
      const { cwndBytes } = window;
      inFlight.processAcks(atUs);
      const roomBytes = window.cwndBytes - inFlight.bytes;
      // To avoid silly window syndrome, TCP waits until there is room for a whole segment.
      if (inFlight.bytes > 0 && roomBytes < leftBytes && roomBytes < window.segmentBytes) {
        atUs = inFlight.nextAckUs;
        continue;
      }
      const partBytes = Math.min(roomBytes, leftBytes);
      const partArrivalUs = atUs === nowUs ? path.group(atUs, partBytes) : path.groupLater(atUs, partBytes);
      // Only the first part can find the queue full, and then nothing has been sent.
      if (partArrivalUs === LOST) return LOST;
      if (partArrivalUs > arrivalUs) arrivalUs = partArrivalUs;
      inFlight.push(arrivalUs + back.typicalUs, partBytes, nowUs);
      // While the window grows, each acknowledgement releases more bytes than it covers, so more are in flight.
      if (roomBytes > 0) window.sent(0, inFlightBytes + ((window.cwndBytes - cwndBytes) * partBytes) / roomBytes);
      leftBytes -= partBytes;
      if (leftBytes === 0) break;
    }
    direction.onTransfer?.(sizeBytes, atUs - startUs);
    this.nextSendUs = atUs;
    window.lastSendUs = atUs;
    return arrivalUs;
  }
}

/**
 * The data in flight in one direction of a connection, on a path that loses nothing.
 *
 * Acknowledgements need no events there: their arrival is known when the data is sent, and is looked up here later.
 */
class InFlight {
  /** Sent and not yet acknowledged at the time of the last `processAcks`. */
  bytes = 0;
  private readonly window: Window;
  /** When the acknowledgement arrives, and the size of what it covers. */
  private readonly sent = new NumberPairs();
  /** Index of the first entry that counts in the window. Earlier ones are kept, as `processAcks` may run ahead of the clock. */
  private head = 0;
  /** When the last acknowledgement arrives. */
  private lastAckUs = 0;

  /** @param window grows with each acknowledgement */
  constructor(window: Window) {
    this.window = window;
  }

  /** When the next acknowledgement arrives, µs. Valid only while something is in flight. */
  get nextAckUs(): number {
    return this.sent.firstAt(this.head);
  }

  /** When the first acknowledgement after `nowUs` arrives, even if `processAcks` has run past it; `nowUs` if there is none. */
  nextAckAfter(nowUs: number): number {
    const { sent } = this;
    let i = 0;
    while (i < sent.length && sent.firstAt(i) <= nowUs) i++;
    return i < sent.length ? sent.firstAt(i) : nowUs;
  }

  /** Processes all acknowledgements up to `atUs`, which may lie in the future. An earlier time than before changes nothing. */
  processAcks(atUs: number): void {
    const { sent, window } = this;
    while (this.head < sent.length && sent.firstAt(this.head) <= atUs) {
      const size = sent.secondAt(this.head);
      window.acknowledged(size);
      if (window.mayGrow) window.grow(size);
      this.bytes -= size;
      this.head++;
    }
  }

  /** Records data that was sent and will be acknowledged at `ackUs`, or later if earlier data is. */
  push(ackUs: number, sizeBytes: number, nowUs: number): void {
    const { sent } = this;
    if (this.lastAckUs <= nowUs && this.head === sent.length) {
      // The usual case.
      sent.clear();
      this.head = 0;
    }
    for (; this.head > 0 && sent.firstAt(0) <= nowUs; this.head--) sent.shift();
    if (ackUs > this.lastAckUs) this.lastAckUs = ackUs;
    sent.push(this.lastAckUs, sizeBytes);
    this.bytes += sizeBytes;
    this.window.sent(sizeBytes, this.bytes);
  }

  /** Sent and not yet acknowledged, bytes. */
  unacknowledgedBytes(nowUs: number): number {
    this.processAcks(nowUs);
    const { sent } = this;
    let bytes = 0;
    for (let i = sent.length - 1; i >= 0 && sent.firstAt(i) > nowUs; i--) bytes += sent.secondAt(i);
    return bytes;
  }
}

/** Linux's TCP_TIMEOUT_MIN, two timer ticks of 4 ms: the minimum that a tail loss probe waits in addition to two round trips. */
const PROBE_FLOOR_US = 8_000;

/**
 * A retransmission timeout on a path that loses nothing, caused by a sudden increase of the latency.
 *
 * The kernel first sends a tail loss probe. If the timeout expires as well, it assumes that everything in flight is lost,
 * shrinks the window to one segment, sends the oldest segment again and waits. New data goes out only after the first
 * acknowledgement, which shows that nothing was lost (F-RTO) and undoes the rest. A stream of small messages is therefore
 * silent from the timeout until one round trip after the increase.
 * Source: RFC 6298, RFC 5682, RFC 8985 §7; Linux tcp_schedule_loss_probe, tcp_enter_loss.
 *
 * Model: the packets that TCP retransmits spuriously after a sudden increase in delay do not use any bandwidth. This matters only
 * if the delay grows by more than 200 ms during a run.
 */
class SpuriousTimeout {
  private readonly rtt: RttEstimate;
  // These fields describe the latest segment that will time out, from its sending until its acknowledgement.
  /** When the tail loss probe is sent. The silence begins `rtoUs` later, and ends at `firstAckUs`. */
  private probeUs = 0;
  /** When the oldest segment would time out; the probe is sent no later. */
  private oldestTimeoutUs = 0;
  private rtoUs = 0;
  private probeDelayUs = 0;
  private firstAckUs = 0;

  constructor(rtt: RttEstimate) {
    this.rtt = rtt;
  }

  /** The earliest time at which data that is ready at `nowUs` may leave. */
  silentUntil(nowUs: number): number {
    return nowUs < this.firstAckUs && nowUs >= this.probeUs + this.rtoUs ? this.firstAckUs : nowUs;
  }

  /** Records data that leaves at `nowUs` and is acknowledged at `ackUs`. */
  sent(nowUs: number, ackUs: number): void {
    if (nowUs < this.firstAckUs) {
      this.postponeProbe(nowUs);
      return;
    }
    const rttUs = ackUs - nowUs;
    // No timeout is shorter than the minimum.
    if (rttUs > MIN_RTO_US) this.trackIfLate(nowUs, ackUs);
    this.rtt.sample(rttUs);
  }

  /** More data postpones the probe. But with a second segment in flight, the probe also waits for less time. */
  private postponeProbe(nowUs: number): void {
    if (nowUs < this.probeUs) this.probeUs = Math.min(nowUs + this.probeDelayUs, this.oldestTimeoutUs);
  }

  /** Begins to track the segment if its acknowledgement comes after the timeout. */
  private trackIfLate(nowUs: number, ackUs: number): void {
    const { timeoutUs, smoothedUs } = this.rtt;
    if (ackUs - nowUs <= timeoutUs) return;
    this.rtoUs = timeoutUs;
    this.oldestTimeoutUs = nowUs + timeoutUs;
    this.probeDelayUs = Math.round(2 * smoothedUs) + PROBE_FLOOR_US;
    // The acknowledgement of a single segment may be delayed on purpose, so the probe waits longer.
    this.probeUs = Math.min(nowUs + Math.round(2 * smoothedUs) + MIN_RTO_US, this.oldestTimeoutUs);
    this.firstAckUs = ackUs;
  }
}
