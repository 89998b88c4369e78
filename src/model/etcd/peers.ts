import { BatchWriter } from '../../engine/index.js';
import type { Counter } from '../metrics/index.js';
import type { ConnectionEnd } from '../network/types.js';
import type { MemberId, Message } from '../raft/types.js';
import type { PeerAddress } from './config.js';
import type { ProcessContext } from './context.js';
import { distrusts, startHandshakesOfProbes, tlsCosts } from './tls.js';

interface RaftFrame {
  readonly kind: 'raft';
  readonly message: Message;
  readonly bytes: number;
}

/** What members send each other. */
export type PeerFrame =
  | RaftFrame
  /** A follower forwards a lease's keep-alive to the leader. In the answer a negative `ttlSec` means: I do not lead. */
  | { readonly kind: 'renew'; readonly from: MemberId; readonly id: number; readonly leaseId: number }
  | { readonly kind: 'renewed'; readonly from: MemberId; readonly id: number; readonly ttlSec: number }
  /** Tells a removed member that still campaigns to stop. etcd: 410 Gone, errMemberRemoved. */
  | { readonly kind: 'removed'; readonly from: MemberId };

/** Message header as rafthttp encodes it; entries have term, index and type in addition to their data. */
const MESSAGE_BYTES = 30;
const ENTRY_OVERHEAD_BYTES = 22;
const NOT_SLOWED = { factor: 1, extraUs: 0 };
const REDIAL_US = 100_000;
/** rafthttp's ConnReadTimeout and ConnWriteTimeout. */
const STALL_TIMEOUT_US = 5_000_000;
/** Messages are dropped if more than this is waiting in a stream. rafthttp: streamBufSize, in messages. */
const STREAM_BUFFER = 4096;
const STREAM_BUFFER_BYTES = 4096 * 1024;

type PeersParts = Pick<
  ProcessContext,
  | 'simulator'
  | 'network'
  | 'program'
  | 'config'
  | 'metrics'
  | 'disk'
  | 'self'
  | 'addresses'
  | 'messageLog'
  | 'disturbances'
>;

/** The process that talks to its peers: `MemberProcess`. */
export interface PeersOwner {
  receive(frame: PeerFrame): void;
  receiveRaft(message: Message): void;
  /** A message to this peer was dropped. */
  unreachable(id: MemberId): void;
  snapshotSent(id: MemberId, ok: boolean): void;
}

type OutgoingEnd = ConnectionEnd<PeerFrame, never>;
type IncomingEnd = ConnectionEnd<never, PeerFrame>;

/**
 * rafthttp: each peer has one stream for MsgApp, one for everything else, and a separate connection for each snapshot.
 *
 * A stream is a TCP connection, so it delivers in order. If it is down, the message is dropped and raft is told that
 * the peer is unreachable.
 *
 * Model: the sender opens both streams to a peer, and there is no pipeline of single requests besides them. A message
 * is dropped if its stream is down, as etcd drops it if the pipeline is full.
 */
export class Peers {
  private readonly parts: PeersParts;
  /** At the place of their ids. */
  private readonly byId: (Peer | undefined)[] = [];

  constructor(parts: PeersParts) {
    this.parts = parts;
  }

  /** Listens, and dials the others. */
  start(owner: PeersOwner): void {
    const { simulator, network, program, config, metrics, self, addresses, messageLog, disk } = this.parts;
    const take = ({ frame, end }: { readonly frame: PeerFrame; readonly end: IncomingEnd }): void => {
      owner.receive(frame);
      // A snapshot has its own connection. Closing that in good order is the answer.
      if (frame.kind === 'raft' && frame.message.type === 'MsgSnap') end.close();
    };
    // A snapshot is a whole database, which has to be on the disk before raft hears of it.
    const save = (frame: RaftFrame, end: IncomingEnd): void => {
      const startUs = simulator.nowUs;
      disk.flush(frame.bytes, NOT_SLOWED, () => {
        metrics.snapshotSaved.observe((simulator.nowUs - startUs) / 1e6);
        program.run(0, take, { frame, end });
      });
    };
    const others = addresses.filter(({ id }) => id !== self.id);
    const { handshakeUs } = tlsCosts(config, 'members');
    startHandshakesOfProbes(this.parts, { peers: others.length, handshakeUs });
    const nameOfHost = new Map(others.map(({ host, name }) => [host, name]));
    network.listen(self.host, 'peer', (raw) => {
      const end = raw as IncomingEnd;
      if (distrusts(this.parts, 'members')) {
        end.close();
        return;
      }
      if (handshakeUs > 0) program.run(handshakeUs, nothing, undefined);
      const bytes = metrics.peerReceivedBytes.of(nameOfHost.get(end.remoteHost) ?? end.remoteHost);
      end.onMessage = (frame) => {
        if (frame.kind !== 'raft') {
          bytes.add(MESSAGE_BYTES);
          program.run(0, take, { frame, end });
          return;
        }
        bytes.add(frame.bytes);
        messageLog?.arrived(frame.message);
        // The driver has a queue of its own for raft messages, and must get them in the order of their arrival.
        if (frame.message.type !== 'MsgSnap') owner.receiveRaft(frame.message);
        else save(frame, end);
      };
    });
    this.byId.push(
      undefined,
      ...addresses.map((to) => (to.id === self.id ? undefined : new Peer(this.parts, to, owner))),
    );
  }

  /** Sends to the member that `message.to` names, unless that one has been removed. A dead process sends nothing. */
  sendRaft(message: Message): void {
    if (this.parts.program.alive) this.byId[message.to]?.sendRaft(message);
  }

  /** @returns false if the peer cannot be reached */
  send(to: MemberId, frame: PeerFrame): boolean {
    return this.byId[to]?.send(frame) ?? false;
  }

  /** To how many other members. */
  get connectedCount(): number {
    let count = 0;
    for (const peer of this.byId) if (peer?.isConnected) count++;
    return count;
  }

  isConnected(id: MemberId): boolean {
    return this.byId[id]?.isConnected ?? false;
  }

  /** Whether this member has been connected to the leader (if it leads, to a quorum) since before `sinceUs`. */
  connectedSince(leader: MemberId, sinceUs: number): boolean {
    const { self, addresses } = this.parts;
    const isConnected = (id: MemberId): boolean => this.byId[id]?.connectedSince(sinceUs) ?? false;
    if (leader !== self.id) return isConnected(leader);
    return 1 + addresses.filter(({ id }) => isConnected(id)).length > Math.floor(addresses.length / 2);
  }

  /** The process is dead, and its kernel has reset its connections. */
  stop(): void {
    for (const peer of this.byId) peer?.stop();
  }
}

class Peer {
  private readonly appends: PeerStream;
  private readonly others: PeerStream;
  private readonly parts: PeersParts;
  private readonly address: PeerAddress;
  private readonly owner: PeersOwner;
  private readonly sentBytes: Counter;

  constructor(parts: PeersParts, address: PeerAddress, owner: PeersOwner) {
    this.parts = parts;
    this.address = address;
    this.owner = owner;
    this.sentBytes = parts.metrics.peerSentBytes.of(address.name);
    this.appends = new PeerStream(parts, address.host, this.sentBytes);
    this.others = new PeerStream(parts, address.host, this.sentBytes);
  }

  sendRaft(message: Message): void {
    const frame: RaftFrame = { kind: 'raft', message, bytes: messageBytes(message) };
    const stream = message.type === 'MsgApp' ? this.appends : this.others;
    if (message.type === 'MsgSnap') this.sendSnapshot(frame);
    else if (!stream.send(frame, frame.bytes, message)) this.drop(message, stream);
  }

  private drop(message: Message, stream: PeerStream): void {
    this.parts.metrics.peerSentFailures.of(this.address.name).add();
    this.parts.messageLog?.dropped(message, stream.connected ? 'buffer-full' : 'not-connected');
    this.owner.unreachable(this.address.id);
  }

  send(frame: PeerFrame): boolean {
    return this.others.send(frame, MESSAGE_BYTES, undefined);
  }

  get isConnected(): boolean {
    return this.others.connected;
  }

  connectedSince(sinceUs: number): boolean {
    return this.others.connectedSince(sinceUs);
  }

  stop(): void {
    this.appends.stop();
    this.others.stop();
  }

  private sendSnapshot(frame: RaftFrame): void {
    const { message, bytes } = frame;
    const { messageLog, metrics, simulator } = this.parts;
    const { id, name } = this.address;
    const startUs = simulator.nowUs;
    const ended = (ok: boolean): void => {
      (ok ? metrics.snapshotsSent : metrics.snapshotsNotSent).of(name).add();
      if (ok) metrics.snapshotSending.of(name).observe((simulator.nowUs - startUs) / 1e6);
      this.owner.snapshotSent(id, ok);
    };
    dial(this.parts, this.address.host, {
      opened: (end) => {
        end.onClose = (reason) => {
          messageLog?.broken(end);
          ended(reason === 'closed');
        };
        messageLog?.carried(message, end);
        end.send(frame, bytes);
        this.sentBytes.add(bytes);
        this.checkSnapshot(end, bytes, ended);
      },
      failed: () => {
        messageLog?.dropped(message, 'not-connected');
        ended(false);
      },
    });
  }

  /** Gives up on a snapshot that has made no progress for a while and has not been answered either. */
  private checkSnapshot(end: OutgoingEnd, unsentBytes: number, ended: (ok: boolean) => void): void {
    const check = (): void => {
      if (!end.open) return;
      if (unsentBytes > 0 && end.unsentBytes < unsentBytes) {
        this.checkSnapshot(end, end.unsentBytes, ended);
        return;
      }
      end.close();
      ended(false);
    };
    this.parts.simulator.schedule(STALL_TIMEOUT_US, check, undefined);
  }
}

/** One outgoing stream. It is dialled again 100 ms after every failure. */
class PeerStream {
  private readonly parts: PeersParts;
  private readonly host: string;
  private readonly writer: BatchWriter<PeerFrame>;
  private end: OutgoingEnd | undefined = undefined;
  private openedUs = 0;
  private stopped = false;
  private readonly onRedial = (): void => this.dial();
  private readonly onCheck = (): void => this.checkStalled();
  /** Bytes that were accepted, over all connections with the peer. */
  private readonly accepted: Counter;
  /** Of the current connection, bytes. */
  private sentBytes = 0;
  private unacknowledgedAtCheck = 0;
  private acknowledgedAtCheck = 0;

  constructor(parts: PeersParts, host: string, accepted: Counter) {
    this.parts = parts;
    this.host = host;
    this.accepted = accepted;
    const write = (frame: PeerFrame, bytes: number): void => {
      this.sentBytes += bytes;
      this.end?.send(frame, bytes);
    };
    this.writer = new BatchWriter(parts.program, { wakeUs: parts.config.cpu.loopUs, write, next: true });
    this.dial();
    parts.simulator.schedule(STALL_TIMEOUT_US, this.onCheck, undefined);
  }

  /** @param message the frame's, if it is one of raft */
  send(frame: PeerFrame, bytes: number, message: Message | undefined): boolean {
    const { end } = this;
    if (end === undefined || this.writer.length >= STREAM_BUFFER) return false;
    // Counting the bytes that are not acknowledged takes time, and there cannot be more of them than this.
    const mostUnsentBytes = this.sentBytes - this.acknowledgedAtCheck;
    if (mostUnsentBytes > STREAM_BUFFER_BYTES && end.unsentBytes > STREAM_BUFFER_BYTES) return false;
    const { messageLog, config } = this.parts;
    if (message !== undefined) messageLog?.carried(message, end);
    const entries = message === undefined ? 0 : message.entries.length;
    this.writer.push(frame, bytes, config.cpu.sendUs + config.cpu.entryUs * entries);
    this.accepted.add(bytes);
    return true;
  }

  get connected(): boolean {
    return this.end !== undefined;
  }

  connectedSince(sinceUs: number): boolean {
    return this.end !== undefined && this.openedUs < sinceUs;
  }

  stop(): void {
    this.stopped = true;
    this.disconnect();
  }

  private dial(): void {
    if (this.stopped) return;
    dial(this.parts, this.host, {
      opened: (end) => {
        this.end = end;
        this.openedUs = this.parts.simulator.nowUs;
        this.sentBytes = 0;
        this.unacknowledgedAtCheck = 0;
        this.acknowledgedAtCheck = 0;
        end.onClose = () => this.closed();
      },
      failed: () => this.closed(),
    });
  }

  private closed(): void {
    const { simulator, program } = this.parts;
    this.disconnect();
    this.writer.clear();
    if (!this.stopped) simulator.schedule(REDIAL_US, () => program.run(0, this.onRedial, undefined), undefined);
  }

  private disconnect(): void {
    if (this.end !== undefined) this.parts.messageLog?.broken(this.end);
    this.end = undefined;
  }

  /** Gives up on a connection on which not one byte was acknowledged for a whole interval, though some were waiting. */
  private checkStalled(): void {
    if (this.stopped) return;
    const { end } = this;
    const unacknowledged = end?.unsentBytes ?? 0;
    const acknowledged = this.sentBytes - unacknowledged;
    if (end !== undefined && this.unacknowledgedAtCheck > 0 && acknowledged === this.acknowledgedAtCheck) {
      end.close();
      this.closed();
    }
    this.unacknowledgedAtCheck = this.end === undefined ? 0 : unacknowledged;
    this.acknowledgedAtCheck = acknowledged;
    this.parts.simulator.schedule(STALL_TIMEOUT_US, this.onCheck, undefined);
  }
}

function nothing(): void {}

function dial(
  parts: PeersParts,
  to: string,
  done: { readonly opened: (end: OutgoingEnd) => void; readonly failed: () => void },
): void {
  const { network, program, self, config } = parts;
  // etcd's peerDialTimeout: a second for the peer to answer, and an election timeout.
  const timeoutUs = 1_000_000 + config.raft.electionTimeoutUs;
  const roundTrips = 1 + (config.tls?.members ?? 0);
  const { handshakeUs } = tlsCosts(config, 'members');
  const opened = (end: OutgoingEnd): void => {
    if (handshakeUs === 0) {
      done.opened(end);
      return;
    }
    end.onClose = done.failed;
    const use = (): void => {
      if (!end.open) return;
      if (!distrusts(parts, 'members')) {
        done.opened(end);
        return;
      }
      end.close();
      done.failed();
    };
    program.run(handshakeUs, use, undefined);
  };
  network.dial<PeerFrame, never>({
    ...{ from: self.host, to, port: 'peer', roundTrips, timeoutUs },
    opened,
    failed: done.failed,
  });
}

function messageBytes({ entries, snapshot }: Message): number {
  let bytes = MESSAGE_BYTES;
  for (let i = 0; i < entries.length; i++) bytes += ENTRY_OVERHEAD_BYTES + entries[i]!.dataBytes;
  if (snapshot !== undefined) bytes += snapshot.dataBytes + 64;
  return bytes;
}
