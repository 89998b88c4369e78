import type { Control, SentencePart } from './control.js';
import { type Described, memberNames, writtenAt } from './described.js';
import { distanceParts } from './distance-clause.js';
import type { Edit } from './edit.js';
import { countControl } from './number-control.js';
import { zonesOfMembers, zonesParts } from './zones-clause.js';

const PROFILE = 'network.members.egress.profile';

/** Releases that need no mention, because most people run one of them. */
const USUAL_VERSIONS: ReadonlySet<string> = new Set(['3.5', '3.6']);

/** How many members there are, and where: `The 3 members of etcd are 30 ms away`. */
export function membersClause(described: Described): readonly SentencePart[] {
  const { version } = described.settings.cluster.members[0]!;
  const etcd = USUAL_VERSIONS.has(version) ? 'etcd' : `etcd ${version}`;
  const count = described.settings.cluster.members.length;
  const verb = count === 1 ? 'is' : 'are';
  return ['the ', membersControl(described), ` of ${etcd} `, ...whereabouts(described, verb)];
}

function whereabouts(described: Described, verb: string): readonly SentencePart[] {
  const { hosts } = described.settings.network;
  if (hosts.some(({ zone }) => zone !== undefined)) return [`${verb} `, ...zonesParts(described)];
  const profile = writtenAt(described, PROFILE);
  if (profile !== undefined) return [verb === 'is' ? 'sends over ' : 'send over ', profileControl(String(profile))];
  return [`${verb} `, ...distanceParts(described)];
}

function membersControl(described: Described): Control {
  const names = memberNames(described);
  const count = names.length;
  return countControl({
    id: 'cluster.members',
    label: 'number of members',
    value: count,
    text: count === 1 ? 'only member' : `${count} members`,
    min: 1,
    max: 9,
    edit: (wanted) => membersEdits(described, wanted),
  });
}

/** Members that are listed by name are added or removed at the end of the list. */
function membersEdits(described: Described, wanted: number): readonly Edit[] {
  const written = writtenAt(described, 'cluster.members');
  const names = memberNames(described);
  const free = Array.from({ length: 30 }, (_, i) => `m${i + 1}`).filter((name) => !names.includes(name));
  const added = free.slice(0, Math.max(0, wanted - names.length));
  const zones = zonesOfMembers(described, added);
  if (!Array.isArray(written)) return [{ path: 'cluster.members', value: wanted }, ...zones];
  const edits: Edit[] = added.map((value, i) => ({ path: `cluster.members[${names.length + i}]`, value }));
  for (let i = names.length - 1; i >= wanted; i--) edits.push({ path: `cluster.members[${i}]` });
  return [...edits, ...zones];
}

const PROFILES: Readonly<Record<string, string>> = {
  'campus-lan': 'a local network',
  wifi: 'Wi-Fi',
  lte: 'a mobile network',
  'leo-satellite': 'low satellites',
  'geo-satellite': 'a geostationary satellite',
};

function profileControl(profile: string): Control {
  const options = Object.entries(PROFILES).map(([name, text]) => ({
    text,
    isChosen: name === profile,
    edits: [{ path: PROFILE, value: name }],
  }));
  const text = PROFILES[profile] ?? profile;
  return { id: PROFILE, label: 'what lies between them', text, input: { kind: 'choice', options } };
}
