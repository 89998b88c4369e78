import { cutLinks, DIRECTION } from './cut-link.js';
import { fault } from './fault.js';

const EFFECTS = { peers: 'no-peers', clients: 'no-clients', all: 'no-network' } as const;

export const partition = fault({
  name: 'partition',
  summary: 'drops all packets between a member and the others',
  phrase: '{target} [is partitioned] from {from}',
  explanation: 'it keeps running, but its packets to and from them are dropped',
  options: {
    from: {
      type: 'one-of',
      words: ['peers', 'clients', 'all'],
      default: 'peers',
      help: 'who loses contact with the member: the other members, the clients, or both',
      inWords: { peers: 'its peers', clients: 'the clients', all: 'everyone' },
    },
    direction: DIRECTION,
  },
  effect: ({ from }) => EFFECTS[from],
  words: {
    noun: "{target}'s partition from {others}",
    present: '{target} is partitioned from {others}',
    past: '{target} was partitioned from {others}',
    ends: '{target} is connected again',
    mark: 'cut off',
    endMark: 'is back',
  },
  inject({ members, clientHosts, network }, target, { from, direction }) {
    const peers = members.filter((member) => member !== target).map(({ address }) => address.host);
    const others = [...(from === 'clients' ? [] : peers), ...(from === 'peers' ? [] : clientHosts)];
    return cutLinks(network, target.address.host, others, direction);
  },
});
