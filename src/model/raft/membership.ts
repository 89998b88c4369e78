/*
 * Applies configuration changes to a Raft node. A `Membership` is a configuration together with the Progress of its members.
 * `raft.rules` holds the decisions that a test or plug-in can replace.
 */

import { violated } from '../../engine/index.ts';
import { type ChangeContext, enterJoint, leaveJoint, type Membership, simple } from './confchange/changer.ts';
import { kindOf, leavesAutomatically } from './confchange/conf-change.ts';
import { restore } from './confchange/restore.ts';
import { zeroIsUnlimited } from './config.ts';
import { becomeFollower } from './elections.ts';
import type { RaftLog } from './log.ts';
import { isVoter } from './quorum/joint.ts';
import type { Raft } from './raft.ts';
import { broadcastAppend } from './replication.ts';
import { describeConfiguration, toConfState } from './tracker/configuration.ts';
import { type ConfChangeV2, type ConfState, type Entry, NONE } from './types.ts';

export function changeContext(raft: Raft): ChangeContext {
  const { maxInflightMsgs, maxInflightBytes } = raft.config;
  const newInflights = () => raft.rules.newInflights(maxInflightMsgs, zeroIsUnlimited(maxInflightBytes));
  return { lastIndex: raft.log.lastIndex(), newInflights };
}

/**
 * Makes an applied configuration change take effect at this node.
 *
 * @throws InvariantError if the change cannot follow the configuration in force
 */
export function applyConfChange(raft: Raft, change: ConfChangeV2): ConfState {
  const from = { configuration: raft.tracker.configuration, progress: raft.tracker.byId };
  return installMembership(raft, membershipAfterOrThrow(raft, from, change));
}

/** Whether a change can follow the configuration in force. */
export function canApplyConfChange(raft: Raft, change: ConfChangeV2): boolean {
  const from = { configuration: raft.tracker.configuration, progress: raft.tracker.byId };
  return typeof membershipAfter(from, changeContext(raft), change) !== 'string';
}

/** The result of applying a change to `before`, without changing the node. */
export function confStateAfter(raft: Raft, before: ConfState, change: ConfChangeV2): ConfState {
  return toConfState(membershipAfterOrThrow(raft, restore(before, changeContext(raft)), change).configuration);
}

function membershipAfterOrThrow(raft: Raft, from: Membership, change: ConfChangeV2): Membership {
  const to = membershipAfter(from, changeContext(raft), change);
  if (typeof to === 'string') violated(`a configuration change cannot be applied: ${to}`, raft.facts());
  return to;
}

/** The membership after a change, or etcd's error text if the change is impossible. */
function membershipAfter(from: Membership, context: ChangeContext, change: ConfChangeV2): Membership | string {
  const kind = kindOf(change);
  if (kind === 'leave-joint') return leaveJoint(from, context);
  if (kind === 'enter-joint') return enterJoint(from, context, change.changes, leavesAutomatically(change));
  return simple(from, context, change.changes);
}

/** The last committed entry that changes the configuration, as far back as the log goes. */
function newestCommittedChange(log: RaftLog): Entry | undefined {
  const entries = log.slice(log.firstIndex(), log.committed + 1, Number.POSITIVE_INFINITY);
  return entries === 'compacted' ? undefined : entries.findLast(({ confChange }) => confChange !== undefined);
}

/** Makes a configuration take effect. A leader also does what the change requires. etcd: raft.switchToConfig. */
export function installMembership(raft: Raft, to: Membership): ConfState {
  const { tracker } = raft;
  raft.publish?.({
    kind: 'raft-configuring',
    voters: to.configuration.voters.incoming,
    change: newestCommittedChange(raft.log),
  });
  tracker.install(to.configuration, to.progress);
  raft.info?.(`switched to configuration ${describeConfiguration(to.configuration)}`);
  const state = toConfState(to.configuration);
  if (raft.state !== 'StateLeader') return state;

  const self = tracker.progress(raft.id);
  if (self === undefined || self.isLearner) {
    // A removed leader continues to commit entries, but accepts no proposals.
    if (raft.config.stepDownOnRemoval) becomeFollower(raft, raft.term, NONE, { kind: 'removed' });
    return state;
  }
  if (state.voters.length === 0) return state;

  // New members do not have to wait for a heartbeat or the next proposal.
  broadcastAppend(raft, raft.rules.commitsAfterConfChange(raft) && raft.maybeCommit());
  if (raft.leadTransferee !== NONE && !isVoter(to.configuration.voters, raft.leadTransferee))
    raft.leadTransferee = NONE;
  return state;
}
