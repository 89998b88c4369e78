import { NO_TIMER } from '../../engine/index.ts';
import type { ConnectionEnd } from '../network/types.ts';
import { dialPeer, IO_TIMEOUT_US, type PeerFrame, type PeerLink } from './peer-link.ts';

/** One end of a connection that carries a lease's id to the leader, and the lease's TTL in seconds back. */
export type RenewalEnd = ConnectionEnd<number, number>;

/** The size of a request or a response, including HTTP's headers. */
const MESSAGE_BYTES = 150;

/**
 * Forwards lease renewals to one peer, the leader, and serves the renewals that this peer forwards. Each renewal is an HTTP
 * request that has a connection to itself: an idle connection, or else a new one.
 *
 * So a renewal fails at once if the leader's process is dead. If the leader is cut off, it fails after the dial timeout on a new
 * connection, and waits on an old one. If the leader hangs, it waits on both.
 * Source: etcd lease/leasehttp (RenewHTTP), rafthttp/util.go (NewRoundTripper).
 */
export class LeaseForwarding {
  private readonly link: PeerLink;
  private readonly idle: RenewalEnd[] = [];

  constructor(link: PeerLink) {
    this.link = link;
  }

  /**
   * Asks the peer to renew a lease.
   *
   * @param done gets the TTL in the peer's response, or undefined if the connection failed
   * @returns a function that abandons the request
   */
  forward(leaseId: number, done: (ttlSec: number | undefined) => void): () => void {
    let used: RenewalEnd | undefined;
    let isOver = false;
    const { program, config } = this.link.parts;
    const finish = (ttlSec?: number): void => {
      if (!isOver) program.run(config.cpu.forwardRenewalUs, done, ttlSec);
      isOver = true;
    };
    const post = (end: RenewalEnd): void => {
      used = end;
      end.onClose = () => finish();
      end.onMessage = (ttlSec) => {
        this.idle.push(end);
        finish(ttlSec);
      };
      if (isOver) end.close();
      else end.send(leaseId, MESSAGE_BYTES);
    };
    while (this.idle.at(-1)?.open === false) this.idle.pop();
    if (this.idle.length > 0) post(this.idle.pop()!);
    else dialPeer(this.link, 'renewals', { opened: post, failed: () => finish() });
    return () => {
      if (!isOver) used?.close();
      isOver = true;
    };
  }

  /** Serves a connection that the peer has opened, and closes it when it has been idle for the read timeout. */
  accept(end: RenewalEnd, receive: (frame: PeerFrame) => void): void {
    const { simulator, program, config } = this.link.parts;
    let timer = NO_TIMER;
    const close = (): void => program.run(0, () => end.close(), undefined);
    const answer = (ttlSec: number): void => {
      if (!end.open) return;
      end.send(ttlSec, MESSAGE_BYTES);
      timer = simulator.startTimer(IO_TIMEOUT_US, close, undefined);
    };
    end.onMessage = (leaseId) => {
      simulator.cancel(timer);
      program.run(config.cpu.serveRenewalUs, receive, { kind: 'renew', leaseId, answer });
    };
  }
}
