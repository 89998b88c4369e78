/*
 * The CPU time of gRPC's flow-control pings, at one end of a connection. Clients and members both use it.
 *
 * When data arrives and no ping is in flight, gRPC sends one to estimate the bandwidth-delay product, and the other end answers at
 * once. The writer first lets the waiting work run. If that work sends data on this connection, the ping and its answer travel with
 * data, and are free. Otherwise, each end needs one more write and one more read. So a lone call costs three writes and three reads
 * at each end, while the calls or watch events of a busy connection share theirs.
 * Source: grpc-go, internal/transport/bdp_estimator.go and controlbuf.go (loopyWriter.run).
 *
 * Model: both ends spend the CPU time of a flow-control ping when it is sent, without waiting for it to cross the network. While
 * a core is free, the ping delays nothing.
 */

import type { Program, Simulator } from '../../engine/index.ts';
import type { ConnectionEnd } from './types.ts';

interface PingParts {
  readonly simulator: Simulator;
  readonly program: Program;
  readonly end: Pick<ConnectionEnd<unknown, unknown>, 'roundTripUs' | 'onLonePing' | 'wakePeer'>;
  /** CPU time of one read or one write, µs. */
  readonly loopUs: number;
}

export class FlowControlPings {
  private readonly parts: PingParts;
  /** When the answer to the last ping is back, µs. Infinity while the next ping waits for the writer. */
  private answeredUs = 0;
  private hasWrittenData = false;

  constructor(parts: PingParts) {
    this.parts = parts;
    parts.end.onLonePing = this.readAndWrite;
  }

  /** Call this after the work that the data causes has been queued. */
  dataRead(): void {
    const { simulator, program } = this.parts;
    if (simulator.nowUs < this.answeredUs) return;
    this.answeredUs = Number.POSITIVE_INFINITY;
    this.hasWrittenData = false;
    program.yieldTo(this.sendPing);
  }

  dataWritten(): void {
    this.hasWrittenData = true;
  }

  private readonly sendPing = (): void => {
    const { simulator, end } = this.parts;
    this.answeredUs = simulator.nowUs + end.roundTripUs;
    if (this.hasWrittenData) return;
    this.readAndWrite();
    end.wakePeer();
  };

  private readonly readAndWrite = (): void => this.parts.program.runAside(2 * this.parts.loopUs);
}
