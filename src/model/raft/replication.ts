/*
 * Log replication, as in etcd-io/raft's raft.go. The file follows an entry: proposed, appended by the leader, sent, appended by
 * the followers, acknowledged, committed. `raft.rules` holds the decisions that a test or plug-in can replace.
 * The arguments of `newMessage` are: type, from, to, term, logTerm, index, entries, commit.
 */

import { violated } from '../../engine/index.ts';
import { describeConfChange } from './confchange/conf-change.ts';
import { totalPayloadBytes } from './entry-size.ts';
import type { RaftLog } from './log.ts';
import { NO_ENTRIES, newMessage } from './message.ts';
import type { Raft } from './raft.ts';
import { answerPostponedReads } from './reads.ts';
import { describeConfiguration } from './tracker/configuration.ts';
import type { Progress } from './tracker/progress.ts';
import { type Entry, hex, type MemberId, type Message, NONE, type StepError } from './types.ts';

/**
 * Takes proposals in any role: the leader appends and sends them at once, a follower forwards them to the leader.
 *
 * etcd: candidates drop proposals, and so do followers that know no leader. A leader drops them during a transfer of its
 * leadership, after its own removal, and beyond the size limit of the uncommitted tail.
 *
 * @param from who proposed: this node, or the follower that forwarded them
 * @param proposals their term and index are ignored
 */
export function propose(raft: Raft, from: MemberId, proposals: readonly Entry[]): StepError {
  if (proposals.length === 0) violated('a MsgProp came without entries', raft.facts());
  if (raft.state !== 'StateLeader') return forward(raft, from, proposals);
  if (raft.tracker.progress(raft.id) === undefined) return 'raft proposal dropped';
  if (raft.leadTransferee !== NONE) {
    raft.debug?.(
      `[term ${raft.term}] transfer leadership to ${hex(raft.leadTransferee)} is in progress; dropping proposal`,
    );
    return 'raft proposal dropped';
  }
  if (!appendEntries(raft, checkConfChanges(raft, proposals))) return 'raft proposal dropped';
  broadcastAppend(raft);
  return undefined;
}

function forward(raft: Raft, from: MemberId, proposals: readonly Entry[]): StepError {
  if (raft.state !== 'StateFollower' || raft.lead === NONE) {
    raft.info?.(`no leader at term ${raft.term}; dropping proposal`);
    return 'raft proposal dropped';
  }
  if (raft.config.disableProposalForwarding) {
    raft.info?.(`not forwarding to leader ${hex(raft.lead)} at term ${raft.term}; dropping proposal`);
    return 'raft proposal dropped';
  }
  raft.send(newMessage('MsgProp', from, raft.lead, 0, 0, 0, proposals));
  return undefined;
}

/**
 * Checks the configuration changes among a leader's proposals; a change that is not allowed now becomes an empty normal entry.
 *
 * @returns `proposals` itself if nothing had to be replaced
 */
function checkConfChanges(raft: Raft, proposals: readonly Entry[]): readonly Entry[] {
  let checked = proposals;
  for (let i = 0; i < proposals.length; i++) {
    const change = proposals[i]!.confChange;
    if (change === undefined) continue;
    const reason = raft.config.disableConfChangeValidation ? undefined : raft.rules.refuseConfChange(raft, change);
    if (reason === undefined) {
      raft.pendingConfIndex = raft.log.lastIndex() + i + 1;
      continue;
    }
    raft.info?.(
      `ignoring conf change ${describeConfChange(change)} at config ${describeConfiguration(raft.tracker.configuration)}: ${reason}`,
    );
    checked = checked.with(i, { ...normalEntry(0, 0, undefined, 0), isRefusedChange: true });
  }
  return checked;
}

/**
 * Appends proposals to the leader's log, with its term and their indexes. Appends none of them if they would exceed the size
 * limit of the uncommitted tail. The limit never applies to an empty tail, or to entries without payload.
 *
 * @returns whether they were appended
 */
function appendEntries(raft: Raft, proposals: readonly Entry[]): boolean {
  if (!reserveUncommitted(raft, totalPayloadBytes(proposals))) return false;
  const { log, term } = raft;
  let index = log.lastIndex();
  for (const proposal of proposals) {
    index++;
    const { type, data, dataBytes, confChange } = proposal;
    const entry: Entry =
      proposal.isRefusedChange === undefined
        ? { term, index, type, data, dataBytes, confChange }
        : { ...proposal, term, index };
    raft.publish?.({ kind: 'raft-appending', entry });
    log.unstable.entries.push(entry);
  }
  acknowledgeOwn(raft, index);
  return true;
}

/** Like appendEntries, for one normal entry. */
export function appendNewEntry(raft: Raft, data: unknown, dataBytes: number): boolean {
  const entry = normalEntry(raft.term, raft.log.lastIndex() + 1, data, dataBytes);
  if (!reserveUncommitted(raft, dataBytes)) return false;
  raft.publish?.({ kind: 'raft-appending', entry });
  raft.log.unstable.entries.push(entry);
  acknowledgeOwn(raft, entry.index);
  return true;
}

/** Appends a new leader's first entry. Committing it also commits the entries of earlier terms. */
export function appendEmptyEntry(raft: Raft): void {
  if (!appendNewEntry(raft, undefined, 0)) violated('the empty entry was refused', raft.facts());
}

export function normalEntry(term: number, index: number, data: unknown, dataBytes: number): Entry {
  return { term, index, type: 'EntryNormal', data, dataBytes, confChange: undefined };
}

function reserveUncommitted(raft: Raft, bytes: number): boolean {
  if (raft.uncommittedBytes > 0 && bytes > 0 && raft.uncommittedBytes + bytes > raft.maxUncommittedBytes) {
    raft.warn?.('appending new entries to log would exceed uncommitted entry size limit; dropping proposal');
    return false;
  }
  raft.uncommittedBytes += bytes;
  return true;
}

/** The leader's own acknowledgement counts once it has stored the entries, like any other. */
function acknowledgeOwn(raft: Raft, index: number): void {
  raft.sendAfterAppend(newMessage('MsgAppResp', raft.id, raft.id, raft.term, 0, index));
}

/** @param evenIfEmpty also sends a message to peers that have all entries, to tell them the commit index */
export function broadcastAppend(raft: Raft, evenIfEmpty = true): void {
  const { ids, peers } = raft.tracker;
  for (let i = 0; i < ids.length; i++) {
    if (ids[i] !== raft.id) maybeSendAppend(raft, ids[i]!, peers[i]!, evenIfEmpty);
  }
}

/**
 * Sends a peer the entries from its `next` on, as many as fit into one message and the window. If they are compacted,
 * sends a snapshot instead. etcd: raft.maybeSendAppend.
 *
 * @returns whether a message was sent
 */
export function maybeSendAppend(raft: Raft, to: MemberId, peer: Progress, evenIfEmpty: boolean): boolean {
  if (peer.isPaused) return false;
  const { log } = raft;
  const prevIndex = peer.next - 1;
  const prevTerm = log.term(prevIndex);
  if (typeof prevTerm !== 'number') return sendSnapshot(raft, to, peer);

  let entries = NO_ENTRIES;
  // Even with a full window, a message may carry the commit index.
  if (peer.state !== 'StateReplicate' || !peer.inflights.full) {
    const found = log.entriesFrom(peer.next, raft.config.maxSizePerMsg);
    if (typeof found === 'string') return evenIfEmpty && sendSnapshot(raft, to, peer);
    entries = found;
  }
  if (entries.length === 0 && !evenIfEmpty) return false;

  raft.send(newMessage('MsgApp', raft.id, to, raft.term, prevTerm, prevIndex, entries, log.committed));
  peer.sentEntries(entries.length, totalPayloadBytes(entries));
  peer.sentCommit = log.committed;
  return true;
}

/** Sends storage's snapshot to a peer whose next entries are compacted; false if it must wait. */
function sendSnapshot(raft: Raft, to: MemberId, peer: Progress): boolean {
  if (!raft.rules.maySendSnapshot(raft, peer)) {
    raft.config.logger?.('DEBUG', `ignore sending snapshot to ${hex(to)} since it is not recently active`);
    return false;
  }
  const { log } = raft;
  const snapshot = log.snapshot();
  if (snapshot === 'snapshot-temporarily-unavailable') {
    raft.debug?.(`failed to send snapshot to ${hex(to)} because snapshot is temporarily unavailable`);
    return false;
  }
  if (snapshot.index === 0) violated('storage has compacted entries without a snapshot of them', raft.facts());
  raft.debug?.(
    `[firstindex: ${log.firstIndex()}, commit: ${log.committed}] sent snapshot[index: ${snapshot.index}, term: ${snapshot.term}] to ${hex(to)} [${peer.describe()}]`,
  );
  peer.becomeSnapshot(snapshot.index);
  raft.debug?.(`paused sending replication messages to ${hex(to)} [${peer.describe()}]`);
  const message = newMessage('MsgSnap', raft.id, to, raft.term);
  message.snapshot = snapshot;
  raft.send(message);
  return true;
}

/** Handles a leader's MsgApp at a follower. Source: Raft paper §5.3, figure 2. */
export function handleAppend(raft: Raft, message: Message): void {
  const { log } = raft;
  const { from, index } = message;
  if (index < log.committed) {
    raft.sendAfterAppend(newMessage('MsgAppResp', raft.id, from, raft.term, 0, log.committed));
    return;
  }
  const overwritten = raft.publish && firstOverwritten(log, message.entries);
  const lastNewIndex = log.maybeAppend(index, message.logTerm, message.entries);
  if (lastNewIndex >= 0) {
    if (overwritten !== undefined) raft.publish?.({ kind: 'raft-overwrote', fromIndex: overwritten });
    log.commitTo(raft.rules.followerCommit(raft, message.commit, lastNewIndex));
    const acknowledged = raft.rules.acknowledgedIndex(raft, lastNewIndex);
    raft.sendAfterAppend(newMessage('MsgAppResp', raft.id, from, raft.term, 0, acknowledged));
    return;
  }
  raft.debug?.(
    `[logterm: ${log.termOrZero(index)}, index: ${index}] rejected MsgApp [logterm: ${message.logTerm}, index: ${index}] from ${hex(from)}`,
  );
  // The hint skips all our entries with a higher term than the leader's entry at that index: none of them can match.
  const hint = log.findConflictByTerm(Math.min(index, log.lastIndex()), message.logTerm);
  const rejection = newMessage('MsgAppResp', raft.id, from, raft.term, log.termOrZero(hint), index);
  rejection.reject = true;
  rejection.rejectHint = hint;
  raft.sendAfterAppend(rejection);
}

/** Index of the first entry that the log has with another term; undefined if there is none. */
function firstOverwritten(log: RaftLog, entries: readonly Entry[]): number | undefined {
  const last = log.lastIndex();
  return entries.find(({ index, term }) => index <= last && log.termOrZero(index) !== term)?.index;
}

/** Handles a peer's MsgAppResp at the leader. True if the peer has acknowledged entries that are new to the leader. */
export function handleAppendResponse(raft: Raft, response: Message, peer: Progress): boolean {
  peer.recentActive = true;
  if (!response.reject) return handleAcknowledgement(raft, response, peer);
  handleRejection(raft, response, peer);
  return false;
}

function handleRejection(raft: Raft, response: Message, peer: Progress): void {
  const { from, index, logTerm, rejectHint } = response;
  raft.debug?.(
    `received MsgAppResp(rejected, hint: (index ${rejectHint}, term ${logTerm})) from ${hex(from)} for index ${index}`,
  );
  // None of our entries with a higher term than the follower's at the hint can match.
  const hint = logTerm > 0 ? raft.log.findConflictByTerm(rejectHint, logTerm) : rejectHint;
  if (!peer.reject(index, hint)) return;
  raft.debug?.(`decreased progress of ${hex(from)} to [${peer.describe()}]`);
  if (peer.state === 'StateReplicate') peer.becomeProbe();
  maybeSendAppend(raft, from, peer, true);
}

function handleAcknowledgement(raft: Raft, response: Message, peer: Progress): boolean {
  const { from, index } = response;
  const { log } = raft;
  if (!peer.acknowledge(index) && (peer.match !== index || peer.state !== 'StateProbe')) return false;

  if (peer.state === 'StateReplicate') {
    peer.inflights.freeThrough(index);
  } else if (peer.state === 'StateProbe') {
    peer.becomeReplicate();
  } else if (peer.match + 1 >= log.firstIndex()) {
    // The peer's log now connects to ours, whichever snapshot it was restored from.
    raft.debug?.(
      `recovered from needing snapshot, resumed sending replication messages to ${hex(from)} [${peer.describe()}]`,
    );
    peer.becomeProbe();
    peer.becomeReplicate();
  }

  if (raft.maybeCommit()) {
    answerPostponedReads(raft);
    broadcastAppend(raft);
  } else if (from !== raft.id && peer.canBumpCommit(log.committed)) {
    maybeSendAppend(raft, from, peer, true);
  }
  // One acknowledgement may have made room for several messages.
  while (from !== raft.id && maybeSendAppend(raft, from, peer, false));
  return true;
}
