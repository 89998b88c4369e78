/*
 * Creates the etcd clients of one simulated application, and connects each client's gRPC channel to its load balancer.
 *
 * A *policy* is the implementation of a balancer, and a `BalancerConfig` names a policy and its options. A policy gets its
 * clock, timers and random numbers from a `PolicyEnv`. `program` is the application's simulated OS process, which spends CPU
 * time. With a local *proxy*, the clients share one channel.
 */

import { optionValues, type Program, type Sampler, type Simulator, sampler } from '../../engine/index.ts';
import { type ClientFrame, clientFrameBytes, type Outcome, type ServerFrame } from '../api/index.ts';
import type { NetworkApi } from '../network/index.ts';
import { Channel, type ChannelParts } from './channel.ts';
import type { BalancerConfig, ClientConfig } from './config.ts';
import { EtcdClient } from './etcd-client.ts';
import type { ClientPublishers } from './events.ts';
import type { DialTimer, PickableSubconnection, PickerPolicy, PolicyEnv, ReadySubconnections } from './policy.ts';
import { PolicyClock } from './policy-clock.ts';
import { cpuWithProxy, LocalProxy, UPSTREAM_SETTINGS } from './proxy.ts';
import { NEXT_DIAL_US } from './release.ts';
import { SetUpWatch } from './set-up-watch.ts';
import { Subconnection, TCP_ROUND_TRIPS } from './subconnection.ts';

/** A member's name, and the host that it runs on. */
export interface Endpoint {
  readonly name: string;
  readonly host: string;
}

/** Per-client overrides of a program's settings. */
export type ClientChanges = Partial<
  Pick<ClientConfig, 'retry' | 'keepaliveTimeUs' | 'keepaliveTimeoutUs' | 'isObserver'>
>;

interface SubconnectionUse {
  /** Names the subconnection's random stream. */
  readonly owner: string;
  readonly changed: (subconnection: Subconnection) => void;
  readonly config: ClientConfig;
}

interface ClientProgramParts {
  /** Unique in the run. Names the program's random streams. */
  readonly name: string;
  readonly simulator: Simulator;
  readonly network: NetworkApi;
  readonly host: string;
  readonly program: Program;
  readonly endpoints: readonly Endpoint[];
  readonly config: ClientConfig;
  /** Whether its clients share a proxy. A client that is given a balancer of its own, in order to reach one member, does not. */
  readonly hasProxy?: boolean | undefined;
  readonly policyNamed: (name: string) => PickerPolicy;
  /** The clock of its balancers; default: one of its own. */
  readonly policyClock?: PolicyClock;
  readonly publish?: ClientPublishers | undefined;
}

/** A program that uses etcd, such as an apiserver. Its clients share what their policy declares as shared. */
export class ClientProgram {
  readonly name: string;
  readonly program: Program;
  /** Tracks whether the clients have connected and finished their first status polls. */
  readonly setUp: SetUpWatch;
  private readonly policyClock: PolicyClock;
  private parts: ClientProgramParts;
  private endpointNames: readonly string[];
  private readonly connectCpuUs: Sampler;
  private dead = false;
  /** The state that all channels with the same balancer share, by the balancer's name and options. */
  private readonly shared = new Map<string, unknown>();
  private readonly optionsByBalancer = new Map<BalancerConfig, PolicyEnv['options']>();
  /** Each channel, with a function that builds its dependencies for the current endpoints. */
  private readonly channels = new Map<Channel, () => ChannelParts>();
  /** The channels that carry only the policies' status requests, by endpoint. */
  private readonly statusChannels = new Map<string, Channel>();
  private proxy: LocalProxy | undefined = undefined;
  private noticeListeners: ((endpoint: string) => void)[] = [];

  constructor(parts: ClientProgramParts) {
    const { name, program, simulator, endpoints, config } = parts;
    this.name = name;
    this.program = program;
    this.parts = parts;
    this.setUp = new SetUpWatch(simulator);
    this.policyClock = parts.policyClock ?? new PolicyClock(simulator);
    this.endpointNames = endpoints.map((endpoint) => endpoint.name);
    this.connectCpuUs = sampler(config.connectCpu, simulator.streams.stream(`client/${name}/connect`));
  }

  get config(): ClientConfig {
    return this.parts.config;
  }

  /** Names of the members that it knows, in the order of its configuration. */
  get endpoints(): readonly string[] {
    return this.endpointNames;
  }

  /**
   * Opens a client with a channel of its own, or with a connection to the program's proxy.
   *
   * @param clientName unique in the run; names the client's random streams
   * @param balancer replaces the program's own
   * @param changes settings of this client that differ from the program's
   */
  newClient(clientName: string, balancer = this.parts.config.balancer, changes: ClientChanges = {}): EtcdClient {
    const { simulator, program, hasProxy, publish = {} } = this.parts;
    const config = { ...this.parts.config, ...changes };
    const name = `${this.name}/${clientName}`;
    if (hasProxy && balancer === this.parts.config.balancer) {
      this.proxy ??= this.newProxy();
      const proxied = { ...config, ...cpuWithProxy(config) };
      return new EtcdClient({ name, simulator, program, channel: this.proxy.accept(), config: proxied, publish });
    }
    const channel = this.newChannel(name, { ...config, balancer }, { isProxy: false });
    return new EtcdClient({ name, simulator, program, channel, config, publish });
  }

  private newProxy(): LocalProxy {
    const { program, config } = this.parts;
    return new LocalProxy({
      newUpstream: () => this.newChannel(`${this.name}/proxy`, { ...config, ...UPSTREAM_SETTINGS }, { isProxy: true }),
      connectLocally: (ready) => program.run(this.connectCpuUs(), ready, undefined),
    });
  }

  /** @param owner names the channel's random streams */
  private newChannel(owner: string, config: ClientConfig, { isProxy }: { readonly isProxy: boolean }): Channel {
    const { simulator, policyNamed, publish = {} } = this.parts;
    const { balancer } = config;
    const policy = policyNamed(balancer.name);
    const channelParts = (): ChannelParts => {
      const env = this.policyEnv(`client/${owner}`, policy, balancer);
      const shared = (): unknown => this.sharedStateOf(policy, balancer);
      const discardsFirstConnection = !isProxy && config.tlsRoundTrips > 0 && this.endpointNames.length > 1;
      return {
        clock: simulator,
        policyClock: this.policyClock,
        endpoints: this.endpointNames,
        newSubconnection: (endpoint, changed) => this.subconnection(endpoint, { owner, changed, config }),
        newPicker: (ready, memory) => {
          this.setUp.connected();
          return policy.newPicker(
            ready as readonly PickableSubconnection[] as ReadySubconnections,
            env,
            shared(),
            memory,
          );
        },
        remember: (control) => {
          const watched = this.setUp.watchChannel(control);
          return policy.remember?.(watched, env, shared());
        },
        requests: publish.requests,
        connects: discardsFirstConnection ? () => this.dialAndDiscard(config) : undefined,
        isProxy,
      };
    };
    const channel = new Channel(channelParts());
    if (this.dead) channel.close();
    this.channels.set(channel, channelParts);
    return channel;
  }

  /**
   * Switches all clients of the program to other endpoints. Their policies start afresh.
   *
   * @returns a function that closes the old connections
   */
  setEndpoints(endpoints: readonly Endpoint[]): () => void {
    this.parts = { ...this.parts, endpoints };
    this.endpointNames = endpoints.map((endpoint) => endpoint.name);
    this.shared.clear();
    this.noticeListeners = [];
    const statusChannels = [...this.statusChannels.values()];
    this.statusChannels.clear();
    const closings = [...this.channels].map(([channel, parts]) => channel.reopen(parts()));
    return () => {
      for (const statusChannel of statusChannels) statusChannel.close();
      for (const close of closings) close();
    };
  }

  /**
   * A new client knows its first endpoint a moment before the others. It begins to connect there, and drops that connection when it
   * has the whole list. Seen with clientv3 3.4 and 3.5.
   *
   * Model: a new etcd client opens a connection to its first endpoint and then discards it. This is simulated only with TLS, where
   * both sides waste CPU time on the handshake.
   */
  private dialAndDiscard({ tlsRoundTrips, handshakeCpuUs = 0, dialTimeoutUs }: ClientConfig): void {
    const { network, host, program, endpoints } = this.parts;
    network.dial<ClientFrame, ServerFrame>({
      from: host,
      to: endpoints[0]!.host,
      port: 'client',
      roundTrips: TCP_ROUND_TRIPS + tlsRoundTrips,
      timeoutUs: dialTimeoutUs,
      opened: (end) => {
        const settings: ClientFrame = { kind: 'ping', id: 0 };
        end.send(settings, clientFrameBytes(settings));
        program.run(handshakeCpuUs, () => end.close(), undefined);
      },
      failed: () => {},
    });
  }

  /** Delivers a *notice* to the policies that listen: a datagram that tells the program which endpoint to prefer. */
  notify(endpoint: string): void {
    this.program.run(this.parts.config.loopCpuUs, this.deliverNotice, endpoint);
  }

  private readonly deliverNotice = (endpoint: string): void => {
    if (this.dead) return;
    for (const hear of this.noticeListeners) hear(endpoint);
  };

  private sharedStateOf(policy: PickerPolicy, balancer: BalancerConfig): unknown {
    const key = JSON.stringify([balancer.name, balancer.options]);
    if (!this.shared.has(key)) {
      this.shared.set(key, policy.shared?.(this.policyEnv(`client/${this.name}/${balancer.name}`, policy, balancer)));
      this.setUp.watchPolicy(policy, this.shared.get(key));
    }
    return this.shared.get(key);
  }

  private panic(text: string): void {
    if (this.dead) return;
    this.dead = true;
    for (const channel of [...this.channels.keys(), ...this.statusChannels.values()]) channel.close();
    const { simulator, publish } = this.parts;
    publish?.clients?.({ atUs: simulator.nowUs, kind: 'program-panicked', program: this.name, text });
  }

  private subconnection(endpoint: string, { owner, changed, config }: SubconnectionUse): Subconnection {
    const { simulator, program, network, host, endpoints } = this.parts;
    const { connectCpuUs } = this;
    const remoteHost = endpoints.find(({ name }) => name === endpoint)!.host;
    const backoff = simulator.streams.stream(`client/${owner}/${endpoint}/backoff`);
    const env = { simulator, network, localHost: host, program, config, backoff, connectCpuUs, changed };
    return new Subconnection(endpoint, remoteHost, env);
  }

  private policyEnv(prefix: string, { options: declared = {} }: PickerPolicy, balancer: BalancerConfig): PolicyEnv {
    const { simulator } = this.parts;
    let options = this.optionsByBalancer.get(balancer);
    if (options === undefined) {
      options = optionValues(declared, balancer.options);
      this.optionsByBalancer.set(balancer, options);
    }
    const endpoints = this.endpointNames;
    // A policy that was made for earlier endpoints may still have timers.
    const isCurrent = (): boolean => endpoints === this.endpointNames;
    return withClock(this.policyClock, {
      endpoints,
      options,
      startsUniformly: this.parts.config.release.startsUniformly,
      startDialTimer: this.parts.config.release.hasHappyEyeballs ? this.startDialTimer : undefined,
      stream: (purpose) => simulator.streams.stream(`${prefix}/${purpose}`),
      after: (delayUs, run) => this.policyClock.after(delayUs, run),
      askStatus: this.setUp.watchPolls((endpoint, timeoutUs, done) => {
        if (isCurrent()) this.askStatus(endpoint, timeoutUs, done);
      }),
      onNotice: (hear) => this.noticeListeners.push(hear),
      repick: () => {
        for (const channel of this.channels.keys()) channel.repick();
      },
      panic: (text) => {
        if (isCurrent()) this.panic(text);
      },
    });
  }

  private readonly startDialTimer: DialTimer = (run) => {
    const { simulator } = this.parts;
    const timer = simulator.startTimer(NEXT_DIAL_US, run, undefined);
    return () => simulator.cancel(timer);
  };

  /** Asks an endpoint for its status over a separate connection, which stays open. After a timeout, `done` is never called. */
  private askStatus(endpoint: string, timeoutUs: number, done: (outcome: Outcome) => void): void {
    if (this.dead) return;
    const { simulator, config } = this.parts;
    let channel = this.statusChannels.get(endpoint);
    if (channel === undefined) {
      channel = new Channel({
        clock: simulator,
        endpoints: [endpoint],
        newSubconnection: (name, changed) =>
          this.subconnection(name, { owner: `${this.name}/status`, changed, config }),
        newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ready[0]! }) }),
      });
      this.statusChannels.set(endpoint, channel);
      channel.connect();
    }
    const asked = channel;
    let isOver = false;
    const call = { request: { kind: 'status' }, deadlineUs: simulator.nowUs + timeoutUs } as const;
    const attempt = asked.call(call, (outcome) => {
      if (isOver) return;
      isOver = true;
      done(outcome);
    });
    simulator.schedule(
      timeoutUs,
      () => {
        if (isOver) return;
        isOver = true;
        asked.cancel(attempt);
      },
      undefined,
    );
  }
}

const READ_CLOCK = Symbol('readClock');

/**
 * The getter of `PolicyEnv.nowUs`, shared by all policies. V8 keeps getters in its old generation, where a closure over the
 * simulator would keep a finished run in memory.
 */
const NOW_US: PropertyDescriptor = {
  enumerable: true,
  get(this: { [READ_CLOCK](): number }): number {
    return this[READ_CLOCK]();
  },
};

function withClock(clock: PolicyClock, env: Omit<PolicyEnv, 'nowUs'>): PolicyEnv {
  return Object.defineProperties(env, { [READ_CLOCK]: { value: () => clock.nowUs }, nowUs: NOW_US }) as PolicyEnv;
}
