import { blockAll, type Cut, type CutOptions, cutsAround, DIRECTION } from './cut-link.js';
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
      help: 'who loses contact with the member: the other members; the clients, even on its own machine; or all other machines',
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
  inject({ members, clientHosts, network }, target, options) {
    const memberHosts = members.map(({ address }) => address.host);
    return blockAll(network, partitionCuts(target.address.host, { memberHosts, clientHosts }, options));
  },
});

interface Hosts {
  readonly memberHosts: readonly string[];
  /** Those without a member. A stacked cluster has none: its clients run beside the members. */
  readonly clientHosts: readonly string[];
}

/** What the partition of the member on `host` cuts, in the simulator and in `verify`. */
export function partitionCuts(host: string, { memberHosts, clientHosts }: Hosts, options: CutOptions): readonly Cut[] {
  const peers = memberHosts.filter((other) => other !== host);
  const others = {
    peers,
    clients: clientHosts.length > 0 ? clientHosts : memberHosts,
    all: [...peers, ...clientHosts],
  };
  return cutsAround(host, others[options.from], options);
}
