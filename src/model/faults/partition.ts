/*
 * The fault `partition`. It cuts off one member, or *splits* the cluster: several members, or all hosts of a zone, then form a *side*
 * whose hosts still reach each other.
 *
 * Example: `{ action: partition, target: [m4, m5] }` drops the packets between those two and m1, m2 and m3.
 */

import { leaderOf } from './cluster-state.ts';
import { blockAll, type Cut, type CutOptions, cutsAround, DIRECTION } from './cut-link.ts';
import { type FaultEnv, fault } from './fault.ts';

const EFFECTS = { peers: 'no-peers', clients: 'no-clients', all: 'no-network' } as const;

export const partition = fault({
  name: 'partition',
  summary: 'cuts off a member, a list of members or a zone: from the other members, or from those that `from` names',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  // The first phrase whose options are all set is used.
  phrase: ["{target}'s {zone} [is partitioned] from {from}", '{target} [is partitioned] from {from}'],
  explanation: 'it keeps running, but its packets to and from them are dropped',
  options: {
    from: {
      type: 'one-of',
      words: ['peers', 'clients', 'all'],
      default: 'peers',
      help: 'who loses contact with the member: the other members; the clients, even on its own machine; or all other machines, which is the default for a zone',
      inWords: { peers: 'its peers', clients: 'the clients', all: 'everyone' },
    },
    direction: DIRECTION,
    zone: {
      type: 'flag',
      optional: 'false, unless the target is a zone',
      inWords: { true: 'zone', false: 'machine' },
      help: "whether members and clients in the member's zone stay on its side of the partition",
    },
  },
  effect: ({ from }) => EFFECTS[from],
  isZoneWide: ({ zone }) => zone === true,
  words: {
    noun: "{target}'s partition from {others}",
    present: '{target} is partitioned from {others}',
    past: '{target} was partitioned from {others}',
    ends: '{target} is connected again',
    mark: 'cut off',
    endMark: 'is back',
  },
  // For reports: which members a split cuts off, and from which hosts.
  cutOffMembers(env, side, options) {
    const hosts = hostsOf(env);
    const cuts = partitionCuts(side, hosts, options);
    const inside = env.members.filter(({ name }) => side.includes(name));
    const outside = env.members.filter(({ name }) => !side.includes(name));

    // A side with a majority keeps working, so it is the other members that the cluster loses.
    const voters = leaderOf(env.members)?.voters ?? inside[0]!.voters;
    const hasMajority = 2 * inside.filter(({ id }) => voters.includes(id)).length > voters.length;
    const splitsPeers = options.from !== 'clients' && outside.length > 0;

    return (splitsPeers && hasMajority ? outside : inside).map((member) => {
      const isCut = (host: string): boolean =>
        cuts.some(({ from, to }) => (from === member.name && to === host) || (from === host && to === member.name));
      const losesClients = hosts.clientHosts.length > 0 && hosts.clientHosts.every(isCut);
      const peersEffect = losesClients ? EFFECTS.all : EFFECTS.peers;
      const unreachable = [...hosts.memberHosts, ...hosts.clientHosts].filter(isCut);
      return { member, effect: splitsPeers ? peersEffect : EFFECTS.clients, unreachable };
    });
  },
  inject(env, target, options) {
    const side = env.side ?? [target.address.host];
    const unblock = blockAll(env.network, partitionCuts(side, hostsOf(env), options));
    // `peers` and `clients` name etcd's ports, so only `all` concerns the rest of Kubernetes.
    const how = { isZoneWide: options.zone === true, isOneWay: options.direction !== 'both' };
    const reconnect = options.from === 'all' ? env.cutOff?.(side, how) : undefined;
    return () => {
      unblock();
      reconnect?.();
    };
  },
});

interface Hosts {
  readonly memberHosts: readonly string[];
  /** Hosts with clients and no member. A stacked cluster has none: its clients run beside the members. */
  readonly clientHosts: readonly string[];
}

function hostsOf({ members, clientHosts }: FaultEnv): Hosts {
  return { memberHosts: members.map(({ address }) => address.host), clientHosts };
}

/**
 * The *cuts* of a partition: the directed pairs of hosts between which packets are dropped.
 *
 * @param side the hosts that are partitioned from the others
 */
export function partitionCuts(
  side: readonly string[],
  { memberHosts, clientHosts }: Hosts,
  options: CutOptions & { readonly zone?: boolean | undefined },
): readonly Cut[] {
  const outside = (hosts: readonly string[]): readonly string[] => hosts.filter((host) => !side.includes(host));
  const clients = clientHosts.length > 0 ? clientHosts : memberHosts;
  const others = {
    peers: outside(memberHosts),
    clients: options.zone ? outside(clients) : clients,
    all: outside([...memberHosts, ...clientHosts]),
  };
  const inside = options.from === 'all' ? side : side.filter((host) => memberHosts.includes(host));
  return inside.flatMap((host) => cutsAround(host, others[options.from], options));
}
