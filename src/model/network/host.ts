import type { Streams } from '../../engine/index.ts';
import { Line } from './line.ts';
import { Netem } from './netem.ts';
import type { ConnectionEnd, HostConfig, Owner, Port } from './types.ts';

/** @param purpose what the dialling side says about the connection, such as the path of an HTTP request */
export type Accept = (end: ConnectionEnd<never, never>, purpose?: string) => void;

/** Something that ends with its host or its process: one end of a connection, or a dial in progress. */
export interface Socket {
  readonly owner: Owner;
  /** True for a client's connection to a member on the same host, which is informed when that member is killed. */
  readonly outlivesMember: boolean;
  /** The process was killed, and the kernel informs the other side. */
  reset(): void;
  /** The host lost power, and nobody is informed. */
  vanish(): void;
  /** The host has its power back. What was connected before is not connected any more. */
  restarted(): void;
}

/** A machine: its interface with an egress discipline, its listening ports and its connections. */
export class Host {
  readonly name: string;
  readonly zone: string | undefined;
  /** The interface's wire; undefined if its rate is unlimited. */
  readonly line: Line | undefined;
  readonly egress: Netem;
  readonly ports = new Map<Port, Accept>();
  /** In order of creation, which is also the order in which they are reset. */
  readonly sockets = new Set<Socket>();
  powered = true;
  /** The number of active power cuts. */
  outages = 0;
  /** Called when the host sends to another host, but only once for everything that is sent at the same time. */
  tap: ((from: string) => void) | undefined = undefined;
  /** Increases whenever the host's connections die, so that a dial notices a restart during its handshake. */
  incarnation = 0;

  /** @param packetBytes payload of a full packet */
  constructor({ name, zone, egress, lineRateBitsPerSec = 0 }: HostConfig, streams: Streams, packetBytes: number) {
    this.name = name;
    this.zone = zone;
    this.line = lineRateBitsPerSec > 0 ? new Line(lineRateBitsPerSec) : undefined;
    this.egress = new Netem(egress, { name: `network/${name}/egress`, streams, packetBytes, line: this.line });
  }
}
