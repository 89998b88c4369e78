/*
 * Derives from `--etcd-servers` how the API servers of an imported cluster reach etcd. A scenario whose clients used all
 * members would hide that a short list is a single point of failure. For where the API servers run, see topology.ts.
 *
 * leader-proxy is this project's sidecar that routes requests to the leader. `read` and `assumed` note how a value is known.
 *
 * A single address that is no member's is taken for a Service in front of all members, and a Unix socket for leader-proxy.
 */

import { listed } from '../../../words/list.ts';
import { hostOf, isLoopback, withoutPort } from '../address-book.ts';
import { type Annotated, assumed, derived, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { type EtcdServers, inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { setupsOf } from '../settings/setups.ts';
import { distributionEvidence } from './distribution.ts';

/** Where a URL leads: to a member, to the member on the API server's machine, to leader-proxy, or to an address that is no member's. */
export type Destination = MeasuredMember | 'local member' | 'proxy' | 'unknown';

/** The client ports of etcd itself, and of kops. */
const USUAL_PORTS = ['2379', '4001'];

/** Settings of the scenario's section `client`. */
export interface Routing {
  readonly endpoints?: Annotated;
  readonly balancer?: Annotated;
  readonly proxy?: Annotated;
}

/** Empty if the topology's default applies: the member beside a stacked API server, and otherwise all members. */
export function routingOf(members: readonly MeasuredMember[], parsedInputs: readonly ParsedInput[]): Routing {
  const lists = inputsOfKind(parsedInputs, 'etcd-servers');
  if (lists.length === 0) return routingOfDistribution(members, parsedInputs);
  const perList = lists.map((list) => destinationsOf(list, members));
  const destinations = [...new Set(perList.flat())];
  if (destinations.every((each) => each === 'local member')) return {};
  const flag = listed([...new Set(lists.map(({ setting, source }) => `${setting} in ${source}`))]);
  const allMembers = (why: string): Annotated =>
    assumed(
      members.map(({ name }) => name),
      `${flag} ${why}`,
    );

  if (destinations.includes('proxy')) {
    return {
      endpoints: allMembers("is a proxy's socket"),
      balancer: assumed('follow-leader', "leader-proxy's default --policy"),
      proxy: assumed(true, 'the socket presumably belongs to leader-proxy'),
    };
  }
  if (destinations.includes('unknown')) {
    if (perList.some(({ length }) => length > 1))
      return { endpoints: allMembers('has addresses that do not belong to any member') };
    return {
      endpoints: allMembers('has an address that does not belong to a single member, and may be a Service'),
      balancer: assumed('service', 'one address balances connections, and not calls'),
    };
  }

  // From here on, every URL leads to a member.
  const names = destinations.flatMap((each) => (typeof each === 'string' ? [] : each.name));
  if (perList.some((own) => new Set(own).size < destinations.length)) {
    return { endpoints: assumed(names, `the lists of ${flag} differ, and a scenario has one for all API servers`) };
  }
  if (!destinations.includes('local member')) return { endpoints: read(names, flag) };
  if (names.length < members.length) return { endpoints: allMembers('has the local member and others') };
  return { endpoints: read(names, `${flag}, which names the local member twice; a scenario cannot`) };
}

function routingOfDistribution(members: readonly MeasuredMember[], parsedInputs: readonly ParsedInput[]): Routing {
  const [evidence] = distributionEvidence(setupsOf(inputsOfKind(parsedInputs, 'settings')));
  if (!evidence?.distribution.usesAllMembers) return {};
  const names = members.map(({ name }) => name);
  return { endpoints: derived(names, `${evidence.setup.source}: ${evidence.distribution.name} lists all members`) };
}

/** The destination of each URL in one API server's list. */
export function destinationsOf(
  { urls, ownAddress }: EtcdServers,
  members: readonly MeasuredMember[],
): readonly Destination[] {
  const portOf = (address: string): string => address.slice(withoutPort(address).length + 1);
  const memberPorts = [...USUAL_PORTS, ...members.flatMap(({ clientAddresses }) => clientAddresses.map(portOf))];
  // Several loopback URLs are those of a cluster on one machine.
  const hasOneLoopback = urls.filter(isLoopback).length === 1;
  return urls.map((url) => {
    if (url.startsWith('unix')) return url.includes('proxy') ? 'proxy' : 'local member';
    const isLocal = isLoopback(url) ? hasOneLoopback : urls.length === 1 && machineOf(url) === ownAddress;
    // Any other local port belongs to another program, such as etcd gateway.
    if (isLocal) return memberPorts.includes(portOf(hostOf(url))) ? 'local member' : 'unknown';
    return memberAt(url, members) ?? 'unknown';
  });
}

/** The host of a URL or an address, without the port and the brackets of IPv6. */
export const machineOf = (url: string): string => withoutPort(hostOf(url)).replace(/^\[|\]$/g, '');

/** A member is known by its client port or by that of its metrics, so the host decides, unless several members share it. */
function memberAt(url: string, members: readonly MeasuredMember[]): MeasuredMember | undefined {
  const address = hostOf(url);
  const exact = members.find(({ knownAs }) => knownAs.includes(address));
  const onHost = members.filter(({ knownAs }) => knownAs.some((each) => withoutPort(each) === withoutPort(address)));
  return exact ?? (onHost.length === 1 ? onHost[0] : undefined);
}
