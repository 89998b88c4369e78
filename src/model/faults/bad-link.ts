/*
 * What `egress-delay` and `packet-loss` share. Without the option `peer`, they change the egress of the target's host. With it, they
 * change only the *links* between the target's machine and the peer's, as `network.links` does for a whole run. Either end may be a
 * zone, which stands for all its machines, those of the clients included.
 *
 * Example: `{ target: m1, peer: b }`, with m2 and client2 in the zone b, changes m1->m2, m2->m1, m1->client2 and client2->m1.
 */

import type { DisturbedSettings, OptionValues } from '../../engine/index.ts';
import type { Member } from '../etcd/index.ts';
import type { EgressDisturbance, HostConfig } from '../network/types.ts';
import { cutsAround, DIRECTION } from './cut-link.ts';
import type { FaultLink } from './events.ts';
import type { FaultEnv } from './fault.ts';

export const LINK_OPTIONS = {
  peer: {
    type: 'member',
    zones: true,
    optional: 'everything that the target sends',
    help: "limits the fault to the target's link to this member, or to its links to this zone's machines",
  },
  direction: {
    ...DIRECTION,
    help: 'with `peer`: whether the fault applies in both directions, towards the target, or from it',
    inWords: { both: 'to and from', in: 'from', out: 'to' },
  },
  zone: {
    type: 'flag',
    optional: 'false, unless the target is a zone',
    inWords: { true: 'zone', false: 'machine' },
    help: "with `peer`: whether the fault applies to the links of all machines in the target's zone",
  },
} as const;

export type LinkOptions = OptionValues<typeof LINK_OPTIONS>;
type Hosts = readonly Pick<HostConfig, 'name' | 'zone'>[];

/** The far end of a fault's links; undefined without `peer`. A member wins over a zone of the same name. */
export function linkOf(hosts: Hosts, { peer, direction }: LinkOptions): FaultLink | undefined {
  if (peer === undefined) return undefined;
  if (hosts.some(({ name }) => name === peer)) return { peers: [peer], direction };
  return { peers: namesIn(peer, hosts), peerZone: peer, direction };
}

/** The directed links that a fault changes; undefined without `peer`. A machine has no link to itself. */
export function linksOf(hosts: Hosts, target: string, options: LinkOptions) {
  const link = linkOf(hosts, options);
  if (link === undefined) return undefined;
  const zone = options.zone ? hosts.find(({ name }) => name === target)?.zone : undefined;
  return (zone === undefined ? [target] : namesIn(zone, hosts))
    .flatMap((host) => cutsAround(host, link.peers, { from: 'all', direction: link.direction }))
    .filter(({ from, to }) => from !== to);
}

function namesIn(zone: string, hosts: Hosts): readonly string[] {
  return hosts.filter((host) => host.zone === zone).map(({ name }) => name);
}

/**
 * Changes the target's egress, or its links to the peer.
 *
 * Model: a bad link between zones affects etcd's members and their clients. Kubernetes nodes and load balancers still reach the
 * API servers as before.
 *
 * @returns a function that ends the change; undefined if there is no such link
 */
export function disturbPackets(
  { network, track }: FaultEnv,
  { address: { host } }: Member,
  { peer, direction = 'both', zone, ...changes }: Partial<LinkOptions> & DisturbedSettings<EgressDisturbance>,
): (() => void) | undefined {
  const links = linksOf(network.hostList, host, { peer, direction, zone });
  if (links === undefined) return network.disturbEgress(host, changes);
  if (links.length === 0) {
    // The target's role has fallen to the peer itself, so the fault is reported as not injected.
    track?.({ isDone: () => false });
    return undefined;
  }
  const ends = links.map(({ from, to }) => network.disturbLink(from, to, changes));
  return () => {
    for (const end of ends) end();
  };
}
