/*
 * What the parts of the transport between members (etcd's rafthttp) share: the frames that they carry, the sizes of those
 * frames, and how a connection is dialled. Nothing is really encoded: a frame is an object with a size.
 */

import type { ConnectionEnd } from '../network/types.ts';
import type { MemberId, Message } from '../raft/types.ts';
import type { PeerAddress } from './config.ts';
import type { ProcessContext } from './context.ts';
import type { Syncer } from './syncer.ts';
import { distrusts, tlsCosts } from './tls.ts';

export interface RaftFrame {
  readonly kind: 'raft';
  readonly message: Message;
  readonly bytes: number;
}

/** What members send each other. */
export type PeerFrame =
  | RaftFrame
  /** A follower has forwarded a lease's keep-alive. The receiver answers with a negative `ttlSec` if it is not the leader. */
  | { readonly kind: 'renew'; readonly leaseId: number; readonly answer: (ttlSec: number) => void }
  /** Tells a removed member that still campaigns to stop. etcd: 410 Gone, errMemberRemoved. */
  | { readonly kind: 'removed'; readonly from: MemberId };

/** rafthttp has one stream for MsgApp, and one for all other messages. */
export type StreamKind = 'appends' | 'messages';

/** What a connection is opened for: to read one of the peer's streams, to post messages to the peer, or to forward renewals. */
export type Purpose = StreamKind | 'posts' | 'renewals';

/** Message header as rafthttp encodes it; entries have term, index and type in addition to their data. */
export const MESSAGE_BYTES = 30;
const ENTRY_OVERHEAD_BYTES = 22;
/** rafthttp's ConnReadTimeout and ConnWriteTimeout. */
export const IO_TIMEOUT_US = 5_000_000;

export type PeersParts = Pick<
  ProcessContext,
  | 'simulator'
  | 'network'
  | 'program'
  | 'config'
  | 'metrics'
  | 'file'
  | 'self'
  | 'addresses'
  | 'messageLog'
  | 'disturbances'
> & { readonly syncer: Syncer };

/** What the streams and the pipeline between a member and one of its peers share. */
export interface PeerLink {
  readonly parts: PeersParts;
  readonly address: PeerAddress;
  /** A connection to the peer works, or has failed. etcd: peerStatus. */
  setActive(isActive: boolean): void;
  /** A frame did not get through. */
  failed(): void;
}

export function raftFrame(message: Message): RaftFrame {
  const { entries, snapshot } = message;
  let bytes = MESSAGE_BYTES;
  for (let i = 0; i < entries.length; i++) bytes += ENTRY_OVERHEAD_BYTES + entries[i]!.dataBytes;
  if (snapshot !== undefined) bytes += snapshot.dataBytes + 64;
  return { kind: 'raft', message, bytes };
}

export function frameBytes(frame: PeerFrame): number {
  return frame.kind === 'raft' ? frame.bytes : MESSAGE_BYTES;
}

/** Opens a connection to the peer, and calls either `done.opened` with this member's end of it, or `done.failed`. */
export function dialPeer<Outgoing, Incoming>(
  { parts, address }: Pick<PeerLink, 'parts' | 'address'>,
  purpose: Purpose,
  done: { readonly opened: (end: ConnectionEnd<Outgoing, Incoming>) => void; readonly failed: () => void },
): void {
  const { network, program, self, config } = parts;
  const { handshakeUs } = tlsCosts(config, 'members');
  const opened = (end: ConnectionEnd<Outgoing, Incoming>): void => {
    if (handshakeUs === 0) {
      done.opened(end);
      return;
    }
    // With TLS, the handshake takes CPU time, and may reject the certificate. Messages that arrive meanwhile are buffered.
    const buffered: Incoming[] = [];
    end.onMessage = (message) => buffered.push(message);
    end.onClose = done.failed;
    const finishHandshake = (): void => {
      if (!end.open) return;
      if (distrusts(parts, 'members')) {
        end.close();
        done.failed();
        return;
      }
      done.opened(end);
      for (const message of buffered) end.onMessage(message);
    };
    program.run(handshakeUs, finishHandshake, undefined);
  };
  network.dial<Outgoing, Incoming>({
    from: self.host,
    to: address.host,
    port: 'peer',
    purpose,
    roundTrips: 1 + (config.tls?.members ?? 0),
    // etcd's peerDialTimeout: a second for the peer to answer, and an election timeout.
    timeoutUs: 1_000_000 + config.raft.electionTimeoutUs,
    opened,
    failed: done.failed,
  });
}
