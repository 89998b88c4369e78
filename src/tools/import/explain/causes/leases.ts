/*
 * A cause for `import --explain`: so many leases end that requests wait for the database. A member commits its database after each
 * lease that expires or is revoked, and applies nothing else meanwhile. `timeShare` is the share of the time that these commits fill.
 */

import { greatest, least } from 'd3-array';
import { percentText } from '../../../../words/number.ts';
import { NEAR_SATURATION_SHARE, REVOKED } from '../../facts/leases.ts';
import { type ClusterIndicators, pendingWaitMs, sumOf } from '../indicators.ts';
import { type CandidateCause, NOTICED_MS } from './cause.ts';
import { slowDiskCause } from './disks.ts';

/** The leader looks for expired leases at this interval, and revokes them all at once. Source: etcd, lease/lessor.go: runLoop. */
const EXPIRY_INTERVAL_MS = 500;

/** The mean wait if all revocations come in bursts: `timeShare` of all requests arrive during a burst, and wait for half of it. */
function burstWaitMs(timeShare: number): number {
  return (timeShare * timeShare * EXPIRY_INTERVAL_MS) / 2;
}

/** The share of the ending leases that expire. Clients revoke the others one by one, which causes no bursts. */
function expiringShare({ members, seconds }: ClusterIndicators, endingPerSec: number): number {
  return Math.min(sumOf(members, ({ expiredLeases }) => expiredLeases) / seconds / endingPerSec, 1);
}

/** A commit takes two fsyncs and some CPU time. One that takes this many fsyncs waits for something else. */
const MAX_FSYNCS_PER_COMMIT = 10;

/** Whether commits are slow even on the best disk, and far slower than that disk explains, as under a CPU limit. */
function areCommitsHeldUp({ members }: ClusterIndicators): boolean {
  const { commit, fsync } = least(members, ({ fsync }) => fsync.medianMs)!;
  return commit.meanMs > Math.max(NOTICED_MS, MAX_FSYNCS_PER_COMMIT * fsync.medianMs);
}

export const expiringLeases: CandidateCause = {
  name: 'expiring-leases',
  find(cluster) {
    const member = greatest(cluster.members, ({ endingLeases }) => endingLeases?.timeShare ?? 0);
    if (member?.endingLeases === undefined) return undefined;
    const { perSec, timeShare } = member.endingLeases;

    // Near saturation, a queue forms however the leases end, and only the pending writes show how long it is. But if something else
    // holds up the commits, the queue is left for the other causes to explain, and a disk only seems slow.
    const isHeldUp = areCommitsHeldUp(cluster);
    const waitMs =
      timeShare >= NEAR_SATURATION_SHARE
        ? Math.max(burstWaitMs(timeShare), isHeldUp ? 0 : pendingWaitMs(cluster))
        : burstWaitMs(timeShare * expiringShare(cluster, perSec));
    return {
      waitMs,
      rootCause: isHeldUp ? undefined : slowDiskCause(cluster),
      what: 'So many leases end that requests wait: etcd commits its database after each lease.',
      evidence: [
        `${Math.round(perSec)} leases per second expire or are revoked (${REVOKED}).`,
        `At ${member.name}, their commits fill ${percentText(timeShare)} of the time (etcd_disk_backend_commit_duration_seconds).`,
      ],
      helps: 'Let many keys share one lease, renew leases instead of granting new ones, or use faster disks.',
    };
  },
};
