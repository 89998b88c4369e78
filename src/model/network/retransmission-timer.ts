import { NO_TIMER, type Simulator, type Timer } from '../../engine/index.js';
import type { RttEstimate } from './sender.js';
import { BREAK_AFTER_US, kernelExpiryUs, TIMER_SLACK_US } from './tcp.js';

interface TimerParts {
  readonly rtt: RttEstimate;
  /** How long something may stay unacknowledged; default: TCP's own limit. */
  readonly breakAfterUs: number | undefined;
  /** One more packet is to be sent, whatever the window. */
  readonly probe: () => void;
  /** What is in flight counts as lost. */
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

  /** Something is in flight. Does nothing if the timer is running. */
  start(): void {
    if (this.timer === NO_TIMER) this.restart();
  }

  /** The timeout begins again. */
  restart(): void {
    const { nowUs } = this.simulator;
    const { rtt, breakAfterUs = Number.POSITIVE_INFINITY } = this.parts;
    this.waitsSinceUs ??= nowUs;
    const expiresUs = kernelExpiryUs(nowUs, { timeoutUs: rtt.timeoutUs, backoff: this.backoff });
    // With a limit of its own, a connection breaks on time. Source: Linux, tcp_clamp_rto_to_user_timeout.
    this.expiresUs = Math.max(nowUs, Math.min(expiresUs, this.waitsSinceUs + breakAfterUs));
    this.set(this.expiresUs, false);
  }

  /** Puts a probe in the place of the running timeout. A single packet may wait for a delayed acknowledgement, so it gets longer. */
  planProbe(isSinglePacket: boolean): void {
    if (this.hasProbed || this.isStalled || this.timer === NO_TIMER) return;
    const timeoutUs = 2 * this.parts.rtt.smoothedUs + TIMER_SLACK_US;
    const probeUs = isSinglePacket ? this.expiresUs : kernelExpiryUs(this.simulator.nowUs, { timeoutUs });
    this.set(Math.min(probeUs, this.expiresUs), true);
  }

  cancelProbe(): void {
    if (this.willProbe) this.set(this.expiresUs, false);
  }

  /** The oldest packet is acknowledged, or the connection has ended. */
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
    this.timer = simulator.startTimer(atUs - simulator.nowUs, willProbe ? this.probes : this.expires, undefined);
  }

  private readonly probes = (): void => {
    this.hasProbed = true;
    this.restart();
    this.parts.probe();
  };

  private readonly expires = (): void => {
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
