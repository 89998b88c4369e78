/*
 * A *subconnection* (gRPC's SubConn) to a real etcd member, built on grpc-js. It has the interface of the simulated one, so that
 * the simulator's channel and balancers can run against real members.
 */

import { type Client, connectivityState } from '@grpc/grpc-js';
import type { Outcome } from '../../../model/api/index.ts';
import type { ClientConfig } from '../../../model/client/config.ts';
import type { ConnectivityState } from '../../../model/client/policy.ts';
import type { Subconnection } from '../../../model/client/subconnection.ts';
import { nowUs } from './clock.ts';
import { callOf, openConnection, outcomeOf, send } from './etcd-grpc.ts';

/** Source: grpc/doc/connection-backoff.md. */
const BACKOFF = { baseMs: 1000, multiplier: 1.6, jitterRatio: 0.2, maxMs: 120_000 } as const;

export interface Dialling {
  readonly address: string;
  readonly config: ClientConfig;
  /** The members' names by their ids. */
  readonly names: ReadonlyMap<string, string>;
  /** Called after each change of the subconnection's state. */
  readonly changed: () => void;
}

/** What a channel needs for unary calls. */
type Unary = Pick<
  Subconnection,
  'endpoint' | 'state' | 'inFlight' | 'connect' | 'disconnect' | 'call' | 'cancel' | 'shutdown'
>;

/** A gRPC connection to one member, which is dialled again when it fails. grpc-js has no dial timeout, so that happens here. */
export class RealSubconnection implements Unary {
  readonly endpoint: string;
  state: ConnectivityState = 'IDLE';
  private readonly dialling: Dialling;
  /** How to cancel each call in flight. */
  private readonly calls = new Map<number, () => void>();
  private connection: Client | undefined = undefined;
  private failures = 0;
  private timer: NodeJS.Timeout | undefined = undefined;

  constructor(endpoint: string, dialling: Dialling) {
    this.endpoint = endpoint;
    this.dialling = dialling;
  }

  get inFlight(): number {
    return this.calls.size;
  }

  connect(): void {
    if (this.state === 'IDLE') this.dial();
  }

  disconnect(): void {
    if (this.state === 'SHUTDOWN') return;
    this.hangUp();
    this.setState('IDLE');
  }

  shutdown(): void {
    this.hangUp();
    this.setState('SHUTDOWN');
  }

  call({ id, request, deadlineUs }: Parameters<Unary['call']>[0], done: (outcome: Outcome) => void): void {
    const cancel = send(this.connection!, { ...callOf(request), timeoutUs: deadlineUs - nowUs() }, (reply) => {
      if (this.calls.delete(id)) done('kind' in reply ? reply : outcomeOf(request, reply, this.dialling.names));
    });
    this.calls.set(id, cancel);
  }

  cancel(id: number): void {
    const cancel = this.calls.get(id);
    this.calls.delete(id);
    cancel?.();
  }

  private dial(): void {
    const { address, config } = this.dialling;
    const { keepaliveTimeUs, keepaliveTimeoutUs, dialTimeoutUs } = config;
    this.hangUp();
    const keepalive = {
      'grpc.keepalive_time_ms': keepaliveTimeUs / 1000,
      'grpc.keepalive_timeout_ms': keepaliveTimeoutUs / 1000,
    };
    const connection = openConnection(address, keepaliveTimeUs > 0 ? keepalive : {});
    this.connection = connection;
    this.timer = setTimeout(() => this.failed(), dialTimeoutUs / 1000);
    const channel = connection.getChannel();
    const watch = (): void => {
      if (this.connection !== connection) return;
      const state = channel.getConnectivityState(this.state !== 'READY');
      if (this.state === 'READY' && state !== connectivityState.READY) this.dial();
      else if (state === connectivityState.TRANSIENT_FAILURE) this.failed();
      else {
        channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, watch);
        if (state === connectivityState.READY) this.connected();
      }
    };
    this.setState('CONNECTING');
    watch();
  }

  private connected(): void {
    clearTimeout(this.timer);
    this.failures = 0;
    this.setState('READY');
  }

  private failed(): void {
    const { baseMs, multiplier, jitterRatio, maxMs } = BACKOFF;
    const jitter = this.failures === 0 ? 0 : jitterRatio * (2 * Math.random() - 1);
    const backoffMs = Math.min(baseMs * multiplier ** this.failures++, maxMs) * (1 + jitter);
    this.hangUp();
    this.timer = setTimeout(() => this.dial(), backoffMs);
    this.setState('TRANSIENT_FAILURE');
  }

  /** Closes the connection, and cancels the dial or back-off timer. Calls in flight continue. */
  private hangUp(): void {
    const { connection } = this;
    this.connection = undefined;
    clearTimeout(this.timer);
    connection?.close();
  }

  private setState(state: ConnectivityState): void {
    if (this.state === state) return;
    this.state = state;
    this.dialling.changed();
  }
}
