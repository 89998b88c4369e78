/*
 * A kubelet's one HTTP/2 connection to an apiserver, which all of its calls and watches share.
 *
 * The kubelet keeps the connection for as long as the apiserver answers pings, even if every call fails because the apiserver has lost
 * etcd. It leaves an apiserver that shuts down, or that is *silent*: without power or behind a partition, and so unable to close the
 * connection. If the load balancer refuses a new connection, the call fails. The kubelet tries again with its next call, after that caller's usual back-off.
 *
 * Source: cmd/kubelet/app/server.go (buildKubeletClientConfig), apimachinery/pkg/util/net/http.go (configureHTTP2).
 *
 * A kubelet leaves a silent API server 45 s after the last frame, and its node is marked NotReady 50 s after its last renewal. So if a
 * frame arrived over 5 s after that renewal, the node can be NotReady for a few seconds. Real kubelets showed both outcomes.
 */

import { type KeptConnection, SILENCE_US } from '../../apiserver/api-client.ts';
import type { Apiserver } from '../../apiserver/apiserver.ts';
import { Signal } from '../../signal.ts';

interface ConnectionOwner {
  /** Chooses the apiserver for a new connection, given the previous one. @returns undefined if the connection is refused */
  chooseApiserver(last: Apiserver): Apiserver | undefined;
  /** Whether a partition lies between the kubelet and this apiserver. */
  readonly isCutOff: (apiserver: Apiserver) => boolean;
  /** The kubelet has closed its connection, and with it its watches. */
  reconnected(): void;
}

export class KubeletConnection implements KeptConnection {
  apiserver: Apiserver;
  closed: Signal | undefined = undefined;
  /** Whether the load balancer has refused the last attempt to connect. `apiserver` is then the previous one. */
  isRefused = false;
  private readonly owner: ConnectionOwner;
  private lastFrameUs = Number.NEGATIVE_INFINITY;

  constructor(apiserver: Apiserver, owner: ConnectionOwner) {
    this.apiserver = apiserver;
    this.owner = owner;
  }

  /** The apiserver for the next call. One that shuts down sends GOAWAY, which moves new calls but leaves open watches where they are. */
  forNextCall(): Apiserver {
    const { apiserver } = this;
    if (this.isRefused || (!apiserver.accepts && !apiserver.isSilent && !this.owner.isCutOff(apiserver)))
      this.connect();
    return this.apiserver;
  }

  /** @param atUs default: now */
  receivedFrame(from: Apiserver, atUs = from.nowUs): void {
    if (from === this.apiserver) this.lastFrameUs = Math.max(this.lastFrameUs, atUs);
  }

  /** The apiserver has just become silent. client-go sends a ping 30 s after the last frame, and gives up 15 s later. */
  fellSilent(): void {
    this.closeAfter(Math.max(this.lastFrameUs + SILENCE_US.connected - this.apiserver.nowUs, 0));
  }

  /** The partition has ended before the kubelet gave the connection up. Calls that hang on it fail, and are repeated. */
  recovered(): void {
    const { closed } = this;
    this.closed = undefined;
    this.lastFrameUs = this.apiserver.nowUs;
    closed?.fire();
  }

  /** Closes the connection, which fails the calls that hang on it, and opens another. */
  reconnect(): void {
    this.connect();
    this.owner.reconnected();
  }

  private connect(): void {
    const { closed } = this;
    this.closed = undefined;
    const chosen = this.owner.chooseApiserver(this.apiserver);
    this.isRefused = chosen === undefined;
    this.apiserver = chosen ?? this.apiserver;
    this.lastFrameUs = this.apiserver.nowUs;
    if (chosen !== undefined && (chosen.isSilent || this.owner.isCutOff(chosen)))
      this.closeAfter(SILENCE_US.connecting);
    closed?.fire();
  }

  /** Gives a silent apiserver up after this time, or as soon as its machine is back and resets the connection. */
  private closeAfter(waitUs: number): void {
    const { apiserver } = this;
    const closed = new Signal();
    this.closed = closed;
    apiserver.hungUp.whenFired(() => {
      // A reset does not cross a partition.
      if (!this.owner.isCutOff(apiserver)) closed.fire();
    });
    const giveUp = (): void => {
      if (!closed.fired) this.reconnect();
    };
    apiserver.machine.simulator.schedule(waitUs, giveUp, undefined);
  }
}
