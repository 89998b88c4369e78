import {
  BatchWriter,
  ByNumber,
  Fifo,
  NO_TIMER,
  type Program,
  type Sampler,
  type Simulator,
  type Stream,
  type Timer,
} from '../../engine/index.js';
import {
  CLIENT_ERRORS,
  type ClientFrame,
  clientFrameBytes,
  type ErrorResponse,
  type Outcome,
  type ServerFrame,
  serverFrameBytes,
  type WatchResponse,
} from '../api/index.js';
import type { ConnectionEnd, NetworkApi } from '../network/index.js';
import type { ClientConfig } from './config.js';
import type { ConnectivityState, PickableSubconnection } from './policy.js';

/** TCP's handshake. HTTP/2's settings take another round trip, which the server's process has to answer. */
export const TCP_ROUND_TRIPS = 1;

/** gRPC's connection back-off: 1 s, 1.6 times as long after each failure, +- 20 %, at most 120 s. Source: grpc/doc/connection-backoff.md. */
const BACKOFF = { baseUs: 1_000_000, multiplier: 1.6, jitterRatio: 0.2, maxUs: 120_000_000 };

export interface StreamHandlers {
  readonly message: (message: WatchResponse) => void;
  /** The stream has ended, because the connection broke or the member closed it. */
  readonly ended: (error: ErrorResponse) => void;
}

interface SubconnectionEnv {
  readonly simulator: Simulator;
  readonly network: NetworkApi;
  readonly localHost: string;
  readonly program: Program;
  readonly config: ClientConfig;
  readonly backoff: Stream;
  /** Draws the client's CPU time for a new connection, µs. */
  readonly connectCpuUs: Sampler;
  readonly changed: (subconnection: Subconnection) => void;
}

/** One endpoint's connection, dialled again with back-off whenever it fails (gRPC: SubConn with addrConn). */
export class Subconnection implements PickableSubconnection {
  readonly endpoint: string;
  state: ConnectivityState = 'IDLE';
  private readonly env: SubconnectionEnv;
  private readonly remoteHost: string;
  private end: ConnectionEnd<ClientFrame, ServerFrame> | undefined = undefined;
  private readonly writer: BatchWriter<ClientFrame>;
  private readonly arrived = new Fifo<ServerFrame>();
  /** CPU time still needed for the bytes of the frames in `arrived`, µs. */
  private unreadUs = 0;
  private readonly calls = new ByNumber<(outcome: Outcome) => void>();
  private readonly streams = new Map<number, StreamHandlers>();
  private failures = 0;
  private handshakeDeadlineUs = 0;
  /** Counts dials, so that the outcome of an abandoned one can be recognised. */
  private dials = 0;
  /** True if the state is already IDLE, but calls are still under way on the connection. */
  private draining = false;
  /** How long to wait if the current dial fails, µs. */
  private nextBackoffUs = 0;
  private handshake: Timer = NO_TIMER;
  private keepalive: Timer = NO_TIMER;
  private lastHeardUs = 0;
  private pingedUs = 0;
  /** True while no pings are sent, because there are no calls and no streams. */
  private dormant = false;

  constructor(endpoint: string, remoteHost: string, env: SubconnectionEnv) {
    this.endpoint = endpoint;
    this.remoteHost = remoteHost;
    this.env = env;
    const write = (frame: ClientFrame, bytes: number): void => void this.end?.send(frame, bytes);
    this.writer = new BatchWriter(env.program, { wakeUs: env.config.loopCpuUs, write });
  }

  get inFlight(): number {
    return this.calls.size + this.streams.size;
  }

  connect(): void {
    if (this.state !== 'IDLE') return;
    if (!this.draining) {
      this.dial();
      return;
    }
    // Model: if a connection is needed again while it is closing, it is reused. gRPC would open a new one.
    this.draining = false;
    this.setState('READY');
  }

  /** Accepts no more calls. The connection is closed when the calls under way have ended. */
  disconnect(): void {
    const { state } = this;
    if (state === 'IDLE' || state === 'SHUTDOWN') return;
    this.dials++;
    this.draining = state === 'READY';
    if (!this.draining) this.hangUp();
    this.setState('IDLE');
    this.closeDrained();
  }

  call(frame: ClientFrame & { kind: 'call' }, done: (outcome: Outcome) => void): void {
    this.calls.add(frame.id, done);
    this.send(frame);
    this.awaken();
  }

  /** Abandons a call. The member may still execute it. */
  cancel(id: number): void {
    if (this.calls.take(id) === undefined) return;
    this.send({ kind: 'cancel', id });
    this.closeDrained();
  }

  openStream(id: number, requiresLeader: boolean, handlers: StreamHandlers): void {
    this.streams.set(id, handlers);
    this.send({ kind: 'watch-open', id, requiresLeader });
    this.awaken();
  }

  send(frame: ClientFrame): void {
    if (this.end !== undefined) this.writer.push(frame, clientFrameBytes(frame), 0);
  }

  shutdown(): void {
    this.setState('SHUTDOWN');
    this.hangUp();
    this.failAll();
  }

  private hangUp(): void {
    this.env.simulator.cancel(this.keepalive);
    this.env.simulator.cancel(this.handshake);
    this.end?.close();
    this.end = undefined;
  }

  private closeDrained(): void {
    if (!this.draining || this.inFlight > 0) return;
    this.draining = false;
    this.hangUp();
  }

  private dial(): void {
    if (this.state === 'SHUTDOWN') return;
    this.setState('CONNECTING');
    const { simulator, network, localHost, config } = this.env;
    this.nextBackoffUs = this.backoffUs();
    // gRPC gives a dial at least as long as the wait that would follow it.
    const timeoutUs = Math.max(config.dialTimeoutUs, this.nextBackoffUs);
    this.handshakeDeadlineUs = simulator.nowUs + timeoutUs;
    const dial = ++this.dials;
    network.dial<ClientFrame, ServerFrame>({
      from: localHost,
      to: this.remoteHost,
      port: 'client',
      roundTrips: TCP_ROUND_TRIPS + config.tlsRoundTrips,
      timeoutUs,
      // With keepalive, grpc-go also sets TCP_USER_TIMEOUT. Source: gRPC proposal A18, grpc-go http2_client.go.
      unacknowledgedUs: config.keepaliveTimeUs > 0 ? config.keepaliveTimeoutUs : undefined,
      opened: (end) => {
        if (dial === this.dials) this.opened(end);
        else end.close();
      },
      failed: () => {
        if (dial === this.dials) this.failed();
      },
    });
  }

  private opened(end: ConnectionEnd<ClientFrame, ServerFrame>): void {
    if (this.state === 'SHUTDOWN') {
      end.close();
      return;
    }
    this.end = end;
    // Frames that were waiting for the previous connection are lost with it.
    this.writer.clear();
    this.arrived.drain();
    const { simulator } = this.env;
    // Model: HTTP/2's settings, which a new connection waits for, are modelled as a ping and its acknowledgement. They are a few
    // bytes smaller than in reality.
    const settings: ClientFrame = { kind: 'ping', id: 0 };
    end.send(settings, clientFrameBytes(settings));
    this.handshake = simulator.startTimer(this.handshakeDeadlineUs - simulator.nowUs, this.handshakeFailed, undefined);
    end.onClose = this.handshakeFailed;
    end.onMessage = () => {
      simulator.cancel(this.handshake);
      end.onMessage = (frame) => this.arrive(frame);
      end.onClose = () => this.lost();
      const { tlsRoundTrips, handshakeCpuUs = 0 } = this.env.config;
      this.env.program.run(this.env.connectCpuUs() + (tlsRoundTrips > 0 ? handshakeCpuUs : 0), this.ready, end);
    };
  }

  private readonly handshakeFailed = (): void => {
    this.env.simulator.cancel(this.handshake);
    this.end?.close();
    this.end = undefined;
    this.failed();
  };

  private readonly ready = (end: ConnectionEnd<ClientFrame, ServerFrame>): void => {
    if (this.end !== end) return;
    this.failures = 0;
    this.lastHeardUs = this.env.simulator.nowUs;
    this.dormant = false;
    if (this.env.config.keepaliveTimeUs > 0) this.armKeepalive();
    this.setState('READY');
  };

  private failed(): void {
    if (this.state === 'SHUTDOWN') return;
    this.failures++;
    this.env.simulator.schedule(this.nextBackoffUs, this.redial, this.dials);
    this.setState('TRANSIENT_FAILURE');
  }

  private backoffUs(): number {
    const { baseUs, multiplier, jitterRatio, maxUs } = BACKOFF;
    if (this.failures === 0) return baseUs;
    let delayUs = baseUs;
    for (let i = 0; i < this.failures && delayUs < maxUs; i++) delayUs *= multiplier;
    return Math.round(Math.min(delayUs, maxUs) * (1 + jitterRatio * (2 * this.env.backoff.uniform() - 1)));
  }

  private readonly redial = (dial: number): void => {
    if (dial === this.dials) this.dial();
  };

  /** Handles a broken connection: its calls fail, and it is dialled again at once. */
  private lost(): void {
    if (this.state === 'SHUTDOWN') return;
    this.end = undefined;
    this.env.simulator.cancel(this.keepalive);
    // The state must change before the calls fail, or they would be tried again on this subconnection.
    if (this.draining) this.draining = false;
    else this.dial();
    this.failAll();
  }

  private failAll(): void {
    const calls = this.calls.drain();
    const streams = [...this.streams.values()];
    this.streams.clear();
    for (const done of calls) done(CLIENT_ERRORS.transportClosing);
    for (const stream of streams) stream.ended(CLIENT_ERRORS.transportClosing);
  }

  /** Wakes the reader, which processes everything that has arrived by the time it gets a core. */
  private arrive(frame: ServerFrame): void {
    this.arrived.push(frame);
    const { program, config } = this.env;
    const { loopCpuUs, byteCpuUs = 0 } = config;
    if (byteCpuUs > 0) this.unreadUs += byteCpuUs * serverFrameBytes(frame);
    if (this.arrived.length > 1) return;
    const costUs = loopCpuUs + this.unreadUs;
    this.unreadUs = 0;
    program.run(costUs, this.readAll, undefined);
  }

  private readonly readAll = (): void => {
    const { unreadUs } = this;
    if (unreadUs > 0) {
      // More frames have arrived in the meantime, and their bytes need CPU time as well.
      this.unreadUs = 0;
      this.env.program.run(unreadUs, this.readAll, undefined);
      return;
    }
    for (let left = this.arrived.length; left > 0; left--) this.receive(this.arrived.shift()!);
  };

  private receive(frame: ServerFrame): void {
    this.lastHeardUs = this.env.simulator.nowUs;
    switch (frame.kind) {
      case 'answer': {
        const done = this.calls.take(frame.id);
        // The call has been cancelled.
        if (done === undefined) return;
        done(frame.outcome);
        this.closeDrained();
        return;
      }
      case 'watch-message':
        this.streams.get(frame.id)?.message(frame.message);
        return;
      case 'watch-ended': {
        const stream = this.streams.get(frame.id);
        this.streams.delete(frame.id);
        stream?.ended(frame.error);
        return;
      }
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
    else if (this.inFlight === 0) this.dormant = true;
    else this.ping();
  };

  private awaken(): void {
    if (!this.dormant) return;
    this.dormant = false;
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
    this.end?.close();
    this.lost();
  };

  private setState(state: ConnectivityState): void {
    if (this.state === state || this.state === 'SHUTDOWN') return;
    this.state = state;
    this.env.changed(this);
  }
}
