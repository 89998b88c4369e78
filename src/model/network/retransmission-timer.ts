import { NO_TIMER, type Simulator, type Timer } from '../../engine/index.js';
import { BREAK_AFTER_US, backedOffExpiryUs, rtoUs } from './tcp.js';

/** What a probe waits for in addition to two RTTs, µs. Source: Linux, TCP_TIMEOUT_MIN_US. */
const PROBE_SLACK_US = 2000;

interface TimerParts {
  /** The first estimate. */
  readonly rttUs: number;
  /** How long something may stay unacknowledged; default: TCP's own limit. */
  readonly breakAfterUs: number | undefined;
  /** The last packet is to be sent again. */
  readonly probe: () => void;
  /** All that is in flight counts as lost. */
  readonly timedOut: (isFirst: boolean) => void;
  readonly gaveUp: () => void;
}

/**
 * What a TCP sender does when no acknowledgement comes: one tail loss probe, then timeouts that double up to 120 s, and at last
 * the end of the connection. Source: RFC 6298 and 8985; Linux, tcp_schedule_loss_probe and tcp_retransmit_timer.
 */
export class RetransmissionTimer {
  srttUs: number;
  leastRttUs = Number.POSITIVE_INFINITY;
  private readonly simulator: Simulator;
  private readonly parts: TimerParts;
  private deviationUs = 0;
  private backoff = 1;
  private hasProbed = false;
  /** Since when an acknowledgement is due, and when the timeout expires, µs. */
  private waitsSinceUs = 0;
  private expiresUs = 0;
  private timer: Timer = NO_TIMER;

  constructor(simulator: Simulator, parts: TimerParts) {
    this.simulator = simulator;
    this.parts = parts;
    this.srttUs = parts.rttUs;
  }

  /** True from a timeout until the oldest packet is acknowledged. */
  get isStalled(): boolean {
    return this.backoff > 1;
  }

  get timeoutUs(): number {
    return rtoUs(this.srttUs, this.deviationUs);
  }

  sample(rttUs: number): void {
    this.leastRttUs = Math.min(this.leastRttUs, rttUs);
    const error = rttUs - this.srttUs;
    this.srttUs += error / 8;
    this.deviationUs += ((error < 0 ? -error : error) - this.deviationUs) / 4;
  }

  /** Something is in flight. Does nothing if the timer is running. */
  start(): void {
    if (this.timer !== NO_TIMER) return;
    const { timeoutUs, backoff, simulator } = this;
    const { nowUs } = simulator;
    const { breakAfterUs = Number.POSITIVE_INFINITY } = this.parts;
    if (backoff === 1 && !this.hasProbed) this.waitsSinceUs = nowUs;
    const expiresUs = backoff === 1 ? nowUs + timeoutUs : backedOffExpiryUs(nowUs, { timeoutUs, backoff });
    // With a limit of its own, a connection breaks on time. Source: Linux, tcp_clamp_rto_to_user_timeout.
    this.expiresUs = Math.max(nowUs, Math.min(expiresUs, this.waitsSinceUs + breakAfterUs));
    this.timer = simulator.startTimer(this.expiresUs - nowUs, this.expires, undefined);
  }

  /** Puts a probe in the place of the running timeout. A single packet may wait for a delayed acknowledgement, so it gets longer. */
  planProbe(isSinglePacket: boolean): void {
    if (this.hasProbed || this.isStalled || this.timer === NO_TIMER) return;
    const { simulator } = this;
    const waitUs = isSinglePacket ? Number.POSITIVE_INFINITY : Math.round(2 * this.srttUs) + PROBE_SLACK_US;
    simulator.cancel(this.timer);
    this.timer = simulator.startTimer(Math.min(waitUs, this.expiresUs - simulator.nowUs), this.probes, undefined);
  }

  /** The oldest packet is acknowledged, or the connection has ended. */
  reset(): void {
    this.backoff = 1;
    this.hasProbed = false;
    this.simulator.cancel(this.timer);
    this.timer = NO_TIMER;
  }

  private readonly probes = (): void => {
    this.timer = NO_TIMER;
    this.hasProbed = true;
    this.parts.probe();
    this.start();
  };

  private readonly expires = (): void => {
    const { breakAfterUs = BREAK_AFTER_US, gaveUp, timedOut } = this.parts;
    this.timer = NO_TIMER;
    if (this.simulator.nowUs - this.waitsSinceUs >= breakAfterUs) {
      gaveUp();
      return;
    }
    this.backoff *= 2;
    timedOut(this.backoff === 2);
  };
}
