/*
 * Detects from a real cluster's metrics that a member's whole process pauses at times (a *standstill*), as under CPU
 * throttling. No metric shows that directly, so three signs are tried: the member works for less of the time than its peers, it
 * sends late heartbeats that its fsyncs do not explain, or it responds late to probes.
 *
 * A member's `activity` is the share of the time that its backend commits and their 100 ms intervals cover.
 */

import { millisecondsText } from '../../../../words/duration.ts';
import { countedInDigits, percentText } from '../../../../words/number.ts';
import { NEAR_SATURATION_SHARE } from '../../facts/leases.ts';
import { type ClusterIndicators, type MemberIndicators, sumOf } from '../indicators.ts';
import type { CandidateCause, CauseEstimate } from './cause.ts';
import { farMemberOf } from './distance.ts';

/** A member whose process did nothing at times. Its disk seems slow then, and its network too. */
interface Standstill {
  readonly member: MemberIndicators;
  /** The share of the time in which it stalled. */
  readonly share: number;
  readonly evidence: string;
}

export function standstillOf(cluster: ClusterIndicators): Standstill | undefined {
  return idleMember(cluster) ?? lateLeader(cluster) ?? silentMember(cluster);
}

/**
 * Members apply the same writes, so they are about equally active. A member below this ratio to the next one must have stalled.
 */
const STALLED_BELOW_RATIO = 0.88;
/** The maximum difference between the periods that two members' metrics cover. */
const MAX_SKEW_SEC = 3;

/** Minimum write load for this comparison: idle databases differ by chance. */
const MIN_ACTIVITY = 0.3;

function idleMember({ members }: ClusterIndicators): Standstill | undefined {
  const working = members
    // A member that is defragmented stalls, too.
    .filter(({ defragmentation }) => defragmentation.count === 0)
    // Where commits after revocations fill most of the time, the number of all commits says nothing about the time at work.
    .filter(({ endingLeases }) => (endingLeases?.timeShare ?? 0) < NEAR_SATURATION_SHARE)
    .map((member) => ({ member, share: Math.max(member.activity, fsyncShare(member)) }))
    .sort((a, b) => a.share - b.share);
  const [idlest, secondIdlest] = working;
  if (idlest === undefined || secondIdlest === undefined || secondIdlest.share < MIN_ACTIVITY) return undefined;
  const [ownSec, otherSec] = [idlest.member.seconds, secondIdlest.member.seconds];
  // Counters that cover different periods have seen different writes, and cannot be compared.
  if (Math.abs(ownSec - otherSec) > MAX_SKEW_SEC) return undefined;
  if (idlest.share > secondIdlest.share * Math.min(STALLED_BELOW_RATIO, 1 - MAX_SKEW_SEC / ownSec)) return undefined;
  return {
    member: idlest.member,
    share: 1 - idlest.share / secondIdlest.share,
    evidence: `It was at work for ${percentText(idlest.share)} of the time, and the others for ${percentText(secondIdlest.share)} or more, though all write the same (etcd_disk_backend_commit_duration_seconds).`,
  };
}

const fsyncShare = ({ fsync, seconds }: MemberIndicators): number => (fsync.count * fsync.meanMs) / 1000 / seconds;

/** A leader sends up to three heartbeats too late while an fsync takes half a second. */
const LATE_HEARTBEATS_PER_FSYNC = 3;
const MIN_LATE_HEARTBEATS = 5;

/** A heartbeat counts as late after two intervals, so each stands for a stall of at least this length. */
const STALL_PER_LATE_HEARTBEAT_SEC = 0.2;

function lateLeader({ members }: ClusterIndicators): Standstill | undefined {
  const member = [...members].sort((a, b) => b.heartbeatFailures - a.heartbeatFailures)[0]!;
  const { heartbeatFailures: late, fsync, seconds } = member;
  if (late < MIN_LATE_HEARTBEATS || late <= LATE_HEARTBEATS_PER_FSYNC * fsync.longCount) return undefined;
  return {
    member,
    share: Math.min((late * STALL_PER_LATE_HEARTBEAT_SEC) / seconds, 1),
    evidence: `It sent ${countedInDigits(late, 'heartbeat')} too late (etcd_server_heartbeat_send_failures_total), and ${fsync.longCount === 0 ? 'none' : `only ${fsync.longCount}`} of its fsyncs took long enough to be the reason.`,
  };
}

/** Stall duration that clients notice. */
const SILENT_MS = 25;
/** Minimum number of long fsyncs, since every disk has a few. */
const MIN_LONG_FSYNCS = 3;
/** A median fsync above this points at the disk instead of a stall. */
const FAST_MS = 20;

/** The member that responds late to probes, although its own probes are fast, and that has the longest fsyncs too. */
function silentMember(cluster: ClusterIndicators): Standstill | undefined {
  const far = farMemberOf(cluster);
  if (far === undefined || far.tripMs < SILENT_MS) return undefined;
  const { member, tripMs } = far;
  const [ownMs = tripMs] = member.roundTripsMs;
  const others = sumOf(cluster.members, (each) => (each === member ? 0 : each.fsync.longCount));
  if (ownMs * MIN_PROBE_ASYMMETRY > tripMs || member.fsync.medianMs > FAST_MS) return undefined;
  if (member.fsync.longCount <= Math.max(others, MIN_LONG_FSYNCS)) return undefined;
  return {
    member,
    // On average a probe waits for half of a stall, so a stall lasts twice its delay.
    share: (tripMs * 2) / Math.max(member.fsync.longestMs, tripMs * 2),
    evidence: `The others wait ${millisecondsText(tripMs)} for its response, although its own probes take ${millisecondsText(ownMs)} (etcd_network_peer_round_trip_time_seconds).`,
  };
}

/** Probes to a stalling member take at least this many times as long as its own. */
const MIN_PROBE_ASYMMETRY = 3;

/** Assumed length of a stall, as of a throttled container. */
const USUAL_STALL_MS = 500;

export const hangingMember: CandidateCause = {
  name: 'hanging-member',
  find(cluster) {
    const found = standstillOf(cluster);
    if (found === undefined) return slowToAnswer(cluster);
    const { member, share, evidence } = found;
    // A request that arrives during a pause waits for half of it on average.
    const pauseMs = Math.max(Math.min(member.commit.longestMs, member.fsync.longestMs), USUAL_STALL_MS);
    return { waitMs: (share * pauseMs) / 2, evidence: [evidence], ...wordingFor(member) };
  },
};

/** With almost no writes, the other members' probes are the only evidence. */
function slowToAnswer(cluster: ClusterIndicators): CauseEstimate | undefined {
  const far = farMemberOf(cluster);
  if (far === undefined || !far.member.keepsWaiting) return undefined;
  const { member, tripMs, usualMs } = far;
  const evidence = `The others wait ${millisecondsText(tripMs)} for its response, and ${millisecondsText(usualMs)} for each other's (etcd_network_peer_round_trip_time_seconds). New connections take no longer, so it is not the network.`;
  return { waitMs: tripMs, evidence: [evidence], ...wordingFor(member) };
}

function wordingFor({ name, isLeader }: MemberIndicators): Pick<CauseEstimate, 'what' | 'helps'> {
  return {
    what: `${name} stalls repeatedly. ${isLeader ? 'It leads, so every request waits.' : 'Only the clients that are connected to it wait.'}`,
    helps:
      'Look for what stops the whole process: the CPU limit of its container (nr_throttled in cpu.stat), a virtual machine that is paused or moved, or too little memory.',
  };
}
