import type { Scoreboard } from './scoreboard.js';
import type { Window } from './sender.js';
import { SEGMENT_BYTES } from './tcp.js';

/** What one acknowledgement has told the sender. */
export interface Feedback {
  /** What the newly acknowledged segments took of the window. */
  readonly deliveredBytes: number;
  /** Whether the oldest segment is among them. */
  readonly hasAdvanced: boolean;
  /** The oldest of them that was sent only once; Infinity if there is none. */
  readonly oldestOriginal: number;
  /** When the packet was sent whose timestamp it echoes. */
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
  /** F-RTO: new data goes before retransmissions, to find out whether the timeout was needless. */
  sendsNewDataFirst = false;
  private readonly window: Window;
  private readonly board: Scoreboard;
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

  constructor(window: Window, board: Scoreboard) {
    this.window = window;
    this.board = board;
  }

  /** What is in flight, as the window counts it. */
  get flyingBytes(): number {
    return this.window.countsPackets ? this.board.flyingWholeBytes : this.board.flyingBytes;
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

  /** Call it when the scoreboard knows of the acknowledgement. */
  acknowledged(feedback: Feedback, nowUs: number): void {
    const { board, window } = this;
    const { deliveredBytes, hasAdvanced, packetBytes } = feedback;
    const wasOnlyLate = hasAdvanced && feedback.echoUs < (this.firstRetransmissionUs ?? 0);
    // With retransmissions in flight, it is too early to undo. But nothing more counts as lost.
    const waits = wasOnlyLate && this.state === 'fast-recovery' && !this.hasRecovered && board.retransmittedCount > 0;
    if (waits) board.expectLatePackets();
    else if (this.mayUndo) this.undoIfNeedless(feedback, wasOnlyLate);
    this.sendsNewDataFirst = this.frto === 'first-ack' && hasAdvanced && !this.hasRecovered;
    if (this.sendsNewDataFirst) this.frto = 'second-ack';
    else if (this.frto === 'second-ack') this.frto = 'off';
    if (this.state !== 'open' && this.hasRecovered) this.end();
    const hasLost = !waits && this.findsLosses(nowUs);
    if (this.state === 'fast-recovery') this.reduceRate(deliveredBytes, hasAdvanced && !hasLost);
    else if (hasAdvanced || (board.hasSeenReordering && deliveredBytes > 0)) window.grow(deliveredBytes, packetBytes);
  }

  /** The reordering window of a segment has passed. */
  reorderingTimedOut(nowUs: number): void {
    const { state } = this;
    if (this.findsLosses(nowUs) && state !== this.state) this.reduceRate(this.window.segmentBytes, false);
  }

  /** @param isFirst false if the same segment has timed out before */
  timedOut(isFirst: boolean, nowUs: number): void {
    const { board, window } = this;
    if (this.state === 'open' || (this.state === 'timed-out' && isFirst)) this.reduceThreshold();
    this.frto = this.state === 'open' || !isFirst ? 'first-ack' : 'off';
    this.sendsNewDataFirst = false;
    this.state = 'timed-out';
    this.recoveryPoint = board.nextNumber;
    board.markTimedOut(nowUs);
    window.cwndBytes = this.flyingBytes + window.chargeOf(Math.min(board.oldest!.bytes, window.segmentBytes));
  }

  private get hasRecovered(): boolean {
    return this.board.ackedUpTo >= this.recoveryPoint;
  }

  private undoIfNeedless({ oldestOriginal }: Feedback, wasOnlyLate: boolean): void {
    const { board, window, state } = this;
    const allWereDuplicates = this.firstRetransmissionUs !== undefined && this.neededRetransmissions === 0;
    const originalArrived = this.frto !== 'off' && oldestOriginal < this.recoveryPoint;
    if (!allWereDuplicates && !originalArrived && !(wasOnlyLate && state !== 'open')) return;
    if (!allWereDuplicates || state === 'timed-out') board.unmarkLost();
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
    this.board.recovered();
  }

  /** Begins a fast recovery if there are losses that none deals with yet. @returns whether there are new ones */
  private findsLosses(nowUs: number): boolean {
    const { board, state } = this;
    const lost = board.markLost(nowUs, state !== 'open');
    if (state === 'open' ? board.lostCount > 0 : state === 'timed-out' && lost === 'retransmission') {
      this.reduceThreshold();
      this.state = 'fast-recovery';
      this.frto = 'off';
      this.recoveryPoint = board.nextNumber;
      this.deliveredBytes = 0;
      this.sentBytes = 0;
    }
    return lost !== 'nothing';
  }

  private reduceThreshold(): void {
    const { window, board } = this;
    // Linux's window has grown with the number of packets, however small they were.
    if (!window.countsPackets) window.cwndBytes = Math.max(window.cwndBytes, board.flyingWholeBytes + SEGMENT_BYTES);
    this.priorCwndBytes = window.cwndBytes;
    this.priorSsthreshBytes = window.ssthreshBytes;
    this.mayUndo = true;
    this.firstRetransmissionUs = undefined;
    this.neededRetransmissions = 0;
    window.halveThreshold();
  }

  /** Above the threshold, less is sent than is delivered. Below it, as much, and one packet more if things are going well. */
  private reduceRate(deliveredBytes: number, isGoingWell: boolean): void {
    if (deliveredBytes === 0) return;
    const { window, flyingBytes } = this;
    const { ssthreshBytes, segmentBytes } = window;
    this.deliveredBytes += deliveredBytes;
    const shareBytes =
      Math.ceil((this.deliveredBytes * ssthreshBytes) / this.priorCwndBytes / segmentBytes) * segmentBytes;
    const conservedBytes =
      Math.max(this.deliveredBytes - this.sentBytes, deliveredBytes) + (isGoingWell ? segmentBytes : 0);
    window.cwndBytes =
      flyingBytes > ssthreshBytes
        ? flyingBytes + Math.max(shareBytes - this.sentBytes, 0)
        : Math.min(flyingBytes + conservedBytes, ssthreshBytes);
  }
}
