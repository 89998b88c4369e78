/*
 * Causes that `import --explain` infers from a real cluster's count of leader changes: a short election timeout, a member that
 * keeps losing contact, and a leader that keeps changing. Each estimates `waitMs`, the latency that it adds to the average
 * request. A request without a leader counts as failed, and so as `FAILED_MS`.
 */

import { greatest } from 'd3-array';
import { millisecondsText } from '../../../../words/duration.ts';
import { countedInDigits, timesText } from '../../../../words/number.ts';
import { type ClusterIndicators, sumOf } from '../indicators.ts';
import { type CandidateCause, FAILED_MS } from './cause.ts';
import { majorityTripMs } from './distance.ts';

/** Below this RTT, no usual election timeout is too short: etcd recommends ten RTTs, and its default is 1 s. */
const MIN_RTT_MS = 20;

/** Minimum number of leader changes, since restarts and upgrades cause a few. */
const MIN_CHANGES = 2;

export const shortElectionTimeout: CandidateCause = {
  name: 'short-election-timeout',
  find(cluster) {
    const changes = leaderChangeCount(cluster);
    const tripMs = majorityTripMs(cluster);
    // A leader with a slow disk sends heartbeats too late.
    const isDisk = cluster.members.some(({ heartbeatFailures }) => heartbeatFailures > 0);
    if (changes < MIN_CHANGES || tripMs < MIN_RTT_MS || isDisk) return undefined;
    return {
      waitMs: leaderlessShare(cluster) * FAILED_MS,
      what: 'The election timeout is too short for the RTT between the members.',
      evidence: [
        `The leader changed ${timesText(changes)}, without a slow disk (etcd_server_leader_changes_seen_total).`,
        `The RTT is ${millisecondsText(tripMs)} (etcd_network_peer_round_trip_time_seconds).`,
      ],
      helps: `Set --election-timeout to ${Math.max(Math.ceil(tripMs / 100) * 1000, 1000)} or more, and --heartbeat-interval to a tenth of it, on all members.`,
    };
  },
};

/**
 * How often the leader changed. A member also counts when it loses contact and finds the same leader again, so the smallest counter
 * is the closest. Members that were watched for a shorter time, such as one that has restarted, are left out.
 */
export function leaderChangeCount({ members }: ClusterIndicators): number {
  const longestSec = Math.max(...members.map(({ seconds }) => seconds));
  const watchedThroughout = members.filter(({ seconds }) => seconds >= 0.9 * longestSec);
  return Math.min(...watchedThroughout.map(({ leaderChanges }) => leaderChanges));
}

/** With etcd's defaults, a cluster needs 1.3 s on average to notice that its leader is gone (measurements/pairs/). */
const ELECTION_SEC = 1.3;

/** The estimated share of the time without a leader. */
export function leaderlessShare(cluster: ClusterIndicators): number {
  return Math.min((leaderChangeCount(cluster) * ELECTION_SEC) / cluster.seconds, 1);
}

/** Number of leader changes that restarts and upgrades cannot explain. */
const MIN_RESTLESS_CHANGES = 3;
const DAY_SEC = 86_400;

/** A member counts far more leader changes than the cluster had. */
export const lostContact: CandidateCause = {
  name: 'lossy-network',
  find(cluster) {
    const changes = leaderChangeCount(cluster);
    const member = greatest(cluster.members, ({ leaderChanges }) => leaderChanges)!;
    const losses = member.leaderChanges - changes;
    if (losses < Math.max(MIN_RESTLESS_CHANGES, changes) || losses * DAY_SEC < cluster.seconds) return undefined;
    return {
      // Only the requests that go to this member wait.
      waitMs: (Math.min((losses * ELECTION_SEC) / cluster.seconds, 1) * FAILED_MS) / cluster.members.length,
      isSerious: true,
      what: `${member.name} lost contact with the leader ${losses} times.`,
      evidence: [
        `It counted ${member.leaderChanges} leader changes, but ${changes === 0 ? 'the leader stayed' : `the cluster had at most ${changes}`} (etcd_server_leader_changes_seen_total). A member also counts when it finds the same leader again.`,
      ],
      helps: `Look at the network of ${member.name} (nstat TcpRetransSegs, mtr), and at whether its machine stalls.`,
    };
  },
};

export const restlessLeader: CandidateCause = {
  name: 'restless-leader',
  find(cluster) {
    const { members, seconds } = cluster;
    const changes = leaderChangeCount(cluster);
    const isLessThanDaily = changes * DAY_SEC < seconds;
    if (changes < MIN_RESTLESS_CHANGES || isLessThanDaily) return undefined;
    if (shortElectionTimeout.find(cluster, 0) !== undefined) return undefined;
    const lateHeartbeats = sumOf(members, ({ heartbeatFailures }) => heartbeatFailures);
    const slowestFsyncMs = Math.max(...members.map(({ fsync }) => fsync.longestMs));
    return {
      waitMs: leaderlessShare(cluster) * FAILED_MS,
      // Each change stops writes for a second or two, so even rare changes count.
      isSerious: true,
      what: `The leader changes repeatedly: ${changes} times.`,
      evidence: [
        'Each time, all writes wait for a second or longer (etcd_server_leader_changes_seen_total).',
        lateHeartbeats > 0
          ? `Leaders sent ${countedInDigits(lateHeartbeats, 'heartbeat')} too late (etcd_server_heartbeat_send_failures_total). They were busy or stalled, and their slowest fsyncs took up to ${millisecondsText(slowestFsyncMs)}.`
          : 'Leaders sent all heartbeats in time, so these were lost or late on their way.',
      ],
      helps:
        lateHeartbeats > 0
          ? 'Give etcd a disk and cores of its own. To see when it happens, add --prometheus with --range 24h.'
          : 'Look at the network between the members (nstat TcpRetransSegs, mtr), and for members that restart.',
    };
  },
};
