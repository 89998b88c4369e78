import type { Client } from '@grpc/grpc-js';
import { optionValues, type Streams } from '../../../engine/index.js';
import { CLIENT_ERRORS, type Outcome, type Request } from '../../../model/api/index.js';
import { Channel } from '../../../model/client/channel.js';
import type { ClientConfig } from '../../../model/client/config.js';
import type {
  PickableSubconnection,
  PickerPolicy,
  PolicyEnv,
  ReadySubconnections,
} from '../../../model/client/policy.js';
import { SetUpWatch } from '../../../model/client/set-up-watch.js';
import type { Subconnection } from '../../../model/client/subconnection.js';
import { policyNamed } from '../../../run/cluster.js';
import { nowUs } from './clock.js';
import { openConnection } from './etcd-grpc.js';
import { RealSubconnection } from './subconnection.js';

interface ProgramParts {
  readonly name: string;
  /** The address of each member that it knows. */
  readonly endpoints: ReadonlyMap<string, string>;
  /** The members' names by their ids. */
  readonly names: ReadonlyMap<string, string>;
  readonly config: ClientConfig;
  readonly streams: Streams;
}

const CLOCK = {
  get nowUs(): number {
    return nowUs();
  },
};

/** A program that uses real members. Its balancer is the simulator's own code, on the real clock. It never retries. */
export class RealProgram {
  readonly setUp = new SetUpWatch();
  private readonly parts: ProgramParts;
  private readonly policy: PickerPolicy;
  private readonly channels: Channel[] = [];
  /** For the balancer's status polls, by endpoint. */
  private readonly probes = new Map<string, Channel>();
  /** For watches and keep-alives, by endpoint. */
  private readonly connections = new Map<string, Client>();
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

  /** A connection beside those of the channels. */
  connectionTo(endpoint: string): Client {
    const { connections, parts } = this;
    if (!connections.has(endpoint)) connections.set(endpoint, openConnection(parts.endpoints.get(endpoint)!));
    return connections.get(endpoint)!;
  }

  /** Opens a channel. Its calls wait until one of its connections is ready. */
  dial(name: string): Channel {
    const { policy } = this;
    const env = this.envOf(name);
    const shared = (): unknown => {
      if (this.shared === undefined) {
        this.shared = { value: policy.shared?.(this.envOf(policy.name)) };
        this.setUp.watchPolicy(policy, this.shared.value);
      }
      return this.shared.value;
    };
    const channel = new Channel({
      clock: CLOCK,
      endpoints: env.endpoints,
      newSubconnection: this.newSubconnection,
      newPicker: (ready, memory) =>
        policy.newPicker(ready as readonly PickableSubconnection[] as ReadySubconnections, env, shared(), memory),
      remember: (control) => {
        const watched = this.setUp.watchChannel(control);
        return policy.remember?.(watched, env, shared());
      },
    });
    this.channels.push(channel);
    channel.connect();
    return channel;
  }

  close(): void {
    this.isClosed = true;
    for (const channel of [...this.channels, ...this.probes.values()]) channel.close();
  }

  private readonly newSubconnection = (endpoint: string, changed: (of: Subconnection) => void): Subconnection => {
    const { endpoints, names, config } = this.parts;
    const dialling = { address: endpoints.get(endpoint)!, names, config, changed: () => changed(subconnection) };
    // The cast is safe: only unary calls go through these channels.
    const subconnection = new RealSubconnection(endpoint, dialling) as unknown as Subconnection;
    return subconnection;
  };

  private envOf(owner: string): PolicyEnv {
    const { name, endpoints, config, streams } = this.parts;
    return {
      get nowUs() {
        return nowUs();
      },
      endpoints: [...endpoints.keys()],
      options: optionValues(this.policy.options ?? {}, config.balancer.options),
      startsUniformly: config.release?.startsUniformly,
      stream: (purpose) => streams.stream(`client/${name}/${owner}/${purpose}`),
      after: (delayUs, run) => void setTimeout(() => this.isClosed || run(), delayUs / 1000),
      askStatus: this.setUp.watchPolls(
        (endpoint, timeoutUs, done) => void call(this.probe(endpoint), { kind: 'status' }, timeoutUs).then(done),
      ),
      repick: () => {
        for (const channel of this.channels) channel.repick();
      },
      panic: () => this.close(),
    };
  }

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
