/*
 * The process through which all packets pass between the network namespaces of real etcd members and of the *harness*, which runs
 * the clients. It delays and drops packets as the scenario says. Many kernels have no netem, and a user may not be allowed to
 * load it; this needs only VXLAN, which brings each packet here in a UDP datagram.
 *
 * A packet's subnet says which client host it belongs to. Packets in the *direct* subnet are never delayed (packets.ts).
 */

import { createSocket } from 'node:dgram';
import { ExactTimers, nowUs } from './clock.ts';
import { FairQueue } from './fair-queue.ts';
import { type LinkChange, Links, type Topology } from './links.ts';
import { DIRECT_SUBNET, HARNESS, redirect, UNDERLAY, VXLAN_PORT } from './packets.ts';

/** A message from the parent process. `begin` and `end` apply and undo a network fault. */
export type SwitchCommand =
  | { readonly kind: 'start'; readonly topology: Topology }
  | { readonly kind: 'begin'; readonly id: number; readonly change: LinkChange }
  | { readonly kind: 'end'; readonly id: number }
  /** Asks how much later than due packets were forwarded since the last such command, on average, in µs. */
  | { readonly kind: 'lateness' };

/** The size of the socket's receive buffer. Linux may grant less. */
const BUFFER_BYTES = 8 * 2 ** 20;

const timers = new ExactTimers();
const outgoing = new FairQueue();
const undoById = new Map<number, () => void>();
let links: Links;

function start({ members, callerHosts }: Topology): void {
  const socket = createSocket({
    type: 'udp4',
    recvBufferSize: BUFFER_BYTES,
    // Node would look each address up in a later turn of the event loop.
    lookup: (address, _options, found) => found(null, address, 4),
  });
  socket.on('message', (frame) => {
    const atUs = nowUs();
    const packet = redirect(frame);
    if (packet === undefined) return;
    const flow = `${packet.subnet} ${packet.from} ${packet.to} ${packet.ports}`;
    const send = (): void => outgoing.add(flow, () => socket.send(frame, VXLAN_PORT, UNDERLAY.harness, () => {}));
    if (packet.subnet === DIRECT_SUBNET) return send();
    const nameOf = (host: number) => (host === HARNESS ? callerHosts[packet.subnet - 1] : members[host - 1]);
    const [from, to] = [nameOf(packet.from), nameOf(packet.to)];
    if (from === undefined || to === undefined) return;
    // All clients run in the harness.
    const ofMember = packet.to === HARNESS ? 'response' : 'peer';
    const route = { from, to, traffic: packet.from === HARNESS ? 'request' : ofMember } as const;
    for (const dueUs of links.arrivalsUs(route, { atUs, bytes: packet.payloadBytes })) timers.at(dueUs, send);
  });
  socket.bind(VXLAN_PORT, () => process.send!('listening'));
}

process.on('disconnect', () => process.exit());
process.on('message', (command: SwitchCommand) => {
  if (command.kind === 'start') {
    links = new Links(command.topology);
    start(command.topology);
  } else if (command.kind === 'begin') undoById.set(command.id, links.change(command.change));
  else if (command.kind === 'end') undoById.get(command.id)?.();
  else process.send!(timers.takeLatenessUs());
});
