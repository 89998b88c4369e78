import { flag, list, number, object, type Shaped, text } from '../../../engine/shape.ts';
import { withoutCredentials } from '../log/credentials.ts';
import { type ListedMember, type MemberStatus, unnamedMember } from '../parsed-input.ts';
import type { InputFormat } from './format.ts';
import { checkShape, hexId, idShape, parseWithIds } from './json-text.ts';

/** Validates the JSON of a Status response. A key that ends in `?` is optional. */
export const statusShape = object({
  'header?': object({ 'member_id?': idShape, 'cluster_id?': idShape, 'revision?': idShape }),
  'version?': text,
  'dbSize?': number,
  'dbSizeInUse?': number,
  'dbSizeQuota?': number,
  'errors?': list(text),
  'leader?': idShape,
  'isLearner?': flag,
  'raftTerm?': idShape,
  'raftIndex?': idShape,
  'raftAppliedIndex?': idShape,
});
export type StatusResponse = Shaped<typeof statusShape>;

interface ListedStatus {
  readonly Endpoint?: string;
  readonly Status?: StatusResponse;
}

export const endpointStatus: InputFormat = {
  summary: 'the status of the members',
  get: '`etcdctl endpoint status --cluster -w json`',
  tells: 'leader, release, database size and quota, alarms, and any members that have no metrics',
  read(content, source) {
    const answers = parseWithIds(withoutFailures(content)) as readonly ListedStatus[] | undefined;
    if (!Array.isArray(answers) || answers.length === 0 || !answers.every((each) => each?.Status?.header))
      return undefined;
    checkShape(source, list(object({ 'Endpoint?': text, Status: statusShape })), answers);
    const statuses = answers.map(({ Endpoint = '', Status = {} }) => memberStatusOf(source, Endpoint, Status));
    return [...statuses, ...failedEndpoints(content, source)];
  },
};

/** What etcdctl writes to stderr for an endpoint that does not respond. */
const FAILED = /^Failed to get the status of endpoint (\S+) \((.*)\)$/gm;

/** Removes etcdctl's stderr (failures and the client's JSON warnings), which may have been saved in the same file. */
function withoutFailures(text: string): string {
  return text.includes('Failed to get') ? text.replace(FAILED, '').replace(/^\{"level":.*$/gm, '') : text;
}

export function failedEndpoints(text: string, source: string): readonly ListedMember[] {
  return [
    ...new Map([...text.matchAll(FAILED)].map(([, endpoint, failure]) => [endpoint!, withoutCredentials(failure!)])),
  ].map(([endpoint, failure]) => ({ ...unnamedMember(source, endpoint), failure }));
}

export function memberStatusOf(source: string, endpoint: string, answer: StatusResponse): MemberStatus {
  const { header, version = '', dbSize = 0, dbSizeInUse = dbSize, leader, isLearner = false } = answer;
  return {
    kind: 'member-status',
    source,
    endpoint,
    memberId: hexId(header?.member_id),
    leaderId: hexId(leader),
    isLearner,
    version,
    sizeBytes: dbSize,
    inUseBytes: dbSizeInUse,
    quotaBytes: answer.dbSizeQuota || undefined,
    errors: answer.errors ?? [],
    clusterId: header?.cluster_id === undefined ? undefined : hexId(header.cluster_id),
    term: Number(answer.raftTerm),
    index: Number(answer.raftIndex),
    applied: Number(answer.raftAppliedIndex),
    revision: Number(header?.revision),
  };
}
