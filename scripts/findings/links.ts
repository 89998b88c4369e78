// Injects faults into the links between real members, for the trials of scripts/findings.ts. `network` holds the relays between them.

import type { RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { RealNetwork } from '../../src/tools/verify/real/links.ts';

/** Delays everything that a member sends to its peers. @returns a function that ends the delay */
export function delay(network: RealNetwork, member: RealMember, oneWayMs: number): () => void {
  return network.change({ kind: 'egress', host: member.name, changes: { delayUs: 1000 * oneWayMs } });
}

/** Cuts one direction of a link. Data in flight still arrives. @returns a function that ends the cut */
export function block(network: RealNetwork, from: RealMember, to: RealMember): () => void {
  return network.change({ kind: 'block', from: from.name, to: to.name, traffic: undefined });
}
