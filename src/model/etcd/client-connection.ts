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
} from '../api/index.js';
import type { ConnectionEnd } from '../network/types.js';
import type { MemberId } from '../raft/types.js';
import { type CallHandler, refusalOfLearner, type ServerCall } from './call-handler.js';
import type { CpuCosts } from './config.js';
import type { ProcessContext } from './context.js';
import type { Maintenance } from './maintenance.js';
import { LARGE_RESPONSE_BYTES, type Memory } from './memory.js';
import { ETCD_RELEASES } from './release.js';
import type { Roster } from './roster.js';
import { type TlsCosts, tlsCosts } from './tls.js';
import type { WatchService } from './watch-service.js';

export interface GrpcServerParts
  extends Pick<
    ProcessContext,
    'simulator' | 'network' | 'program' | 'config' | 'metrics' | 'publish' | 'self' | 'disturbances'
  > {
  /** Who leads, as far as this member knows. */
  readonly leadership: { readonly lead: MemberId };
  readonly memory: Pick<Memory, 'sends'>;
}

/** The parts of the process that answer clients. */
export interface Services {
  readonly calls: Pick<CallHandler, 'call'>;
  readonly watches: Pick<WatchService, 'request' | 'hub'>;
  readonly roster: Pick<Roster, 'isLearner'>;
  readonly maintenance: Pick<Maintenance, 'saveSnapshot'>;
}

export type ClientEnd = ConnectionEnd<ServerFrame, ClientFrame>;

/** The server that a connection belongs to: `GrpcServer`. */
interface ConnectionOwner {
  readonly parts: GrpcServerParts;
  readonly services: Services;
  readonly hasLeader: boolean;
  readonly isHolding: boolean;
  hold(arrive: () => void): void;
  closed(connection: ClientConnection): void;
  openStream(connection: ClientConnection, frameId: number, requiresLeader: boolean): number;
  closeStream(streamId: number): void;
}

/** As large as gRPC's window becomes on a fast connection, and how often the sender looks whether there is room. */
const STREAM_WINDOW_BYTES = 4 * 1024 * 1024;
const POLL_INTERVAL_US = 1_000;

/** One client connection as the server sees it. */
export class ClientConnection {
  private readonly end: ClientEnd;
  private readonly server: ConnectionOwner;
  private readonly streamOf = new Map<number, number>();
  private open = true;
  private readonly answers: BatchWriter<ServerFrame>;
  /** Of the frames in `answers`. */
  private waitingBytes = 0;
  private readonly tls: TlsCosts;
  /** The frames of one connection are handled in order, whichever core finishes first. */
  private readonly frames = new Fifo<ClientFrame>();
  private readonly onFrame = (): void => this.handle(this.frames.shift()!);

  constructor(server: ConnectionOwner, end: ClientEnd) {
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
      write: (frame, bytes) => {
        this.waitingBytes -= bytes;
        this.write(frame, bytes);
      },
      outUsPerByte: costs.sendByteUs,
    });
    const arrive = (frame: ClientFrame): void => {
      const bytes = clientFrameBytes(frame);
      metrics.clientReceivedBytes.add(bytes);
      if (frame.kind === 'call') end.ping();
      if (frame.kind === 'call') this.tell(frame, 'request-received');
      const wakeUs = this.frames.length === 0 ? costs.loopUs : 0;
      this.frames.push(frame);
      const tlsUs = handshakeUs + (frame.kind === 'call' ? tls.callUs : 0);
      handshakeUs = 0;
      program.run(wakeUs + frameCostUs(frame, bytes, costs) + costs.byteUs * bytes + tlsUs, this.onFrame, undefined);
    };
    end.onMessage = (frame) => {
      if (server.isHolding) server.hold(() => arrive(frame));
      else arrive(frame);
    };
    end.onClose = () => this.close();
  }

  close(): void {
    this.end.close();
    this.open = false;
    this.answers.clear();
    this.server.closed(this);
  }

  /** What the client has not received yet. */
  get unsentBytes(): number {
    return this.open ? this.waitingBytes + this.end.unsentBytes : 0;
  }

  /** Whether earlier frames wait for the network. */
  get isBusy(): boolean {
    return this.end.isBusy;
  }

  /** Sends at once: its CPU time has been spent already. @returns its size */
  send(frame: ServerFrame): number {
    const bytes = serverFrameBytes(frame);
    this.write(frame, bytes);
    return bytes;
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

  private answer(frame: ServerFrame): void {
    const bytes = serverFrameBytes(frame);
    this.waitingBytes += bytes;
    // Flow control keeps the chunks of a streamed range from piling up.
    const isWhole = frame.kind === 'answer' && !frame.sentBytes;
    if (isWhole && bytes >= LARGE_RESPONSE_BYTES) this.server.parts.memory.sends(this);
    this.answers.push(frame, bytes, this.tls.byteUs * bytes);
  }

  private write(frame: ServerFrame, bytes: number): void {
    if (!this.open) return;
    this.server.parts.metrics.clientSentBytes.add(bytes);
    this.end.send(frame, bytes, frame.id);
  }

  /** HTTP/2's flow control: a long stream waits while much of it is in flight. @param next gets false once the connection is gone */
  private whenRoom(next: (isOpen: boolean) => void): void {
    const { simulator, program } = this.server.parts;
    const look = (): void => {
      if (this.open && this.end.unsentBytes > STREAM_WINDOW_BYTES)
        simulator.schedule(POLL_INTERVAL_US, look, undefined);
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
        const done = (outcome: Outcome): void => {
          this.tell(frame, 'request-executed');
          metrics.calls.answered(kind, outcome, simulator.nowUs - startUs);
          this.answer({ kind: 'answer', id, outcome, sentBytes });
        };
        server.services.calls.call(frame, done, (bytes) => {
          sentBytes += bytes;
          this.answer({ kind: 'answer-part', id, bytes });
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
          this.waitingBytes += serverFrameBytes(answer);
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
function frameCostUs(frame: ClientFrame, bytes: number, costs: CpuCosts): number {
  if (frame.kind === 'call')
    return costs.callUs + (isMutation(frame.request) ? costs.proposalUs + costs.proposalByteUs * bytes : 0);
  return frame.kind === 'ping' ? 0 : costs.watchEventUs;
}
