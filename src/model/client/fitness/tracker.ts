/*
 * The timers and polls of the balancers `follow-leader` and `nearest-healthy`. One tracker serves all gRPC channels of a
 * program. It feeds their events to a `FitnessState` (state.ts), which decides which members are healthy, and it carries out
 * those decisions.
 *
 * A *poll* sends each member a Status call, and may add a *probe*, a linearizable read. Events such as a slow call trigger an
 * early poll, but only after a minimum *gap*. To *evict* is to end a member's reads or streams, so that clients retry
 * elsewhere; only a proxy can do that.
 *
 * The real counterpart is balancer/internal/routing/, which has the same constants.
 */

import { CLIENT_ERRORS, type Outcome } from '../../api/index.ts';
import type { CallEnd, ChannelControl, PickableSubconnection, PolicyEnv } from '../policy.ts';
import { FitnessState, type Preference, QUIET_AFTER_US } from './state.ts';

const POLL_INTERVAL_US = 2_000_000;
const POLL_TIMEOUT_US = 5_000_000;
/** How often the members are judged while one of them owes a response. */
const JUDGE_INTERVAL_US = 50_000;

/** What the channels of a program have open at one member. */
interface MemberLinks {
  /** The ready subconnections, each with its channel. */
  readonly ready: Map<PickableSubconnection, ChannelControl>;
  /** How many calls that are not slow yet were sent at each time, the oldest first. */
  readonly callsBySentUs: Map<number, number>;
  /** Whether a timer runs for the oldest of these calls. One timer per call would cost far more events. */
  hasTimer: boolean;
}

export class FitnessTracker {
  readonly state: FitnessState;
  /** Set by a picker that found no member for a call. The channels then pick again after the next event. */
  hasBlockedCalls = false;
  private readonly env: PolicyEnv;
  private readonly startUs: number;
  private readonly links = new Map<string, MemberLinks>();
  /** The Status calls and probes in flight: the function that ends each, with its deadline. */
  private readonly deadlinesUs = new Map<(outcome: Outcome) => void, number>();
  /** With a single endpoint there is nothing to choose, and so nothing to ask. */
  private readonly hasChoice: boolean;
  /** Whether the gap after the last poll is still running, and whether another poll waits for its end. */
  private isInGap = false;
  private isPollWanted = false;
  private hasJudgeTimer = false;

  constructor(preference: Preference, env: PolicyEnv) {
    this.env = env;
    this.startUs = env.nowUs;
    this.state = new FitnessState(preference, env.endpoints);
    this.hasChoice = env.endpoints.length > 1;
    for (const endpoint of env.endpoints) {
      this.links.set(endpoint, { ready: new Map(), callsBySentUs: new Map(), hasTimer: false });
    }
    if (this.hasChoice) env.after(POLL_INTERVAL_US, this.pollRegularly);
  }

  /** A member counts as connected while any channel is connected to it. */
  stateChanged(subconnection: PickableSubconnection, channel: ChannelControl): void {
    const { endpoint } = subconnection;
    const { ready } = this.links.get(endpoint)!;
    const wasConnected = ready.size > 0;
    if (subconnection.state === 'READY') ready.set(subconnection, channel);
    else ready.delete(subconnection);

    if (wasConnected && ready.size === 0) this.handle(() => this.state.disconnected(endpoint));
    if (wasConnected || ready.size === 0) return;
    this.handle(() => {
      const wantsPoll = this.state.connected(endpoint);
      // The first Status call on a new connection does not wait for the gap.
      if (this.hasChoice) this.askStatus(endpoint);
      return wantsPoll;
    });
  }

  /** A unary call is sent to this member now. */
  callSent(endpoint: string): void {
    const { nowUs } = this.env;
    const links = this.links.get(endpoint)!;
    links.callsBySentUs.set(nowUs, (links.callsBySentUs.get(nowUs) ?? 0) + 1);
    if (links.hasTimer) return;
    links.hasTimer = true;
    this.env.after(this.state.slowAfterUs(endpoint), () => this.findSlowCalls(endpoint));
  }

  /**
   * Model: the simulated `follow-leader` balancer reads the Raft term from the responses to its calls. The real balancer also reads
   * it from watch events, so it may notice a leader change sooner.
   */
  callEnded({ endpoint, placedUs, outcome }: CallEnd): void {
    const { callsBySentUs } = this.links.get(endpoint)!;
    const count = callsBySentUs.get(placedUs) ?? 0;
    if (count > 1) callsBySentUs.set(placedUs, count - 1);
    else callsBySentUs.delete(placedUs);

    const { state } = this;
    const wantsPoll =
      outcome.kind === 'error' ? state.callFailed(endpoint, outcome.code) : state.sawTerm(outcome.header.raftTerm);
    if (wantsPoll) this.pollSoon();
  }

  private findSlowCalls(endpoint: string): void {
    const links = this.links.get(endpoint)!;
    for (const sentUs of links.callsBySentUs.keys()) {
      const leftUs = sentUs + this.state.slowAfterUs(endpoint) - this.env.nowUs;
      if (leftUs > 0) {
        this.env.after(leftUs, () => this.findSlowCalls(endpoint));
        return;
      }
      links.callsBySentUs.delete(sentUs);
      if (this.state.callSlow(endpoint)) this.pollSoon();
    }
    links.hasTimer = false;
  }

  /** Tells the state the time and an event, and carries out what it then decides. @param event returns whether it calls for a poll */
  private handle(event: () => boolean): void {
    const isAnyLate = this.state.advance(this.env.nowUs - this.startUs);
    if (event() || isAnyLate) this.pollSoon();
    for (const endpoint of this.env.endpoints) this.evict(endpoint);
    if (this.hasBlockedCalls) {
      this.hasBlockedCalls = false;
      this.env.repick();
    }
    if (this.state.isWaiting && !this.hasJudgeTimer) {
      this.hasJudgeTimer = true;
      this.env.after(JUDGE_INTERVAL_US, this.judge);
    }
  }

  private readonly judge = (): void => {
    this.hasJudgeTimer = false;
    for (const [end, deadlineUs] of this.deadlinesUs)
      if (deadlineUs <= this.env.nowUs) end(CLIENT_ERRORS.deadlineExceeded);
    this.handle(() => false);
  };

  private evict(endpoint: string): void {
    const { ranges, activeStreams, quietStreams } = this.state.eviction(endpoint);
    if (ranges) this.channelTo(endpoint)?.proxy?.endRanges(endpoint);
    if (!activeStreams) return;
    this.channelTo(endpoint)?.proxy?.endStreams(endpoint, quietStreams ? {} : { activeWithinUs: QUIET_AFTER_US });
  }

  private readonly pollRegularly = (): void => {
    if (!this.isInGap) this.pollSoon({ isRegular: true });
    this.env.after(POLL_INTERVAL_US, this.pollRegularly);
  };

  private pollSoon({ isRegular = false } = {}): void {
    if (!this.hasChoice) return;
    this.isPollWanted = this.isInGap;
    if (this.isInGap) return;
    this.isInGap = true;

    // A channel reports no state changes when it is closed, so look for subconnections that are no longer ready.
    for (const { ready } of this.links.values()) {
      for (const [each, channel] of ready) if (each.state !== 'READY') this.stateChanged(each, channel);
    }
    this.handle(() => {
      this.poll(isRegular);
      return false;
    });
  }

  private poll(isRegular: boolean): void {
    const gapUs = this.state.beginPoll(isRegular);
    for (const endpoint of this.env.endpoints) {
      this.askStatus(endpoint);
      this.askProbe(endpoint);
    }
    const surpluses = this.state.rebalance((endpoint) => this.channelTo(endpoint)?.proxy?.streamsAt(endpoint) ?? 0);
    for (const [endpoint, surplus] of surpluses)
      this.channelTo(endpoint)!.proxy!.endStreams(endpoint, { most: surplus });

    this.env.after(gapUs, () => {
      this.isInGap = false;
      if (this.isPollWanted) this.pollSoon();
    });
  }

  private askStatus(endpoint: string): void {
    if (!this.state.askStatus(endpoint)) return;
    this.ask(endpoint, 'pollStatus', (outcome) => {
      if (outcome.kind === 'status') {
        const { leader, header, raftAppliedIndex: appliedIndex, isLearner = false } = outcome;
        return this.state.responded(endpoint, { leader, term: header.raftTerm, appliedIndex, isLearner });
      }
      // Other connections to a member that hangs may look ready long after this one has broken. That is no refusal.
      const isBroken = outcome.kind === 'error' && outcome.code === 'Unavailable';
      if (!isBroken && outcome !== CLIENT_ERRORS.deadlineExceeded) return this.state.failed(endpoint);
      this.state.unanswered(endpoint);
      return isBroken;
    });
  }

  private askProbe(endpoint: string): void {
    if (!this.state.askProbe(endpoint)) return;
    this.ask(endpoint, 'probe', (outcome) => {
      if (outcome.kind === 'error') return this.state.probeFailed(endpoint);
      this.state.probeServed(endpoint);
      return this.state.sawTerm(outcome.header.raftTerm);
    });
  }

  /** Sends a Status call or a probe. `take` reports the outcome to the state, and returns whether that calls for a poll. */
  private ask(endpoint: string, question: 'pollStatus' | 'probe', take: (outcome: Outcome) => boolean): void {
    const end = (outcome: Outcome): void => {
      if (this.deadlinesUs.delete(end)) this.handle(() => take(outcome));
    };
    this.deadlinesUs.set(end, this.env.nowUs + POLL_TIMEOUT_US);
    this.channelTo(endpoint)![question]!(endpoint, POLL_TIMEOUT_US, end);
  }

  /** Any channel with a connection to the member. A proxy has only one. */
  private channelTo(endpoint: string): ChannelControl | undefined {
    return this.links.get(endpoint)!.ready.values().next().value;
  }
}
