import { BatchWriter, Fifo } from '../../engine/index.js';
import {
  type ClientFrame,
  clientFrameBytes,
  type ErrorResponse,
  ETCD_ERRORS,
  isMutation,
  type Outcome,
  type ServerFrame,
  type ServerStage,
  serverFrameBytes,
  type WatchResponse,
} from '../api/index.js';
import type { ConnectionEnd } from '../network/types.js';
import { type MemberId, NONE } from '../raft/types.js';
import { type CallHandler, refusalOfLearner, type ServerCall } from './call-handler.js';
import type { CpuCosts } from './config.js';
import type { ProcessContext } from './context.js';
import type { Maintenance } from './maintenance.js';
import { ETCD_RELEASES } from './release.js';
import type { Roster } from './roster.js';
import { distrusts, type TlsCosts, tlsCosts } from './tls.js';
import type { WatchService } from './watch-service.js';

interface GrpcServerParts
  extends Pick<
    ProcessContext,
    'simulator' | 'network' | 'program' | 'config' | 'metrics' | 'publish' | 'self' | 'disturbances'
  > {
  /** Who leads, as far as this member knows. */
  readonly leadership: { readonly lead: MemberId };
}

/** The parts of the process that answer clients. */
interface Services {
  readonly calls: Pick<CallHandler, 'call'>;
  readonly watches: Pick<WatchService, 'request' | 'hub'>;
  readonly roster: Pick<Roster, 'isLearner'>;
  readonly maintenance: Pick<Maintenance, 'saveSnapshot'>;
}

type ClientEnd = ConnectionEnd<ServerFrame, ClientFrame>;

interface WatchStream {
  readonly connection: ClientConnection;
  readonly frameId: number;
  readonly openedUs: number;
  readonly requiresLeader: boolean;
}

/** As large as gRPC's window becomes on a fast connection, and how often the sender looks whether there is room. */
const STREAM_WINDOW_BYTES = 4 * 1024 * 1024;
const LOOK_US = 1_000;

/** After so many election timeouts without a leader, streams end that require one. etcd: maxNoLeaderCnt. */
const MOST_LEADERLESS = 3;

/** A member's gRPC server on the client port: calls and watch streams, over any number of connections. */
export class GrpcServer {
  readonly parts: GrpcServerParts;
  /** Set by `listen`. */
  services!: Services;
  private readonly streams = new Map<number, WatchStream>();
  private nextStreamId = 1;
  /** Watch responses that wait for the CPU. Cores may finish out of order, so each takes the oldest when it is done. */
  private readonly pushes = new Fifo<{ readonly streamId: number; readonly message: WatchResponse }>();
  private readonly onPush = (): void => {
    const { streamId, message } = this.pushes.shift()!;
    const stream = this.streams.get(streamId);
    if (stream === undefined) return;
    const { metrics } = this.parts;
    metrics.calls.watchResponses.add();
    if (message.kind === 'watch-events') metrics.watchEvents.add(message.events.length);
    stream.connection.send({ kind: 'watch-message', id: stream.frameId, message });
  };

  /** Successive looks that found no leader. */
  private leaderless = 0;
  private readonly onLeaderTimer = (): void => this.parts.program.run(0, this.onLeaderCheck, undefined);
  private readonly onLeaderCheck = (): void => this.checkLeader();

  /** Frames that have arrived while the process was stopped. */
  private held: (() => void)[] = [];

  constructor(parts: GrpcServerParts) {
    this.parts = parts;
  }

  /**
   * Reads what has arrived while the process was stopped.
   *
   * Model: a member that was stopped reads its clients' requests a millisecond after it resumes, when it has seen the
   * other members' messages. In reality the order is random, but messages between members usually win. Their
   * connections had something to read earlier, so a leader that was replaced meanwhile steps down before it sees its
   * clients' requests.
   */
  resumed(): void {
    if (this.parts.program.paused || this.held.length === 0) return;
    const { held } = this;
    this.held = [];
    for (const arrive of held) arrive();
  }

  /** Whether frames have to wait for `resumed`. */
  get isHolding(): boolean {
    return this.parts.program.paused || this.held.length > 0;
  }

  hold(arrive: () => void): void {
    this.held.push(arrive);
  }

  /** Accepts connections from now on. */
  listen(services: Services): void {
    this.services = services;
    const { network, self } = this.parts;
    network.listen(self.host, 'client', (end) => {
      if (distrusts(this.parts, 'clients')) end.close();
      else new ClientConnection(this, end as ClientEnd);
    });
    this.parts.simulator.schedule(this.parts.config.raft.electionTimeoutUs, this.onLeaderTimer, undefined);
  }

  /** Etcd looks once per election timeout whether there is a leader. Source: etcd v3rpc/interceptor.go (monitorLeader). */
  private checkLeader(): void {
    const { simulator, config } = this.parts;
    this.leaderless = this.hasLeader ? 0 : this.leaderless + 1;
    if (this.leaderless >= MOST_LEADERLESS) {
      for (const { connection, frameId, requiresLeader } of [...this.streams.values()]) {
        if (requiresLeader) connection.endStream(frameId, ETCD_ERRORS.noLeader);
      }
    }
    simulator.schedule(config.raft.electionTimeoutUs, this.onLeaderTimer, undefined);
  }

  get hasLeader(): boolean {
    return this.parts.leadership.lead !== NONE;
  }

  /** Sends on a watch stream, if it is still open by then. */
  push(streamId: number, message: WatchResponse): void {
    this.pushes.push({ streamId, message });
    this.parts.program.run(this.parts.config.cpu.watchEventUs, this.onPush, undefined);
  }

  closed(connection: ClientConnection): void {
    for (const [streamId, stream] of this.streams) {
      if (stream.connection === connection) this.closeStream(streamId);
    }
  }

  openStream(connection: ClientConnection, frameId: number, requiresLeader: boolean): number {
    const streamId = this.nextStreamId++;
    this.streams.set(streamId, { connection, frameId, openedUs: this.parts.simulator.nowUs, requiresLeader });
    this.parts.metrics.received.of('watch').add();
    return streamId;
  }

  closeStream(streamId: number): void {
    const stream = this.streams.get(streamId);
    if (stream === undefined) return;
    const { metrics, simulator } = this.parts;
    metrics.calls.watchEnded(simulator.nowUs - stream.openedUs, 'Canceled');
    this.streams.delete(streamId);
    this.services.watches.hub.closeStream(streamId);
  }

  get streamCount(): number {
    return this.streams.size;
  }
}

/** One client connection as the server sees it. */
class ClientConnection {
  private readonly end: ClientEnd;
  private readonly server: GrpcServer;
  private readonly streamOf = new Map<number, number>();
  private open = true;
  private readonly answers: BatchWriter<ServerFrame>;
  private readonly tls: TlsCosts;
  /** The frames of one connection are handled in order, whichever core finishes first. */
  private readonly frames = new Fifo<ClientFrame>();
  private readonly onFrame = (): void => this.handle(this.frames.shift()!);

  constructor(server: GrpcServer, end: ClientEnd) {
    this.server = server;
    this.end = end;
    const { program, metrics, config } = server.parts;
    const costs = config.cpu;
    this.tls = tlsCosts(config, 'clients');
    const { tls } = this;
    /** The first frame waits for the end of the handshake. */
    let handshakeUs = tls.handshakeUs;
    this.answers = new BatchWriter(program, {
      wakeUs: costs.loopUs + tls.wakeUs,
      write: (frame, bytes) => this.write(frame, bytes),
      outUsPerByte: costs.sendByteUs,
    });
    const arrive = (frame: ClientFrame): void => {
      const bytes = clientFrameBytes(frame);
      metrics.clientReceivedBytes.add(bytes);
      if (frame.kind === 'call') this.tell(frame, 'request-received');
      const wakeUs = this.frames.length === 0 ? costs.loopUs : 0;
      this.frames.push(frame);
      const tlsUs = handshakeUs + (frame.kind === 'call' ? tls.callUs : 0);
      handshakeUs = 0;
      program.run(wakeUs + frameCostUs(frame, costs) + costs.byteUs * bytes + tlsUs, this.onFrame, undefined);
    };
    end.onMessage = (frame) => {
      if (server.isHolding) server.hold(() => arrive(frame));
      else arrive(frame);
    };
    end.onClose = () => {
      this.open = false;
      this.answers.clear();
      server.closed(this);
    };
  }

  /** Sends at once: its CPU time has been spent already. */
  send(frame: ServerFrame): void {
    this.write(frame, serverFrameBytes(frame));
  }

  /** Ends a watch stream with an error. */
  endStream(frameId: number, error: ErrorResponse): void {
    this.closeStream(frameId);
    this.send({ kind: 'watch-ended', id: frameId, error });
  }

  private closeStream(frameId: number): void {
    const streamId = this.streamOf.get(frameId);
    this.streamOf.delete(frameId);
    if (streamId !== undefined) this.server.closeStream(streamId);
  }

  private write(frame: ServerFrame, bytes: number): void {
    if (!this.open) return;
    this.server.parts.metrics.clientSentBytes.add(bytes);
    this.end.send(frame, bytes, frame.id);
  }

  /** HTTP/2's flow control: a long stream waits while much of it is under way. @param next gets false once the connection is gone */
  private whenRoom(next: (isOpen: boolean) => void): void {
    const { simulator, program } = this.server.parts;
    const look = (): void => {
      if (this.open && this.end.unsentBytes > STREAM_WINDOW_BYTES) simulator.schedule(LOOK_US, look, undefined);
      else program.run(0, next, this.open);
    };
    look();
  }

  private tell({ trace }: ServerCall, kind: Exclude<ServerStage['kind'], 'request-proposed'>): void {
    if (trace !== undefined) this.server.parts.publish.requests?.({ id: trace, kind });
  }

  private handle(frame: ClientFrame): void {
    const { server } = this;
    switch (frame.kind) {
      case 'call': {
        const { metrics, simulator } = server.parts;
        const { kind } = frame.request;
        const startUs = simulator.nowUs;
        metrics.received.of(kind).add();
        this.tell(frame, 'request-begun');
        const { id } = frame;
        let sentBytes = 0;
        const answer = (part: ServerFrame): void => {
          const bytes = serverFrameBytes(part);
          this.answers.push(part, bytes, this.tls.byteUs * bytes);
        };
        const done = (outcome: Outcome): void => {
          this.tell(frame, 'request-executed');
          metrics.calls.answered(kind, outcome, simulator.nowUs - startUs);
          answer({ kind: 'answer', id, outcome, sentBytes });
        };
        server.services.calls.call(frame, done, (bytes) => {
          sentBytes += bytes;
          answer({ kind: 'answer-part', id, bytes });
        });
        return;
      }
      case 'watch-open':
        this.streamOf.set(frame.id, server.openStream(this, frame.id, frame.requiresLeader));
        if (frame.requiresLeader && !server.hasLeader) this.endStream(frame.id, ETCD_ERRORS.noLeader);
        else if (server.services.roster.isLearner) {
          this.endStream(frame.id, refusalOfLearner(ETCD_RELEASES[server.parts.config.version]));
        }
        return;
      case 'watch-send': {
        const streamId = this.streamOf.get(frame.id);
        if (streamId === undefined) return;
        server.parts.metrics.calls.watchRequests.add();
        server.services.watches.request(streamId, frame.message);
        return;
      }
      case 'watch-close':
        this.closeStream(frame.id);
        return;
      case 'save-snapshot': {
        const { id } = frame;
        const part = (bytes: number, isLast = false): void => {
          const answer = { kind: 'answer-part', id, bytes, isLast } as const;
          this.answers.push(answer, serverFrameBytes(answer), this.tls.byteUs * bytes);
        };
        const take = (bytes: number, next: (isWanted: boolean) => void): void => {
          part(bytes);
          this.whenRoom(next);
        };
        server.services.maintenance.saveSnapshot(take, () => part(0, true));
        return;
      }
      case 'ping':
        this.send({ kind: 'pong', id: frame.id });
        return;
      case 'cancel':
        // Model: a member finishes calls that the client has cancelled. Under overload it does more useless work than
        // etcd.
        return;
    }
  }
}

/** CPU time of receiving a frame; for a call also of answering or proposing it, but not of the read itself. */
function frameCostUs(frame: ClientFrame, costs: CpuCosts): number {
  if (frame.kind === 'call') return costs.callUs + (isMutation(frame.request) ? costs.proposalUs : 0);
  return frame.kind === 'ping' ? 0 : costs.watchEventUs;
}
