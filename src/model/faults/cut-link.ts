import type { Member } from '../etcd/index.js';
import type { NetworkApi } from '../network/index.js';
import { fault } from './fault.js';

export const DIRECTION = {
  type: 'one-of',
  words: ['both', 'in', 'out'],
  default: 'both',
  help: 'which packets are dropped: in both directions, towards the member, or from it',
} as const;

export const cutLink = fault({
  name: 'cut-link',
  summary: 'drops packets between two members; both still reach the rest',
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
  inject({ members, network }, target, options) {
    const peer = peerOf(members, target, options);
    if (peer === target) return undefined;
    return cutLinks(network, target.address.host, [peer.address.host], options.direction);
  },
});

function peerOf(members: readonly Member[], target: Member, { peer }: { readonly peer?: string | undefined }): Member {
  return members.find(({ name }) => name === peer) ?? members[(members.indexOf(target) + 1) % members.length]!;
}

/**
 * Blocks packets between a host and others.
 *
 * @returns a function that ends these blocks, but not those of other faults
 */
export function cutLinks(
  network: NetworkApi,
  host: string,
  others: readonly string[],
  direction: (typeof DIRECTION.words)[number],
): () => void {
  const ends = others.flatMap((other) => [
    ...(direction === 'in' ? [] : [network.block(host, other)]),
    ...(direction === 'out' ? [] : [network.block(other, host)]),
  ]);
  return () => {
    for (const end of ends) end();
  };
}
