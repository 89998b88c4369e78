/*
 * The terms of the differential test, which sends the same steps to a simulated cluster and to real members.
 * scripts/differential/README.md is its manual.
 *
 * A *sequence* is a list of *steps*: calls of clients and actions of an operator. Each of the two *sides* performs a step, lets its
 * cluster settle, and returns an *observation*: the response, and what the watches have received meanwhile.
 */

import type { ErrorResponse, Outcome, Request, WatchRequest, WatchResponse } from '../../src/model/api/index.ts';
import type { MembershipChange } from '../../src/model/etcd/index.ts';
import type { CallTemplate } from '../../src/search/members/call.ts';

/** The cluster begins with these members, and the first of them leads. */
export const FIRST_MEMBERS = ['m1', 'm2', 'm3'] as const;
/** Members that a sequence can add. */
export const SPARE_MEMBERS = ['m4', 'm5'] as const;

/** Five times etcd's default, so that a busy machine causes no election. */
const ELECTION_TIMEOUT = '5s';

/** The settings of both clusters, as under `cluster.raft` in a scenario. */
export function raftSettingsOf({ quotaBytes }: Pick<Sequence, 'quotaBytes'>): object {
  const settings = { 'election-timeout': ELECTION_TIMEOUT };
  return quotaBytes === undefined ? settings : { ...settings, 'quota-backend-bytes': `${quotaBytes}B` };
}

export type OperatorAction =
  /** `stop` kills the process. `start` restarts it, or starts a member that has been added. */
  | { readonly kind: 'stop' | 'start' | 'defragment' | 'disarm' }
  | { readonly kind: 'change-members'; readonly change: MembershipChange; readonly target: string }
  /** Waits until a lease that nobody renews has expired. */
  | { readonly kind: 'await-expiry'; readonly leaseId: number };

/** `member` is the member that receives the call, or is stopped or started. A call may contain the placeholders of `check`. */
export interface SequenceStep {
  readonly member: string;
  readonly action: CallTemplate | OperatorAction;
}

/** A step whose placeholders are filled in. */
export interface FilledStep {
  readonly member: string;
  readonly action: Request | WatchRequest | OperatorAction;
}

export interface Sequence {
  /** The value of --quota-backend-bytes. If omitted, etcd's default applies. */
  readonly quotaBytes?: number | undefined;
  readonly steps: readonly SequenceStep[];
}

/** The member list that a membership change returns. */
export interface MemberList {
  readonly kind: 'members';
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

export interface Observation {
  /** Absent if the step has no response. */
  readonly outcome?: Outcome | MemberList | undefined;
  /** Sorted by `inWatchOrder`. An error means that a stream has ended. */
  readonly watches: readonly (WatchResponse | ErrorResponse)[];
}

/** What the simulated cluster is compared with: real members, or a recording of them. */
export interface Reference {
  /** Such as `3.6.17`. */
  readonly release: string;
  /** Provides an empty cluster. */
  begin(sequence: Sequence): Promise<void>;
  /**
   * @param expectedResponses a shortcut: the step is over once the watches have received this many responses. Any further ones are
   *   then seen with a later step. Without it, the members are asked whether they have sent everything, which takes 100 ms.
   */
  perform(step: FilledStep, expectedResponses?: number): Promise<Observation>;
  /** From now on, the indexes in responses count from the current end of the log. */
  restartIndexes(): Promise<void>;
}

/** etcd guarantees the order of responses within a watch, but not across watches. */
export function inWatchOrder(responses: Observation['watches']): Observation['watches'] {
  const idOf = (response: WatchResponse | ErrorResponse): number => (response.kind === 'error' ? 0 : response.watchId);
  return [...responses].sort((a, b) => idOf(a) - idOf(b));
}

/** @param release such as `3.6.17` */
export function isAtLeast37(release: string): boolean {
  return Number(release.split('.')[1]) >= 7;
}
