/*
 * The clause of a scenario's sentence that says how many members there are, and where they are.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML.
 */

import type { Control, SentencePart } from './control.ts';
import { type DescribedScenario, memberNames, writtenAt } from './described.ts';
import { distanceParts } from './distance-clause.ts';
import type { Edit } from './edit.ts';
import { countControl } from './number-control.ts';
import { zonesOfMembers, zonesParts } from './zones-clause.ts';

const PROFILE = 'network.members.egress.profile';

/** Releases that need no mention, because most people run one of them. */
const USUAL_VERSIONS: ReadonlySet<string> = new Set(['3.5', '3.6']);

/** How many members there are, and where: `The 3 members of etcd have 30 ms one-way delay`. */
export function membersClause(described: DescribedScenario): readonly SentencePart[] {
  const { version } = described.settings.cluster.members[0]!;
  const etcd = USUAL_VERSIONS.has(version) ? 'etcd' : `etcd ${version}`;
  return ['the ', membersControl(described), ` of ${etcd}`, ...locationParts(described)];
}

function locationParts(described: DescribedScenario): readonly SentencePart[] {
  const isOne = described.settings.cluster.members.length === 1;
  const { hosts } = described.settings.network;
  if (hosts.some(({ zone }) => zone !== undefined)) return [isOne ? ' is ' : ' are ', ...zonesParts(described)];
  const profile = writtenAt(described, PROFILE);
  if (profile !== undefined) return [isOne ? ' sends over ' : ' send over ', profileControl(String(profile))];
  return [isOne ? ' has ' : ' have ', ...distanceParts(described)];
}

function membersControl(described: DescribedScenario): Control {
  const names = memberNames(described);
  const count = names.length;
  return countControl({
    id: 'cluster.members',
    label: 'number of members',
    value: count,
    text: count === 1 ? 'only member' : `${count} members`,
    min: 1,
    max: 9,
    isWhole: true,
    edit: (wanted) => membersEdits(described, wanted),
  });
}

/** Members that are listed by name are added or removed at the end of the list. */
function membersEdits(described: DescribedScenario, wanted: number): readonly Edit[] {
  const written = writtenAt(described, 'cluster.members');
  const names = memberNames(described);
  const unusedNames = Array.from({ length: 30 }, (_, i) => `m${i + 1}`).filter((name) => !names.includes(name));
  const added = unusedNames.slice(0, Math.max(0, wanted - names.length));
  const zones = zonesOfMembers(described, added);
  if (!Array.isArray(written)) return [{ path: 'cluster.members', value: wanted }, ...zones];
  const edits: Edit[] = added.map((value, i) => ({ path: `cluster.members[${names.length + i}]`, value }));
  for (let i = names.length - 1; i >= wanted; i--) edits.push({ path: `cluster.members[${i}]` });
  return [...edits, ...zones];
}

const PROFILES: Readonly<Record<string, string>> = {
  'campus-lan': 'a campus LAN',
  wifi: 'Wi-Fi',
  lte: 'LTE',
  'leo-satellite': 'a LEO satellite link',
  'geo-satellite': 'a geostationary satellite link',
};

function profileControl(profile: string): Control {
  const options = Object.entries(PROFILES).map(([name, text]) => ({
    text,
    isChosen: name === profile,
    edits: [{ path: PROFILE, value: name }],
  }));
  const text = PROFILES[profile] ?? profile;
  return { id: PROFILE, label: 'network profile', text, input: { kind: 'choice', options } };
}
