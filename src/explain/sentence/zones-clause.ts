/*
 * The clause of a scenario's sentence that says which zones the hosts are in, and the edits that assign zones.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. In the YAML,
 * `network.zones.of` maps hosts to zones, and `network.zones.rtt` has the RTTs between zones. `network.hosts` of the resolved
 * scenario lists the members first, and then the clients.
 */

import type { HostConfig } from '../../model/network/types.ts';
import { countWord } from '../../words/number.ts';
import { type Control, type MenuChoice, removal, type SentencePart } from './control.ts';
import { type DescribedScenario, memberNames, writtenAt, writtenTime } from './described.ts';
import type { Edit } from './edit.ts';
import { durationControl } from './number-control.ts';

const ZONES = 'network.zones';
/** AWS regions, whose RTTs are published. */
const REGIONS = ['us-east-1', 'us-west-2', 'eu-west-1'];
const ONE_REGION = ['zone-a', 'zone-b', 'zone-c'] as const;
/** The RTT over 100 km of fibre, which is how far apart the zones of one region can be. */
const ONE_REGION_RTT_US = 1000;

/** The one-way delays that menus offer: to the next region, across a continent, and to another continent. */
export const DISTANCES_US: readonly number[] = [10_000, 30_000, 100_000];

export const ONE_WAY = 'one-way delay';

/** `30 ms one-way delay`. @param kind what the number measures */
export function delayText(us: number, kind = ONE_WAY): string {
  return us === 0 ? 'no added delay' : `${us / 1000}\u00a0ms ${kind}`;
}

/** Where the members are, if they have zones: `in three zones of one region, with 1 ms RTT between zones`. */
export function zonesParts(described: DescribedScenario): readonly SentencePart[] {
  const rttUs = oneRegionRttUs(described);
  if (rttUs === undefined) {
    const isRemovable = writtenAt(described, `${ZONES}.of`) !== undefined && !hasOwnZones(described);
    return ['in ', ...namedZones(described), ...(isRemovable ? [removal(ZONES, [{ path: ZONES }])] : [])];
  }
  const text = oneRegionText(described);
  const withoutZones = (us: number): MenuChoice => ({
    text: `without zones, with ${delayText(us)}`,
    isChosen: false,
    edits: [{ path: ZONES }, { path: 'network.members.egress.delay', value: writtenTime(us) }],
  });
  const options = [withoutZones(0), { text, isChosen: true, edits: [] }, ...DISTANCES_US.map(withoutZones)];
  const roundTrip = durationControl({
    id: `${ZONES}.rtt`,
    label: 'RTT between zones',
    us: rttUs,
    minUs: 1000,
    maxUs: 100e3,
    edit: (value) => [{ path: `${ZONES}.rtt`, value: oneRegionMatrix(value) }],
  });
  const menu: Control = { id: ZONES, label: 'where the members are', text, input: { kind: 'choice', options } };
  return [menu, ', with ', roundTrip, ' RTT between zones'];
}

/** Spreads the members over the zones of one region, as most clusters are; nothing for a single member. */
export function oneRegionChoice(described: DescribedScenario): readonly MenuChoice[] {
  if (memberNames(described).length === 1) return [];
  const edits = spreadOver(described, ONE_REGION, oneRegionMatrix(writtenTime(ONE_REGION_RTT_US)));
  const explanation = 'availability zones, as is usual in a cloud';
  return [{ text: oneRegionText(described), explanation, isChosen: false, edits }];
}

/** Spreads the members over two continents. */
export function regionsEdits(described: DescribedScenario): readonly Edit[] {
  return spreadOver(described, REGIONS, 'aws-regions');
}

/** Assigns new members round robin to the existing zones. */
export function zonesOfMembers(described: DescribedScenario, added: readonly string[]): readonly Edit[] {
  if (writtenAt(described, `${ZONES}.of`) === undefined) return [];
  const memberCount = memberNames(described).length;
  const used = described.settings.network.hosts.slice(0, memberCount).flatMap(({ zone }) => zone ?? []);
  const zones = oneRegionRttUs(described) === undefined ? [...new Set(used)] : ONE_REGION;
  if (zones.length === 0) return [];
  return added.map((name, i) => ({ path: `${ZONES}.of.${name}`, value: zones[(memberCount + i) % zones.length] }));
}

function oneRegionText(described: DescribedScenario): string {
  const zones = Math.min(ONE_REGION.length, memberNames(described).length);
  return zones === 1 ? 'in one zone of a region' : `in ${countWord(zones)} zones of one region`;
}

function oneRegionMatrix(rtt: string): unknown {
  const [a, b, c] = ONE_REGION;
  return { [a]: { [b]: rtt, [c]: rtt }, [b]: { [c]: rtt } };
}

/** The round trip between any two zones, if the members are where `oneRegionChoice` has put them. */
function oneRegionRttUs(described: DescribedScenario): number | undefined {
  const { hosts, config } = described.settings.network;
  const memberCount = memberNames(described).length;
  const isSpread = hosts.every(({ zone }, i) => zone === ONE_REGION[i < memberCount ? i % ONE_REGION.length : 0]);
  const [oneWayUs, ...others] = new Set(Object.values(config.zoneLatencyUs).flatMap((row) => Object.values(row)));
  const isEven = oneWayUs !== undefined && others.length === 0;
  return isSpread && isEven && !hasOwnZones(described) ? 2 * oneWayUs : undefined;
}

/** Whether any zone is set on the host or member itself, instead of in `network.zones.of`. */
function hasOwnZones(described: DescribedScenario): boolean {
  return described.settings.network.hosts.some(({ name }) => !zonePath(described, name).startsWith(ZONES));
}

/** Assigns the members round robin to `zones`, and the clients to the first zone. */
function spreadOver(described: DescribedScenario, zones: readonly string[], rtt: unknown): readonly Edit[] {
  const memberCount = memberNames(described).length;
  const assignments = described.settings.network.hosts.map(({ name }, i) => [
    name,
    zones[i < memberCount ? i % zones.length : 0],
  ]);
  const value = { rtt, of: Object.fromEntries(assignments) as unknown };
  // The RTTs between zones replace the egress settings: an edit without a value removes its path.
  return [{ path: 'network.members.egress' }, { path: 'network.clients.egress' }, { path: ZONES, value }];
}

/** `us-east-1, us-west-1 and us-west-2, with the client in us-west-1`. */
function namedZones(described: DescribedScenario): readonly SentencePart[] {
  const { settings } = described;
  const { hosts } = settings.network;
  const members = settings.cluster.members.length;
  const parts: SentencePart[] = [];
  for (const [i, host] of hosts.entries()) {
    const isLast = i === members - 1;
    if (i === members) parts.push(hosts.length === members + 1 ? ', with the client in ' : ', with the clients in ');
    else if (i > 0) parts.push(isLast ? ' and ' : ', ');
    parts.push(zoneControl(described, host));
  }
  return parts;
}

function zoneControl(described: DescribedScenario, { name, zone }: HostConfig): Control {
  const id = zonePath(described, name);
  const { config, hosts } = described.settings.network;
  const other = hosts.find((host) => host.name !== name && host.zone !== undefined && host.zone !== zone);
  const options = Object.keys(config.zoneLatencyUs).map((each) => ({
    text: each,
    ...rttExplanation(other, config.zoneLatencyUs[each]),
    isChosen: each === zone,
    edits: [{ path: id, value: each }],
  }));
  const text = zone ?? 'no zone';
  return { id: `zone of ${name}`, label: `where ${name} is`, text, input: { kind: 'choice', options } };
}

/** How far a zone is from another host. */
function rttExplanation(other: HostConfig | undefined, latenciesUs: Readonly<Record<string, number>> = {}) {
  const us = latenciesUs[other?.zone ?? ''];
  if (other === undefined || us === undefined) return {};
  return { explanation: `${Math.round((2 * us) / 1000)} ms RTT to ${other.name}` };
}

/** The path at which the scenario sets a host's zone, or else the default path for it. */
function zonePath(described: DescribedScenario, host: string): string {
  const i = memberNames(described).indexOf(host);
  const usual = `network.zones.of.${host}`;
  const paths = [`network.hosts.${host}.zone`, usual, ...(i < 0 ? [] : [`cluster.members[${i}].zone`])];
  return paths.find((path) => writtenAt(described, path) !== undefined) ?? usual;
}
