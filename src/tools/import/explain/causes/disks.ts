/*
 * Three kinds of slow disk that `import --explain` looks for in a real cluster's metrics. Each estimates the latency that it
 * adds. `fsync.waitMs` is the mean time that a write spends on fsyncs: its own, and the rest of the one in flight.
 */

import { millisecondsText } from '../../../../words/duration.ts';
import { countedInDigits } from '../../../../words/number.ts';
import type { ClusterIndicators, MemberIndicators } from '../indicators.ts';
import { type CandidateCause, type CauseEstimate, NOTICED_MS } from './cause.ts';
import { standstillOf } from './standstill.ts';

/** If requests wait this many times longer than a usual fsync takes, a few very slow ones are the reason. */
const INTERMITTENT_FACTOR = 20;

/** Source: etcd's FAQ wants 99 % of all fsyncs below 10 ms. */
const GOOD_MS = 10;

interface SlowDisk {
  readonly member: MemberIndicators;
  readonly isLeader: boolean;
  /** Whether the disks of all members are slow. */
  readonly areAllSlow: boolean;
  /** Whether the disk is slow only at times. */
  readonly isIntermittent: boolean;
  /** The latency that this disk adds to the requests that need it. */
  readonly waitMs: number;
}

/**
 * The slowest disk, leaving out a member whose whole process stalls.
 *
 * Unless all disks are slow, only its excess over the fastest disk counts: a tail that all members share points to CPU
 * contention.
 */
function slowestDisk(cluster: ClusterIndicators): SlowDisk | undefined {
  const { members, leader } = cluster;
  const stalledMember = standstillOf(cluster)?.member;
  const sorted = members.filter((each) => each !== stalledMember).sort((a, b) => b.fsync.waitMs - a.fsync.waitMs);
  const [member] = sorted;
  if (member === undefined) return undefined;
  const best = sorted.at(-1)!;
  const areAllSlow = sorted.length > 1 && best.fsync.medianMs > GOOD_MS;
  const usualMs = areAllSlow || sorted.length === 1 ? 0 : best.fsync.waitMs;
  // A leader that cannot send heartbeats soon loses its role, so it may be a follower by now.
  const isLeader = member === leader || member.heartbeatFailures > 0;
  const isIntermittent =
    member.fsync.medianMs < GOOD_MS && member.fsync.waitMs > INTERMITTENT_FACTOR * member.fsync.medianMs;
  return { member, isLeader, areAllSlow, isIntermittent, waitMs: member.fsync.waitMs - usualMs };
}

function evidenceOf({ members }: ClusterIndicators, { member, isIntermittent }: SlowDisk): CauseEstimate['evidence'] {
  const { meanMs, medianMs, longestMs } = member.fsync;
  const others = members
    .filter((other) => other !== member)
    .map(({ name, fsync }) => `${millisecondsText(fsync.meanMs)} at ${name}`);
  const took = isIntermittent
    ? `Half of its fsyncs took less than ${millisecondsText(medianMs)}, and the slowest up to ${millisecondsText(longestMs)}`
    : `Its fsyncs took ${millisecondsText(meanMs)} on average`;
  const comparison =
    others.length === 0 ? '' : `, against ${isIntermittent ? 'an average of ' : ''}${others.join(' and ')}`;
  return [
    `${took}${comparison} (etcd_disk_wal_fsync_duration_seconds).`,
    ...(member.heartbeatFailures > 0
      ? [
          `It sent ${countedInDigits(member.heartbeatFailures, 'heartbeat')} too late (etcd_server_heartbeat_send_failures_total).`,
        ]
      : []),
  ];
}

export const slowLeaderDisk: CandidateCause = {
  name: 'slow-leader-disk',
  find(cluster) {
    const disk = slowestDisk(cluster);
    if (disk === undefined || !(disk.isLeader || disk.areAllSlow) || disk.isIntermittent) return undefined;
    return {
      waitMs: disk.waitMs,
      what: disk.areAllSlow
        ? 'The disks of all members are slow, and every write waits for two of them.'
        : `The disk of the leader, ${disk.member.name}, is slow, and every write waits for it.`,
      evidence: evidenceOf(cluster, disk),
      helps: disk.areAllSlow
        ? 'Give the members disks with faster fsyncs, such as SSDs of their own.'
        : 'Hand leadership to a member with a good disk (etcdctl move-leader), then replace the disk.',
    };
  },
};

export const slowFollowerDisk: CandidateCause = {
  name: 'slow-follower-disk',
  find(cluster) {
    const disk = slowestDisk(cluster);
    if (disk === undefined || disk.isLeader || disk.areAllSlow || disk.isIntermittent) return undefined;
    return {
      waitMs: disk.waitMs,
      what: `The disk of a follower, ${disk.member.name}, is slow. Only the clients that are connected to it wait.`,
      evidence: evidenceOf(cluster, disk),
      helps: 'Replace the disk. Until then, take the member out of the endpoints of your clients.',
    };
  },
};

export const noisyNeighbour: CandidateCause = {
  name: 'noisy-neighbour',
  find(cluster) {
    const disk = slowestDisk(cluster);
    if (disk === undefined || !disk.isIntermittent) return undefined;
    return {
      waitMs: disk.waitMs,
      what: `The disk of ${disk.member.name} is good most of the time, and very slow at others.`,
      evidence: evidenceOf(cluster, disk),
      helps:
        'Look for what else writes to it: backups, logs, other virtual machines, or the burst credits of a volume.',
    };
  },
};

/** The cause that describes the cluster's slowest disk; undefined if that disk is good enough for etcd. */
export function slowDiskCause(cluster: ClusterIndicators): CandidateCause | undefined {
  const disk = slowestDisk(cluster);
  if (disk === undefined || (disk.member.fsync.medianMs <= GOOD_MS && disk.waitMs < NOTICED_MS)) return undefined;
  return [slowLeaderDisk, slowFollowerDisk, noisyNeighbour].find((cause) => cause.find(cluster, 0) !== undefined);
}
