/*
 * The timers and Status calls of the balancer `follow-leader`. One tracker serves all channels of a program. It feeds their events
 * to a `FollowState` (follow-state.ts), which has the rules and explains the terms, and it carries out that state's reactions.
 *
 * The tracker has no connections of its own: it sends Status over those of the channels. So it notices whatever holds up their calls.
 *
 * The real counterparts are tracker.go and poll.go in balancer/internal/routing/, which have the same constants.
 */

import type { Outcome } from '../api/index.js';
import { FollowState, type Reaction } from './follow-state.js';
import type { CallEnd, ChannelControl, PickableSubconnection, PolicyEnv } from './policy.js';

const POLL_INTERVAL_US = 5_000_000;
/** The least time between two polls, however many events call for one. */
const POLL_GAP_US = 250_000;
/** A member whose Status takes longer is silent. */
const STATUS_TIMEOUT_US = 2_000_000;
/** A call that waits this long for the leader calls for a poll. */
const SLOW_CALL_US = 500_000;

/** What the channels of a program have open at one member. */
interface MemberLinks {
  /** The ready subconnections, each with its channel. */
  readonly ready: Map<PickableSubconnection, ChannelControl>;
  /** How many calls that are not slow yet were sent at each time, the oldest first. */
  readonly callsBySentUs: Map<number, number>;
  /** Whether a timer runs for the oldest of these calls. One timer per call would cost far more events. */
  hasTimer: boolean;
}

export class FollowTracker {
  readonly state: FollowState;
  private readonly env: PolicyEnv;
  private readonly links = new Map<string, MemberLinks>();
  /** With a single endpoint there is nothing to choose, and so nothing to ask. */
  private readonly hasChoice: boolean;
  /** Whether the gap after the last poll is still running, and whether another poll waits for its end. */
  private isInGap = false;
  private isPollWanted = false;

  constructor(env: PolicyEnv) {
    this.env = env;
    this.state = new FollowState(env.endpoints);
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

    if (wasConnected && ready.size === 0) this.react(endpoint, this.state.disconnected(endpoint));
    if (!wasConnected && ready.size > 0) {
      this.react(endpoint, this.state.connected(endpoint));
      // The first question does not wait for the gap.
      if (this.hasChoice && !this.state.hasEverResponded(endpoint)) this.ask(endpoint);
    }
  }

  /** A unary call is sent to this member now. */
  callSent(endpoint: string): void {
    const { nowUs } = this.env;
    const links = this.links.get(endpoint)!;
    links.callsBySentUs.set(nowUs, (links.callsBySentUs.get(nowUs) ?? 0) + 1);
    if (links.hasTimer) return;
    links.hasTimer = true;
    this.env.after(SLOW_CALL_US, () => this.findSlowCalls(endpoint));
  }

  /** Model: `follow-leader` reads the term from the responses to calls. The real one reads it from watch events too, and so may notice a leader change sooner. */
  callEnded({ endpoint, placedUs, outcome }: CallEnd): void {
    const { callsBySentUs } = this.links.get(endpoint)!;
    const count = callsBySentUs.get(placedUs) ?? 0;
    if (count > 1) callsBySentUs.set(placedUs, count - 1);
    else callsBySentUs.delete(placedUs);

    if (outcome.kind === 'error') this.react(endpoint, this.state.callFailed(endpoint, outcome.code));
    else this.react(endpoint, this.state.sawTerm(outcome.header.raftTerm));
  }

  private findSlowCalls(endpoint: string): void {
    const links = this.links.get(endpoint)!;
    for (const sentUs of links.callsBySentUs.keys()) {
      const leftUs = sentUs + SLOW_CALL_US - this.env.nowUs;
      if (leftUs > 0) {
        this.env.after(leftUs, () => this.findSlowCalls(endpoint));
        return;
      }
      links.callsBySentUs.delete(sentUs);
      this.react(endpoint, this.state.callSlow(endpoint));
    }
    links.hasTimer = false;
  }

  private react(endpoint: string, { poll, endStreams }: Reaction): void {
    if (poll) this.pollSoon();
    if (!endStreams) return;
    // Only the channel of a proxy can end streams.
    for (const channel of [...this.links.get(endpoint)!.ready.values()]) channel.endStreams?.(endpoint);
  }

  private readonly pollRegularly = (): void => {
    this.pollSoon();
    this.env.after(POLL_INTERVAL_US, this.pollRegularly);
  };

  private pollSoon(): void {
    if (!this.hasChoice) return;
    this.isPollWanted = this.isInGap;
    if (this.isInGap) return;

    this.isInGap = true;
    this.env.after(POLL_GAP_US, () => {
      this.isInGap = false;
      if (this.isPollWanted) this.pollSoon();
    });
    for (const endpoint of this.env.endpoints) this.ask(endpoint);
  }

  private ask(endpoint: string): void {
    const channel = this.channelTo(endpoint);
    if (channel === undefined || !this.state.beginAsking(endpoint)) return;

    let isOver = false;
    const end = (outcome: Outcome | undefined): void => {
      if (isOver) return;
      isOver = true;
      this.react(endpoint, this.takeStatus(endpoint, outcome));
    };
    this.env.after(STATUS_TIMEOUT_US, () => end(undefined));
    channel.askStatus!(endpoint, STATUS_TIMEOUT_US, end);
  }

  /** Any channel with a ready connection to the member. A channel that was closed has not reported that, so it is dropped here. */
  private channelTo(endpoint: string): ChannelControl | undefined {
    const { ready } = this.links.get(endpoint)!;
    for (const [subconnection, channel] of ready) {
      if (subconnection.state === 'READY') return channel;
      this.stateChanged(subconnection, channel);
    }
    return undefined;
  }

  /** @param outcome undefined if the time is up */
  private takeStatus(endpoint: string, outcome: Outcome | undefined): Reaction {
    if (outcome === undefined) return this.state.timedOut(endpoint);
    if (outcome.kind !== 'status') return this.state.failed(endpoint);
    const { leader, header, raftAppliedIndex } = outcome;
    return this.state.responded(endpoint, { leader, term: header.raftTerm, appliedIndex: raftAppliedIndex });
  }
}
