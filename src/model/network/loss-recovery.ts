/*
 * TCP's congestion control after a loss. The *scoreboard* knows which segments are in flight, acknowledged or lost; segments
 * are numbered 0, 1, 2, ... From the first loss on, the window counts packets: a small packet is *charged*, or *padded*, as a
 * full one. A retransmission or timeout is *spurious* if the original packet was only late.
 */

import type { Scoreboard } from './scoreboard.ts';
import type { Window } from './sender.ts';
import { SEGMENT_BYTES } from './tcp.ts';

/** What one acknowledgement has told the sender. */
export interface Feedback {
  /** The bytes that the newly acknowledged segments occupied in the window. */
  readonly deliveredBytes: number;
  /** Whether the cumulative acknowledgement has advanced. */
  readonly hasAdvanced: boolean;
  /** The number of the first newly acknowledged segment that was sent only once; Infinity if there is none. */
  readonly oldestOriginal: number;
  /** The echoed TCP timestamp: when the echoed packet was sent. */
  readonly echoUs: number;
  /** The size of a new packet. */
  readonly packetBytes: number;
}

/**
 * What losses do to the congestion window: fast recovery with proportional rate reduction, slow start after a timeout, and undoing
 * either if timestamps, duplicate SACKs or F-RTO show that nothing was lost.
 *
 * With a narrow window, a retransmission travels alone, and no probe is sent during a recovery. If it or its acknowledgement is lost
 * too, only the timeout helps. That is why 10 % of loss is far worse than five times 2 %.
 * Source: RFC 6937, 3522, 3708 and 5682; Linux, tcp_input.c (tcp_fastretrans_alert, tcp_cwnd_reduction, tcp_process_loss).
 */
export class LossRecovery {
  state: 'open' | 'fast-recovery' | 'timed-out' = 'open';
  /** F-RTO: new data goes before retransmissions, to find out whether the timeout was spurious. */
  sendsNewDataFirst = false;
  private readonly window: Window;
  private readonly scoreboard: Scoreboard;
  /** The state lasts until all segments before this number are acknowledged. */
  private recoveryPoint = 0;
  /** The window before the reduction. */
  private priorCwndBytes = 0;
  private priorSsthreshBytes = 0;
  private mayUndo = false;
  /** Since the reduction: the time of the first retransmission, and how many of them were not reported as duplicates. */
  private firstRetransmissionUs: number | undefined = undefined;
  private neededRetransmissions = 0;
  private frto: 'off' | 'first-ack' | 'second-ack' = 'off';
  /** Delivered and sent during this fast recovery. */
  private deliveredBytes = 0;
  private sentBytes = 0;

  constructor(window: Window, scoreboard: Scoreboard) {
    this.window = window;
    this.scoreboard = scoreboard;
  }

  /** What is in flight, as the window counts it. */
  get inFlightBytes(): number {
    return this.window.countsPackets ? this.scoreboard.inFlightPaddedBytes : this.scoreboard.inFlightBytes;
  }

  /** True until the first retransmission of a fast recovery, which needs no room in the window. */
  get mustRetransmit(): boolean {
    return this.state === 'fast-recovery' && this.sentBytes === 0;
  }

  sent(chargeBytes: number): void {
    this.sentBytes += chargeBytes;
  }

  retransmitted(chargeBytes: number, nowUs: number): void {
    this.sent(chargeBytes);
    this.firstRetransmissionUs ??= nowUs;
    this.neededRetransmissions++;
  }

  /** The receiver has got a retransmitted packet twice. */
  duplicateReported(): void {
    if (this.neededRetransmissions > 0) this.neededRetransmissions--;
  }

  /** A tail loss probe has repaired a loss. */
  probeWasNeeded(): void {
    if (this.state !== 'open') return;
    this.reduceThreshold();
    this.mayUndo = false;
    this.window.cwndBytes = this.window.ssthreshBytes;
  }

  /** Adjusts the state and the window to an acknowledgement, which the scoreboard must have recorded already. */
  acknowledged(feedback: Feedback, nowUs: number): void {
    const { scoreboard, window } = this;
    const { deliveredBytes, hasAdvanced, packetBytes } = feedback;
    // An echo from before the first retransmission shows that the original has arrived (RFC 3522).
    const wasOnlyLate = hasAdvanced && feedback.echoUs < (this.firstRetransmissionUs ?? 0);
    // With retransmissions in flight, it is too early to undo. But nothing more counts as lost.
    const defersUndo =
      wasOnlyLate && this.state === 'fast-recovery' && !this.hasRecovered && scoreboard.retransmittedCount > 0;
    if (defersUndo) scoreboard.expectLatePackets();
    else if (this.mayUndo) this.undoIfSpurious(feedback, wasOnlyLate);
    // F-RTO: the first acknowledgement after a timeout releases new data, and the second ends the test.
    this.sendsNewDataFirst = this.frto === 'first-ack' && hasAdvanced && !this.hasRecovered;
    if (this.sendsNewDataFirst) this.frto = 'second-ack';
    else if (this.frto === 'second-ack') this.frto = 'off';
    // End a finished recovery, look for new losses, and resize the window.
    if (this.state !== 'open' && this.hasRecovered) this.end();
    const hasNewLosses = !defersUndo && this.detectLosses(nowUs);
    if (this.state === 'fast-recovery') this.reduceRate(deliveredBytes, hasAdvanced && !hasNewLosses);
    else if (hasAdvanced || (scoreboard.hasSeenReordering && deliveredBytes > 0))
      window.grow(deliveredBytes, packetBytes);
  }

  /** The reordering window of a segment has passed. */
  reorderingTimedOut(nowUs: number): void {
    const { state } = this;
    if (this.detectLosses(nowUs) && state !== this.state) this.reduceRate(this.window.segmentBytes, false);
  }

  /** @param isFirst false if the same segment has timed out before */
  timedOut(isFirst: boolean, nowUs: number): void {
    const { scoreboard, window } = this;
    if (this.state === 'open' || (this.state === 'timed-out' && isFirst)) this.reduceThreshold();
    this.frto = this.state === 'open' || !isFirst ? 'first-ack' : 'off';
    this.sendsNewDataFirst = false;
    this.state = 'timed-out';
    this.recoveryPoint = scoreboard.nextNumber;
    scoreboard.markTimedOut(nowUs);
    window.cwndBytes = this.inFlightBytes + window.chargeOf(Math.min(scoreboard.oldest!.bytes, window.segmentBytes));
  }

  private get hasRecovered(): boolean {
    return this.scoreboard.ackedUpTo >= this.recoveryPoint;
  }

  private undoIfSpurious({ oldestOriginal }: Feedback, wasOnlyLate: boolean): void {
    const { scoreboard, window, state } = this;
    const allWereDuplicates = this.firstRetransmissionUs !== undefined && this.neededRetransmissions === 0;
    const originalArrived = this.frto !== 'off' && oldestOriginal < this.recoveryPoint;
    if (!allWereDuplicates && !originalArrived && !(wasOnlyLate && state !== 'open')) return;
    if (!allWereDuplicates || state === 'timed-out') scoreboard.unmarkLost();
    window.cwndBytes = Math.max(window.cwndBytes, this.priorCwndBytes);
    window.ssthreshBytes = Math.max(window.ssthreshBytes, this.priorSsthreshBytes);
    this.mayUndo = false;
    this.frto = 'off';
    this.state = 'open';
  }

  private end(): void {
    if (this.state === 'fast-recovery') this.window.cwndBytes = this.window.ssthreshBytes;
    this.frto = 'off';
    this.state = 'open';
    this.scoreboard.recovered();
  }

  /**
   * Marks lost segments, and begins a fast recovery unless the current recovery covers them.
   *
   * @returns whether there are new losses
   */
  private detectLosses(nowUs: number): boolean {
    const { scoreboard, state } = this;
    const lost = scoreboard.markLost(nowUs, state !== 'open');
    if (state === 'open' ? scoreboard.lostCount > 0 : state === 'timed-out' && lost === 'retransmission') {
      this.reduceThreshold();
      this.state = 'fast-recovery';
      this.frto = 'off';
      this.recoveryPoint = scoreboard.nextNumber;
      this.deliveredBytes = 0;
      this.sentBytes = 0;
    }
    return lost !== 'nothing';
  }

  private reduceThreshold(): void {
    const { window, scoreboard } = this;
    // Linux's window has grown with the number of packets, however small they were.
    if (!window.countsPackets)
      window.cwndBytes = Math.max(window.cwndBytes, scoreboard.inFlightPaddedBytes + SEGMENT_BYTES);
    this.priorCwndBytes = window.cwndBytes;
    this.priorSsthreshBytes = window.ssthreshBytes;
    this.mayUndo = true;
    this.firstRetransmissionUs = undefined;
    this.neededRetransmissions = 0;
    window.halveThreshold();
  }

  /**
   * Proportional rate reduction. With more than ssthresh in flight, the recovery may send delivered * ssthresh / prior cwnd
   * bytes in total. Otherwise it may send as much as was delivered, up to ssthresh in flight.
   *
   * @param isSafeAck the acknowledgement has advanced and shown no new loss, which allows one more packet
   */
  private reduceRate(deliveredBytes: number, isSafeAck: boolean): void {
    if (deliveredBytes === 0) return;
    const { window, inFlightBytes } = this;
    const { ssthreshBytes, segmentBytes } = window;
    this.deliveredBytes += deliveredBytes;
    const proportionalBytes =
      Math.ceil((this.deliveredBytes * ssthreshBytes) / this.priorCwndBytes / segmentBytes) * segmentBytes;
    const conservedBytes =
      Math.max(this.deliveredBytes - this.sentBytes, deliveredBytes) + (isSafeAck ? segmentBytes : 0);
    window.cwndBytes =
      inFlightBytes > ssthreshBytes
        ? inFlightBytes + Math.max(proportionalBytes - this.sentBytes, 0)
        : Math.min(inFlightBytes + conservedBytes, ssthreshBytes);
  }
}
