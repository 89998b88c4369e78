import { Fifo } from '../../engine/index.ts';
import type { ConnectionEnd } from '../network/types.ts';
import { sendingCostUs } from './message-costs.ts';
import { dialPeer, frameBytes, IO_TIMEOUT_US, type PeerFrame, type PeerLink } from './peer-link.ts';

/** The HTTP response to a POST: the peer has accepted the message. */
export const TAKEN = { kind: 'taken' } as const;
export const TAKEN_BYTES = 100;
/** HTTP's headers, with the ids and versions of member and cluster. */
const HEADER_BYTES = 300;
/** rafthttp: connPerPipeline, pipelineBufSize. */
const WORKERS = 4;
const MAX_WAITING = 64;

type PostingEnd = ConnectionEnd<PeerFrame, typeof TAKEN>;

/**
 * The fallback for Raft messages while the stream to a peer has no connection: one HTTP POST per message, four at a time.
 * So messages can overtake each other, and at most four get through per round trip.
 *
 * Source: etcd, rafthttp/pipeline.go, peer.go (pick).
 */
export class Pipeline {
  private readonly link: PeerLink;
  private readonly waiting = new Fifo<PeerFrame>();
  private readonly inFlight = new Set<PeerFrame>();
  /** Connections that can be reused, the most recently used last. */
  private readonly idle: { readonly end: PostingEnd; readonly sinceUs: number }[] = [];

  constructor(link: PeerLink) {
    this.link = link;
  }

  /** @returns false if the frame is dropped, because the queue is full */
  send(frame: PeerFrame): boolean {
    if (this.waiting.length >= MAX_WAITING) return false;
    if (this.inFlight.size < WORKERS) this.begin(frame);
    else this.waiting.push(frame);
    return true;
  }

  /** Reports all unfinished messages as lost. Call it when the member's process has died. */
  stop(): void {
    for (const frame of [...this.inFlight, ...this.waiting.drain()]) {
      if (frame.kind === 'raft') this.link.parts.messageLog?.lost(frame.message, 'not-connected');
    }
  }

  /** Occupies a worker, which spends the CPU time of sending and then posts the frame. */
  private begin(frame: PeerFrame): void {
    const { program, config } = this.link.parts;
    this.inFlight.add(frame);
    program.run(config.cpu.loopUs + sendingCostUs(frame, config.cpu), this.connect, frame);
  }

  private readonly connect = (frame: PeerFrame): void => {
    for (let last = this.idle.pop(); last !== undefined; last = this.idle.pop()) {
      // The peer closes a connection on which it has read nothing for its timeout.
      if (last.end.open && this.link.parts.simulator.nowUs - last.sinceUs < IO_TIMEOUT_US) {
        this.post(frame, last.end);
        return;
      }
      last.end.close();
    }
    dialPeer<PeerFrame, typeof TAKEN>(this.link, 'posts', {
      opened: (end) => this.post(frame, end),
      failed: () => this.fail(frame, 'not-connected'),
    });
  };

  private post(frame: PeerFrame, end: PostingEnd): void {
    const { simulator, metrics } = this.link.parts;
    end.onClose = () => this.fail(frame, 'connection-lost');
    end.onMessage = () => {
      end.onClose = () => {};
      this.idle.push({ end, sinceUs: simulator.nowUs });
      metrics.peerSentBytes.of(this.link.address.name).add(frameBytes(frame));
      this.link.setActive(true);
      this.finish(frame);
    };
    end.send(frame, HEADER_BYTES + frameBytes(frame));
  }

  private fail(frame: PeerFrame, reason: 'not-connected' | 'connection-lost'): void {
    if (frame.kind === 'raft') this.link.parts.messageLog?.lost(frame.message, reason);
    this.link.setActive(false);
    this.link.failed();
    this.finish(frame);
  }

  private finish(frame: PeerFrame): void {
    this.inFlight.delete(frame);
    const next = this.waiting.shift();
    if (next !== undefined) this.begin(next);
  }
}
