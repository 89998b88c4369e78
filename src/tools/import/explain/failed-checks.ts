/*
 * At which members `etcdctl endpoint status` and `endpoint health` have failed. state.ts counts the quorum from that, and an operator
 * may restart the member that is named here. So a member is named only if the sources leave no doubt.
 *
 * A failure at a shared or local address (address-book.ts) names nobody by itself. Each file with a failure at a loopback address
 * stands for one machine. If as many members lack a result of that command, they are the ones that failed. Otherwise the failures
 * count against the quorum without a member's name. Any other such failure is of the address alone, such as a load balancer's.
 */

import { hostOf, isLoopback, withoutPort } from '../address-book.js';
import type { ImportedSources } from '../imported.js';
import { inputsOfKind } from '../parsed-input.js';
import { countBasis } from '../roster.js';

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

/** Failed health checks, and then failed statuses. One without a `name` is not a member's. */
export function failedChecks(sources: ImportedSources): readonly FailedCheck[] {
  const { parsedInputs, cast } = sources;
  const named = (check: Omit<Check, 'name'>): Check => ({ ...check, name: nameAt(sources, check) });
  const unanswered = inputsOfKind(parsedInputs, 'listed-member')
    .filter(({ failure }) => failure !== undefined)
    .map(({ source, failure, endpoints }) => named({ source, failure, endpoint: endpoints[0]! }));
  const checks = inputsOfKind(parsedInputs, 'endpoint-health').map(named);
  const members = cast.filter(({ member }) => member !== undefined);
  const withoutStatus = members.filter(({ member }) => member!.status === undefined).map(({ name }) => name);
  // A learner is not in the cast, but its machine may be the one that failed.
  const areLearnersUp = sources.learners.every(({ status }) => status !== undefined);
  const hasAllMembers =
    countBasis(parsedInputs).basis !== 'assumed' && sources.members.every(({ id }) => id !== undefined);
  const mayName = areLearnersUp && hasAllMembers;

  const silent = identified(unanswered, { suspects: withoutStatus, hasAllMembers, mayName });
  // A member without a status fails its health check too, perhaps in another file, and must not count twice.
  const repeated = checks
    .filter(isOfUnknownMachine)
    .toSorted((a, b) => Number(hasFile(silent, b)) - Number(hasFile(silent, a)))
    .slice(0, unanswered.filter(isOfUnknownMachine).length);
  const unhealthy = identified(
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
  const byId = id === undefined ? undefined : cast.find(({ member }) => member?.id === id);
  if (byId !== undefined || addressBook.isAmbiguous(endpoint)) return byId?.name;
  const host = hostOf(endpoint);
  return cast.find(({ member }) => member?.addresses.includes(host))?.name ?? withoutPort(host);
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
  /** Whether nobody else can have failed. */
  readonly mayName: boolean;
}

/** The failures among the results of one command, named by elimination. */
function identified(checks: readonly Check[], { suspects, hasAllMembers, mayName }: Suspects): readonly Failed[] {
  const open = suspects.filter((name) => !checks.some((each) => each.name === name));
  const files = [...new Set(checks.filter(isOfUnknownMachine).map(({ source }) => source))];
  const isCertain = mayName && files.length === open.length;
  return checks.filter(hasFailed).map((check) => {
    const place = files.indexOf(check.source);
    if (!isOfUnknownMachine(check) || (hasAllMembers && place >= open.length)) return check;
    return { ...check, name: isCertain ? open[place] : `the unidentified member of ${check.source}` };
  });
}
