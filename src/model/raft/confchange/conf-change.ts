import { varintBytes } from '../entry-size.ts';
import type { ConfChangeSingle, ConfChangeV2 } from '../types.ts';

/** How a change is carried out: at once, through a joint configuration, or by leaving one. */
export type ConfChangeKind = 'simple' | 'enter-joint' | 'leave-joint';

/** The empty change that leaves a joint configuration. */
export const LEAVE_JOINT: ConfChangeV2 = { transition: 'ConfChangeTransitionAuto', changes: [] };

/** etcd: ConfChangeV2.LeaveJoint and EnterJoint. */
export function kindOf(change: ConfChangeV2): ConfChangeKind {
  if (change.transition === 'ConfChangeTransitionAuto') {
    if (change.changes.length === 0) return 'leave-joint';
    if (change.changes.length === 1) return 'simple';
  }
  return 'enter-joint';
}

/** Whether the leader leaves the joint configuration by itself. */
export function leavesAutomatically(change: ConfChangeV2): boolean {
  return change.transition !== 'ConfChangeTransitionJointExplicit';
}

/**
 * Encoded size of a change (raftpb.ConfChange or ConfChangeV2), bytes. The transition is always encoded.
 *
 * Model: the size of a Raft configuration change does not include a context field, because simulated changes never have one.
 */
export function confChangeBytes(change: ConfChangeV2, v1: boolean): number {
  if (v1) return singleBytes(change.changes[0]!);
  let bytes = 2;
  for (const single of change.changes) bytes += 2 + singleBytes(single);
  return bytes;
}

function singleBytes(single: ConfChangeSingle): number {
  return 2 + 1 + varintBytes(single.nodeId);
}

/** `transition:ConfChangeTransitionAuto changes:{type:ConfChangeAddNode node_id:3}`, for log lines. */
export function describeConfChange(change: ConfChangeV2): string {
  let text = `transition:${change.transition}`;
  for (const single of change.changes) text += ` changes:{type:${single.type} node_id:${single.nodeId}}`;
  return text;
}
