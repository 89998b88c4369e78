/*
 * Tracks the health of one member for the balancers `follow-leader` and `nearest-healthy`, which *poll* each member with a
 * Status call and a probe. The real counterpart is fitness.go in balancer/internal/decision/, which has the same constants.
 *
 * A *probe* is a linearizable read. A member serves one only once it has reached the leader and applied all that is committed. So a
 * probe finds a member that hangs, knows no leader, falls behind or has a slow link. A member is *late* only if another has
 * responded much sooner: during an election, or if all are slow, none is late.
 *
 * Example: m1 and m2 serve a probe in 5 ms, and m3 hangs. m3 is slow after 4 × 5 + 100 ms, and stalled after 2 s.
 */

/** A response is late after this many times the fastest member's time, plus the margin. */
const LATE_FACTOR = 4;
const LATE_MARGIN_US = 100_000;
/** How long a member that is late must have given no response to count as stalled. */
export const STALL_AFTER_US = 2_000_000;
/** How long trouble must last to be more than a hiccup. Until then, polls follow each other closely. */
export const CONFIRM_AFTER_US = 1_000_000;
/** A member is recovering for as long as its trouble has lasted, within these limits. */
const MIN_RECOVERY_US = 2_000_000;
const MAX_RECOVERY_US = 10_000_000;
/** How long a member gets no streams after trouble, and the minimum time between two rebalancings of streams. */
export const REST_PERIOD_US = 20_000_000;

/** A member's possible conditions, best first. A learner or a disconnected member gets no calls at all. */
export const CONDITION = {
  fit: 0,
  /** It was late or disconnected a short while ago. */
  recovering: 1,
  /** It has not responded to Status since it connected. */
  unverified: 2,
  /** It was late, and has not served a probe in time since. */
  slow: 3,
  /** It is late, and has owed a response for `STALL_AFTER_US`. */
  stalled: 4,
  learner: 5,
  disconnected: 6,
} as const;

/** A member's response to Status. */
export interface PolledStatus {
  /** Undefined if the member knows no leader. */
  readonly leader: string | undefined;
  readonly term: number;
  readonly appliedIndex: number;
  readonly isLearner: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;

/**
 * Times either the Status calls or the probes to one member. The member *owes* a response until `settle` or `excuse`, even
 * after a timeout.
 */
class ResponseTimer {
  isInFlight = false;
  sentUs = 0;
  private owedSinceUs = NEVER;
  /** Set when another member has responded. */
  private lateAtUs = NEVER;

  /** Records that a request is sent. Returns false, and records nothing, if the previous request is still in flight. */
  send(nowUs: number): boolean {
    if (this.isInFlight) return false;
    if (this.lateAtUs === NEVER) this.owedSinceUs = nowUs;
    this.isInFlight = true;
    this.sentUs = nowUs;
    return true;
  }

  /**
   * Derives the deadline from a request that another member has just answered, unless that was sent before this member owed a
   * response.
   */
  compareWith({ sentUs }: ResponseTimer, nowUs: number): void {
    if (sentUs < this.owedSinceUs) return;
    this.lateAtUs = Math.min(this.lateAtUs, sentUs + LATE_FACTOR * (nowUs - sentUs) + LATE_MARGIN_US);
  }

  /** The member owes nothing any more. */
  excuse(): void {
    this.owedSinceUs = NEVER;
    this.lateAtUs = NEVER;
  }

  settle(): void {
    this.isInFlight = false;
    this.excuse();
  }

  get isOwed(): boolean {
    return this.owedSinceUs !== NEVER;
  }

  isLate(nowUs: number): boolean {
    return nowUs >= this.lateAtUs;
  }

  isStalled(nowUs: number): boolean {
    return this.isLate(nowUs) && nowUs - this.owedSinceUs >= STALL_AFTER_US;
  }
}

export class JudgedMember {
  readonly endpoint: string;
  isConnected = false;
  /**
   * `responds`: the last completed Status call on this connection succeeded. `refuses`: it failed. A timeout clears only
   * `refuses`.
   */
  responds = false;
  refuses = false;
  last: PolledStatus | undefined = undefined;
  readonly status = new ResponseTimer();
  readonly probe = new ResponseTimer();
  /** The shorter duration of the last two probes that it has served. */
  usualProbeUs = 0;
  /** The RTTs of the member's latest Status calls. */
  rttsUs: readonly number[] = [];
  /** *Trouble* lasts from the moment at which the member is late or disconnected until it has recovered. */
  isInTrouble = false;
  /** Until this time, new streams avoid the member. */
  restsUntilUs = 0;
  private lastProbeUs = NEVER;
  private isLate = false;
  private troubleSinceUs = 0;
  private lastLateUs = 0;

  constructor(endpoint: string) {
    this.endpoint = endpoint;
  }

  /** Whether it is probed, and whether the others are compared with it. */
  get isJudged(): boolean {
    return this.responds && !this.last?.isLearner;
  }

  get troubleUs(): number {
    return this.lastLateUs - this.troubleSinceUs;
  }

  condition(nowUs: number): number {
    if (!this.isConnected) return CONDITION.disconnected;
    if (this.last?.isLearner) return CONDITION.learner;

    // A member that refuses Status cannot be assessed, so nothing is known against it.
    if (this.refuses) return CONDITION.fit;
    if (this.isStalled(nowUs)) return CONDITION.stalled;
    if (this.isLate) return CONDITION.slow;
    if (!this.responds) return CONDITION.unverified;
    return this.isInTrouble ? CONDITION.recovering : CONDITION.fit;
  }

  /**
   * Records whether the member is late now. A late Status may only mean that the member is far away, so it counts only once it
   * has stalled.
   *
   * @returns whether an early poll is needed to confirm the trouble
   */
  judge(nowUs: number): boolean {
    if (!this.probe.isLate(nowUs) && !this.status.isStalled(nowUs)) return false;
    this.beginTrouble(nowUs);
    this.isLate = true;
    this.lastLateUs = nowUs;
    if (this.troubleUs >= CONFIRM_AFTER_US || this.isStalled(nowUs)) this.restsUntilUs = nowUs + REST_PERIOD_US;
    return this.troubleUs < CONFIRM_AFTER_US;
  }

  servedProbe(nowUs: number): void {
    const tookUs = nowUs - this.probe.sentUs;
    this.usualProbeUs = Math.min(tookUs, this.lastProbeUs);
    this.lastProbeUs = tookUs;
    if (!this.probe.isLate(nowUs)) {
      this.isLate = false;
      const recoveryUs = Math.min(Math.max(this.troubleUs, MIN_RECOVERY_US), MAX_RECOVERY_US);
      if (nowUs - this.lastLateUs >= recoveryUs) this.isInTrouble = false;
    }
    this.probe.settle();
  }

  /** Records the loss of the connection. The member may have to catch up, so it is avoided until it serves a probe. */
  disconnected(nowUs: number): void {
    this.isConnected = false;
    this.responds = false;
    this.refuses = false;
    this.status.excuse();
    this.probe.excuse();
    this.beginTrouble(nowUs);
  }

  private isStalled(nowUs: number): boolean {
    return this.status.isStalled(nowUs) || this.probe.isStalled(nowUs);
  }

  private beginTrouble(nowUs: number): void {
    if (this.isInTrouble) return;
    this.isInTrouble = true;
    this.troubleSinceUs = nowUs;
    this.lastLateUs = nowUs;
  }
}
