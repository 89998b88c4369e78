import type { Member } from '../etcd/index.ts';
import type { NetworkApi } from '../network/index.ts';
import type { Traffic } from '../network/types.ts';
import { fault } from './fault.ts';
import { startingWith } from './operator.ts';

/**
 * Model: `direction: in` drops every packet to the member, which also stops the connections that the member opens. A firewall rule
 * for the inbound peer port still lets a real member dial out, and can cause repeated elections that the simulation does not have.
 */
export const DIRECTION = {
  type: 'one-of',
  words: ['both', 'in', 'out'],
  default: 'both',
  help: 'which packets are dropped: in both directions, towards the member, or from it',
} as const;

export const cutLink = fault({
  name: 'cut-link',
  summary: 'drops packets between two members; both still reach the rest',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // The first phrase whose options are all set is used.
  phrase: ['{target} and {peer} [lose their link]', '{target} [loses its link] to one peer'],
  explanation: 'a partial partition: both still reach the other members',
  options: {
    peer: { type: 'member', otherThanTarget: true, optional: 'the next member by id', help: 'the other member' },
    direction: DIRECTION,
  },
  peerOf,
  effect: 'no-link',
  words: {
    noun: 'the broken link between {target} and {others}',
    present: '{target} loses its link to {others}',
    past: '{target} lost its link to {others}',
    lasted: '{target} had no link to {others}',
    ends: '{target} reaches {others} again',
    mark: 'loses a link',
    endMark: 'has its link',
  },
  inject({ members, network, track }, target, options) {
    const peer = peerOf(members, target, options);
    if (peer === target) {
      // A member has no link to itself, so nothing is cut, and the fault is reported as not injected.
      track?.({ isDone: () => false });
      return undefined;
    }
    return blockAll(network, cutsAround(target.address.host, [peer.address.host], { ...options, from: 'peers' }));
  },
});

/** The named peer, or else the next member by id. A spare member that has never joined has no link to cut. */
function peerOf(members: readonly Member[], target: Member, { peer }: { readonly peer?: string | undefined }): Member {
  if (peer !== undefined) return members.find(({ name }) => name === peer) ?? target;
  const others = startingWith(target, members).slice(1);
  return others.find(({ config, up, hasJoined }) => !config.spare || up || hasJoined) ?? target;
}

/** Packets that are dropped on their way from one host to another. */
export interface Cut {
  readonly from: string;
  readonly to: string;
  /** Undefined: all kinds. */
  readonly traffic: Traffic | undefined;
}

/** What a member receives from, and sends to, each kind of counterpart. */
const TRAFFIC_WITH = {
  peers: { in: 'peer', out: 'peer' },
  clients: { in: 'request', out: 'response' },
  all: { in: undefined, out: undefined },
} as const;

export interface CutOptions {
  /** A host may have both a member and clients, so this says which of them lose contact. */
  readonly from: keyof typeof TRAFFIC_WITH;
  readonly direction: (typeof DIRECTION.words)[number];
}

/** The cuts between a member's host and other hosts. */
export function cutsAround(host: string, others: readonly string[], { from, direction }: CutOptions): readonly Cut[] {
  const cuts: Cut[] = [];
  for (const other of others) {
    if (direction !== 'in') cuts.push({ from: host, to: other, traffic: TRAFFIC_WITH[from].out });
    if (direction !== 'out') cuts.push({ from: other, to: host, traffic: TRAFFIC_WITH[from].in });
  }
  return cuts;
}

/** @returns a function that ends these blocks, but not those of other faults */
export function blockAll(network: Pick<NetworkApi, 'block'>, cuts: readonly Cut[]): () => void {
  const ends = cuts.map(({ from, to, traffic }) => network.block(from, to, traffic));
  return () => {
    for (const end of ends) end();
  };
}
