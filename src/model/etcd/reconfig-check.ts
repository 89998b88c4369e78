/*
 * etcd's --strict-reconfig-check: a member refuses a membership change that could cost the cluster its quorum.
 *
 * The member that receives the request decides alone, by two counts of the voters in its member list:
 * - A voter is *started* if it has ever run as a part of the cluster. It may be down now.
 * - A voter is *healthy* if the receiver has been connected to it for the last 5 s. The receiver counts itself.
 *
 * Example: m3 of three is down. Removing m2 would leave one healthy voter of two, so it is refused. Removing m3 is accepted.
 *
 * Source: etcd, etcdserver/server.go (mayAddMember, mayRemoveMember, mayPromoteMember) and api/membership/cluster.go (IsReadyTo...).
 */

import { type ErrorResponse, ETCD_ERRORS } from '../api/index.ts';
import type { MemberId } from '../raft/types.ts';
import type { MemberConfig } from './config.ts';
import { ETCD_RELEASES, patchOf } from './release.ts';

/** etcd: HealthInterval. */
const HEALTHY_AFTER_US = 5_000_000;

/** A voter, as the member that receives the request sees it. */
export interface SeenVoter {
  readonly id: MemberId;
  readonly isStarted: boolean;
  /** Undefined if there is no connection; Infinity for the receiver itself. */
  readonly connectedForUs: number | undefined;
}

export type MembershipChange = 'add-voter' | 'add-learner' | 'promote' | 'remove';

/** A request to change the membership of the member `id`. */
export interface MembershipRequest {
  readonly change: MembershipChange;
  readonly id: MemberId;
}

/** The error with which a member of this release refuses a request; undefined if the check lets it pass. */
export function strictCheckError(
  { change, id }: MembershipRequest,
  voters: readonly SeenVoter[],
  release: Pick<MemberConfig, 'version' | 'patch'>,
): ErrorResponse | undefined {
  switch (change) {
    case 'add-voter':
      // A cluster of one may grow, although it has no quorum until the second member runs.
      if (voters.length > 1 && countStarted(voters) < quorumOf(voters.length + 1)) return ETCD_ERRORS.notEnoughStarted;
      return isHealthyEnoughToAdd(voters, release) ? undefined : ETCD_ERRORS.unhealthy;
    case 'add-learner':
      return isHealthyEnoughToAdd(voters, release) ? undefined : ETCD_ERRORS.unhealthy;
    case 'promote':
      // The learner counts as started. Connections are not looked at.
      return countStarted(voters) + 1 < quorumOf(voters.length + 1) ? ETCD_ERRORS.notEnoughStarted : undefined;
    case 'remove':
      return removalError(id, voters);
  }
}

/** The new member counts as a voter that is down, even if it is a learner. */
function isHealthyEnoughToAdd(voters: readonly SeenVoter[], release: Pick<MemberConfig, 'version' | 'patch'>): boolean {
  const healthy = countHealthy(voters);
  if (healthy === voters.length) return true;
  const isQuorumEnough = patchOf(release) >= ETCD_RELEASES[release.version].addsWithQuorumSince;
  return isQuorumEnough && healthy >= quorumOf(voters.length + 1);
}

function removalError(id: MemberId, voters: readonly SeenVoter[]): ErrorResponse | undefined {
  const leaving = voters.find((voter) => voter.id === id);
  // No quorum depends on a learner.
  if (leaving === undefined) return undefined;
  const remaining = voters.filter((voter) => voter !== leaving);
  const quorum = quorumOf(remaining.length);
  if (countStarted(remaining) < quorum) return ETCD_ERRORS.notEnoughStarted;
  if (leaving.connectedForUs === undefined) return undefined;
  // etcd subtracts the leaving voter even if that has connected too recently to be among the healthy ones.
  return countHealthy(voters) - 1 < quorum ? ETCD_ERRORS.unhealthy : undefined;
}

function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

function countStarted(voters: readonly SeenVoter[]): number {
  return voters.filter(({ isStarted }) => isStarted).length;
}

function countHealthy(voters: readonly SeenVoter[]): number {
  return voters.filter(({ connectedForUs = 0 }) => connectedForUs > HEALTHY_AFTER_US).length;
}
