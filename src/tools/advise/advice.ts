/*
 * The result of `etcdsim advise`, which simulates changes to a cluster and recommends the ones that help. It is printed as
 * JSON.
 *
 * *Today* means the cluster's current settings. A *fix* is a set of changes that makes an unhealthy cluster healthy. A
 * *rollout* is the simulated procedure that applies a change. A *patch* is a change to the code of kube-apiserver's etcd
 * client.
 */

import type { Outcome } from '../../analysis/judging/comparison.ts';
import type { Interval } from '../../run/index.ts';
import type { Diagnosis } from './diagnose.ts';
import type { Rollout } from './rollout.ts';
import type { RoutingRow } from './routing.ts';
import type { Situation } from './situation.ts';
import type { ElectionCount } from './stability.ts';
import type { Stall } from './stalls.ts';
import type { Timeouts } from './variant.ts';

/** What to optimize: the time without a leader after a crash, request latency, few spurious elections, or a mix of these. */
export const GOALS = ['mix', 'outage', 'latency', 'stability'] as const;
export type Goal = (typeof GOALS)[number];

/** A possible change and its effect, measured with seeds that played no part in choosing the change. */
export interface Change {
  readonly kind: 'timeouts' | 'leader' | 'endpoints' | 'balancer';
  /** The new value: a member, members with commas between them, a balancer, or both timeouts. */
  readonly to: string;
  /** The new timeouts, if `kind` is `timeouts`. */
  readonly timeouts?: Timeouts;
  /**
   * Spurious elections per month before and after the change. Set if today's timeouts cause too many, and the change halves
   * them.
   */
  readonly needless?: { readonly before: number; readonly after: number };
  /**
   * `outage`: time without a leader after it died, s. `latency`: mean time of a request, ms. `leaderless`: time without a leader
   * while nothing fails, %, used for timeouts that fix an unhealthy cluster.
   */
  readonly measure: 'outage' | 'latency' | 'leaderless';
  readonly before: number;
  readonly after: number;
  /** The mean of `after - before` over runs with the same seeds, with its confidence interval. */
  readonly difference: Interval;
  /** What the test of the difference has shown; left out for a fix, which is not tested against chance. */
  readonly outcome?: Outcome;
  /** The improvement, as a fraction of the current value; negative if it makes things worse. */
  readonly gain: number;
  /** Set if kube-apiserver cannot do it without a patch. */
  readonly needsPatchedClient?: true;
  /** For recommended endpoints and balancers: the latency under each leader that the next election may bring. */
  readonly afterElection?: readonly UnderLeader[];
  /** For a change of timeouts: the longest stalls that the leader survives. */
  readonly stalls?: readonly Stall[];
  /** The rollout of a recommended change that needs no patch. If that is not safe, the change is rejected. */
  readonly rollout?: Rollout;
}

/** Mean request latency without and with a change while one member leads, ms. */
export interface UnderLeader {
  readonly leader: string;
  readonly before: number;
  readonly after: number;
}

/** A voter under which requests take much longer. Any voter can win an election. */
export interface SlowLeader {
  readonly member: string;
  /** Mean request latency with the advice that needs no patch, ms. */
  readonly latencyMs: number;
  /** Mean request latency under the best leader, which `best` names. */
  readonly bestMs: number;
  readonly best: string;
}

/** The results of one heartbeat interval and election timeout in this cluster. */
export interface TimeoutsRow extends Timeouts {
  /** Where the timeouts come from: `today`, `advice`, or the vendor or document that recommends them. */
  readonly whose: string;
  /** Seconds without a leader after a leader crash; null if there never was a leader to kill. */
  readonly outage: Interval | null;
  /** The spurious elections that runs have shown. */
  readonly counted: Omit<ElectionCount, 'perMonth'>;
  /** The same as a rate. */
  readonly needlessPerMonth: number;
  /** Whether a leader keeps its role when its machine stalls for a moment. */
  readonly survivesPause: boolean;
}

export interface Advice {
  readonly scenario: string;
  readonly goal: Goal;
  /** The number of voters. */
  readonly members: number;
  readonly situation: Situation;
  /** How the cluster does without any fault. If a fix was found, everything below is about the fixed cluster. */
  readonly health: Diagnosis;
  /** How the members get the flags of the fix, if it has any. */
  readonly fixRollout: Rollout | undefined;
  /** The recommended changes: those that need no patch first, then by gain; empty if there is nothing to gain. */
  readonly changes: readonly Change[];
  /** Shorter timeouts that would gain something, while no measurement shows that the cluster's stalls are short enough for them. */
  readonly tradeOffs: readonly Change[];
  /** What was tried and is not worth it, or has no safe rollout. */
  readonly rejected: readonly Change[];
  /** Set if the goal includes latency, and the workload sends too few requests to measure it. */
  readonly hasTooFewRequests?: true;
  /** How each way to connect API servers to etcd performs while one member is faulty. Absent if they were not compared. */
  readonly routings?: readonly RoutingRow[];
  readonly slowLeaders: readonly SlowLeader[];
  /** Set if the scenario leaves the leader to an election, which may choose a slow one. Latencies "before" are then with this member. */
  readonly assumedLeader?: string;
  readonly timeouts: readonly TimeoutsRow[];
  /** The number of measured fsyncs, at the voter that has the fewest. */
  readonly measuredFsyncs: number;
  /** Why the cluster cannot go on like this, and which limits of its release it exceeds, as sentences. */
  readonly warnings: readonly string[];
  readonly runs: number;
}
