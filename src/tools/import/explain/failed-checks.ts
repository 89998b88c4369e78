/*
 * Finds the members at which `etcdctl endpoint status` or `endpoint health` failed. The quorum is counted from the result, and
 * an operator may restart a member that is named here. So a member is named only if the imported files leave no doubt.
 *
 * Some addresses identify no member. A loopback address means another machine in each file: if two files have a failure there,
 * and exactly two members lack a result, those two failed. Otherwise the failures count against the quorum without a member's
 * name. A failure at an address that members share, such as a load balancer's, counts against no member.
 */

import { hostOf, isLoopback, withoutPort } from '../address-book.ts';
import type { ImportedSources } from '../imported.ts';
import type { Actor } from '../log/cast.ts';
import { inputsOfKind } from '../parsed-input.ts';
import { countBasis } from '../roster.ts';

/** The result of one command at one endpoint. */
interface Check {
  readonly source: string;
  readonly endpoint: string;
  readonly failure?: string | undefined;
  /** The member, or else the endpoint's host. Undefined if the address identifies nobody. */
  readonly name: string | undefined;
}

export interface FailedCheck extends Check {
  readonly failure: string;
  readonly why: 'unhealthy' | 'not responding';
}

/** Failed health checks, and then failed statuses. A failure without a `name` is not a member's. */
export function failedChecks(sources: ImportedSources): readonly FailedCheck[] {
  const { parsedInputs, cast } = sources;
  const named = (check: Omit<Check, 'name'>): Check => ({ ...check, name: nameAt(sources, check) });
  const unanswered = inputsOfKind(parsedInputs, 'listed-member')
    .filter(({ failure }) => failure !== undefined)
    .map(({ source, failure, endpoints }) => named({ source, failure, endpoint: endpoints[0]! }));
  const checks = inputsOfKind(parsedInputs, 'endpoint-health').map(named);
  const members = cast.filter(({ member }) => member !== undefined);
  const withoutStatus = members.filter(({ member }) => member!.status === undefined).map(({ name }) => name);
  // A learner's machine may be the one that failed.
  const areLearnersUp = sources.learners.every(({ status }) => status !== undefined);
  const hasAllMembers =
    countBasis(parsedInputs).basis !== 'assumed' && sources.members.every(({ id }) => id !== undefined);
  const mayName = areLearnersUp && hasAllMembers;

  const silent = nameFailures(unanswered, { suspects: withoutStatus, hasAllMembers, mayName });
  // A member without a status fails its health check too, perhaps in another file, and must not count twice.
  const repeated = checks
    .filter(isOfUnknownMachine)
    .toSorted((a, b) => Number(hasFile(silent, b)) - Number(hasFile(silent, a)))
    .slice(0, unanswered.filter(isOfUnknownMachine).length);
  const unhealthy = nameFailures(
    checks.filter((each) => !repeated.includes(each)),
    {
      suspects: members.map(({ name }) => name).filter((name) => !silent.some((each) => each.name === name)),
      hasAllMembers,
      mayName,
    },
  );
  return [
    ...unhealthy.map((each): FailedCheck => ({ ...each, why: 'unhealthy' })),
    ...silent.map((each): FailedCheck => ({ ...each, why: 'not responding' })),
  ];
}

/** The member at a file's endpoint, or else the endpoint's host. Undefined if the address identifies nobody. */
export function nameAt(
  { cast, addressBook }: ImportedSources,
  { endpoint, source }: Pick<Check, 'endpoint' | 'source'>,
): string | undefined {
  const id = addressBook.idAt(endpoint, source);
  const byId = id === undefined ? undefined : cast.find((actor) => actor.id === id);
  if (byId !== undefined || addressBook.isAmbiguous(endpoint)) return byId?.name;
  const host = hostOf(endpoint);
  const voter = cast.find(({ member }) => member?.addresses.includes(host));
  // etcdctl may still have the endpoint of a former member.
  const hadHost = ({ logs }: Actor): boolean => logs.some(({ endpoints }) => endpoints.map(hostOf).includes(host));
  return (voter ?? cast.find(hadHost))?.name ?? withoutPort(host);
}

type Failed = Omit<FailedCheck, 'why'>;

/** A health check also fails while there is an alarm, and at a learner. */
const hasFailed = (check: Check): check is Failed =>
  Boolean(check.failure) && !/NOSPACE|CORRUPT|for learner/.test(check.failure!);

const isOfUnknownMachine = (check: Check): boolean =>
  hasFailed(check) && check.name === undefined && isLoopback(check.endpoint);

const hasFile = (checks: readonly Check[], { source }: Check): boolean => checks.some((each) => each.source === source);

interface Suspects {
  /** The known members at which a command may have failed. */
  readonly suspects: readonly string[];
  readonly hasAllMembers: boolean;
  /** Whether only the suspects can have failed, so that they may be named. */
  readonly mayName: boolean;
}

/** The failures among the results of one command, named by elimination. */
function nameFailures(checks: readonly Check[], { suspects, hasAllMembers, mayName }: Suspects): readonly Failed[] {
  const remaining = suspects.filter((name) => !checks.some((each) => each.name === name));
  const files = [...new Set(checks.filter(isOfUnknownMachine).map(({ source }) => source))];
  const isCertain = mayName && files.length === remaining.length;
  return checks.filter(hasFailed).map((check) => {
    const fileIndex = files.indexOf(check.source);
    if (!isOfUnknownMachine(check) || (hasAllMembers && fileIndex >= remaining.length)) return check;
    return { ...check, name: isCertain ? remaining[fileIndex] : `the unidentified member of ${check.source}` };
  });
}
