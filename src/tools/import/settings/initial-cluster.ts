import { createHash } from 'node:crypto';
import { idsIn } from '../member-ids.ts';
import { inputsOfKind, type ListedMember, type ParsedInput } from '../parsed-input.ts';
import { countBasis } from '../roster.ts';
import { setupsOf } from './setups.ts';

/**
 * The members that `--initial-cluster` names.
 *
 * etcd computes their ids from their peer URLs, so this gives names to metrics that have only ids. A member that joined later
 * has a different id. A member whose id no other input confirms is returned only if no other input lists all members.
 */
export function initialMembers(parsedInputs: readonly ParsedInput[]): readonly ListedMember[] {
  const listed = initialClusters(parsedInputs).flat();

  // Prefer the id that a member list or a log gives for the same name or peer URL.
  const named = [...inputsOfKind(parsedInputs, 'listed-member'), ...inputsOfKind(parsedInputs, 'member-log')];
  const knownIds = new Set(parsedInputs.flatMap(idsIn));
  const all = [...new Map(listed.map((member) => [member.name, member])).values()].map((member) => {
    const same = named.find(
      ({ memberId, name, peerUrls }) => memberId && (name === member.name || peerUrls.includes(member.peerUrls[0]!)),
    );
    return { ...member, memberId: same?.memberId ?? member.memberId };
  });
  const confirmed = all.filter(({ memberId }) => knownIds.has(memberId));
  // If another source shows all members, add none to them.
  if (countBasis(parsedInputs).basis !== 'assumed') return confirmed;
  // Each known id without a match already stands for one of the unconfirmed members, so skip as many of those.
  return [...confirmed, ...all.filter((member) => !confirmed.includes(member)).slice(knownIds.size - confirmed.length)];
}

/** An entry of `--initial-cluster` that names a member. Its URL may have a variable whose value no source gives. */
const ENTRY = /^\s*([^=\s$]+)=(\w+:\/\/\S+|\$\S+)\s*$/;

const hasVariable = (text: string): boolean => text.includes('$');

/**
 * The members in each `--initial-cluster`, with the ids that they have if they founded the cluster. A member whose URL has a
 * variable gets an id that no other input confirms.
 */
export function initialClusters(parsedInputs: readonly ParsedInput[]): readonly (readonly ListedMember[])[] {
  const all = setupsOf(inputsOfKind(parsedInputs, 'settings')).map(({ flags }): ListedMember[] => {
    const { value = '', source = '' } = flags.get('initial-cluster') ?? {};
    const token = flags.get('initial-cluster-token')?.value || 'etcd-cluster';
    const urls = new Map<string, string[]>();
    for (const entry of value.split(',')) {
      const [, name, url] = ENTRY.exec(entry) ?? [];
      if (name !== undefined && url !== undefined) urls.set(name, [...(urls.get(name) ?? []), url]);
    }
    return [...urls].map(([name, peerUrls]) => ({
      kind: 'listed-member',
      source,
      memberId: idOf(peerUrls, token),
      name,
      endpoints: [],
      peerUrls: peerUrls.filter((url) => !hasVariable(url)),
      isLearner: false,
    }));
  });
  return all.filter(({ length }) => length > 0);
}

/** A warning for each `--initial-cluster` in which a variable hides members, unless another source shows all members. */
export function hiddenMemberWarnings(parsedInputs: readonly ParsedInput[]): readonly string[] {
  if (countBasis(parsedInputs).basis !== 'assumed') return [];
  return setupsOf(inputsOfKind(parsedInputs, 'settings')).flatMap(({ flags }) => {
    const { value = '', source = '' } = flags.get('initial-cluster') ?? {};
    const hidden = value.split(',').filter((entry) => hasVariable(entry) && !ENTRY.test(entry));
    if (hidden.length === 0) return [];
    return `${source}: members may be missing, since --initial-cluster has an unknown variable in ${hidden.join(',')}; add \`etcdctl member list -w json\`, or write in its value, which Compose takes from .env`;
  });
}

/** Source: etcd, server/etcdserver/api/membership/member.go: computeMemberID. */
function idOf(peerUrls: readonly string[], token: string): string {
  const hash = createHash('sha1')
    .update(`${[...peerUrls].sort().join('')}${token}`)
    .digest('hex');
  return hash.slice(0, 16).replace(/^0+/, '');
}
