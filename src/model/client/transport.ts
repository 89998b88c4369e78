/*
 * The client's side of an established gRPC connection. Frames are objects, whose `id` names their call or stream, and `end` is
 * this side of the simulated TCP connection. Reading and writing take simulated CPU time in the client's process (`program`).
 */

import { BatchWriter, ByNumber, Fifo, NO_TIMER, type Program, type Simulator, type Timer } from '../../engine/index.ts';
import {
  CLIENT_ERRORS,
  type ClientFrame,
  clientFrameBytes,
  type ErrorResponse,
  type LeaseResponse,
  type Outcome,
  type ServerFrame,
  serverFrameBytes,
  type WatchResponse,
} from '../api/index.ts';
import { type ConnectionEnd, FlowControlPings } from '../network/index.ts';
import type { ClientConfig } from './config.ts';
import type { StreamSelection } from './policy.ts';

/** The first frame of a stream. */
export type OpeningFrame = ClientFrame & { kind: 'watch-open' | 'lease-open' };

export interface StreamHandlers<Message = WatchResponse | LeaseResponse> {
  message(message: Message): void;
  /** The stream has ended, because the connection broke or the member closed it. */
  readonly ended: (error: ErrorResponse) => void;
}

interface OpenStream {
  readonly handlers: StreamHandlers;
  /** When it last had a message, in either direction. */
  activeUs: number;
}

export interface TransportEnv {
  readonly simulator: Simulator;
  readonly program: Program;
  readonly config: ClientConfig;
}

/** The subconnection that has opened a transport. */
interface TransportOwner {
  /** The member has sent GOAWAY: it is shutting down, and accepts no new calls. */
  sentAway(transport: Transport): void;
  /** The connection has ended. Calls that are still open fail afterwards. */
  ended(transport: Transport): void;
}

/** One HTTP/2 connection to a member, with its calls, its streams and its keepalive. gRPC: http2Client. */
export class Transport {
  /** If true, the connection is closed as soon as its calls and streams have ended. */
  isDraining = false;
  private readonly end: ConnectionEnd<ClientFrame, ServerFrame>;
  private readonly env: TransportEnv;
  private readonly owner: TransportOwner;
  private readonly writer: BatchWriter<ClientFrame>;
  private readonly pings: FlowControlPings;
  private readonly arrived = new Fifo<ServerFrame>();
  /** CPU time still needed for the bytes of the frames in `arrived`, µs. */
  private unreadUs = 0;
  /** How many frames of `arrived` the reader's current turn pays for. */
  private paidFrames = 0;
  /** The callbacks of the unary calls in flight, by id. */
  private readonly calls = new ByNumber<(outcome: Outcome) => void>();
  private readonly streams = new Map<number, OpenStream>();
  private keepalive: Timer = NO_TIMER;
  private lastHeardUs = 0;
  private pingedUs = 0;
  /** True while no pings are sent, because there are no calls and no streams. */
  private isKeepaliveDormant = false;

  constructor(end: ConnectionEnd<ClientFrame, ServerFrame>, env: TransportEnv, owner: TransportOwner) {
    this.end = end;
    this.env = env;
    this.owner = owner;
    const write = (frame: ClientFrame, bytes: number): void => void end.send(frame, bytes);
    this.writer = new BatchWriter(env.program, { wakeUs: env.config.loopCpuUs, write });
    this.pings = new FlowControlPings({
      simulator: env.simulator,
      program: env.program,
      end,
      loopUs: env.config.loopCpuUs,
    });
    end.onMessage = (frame) => this.arrive(frame);
    end.onClose = () => this.close();
  }

  get inFlight(): number {
    return this.calls.size + this.streams.size;
  }

  /** Whether the call or stream with this id is open here. */
  carries(id: number): boolean {
    return this.calls.get(id) !== undefined || this.streams.has(id);
  }

  startKeepalive(): void {
    this.lastHeardUs = this.env.simulator.nowUs;
    if (this.env.config.keepaliveTimeUs > 0) this.armKeepalive();
  }

  call(frame: ClientFrame & { kind: 'call' }, done: (outcome: Outcome) => void): void {
    this.calls.add(frame.id, done);
    this.send(frame);
    this.resumeKeepalive();
  }

  cancel(id: number): void {
    if (this.calls.take(id) === undefined) return;
    this.send({ kind: 'cancel', id });
    this.closeIfDrained();
  }

  openStream(frame: OpeningFrame, handlers: StreamHandlers): void {
    this.streams.set(frame.id, { handlers, activeUs: this.env.simulator.nowUs });
    this.send(frame);
    this.resumeKeepalive();
  }

  /** Ends a stream from this side. The member is told, and the stream's owner gets the error. */
  endStream(id: number, error: ErrorResponse): void {
    const stream = this.streams.get(id);
    if (stream === undefined) return;
    this.streams.delete(id);
    this.send({ kind: 'watch-close', id });
    stream.handlers.ended(error);
    this.closeIfDrained();
  }

  get streamCount(): number {
    return this.streams.size;
  }

  /** Ends the streams that had a message within `activeWithinUs`. `most` limits their number, the most recently active first. */
  endStreams(error: ErrorResponse, { activeWithinUs = Number.POSITIVE_INFINITY, most }: StreamSelection): void {
    const selected = [...this.streams].filter(
      ([, { activeUs }]) => this.env.simulator.nowUs - activeUs < activeWithinUs,
    );
    if (most !== undefined) selected.sort(([, a], [, b]) => b.activeUs - a.activeUs);
    for (const [id] of selected.slice(0, most)) this.endStream(id, error);
  }

  sendOnStream(frame: ClientFrame): void {
    this.markActive(frame.id);
    this.send(frame);
  }

  private markActive(id: number): OpenStream | undefined {
    const stream = this.streams.get(id);
    if (stream !== undefined) stream.activeUs = this.env.simulator.nowUs;
    return stream;
  }

  private send(frame: ClientFrame): void {
    this.pings.dataWritten();
    this.writer.push(frame, clientFrameBytes(frame), 0);
  }

  drain(): void {
    this.isDraining = true;
    this.closeIfDrained();
  }

  /** Ends the connection. Its calls and streams fail. */
  close(): void {
    this.env.simulator.cancel(this.keepalive);
    this.end.close();
    // The subconnection must change its state before the calls fail, or they would be tried again on it.
    this.owner.ended(this);
    const calls = this.calls.drain();
    const streams = [...this.streams.values()];
    this.streams.clear();
    for (const done of calls) done(CLIENT_ERRORS.transportClosing);
    for (const stream of streams) stream.handlers.ended(CLIENT_ERRORS.transportClosing);
  }

  private closeIfDrained(): void {
    if (this.isDraining && this.inFlight === 0) this.close();
  }

  /** Wakes the reader, which processes everything that has arrived by the time it gets a core. */
  private arrive(frame: ServerFrame): void {
    this.arrived.push(frame);
    // gRPC pings when data arrives, to estimate the bandwidth-delay product. This is not the keepalive ping.
    if (frame.kind !== 'pong') this.end.ping();
    const { program, config } = this.env;
    const { loopCpuUs, byteCpuUs = 0 } = config;
    if (byteCpuUs > 0) this.unreadUs += byteCpuUs * serverFrameBytes(frame);
    if (this.arrived.length > 1) return;
    const costUs = loopCpuUs + this.unreadUs;
    this.unreadUs = 0;
    this.paidFrames = 1;
    program.run(costUs, this.readAll, undefined);
  }

  private readonly readAll = (): void => {
    const { unreadUs, arrived } = this;
    // Frames that have arrived in the meantime are read too, unless their bytes need CPU time.
    const count = unreadUs > 0 ? this.paidFrames : arrived.length;
    if (unreadUs > 0) {
      this.unreadUs = 0;
      this.paidFrames = arrived.length - count;
      this.env.program.run(unreadUs, this.readAll, undefined);
    }
    let hasData = false;
    for (let left = count; left > 0; left--) {
      const frame = arrived.shift()!;
      hasData ||= frame.kind !== 'pong';
      this.receive(frame);
    }
    if (hasData) this.pings.dataRead();
  };

  private receive(frame: ServerFrame): void {
    this.lastHeardUs = this.env.simulator.nowUs;
    switch (frame.kind) {
      case 'answer': {
        const done = this.calls.take(frame.id);
        // The call has been cancelled.
        if (done === undefined) return;
        done(frame.outcome);
        this.closeIfDrained();
        return;
      }
      case 'watch-message':
      case 'lease-message':
        this.markActive(frame.id)?.handlers.message(frame.message);
        return;
      case 'watch-ended': {
        const stream = this.streams.get(frame.id);
        this.streams.delete(frame.id);
        stream?.handlers.ended(frame.error);
        this.closeIfDrained();
        return;
      }
      case 'go-away':
        if (!this.end.open) return;
        // A client that only measures must not delay the member's shutdown.
        if (this.env.config.isObserver) this.close();
        else this.owner.sentAway(this);
        return;
      case 'answer-part':
      case 'pong':
        return;
    }
  }

  private armKeepalive(): void {
    const { simulator, config } = this.env;
    const quietUs = simulator.nowUs - this.lastHeardUs;
    this.keepalive = simulator.startTimer(Math.max(0, config.keepaliveTimeUs - quietUs), this.checkIfQuiet, undefined);
  }

  private readonly checkIfQuiet = (): void => {
    const { simulator, config } = this.env;
    if (simulator.nowUs - this.lastHeardUs < config.keepaliveTimeUs) this.armKeepalive();
    else if (this.inFlight === 0) this.isKeepaliveDormant = true;
    else this.ping();
  };

  private resumeKeepalive(): void {
    if (!this.isKeepaliveDormant) return;
    this.isKeepaliveDormant = false;
    this.ping();
  }

  private ping(): void {
    const { simulator, config } = this.env;
    this.pingedUs = simulator.nowUs;
    this.send({ kind: 'ping', id: 0 });
    this.keepalive = simulator.startTimer(config.keepaliveTimeoutUs, this.checkPong, undefined);
  }

  private readonly checkPong = (): void => {
    if (this.lastHeardUs > this.pingedUs) {
      this.armKeepalive();
      return;
    }
    this.close();
  };
}
