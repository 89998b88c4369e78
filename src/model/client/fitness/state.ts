/*
 * The decisions of the balancers `follow-leader` and `nearest-healthy`: which member gets a call, when to poll, and which calls
 * and streams to end. `FitnessState` is a state machine without timers or connections; tracker.ts feeds it the time and the
 * events.
 *
 * The real balancers have the same rules in balancer/internal/decision/. Both run the cases in balancer/testdata/decisions.json, so
 * change the two together. Only the real ones know of other clusters and of restored ones, which are not simulated.
 *
 * - A *poll* asks every connected member for its Status, and may send it a *probe*, a linearizable read.
 * - A member's *condition* ranks it from fit through recovering and slow to stalled, lowest first (member.ts). It is *in
 *   trouble* from when it is late or disconnected until it has recovered, and may then have to *rest* before it gets streams
 *   again.
 * - A member is *judged* if it responds to Status and is no learner. The *claim* is the most credible Status that named a
 *   leader.
 *
 * The methods that report an event, and `advance`, return true if a poll is needed ahead of the regular one.
 */

import type { StatusCode } from '../../api/index.ts';
import {
  CONDITION,
  CONFIRM_AFTER_US,
  JudgedMember,
  type PolledStatus,
  REST_PERIOD_US,
  STALL_AFTER_US,
} from './member.ts';

/** How long a call may wait before it triggers a poll, unless the member is far away. */
const SLOW_CALL_US = 250_000;
/** The minimum time between two polls, however many events call for one. */
const POLL_GAP_US = 250_000;
/**
 * A token bucket limits polls: each costs this much of a budget that refills with time. After a burst, that allows one poll per
 * second.
 */
const POLL_COST_US = 1_000_000;
const POLL_BUDGET_US = 8_000_000;
/** A read that arrives during a probe waits for its end. So while all is well, probes pause for this many times their duration. */
const PROBE_PAUSE_FACTOR = 100;
const MAX_PROBE_PAUSE_US = 20_000_000;
/** How long a claim holds if no member repeats it. */
const CLAIM_LIFETIME_US = 15_000_000;
/** A stream without a message for this long is *quiet*. Its watches may resume at a compacted revision, so it moves last. */
export const QUIET_AFTER_US = 10_000_000;
/** How long quiet streams stay at a member in trouble. */
const QUIET_PATIENCE_US = 10_000_000;
/** The time before streams are first rebalanced, in which connections are made and RTTs are measured. */
const FIRST_REBALANCE_US = 2_000_000;
/** A member's RTT is the minimum of this many samples. It is trusted from `MIN_RTTS` samples on. */
const RTT_WINDOW = 16;
const MIN_RTTS = 3;
/** To overtake another member, a member's RTT plus this margin must be below 80 % of the other's RTT. */
const NEARER_MARGIN_US = 200;

/** Who is chosen among the members in the best condition: the leader for calls, or the nearest for calls and streams. */
export type Preference = 'leader' | 'nearest';

/** Which of a member's open requests to end now. Writes are never ended, since they may have taken effect. */
export interface Eviction {
  readonly ranges: boolean;
  readonly activeStreams: boolean;
  readonly quietStreams: boolean;
}

const NO_EVICTION: Eviction = { ranges: false, activeStreams: false, quietStreams: false };

/** The most credible Status that named a leader. */
interface LeaderClaim extends PolledStatus {
  readonly from: string;
  readonly atUs: number;
}

/** One program's view of its cluster. Its times count from its creation. */
export class FitnessState {
  private readonly preference: Preference;
  private readonly byEndpoint: ReadonlyMap<string | undefined, JudgedMember>;
  /** With the preference `nearest`, the nearest comes first. */
  private readonly members: JudgedMember[];
  private nowUs = 0;
  private claim: LeaderClaim | undefined = undefined;
  /** The highest term in any response, to a poll or to a call. */
  private highestTerm = 0;
  private budgetFullAtUs = 0;
  /** When the last poll with probes began, and whether the latest poll has skipped them. */
  private probedAtUs = 0;
  private skipsProbes = false;
  /** The applied index of the claim when the last poll began. */
  private appliedBeforePoll = 0;
  /** The earliest time at which streams may leave a fit member. */
  private rebalanceAtUs = FIRST_REBALANCE_US;

  constructor(preference: Preference, endpoints: readonly string[]) {
    this.preference = preference;
    this.members = endpoints.map((endpoint) => new JudgedMember(endpoint));
    this.byEndpoint = new Map(this.members.map((member) => [member.endpoint, member]));
  }

  /** Sets the clock. Call it before each event, and every few tens of milliseconds while `isWaiting`. */
  advance(nowUs: number): boolean {
    this.nowUs = nowUs;
    if (this.claim !== undefined && nowUs - this.claim.atUs >= CLAIM_LIFETIME_US) this.claim = undefined;
    return this.members.map((member) => member.judge(nowUs)).includes(true);
  }

  get isWaiting(): boolean {
    return this.members.some(({ status, probe }) => status.isInFlight || probe.isInFlight);
  }

  /** Whether more RTT samples are needed to tell which member is the nearest. */
  get lacksRtts(): boolean {
    return (
      this.preference === 'nearest' && this.members.some(({ responds, rttsUs }) => responds && rttsUs.length < MIN_RTTS)
    );
  }

  /** A poll is regular if no event called for it. @returns how long the next poll has to wait, µs */
  beginPoll(isRegular: boolean): number {
    this.skipsProbes = isRegular && !this.members.some(this.needsProbe);
    if (!this.skipsProbes) this.probedAtUs = this.nowUs;
    this.appliedBeforePoll = this.claim?.appliedIndex ?? 0;
    this.budgetFullAtUs = Math.max(this.budgetFullAtUs, this.nowUs) + POLL_COST_US;
    return Math.max(POLL_GAP_US, this.budgetFullAtUs - this.nowUs - POLL_BUDGET_US);
  }

  /** Whether a poll should ask this member. If so, the caller has to report the outcome with `responded`, `failed` or `unanswered`. */
  askStatus(endpoint: string): boolean {
    const member = this.member(endpoint);
    return member.isConnected && member.status.send(this.nowUs);
  }

  /** Whether a poll should probe this member. If so, the caller has to report the outcome with `probeServed` or `probeFailed`. */
  askProbe(endpoint: string): boolean {
    const member = this.member(endpoint);
    return !this.skipsProbes && member.isJudged && member.probe.send(this.nowUs);
  }

  responded(endpoint: string, status: PolledStatus): boolean {
    const { nowUs, claim } = this;
    const member = this.member(endpoint);
    member.responds = member.isConnected;
    member.refuses = false;
    member.last = status;

    this.highestTerm = Math.max(this.highestTerm, status.term);
    // A member may always correct its own claim.
    const isCredible = claim === undefined || !isOlder(status, claim) || claim.from === endpoint;
    if (status.leader !== undefined && isCredible) this.claim = { ...status, from: endpoint, atUs: nowUs };

    if (member.isJudged) for (const other of this.members) other.status.compareWith(member.status, nowUs);
    member.status.settle();
    const needsRtts = this.preference === 'nearest' && this.takeRtt(member, nowUs - member.status.sentUs);
    const isSuspect = member.isJudged && (status.leader === undefined || status.appliedIndex < this.appliedBeforePoll);
    return needsRtts || (this.skipsProbes && isSuspect) || this.awaitsLeader();
  }

  /**
   * The member has refused a Status call. Only the loss of the leader calls for a poll. Otherwise a cluster that refuses every
   * Status would be polled without pause.
   */
  failed(endpoint: string): boolean {
    const member = this.member(endpoint);
    const wasLeader = this.leader() === member;
    member.status.settle();
    member.probe.excuse();
    member.responds = false;
    member.refuses = member.isConnected;
    return wasLeader;
  }

  /** A Status call has timed out, or lost its connection. An earlier refusal does not excuse a member that hangs. */
  unanswered(endpoint: string): void {
    const member = this.member(endpoint);
    member.status.isInFlight = false;
    member.refuses = false;
  }

  probeServed(endpoint: string): void {
    const member = this.member(endpoint);
    if (member.isJudged) for (const other of this.members) other.probe.compareWith(member.probe, this.nowUs);
    member.servedProbe(this.nowUs);
  }

  /** A probe has timed out, or ended with an error, as reads do when the leader changes. */
  probeFailed(endpoint: string): boolean {
    this.member(endpoint).probe.isInFlight = false;
    return this.isUnsuspected(endpoint);
  }

  connected(endpoint: string): boolean {
    const member = this.member(endpoint);
    member.isConnected = true;
    // A member that returns may be in a crash loop.
    if (member.last !== undefined) this.rebalanceAtUs = this.nowUs + REST_PERIOD_US;
    return true;
  }

  disconnected(endpoint: string): boolean {
    this.member(endpoint).disconnected(this.nowUs);
    return true;
  }

  /** The response to a call has this term in its header. Each new term calls for one poll. This needs no `advance`. */
  sawTerm(term: number): boolean {
    const isNew = term > this.highestTerm;
    if (isNew) this.highestTerm = term;
    return isNew;
  }

  /** How long a call may wait for a member. A healthy one may need two rounds of ReadIndex for a read. */
  slowAfterUs(endpoint: string): number {
    return Math.min(Math.max(SLOW_CALL_US, 3 * this.member(endpoint).usualProbeUs), STALL_AFTER_US);
  }

  /** A call has waited for `slowAfterUs`. That needs no poll if the member is already known to be slow. */
  callSlow(endpoint: string): boolean {
    return this.isUnsuspected(endpoint);
  }

  /** A call has failed. Most errors, such as a compacted revision, concern the application and say nothing about the member. */
  callFailed(endpoint: string, code: StatusCode): boolean {
    return this.isUnsuspected(endpoint) && (code === 'Unavailable' || code === 'DeadlineExceeded');
  }

  /** The subset of `ready` over which calls or streams go round robin. If it is empty, they have to wait. */
  route<Link extends { readonly endpoint: string }>(kind: 'call' | 'stream', ready: readonly Link[]): readonly Link[] {
    let best: number = CONDITION.stalled;
    for (const { endpoint } of ready) best = Math.min(best, this.conditionOf(endpoint));
    let rotation = ready.filter(({ endpoint }) => this.conditionOf(endpoint) === best);
    if (kind === 'stream') {
      const rested = rotation.filter(({ endpoint }) => this.isRested(endpoint));
      if (rested.length > 0) rotation = rested;
      if (this.preference === 'leader') return rotation;
    }

    for (const preferred of this.preference === 'nearest' ? this.members : [this.leader()]) {
      const link = preferred?.responds && rotation.find(({ endpoint }) => endpoint === preferred.endpoint);
      if (link) return [link];
    }
    return rotation;
  }

  /** What to end at a member, so that the clients try again at another. */
  eviction(endpoint: string): Eviction {
    const condition = this.conditionOf(endpoint);
    if (condition === CONDITION.learner) return { ranges: true, activeStreams: true, quietStreams: true };

    const { troubleUs } = this.member(endpoint);
    const quietStreams = troubleUs >= QUIET_PATIENCE_US;
    const serves = (other: JudgedMember): boolean => other.condition(this.nowUs) <= CONDITION.recovering;
    if (condition === CONDITION.stalled && this.members.some(serves))
      return { ranges: true, activeStreams: true, quietStreams };
    // If members are slow in turn, soon none is fit and rested, and then the streams stay where they are.
    if (condition === CONDITION.slow && this.members.some(this.isSound)) {
      return { ranges: false, activeStreams: troubleUs >= CONFIRM_AFTER_US, quietStreams };
    }
    return NO_EVICTION;
  }

  /**
   * With the preference `nearest`, streams return to the nearest member. Otherwise they are spread again if one member has more than
   * three quarters of them.
   *
   * @returns how many streams the caller has to end, by endpoint
   */
  rebalance(streamsAt: (endpoint: string) => number): ReadonlyMap<string, number> {
    const surpluses = new Map<string, number>();
    const homes = this.route('stream', this.members).filter(this.isSound);
    if (this.nowUs < this.rebalanceAtUs || homes.length === 0) return surpluses;

    const total = this.members.reduce((sum, { endpoint }) => sum + streamsAt(endpoint), 0);
    for (const member of this.members.filter(this.isSound)) {
      const count = streamsAt(member.endpoint);
      let kept = count;
      if (!homes.includes(member)) kept = 0;
      else if (4 * count > 3 * total && count > homes.length) kept = Math.ceil(total / homes.length);
      if (count > kept) surpluses.set(member.endpoint, count - kept);
    }
    if (surpluses.size > 0) this.rebalanceAtUs = this.nowUs + REST_PERIOD_US;
    return surpluses;
  }

  /** The leader, if it is known and can be reached. */
  private leader(): JudgedMember | undefined {
    const member = this.byEndpoint.get(this.claim?.leader);
    if (!member?.responds || member.condition(this.nowUs) >= CONDITION.stalled) return undefined;
    // The followers may still follow a leader that has just stepped down.
    const hasSteppedDown = member.last!.leader === undefined && member.last!.term >= this.claim!.term;
    return hasSteppedDown ? undefined : member;
  }

  /** Whether another poll might find a usable leader. It would not if the leader is not among the endpoints. */
  private awaitsLeader(): boolean {
    if (this.leader() !== undefined) return false;
    // Real members name the leader by its ID, and only the leader's own response links that ID to an endpoint.
    return this.claim === undefined || this.byEndpoint.get(this.claim.leader)?.last !== undefined;
  }

  /**
   * Adds an RTT sample and sorts the members again. A member in trouble keeps its old samples.
   *
   * @returns whether this member needs more samples
   */
  private takeRtt(member: JudgedMember, rttUs: number): boolean {
    if (member.isInTrouble && member.rttsUs.length >= MIN_RTTS) return false;
    member.rttsUs = [...member.rttsUs, rttUs].slice(-RTT_WINDOW);
    const order = this.members;
    for (let i = 0; i < order.length; i++) {
      for (let j = i + 1; j < order.length; j++) {
        if (isNearer(order[j]!, order[i]!)) [order[i], order[j]] = [order[j]!, order[i]!];
      }
    }
    return member.rttsUs.length < MIN_RTTS;
  }

  private readonly needsProbe = ({ isJudged, isInTrouble, probe, usualProbeUs }: JudgedMember): boolean => {
    const isDue = this.nowUs - this.probedAtUs >= Math.min(PROBE_PAUSE_FACTOR * usualProbeUs, MAX_PROBE_PAUSE_US);
    return isJudged && (isDue || isInTrouble || probe.isOwed);
  };

  /** Whether streams may be moved to this member. */
  private readonly isSound = ({ endpoint, responds }: JudgedMember): boolean =>
    responds && this.conditionOf(endpoint) === CONDITION.fit && this.isRested(endpoint);

  private isRested(endpoint: string): boolean {
    return this.nowUs >= this.member(endpoint).restsUntilUs;
  }

  private isUnsuspected(endpoint: string): boolean {
    return this.member(endpoint).isJudged && this.conditionOf(endpoint) < CONDITION.slow;
  }

  private conditionOf(endpoint: string): number {
    return this.member(endpoint).condition(this.nowUs);
  }

  private member(endpoint: string): JudgedMember {
    return this.byEndpoint.get(endpoint)!;
  }
}

/** The higher term wins, since a deposed leader may not know yet. Within one term, the member that has applied more wins. */
function isOlder(status: PolledStatus, other: PolledStatus): boolean {
  if (status.term !== other.term) return status.term < other.term;
  return status.appliedIndex < other.appliedIndex;
}

/**
 * Whether `challenger` should rank before `holder`. Its first samples need no margin, and a member without samples is
 * infinitely far away.
 */
function isNearer(challenger: JudgedMember, holder: JudgedMember): boolean {
  const [challengerUs, holderUs] = [Math.min(...challenger.rttsUs), Math.min(...holder.rttsUs)];
  const hasFewSamples = challenger.rttsUs.length <= MIN_RTTS;
  return hasFewSamples ? challengerUs < holderUs : 5 * (challengerUs + NEARER_MARGIN_US) < 4 * holderUs;
}
