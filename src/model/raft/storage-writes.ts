/*
 * Raft's exchange with storage: builds MsgStorageAppend and MsgStorageApply for asynchronous storage writes, and handles the
 * reports that entries are stored or applied.
 * The arguments of `newMessage` are: type, from, to, term, logTerm, index, entries, commit.
 */

import { LEAVE_JOINT } from './confchange/conf-change.ts';
import { totalEncodedBytes, totalPayloadBytes } from './entry-size.ts';
import { NO_MESSAGES, newMessage, withMessage } from './message.ts';
import type { Raft } from './raft.ts';
import { normalEntry, propose } from './replication.ts';
import { describeConfiguration } from './tracker/configuration.ts';
import { APPEND_THREAD, APPLY_THREAD, type Entry, type Message, NONE, type Ready } from './types.ts';

/** The part of a Ready that the storage threads handle (asynchronous storage writes). */
type StorageWork = Pick<Ready, 'entries' | 'hardState' | 'snapshot' | 'committedEntries'>;

/** Adds the work for the storage threads, each with the responses to deliver when it is done. */
export function addStorageMessages(raft: Raft, work: StorageWork): void {
  const { entries, hardState, snapshot, committedEntries } = work;
  const { id } = raft;
  let responses = raft.messagesAfterAppend;
  if (entries.length > 0 || hardState !== undefined || snapshot !== undefined || responses.length > 0) {
    raft.messagesAfterAppend = NO_MESSAGES;
    // Needed even if this Ready has no entries. The response to an earlier write may have been dropped when the term
    // changed, and this later one then confirms that write too.
    const hasUnstable = raft.log.unstable.entries.length > 0;
    if (hasUnstable || snapshot !== undefined) {
      const index = hasUnstable ? raft.log.lastIndex() : 0;
      const logTerm = hasUnstable ? raft.log.lastTerm() : 0;
      const stored = newMessage('MsgStorageAppendResp', APPEND_THREAD, id, raft.term, logTerm, index);
      stored.snapshot = snapshot;
      responses = withMessage(responses, stored);
    }
    const term = hardState?.term ?? 0;
    const append = newMessage('MsgStorageAppend', id, APPEND_THREAD, term, 0, 0, entries, hardState?.commit ?? 0);
    append.vote = hardState?.vote ?? NONE;
    append.snapshot = snapshot;
    append.responses = responses;
    raft.messages = withMessage(raft.messages, append);
  }
  if (committedEntries.length > 0) {
    const apply = newMessage('MsgStorageApply', id, APPLY_THREAD, 0, 0, 0, committedEntries);
    apply.responses = [newMessage('MsgStorageApplyResp', APPLY_THREAD, id, 0, 0, 0, committedEntries)];
    raft.messages = withMessage(raft.messages, apply);
  }
}

/** What storage has written: entries up to (index, logTerm), 0 for none, and perhaps a snapshot. */
export type StoredWrite = Pick<Message, 'term' | 'index' | 'logTerm' | 'snapshot'>;

/** Marks a finished write as stable, except entries from a write of an earlier term, which a write in flight may overwrite. */
export function handleStored(raft: Raft, { term, index, logTerm, snapshot }: StoredWrite): void {
  const { unstable } = raft.log;
  if (index !== 0 && raft.rules.trustsStoredWrite(raft, term)) unstable.stableTo(index, logTerm);
  else if (index !== 0) {
    raft.info?.(
      `[term: ${raft.term}] ignored entry appends from a MsgStorageAppendResp message with lower term [term: ${term}]`,
    );
  }
  if (snapshot === undefined) return;
  unstable.stableSnapshotTo(snapshot.index);
  appliedTo(raft, snapshot.index, 0);
}

export function entriesApplied(raft: Raft, entries: readonly Entry[]): void {
  if (entries.length === 0) return;
  appliedTo(raft, entries[entries.length - 1]!.index, totalEncodedBytes(entries));
  if (raft.uncommittedBytes > 0)
    raft.uncommittedBytes = Math.max(0, raft.uncommittedBytes - totalPayloadBytes(entries));
}

/**
 * Notes that entries up to `index` are applied; a leader may then leave a joint configuration by itself.
 *
 * @param bytes encoded size of the entries acknowledged; 0 after a snapshot
 */
function appliedTo(raft: Raft, index: number, bytes: number): void {
  raft.log.appliedTo(Math.max(index, raft.log.applied), bytes);
  if (raft.state !== 'StateLeader' || !raft.rules.mayLeaveJoint(raft)) return;
  const description = raft.info === undefined ? '' : describeConfiguration(raft.tracker.configuration);
  // It has no payload, so no size limit can refuse it.
  const leave: Entry = { ...normalEntry(0, 0, undefined, 0), type: 'EntryConfChangeV2', confChange: LEAVE_JOINT };
  const error = propose(raft, raft.id, [leave]);
  const line = `initiating automatic transition out of joint configuration ${description}`;
  if (error === undefined) raft.config.logger?.('INFO', line);
  else raft.config.logger?.('DEBUG', `not ${line}: ${error}`);
}
