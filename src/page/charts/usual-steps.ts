import type { JudgedRun } from '../../explain/verdict/verdict.js';
import type { HostConfig } from '../../model/network/types.js';
import { valueAt } from '../../run/recording/lookup.js';
import { type Recording, ROLES } from '../../run/recording/recording.js';
import { median } from '../../run/sweep/statistics.js';

/** Why requests of one kind usually take as long as they do. */
export interface UsualSteps {
  /** Which member was asked: `a follower`. */
  readonly asked: 'a follower' | 'the leader';
  /** What crosses the distance, one after the other. Each takes `UsualWays.stepMs`. */
  readonly steps: readonly string[];
  /** The median of these requests. */
  readonly ms: number;
}

export interface UsualWays {
  readonly stepMs: number;
  /** Whether a step is a round trip between client and etcd, and not a one-way delay. */
  readonly isRoundTrip: boolean;
  readonly ways: readonly UsualSteps[];
}

const ROUND_TRIP = ['round trip'] as const;
const BY_LEADER = ['append', 'ack', 'response'] as const;
const BY_FOLLOWER = ['forward', 'append', 'ack', 'commit', 'response'] as const;
/** By how much the median may differ from the sum of its steps. */
const CLOSE = 0.12;
/** A way that a smaller share of the requests takes is not usual. With nine members, round robin still sends 11 % to the leader. */
const MIN_SHARE = 0.1;
const LEADER = ROLES.indexOf('leader');

/**
 * The steps that make up most requests: three through the leader, five through a follower, or one if all members are at one site.
 *
 * @returns undefined if something else than one common distance decides how long they take
 */
export function usualWays({ recording, settings }: JudgedRun): UsualWays | undefined {
  const { hosts } = settings.network;
  const memberMs = commonDelayMs(hosts.slice(0, recording.members.length));
  const clientMs = commonDelayMs(hosts.slice(recording.members.length));
  // With co-located members, only the clients' RTT is high.
  const areSideBySide = memberMs === 0 && clientMs !== undefined;
  const stepMs = areSideBySide ? clientMs : memberMs;
  if (stepMs === undefined || stepMs < 2 || (!areSideBySide && (clientMs ?? 0) > 0)) return undefined;
  const { leader, follower } = latenciesByRole(recording);
  const isUsual = ({ length }: readonly number[]) => length > MIN_SHARE * (leader.length + follower.length);
  const ways: UsualSteps[] = [];
  if (isUsual(follower))
    ways.push({ asked: 'a follower', steps: areSideBySide ? ROUND_TRIP : BY_FOLLOWER, ms: median(follower) });
  if (isUsual(leader))
    ways.push({ asked: 'the leader', steps: areSideBySide ? ROUND_TRIP : BY_LEADER, ms: median(leader) });
  const areExplained = ways.every(({ steps, ms }) => Math.abs(ms / (steps.length * stepMs) - 1) < CLOSE);
  return ways.length > 0 && areExplained ? { stepMs, isRoundTrip: areSideBySide, ways } : undefined;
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
