/*
 * A member's *condition* is the combined effect of all faults that are injected into it at present. Each fault sets some
 * fields, and the others keep their values from `UNDISTURBED`.
 */

import { either, type Worse } from '../../engine/index.ts';

/** What happens to the raft messages that a member sends. Each ratio (0..1) applies to every message separately. */
export interface MessageCondition {
  readonly messageLossRatio: number;
  /** The share of messages that arrive twice, and the maximum delay of a copy. */
  readonly messageCopyRatio: number;
  readonly messageCopyDelayUs: number;
  /** The share of messages that are delayed, and their maximum delay. Later messages overtake them. */
  readonly messageLateRatio: number;
  readonly messageLateDelayUs: number;
}

/**
 * What faults can change about a member and the machine it runs on. Only a hang (`Member.hang`) ends with the member's process.
 *
 * Model: a member's process cannot start while its disk is failing. A real process starts, and then exits at its first write.
 */
export interface MemberCondition extends MessageCondition {
  /** Its process is killed, and no new one starts. */
  readonly isDown: boolean;
  /** Its process shuts down gracefully (SIGTERM), and no new one starts. */
  readonly isShutDown: boolean;
  /** Its process is stopped (SIGSTOP). */
  readonly isPaused: boolean;
  /** The next write fails, which ends the process. etcd: "failed to save Raft hard state and entries". */
  readonly diskFails: boolean;
  /** Every fsync takes this many times as long, plus `fsyncExtraUs`. */
  readonly fsyncFactor: number;
  readonly fsyncExtraUs: number;
  /** The CPU quota of its cgroup, in cores; Infinity if it has none. */
  readonly cpuLimitCores: number;
  /** The member accepts writes beyond its quota. This serves to load data that is meant to predate the run. */
  readonly ignoresQuota: boolean;
  /** The member keeps its log for the snapshots that it sends, whatever `keepLogForSnapshots` says. */
  readonly keepsLog: boolean;
  /** The member neither campaigns nor steps down. This keeps the leader in place during a wait that precedes the run. */
  readonly holdsElections: boolean;
  /** Seconds that its clock counts per true second. */
  readonly clockRate: number;
  /** Its wall clock is so wrong that the certificates of others seem invalid. Open connections stay. */
  readonly distrustsCertificates: boolean;
  /** The latest instruction to add or remove the member, among the faults that are still active. */
  readonly order: MembershipOrder | undefined;
}

export interface MembershipOrder {
  /** Whether the member should belong to the cluster. */
  readonly isIn: boolean;
  /** Whether the member belonged to the cluster before the first such instruction. */
  readonly wasIn: boolean;
}

export const UNDISTURBED: MemberCondition = {
  isDown: false,
  isShutDown: false,
  isPaused: false,
  diskFails: false,
  fsyncFactor: 1,
  fsyncExtraUs: 0,
  cpuLimitCores: Number.POSITIVE_INFINITY,
  ignoresQuota: false,
  keepsLog: false,
  holdsElections: false,
  clockRate: 1,
  distrustsCertificates: false,
  order: undefined,
  messageLossRatio: 0,
  messageCopyRatio: 0,
  messageCopyDelayUs: 0,
  messageLateRatio: 0,
  messageLateDelayUs: 0,
};

/** For each field, the function that picks the value that holds if two faults set it: the worse one. */
export const WORSE_FOR_MEMBERS: Worse<MemberCondition> = {
  isDown: either,
  isShutDown: either,
  isPaused: either,
  diskFails: either,
  fsyncFactor: Math.max,
  fsyncExtraUs: Math.max,
  cpuLimitCores: Math.min,
  ignoresQuota: either,
  keepsLog: either,
  holdsElections: either,
  clockRate: furtherFromTrue,
  distrustsCertificates: either,
  // Neither is worse: a later order overrides an earlier one.
  order: (_earlier, later) => later,
  messageLossRatio: Math.max,
  messageCopyRatio: Math.max,
  messageCopyDelayUs: Math.max,
  messageLateRatio: Math.max,
  messageLateDelayUs: Math.max,
};

/**
 * The clock rate that is further from 1, as a ratio: half the speed is as wrong as twice the speed. If both are equally
 * wrong, the faster one, since it makes election timeouts shorter.
 */
function furtherFromTrue(one: number, other: number): number {
  const [slower, faster] = one < other ? [one, other] : [other, one];
  return slower * faster < 1 ? slower : faster;
}
