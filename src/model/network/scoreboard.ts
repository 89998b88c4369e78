import type { RttEstimate } from './sender.ts';
import { DUPLICATE_THRESHOLD, packetsOf, SEGMENT_BYTES } from './tcp.ts';

/** The payload of a packet as it was first sent. */
export interface Segment {
  readonly number: number;
  bytes: number;
  /** Messages that end in this segment. */
  readonly messages: unknown[];
  state: 'flying' | 'lost' | 'acked';
  /** When the segment was last transmitted. */
  sentUs: number;
  /** The index of that transmission among all transmissions of the sender. */
  order: number;
  /** The highest segment number at the time of that transmission. */
  sentAfter: number;
  /** The size in a window that counts packets: at least a full segment, or 0 if it shares the previous segment's packet. */
  paddedBytes: number;
  retransmitted: boolean;
  /** True once the receiver has it. */
  arrived: boolean;
}

/** The reordering window shrinks again after this many recoveries that were not spurious. Linux: TCP_RACK_RECOVERY_THRESH. */
const RECOVERIES_TO_SHRINK = 16;
const MAX_REORDERING_STEPS = 255;

/**
 * What a TCP sender knows about its segments: which are in flight, acknowledged or lost.
 *
 * A segment is lost if one that was sent later is acknowledged, and an RTT and the reordering window have passed (RACK). The window
 * grows with each round trip in which a retransmission turns out to be spurious. Source: RFC 8985; Linux, tcp_recovery.c.
 */
export class Scoreboard {
  /** Payload in flight. */
  inFlightBytes = 0;
  /** Payload in flight, with small packets counted as full packets. */
  inFlightPaddedBytes = 0;
  lostCount = 0;
  /** Retransmitted segments in flight. */
  retransmittedCount = 0;
  /** Packets that are acknowledged behind a gap. */
  sackedPackets = 0;
  nextNumber = 0;
  hasSeenReordering = false;
  /** After `markLost`: when a segment that was overtaken will count as lost; Infinity if there is none. */
  nextLossUs = Number.POSITIVE_INFINITY;
  private readonly rtt: RttEstimate;
  /** Oldest first. Those before `oldestIndex` are acknowledged, and are removed from time to time. */
  private readonly segments: Segment[] = [];
  private oldestIndex = 0;
  private transmissions = 0;
  /** The highest `order` that is acknowledged. A segment in flight with a lower `order` has been *overtaken*. */
  private rackOrder = -1;
  private rackRttUs = 0;
  /** All segments after this number were sent once, and have not been overtaken. */
  private lastSuspect = -1;
  private highestAcked = -1;
  /** The reordering window, in quarters of the minimum RTT. */
  private reorderingSteps = 1;
  private widenedUs = -1;
  private recoveriesToShrink = 0;

  constructor(rtt: RttEstimate) {
    this.rtt = rtt;
  }

  /** The first segment that is not acknowledged. */
  get oldest(): Segment | undefined {
    return this.oldestIndex < this.segments.length ? this.segments[this.oldestIndex] : undefined;
  }

  /** All segments before this number are acknowledged. */
  get ackedUpTo(): number {
    return this.oldest?.number ?? this.nextNumber;
  }

  at(number: number): Segment | undefined {
    return number >= this.ackedUpTo ? this.segments[this.segments.length - (this.nextNumber - number)] : undefined;
  }

  /** Adds a segment that is sent now. */
  add(messages: unknown[], bytes: number, nowUs: number): Segment {
    const number = this.nextNumber++;
    const segment: Segment = {
      number,
      bytes,
      messages,
      state: 'flying',
      sentUs: nowUs,
      order: this.transmissions++,
      sentAfter: number,
      paddedBytes: Math.max(bytes, SEGMENT_BYTES),
      retransmitted: false,
      arrived: false,
    };
    this.segments.push(segment);
    this.updateCounters(segment, 1);
    return segment;
  }

  /** Records a retransmission. */
  resend(segment: Segment, nowUs: number, sharesPacket: boolean): void {
    this.updateCounters(segment, -1);
    segment.state = 'flying';
    segment.retransmitted = true;
    segment.sentUs = nowUs;
    segment.order = this.transmissions++;
    segment.sentAfter = this.nextNumber - 1;
    segment.paddedBytes = sharesPacket ? 0 : Math.max(segment.bytes, SEGMENT_BYTES);
    this.updateCounters(segment, 1);
  }

  /** @param echoUs when the packet was sent whose timestamp the acknowledgement echoes */
  acknowledge(segment: Segment, nowUs: number, echoUs: number): void {
    const { number, sentUs, retransmitted } = segment;
    const rttUs = nowUs - sentUs;
    if (number < this.highestAcked && !retransmitted) this.hasSeenReordering = true;
    this.highestAcked = Math.max(this.highestAcked, number);
    // The acknowledgement may be for an earlier transmission of the segment, and then gives no RTT.
    const isOfEarlierCopy = retransmitted && (rttUs < this.rtt.minUs || (segment === this.oldest && echoUs < sentUs));
    if (!isOfEarlierCopy) {
      this.rackRttUs = rttUs;
      this.rackOrder = Math.max(this.rackOrder, segment.order);
      this.lastSuspect = Math.max(this.lastSuspect, segment.sentAfter);
    }
    this.setState(segment, 'acked');
    // Advance past the acknowledged prefix, and remove it once it is long or nothing else is left.
    for (let next = this.oldest; next?.state === 'acked'; next = this.oldest) {
      this.updateCounters(next, -1);
      this.oldestIndex++;
    }
    if (this.oldestIndex < this.segments.length && this.oldestIndex < 1024) return;
    this.segments.splice(0, this.oldestIndex);
    this.oldestIndex = 0;
  }

  /** The first lost segment from this number on. */
  nextLost(from: number): Segment | undefined {
    for (let number = from; this.lostCount > 0 && number < this.nextNumber; number++) {
      const segment = this.at(number);
      if (segment?.state === 'lost') return segment;
    }
    return undefined;
  }

  /**
   * Marks the segments that RACK considers lost by now.
   *
   * @returns `retransmission` if a retransmitted segment is among them, `data` if only others are
   */
  markLost(nowUs: number, isRecovering: boolean): 'nothing' | 'data' | 'retransmission' {
    this.nextLossUs = Number.POSITIVE_INFINITY;
    const { lostCount, retransmittedCount } = this;
    for (let number = this.ackedUpTo; number <= this.lastSuspect; number++) {
      const segment = this.at(number)!;
      if (segment.state !== 'flying' || segment.order > this.rackOrder) continue;
      const dueUs = segment.sentUs + this.rackRttUs + this.reorderingWindowUs(isRecovering);
      if (dueUs <= nowUs) this.setState(segment, 'lost');
      else this.nextLossUs = Math.min(this.nextLossUs, dueUs);
    }
    if (this.retransmittedCount < retransmittedCount) return 'retransmission';
    return this.lostCount > lostCount ? 'data' : 'nothing';
  }

  /** After a timeout, everything is lost but what has only just been sent. Linux: tcp_timeout_mark_lost. */
  markTimedOut(nowUs: number): void {
    const sinceUs = nowUs - Math.max(this.rackRttUs, this.rtt.minUs);
    for (const segment of this.segments) {
      if (segment.state !== 'flying') continue;
      if (segment === this.oldest || segment.sentUs <= sinceUs) this.setState(segment, 'lost');
    }
  }

  /** Counts all lost segments as in flight again, because they were only late. */
  unmarkLost(): void {
    for (let lost = this.nextLost(this.ackedUpTo); lost !== undefined; lost = this.nextLost(lost.number)) {
      this.setState(lost, 'flying');
    }
  }

  /** A segment that was counted as lost has arrived. Those that were sent with it are given time until the next `markLost`. */
  expectLatePackets(): void {
    this.hasSeenReordering = true;
    this.nextLossUs = Number.POSITIVE_INFINITY;
  }

  /** Called on a D-SACK: the receiver has got a retransmitted segment twice. */
  widenReorderingWindow(duplicate: Segment, nowUs: number): void {
    this.hasSeenReordering = true;
    // What was sent before the last widening says nothing about the window as it is now.
    if (duplicate.sentUs <= this.widenedUs) return;
    this.widenedUs = nowUs;
    this.reorderingSteps = Math.min(this.reorderingSteps + 1, MAX_REORDERING_STEPS);
    this.recoveriesToShrink = RECOVERIES_TO_SHRINK;
  }

  /** Call after a recovery that was not spurious. */
  recovered(): void {
    if (this.recoveriesToShrink > 0 && --this.recoveriesToShrink === 0) this.reorderingSteps = 1;
  }

  private reorderingWindowUs(isRecovering: boolean): number {
    if (!this.hasSeenReordering && (isRecovering || this.sackedPackets >= DUPLICATE_THRESHOLD)) return 0;
    return Math.ceil(Math.min((this.rtt.minUs / 4) * this.reorderingSteps, this.rtt.smoothedUs));
  }

  private setState(segment: Segment, state: Segment['state']): void {
    this.updateCounters(segment, -1);
    segment.state = state;
    this.updateCounters(segment, 1);
  }

  /** Adds a segment to the counters of its state, or subtracts it. */
  private updateCounters(segment: Segment, sign: 1 | -1): void {
    if (segment.state === 'lost') this.lostCount += sign;
    else if (segment.state === 'acked') this.sackedPackets += sign * packetsOf(segment.bytes);
    else {
      this.inFlightBytes += sign * segment.bytes;
      this.inFlightPaddedBytes += sign * segment.paddedBytes;
      if (segment.retransmitted) this.retransmittedCount += sign;
    }
  }
}
