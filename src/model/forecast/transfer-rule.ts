/*
 * Decides whether a leadership transfer is worth its cost, which is the requests in flight. The forecaster asks after its
 * classifier has raised an alarm, since the classifier cannot tell a delayed leader from a cluster whose members are all far apart.
 *
 * A *round* is one scrape interval. A member's *latency* is the RTT of its scrape plus its mean fsync duration.
 * One latency is *measurably lower* than another if it is at most half
 * of the other, and lower by at least `minGainUs`. That one comparison answers three questions:
 * - Is a member a better leader? Its latency is measurably lower than the leader's.
 * - Did a transfer help? For three rounds in a row, the leader's latency is measurably lower than it was at the transfer.
 *   Until then the rule *backs off*: it allows the next transfer after 2 rounds, the one after that after 4, and so on up to 64.
 * - Is this a new problem, which need not wait for the back-off? The latency at the transfer was measurably lower than it is now.
 *
 * Example: a load that follows the leader gives whoever leads a latency of 80 ms, and the others 5 ms. Transfers happen in
 * rounds 1, 3, 7, 15 and 31. If the leader's latency rises to 380 ms in round 20, the leader is replaced in that round.
 */

/** Jitter and load make the latencies of equally good members differ, but rarely by this factor. */
export const MEASURABLE_FACTOR = 2;
const ROUNDS_TO_PROVE_HELP = 3;
const FIRST_BACK_OFF_ROUNDS = 2;
const MAX_BACK_OFF_ROUNDS = 64;

/** The leader's latency in one round. */
export interface LeaderLatency {
  readonly round: number;
  readonly latencyUs: number;
}

/** The last transfer, as long as it has not proved to help. */
interface UnprovenTransfer extends LeaderLatency {
  readonly backOffRounds: number;
  /** Consecutive rounds in which the leader's latency was measurably lower than at the transfer. */
  betterRounds: number;
}

/** The comparison of latencies, and the state of the back-off. */
export class TransferRule {
  private readonly minGainUs: number;
  private unproven: UnprovenTransfer | undefined = undefined;

  constructor(minGainUs: number) {
    this.minGainUs = minGainUs;
  }

  isMeasurablyLower(latencyUs: number, { thanUs }: { readonly thanUs: number }): boolean {
    return latencyUs * MEASURABLE_FACTOR <= thanUs && thanUs - latencyUs >= this.minGainUs;
  }

  /** Takes the leader's latency in every round, with or without an alarm. Ends the back-off once the last transfer has helped. */
  observe({ latencyUs }: LeaderLatency): void {
    const { unproven } = this;
    if (unproven === undefined) return;
    if (this.isMeasurablyLower(latencyUs, { thanUs: unproven.latencyUs })) unproven.betterRounds++;
    else unproven.betterRounds = 0;
    if (unproven.betterRounds >= ROUNDS_TO_PROVE_HELP) this.unproven = undefined;
  }

  /** Whether a transfer away from this leader has to wait. */
  isBackingOff({ round, latencyUs }: LeaderLatency): boolean {
    const { unproven } = this;
    if (unproven === undefined || round >= unproven.round + unproven.backOffRounds) return false;
    const isNewProblem = this.isMeasurablyLower(unproven.latencyUs, { thanUs: latencyUs });
    return !isNewProblem;
  }

  /** Starts a back-off, which is twice as long as the previous one if the previous transfer did not help. */
  recordTransfer(from: LeaderLatency): void {
    let backOffRounds = FIRST_BACK_OFF_ROUNDS;
    if (this.unproven !== undefined) backOffRounds = Math.min(2 * this.unproven.backOffRounds, MAX_BACK_OFF_ROUNDS);
    this.unproven = { ...from, backOffRounds, betterRounds: 0 };
  }
}
