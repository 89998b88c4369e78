/*
 * Finds out whether an imported cluster is `stacked` (API servers run on the members' machines) or `external`, in kubeadm's terms.
 * A *source* is an imported file, and `read` and `derived` note how a value is known.
 * For which members the API servers call, see endpoints.ts.
 */

import { isIP } from 'node:net';
import { isLoopback } from '../address-book.js';
import { type Annotated, derived, read } from '../annotated.js';
import type { MeasuredMember } from '../members.js';
import { type EtcdServers, inputsOfKind, type ParsedInput } from '../parsed-input.js';
import { setupsOf } from '../settings/setups.js';
import { RANCHER } from '../settings/start.js';
import { destinationsOf, machineOf } from './endpoints.js';

/** Whether the API servers run on the members' machines, for the section `cluster`. Empty if no source has it. */
export function topologyOf(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): { readonly topology?: Annotated; readonly apiservers?: Annotated } {
  const topology = statedTopologies(members, parsedInputs)[0]?.topology ?? likelyTopology(members, parsedInputs);
  if (topology === undefined) return {};
  if (topology.value !== 'stacked') return { topology };
  return { topology, apiservers: derived(members.length, 'one beside each member') };
}

/** What each source says, the API servers' own flags first. */
export function statedTopologies(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): readonly { readonly source: string; readonly topology: Annotated }[] {
  const ofFlags = inputsOfKind(parsedInputs, 'etcd-servers').flatMap((servers) => {
    const topology = placementOf(servers, members);
    return topology === undefined ? [] : { source: servers.source, topology };
  });
  const ofDistributions = inputsOfKind(parsedInputs, 'topology').map(({ topology, source, why }) => ({
    source,
    topology: derived(topology, `${source}: ${why}`),
  }));
  return [...ofFlags, ...ofDistributions];
}

/** Undefined if an API server's flags do not show whether its machine has a member. */
function placementOf(servers: EtcdServers, members: readonly MeasuredMember[]): Annotated | undefined {
  const { setting, source, ownAddress, urls } = servers;
  if (destinationsOf(servers, members).includes('local member')) return read('stacked', `${setting} in ${source}`);
  if (ownAddress === undefined || isLoopback(ownAddress)) return undefined;

  const flag = `--advertise-address in ${source}`;
  const machines = members.map(({ knownAs }) => knownAs.filter((each) => !isLoopback(each)).map(machineOf));
  const listedMachines = urls.length > 1 ? urls.map(machineOf) : [];
  if ([...machines.flat(), ...listedMachines].includes(ownAddress)) return read('stacked', `${flag} is a member's`);
  // Conclude `external` only if every member has a known IP address of the same family: a host name might resolve to this one.
  const areComparable = machines.every((own) => own.some((each) => isIP(each) === isIP(ownAddress)));
  return areComparable ? derived('external', `${flag} is no member's`) : undefined;
}

/** Indirect evidence of a stacked cluster: the distribution that starts etcd, or an API server in etcd's own process. */
function likelyTopology(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): Annotated | undefined {
  for (const { source, form, usual, flags } of setupsOf(inputsOfKind(parsedInputs, 'settings'))) {
    if (form === 'command' && usual === RANCHER) return derived('stacked', `${source}: K3s or RKE2 runs etcd`);
    if (flags.get('cert-file')?.value.startsWith('/etc/kubernetes/pki/etcd/')) {
      return derived('stacked', `${source} has kubeadm's paths, and that is its default`);
    }
  }
  const isOneProcess = members.some(({ now }) => now.has('etcd_request_duration_seconds_count'));
  return isOneProcess ? derived('stacked', 'one process has the metrics of etcd and of the API server') : undefined;
}
