import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { SEGMENT_BYTES } from '../../../model/network/index.js';
import { ExactTimers, nowUs } from './clock.js';
import { type LinkChange, Links, type MemberPlacement, type RealNetwork, type Route, type Topology } from './links.js';
import { freePorts } from './processes.js';

/** What is only approximated without namespaces, and how. */
export const APPROXIMATED: Readonly<Record<string, string>> = {
  partition: 'data is held back, and TCP does not back off',
  'cut-link': 'data is held back, and TCP does not back off',
  'power-off': 'data is held back, and TCP does not back off',
  'packet-loss': 'what is lost arrives 200 ms later',
};

/** Linux's shortest retransmission timeout, µs. */
const RESEND_US = 200_000;
/** With so much on its way, a relay stops reading. */
const WINDOW_BYTES = 4 * 2 ** 20;

/** Members on 127.0.0.1, with a TCP relay in front of each port that delays what passes. It needs no rights, and works everywhere. */
export class Relays implements RealNetwork {
  private readonly topology: Topology;
  private readonly links: Links;
  private readonly timers = new ExactTimers();
  private readonly places = new Map<string, MemberPlacement>();
  /** By member, then by program. */
  private readonly clientAddresses = new Map<string, readonly string[]>();
  private readonly servers: Server[] = [];
  private readonly sockets = new Set<Socket>();
  private names: ReadonlyMap<string, string> = new Map();

  private constructor(topology: Topology) {
    this.topology = topology;
    this.links = new Links(topology);
  }

  static async open(topology: Topology): Promise<Relays> {
    const relays = new Relays(topology);
    const { members, programHosts } = topology;
    const ports: number[] = [];
    for (const [i, member] of members.entries()) {
      const toClientPort = programHosts.map((host) => relays.listen(member, 'request', () => [host, ports[2 * i]!]));
      relays.clientAddresses.set(member, await Promise.all(toClientPort));
    }
    const peerAddresses = await Promise.all(
      members.map((member, i) =>
        relays.listen(member, 'peer', (first) => [relays.senderOf(first, member), ports[2 * i + 1]!]),
      ),
    );
    // Two per member, for clients and for peers. They are chosen last, or a relay could take one; the routes above read them
    // lazily.
    ports.push(...(await freePorts(2 * members.length)));
    for (const [i, member] of members.entries()) {
      const [forClients, forPeers] = [`127.0.0.1:${ports[2 * i]}`, `127.0.0.1:${ports[2 * i + 1]}`];
      relays.places.set(member, {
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
    return this.places.get(member)!;
  }

  clientAddress(member: string, program: number): string {
    return this.clientAddresses.get(member)![program]!;
  }

  change(change: LinkChange): () => void {
    return this.links.change(change);
  }

  async reboot(): Promise<void> {}

  /** The peers then connect again, since the relays did not know who had opened the connections so far. */
  learnIds(ids: ReadonlyMap<string, string>): void {
    this.names = new Map([...ids].map(([name, id]) => [id, name]));
    for (const socket of this.sockets) socket.destroy();
  }

  async lateness(): Promise<number> {
    return this.timers.takeLatenessUs();
  }

  close(): void {
    for (const server of this.servers) server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  /** All connections come from 127.0.0.1, but Raft's requests name their sender. Others are taken to come from any peer. */
  private senderOf(first: Buffer, receiver: string): string {
    const id = /^X-Server-From: (\w+)/im.exec(first.toString('latin1'))?.[1];
    return this.names.get(id ?? '') ?? this.topology.members.find((member) => member !== receiver) ?? receiver;
  }

  /** @param route finds the sender's host and the member's port from the first data. @returns the relay's address */
  private async listen(
    member: string,
    traffic: 'request' | 'peer',
    route: (first: Buffer) => readonly [string, number],
  ): Promise<string> {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (caller) => {
      this.keep(caller).once('data', (first: Buffer) => {
        const [host, port] = route(first);
        const callee = this.keep(connect({ host: '127.0.0.1', port, noDelay: true, allowHalfOpen: true }));
        this.carry(callee, caller, { from: member, to: host, traffic: traffic === 'peer' ? 'peer' : 'response' });
        this.carry(caller, callee, { from: host, to: member, traffic })(first);
      });
    });
    this.servers.push(server.listen(0, '127.0.0.1'));
    await once(server, 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  private keep(socket: Socket): Socket {
    this.sockets.add(socket);
    return socket.on('error', () => {}).on('close', () => this.sockets.delete(socket));
  }

  /** Passes data on in order, and then the end of the connection. @returns passes on data that has been read already */
  private carry(source: Socket, sink: Socket, route: Route): (data: Buffer) => void {
    /** An entry without data stands for the end of the connection. */
    const queue: { readonly data: Buffer | undefined; hasArrived: boolean }[] = [];
    let bytes = 0;
    const transmit = (piece: (typeof queue)[number]): void => {
      if (sink.destroyed) return;
      const atUs = nowUs();
      const [dueUs] = this.links.arrivalsUs(route, {
        atUs,
        bytes: Math.min(piece.data?.length ?? 0, SEGMENT_BYTES),
      });
      const arrive = (): void => {
        piece.hasArrived = true;
        while (queue[0]?.hasArrived) deliver(queue.shift()!.data);
      };
      if (dueUs === undefined) this.timers.at(atUs + RESEND_US, () => transmit(piece));
      else this.timers.at(dueUs, arrive);
    };
    const deliver = (data: Buffer | undefined): void => {
      if (data === undefined) return void sink.destroySoon();
      sink.write(data, () => {
        bytes -= data.length;
        if (bytes < WINDOW_BYTES) source.resume();
      });
    };
    const send = (data?: Buffer): void => {
      bytes += data?.length ?? 0;
      if (bytes >= WINDOW_BYTES) source.pause();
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
