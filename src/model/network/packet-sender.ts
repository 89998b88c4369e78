import type { Handler, Simulator } from '../../engine/index.js';
import { LOST } from './netem.js';
import { RetransmissionTimer } from './retransmission-timer.js';
import { SendQueue } from './send-queue.js';
import type { Direction, Sender } from './sender.js';
import { autosizedBytes, DUPLICATE_THRESHOLD, packetsOf } from './tcp.js';

interface Segment {
  readonly number: number;
  readonly bytes: number;
  /** Messages that end in this segment. */
  readonly messages: readonly unknown[];
  sentUs: number;
  /** Number of the latest segment that existed at that time. */
  sentAfter: number;
  /** What it takes of the window: see `Window.chargeOf`. */
  readonly chargeBytes: number;
  /** Counted as in flight. */
  flying: boolean;
  lost: boolean;
  retransmitted: boolean;
  /** True once the receiver has it. */
  arrived: boolean;
  /** True once the sender knows that it has arrived. */
  acked: boolean;
}

interface Acknowledgement {
  /** All segments before this number have arrived. */
  readonly upTo: number;
  readonly segment: Segment;
}

/** The part of the other end that deals with segments. */
export interface Receiver {
  /** True if no process receives what arrives here. */
  refuses(): boolean;
  receive(message: unknown): void;
}

/**
 * TCP, simulated packet by packet, for a direction in which packets may get lost or have to wait for the interface. There
 * are acknowledgements and retransmissions, and data behind a gap has to wait.
 *
 * It follows Linux's sender in outline: selective acknowledgements, fast retransmit by RACK, and a `RetransmissionTimer`.
 *
 * Model: TCP has no undo of spurious window reductions and no delayed acknowledgements, and RACK's allowance for reordering
 * does not grow. A tail loss probe always repeats the last packet, and there is none for what a full queue has dropped.
 */
export class PacketSender implements Sender {
  private readonly simulator: Simulator;
  private readonly direction: Direction;
  private readonly receiver: Receiver;
  private readonly timer: RetransmissionTimer;
  private readonly unsent = new SendQueue();
  /** All segments sent, oldest first. */
  private readonly segments: Segment[] = [];
  /** Index in `segments` of the oldest unacknowledged one. Those before it are removed from time to time. */
  private oldest = 0;
  /** Number of the latest segment that was acknowledged, overtaken or counted as lost. All later ones were sent once, and are under way. */
  private latestDecided = -1;
  private nextNumber = 0;
  /** Number of the next segment that the receiver is waiting for. */
  private expected = 0;
  private flyingBytes = 0;
  /** Sent or waiting, and not acknowledged. */
  unacknowledgedBytes = 0;
  /** Fast recovery lasts until this segment number is acknowledged. */
  private recoveryPoint = 0;
  /** The latest time at which any acknowledged segment was sent, and that segment's RTT. */
  private latestAckedSentUs = 0;
  private latestRttUs = 0;
  /** When segments that were overtaken are looked at again, µs. */
  private lookAgainUs = 0;
  private waitsForInterface = false;
  private readonly onRoom: Handler<undefined> = () => {
    this.waitsForInterface = false;
    if (this.direction.path.from.powered) this.pump();
  };

  /**
   * @param other.gaveUp called when the last retransmission has timed out
   * @param other.breakAfterUs how long something may stay unacknowledged; default: TCP's own limit
   */
  constructor(
    simulator: Simulator,
    direction: Direction,
    other: { readonly receiver: Receiver; readonly gaveUp: () => void; readonly breakAfterUs?: number | undefined },
  ) {
    this.simulator = simulator;
    this.direction = direction;
    this.receiver = other.receiver;
    this.timer = new RetransmissionTimer(simulator, {
      rttUs: direction.typicalRttUs,
      breakAfterUs: other.breakAfterUs,
      probe: () => this.probe(),
      timedOut: (isFirst) => this.timedOut(isFirst),
      gaveUp: other.gaveUp,
    });
  }

  private get packetBytes(): number {
    const { path, window } = this.direction;
    return path.autosizes
      ? autosizedBytes(window.cwndBytes, window.ssthreshBytes, this.timer.srttUs)
      : window.segmentBytes;
  }

  get busy(): boolean {
    return this.oldest < this.segments.length || this.hasUnsent;
  }

  get isStalled(): boolean {
    return this.timer.isStalled;
  }

  get hasUnsent(): boolean {
    return !this.unsent.isEmpty;
  }

  send(message: unknown, sizeBytes: number, goesAhead: boolean): true {
    if (!this.busy) this.direction.window.restartAfterIdle(this.simulator.nowUs, this.timer.timeoutUs);
    this.unacknowledgedBytes += sizeBytes;
    this.unsent.push(message, sizeBytes, goesAhead);
    this.pump();
    return true;
  }

  stop(): void {
    this.segments.length = 0;
    this.unsent.clear();
    this.oldest = 0;
    this.unacknowledgedBytes = 0;
    this.timer.reset();
  }

  /** Sends what the window has room for: lost segments first, then new data. */
  private pump(): void {
    const { segments } = this;
    for (let i = this.oldest, last = this.lastDecidedIndex; i <= last; i++) {
      const segment = segments[i]!;
      if (!segment.lost || segment.acked) continue;
      if (!this.hasRoomFor(segment.chargeBytes)) return;
      segment.retransmitted = true;
      this.transmit(segment);
    }
    // Linux counts the window in packets. After a timeout it is one, however small, so new data waits until that is acknowledged.
    if (this.isStalled) return;
    while (this.hasUnsent) {
      const bytes = this.unsent.nextBytes(this.packetBytes);
      if (!this.hasRoomFor(this.direction.window.chargeOf(bytes)) || this.isHeld()) return;
      const segment = this.take(bytes);
      segments.push(segment);
      this.transmit(segment);
      this.direction.window.sent(bytes, this.flyingBytes);
      this.planProbe();
    }
  }

  /** No later packet will show that the last ones are lost. That needs a probe, unless a loss is being repaired already. */
  private planProbe(): void {
    const { segments, oldest, direction } = this;
    if ((direction.path.clean && direction.back.clean) || this.lastDecidedIndex >= oldest) return;
    this.timer.planProbe(oldest === segments.length - 1);
  }

  private probe(): void {
    const last = this.segments.at(-1)!;
    if (!last.flying) return;
    this.flyingBytes -= last.chargeBytes;
    last.retransmitted = true;
    this.transmit(last);
  }

  private take(bytes: number): Segment {
    return {
      number: this.nextNumber++,
      bytes,
      messages: this.unsent.take(bytes),
      chargeBytes: this.direction.window.chargeOf(bytes),
      sentUs: 0,
      sentAfter: 0,
      flying: false,
      lost: false,
      retransmitted: false,
      arrived: false,
      acked: false,
    };
  }

  private hasRoomFor(bytes: number): boolean {
    return this.flyingBytes === 0 || this.flyingBytes + bytes <= this.direction.window.cwndBytes;
  }

  /** TCP small queues: true while two packets wait at the interface. Sending resumes by itself once the first has left. */
  private isHeld(): boolean {
    const { direction, simulator } = this;
    if (!direction.path.smallQueues) return false;
    const untilUs = direction.flow.heldUntilUs(simulator.nowUs);
    if (untilUs === simulator.nowUs) return false;
    if (!this.waitsForInterface) {
      this.waitsForInterface = true;
      simulator.scheduleAt(Math.ceil(untilUs), this.onRoom, undefined);
    }
    return true;
  }

  private transmit(segment: Segment): void {
    const { simulator, direction } = this;
    segment.sentUs = simulator.nowUs;
    segment.sentAfter = this.nextNumber - 1;
    direction.window.lastSendUs = simulator.nowUs;
    segment.lost = false;
    segment.flying = true;
    this.flyingBytes += segment.chargeBytes;
    this.timer.start();
    const arrivalUs = direction.path.packet(simulator.nowUs, segment.bytes, direction.flow);
    if (arrivalUs === LOST) return;
    // Segments must not overtake messages that `CleanSender` has sent.
    simulator.scheduleAt(Math.max(arrivalUs, direction.lastArrivalUs), this.segmentArrives, segment);
  }

  private readonly segmentArrives = (segment: Segment): void => {
    const { receiver, simulator, segments } = this;
    if (receiver.refuses() || segments.length === 0) return;
    segment.arrived = true;
    const complete: unknown[] = [];
    const base = segments[0]!.number;
    for (let next = segments[this.expected - base]; next?.arrived; next = segments[this.expected - base]) {
      complete.push(...next.messages);
      this.expected++;
    }
    const ackUs = this.direction.back.packet(simulator.nowUs, 0);
    if (ackUs !== LOST) simulator.scheduleAt(ackUs, this.acknowledgementArrives, { upTo: this.expected, segment });
    for (const message of complete) receiver.receive(message);
  };

  private readonly acknowledgementArrives = (ack: Acknowledgement): void => {
    const { segments } = this;
    if (segments.length === 0 || !this.direction.path.from.powered) return;
    const base = segments[0]!.number;
    let ackedBytes = 0;
    if (!ack.segment.acked) {
      const { sentUs, sentAfter, retransmitted } = ack.segment;
      const sinceUs = this.simulator.nowUs - sentUs;
      if (!retransmitted) this.timer.sample(sinceUs);
      // An acknowledgement that is faster than any measured round trip belongs to the first transmission.
      if (sentUs >= this.latestAckedSentUs && (!retransmitted || sinceUs >= this.leastRttUs)) {
        this.latestAckedSentUs = sentUs;
        this.latestRttUs = sinceUs;
        this.latestDecided = Math.max(this.latestDecided, sentAfter);
      }
      ackedBytes += this.acknowledge(ack.segment);
    }
    const before = this.oldest;
    for (let i = this.oldest; i < ack.upTo - base; i++) ackedBytes += this.acknowledge(segments[i]!);
    while (this.oldest < segments.length && segments[this.oldest]!.acked) this.oldest++;
    const progress = this.oldest > before;
    if (progress) {
      this.cutOff();
      this.timer.reset();
      if (this.flyingBytes > 0) this.timer.start();
      this.planProbe();
    }
    const inRecovery = (segments[this.oldest]?.number ?? this.nextNumber) < this.recoveryPoint;
    if (!inRecovery && ackedBytes > 0) {
      this.direction.window.grow(ackedBytes, this.flyingBytes + ackedBytes, this.packetBytes);
    }
    if (this.busy && (this.marksLost() || progress || ackedBytes > 0)) this.pump();
  };

  private acknowledge(segment: Segment): number {
    if (segment.acked) return 0;
    segment.acked = true;
    this.latestDecided = Math.max(this.latestDecided, segment.number);
    segment.lost = false;
    this.unacknowledgedBytes -= segment.bytes;
    this.direction.window.acknowledged(segment.bytes);
    if (segment.flying) {
      segment.flying = false;
      this.flyingBytes -= segment.chargeBytes;
    }
    return segment.chargeBytes;
  }

  /**
   * Marks segments as lost that an acknowledged one has overtaken: a quarter of an RTT after they were due, or at once if three
   * have, or if they were retransmitted (RACK: RFC 8985). Returns whether there were any.
   */
  private marksLost(): boolean {
    const { segments } = this;
    let overtaken = 0;
    let found = false;
    for (let i = this.lastDecidedIndex; i >= this.oldest; i--) {
      const segment = segments[i]!;
      if (segment.acked) overtaken += packetsOf(segment.bytes);
      else if (segment.flying && this.isLost(segment, overtaken)) {
        this.loses(segment);
        found = true;
      }
    }
    if (found && segments[this.oldest]!.number >= this.recoveryPoint) {
      const { window } = this.direction;
      window.halveThreshold();
      window.cwndBytes = window.ssthreshBytes;
      this.recoveryPoint = this.nextNumber;
      // The first retransmission goes out even if the window has no room.
      const first = segments.find((segment) => segment.lost)!;
      first.retransmitted = true;
      this.transmit(first);
    }
    return found;
  }

  /** If it is too early to tell, this looks again when it is time. @param overtaken by how many packets */
  private isLost({ sentUs, retransmitted }: Segment, overtaken: number): boolean {
    const { simulator } = this;
    const isEarlier = sentUs < this.latestAckedSentUs;
    if (retransmitted) return isEarlier;
    if (overtaken >= DUPLICATE_THRESHOLD) return true;
    if (!isEarlier && (overtaken === 0 || sentUs > this.latestAckedSentUs)) return false;
    const dueUs = sentUs + this.latestRttUs + Math.ceil(this.leastRttUs / 4);
    if (simulator.nowUs >= dueUs) return true;
    if (this.lookAgainUs <= simulator.nowUs) {
      this.lookAgainUs = dueUs;
      simulator.scheduleAt(dueUs, this.lookAgain, undefined);
    }
    return false;
  }

  private readonly lookAgain = (): void => {
    if (this.busy && this.marksLost()) this.pump();
  };

  /** The estimate stands in until there is a sample. */
  private get leastRttUs(): number {
    return Math.min(this.timer.leastRttUs, this.timer.srttUs);
  }

  /** Where in `segments` the search for lost ones can end; negative if there is nothing to search. */
  private get lastDecidedIndex(): number {
    return this.segments.length === 0 ? -1 : this.latestDecided - this.segments[0]!.number;
  }

  private loses(segment: Segment): void {
    segment.lost = true;
    this.latestDecided = Math.max(this.latestDecided, segment.number);
    segment.flying = false;
    this.flyingBytes -= segment.chargeBytes;
  }

  private timedOut(isFirst: boolean): void {
    const { window } = this.direction;
    if (isFirst) window.halveThreshold();
    window.cwndBytes = window.segmentBytes;
    this.recoveryPoint = 0;
    for (const segment of this.segments.slice(this.oldest)) {
      if (segment.acked) continue;
      if (segment.flying) this.loses(segment);
      segment.lost = true;
      segment.retransmitted = false;
    }
    this.pump();
  }

  private cutOff(): void {
    if (this.oldest < this.segments.length && this.oldest < 1024) return;
    this.segments.splice(0, this.oldest);
    this.oldest = 0;
  }
}
