import { NO_TIMER, type Simulator, type Timer } from '../../engine/index.ts';
import type { Outcome, Request } from '../api/index.ts';
import type { Attempt, ChannelCall, ClientChannel } from './channel.ts';
import type { HedgingConfig } from './config.ts';
import type { ClientPublishers } from './events.ts';

/** Only a read that comes in one response is safe to send twice and can be taken from either member. */
export function mayHedge(request: Request): boolean {
  return request.kind === 'range' && request.streamed !== true;
}

export interface HedgedCallParts {
  readonly simulator: Simulator;
  readonly channel: ClientChannel;
  readonly policy: HedgingConfig;
  readonly publish: ClientPublishers['clients'];
}

/**
 * A read that is sent again while it has no response. The first response wins, and the other copies are cancelled.
 *
 * For clientv3's retries, all copies together are one attempt. Unavailable is the only status that does not end the other
 * copies.
 * Source: gRPC proposal A6, "Hedging Policy". clientv3 does not hedge.
 *
 * Model: hedged reads are not throttled, and servers cannot push back on them, so they add their full load even to an overloaded
 * cluster.
 */
export class HedgedCall {
  private readonly parts: HedgedCallParts;
  private readonly call: ChannelCall;
  private readonly done: (outcome: Outcome) => void;
  /** The endpoints that have got a copy. */
  private readonly used: string[] = [];
  private readonly inFlight = new Set<Attempt>();
  private copiesSent = 0;
  private timer: Timer = NO_TIMER;

  constructor(parts: HedgedCallParts, call: ChannelCall, done: (outcome: Outcome) => void) {
    this.parts = parts;
    this.call = call;
    this.done = done;
    this.send();
  }

  /** Abandons all copies. @param outcome what the balancer is told of them */
  cancel(outcome?: Outcome): void {
    this.parts.simulator.cancel(this.timer);
    for (const attempt of this.inFlight) this.parts.channel.cancel(attempt, outcome);
    this.inFlight.clear();
  }

  private readonly send = (): void => {
    const { simulator, channel, policy, publish } = this.parts;
    const { request, deadlineUs, trace, route } = this.call;
    const isHedge = this.copiesSent++ > 0;
    simulator.cancel(this.timer);
    if (this.copiesSent < policy.attempts) this.timer = simulator.startTimer(policy.delayUs, this.send, undefined);
    if (isHedge) publish?.({ kind: 'hedge-sent', atUs: simulator.nowUs });
    const attempt: Attempt = { placed: undefined };
    // The channel may refuse the copy before `call` returns.
    this.inFlight.add(attempt);
    const copy = { request, deadlineUs, trace, used: this.used, route, isHedge };
    channel.call(copy, (outcome) => this.ended(attempt, outcome, isHedge), attempt);
  };

  private ended(attempt: Attempt, outcome: Outcome, isHedge: boolean): void {
    // A connection that breaks fails its calls one by one, also those that were cancelled meanwhile.
    if (!this.inFlight.delete(attempt)) return;
    const { simulator, policy, publish } = this.parts;
    const isNonFatal = outcome.kind === 'error' && outcome.code === 'Unavailable';
    if (isNonFatal && this.copiesSent < policy.attempts) this.send();
    else if (!isNonFatal || this.inFlight.size === 0) {
      if (isHedge && outcome.kind !== 'error') publish?.({ kind: 'hedge-won', atUs: simulator.nowUs });
      this.cancel();
      this.done(outcome);
    }
  }
}
