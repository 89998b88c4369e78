/*
 * `client.proxy: true`: a program reaches etcd through leader-proxy (balancer/cmd/leader-proxy), which runs on the same machine.
 * client-program.ts makes one `LocalProxy` per program, and gives each of the program's clients a connection to it.
 *
 * The proxy changes three things:
 * - All clients share the proxy's *upstream* channel, with one connection per member and one balancer. So a new client is ready at
 *   once, however far away the members are, but a large response can delay the calls of other clients.
 * - The balancer can end streams and waiting reads, which clients then resume at another member.
 * - A client knows a single endpoint, the proxy's socket. It therefore backs off after every failed attempt of a read.
 *
 * Model: the simulated proxy carries streams and calls on the same connection, so a large response also delays watch events. The
 * real proxy uses separate connections for streams.
 *
 * Model: the simulated proxy does not monitor its connections, and none of the simulated faults targets a single connection. The
 * real proxy sends new calls to another member while a connection is stuck, or is blocked for seconds by a transfer. It also
 * replaces stuck connections.
 *
 * Model: only the `follow-leader` and `nearest-healthy` balancers avoid sending calls to learners. In the real proxy and its Go
 * module, every policy avoids learners.
 *
 * Model: the simulated proxy starts with a program's first client, stops with its last client, and never fails on its own. A real
 * proxy keeps running while its API server restarts, so the restarted API server does not have to wait for a new handshake with the
 * members.
 */

import { CLIENT_ERRORS, type Outcome } from '../api/index.ts';
import type { Attempt, Channel, ChannelCall, ClientChannel } from './channel.ts';
import type { ClientConfig } from './config.ts';

/** How the proxy's own connections to the members differ from a client's. Source: balancer/internal/proxy/proxy.go. */
export const UPSTREAM_SETTINGS = {
  keepaliveTimeUs: 30_000_000,
  keepaliveTimeoutUs: 10_000_000,
  dialTimeoutUs: 20_000_000,
  maxBackoffUs: 5_000_000,
} as const satisfies Partial<ClientConfig>;

/**
 * The CPU time of one call, and of one watch response, for a client and the proxy together.
 *
 * Model: the proxy handles each call twice, once as a gRPC server and once as a gRPC client. Each of these steps is assumed to take
 * as much CPU time as a client's call, including its two wake-ups. All of this time is spent when the response arrives.
 */
export function cpuWithProxy(config: ClientConfig): Pick<ClientConfig, 'callCpuUs' | 'eventCpuUs'> {
  const withProxyUs = (ownUs: number): number => ownUs + 2 * (ownUs + 2 * config.loopCpuUs);
  return { callCpuUs: withProxyUs(config.callCpuUs), eventCpuUs: withProxyUs(config.eventCpuUs) };
}

interface ProxyParts {
  /** Makes the channel to the members. */
  readonly newUpstream: () => Channel;
  /** Spends the CPU time of a new connection to the proxy's socket, and then calls `ready`. */
  readonly connectLocally: (ready: () => void) => void;
}

export class LocalProxy {
  private readonly parts: ProxyParts;
  private upstream: Channel | undefined = undefined;
  private openClients = 0;

  constructor(parts: ProxyParts) {
    this.parts = parts;
  }

  /** Returns what a new client uses instead of a channel of its own. */
  accept(): ClientChannel {
    this.upstream ??= this.parts.newUpstream();
    this.openClients++;
    return new ProxyConnection(this.upstream, this.parts.connectLocally, () => this.release());
  }

  private release(): void {
    if (--this.openClients > 0) return;
    const { upstream } = this;
    this.upstream = undefined;
    upstream?.close();
  }
}

/** One client's connection to the proxy. It remembers the client's calls and streams, in order to end them when the client closes. */
class ProxyConnection implements ClientChannel {
  readonly endpoints: readonly string[] = ['proxy'];
  private readonly upstream: Channel;
  private readonly connectLocally: ProxyParts['connectLocally'];
  private readonly onClose: () => void;
  private readonly calls = new Map<Attempt, (outcome: Outcome) => void>();
  /** A function for each open stream, which ends it. */
  private readonly streams = new Set<() => void>();
  private isClosed = false;

  constructor(upstream: Channel, connectLocally: ProxyParts['connectLocally'], onClose: () => void) {
    this.upstream = upstream;
    this.connectLocally = connectLocally;
    this.onClose = onClose;
  }

  connect(): void {
    if (!this.isClosed) this.upstream.connect();
  }

  /** The proxy accepts clients whether or not it can reach a member. Their calls then wait in the upstream channel. */
  whenReady(up: () => void): void {
    if (!this.isClosed) this.connectLocally(up);
  }

  call(call: ChannelCall, done: (outcome: Outcome) => void, attempt: Attempt = { placed: undefined }): Attempt {
    if (this.isClosed) {
      done(CLIENT_ERRORS.canceled);
      return attempt;
    }
    this.calls.set(attempt, done);
    const ended = (outcome: Outcome): void => {
      if (this.calls.delete(attempt)) done(outcome);
    };
    return this.upstream.call(call, ended, attempt);
  }

  cancel(attempt: Attempt, outcome?: Outcome): void {
    this.calls.delete(attempt);
    this.upstream.cancel(attempt, outcome);
  }

  openStream(...[opening, handlers, opened]: Parameters<Channel['openStream']>): void {
    let endStream = (): void => {};
    const ended: typeof handlers.ended = (error) => {
      this.streams.delete(endStream);
      handlers.ended(error);
    };
    this.upstream.openStream(opening, { message: handlers.message, ended }, (subconnection, id) => {
      endStream = () => subconnection.endStream(id, CLIENT_ERRORS.canceled);
      // The client may have closed while the stream waited for a member.
      if (this.isClosed) {
        endStream();
        return;
      }
      this.streams.add(endStream);
      opened(subconnection, id);
    });
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const [attempt, done] of [...this.calls]) {
      this.cancel(attempt);
      done(CLIENT_ERRORS.canceled);
    }
    for (const endStream of [...this.streams]) endStream();
    this.onClose();
  }
}
