import { violated } from '../../engine/index.ts';
import { restore } from './confchange/restore.ts';
import { becomeFollower } from './elections.ts';
import { changeContext, installMembership } from './membership.ts';
import { newMessage } from './message.ts';
import type { Raft } from './raft.ts';
import { isInConfState } from './tracker/configuration.ts';
import type { Progress } from './tracker/progress.ts';
import { type ConfState, hex, type MemberId, type Message, NONE, type Snapshot } from './types.ts';

/** Handles a MsgSnap at a follower: restores it, or acknowledges what the follower already has. Source: Raft paper §7. */
export function handleSnapshot(raft: Raft, message: Message): void {
  const { snapshot } = message;
  if (snapshot === undefined) violated('a MsgSnap came without a snapshot', { ...raft.facts(), from: message.from });
  const { log } = raft;
  const restored = restoreSnapshot(raft, snapshot);
  raft.info?.(
    `[commit: ${log.committed}] ${restored ? 'restored' : 'ignored'} snapshot [index: ${snapshot.index}, term: ${snapshot.term}]`,
  );
  const acknowledged = restored ? log.lastIndex() : log.committed;
  raft.sendAfterAppend(newMessage('MsgAppResp', raft.id, message.from, raft.term, 0, acknowledged));
}

/** True if the snapshot has replaced the log and the configuration; false if it had nothing new. */
function restoreSnapshot(raft: Raft, snapshot: Snapshot): boolean {
  const { log } = raft;
  const { index, term } = snapshot;
  if (!raft.rules.takesSnapshot(raft, snapshot)) return false;
  if (raft.state !== 'StateFollower') {
    raft.warn?.('attempted to restore snapshot as leader; should never happen');
    becomeFollower(raft, raft.term + 1, NONE);
    return false;
  }
  if (!isInConfState(snapshot.confState, raft.id)) {
    raft.warn?.(
      `attempted to restore snapshot but it is not in the ConfState ${describeForWarning(snapshot.confState)}; should never happen`,
    );
    return false;
  }
  if (log.matches(index, term)) {
    // We already have these entries. The snapshot only tells us that they are committed.
    raft.info?.(`${describeEnd(raft)} fast-forwarded commit to snapshot [index: ${index}, term: ${term}]`);
    log.commitTo(index);
    return false;
  }
  log.restore(snapshot);
  installMembership(raft, restore(snapshot.confState, changeContext(raft)));
  raft.info?.(`${describeEnd(raft)} restored snapshot [index: ${index}, term: ${term}]`);
  return true;
}

/** Handles the transport's report on a snapshot: probing continues, after the snapshot if it arrived. */
export function handleSnapshotStatus(raft: Raft, from: MemberId, peer: Progress, failed: boolean): void {
  if (peer.state !== 'StateSnapshot') return;
  if (failed) peer.pendingSnapshot = 0;
  peer.becomeProbe();
  raft.debug?.(
    `snapshot ${failed ? 'failed' : 'succeeded'}, resumed sending replication messages to ${hex(from)} [${peer.describe()}]`,
  );
  // Wait for an acknowledgement (finished) or a heartbeat interval (failed) before the next probe.
  peer.paused = true;
}

function describeEnd(raft: Raft): string {
  const { log } = raft;
  return `[commit: ${log.committed}, lastindex: ${log.lastIndex()}, lastterm: ${log.lastTerm()}]`;
}

/** Protobuf's text form, as etcd logs it: `voters:1 voters:2 auto_leave:false`. */
function describeForWarning(state: ConfState): string {
  const words = [
    ...state.voters.map((id) => `voters:${id}`),
    ...state.learners.map((id) => `learners:${id}`),
    ...state.votersOutgoing.map((id) => `voters_outgoing:${id}`),
    ...state.learnersNext.map((id) => `learners_next:${id}`),
    `auto_leave:${state.autoLeave}`,
  ];
  return words.join(' ');
}
