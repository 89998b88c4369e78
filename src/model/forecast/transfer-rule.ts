/*
 * Decides where the leader should be, by comparing the members' *costs*: how long a write would take with each as the leader
 * (leader-cost.ts). A transfer fails the requests in flight, so it has to gain enough. A *round* is one scrape interval.
 *
 * - After an alarm of the classifier, leadership *leaves* for a member that costs much less. The alarm alone is not enough, since the
 *   classifier cannot tell a delayed leader from a cluster whose members are all far apart.
 * - Without any alarm, leadership *returns* to a former leader that costs less than the present one.
 *
 * Two kinds of back-off limit the transfers:
 * - A fault may recur at one member. So a leader and a former leader are judged by their mean cost in a *window* of rounds too, and
 *   each return makes that window longer. Leadership ends up at whichever member is better on average.
 * - A fault may follow the leader, as overload does. So after each transfer that has not helped, the next one waits twice as long.
 *
 * Example: m1 costs 12 ms and m2 46 ms, but every 12 rounds m1 costs 600 ms for two. Leadership leaves m1 and returns twice. The
 * window then has 16 rounds, in which m1 costs 85 ms or more on average, so m2 stays the leader.
 */

import { type CostContext, leaderCostUs, type ScrapedMember } from './leader-cost.ts';

/** Leadership leaves if the leader costs this many times as much as another member. Jitter and load rarely cause such a difference. */
const LEAVE_FACTOR = 1.5;
/** One cost is *measurably lower* than another if they differ by both this factor and this amount. A return needs no more. */
const MEASURABLE_FACTOR = 1.05;
const MEASURABLE_DIFFERENCE_US = 1000;
/** The window has one round at first. It is reset once the original leader has led for `FORGET_ROUNDS` rounds. */
const WINDOW_GROWTH = 4;
const MAX_WINDOW_ROUNDS = 64;
const FORGET_ROUNDS = 128;
/** A transfer has helped if the leader's cost has been lower by `LEAVE_FACTOR` in this many rounds in a row. */
const ROUNDS_TO_PROVE_HELP = 3;
const FIRST_BACK_OFF_ROUNDS = 2;
const MAX_BACK_OFF_ROUNDS = 64;
/** A leader that costs this many times as much as at the last transfer has a new problem, which does not wait for the back-off. */
const NEW_PROBLEM_FACTOR = 2;
/** For this many rounds after a transfer, scrapes may show either of its two members as the leader. */
const HAND_OVER_ROUNDS = 2;

interface Transfer {
  readonly from: ScrapedMember;
  readonly to: ScrapedMember;
  readonly round: number;
  /** What `from` cost at the time. */
  readonly costUs: number;
  readonly backOffRounds: number;
  /** Consecutive rounds in which the transfer has helped. It no longer changes once it reaches `ROUNDS_TO_PROVE_HELP`. */
  helpedRounds: number;
}

interface RuleSettings {
  readonly members: readonly ScrapedMember[];
  readonly clientCount: number;
  /** Leadership leaves only for a member whose scrape RTT plus fsync duration is at least this much lower than the leader's. */
  readonly minGainUs: number;
}

/** The costs of the members over time, and the transfers so far. */
export class TransferRule {
  private readonly settings: RuleSettings;
  private leader: ScrapedMember;
  /** The member that would lead without the forecaster's transfers. */
  private originalLeader: ScrapedMember;
  /** The members that leadership has left since the original leader last had it. */
  private readonly formerLeaders = new Set<ScrapedMember>();
  /** Each member's costs in the rounds that have ended, oldest first. Rounds without a response are left out. */
  private readonly pastCostsUs: ReadonlyMap<ScrapedMember, number[]>;
  private windowRounds = 1;
  private round = 0;
  private last: Transfer | undefined = undefined;

  constructor(settings: RuleSettings) {
    this.settings = settings;
    this.leader = this.originalLeader = settings.members[0]!;
    this.pastCostsUs = new Map(settings.members.map((member) => [member, []]));
  }

  /** Whether leadership has left a member to which it could return. */
  get mayReturn(): boolean {
    return this.leader !== this.originalLeader;
  }

  /** Records the costs of the round that has ended, and begins the next. */
  beginRound(round: number): void {
    for (const [member, costsUs] of this.pastCostsUs) {
      const costUs = this.costUs(member);
      if (Number.isFinite(costUs)) costsUs.push(costUs);
      if (costsUs.length > MAX_WINDOW_ROUNDS) costsUs.shift();
    }
    const { last } = this;
    if (last !== undefined && last.round < this.round && last.helpedRounds < ROUNDS_TO_PROVE_HELP) {
      last.helpedRounds = this.isHelping(last) ? last.helpedRounds + 1 : 0;
    }
    if (last !== undefined && !this.mayReturn && round > last.round + FORGET_ROUNDS) this.windowRounds = 1;
    this.round = round;
  }

  /** Takes a member that says that it leads. The rule does not undo what an election or an operator has decided. */
  observeLeader(leader: ScrapedMember): void {
    const { last } = this;
    const hasTakenOver = leader === last?.to && this.leader === last.from;
    const isStillHandingOver = leader === last?.from && this.round <= last.round + HAND_OVER_ROUNDS;
    if (leader !== this.leader && !hasTakenOver && !isStillHandingOver) this.originalLeader = leader;
    this.leader = leader;
  }

  /** A member's cost in this round. */
  costUs(member: ScrapedMember): number {
    return leaderCostUs(member, member.latency.sampleOf(this.round), this.context);
  }

  /** The candidate with the lowest cost. Of those that do not differ measurably, the first is taken. */
  cheapestOf<Member extends ScrapedMember>(candidates: readonly Member[]): Member | undefined {
    const lowestUs = Math.min(...candidates.map((member) => this.recentWorstUs(member)));
    return candidates.find((member) => !isMeasurablyLower(lowestUs, { thanUs: this.recentWorstUs(member) }));
  }

  /** Whether leadership should leave for this member, given an alarm. */
  shouldLeaveFor(member: ScrapedMember): boolean {
    const { leader, last } = this;
    const leaderUs = this.costUs(leader);
    if (this.isBackingOff && leaderUs < NEW_PROBLEM_FACTOR * last!.costUs) return false;
    if (leader.latency.inRoundUs(this.round) - member.latency.recentWorstUs < this.settings.minGainUs) return false;
    const memberUs = this.recentWorstUs(member);
    return Number.isFinite(leaderUs) && LEAVE_FACTOR * memberUs <= leaderUs && memberUs < this.windowMeanUs(leader);
  }

  /** Whether leadership should return to this member. */
  shouldReturnTo(member: ScrapedMember): boolean {
    if (!this.isFormerLeader(member) || (this.isBackingOff && !this.isHelping(this.last!))) return false;
    const memberUs = Math.max(this.costUs(member), this.windowMeanUs(member));
    const leaderUs = Math.min(...this.recentCostsUs(this.leader));
    return isMeasurablyLower(memberUs, { thanUs: leaderUs });
  }

  /** Takes a transfer that has been requested, whether or not it will succeed. */
  recordTransfer(to: ScrapedMember): void {
    const { leader: from, round, last } = this;
    if (this.isFormerLeader(to)) this.windowRounds = Math.min(WINDOW_GROWTH * this.windowRounds, MAX_WINDOW_ROUNDS);
    if (from === this.originalLeader) this.formerLeaders.clear();
    this.formerLeaders.add(from);
    const hasHelped = last === undefined || last.helpedRounds === ROUNDS_TO_PROVE_HELP;
    const backOffRounds = hasHelped ? FIRST_BACK_OFF_ROUNDS : Math.min(2 * last.backOffRounds, MAX_BACK_OFF_ROUNDS);
    this.last = { from, to, round, costUs: this.costUs(from), backOffRounds, helpedRounds: 0 };
  }

  private get context(): CostContext {
    const { members, clientCount } = this.settings;
    return { members, clientCount, originalLeader: this.originalLeader, round: this.round };
  }

  private get isBackingOff(): boolean {
    const { last } = this;
    return (
      last !== undefined && last.helpedRounds < ROUNDS_TO_PROVE_HELP && this.round < last.round + last.backOffRounds
    );
  }

  private isFormerLeader(member: ScrapedMember): boolean {
    return this.mayReturn && this.formerLeaders.has(member);
  }

  private isHelping(transfer: Transfer): boolean {
    return LEAVE_FACTOR * this.costUs(this.leader) <= transfer.costUs;
  }

  /** A successor is judged by its highest cost in the last few rounds, so that one lucky scrape is not enough. */
  private recentWorstUs(member: ScrapedMember): number {
    return Math.max(...this.recentCostsUs(member));
  }

  private recentCostsUs(member: ScrapedMember): number[] {
    return member.latency.recentSamples.map((sample) => leaderCostUs(member, sample, this.context));
  }

  private windowMeanUs(member: ScrapedMember): number {
    const costsUs = [...this.pastCostsUs.get(member)!, this.costUs(member)].slice(-this.windowRounds);
    return costsUs.reduce((sum, costUs) => sum + costUs) / costsUs.length;
  }
}

function isMeasurablyLower(costUs: number, { thanUs }: { readonly thanUs: number }): boolean {
  return MEASURABLE_FACTOR * costUs <= thanUs && thanUs - costUs >= MEASURABLE_DIFFERENCE_US;
}
