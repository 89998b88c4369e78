/*
 * The effects of TLS on a simulated member: CPU time, and certificates that it rejects. Nothing is really encrypted.
 */

import type { Program, Simulator } from '../../engine/index.ts';
import type { MemberConfig } from './config.ts';
import type { ProcessContext } from './context.ts';

/** CPU time that TLS costs a member on one kind of connections, µs. */
export interface TlsCosts {
  /** Per new connection. */
  readonly handshakeUs: number;
  /** Per call. */
  readonly callUs: number;
  /** Per watch response or renewal on a stream. Each is flushed by itself. */
  readonly messageUs: number;
  /** Per wake-up of the connection's writer. Responses that are written together share this cost. */
  readonly wakeUs: number;
  /** Each byte that is sent. */
  readonly byteUs: number;
  /** Whether the member sends gRPC's flow-control pings. Go's HTTP server, which serves TLS, only answers them. */
  readonly sendsPings: boolean;
}

const NONE: TlsCosts = { handshakeUs: 0, callUs: 0, messageUs: 0, wakeUs: 0, byteUs: 0, sendsPings: true };

/**
 * With TLS, clients talk to the HTTP server of Go's library, which hands each call over to gRPC and back. Headers, data and
 * trailers of a response are then written one by one, and long answers in many small records. That costs more than the encryption.
 * Source: etcd, server/embed/serve.go (grpcHandlerFunc). Counted on etcd 3.4.23: 3.2 writes per get instead of 1.5.
 *
 * Model: TLS adds no overhead to the messages between members. The measured overhead is at most 10 µs per put.
 */
export function tlsCosts({ tls, cpu }: MemberConfig, peer: 'clients' | 'members'): TlsCosts {
  if (tls === undefined || tls[peer] === 0) return NONE;
  const { handshakeUs, tlsCallUs, tlsMessageUs, tlsByteUs, connectionUs } = cpu;
  if (peer === 'members') return { ...NONE, handshakeUs };
  return {
    handshakeUs,
    callUs: tlsCallUs,
    messageUs: tlsMessageUs,
    wakeUs: 2 * connectionUs,
    byteUs: tlsByteUs,
    sendsPings: false,
  };
}

/** Whether the member rejects new TLS connections, because a fault has set its clock so that certificates seem invalid. */
export function distrusts(
  { config, disturbances }: Pick<ProcessContext, 'config' | 'disturbances'>,
  peer: 'clients' | 'members',
): boolean {
  return (config.tls?.[peer] ?? 0) > 0 && disturbances.current.distrustsCertificates;
}

/** Source: rafthttp (proberInterval). */
const PROBE_EVERY_US = 4_000_000;

/**
 * Starts to charge the CPU time of the probes with which members measure their RTT. Half of the probes use a new connection.
 * With TLS, that costs both sides a handshake, which is most of what an idle member does. Source: etcd,
 * rafthttp/probing_status.go.
 */
export function startHandshakesOfProbes(
  { simulator, program }: { readonly simulator: Simulator; readonly program: Program },
  { peers, handshakeUs }: { readonly peers: number; readonly handshakeUs: number },
): void {
  if (handshakeUs === 0 || peers === 0) return;
  const probe = (): void => {
    if (!program.alive) return;
    // The member dials each peer, and each peer dials the member.
    for (let i = 0; i < 2 * peers; i++) program.run(handshakeUs, () => {}, undefined);
    simulator.schedule(PROBE_EVERY_US, probe, undefined);
  };
  simulator.schedule(PROBE_EVERY_US, probe, undefined);
}
