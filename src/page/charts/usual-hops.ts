/*
 * Explains a run's median latency as a number of network hops, for each route (*way*) that requests commonly take.
 * Example: with 30 ms of one-way delay, a write takes 90 ms through the leader (append, ack, response) and 150 ms through
 * a follower, which adds forward and commit.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import type { HostConfig } from '../../model/network/types.ts';
import { valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';
import { median } from '../../run/statistics/statistics.ts';

/** Why requests of one kind usually take as long as they do. */
export interface UsualHops {
  /** Which member was asked: `a follower`. */
  readonly asked: 'a follower' | 'the leader';
  /** The names of the hops, in order. Each takes `UsualWays.hopMs`. */
  readonly hops: readonly string[];
  /** The median latency of the requests on this route. */
  readonly ms: number;
}

export interface UsualWays {
  readonly hopMs: number;
  /** Whether a hop is a round trip between client and etcd, and not a one-way delay. */
  readonly isRoundTrip: boolean;
  readonly ways: readonly UsualHops[];
}

const ROUND_TRIP = ['round trip'] as const;
const BY_LEADER = ['append', 'ack', 'response'] as const;
const BY_FOLLOWER = ['forward', 'append', 'ack', 'commit', 'response'] as const;
/** The relative error that is allowed between the median and the sum of its hops. */
const TOLERANCE_RATIO = 0.12;
/** A route is shown if more than this share of requests takes it. With nine members, round robin sends 11 % to the leader. */
const MIN_SHARE = 0.1;
const LEADER = ROLES.indexOf('leader');

/**
 * The hops that make up most requests: three through the leader, five through a follower, or one if all members are at one site.
 *
 * @returns undefined unless a single network delay explains the latencies
 */
export function usualWays({ recording, settings }: JudgedRun): UsualWays | undefined {
  const { hosts } = settings.network;
  const memberMs = commonDelayMs(hosts.slice(0, recording.members.length));
  const clientMs = commonDelayMs(hosts.slice(recording.members.length));
  // With co-located members, only the clients' RTT is high.
  const areColocated = memberMs === 0 && clientMs !== undefined;
  const hopMs = areColocated ? clientMs : memberMs;
  if (hopMs === undefined || hopMs < 2 || (!areColocated && (clientMs ?? 0) > 0)) return undefined;
  const { leader, follower } = latenciesByRole(recording);
  const isUsual = ({ length }: readonly number[]) => length > MIN_SHARE * (leader.length + follower.length);
  const ways: UsualHops[] = [];
  if (isUsual(follower))
    ways.push({ asked: 'a follower', hops: areColocated ? ROUND_TRIP : BY_FOLLOWER, ms: median(follower) });
  if (isUsual(leader))
    ways.push({ asked: 'the leader', hops: areColocated ? ROUND_TRIP : BY_LEADER, ms: median(leader) });
  const areExplained = ways.every(({ hops, ms }) => Math.abs(ms / (hops.length * hopMs) - 1) < TOLERANCE_RATIO);
  return ways.length > 0 && areExplained ? { hopMs, isRoundTrip: areColocated, ways } : undefined;
}

/** The delay of what these hosts send, if it is the same for all. */
function commonDelayMs(hosts: readonly HostConfig[]): number | undefined {
  const delayUs = hosts[0]?.egress.delayUs;
  return delayUs !== undefined && hosts.every(({ egress }) => egress.delayUs === delayUs) ? delayUs / 1000 : undefined;
}

/** Latencies of answered requests that need a majority, by the role of the member that was asked. */
function latenciesByRole(recording: Recording) {
  const { columns, kinds } = recording.requests;
  const latencies = { leader: [] as number[], follower: [] as number[] };
  // Other calls are answered by one member alone.
  const needsMajority = kinds.map((kind) => kind !== 'stale read' && kind !== 'status');
  columns.endedUs.forEach((endedUs, row) => {
    const asked = recording.states[columns.member[row]!];
    if (asked === undefined || columns.error[row] !== -1 || !needsMajority[columns.kind[row]!]) return;
    const leads = valueAt(asked.role, columns.receivedUs[row]!) === LEADER;
    latencies[leads ? 'leader' : 'follower'].push((endedUs - columns.issuedUs[row]!) / 1000);
  });
  return latencies;
}
