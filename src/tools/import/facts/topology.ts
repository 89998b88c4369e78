/*
 * Finds out whether an imported cluster is `stacked` (API servers run on the members' machines) or `external`, in kubeadm's terms.
 * A *source* is an imported file, and `read` and `derived` note how a value is known.
 * A *setup* holds the flags with which one etcd is started. For which members the API servers call, see endpoints.ts.
 *
 * A cluster is stacked if an API server connects to a member on its own machine, or advertises a member's address. The number of
 * `--etcd-servers` entries does not determine the topology. If the endpoints do not show it, the distribution decides.
 */

import { isIP } from 'node:net';
import { isLoopback } from '../address-book.ts';
import { type Annotated, derived, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { type EtcdServers, inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { type Setup, setupsOf } from '../settings/setups.ts';
import { distributionEvidence } from './distribution.ts';
import { destinationsOf, machineOf } from './endpoints.ts';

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
  const ofEndpoints = inputsOfKind(parsedInputs, 'topology').map(({ topology, source, why }) => ({
    source,
    topology: derived(topology, `${source}: ${why}`),
  }));
  // A path or a log only suggests a topology, and does not contradict another source.
  const ofDistributions = distributionTopologies(parsedInputs)
    .filter(({ setup }) => setup.form === 'file' || setup.role !== undefined)
    .map(({ setup, topology }) => ({ source: setup.roleSource ?? setup.source, topology }));
  return [...ofFlags, ...ofEndpoints, ...ofDistributions];
}

const DEDICATED_SERVERS = {
  etcd: 'this node runs etcd, but no API server',
  'control-plane': 'this node runs an API server, but no etcd',
} as const;

/** The topology that each setup's distribution implies. A dedicated K3s or RKE2 node overrides the distribution's default. */
function distributionTopologies(
  parsedInputs: readonly ParsedInput[],
): readonly { readonly setup: Setup; readonly topology: Annotated }[] {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  const dedicated = setups.flatMap((setup) =>
    setup.role ? { setup, topology: derived('external', `${setup.roleSource}: ${DEDICATED_SERVERS[setup.role]}`) } : [],
  );
  // Beside a dedicated node, only the configuration file of an ordinary server shows that other nodes are stacked.
  const ordinary = setups.filter(({ role, form }) => dedicated.length === 0 || (role === undefined && form === 'file'));
  const stacked = distributionEvidence(ordinary)
    .filter(({ distribution }) => distribution.isStackedByDefault)
    .map(({ distribution, setup }) => ({
      setup,
      topology: derived('stacked', `${setup.source}: ${distribution.name} runs etcd`),
    }));
  return [...stacked, ...dedicated];
}

/** Undefined if an API server's flags do not show whether its machine has a member. */
function placementOf(servers: EtcdServers, members: readonly MeasuredMember[]): Annotated | undefined {
  const { setting, source, ownAddress, urls } = servers;
  if (destinationsOf(servers, members).includes('local member')) return read('stacked', `${setting} in ${source}`);
  if (ownAddress === undefined || isLoopback(ownAddress)) return undefined;

  const flag = `--advertise-address in ${source}`;
  const machines = members.map(({ knownAs }) => knownAs.filter((each) => !isLoopback(each)).map(machineOf));
  const listedMachines = urls.length > 1 ? urls.map(machineOf) : [];
  if ([...machines.flat(), ...listedMachines].includes(ownAddress))
    return read('stacked', `${flag} is a member's address`);
  // Conclude `external` only if every member has a known IP address of the same family: a host name might resolve to this one.
  const areComparable = machines.every((own) => own.some((each) => isIP(each) === isIP(ownAddress)));
  return areComparable ? derived('external', `${flag} is not a member's address`) : undefined;
}

/** Indirect evidence of a stacked cluster: the distribution that starts etcd, or an API server in etcd's own process. */
function likelyTopology(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): Annotated | undefined {
  const [implied] = distributionTopologies(parsedInputs);
  if (implied !== undefined) return implied.topology;
  const isOneProcess = members.some(({ now }) => now.has('etcd_request_duration_seconds_count'));
  return isOneProcess ? derived('stacked', 'one process has the metrics of etcd and of the API server') : undefined;
}
