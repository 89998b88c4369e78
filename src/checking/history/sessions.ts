import type { Violation } from '../invariants/index.ts';
import { countOccasions, type Occasions } from '../occasions.ts';
import { isSerializableRead } from './etcd-operation.ts';
import { describeRequest } from './etcd-words.ts';
import { addTo } from './lists.ts';
import { precedes, type RecordedOperation } from './recorded-operation.ts';

/** A restart of a member, which may have gone back to an older state. */
export interface MemberRestart {
  readonly member: string;
  readonly atUs: number;
}

/**
 * Judges whether a client ever saw revisions go back: an operation that began after another one of the same client had
 * returned must not be answered at an older revision.
 *
 * A member answers serializable reads, Status and the like from its own state. These are compared only with answers of the
 * same member, and not across its restart. Source: etcd API guarantees; session guarantees, Terry et al. 1994.
 */
export function judgeSessions(
  records: readonly RecordedOperation[],
  restarts: readonly MemberRestart[] = [],
  { occasions = {}, hasExactClock = false }: { readonly occasions?: Occasions; readonly hasExactClock?: boolean } = {},
): Violation[] {
  const sessions = new Map<string, Answered[]>();
  for (const { client, request, invokedUs, returnedUs, outcome } of records) {
    if (returnedUs === undefined || outcome === undefined || outcome.kind === 'error') continue;
    const { member, revision } = outcome.header;
    if (revision > 0) addTo(sessions, client, { request, invokedUs, returnedUs, member, revision });
  }
  for (const { length } of sessions.values()) countOccasions(occasions, 'Monotone Session', length - 1);
  return [...sessions.keys()]
    .sort()
    .flatMap((client) => judgeSession(client, sessions.get(client)!, { restarts, hasExactClock }));
}

interface Answered extends Pick<RecordedOperation, 'request' | 'invokedUs'> {
  readonly returnedUs: number;
  readonly member: string;
  readonly revision: number;
}

function judgeSession(
  client: string,
  session: Answered[],
  { restarts, hasExactClock }: { readonly restarts: readonly MemberRestart[]; readonly hasExactClock: boolean },
): Violation[] {
  const found: Violation[] = [];
  const byStart = session.sort((a, b) => a.invokedUs - b.invokedUs);
  const byEnd = [...byStart].sort((a, b) => a.returnedUs - b.returnedUs);
  /** The newest response so far, of any member and of each. */
  let newest: Answered | undefined;
  const newestByMember = new Map<string, Answered>();
  let ended = 0;
  for (const record of byStart) {
    for (; byEnd[ended] !== undefined && precedes(byEnd[ended]!, record, hasExactClock); ended++) {
      const before = byEnd[ended]!;
      newest = newer(newest, before);
      newestByMember.set(before.member, newer(newestByMember.get(before.member), before));
    }
    const { member, revision, request, returnedUs } = record;
    const isLocal = isAnsweredLocally(record);
    // The history does not say which member answered.
    if (isLocal && member === '') continue;
    const bound = isLocal ? newestByMember.get(member) : newest;
    if (bound === undefined || revision >= bound.revision) continue;
    const isBetween = (atUs: number): boolean => atUs >= bound.invokedUs && atUs <= returnedUs;
    if (isLocal && restarts.some((restart) => restart.member === member && isBetween(restart.atUs))) continue;
    const text = `${client} saw revision ${bound.revision} from ${bound.member}, then ${revision} from ${member}`;
    found.push({
      property: 'Monotone Session',
      atUs: returnedUs,
      member,
      text: `${text}: ${describeRequest(request)}`,
    });
  }
  return found;
}

/** Whether a request goes neither through the log nor through ReadIndex. */
function isAnsweredLocally({ request }: Answered): boolean {
  return (
    ['status', 'move-leader', 'lease-keep-alive', 'lease-time-to-live'].includes(request.kind) ||
    isSerializableRead(request)
  );
}

function newer(a: Answered | undefined, b: Answered): Answered {
  return a === undefined || b.revision > a.revision ? b : a;
}
