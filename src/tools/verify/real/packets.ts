/*
 * The address plan of the network namespaces in which real etcd members run, and the parsing of their VXLAN packets for the
 * *switch*: the process that delays and drops them.
 *
 * 10.77.S.H is host H in subnet S. Members are the hosts 1 to 15. Host 254 is the *harness*, in which all client programs run:
 * the subnet says which client host it stands for. For example, the first client reaches the second member at 10.77.1.2.
 */

export const VXLAN_PORT = 4789;
/** The two ends of the link on which tunnelled packets travel. */
export const UNDERLAY = { harness: '10.76.0.1', switch: '10.76.0.2' } as const;
/** All interfaces have this address, so that nobody needs ARP. */
export const MAC = '02:00:00:00:00:01';
export const HARNESS = 254;
export const PEER_SUBNET = 0;
/** Packets in this subnet are neither delayed nor dropped. The host `callerHosts[i]` has the subnet i + 1. */
export const DIRECT_SUBNET = 255;

export const addressOf = (subnet: number, host: number): string => `10.77.${subnet}.${host}`;

/** The two ends of a link from the harness to a member that does not pass the switch. */
export const bypassOf = (host: number) => ({ harness: `10.78.${host}.1`, member: `10.78.${host}.2` });

/** A frame has 8 bytes of VXLAN header, 14 of Ethernet, and then IPv4, with the source at bytes 12-15 and the destination at 16-19. */
const ETHERNET_OFFSET = 8;
const IP_OFFSET = ETHERNET_OFFSET + 14;
const TCP_PROTOCOL = 6;

export interface Packet {
  readonly subnet: number;
  readonly from: number;
  readonly to: number;
  readonly payloadBytes: number;
  /** The TCP source and destination ports, as one number. */
  readonly ports: number;
}

/**
 * Reads a TCP packet in VXLAN, and rewrites it for its receiver, whose VXLAN id is its host number.
 *
 * @returns undefined for any other packet
 */
export function redirect(frame: Buffer): Packet | undefined {
  if (
    frame.length < IP_OFFSET + 40 ||
    frame.readUInt16BE(IP_OFFSET - 2) !== 0x0800 ||
    frame[IP_OFFSET + 9] !== TCP_PROTOCOL
  )
    return undefined;
  const tcpOffset = IP_OFFSET + 4 * (frame[IP_OFFSET]! & 15);
  const to = frame[IP_OFFSET + 19]!;
  // Bytes 4-6 of the VXLAN header hold the id.
  frame.writeUIntBE(to, 4, 3);
  // Change the source MAC address, since an interface drops frames that seem to come from itself.
  frame[ETHERNET_OFFSET + 11] = 2;
  writeChecksum(frame, tcpOffset);
  const payloadBytes = frame.length - tcpOffset - 4 * (frame[tcpOffset + 12]! >> 4);
  return {
    subnet: frame[IP_OFFSET + 18]!,
    from: frame[IP_OFFSET + 15]!,
    to,
    payloadBytes,
    ports: frame.readUInt32BE(tcpOffset),
  };
}

/** The sender leaves TCP's checksum to its network card, and a virtual one computes none. Source: RFC 9293, 3.1. */
function writeChecksum(frame: Buffer, tcpOffset: number): void {
  frame.writeUInt16BE(0, tcpOffset + 16);
  let sum = TCP_PROTOCOL + frame.length - tcpOffset;
  for (let i = IP_OFFSET + 12; i < IP_OFFSET + 20; i += 2) sum += (frame[i]! << 8) | frame[i + 1]!;
  for (let i = tcpOffset; i < frame.length; i += 2) sum += (frame[i]! << 8) | (frame[i + 1] ?? 0);
  while (sum > 0xffff) sum = (sum % 0x10000) + Math.floor(sum / 0x10000);
  frame.writeUInt16BE(0xffff - sum, tcpOffset + 16);
}
