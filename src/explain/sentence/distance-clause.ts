/*
 * The clause of a scenario's sentence that gives etcd's *distance*: the one-way egress delay of the members, or of the clients
 * if only they have a delay.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML.
 */

import type { HostConfig } from '../../model/network/types.ts';
import { type Control, type MenuChoice, removal, type SentencePart } from './control.ts';
import { type DescribedScenario, writtenAt, writtenTime } from './described.ts';
import type { Edit } from './edit.ts';
import { notableLatencyUs } from './network-details.ts';
import { durationControl, numberText } from './number-control.ts';
import { delayText, ONE_WAY, oneRegionChoice } from './zones-clause.ts';

const MEMBERS = 'network.members.egress';
const CLIENTS = 'network.clients.egress';
const MAX_DELAY_US = 500e3;

/**
 * The delay to etcd and between its members: `30 ms one-way delay (60 ms peer RTT)`.
 *
 * An egress delay D on the members is an RTT of 2 D between them. On the clients alone, it is an RTT of D to etcd.
 */
export function distanceParts(described: DescribedScenario): readonly SentencePart[] {
  const distance = distanceControl(described);
  const kind = delayKind(described);
  // Every value of a sweep needs the same words around it.
  if (described.variedDelay !== undefined) return [distance, ` ${kind}`, ...jitter(described)];
  if (distanceUs(described) === 0) return [{ ...distance, text: delayText(0) }, ...jitter(described)];
  return [{ ...distance, text: `${distance.text} ${kind}` }, ...jitter(described), ...betweenMembers(described)];
}

/** What the scenario's delay measures. */
export function delayKind(described: DescribedScenario): string {
  return isDelayOnClients(described) ? 'RTT to clients' : ONE_WAY;
}

/** The path of the egress that has the delay. */
export function distancePath(described: DescribedScenario): string {
  return isDelayOnClients(described) ? CLIENTS : MEMBERS;
}

/** Changes the distance, in whichever form the scenario has it. */
export function distanceEdits(described: DescribedScenario, us: number): readonly Edit[] {
  return [{ path: `${distancePath(described)}.delay`, value: writtenTime(us) }];
}

export function distanceUs(described: DescribedScenario): number {
  return delayedEgress(described).delayUs;
}

/** Whether only the clients have a delay. */
function isDelayOnClients(described: DescribedScenario): boolean {
  const { members, clients } = sidesOf(described);
  const isClientFar = clients.some(({ egress }) => egress.delayUs > 0);
  const path = `${CLIENTS}.delay`;
  const isWritten = writtenAt(described, path) !== undefined || described.variedDelay === path;
  // In the stacked topology, clients have no hosts of their own.
  return clients.length > 0 && usualEgress(members).delayUs === 0 && (isClientFar || isWritten);
}

function sidesOf({ settings }: DescribedScenario) {
  const { hosts } = settings.network;
  const count = settings.cluster.members.length;
  return { members: hosts.slice(0, count), clients: hosts.slice(count) };
}

/** The egress with the most common delay; single hosts may have another. */
function usualEgress(hosts: readonly HostConfig[]): HostConfig['egress'] {
  const countWithSameDelay = (host: HostConfig): number =>
    hosts.filter(({ egress }) => egress.delayUs === host.egress.delayUs).length;
  return hosts.reduce((best, host) => (countWithSameDelay(host) > countWithSameDelay(best) ? host : best)).egress;
}

/** The egress settings of the side that has the delay: the clients or the members. */
function delayedEgress(described: DescribedScenario): HostConfig['egress'] {
  const { members, clients } = sidesOf(described);
  return usualEgress(isDelayOnClients(described) ? clients : members);
}

function distanceControl(described: DescribedScenario): Control {
  const path = `${distancePath(described)}.delay`;
  return durationControl({
    id: 'distance',
    label: `one-way egress delay of each ${isDelayOnClients(described) ? 'client' : 'member'}`,
    us: distanceUs(described),
    maxUs: MAX_DELAY_US,
    edit: (value) => [{ path, value }],
  });
}

/** The peer RTT in brackets, as a menu that moves the delay between the members and the clients. */
function betweenMembers(described: DescribedScenario): readonly SentencePart[] {
  const { cluster, network } = described.settings;
  if (cluster.members.length === 1) return [];
  const rttUs = 2 * (distanceUs(described) + notableLatencyUs(network));
  const peerRttText = `${numberText(Number((rttUs / 1000).toPrecision(4)), 'ms')} peer RTT`;
  // In a stacked cluster, the clients share the members' hosts, and cannot be at another site.
  if (cluster.topology === 'stacked') return [` (${peerRttText})`];
  const isOnClients = isDelayOnClients(described);
  const options: MenuChoice[] = [
    {
      text: peerRttText,
      explanation: 'each member is at its own site, and the delay applies to everything it sends',
      isChosen: !isOnClients,
      edits: isOnClients ? moveDelayEdits(described, CLIENTS, MEMBERS) : [],
    },
    {
      text: 'all at one site',
      explanation: 'the delay applies only between the clients and etcd',
      isChosen: isOnClients,
      edits: isOnClients ? [] : moveDelayEdits(described, MEMBERS, CLIENTS),
    },
    ...oneRegionChoice(described),
  ];
  const text = options.find(({ isChosen }) => isChosen)!.text;
  return [' (', { id: 'togetherness', label: 'where the members are', text, input: { kind: 'choice', options } }, ')'];
}

/** Moves delay and jitter from one egress path to the other. Loss and rate limits stay where they are. */
function moveDelayEdits(described: DescribedScenario, from: string, to: string): readonly Edit[] {
  return ['delay', 'jitter'].flatMap((key): readonly Edit[] => {
    const value = writtenAt(described, `${from}.${key}`);
    if (value === undefined) return [];
    return [{ path: `${to}.${key}`, value }, { path: `${from}.${key}` }];
  });
}

function jitter(described: DescribedScenario): readonly SentencePart[] {
  const { jitterUs } = delayedEgress(described);
  if (jitterUs === 0) return [];
  const id = `${distancePath(described)}.jitter`;
  const edit = (value: string): readonly Edit[] => [{ path: id, value }];
  return [
    ' and ',
    durationControl({ id, label: 'jitter of the delay', us: jitterUs, minUs: 1000, maxUs: 100e3, edit }),
    ' jitter',
    removal(id, [{ path: id }]),
  ];
}
