/*
 * Emulates a scenario's network for real etcd members on 127.0.0.1. It works where network namespaces are unavailable.
 *
 * A *relay* is a TCP proxy that delays each chunk of data as `Links` says. Each member has one relay for its peers, and one per
 * host that calls it, so that a relay knows which host is calling.
 */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { SEGMENT_BYTES } from '../../../model/network/index.ts';
import { ExactTimers, nowUs } from './clock.ts';
import { type LinkChange, Links, type MemberPlacement, type RealNetwork, type Route, type Topology } from './links.ts';
import { freePorts } from './processes.ts';

/** The faults that relays can only approximate, and how. */
export const APPROXIMATED: Readonly<Record<string, string>> = {
  partition: 'data is held back, and TCP does not back off',
  'cut-link': 'data is held back, and TCP does not back off',
  'power-off': 'data is held back, and TCP does not back off',
  'packet-loss': 'what is lost arrives 200 ms later',
};

/** Linux's shortest retransmission timeout, µs. */
const RESEND_US = 200_000;
/** A relay stops reading from a socket while this many of its bytes are in flight. They fit into netem's queue of 1,000 packets. */
const WINDOW_BYTES = 2 ** 20;

export class Relays implements RealNetwork {
  private readonly topology: Topology;
  private readonly links: Links;
  private readonly timers = new ExactTimers();
  private readonly placements = new Map<string, MemberPlacement>();
  /** By member, then by the caller's host. */
  private readonly clientAddresses = new Map<string, readonly string[]>();
  private readonly servers: Server[] = [];
  private readonly sockets = new Set<Socket>();
  /** The members' names by their hexadecimal ids. */
  private readonly names = new Map<string, string>();
  /** By hexadecimal id: the connections that a peer opened before its id was known. */
  private readonly unrecognised = new Map<string, Socket[]>();

  private constructor(topology: Topology) {
    this.topology = topology;
    this.links = new Links(topology);
  }

  static async open(topology: Topology): Promise<Relays> {
    const relays = new Relays(topology);
    const { members, callerHosts } = topology;
    const ports: number[] = [];
    for (const [i, member] of members.entries()) {
      const toClientPort = callerHosts.map((host) => relays.listen(member, 'request', () => [host, ports[2 * i]!]));
      relays.clientAddresses.set(member, await Promise.all(toClientPort));
    }
    const peerAddresses = await Promise.all(
      members.map((member, i) =>
        relays.listen(member, 'peer', (firstChunk, caller) => [
          relays.senderOf(firstChunk, caller, member),
          ports[2 * i + 1]!,
        ]),
      ),
    );
    // Each member listens on two ports, for clients and for peers. They are chosen last, or a relay could take one of them. The
    // callbacks above read `ports` only when a connection arrives.
    ports.push(...(await freePorts(2 * members.length)));
    for (const [i, member] of members.entries()) {
      const [forClients, forPeers] = [`127.0.0.1:${ports[2 * i]}`, `127.0.0.1:${ports[2 * i + 1]}`];
      relays.placements.set(member, {
        prefix: [],
        listensForClients: forClients,
        listensForPeers: forPeers,
        peerAddress: peerAddresses[i]!,
        directAddress: forClients,
        bypassAddress: forClients,
      });
    }
    return relays;
  }

  placeOf(member: string): MemberPlacement {
    return this.placements.get(member)!;
  }

  clientAddress(member: string, caller: number): string {
    return this.clientAddresses.get(member)![caller]!;
  }

  change(change: LinkChange): () => void {
    return this.links.change(change);
  }

  async reboot(): Promise<void> {}

  /** Stores a member's id, and closes the connections that the member has opened so far. Its next ones are recognised. */
  learnId(member: string, id: string): void {
    this.names.set(id, member);
    for (const socket of this.unrecognised.get(id) ?? []) socket.destroy();
    this.unrecognised.delete(id);
  }

  async lateness(): Promise<number> {
    return this.timers.takeLatenessUs();
  }

  close(): void {
    for (const server of this.servers) server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  /**
   * The peer that opened a connection, from a header of its first HTTP request. Without a known id, any other member is assumed.
   */
  private senderOf(firstChunk: Buffer, caller: Socket, receiver: string): string {
    const id = /^X-Server-From: (\w+)/im.exec(firstChunk.toString('latin1'))?.[1];
    if (id !== undefined && !this.names.has(id))
      this.unrecognised.set(id, [...(this.unrecognised.get(id) ?? []), caller]);
    return this.names.get(id ?? '') ?? this.topology.members.find((member) => member !== receiver) ?? receiver;
  }

  /** @param route finds the sender's host and the member's port from the first data. @returns the relay's address */
  private async listen(
    member: string,
    traffic: 'request' | 'peer',
    route: (firstChunk: Buffer, caller: Socket) => readonly [string, number],
  ): Promise<string> {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (caller) => {
      this.track(caller).once('data', (firstChunk: Buffer) => {
        const [host, port] = route(firstChunk, caller);
        const callee = this.track(connect({ host: '127.0.0.1', port, noDelay: true, allowHalfOpen: true }));
        this.forward(callee, caller, { from: member, to: host, traffic: traffic === 'peer' ? 'peer' : 'response' });
        this.forward(caller, callee, { from: host, to: member, traffic })(firstChunk);
      });
    });
    this.servers.push(server.listen(0, '127.0.0.1'));
    await once(server, 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** When a chunk has arrived with all its segments, which matters on a link with a rate. Undefined if the first segment is lost. */
  private arrivalUs(
    route: Route,
    { atUs, bytes }: { readonly atUs: number; readonly bytes: number },
  ): number | undefined {
    const segmentArrivalUs = (leftBytes: number): number | undefined =>
      this.links.arrivalsUs(route, { atUs, bytes: Math.min(leftBytes, SEGMENT_BYTES) })[0];
    let lastUs = segmentArrivalUs(bytes);
    if (lastUs === undefined) return undefined;
    for (let leftBytes = bytes - SEGMENT_BYTES; leftBytes > 0; leftBytes -= SEGMENT_BYTES) {
      lastUs = Math.max(lastUs, segmentArrivalUs(leftBytes) ?? lastUs);
    }
    return lastUs;
  }

  private track(socket: Socket): Socket {
    this.sockets.add(socket);
    return socket.on('error', () => {}).on('close', () => this.sockets.delete(socket));
  }

  /**
   * Forwards one direction of a connection with delays and in order, including its close. A lost chunk is sent again later.
   *
   * @returns a function that forwards data that has already been read from `source`
   */
  private forward(source: Socket, sink: Socket, route: Route): (data: Buffer) => void {
    /** An entry without data stands for the end of the connection. */
    const queue: { readonly data: Buffer | undefined; hasArrived: boolean }[] = [];
    let inFlightBytes = 0;
    const transmit = (chunk: (typeof queue)[number]): void => {
      if (sink.destroyed) return;
      const atUs = nowUs();
      const dueUs = this.arrivalUs(route, { atUs, bytes: chunk.data?.length ?? 0 });
      const arrive = (): void => {
        chunk.hasArrived = true;
        while (queue[0]?.hasArrived) deliver(queue.shift()!.data);
      };
      if (dueUs === undefined) this.timers.at(atUs + RESEND_US, () => transmit(chunk));
      else this.timers.at(dueUs, arrive);
    };
    const deliver = (data: Buffer | undefined): void => {
      if (data === undefined) return void sink.destroySoon();
      sink.write(data, () => {
        inFlightBytes -= data.length;
        if (inFlightBytes < WINDOW_BYTES) source.resume();
      });
    };
    const send = (data?: Buffer): void => {
      inFlightBytes += data?.length ?? 0;
      if (inFlightBytes >= WINDOW_BYTES) source.pause();
      queue.push({ data, hasArrived: false });
      transmit(queue.at(-1)!);
    };
    source
      .on('data', send)
      .on('end', () => source.destroy())
      .on('close', () => send());
    return send;
  }
}
