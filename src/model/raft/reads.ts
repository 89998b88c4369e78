import { newMessage } from './message.ts';
import type { Raft } from './raft.ts';
import { type Message, NONE } from './types.ts';

/**
 * Handles a MsgReadIndex at the leader: answers with the commit index once the leader knows that it still leads.
 *
 * A leader that has not committed in its term yet does not know how far earlier leaders had committed, so the read waits.
 * Source: Raft thesis §6.4. etcd: stepLeader.
 */
export function leaderReadIndex(raft: Raft, request: Message): void {
  if (raft.tracker.isSingleton) {
    answerRead(raft, request, raft.log.committed);
  } else if (raft.rules.mayAnswerReads(raft)) {
    confirmRead(raft, request);
  } else {
    raft.postponedReads.push(request);
  }
}

/** Forwards a follower's read to the leader. Without a leader, the read is dropped, and its client asks again. */
export function forwardReadIndex(raft: Raft, request: Message): void {
  if (raft.lead === NONE) {
    raft.info?.(`no leader at term ${raft.term}; dropping index reading msg`);
    return;
  }
  const from = request.from === NONE ? raft.id : request.from;
  const forwarded = newMessage('MsgReadIndex', from, raft.lead, 0);
  forwarded.context = request.context;
  raft.send(forwarded);
}

/** Continues the reads that waited for the first commit of the term. */
export function answerPostponedReads(raft: Raft): void {
  if (raft.postponedReads.length === 0 || !raft.rules.mayAnswerReads(raft)) return;
  const postponed = raft.postponedReads;
  raft.postponedReads = [];
  for (const request of postponed) confirmRead(raft, request);
}

/** Handles the read position in a heartbeat response: answers the reads that a quorum has confirmed by now. */
export function handleReadConfirmation(raft: Raft, response: Message): void {
  if (typeof response.context !== 'number') return;
  raft.readOnly.acknowledge(response.from, response.context);
  for (const read of raft.readOnly.release(raft.rules.confirmedReads(raft))) answerRead(raft, read.request, read.index);
}

function confirmRead(raft: Raft, request: Message): void {
  const index = raft.log.committed;
  // A lease replaces the quorum's answer.
  if (raft.rules.holdsLease(raft, request.from === NONE ? raft.id : request.from)) {
    answerRead(raft, request, index);
    return;
  }
  raft.readOnly.add({ request, index });
  raft.readOnly.acknowledge(raft.id, raft.readOnly.heartbeatContext()!);
  raft.broadcastHeartbeat();
}

function answerRead(raft: Raft, request: Message, index: number): void {
  if (request.from === NONE || request.from === raft.id) {
    raft.readStates.push({ index, context: request.context });
    return;
  }
  const response = newMessage('MsgReadIndexResp', raft.id, request.from, raft.term, 0, index);
  response.context = request.context;
  raft.send(response);
}
