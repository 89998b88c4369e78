/*
 * Runs the simulator's gRPC channel and balancers against real etcd members, on the real clock.
 *
 * A *program* is one client process of a scenario, such as an API server. It has one *channel* per etcd client, and its balancer
 * (the *policy*) picks a member for each call. An *endpoint* is a member's name.
 */

import type { Client } from '@grpc/grpc-js';
import { optionValues, type Streams } from '../../../engine/index.ts';
import { CLIENT_ERRORS, type Outcome, type Request } from '../../../model/api/index.ts';
import { Channel, type ChannelParts } from '../../../model/client/channel.ts';
import type { ClientConfig } from '../../../model/client/config.ts';
import type {
  PickableSubconnection,
  PickerPolicy,
  PolicyEnv,
  ReadySubconnections,
} from '../../../model/client/policy.ts';
import { NEXT_DIAL_US } from '../../../model/client/release.ts';
import { SetUpWatch } from '../../../model/client/set-up-watch.ts';
import type { Subconnection } from '../../../model/client/subconnection.ts';
import { policyNamed } from '../../../run/cluster.ts';
import { nowUs } from './clock.ts';
import { openConnection, openStream } from './etcd-grpc.ts';
import { RealSubconnection } from './subconnection.ts';

interface ProgramParts {
  readonly name: string;
  readonly endpoints: readonly string[];
  /** The `host:port` at which this program reaches a member. */
  readonly addressOf: (endpoint: string) => string;
  /** The members' names by their ids. */
  readonly names: ReadonlyMap<string, string>;
  readonly config: ClientConfig;
  /** The source of seeded random numbers. */
  readonly streams: Streams;
}

const CLOCK = {
  get nowUs(): number {
    return nowUs();
  },
};

/** A program whose channels connect to real members. It never retries a request. */
export class RealProgram {
  /** Tracks whether the channels have connected, and the balancer's first status polls have returned. */
  readonly setUp = new SetUpWatch(CLOCK);
  private parts: ProgramParts;
  private readonly policy: PickerPolicy;
  /** Each channel, with the name of its client. */
  private readonly channels = new Map<Channel, string>();
  /** For the balancer's status polls, by endpoint. */
  private readonly probes = new Map<string, Channel>();
  /** For watches and keep-alives, by endpoint. */
  private readonly connections = new Map<string, Client>();
  private readonly streams = new Set<ReturnType<typeof openStream>>();
  /** The balancer's state for all channels, created on first use. It is boxed, since the value may be undefined. */
  private shared: { readonly value: unknown } | undefined = undefined;
  private isClosed = false;

  constructor(parts: ProgramParts) {
    this.parts = parts;
    this.policy = policyNamed(parts.config.balancer.name);
  }

  get name(): string {
    return this.parts.name;
  }

  get names(): ProgramParts['names'] {
    return this.parts.names;
  }

  /** A connection to one member for streaming calls, which bypasses the channels and the balancer. */
  connectionTo(endpoint: string): Client {
    const { connections, parts } = this;
    return connections.getOrInsertComputed(endpoint, () => openConnection(parts.addressOf(endpoint)));
  }

  /** Opens a watch or keep-alive stream at one member. @param requiresLeader whether a member without a leader closes it */
  openStream(
    endpoint: string,
    method: 'Watch' | 'LeaseKeepAlive',
    requiresLeader: boolean,
  ): ReturnType<typeof openStream> {
    const stream = openStream(this.connectionTo(endpoint), method, requiresLeader);
    this.streams.add(stream);
    return stream.once('status', () => this.streams.delete(stream));
  }

  /** Opens a channel. Its calls wait until one of its connections is ready. */
  dial(name: string): Channel {
    const channel = new Channel(this.channelParts(name));
    this.channels.set(channel, name);
    channel.connect();
    return channel;
  }

  /**
   * Switches all channels to other endpoints. Their policies start afresh, as in the simulator.
   *
   * @returns a function that closes the old connections, and cancels the streams on them
   */
  setEndpoints(endpoints: ProgramParts['endpoints']): () => void {
    const [probes, streams] = [[...this.probes.values()], [...this.streams]];
    this.parts = { ...this.parts, endpoints };
    this.shared = undefined;
    this.probes.clear();
    const closings = [...this.channels].map(([channel, name]) => channel.reopen(this.channelParts(name)));
    return () => {
      for (const probe of probes) probe.close();
      for (const close of closings) close();
      for (const stream of streams) stream.cancel();
    };
  }

  close(): void {
    this.isClosed = true;
    for (const channel of [...this.channels.keys(), ...this.probes.values()]) channel.close();
  }

  private channelParts(name: string): ChannelParts {
    const { policy } = this;
    const env = this.envOf(name);
    const shared = (): unknown => {
      if (this.shared === undefined) {
        this.shared = { value: policy.shared?.(this.envOf(policy.name)) };
        this.setUp.watchPolicy(policy, this.shared.value);
      }
      return this.shared.value;
    };
    return {
      clock: CLOCK,
      endpoints: env.endpoints,
      newSubconnection: this.newSubconnection,
      newPicker: (ready, memory) =>
        policy.newPicker(ready as readonly PickableSubconnection[] as ReadySubconnections, env, shared(), memory),
      remember: (control) => {
        const watched = this.setUp.watchChannel(control);
        return policy.remember?.(watched, env, shared());
      },
    };
  }

  private readonly newSubconnection = (endpoint: string, changed: (of: Subconnection) => void): Subconnection => {
    const { addressOf, names, config } = this.parts;
    const dialling = { address: addressOf(endpoint), names, config, changed: () => changed(subconnection) };
    // The cast is safe: only unary calls go through these channels.
    const subconnection = new RealSubconnection(endpoint, dialling) as unknown as Subconnection;
    return subconnection;
  };

  /** The clock, timers, random numbers and status calls that a policy uses. `owner` names its streams of random numbers. */
  private envOf(owner: string): PolicyEnv {
    const { name, endpoints, config, streams } = this.parts;
    return {
      get nowUs() {
        return nowUs();
      },
      endpoints,
      options: optionValues(this.policy.options ?? {}, config.balancer.options),
      startsUniformly: config.release.startsUniformly,
      startDialTimer: config.release.hasHappyEyeballs ? this.startDialTimer : undefined,
      stream: (purpose) => streams.stream(`client/${name}/${owner}/${purpose}`),
      after: (delayUs, run) => void setTimeout(() => this.isClosed || run(), delayUs / 1000),
      askStatus: this.setUp.watchPolls(
        (endpoint, timeoutUs, done) => void call(this.probe(endpoint), { kind: 'status' }, timeoutUs).then(done),
      ),
      repick: () => {
        for (const channel of this.channels.keys()) channel.repick();
      },
      panic: () => this.close(),
    };
  }

  private readonly startDialTimer: PolicyEnv['startDialTimer'] = (run) => {
    const timer = setTimeout(() => this.isClosed || run(), NEXT_DIAL_US / 1000);
    return () => clearTimeout(timer);
  };

  private probe(endpoint: string): Channel {
    let channel = this.probes.get(endpoint);
    if (channel === undefined) {
      channel = new Channel({
        clock: CLOCK,
        endpoints: [endpoint],
        newSubconnection: this.newSubconnection,
        newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ready[0]! }) }),
      });
      this.probes.set(endpoint, channel);
      channel.connect();
    }
    return channel;
  }
}

/** Sends a request once. It waits for a connection, up to its deadline. @param timeoutUs 0: none */
export function call(channel: Channel, request: Request, timeoutUs: number): Promise<Outcome> {
  return new Promise((resolve) => {
    const giveUp = (): void => {
      channel.cancel(attempt, CLIENT_ERRORS.deadlineExceeded);
      resolve(CLIENT_ERRORS.deadlineExceeded);
    };
    const timer = timeoutUs > 0 ? setTimeout(giveUp, timeoutUs / 1000) : undefined;
    const deadlineUs = timeoutUs > 0 ? nowUs() + timeoutUs : Number.POSITIVE_INFINITY;
    const attempt = channel.call({ request, deadlineUs }, (outcome) => {
      clearTimeout(timer);
      resolve(outcome);
    });
  });
}
