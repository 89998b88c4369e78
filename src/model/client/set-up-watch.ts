/*
 * Tells whether the etcd clients of one application are *set up*: they have all connections that their load balancers want, and
 * each balancer's first status poll has returned. A synthetic workload waits for that before it sends requests.
 *
 * clientv3's dial returns with the first connection. A short run that began then would never reach a far member.
 */

import type { Outcome } from '../api/index.ts';
import type { ChannelControl, PickerPolicy } from './policy.ts';

/** How long a workload waits for its clients at most, µs. It is gRPC's time limit for one attempt to connect. */
export const SET_UP_LIMIT_US = 20_000_000;

type AskStatus = (endpoint: string, timeoutUs: number, done: (outcome: Outcome) => void) => void;

/** The polls that one function has sent to one endpoint. */
interface Polls {
  hasAnyEnded: boolean;
  /** How many have no response yet, and the latest of their deadlines. */
  open: number;
  deadlineUs: number;
}

/** Observes channels and balancers by wrapping their functions. It has nothing to do with etcd's watches. */
export class SetUpWatch {
  private readonly channels: ChannelControl[] = [];
  /** For each poll function that has been used: its polls, by endpoint. */
  private readonly polls: Map<string, Polls>[] = [];
  private readonly startingChecks: (() => boolean)[] = [];
  private hasConnected = false;
  private readonly clock: { readonly nowUs: number };

  constructor(clock: { readonly nowUs: number }) {
    this.clock = clock;
  }

  /** Observes a channel's connections and polls. @returns the control to hand to the channel's balancer */
  watchChannel(control: ChannelControl): ChannelControl {
    this.channels.push(control);
    const watched = { ...control };
    for (const name of ['askStatus', 'pollStatus', 'probe'] as const) {
      const ask = control[name];
      if (ask !== undefined) watched[name] = this.watchPolls(ask);
    }
    return watched;
  }

  /** @returns the function to hand to a balancer in place of `ask` */
  watchPolls(ask: AskStatus): AskStatus {
    let byEndpoint: Map<string, Polls> | undefined;
    return (endpoint, timeoutUs, done) => {
      if (byEndpoint === undefined) {
        byEndpoint = new Map();
        this.polls.push(byEndpoint);
      }
      const polls = byEndpoint.get(endpoint) ?? { hasAnyEnded: false, open: 0, deadlineUs: 0 };
      byEndpoint.set(endpoint, polls);
      // A poll that has timed out may never be reported as ended.
      polls.open = this.clock.nowUs < polls.deadlineUs ? polls.open + 1 : 1;
      polls.deadlineUs = Math.max(polls.deadlineUs, this.clock.nowUs + timeoutUs);
      ask(endpoint, timeoutUs, (outcome) => {
        polls.hasAnyEnded = true;
        polls.open = Math.max(0, polls.open - 1);
        done(outcome);
      });
    };
  }

  /** Whether a balancer is waiting for the response to a poll. */
  get isPolling(): boolean {
    const isOpen = ({ open, deadlineUs }: Polls): boolean => open > 0 && this.clock.nowUs < deadlineUs;
    return this.polls.some((byEndpoint) => [...byEndpoint.values()].some(isOpen));
  }

  /**
   * Also waits for a balancer that reports that it is still starting. @param shared the balancer's state, from `policy.shared`
   */
  watchPolicy(policy: PickerPolicy, shared: unknown): void {
    if (policy.isStarting) this.startingChecks.push(() => policy.isStarting!(shared));
  }

  /** A channel has a connection that is ready. */
  connected(): void {
    this.hasConnected = true;
  }

  /** Whether clients have dialled, and none of them has ever reached a member. */
  get hasNeverConnected(): boolean {
    return this.channels.length > 0 && !this.hasConnected;
  }

  /** Whether some channel wants a connection to this endpoint, and has none. */
  isConnectingTo(endpoint: string): boolean {
    return this.channels.some(({ subconnections }) =>
      subconnections.some(
        (each) => each.endpoint === endpoint && (each.state === 'CONNECTING' || each.state === 'TRANSIENT_FAILURE'),
      ),
    );
  }

  /** Whether the clients are set up. @param endpoints the members to wait for, without spare members that are not running */
  isDone(endpoints: readonly string[]): boolean {
    const isAwaited = (endpoint: string): boolean =>
      this.isConnectingTo(endpoint) || this.polls.some((byEndpoint) => byEndpoint.get(endpoint)?.hasAnyEnded === false);
    return !endpoints.some(isAwaited) && !this.startingChecks.some((isStarting) => isStarting());
  }
}
