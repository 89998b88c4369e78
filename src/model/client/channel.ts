/*
 * Routes a client's calls and streams to etcd members, as gRPC's ClientConn does.
 *
 * A *policy* is a load balancer. Its *picker* chooses a subconnection (gRPC: SubConn) for each call, which is then *placed*.
 * The policy's *memory* is its state for this channel, which outlives pickers. A *poll* is a status or health request of the
 * policy itself. A channel belongs to one client, or to a local *proxy* that several clients share.
 *
 * A call does not fail just because there is no connection. It waits until a subconnection is ready or its deadline passes. A call
 * that fails with Unavailable may therefore have been executed.
 */

import { CLIENT_ERRORS, isMutation, type Outcome, type Request } from '../api/index.ts';
import type { CallRoute, RequestTrace } from './events.ts';
import type { ChannelControl, ChannelMemory, Picker, PickInfo } from './policy.ts';
import type { Subconnection } from './subconnection.ts';
import type { StreamHandlers } from './transport.ts';

const STATUS: Request = { kind: 'status' };
const PROBE: Request = { kind: 'range', key: 'health', countOnly: true };

/** A call or stream that waits for a subconnection. */
interface Queued {
  readonly attempt: Attempt | undefined;
  readonly info: PickInfo;
  readonly start: (subconnection: Subconnection, picker: Picker) => void;
  readonly refuse: (outcome: Outcome & { kind: 'error' }) => void;
}

/** What `cancel` needs to know of a call. */
export interface Attempt {
  /** Undefined while it waits for a subconnection, and when it has ended. */
  placed: Placed | undefined;
}

/** A call in flight on a subconnection. */
interface Placed {
  /** The id of the call's HTTP/2 stream. */
  readonly id: number;
  readonly info: PickInfo;
  readonly subconnection: Subconnection;
  /** Undefined if the picker chose another subconnection, and so is not told how the call ends. */
  readonly picker: Picker | undefined;
  readonly placedUs: number;
}

export interface ChannelCall {
  readonly request: Request;
  readonly deadlineUs: number;
  /** The call's id in trace events; undefined if requests are not traced. */
  readonly trace?: number | undefined;
  /**
   * For a copy of a hedged call: the endpoints of the earlier copies, to be avoided. The channel appends this copy's endpoint.
   */
  readonly used?: string[];
  /** The channel notes here where it has sent the call. */
  readonly route?: CallRoute | undefined;
  /** Set for the extra copies of a hedged call, which `route` does not list among its attempts. */
  readonly isHedge?: boolean;
}

export interface ChannelParts {
  readonly clock: { readonly nowUs: number };
  /** The clock that the policy reads, and on which it is told when a call was placed; default: `clock`. */
  readonly policyClock?: { readonly nowUs: number };
  readonly endpoints: readonly string[];
  /** Makes the subconnection to an endpoint. It calls `changed` whenever its state changes. */
  readonly newSubconnection: (endpoint: string, changed: (subconnection: Subconnection) => void) => Subconnection;
  /** The policy's picker for the ready subconnections, in endpoint order (never empty). */
  readonly newPicker: (ready: readonly Subconnection[], memory: ChannelMemory | undefined) => Picker;
  /** Creates the policy's memory of this channel, if it has one. */
  readonly remember?: (control: ChannelControl) => ChannelMemory | undefined;
  readonly requests?: RequestTrace | undefined;
  /** Called before the channel connects for the first time. */
  readonly connects?: (() => void) | undefined;
  /** Whether the channel belongs to a proxy. Unlike a gRPC balancer, its policy may then end streams and reads. */
  readonly isProxy?: boolean;
}

/** What a client needs of its channel. Behind a proxy, its connection to the proxy takes the channel's place. */
export type ClientChannel = Pick<
  Channel,
  'endpoints' | 'connect' | 'whenReady' | 'call' | 'cancel' | 'openStream' | 'close'
>;

/**
 * gRPC's client channel: a subconnection to every endpoint, and a picker that places each call. Calls and streams that cannot be
 * placed wait, up to their deadline.
 *
 * Source: clientv3 options.go (defaultWaitForReady), grpc-go clientconn.go, picker_wrapper.go, balancer/base.
 */
export class Channel {
  private parts: ChannelParts;
  private subconnections: readonly Subconnection[];
  private picker: Picker | undefined = undefined;
  /** The ready endpoints for which `picker` was made, joined into a string to detect changes. */
  private readyKey = '';
  private queue: Queued[] = [];
  private waitingForReady: (() => void)[] = [];
  private memory: ChannelMemory | undefined = undefined;
  /** A proxy's separate connections for polls, by endpoint. Each is dialled at its endpoint's first poll. */
  private pollConnections = new Map<string, Subconnection>();
  /** A proxy's Range calls in flight, each with the function that ends it. */
  private readonly ranges = new Map<Attempt, (outcome: Outcome) => void>();
  private nextId = 1;
  private connecting = false;
  private closed = false;

  constructor(parts: ChannelParts) {
    this.parts = parts;
    this.subconnections = this.newSubconnections();
  }

  get endpoints(): readonly string[] {
    return this.parts.endpoints;
  }

  /**
   * Switches to other endpoints, over new connections. Calls that wait for a connection get one of these.
   *
   * @returns a function that closes the old connections; until then, they serve the calls and streams that they have
   */
  reopen(parts: ChannelParts): () => void {
    if (this.closed) return () => {};
    const { connecting } = this;
    const old = [...this.subconnections, ...this.pollConnections.values()];
    this.pollConnections = new Map();
    this.parts = parts;
    this.subconnections = this.newSubconnections();
    this.picker = undefined;
    this.readyKey = '';
    this.connecting = false;
    if (connecting) this.connect();
    return () => {
      for (const subconnection of old) subconnection.shutdown();
    };
  }

  connect(): void {
    if (this.connecting) return;
    this.connecting = true;
    this.parts.connects?.();
    this.memory = this.parts.remember?.(this.control());
    if (this.memory?.start !== undefined) this.memory.start();
    else for (const subconnection of this.subconnections) subconnection.connect();
  }

  whenReady(onReady: () => void): void {
    if (this.picker !== undefined) onReady();
    else this.waitingForReady.push(onReady);
  }

  /** Sends a unary call over the subconnection that the picker chooses. */
  call(
    { request, deadlineUs, trace, used, route, isHedge }: ChannelCall,
    done: (outcome: Outcome) => void,
    attempt: Attempt = { placed: undefined },
  ): Attempt {
    const isList = request.kind === 'range' && Boolean(request.rangeEnd);
    const info: PickInfo = { kind: request.kind, mutation: isMutation(request), isList };
    this.place({
      attempt,
      info,
      start: (picked, picker) => {
        const id = this.nextId++;
        const placedUs = (this.parts.policyClock ?? this.parts.clock).nowUs;
        let placed: Placed = { id, info, subconnection: picked, picker, placedUs };
        if (used !== undefined) placed = this.avoidUsedEndpoints(used, placed);
        const { subconnection } = placed;
        attempt.placed = placed;
        if (route !== undefined) route.sentTo = subconnection.endpoint;
        if (!isHedge) route?.entry?.attempted(subconnection.endpoint);
        let ended = done;
        if (trace !== undefined && this.parts.requests !== undefined) {
          this.parts.requests.sent(trace, subconnection.endpoint, isHedge);
          ended = this.parts.requests.publishingFailure(trace, subconnection.endpoint, done);
        }
        // A proxy moves a read by failing it, so that the client retries. clientv3 does not retry a streamed range.
        const isMovable = this.parts.isProxy && request.kind === 'range' && !request.streamed;
        if (isMovable) this.ranges.set(attempt, ended);
        subconnection.call({ kind: 'call', id, request, deadlineUs, trace }, (outcome) => {
          if (isMovable) this.ranges.delete(attempt);
          attempt.placed = undefined;
          reportToPicker(placed, outcome);
          ended(outcome);
        });
      },
      refuse: done,
    });
    return attempt;
  }

  /** Abandons a call. @param outcome what the policy is told */
  cancel(attempt: Attempt, outcome: Outcome = CLIENT_ERRORS.canceled): void {
    const { placed } = attempt;
    if (placed === undefined) {
      this.queue = this.queue.filter((queued) => queued.attempt !== attempt);
      return;
    }
    this.ranges.delete(attempt);
    placed.subconnection.cancel(placed.id);
    attempt.placed = undefined;
    reportToPicker(placed, outcome);
  }

  /** Opens a stream over the subconnection that the picker chooses, as soon as there is one. */
  openStream(
    opening: { readonly kind: 'watch-open'; readonly requiresLeader: boolean } | { readonly kind: 'lease-open' },
    handlers: StreamHandlers,
    opened: (subconnection: Subconnection, id: number) => void,
  ): void {
    this.place({
      attempt: undefined,
      info: { kind: opening.kind === 'watch-open' ? 'watch' : 'lease-keep-alive', mutation: false, isList: false },
      start: (subconnection) => {
        const id = this.nextId++;
        subconnection.openStream({ ...opening, id }, handlers);
        opened(subconnection, id);
      },
      refuse: handlers.ended,
    });
  }

  /** Picks again for the calls and streams that wait. */
  repick(): void {
    if (this.queue.length === 0) return;
    const queue = this.queue;
    this.queue = [];
    for (const queued of queue) this.place(queued);
  }

  close(): void {
    this.closed = true;
    for (const subconnection of [...this.subconnections, ...this.pollConnections.values()]) subconnection.shutdown();
    this.picker = undefined;
    this.repick();
  }

  private newSubconnections(): readonly Subconnection[] {
    const changed = (subconnection: Subconnection): void => this.stateChanged(subconnection);
    return this.parts.endpoints.map((endpoint) => this.parts.newSubconnection(endpoint, changed));
  }

  private place(queued: Queued): void {
    if (this.closed) {
      queued.refuse(CLIENT_ERRORS.canceled);
      return;
    }
    if (this.picker === undefined) {
      this.queue.push(queued);
      return;
    }
    const result = this.picker.pick(queued.info);
    if (result.kind === 'drop') queued.refuse(result.error);
    else if (result.kind === 'complete' && result.subconnection.state === 'READY') {
      queued.start(result.subconnection as Subconnection, this.picker);
    }
    // clientv3's calls wait for ready (grpc.WaitForReady), so a failure that may be temporary does not end them.
    else this.queue.push(queued);
  }

  /**
   * If the picked endpoint already has a copy of this hedged call, moves the new copy to the next ready endpoint that has none.
   * The picker is told that its call was cancelled. gRPC leaves this to each balancer; here it works with all of them.
   */
  private avoidUsedEndpoints(used: string[], placed: Placed): Placed {
    const ready = this.ready();
    const from = ready.indexOf(placed.subconnection);
    const candidates = [...ready.slice(from), ...ready.slice(0, from)];
    const subconnection = candidates.find(({ endpoint }) => !used.includes(endpoint)) ?? placed.subconnection;
    used.push(subconnection.endpoint);
    if (subconnection === placed.subconnection) return placed;
    reportToPicker(placed, CLIENT_ERRORS.canceled);
    return { ...placed, subconnection, picker: undefined };
  }

  /** The interface through which the policy manages this channel's connections. */
  private control(): ChannelControl {
    const { subconnections } = this;
    const subconnectionTo = (endpoint: string): Subconnection => {
      const found = subconnections.find((subconnection) => subconnection.endpoint === endpoint);
      if (found === undefined) throw new RangeError(`no endpoint ${endpoint}`);
      return found;
    };
    const control: ChannelControl = {
      subconnections,
      connect: (endpoint) => subconnectionTo(endpoint).connect(),
      disconnect: (endpoint) => subconnectionTo(endpoint).disconnect(),
      renewPicker: () => {
        if (this.closed || this.picker === undefined) return;
        this.picker = this.parts.newPicker(this.ready(), this.memory);
        this.repick();
      },
      askStatus: (endpoint, timeoutUs, done) =>
        this.ask(subconnectionTo(endpoint), { request: STATUS, timeoutUs }, done),
      pollStatus: (endpoint, timeoutUs, done) =>
        this.ask(this.pollConnection(subconnectionTo(endpoint)), { request: STATUS, timeoutUs }, done),
      probe: (endpoint, timeoutUs, done) =>
        this.ask(this.pollConnection(subconnectionTo(endpoint)), { request: PROBE, timeoutUs }, done),
    };
    if (!this.parts.isProxy) return control;
    return {
      ...control,
      endStreams: (endpoint) => subconnectionTo(endpoint).endStreams(CLIENT_ERRORS.streamMoved),
      proxy: {
        streamsAt: (endpoint) => subconnectionTo(endpoint).streamCount,
        endStreams: (endpoint, selection) => subconnectionTo(endpoint).endStreams(CLIENT_ERRORS.streamMoved, selection),
        endRanges: (endpoint) => this.endRanges(subconnectionTo(endpoint)),
      },
    };
  }

  /** A policy's own call, which no picker places. */
  private ask(
    over: Subconnection,
    { request, timeoutUs }: { readonly request: Request; readonly timeoutUs: number },
    done: (outcome: Outcome) => void,
  ): void {
    const deadlineUs = this.parts.clock.nowUs + timeoutUs;
    if (over.state !== 'READY') done(CLIENT_ERRORS.noConnection);
    else over.call({ kind: 'call', id: this.nextId++, request, deadlineUs }, done);
  }

  /** A proxy's connection for polls to the same member, if that is ready. Otherwise the poll shares the connection of the calls. */
  private pollConnection(callConnection: Subconnection): Subconnection {
    if (!this.parts.isProxy || this.closed || !this.subconnections.includes(callConnection)) return callConnection;
    let own = this.pollConnections.get(callConnection.endpoint);
    if (own === undefined) {
      own = this.parts.newSubconnection(callConnection.endpoint, () => {});
      this.pollConnections.set(callConnection.endpoint, own);
      own.connect();
    }
    return own.state === 'READY' ? own : callConnection;
  }

  private endRanges(subconnection: Subconnection): void {
    for (const [attempt, done] of [...this.ranges]) {
      if (attempt.placed?.subconnection !== subconnection) continue;
      this.cancel(attempt);
      done(CLIENT_ERRORS.streamMoved);
    }
  }

  private ready(): readonly Subconnection[] {
    return this.subconnections.filter(({ state }) => state === 'READY');
  }

  private stateChanged(subconnection: Subconnection): void {
    if (this.closed || !this.subconnections.includes(subconnection)) return;
    this.memory?.stateChanged?.(subconnection);
    const ready = this.ready();
    const readyKey = ready.map(({ endpoint }) => endpoint).join(' ');
    if (readyKey !== this.readyKey) {
      this.readyKey = readyKey;
      this.picker = ready.length === 0 ? undefined : this.parts.newPicker(ready, this.memory);
    }
    this.repick();
    if (this.picker === undefined || this.waitingForReady.length === 0) return;
    const waiting = this.waitingForReady;
    this.waitingForReady = [];
    for (const onReady of waiting) onReady();
  }
}

function reportToPicker({ info, subconnection, picker, placedUs }: Placed, outcome: Outcome): void {
  picker?.ended?.({ call: info, endpoint: subconnection.endpoint, placedUs, outcome });
}
