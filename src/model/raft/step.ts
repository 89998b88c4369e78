/*
 * Dispatches an incoming Raft message by its term and the member's role, like etcd-io/raft's Step. `raft.rules` holds the
 * decisions that a test or plug-in can replace. `raft.publish` reports to observers, if there are any.
 */

import { becomeFollower, describeOwnLog, describeRequest, handleVoteRequest, handleVoteResponse } from './elections.ts';
import { newMessage } from './message.ts';
import type { Raft } from './raft.ts';
import { forwardReadIndex, handleReadConfirmation, leaderReadIndex } from './reads.ts';
import { handleAppend, handleAppendResponse, maybeSendAppend, propose } from './replication.ts';
import { handleSnapshot, handleSnapshotStatus } from './snapshots.ts';
import { entriesApplied, handleStored } from './storage-writes.ts';
import type { Progress } from './tracker/progress.ts';
import { continueTransfer, forwardTransfer, handleTimeoutNow, startTransfer } from './transfer.ts';
import { hex, type Message, NONE, type StepError } from './types.ts';

export function step(raft: Raft, message: Message): StepError {
  const { publish } = raft;
  if (publish === undefined) return dispatch(raft, message);
  const asksForVote = message.type === 'MsgVote' && message.term > raft.term;
  publish({ kind: 'raft-stepping', message, leaseHeld: asksForVote && raft.rules.isLeaseHeld(raft, message) });
  const error = dispatch(raft, message);
  publish({ kind: 'raft-stepped' });
  return error;
}

/** Compares the terms first. After that, the role decides. */
function dispatch(raft: Raft, message: Message): StepError {
  // Term 0 marks messages without a term: proposals, reads and local messages.
  if (message.term !== 0 && message.term !== raft.term) {
    if (message.term > raft.term) {
      if (!handleHigherTerm(raft, message)) return undefined;
    } else if (raft.rules.ignoresLowerTerm(raft, message)) {
      answerLowerTerm(raft, message);
      return undefined;
    }
  }
  switch (message.type) {
    case 'MsgStorageAppendResp':
      handleStored(raft, message);
      return undefined;
    case 'MsgStorageApplyResp':
      entriesApplied(raft, message.entries);
      return undefined;
    case 'MsgVote':
    case 'MsgPreVote':
      handleVoteRequest(raft, message);
      return undefined;
    case 'MsgProp':
      return propose(raft, message.from, message.entries);
    default:
      if (raft.state === 'StateLeader') stepLeader(raft, message);
      else if (raft.state === 'StateFollower') stepFollower(raft, message);
      else stepCandidate(raft, message);
      return undefined;
  }
}

/** False if the message is ignored: a vote request during a leader's lease. */
function handleHigherTerm(raft: Raft, message: Message): boolean {
  const { type, from, term } = message;
  if ((type === 'MsgVote' || type === 'MsgPreVote') && raft.rules.isLeaseHeld(raft, message)) {
    raft.info?.(
      `${describeOwnLog(raft)} ignored ${type} from ${describeRequest(message)} at term ${raft.term}: lease is not expired (remaining ticks: ${raft.config.electionTick - raft.electionElapsed})`,
    );
    return false;
  }
  if (!raft.rules.yieldsToHigherTerm(raft, message)) return true;
  raft.info?.(`[term: ${raft.term}] received a ${type} message with higher term from ${hex(from)} [term: ${term}]`);
  // Only a leader sends these three.
  const isLeader = type === 'MsgApp' || type === 'MsgHeartbeat' || type === 'MsgSnap';
  becomeFollower(raft, term, isLeader ? from : NONE, { kind: 'higher-term', from, message: type });
  return true;
}

function answerLowerTerm(raft: Raft, message: Message): void {
  const { type, from, term } = message;
  if ((raft.config.checkQuorum || raft.config.preVote) && (type === 'MsgHeartbeat' || type === 'MsgApp')) {
    // We may have been cut off and raised our term in vain. Because of that leader's lease, our vote requests are
    // ignored, so only the term of this response can make it step down and let us back in.
    raft.sendAfterAppend(newMessage('MsgAppResp', raft.id, from, raft.term));
  } else if (type === 'MsgPreVote') {
    // This tells the candidate our term, so that it does not keep asking in vain.
    raft.info?.(`${describeOwnLog(raft)} rejected ${type} from ${describeRequest(message)} at term ${raft.term}`);
    const response = newMessage('MsgPreVoteResp', raft.id, from, raft.term);
    response.reject = true;
    raft.sendAfterAppend(response);
  } else if (type === 'MsgStorageAppendResp') {
    handleStored(raft, message);
  } else {
    raft.info?.(`[term: ${raft.term}] ignored a ${type} message with lower term from ${hex(from)} [term: ${term}]`);
  }
}

function stepLeader(raft: Raft, message: Message): void {
  if (message.type === 'MsgReadIndex') {
    leaderReadIndex(raft, message);
    return;
  }
  if (message.type === 'MsgForgetLeader') return;
  const peer = raft.tracker.progress(message.from);
  if (peer === undefined) {
    raft.debug?.(`no progress available for ${hex(message.from)}`);
    return;
  }
  if (message.type === 'MsgAppResp') {
    // The transferee may just have caught up.
    if (handleAppendResponse(raft, message, peer)) continueTransfer(raft, message.from, peer);
  } else if (message.type === 'MsgHeartbeatResp') handleHeartbeatResponse(raft, message, peer);
  else if (message.type === 'MsgSnapStatus') handleSnapshotStatus(raft, message.from, peer, message.reject);
  else if (message.type === 'MsgTransferLeader') startTransfer(raft, message.from, peer);
  else if (message.type === 'MsgUnreachable') {
    // The loss of an optimistic message would go unnoticed for a long time, so probe the peer again.
    if (peer.state === 'StateReplicate') peer.becomeProbe();
    raft.debug?.(`failed to send message to ${hex(message.from)} because it is unreachable [${peer.describe()}]`);
  }
}

function handleHeartbeatResponse(raft: Raft, response: Message, peer: Progress): void {
  peer.recentActive = true;
  peer.paused = false;
  // A peer that probes or lacks entries gets a MsgApp: an earlier one may be lost.
  if (peer.match < raft.log.lastIndex() || peer.state === 'StateProbe') {
    maybeSendAppend(raft, response.from, peer, true);
  }
  handleReadConfirmation(raft, response);
}

function stepCandidate(raft: Raft, message: Message): void {
  const { type, from } = message;
  if (type === 'MsgApp' || type === 'MsgHeartbeat' || type === 'MsgSnap') {
    // Another member has won the election of this term.
    becomeFollower(raft, message.term, from);
    stepFollower(raft, message);
  } else if (type === (raft.state === 'StateCandidate' ? 'MsgVoteResp' : 'MsgPreVoteResp')) {
    handleVoteResponse(raft, message);
  } else if (type === 'MsgTimeoutNow') {
    raft.debug?.(`[term ${raft.term} state ${raft.state}] ignored MsgTimeoutNow from ${hex(from)}`);
  }
}

function stepFollower(raft: Raft, message: Message): void {
  const { type, from } = message;
  if (type === 'MsgApp' || type === 'MsgHeartbeat' || type === 'MsgSnap') {
    raft.electionElapsed = 0;
    raft.lead = from;
    if (type === 'MsgApp') handleAppend(raft, message);
    else if (type === 'MsgHeartbeat') handleHeartbeat(raft, message);
    else handleSnapshot(raft, message);
  } else if (type === 'MsgTransferLeader') forwardTransfer(raft, from);
  else if (type === 'MsgForgetLeader') forgetLeader(raft);
  else if (type === 'MsgTimeoutNow') handleTimeoutNow(raft, message);
  else if (type === 'MsgReadIndex') forwardReadIndex(raft, message);
  else if (type === 'MsgReadIndexResp') raft.readStates.push({ index: message.index, context: message.context });
}

function handleHeartbeat(raft: Raft, message: Message): void {
  raft.log.commitTo(message.commit);
  const response = newMessage('MsgHeartbeatResp', raft.id, message.from, raft.term);
  response.context = message.context;
  raft.send(response);
}

/** Has no effect with lease-based reads, which rely on followers remembering their leader. */
function forgetLeader(raft: Raft): void {
  if (raft.config.readOnlyOption === 'lease-based') {
    raft.config.logger?.('ERROR', 'ignoring MsgForgetLeader due to ReadOnlyLeaseBased');
    return;
  }
  if (raft.lead === NONE) return;
  raft.info?.(`forgetting leader ${hex(raft.lead)} at term ${raft.term}`);
  raft.lead = NONE;
}
