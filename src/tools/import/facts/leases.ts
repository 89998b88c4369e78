/*
 * Reads from the metrics of etcd's members how many leases end, and what that costs.
 *
 * A lease *ends* when it expires or when a client revokes it. Either way, every member applies a *revocation*. Recent releases
 * commit their database after each revocation, and apply nothing else meanwhile. Renewals are not read.
 *
 * A member's `now` is its latest scrape, and `gained` the increase of its counters during `seconds`.
 *
 * Example: 98 leases end per second, and a commit takes 8.5 ms. These commits fill 83 % of the time, so the member is near saturation.
 */

import { max } from 'd3-array';
import { ETCD_RELEASES, ETCD_VERSIONS } from '../../../model/etcd/index.ts';
import type { Samples } from '../samples.ts';

export const REVOKED = 'etcd_debugging_lease_revoked_total';
const COMMIT = 'etcd_disk_backend_commit_duration_seconds';

interface MemberMetrics {
  readonly now: Samples;
  readonly gained: Samples;
  readonly seconds: number | undefined;
}

/** Fewer revocations add little to the ten regular commits per second, and are ignored. Each API server causes 0.1 per second. */
export const MIN_ENDING_PER_SEC = 1;

/** From this share of the time on, a small change in the duration of a commit makes a large difference to the latency. */
export const NEAR_SATURATION_SHARE = 0.6;

/** Periods that differ by less than this ratio count as equally long. */
const MIN_PERIOD_RATIO = 0.9;

/**
 * The members whose counters cover the longest period. A member that has restarted since also counts the earlier revocations
 * with which it caught up, so its rate is too high.
 */
export function withLongestPeriod<Member extends MemberMetrics>(members: readonly Member[]): readonly Member[] {
  const periodOf = ({ gained, seconds = 0 }: Member): number => (gained.has(REVOKED) ? seconds : 0);
  const longestSec = max(members, periodOf) ?? 0;
  return members.filter((member) => periodOf(member) >= MIN_PERIOD_RATIO * longestSec);
}

/** The leases that end at one member, and the commits that they cause. */
export interface EndingLeases {
  readonly perSec: number;
  /** The share of the time that these commits fill. */
  readonly timeShare: number;
  /** Whether these commits are so many that the number of all commits no longer follows from the time that has passed. */
  readonly outnumberRegularCommits: boolean;
}

/** @returns undefined if hardly any lease ends, or if the member does not commit after each revocation */
export function endingLeasesAt(member: MemberMetrics): EndingLeases | undefined {
  const { gained, seconds } = member;
  const perSec = endingPerSec(member) ?? 0;
  if (seconds === undefined || perSec < MIN_ENDING_PER_SEC || !commitsAfterRevocations(member)) return undefined;
  const shareOfCommits = Math.min(gained.value(REVOKED)! / gained.value(`${COMMIT}_count`)!, 1);
  const timeShare = Math.min((shareOfCommits * (gained.value(`${COMMIT}_sum`) ?? 0)) / seconds, 1);
  return { perSec, timeShare, outnumberRegularCommits: shareOfCommits > MAX_MINOR_SHARE };
}

/** Up to this share of all commits, those after revocations are within the error of an estimate from the number of commits. */
const MAX_MINOR_SHARE = 0.25;

/** @returns undefined if the member's metrics do not say how many leases end */
export function endingPerSec({ gained, seconds }: MemberMetrics): number | undefined {
  const revoked = gained.value(REVOKED);
  return revoked === undefined || !seconds ? undefined : revoked / seconds;
}

/** A scrape does not read its counters at the same moment, so it may have slightly fewer commits than revocations. */
const MIN_COMMITS_PER_REVOCATION = 0.9;

/** Whether the member's release commits after each revocation. For an unknown release, the counters alone decide. */
function commitsAfterRevocations({ now, gained }: MemberMetrics): boolean {
  if ((gained.value(`${COMMIT}_count`) ?? 0) < MIN_COMMITS_PER_REVOCATION * gained.value(REVOKED)!) return false;
  const version = now.label('etcd_server_version', 'server_version') ?? '';
  const release = ETCD_VERSIONS.find((minor) => version.startsWith(`${minor}.`));
  if (release === undefined) return true;
  const patch = Number.parseInt(version.slice(release.length + 1), 10);
  return patch >= ETCD_RELEASES[release].commitsRevocationsSince;
}

/** Whether the commits after revocations bring some member near saturation. A simulation then overstates the latency. */
export function isNearSaturation(members: readonly MemberMetrics[]): boolean {
  return (max(withLongestPeriod(members), (member) => endingLeasesAt(member)?.timeShare) ?? 0) >= NEAR_SATURATION_SHARE;
}

/** What a user must know about the twin, the scenario of a cluster, if `isNearSaturation` holds. */
export const SATURATION_NOTE =
  'Leases that end keep this cluster near saturation. The twin shows the overload, but not its size: its latencies can be several times too high.';
