/*
 * One member's fitness, as `follow-leader` and `nearest-healthy` judge it. The real counterpart is fitness.go in
 * balancer/internal/decision/, which has the same constants.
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
/** How long a member gets no streams after trouble, and the least time between two rebalancings. */
export const REST_PERIOD_US = 20_000_000;

/** Conditions, best first; balancer/README.md explains each. A member that is a learner or disconnected is ruled out. */
export const CONDITION = {
  fit: 0,
  recovering: 1,
  unverified: 2,
  slow: 3,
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

/** The Status calls, or the probes, to one member. After one that has failed or timed out, the member still owes a response. */
class Question {
  isInFlight = false;
  sentUs = 0;
  private owedSinceUs = NEVER;
  /** Set when another member has responded. */
  private lateAtUs = NEVER;

  /** @returns false if the last question is still in flight */
  send(nowUs: number): boolean {
    if (this.isInFlight) return false;
    if (this.lateAtUs === NEVER) this.owedSinceUs = nowUs;
    this.isInFlight = true;
    this.sentUs = nowUs;
    return true;
  }

  /** Takes a question that another member has answered now. An earlier question says nothing about this one. */
  compareWith({ sentUs }: Question, nowUs: number): void {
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
  /** Whether the last Status call that has ended on the present connection succeeded or failed. A timeout clears only `refuses`. */
  responds = false;
  refuses = false;
  last: PolledStatus | undefined = undefined;
  readonly status = new Question();
  readonly probe = new Question();
  /** The shorter duration of the last two probes that it has served. */
  usualProbeUs = 0;
  /** Of its latest Status calls. */
  rttsUs: readonly number[] = [];
  /** *Trouble* lasts from the moment at which the member is late or disconnected until it has recovered. */
  isInTrouble = false;
  /** When it is trusted with streams again. */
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
    if (this.refuses) return CONDITION.fit;
    if (this.isStalled(nowUs)) return CONDITION.stalled;
    if (this.isLate) return CONDITION.slow;
    if (!this.responds) return CONDITION.unverified;
    return this.isInTrouble ? CONDITION.recovering : CONDITION.fit;
  }

  /**
   * Notes whether it is late now. A late Status alone may come from a far leader, so that counts only once it has stalled.
   *
   * @returns whether that calls for a poll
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

  /** It may have to catch up, so it is avoided until it serves a probe. */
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
