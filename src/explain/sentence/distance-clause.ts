import { meanUs } from '../../engine/index.js';
import type { HostConfig } from '../../model/network/types.js';
import { type Control, type MenuChoice, removal, type SentencePart } from './control.js';
import { type Described, writtenAt, writtenTime } from './described.js';
import type { Edit } from './edit.js';
import { durationControl } from './number-control.js';
import { oneRegionChoice } from './zones-clause.js';

const MEMBERS = 'network.members.egress';
const CLIENTS = 'network.clients.egress';
const FARTHEST_US = 500e3;

/**
 * How far away etcd is, and whether its members are as far from each other: `30 ms away, side by side`.
 *
 * A delay of what the members send lies between the members too. A delay of what the clients send does not.
 */
export function distanceParts(described: Described): readonly SentencePart[] {
  const { settings } = described;
  const isStacked = settings.cluster.topology === 'stacked';
  const distance = distanceControl(described);
  const isAlone = settings.cluster.members.length === 1;
  // All distances need the same words around them.
  if (described.variesDistance) return [distance, isStacked ? ' apart' : ' away', ...jitter(described)];
  // A number that can be dragged says the same in words.
  if (distanceUs(described) === 0 && !(isStacked && isAlone)) {
    const isSlow = meanUs(settings.network.config.baseLatency) >= 1000;
    const near = isStacked ? 'next to each other' : 'next door';
    return [{ ...distance, text: isSlow ? 'in one network' : near }, ...jitter(described)];
  }
  // Beside each member stands an apiserver, so there is only the distance between the members.
  if (isStacked) return [distance, ' apart', ...jitter(described)];
  return [distance, ' away', ...jitter(described), ...togetherness(described)];
}

/** Where the scenario says how far away etcd is. */
export function distancePath(described: Described): string {
  return areSideBySide(described) ? CLIENTS : MEMBERS;
}

/** The distance with another value, in whatever way the scenario says it. */
export function distanceEdits(described: Described, us: number): readonly Edit[] {
  return [{ path: `${distancePath(described)}.delay`, value: writtenTime(us) }];
}

export function distanceUs(described: Described): number {
  return farEgress(described).delayUs;
}

/** Whether only the clients are far away. */
function areSideBySide(described: Described): boolean {
  const { members, clients } = sidesOf(described);
  const isClientFar = clients.some(({ egress }) => egress.delayUs > 0);
  const isWritten = writtenAt(described, `${CLIENTS}.delay`) !== undefined;
  return usualEgress(members).delayUs === 0 && (isClientFar || isWritten);
}

function sidesOf({ settings }: Described) {
  const { hosts } = settings.network;
  const count = settings.cluster.members.length;
  return { members: hosts.slice(0, count), clients: hosts.slice(count) };
}

/** The egress that has the most in common with the others; single hosts may be elsewhere. */
function usualEgress(hosts: readonly HostConfig[]): HostConfig['egress'] {
  const alike = (host: HostConfig): number =>
    hosts.filter(({ egress }) => egress.delayUs === host.egress.delayUs).length;
  return hosts.reduce((best, host) => (alike(host) > alike(best) ? host : best)).egress;
}

/** What delays the way to etcd and back. */
function farEgress(described: Described): HostConfig['egress'] {
  const { members, clients } = sidesOf(described);
  return usualEgress(areSideBySide(described) ? clients : members);
}

function distanceControl(described: Described): Control {
  const path = `${distancePath(described)}.delay`;
  return durationControl({
    id: 'distance',
    label: `how long everything that a ${areSideBySide(described) ? 'client' : 'member'} sends is on its way`,
    us: distanceUs(described),
    maxUs: FARTHEST_US,
    edit: (value) => [{ path, value }],
  });
}

function togetherness(described: Described): readonly SentencePart[] {
  const delayUs = distanceUs(described);
  if (delayUs === 0 || described.settings.cluster.members.length === 1) return [];
  const sideBySide = areSideBySide(described);
  const options: MenuChoice[] = [
    {
      text: 'also from each other',
      explanation: 'each member is at a site of its own',
      isChosen: !sideBySide,
      edits: sideBySide ? moved(described, CLIENTS, MEMBERS) : [],
    },
    {
      text: 'side by side',
      explanation: 'all members are at one site, and the clients at another',
      isChosen: sideBySide,
      edits: sideBySide ? [] : moved(described, MEMBERS, CLIENTS),
    },
    ...oneRegionChoice(described),
  ];
  const text = options.find(({ isChosen }) => isChosen)!.text;
  return [', ', { id: 'togetherness', label: 'where the members are', text, input: { kind: 'choice', options } }];
}

/** Takes the distance from one side to the other. Losses and rates stay where they are. */
function moved(described: Described, from: string, to: string): readonly Edit[] {
  return ['delay', 'jitter'].flatMap((key): readonly Edit[] => {
    const value = writtenAt(described, `${from}.${key}`);
    if (value === undefined) return [];
    return [{ path: `${to}.${key}`, value }, { path: `${from}.${key}` }];
  });
}

function jitter(described: Described): readonly SentencePart[] {
  const { jitterUs } = farEgress(described);
  if (jitterUs === 0) return [];
  const id = `${distancePath(described)}.jitter`;
  const edit = (value: string): readonly Edit[] => [{ path: id, value }];
  return [
    ', give or take ',
    durationControl({ id, label: 'how much this time varies', us: jitterUs, minUs: 1000, maxUs: 100e3, edit }),
    removal(id, [{ path: id }]),
  ];
}
