import { NO_TIMER, type Simulator, type Timer } from '../../engine/index.ts';
import type { RttEstimate } from './sender.ts';
import { BREAK_AFTER_US, kernelExpiryUs, TIMER_SLACK_US } from './tcp.ts';

interface TimerParts {
  readonly rtt: RttEstimate;
  /** How long something may stay unacknowledged; default: TCP's own limit. */
  readonly breakAfterUs: number | undefined;
  /** Sends a tail loss probe: one more packet, even if the window is full. */
  readonly probe: () => void;
  /** Called on a retransmission timeout. `isFirst` is false if the same segment has timed out before. */
  readonly timedOut: (isFirst: boolean) => void;
  readonly gaveUp: () => void;
}

/**
 * What a TCP sender does when no acknowledgement comes: one tail loss probe, then timeouts that double up to 120 s, and at last
 * the end of the connection. Source: RFC 6298 and 8985; Linux, tcp_schedule_loss_probe and tcp_retransmit_timer.
 */
export class RetransmissionTimer {
  /** True if the running timer is that of a probe. */
  willProbe = false;
  private readonly simulator: Simulator;
  private readonly parts: TimerParts;
  private backoff = 1;
  private hasProbed = false;
  /** Since when an acknowledgement is due, µs; undefined if none is. */
  private waitsSinceUs: number | undefined = undefined;
  private expiresUs = 0;
  private timer: Timer = NO_TIMER;

  constructor(simulator: Simulator, parts: TimerParts) {
    this.simulator = simulator;
    this.parts = parts;
  }

  /** True from a timeout until the oldest packet is acknowledged. */
  get isStalled(): boolean {
    return this.backoff > 1;
  }

  /** Starts the timer, unless it is running. */
  start(): void {
    if (this.timer === NO_TIMER) this.restart();
  }

  /** The timeout begins again. */
  restart(): void {
    const { nowUs } = this.simulator;
    const { rtt, breakAfterUs = Number.POSITIVE_INFINITY } = this.parts;
    this.waitsSinceUs ??= nowUs;
    const expiresUs = kernelExpiryUs(nowUs, { timeoutUs: rtt.timeoutUs, backoff: this.backoff });
    // The timer never runs past `breakAfterUs`. Source: Linux, tcp_clamp_rto_to_user_timeout.
    this.expiresUs = Math.max(nowUs, Math.min(expiresUs, this.waitsSinceUs + breakAfterUs));
    this.set(this.expiresUs, false);
  }

  /**
   * Replaces the running timeout by a tail loss probe after two RTTs. With a single packet in flight, the probe waits for the
   * whole timeout, because the receiver may be delaying its acknowledgement.
   */
  planProbe(isSinglePacket: boolean): void {
    if (this.hasProbed || this.isStalled || this.timer === NO_TIMER) return;
    const timeoutUs = 2 * this.parts.rtt.smoothedUs + TIMER_SLACK_US;
    const probeUs = isSinglePacket ? this.expiresUs : kernelExpiryUs(this.simulator.nowUs, { timeoutUs });
    this.set(Math.min(probeUs, this.expiresUs), true);
  }

  cancelProbe(): void {
    if (this.willProbe) this.set(this.expiresUs, false);
  }

  /** Stops the timer and clears the backoff, when the oldest packet is acknowledged or the connection has ended. */
  reset(): void {
    this.backoff = 1;
    this.hasProbed = false;
    this.willProbe = false;
    this.waitsSinceUs = undefined;
    this.simulator.cancel(this.timer);
    this.timer = NO_TIMER;
  }

  private set(atUs: number, willProbe: boolean): void {
    const { simulator } = this;
    simulator.cancel(this.timer);
    this.willProbe = willProbe;
    this.timer = simulator.startTimer(
      atUs - simulator.nowUs,
      willProbe ? this.onProbeTimer : this.onTimeout,
      undefined,
    );
  }

  private readonly onProbeTimer = (): void => {
    this.hasProbed = true;
    this.restart();
    this.parts.probe();
  };

  private readonly onTimeout = (): void => {
    const { breakAfterUs = BREAK_AFTER_US, gaveUp, timedOut } = this.parts;
    this.timer = NO_TIMER;
    if (this.simulator.nowUs - this.waitsSinceUs! >= breakAfterUs) {
      gaveUp();
      return;
    }
    this.backoff *= 2;
    timedOut(this.backoff === 2);
  };
}
