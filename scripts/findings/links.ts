// Injects faults into the links between real members, for the trials of scripts/findings.ts. `network` holds the relays between them.

/** Delays everything that a member sends to its peers. @returns a function that ends the delay */
export function delay(network, member, oneWayMs) {
  return network.change({ kind: 'egress', host: member.name, changes: { delayUs: 1000 * oneWayMs } });
}

/** Cuts one direction of a link. Data in flight still arrives. @returns a function that ends the cut */
export function block(network, from, to) {
  return network.change({ kind: 'block', from: from.name, to: to.name });
}
