import { flag, list, object, type Shaped, text } from '../../../engine/shape.ts';
import { type ListedMember, listedAs } from '../parsed-input.ts';
import type { InputFormat } from './format.ts';
import { checkShape, hexId, idShape, parseWithIds } from './json-text.ts';

/** Validates the JSON of a MemberList response. A key that ends in `?` is optional. */
export const memberListShape = object({
  'members?': list(
    object({
      'ID?': idShape,
      'name?': text,
      'clientURLs?': list(text),
      'peerURLs?': list(text),
      'isLearner?': flag,
    }),
  ),
});
export type MemberListResponse = Shaped<typeof memberListShape>;

export const memberList: InputFormat = {
  summary: 'the list of members',
  get: '`etcdctl member list -w json`',
  tells: 'names and addresses of the members, and which are learners',
  read(content, source) {
    const answer = parseWithIds(content) as MemberListResponse | undefined;
    const { members } = answer ?? {};
    if (!Array.isArray(members) || !members.every((member) => member?.ID !== undefined)) return undefined;
    checkShape(source, memberListShape, answer);
    return listedMembers(source, answer!);
  },
};

export function listedMembers(source: string, { members = [] }: MemberListResponse): readonly ListedMember[] {
  return members.map(({ ID, name = '', clientURLs = [], peerURLs = [], isLearner = false }) => ({
    kind: 'listed-member',
    source,
    memberId: hexId(ID),
    ...listedAs(name),
    endpoints: clientURLs,
    peerUrls: peerURLs,
    isLearner,
  }));
}
