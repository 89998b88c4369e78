import { hup } from './elections.ts';
import { newMessage } from './message.ts';
import type { Raft } from './raft.ts';
import { maybeSendAppend } from './replication.ts';
import type { Progress } from './tracker/progress.ts';
import { hex, type MemberId, type Message, NONE } from './types.ts';

/**
 * Starts to transfer leadership to `transferee`: at once if it has our whole log, otherwise once it has caught up.
 *
 * Until then, proposals are dropped. A transfer that takes an election timeout is given up. Source: Raft thesis §3.10.
 */
export function startTransfer(raft: Raft, transferee: MemberId, peer: Progress): void {
  if (peer.isLearner) {
    raft.debug?.('is learner. Ignored transferring leadership');
    return;
  }
  const previous = raft.leadTransferee;
  if (previous !== NONE) {
    if (previous === transferee) {
      raft.info?.(
        `[term ${raft.term}] transfer leadership to ${hex(transferee)} is in progress, ignores request to same node ${hex(transferee)}`,
      );
      return;
    }
    raft.leadTransferee = NONE;
    raft.info?.(`[term ${raft.term}] abort previous transferring leadership to ${hex(previous)}`);
  }
  if (transferee === raft.id) {
    raft.debug?.('is already leader. Ignored transferring leadership to self');
    return;
  }
  raft.info?.(`[term ${raft.term}] starts to transfer leadership to ${hex(transferee)}`);
  raft.electionElapsed = 0;
  raft.leadTransferee = transferee;
  if (raft.rules.mayTakeOver(raft, peer)) {
    sendTimeoutNow(raft, transferee);
    raft.info?.(
      `sends MsgTimeoutNow to ${hex(transferee)} immediately as ${hex(transferee)} already has up-to-date log`,
    );
  } else {
    maybeSendAppend(raft, transferee, peer, true);
  }
}

/** Completes a transfer if the transferee has acknowledged the whole log. */
export function continueTransfer(raft: Raft, from: MemberId, peer: Progress): void {
  if (from !== raft.leadTransferee || !raft.rules.mayTakeOver(raft, peer)) return;
  raft.info?.(`sent MsgTimeoutNow to ${hex(from)} after received MsgAppResp`);
  sendTimeoutNow(raft, from);
}

/** A follower forwards MsgTransferLeader to the leader. The sender of that message is the transferee. */
export function forwardTransfer(raft: Raft, transferee: MemberId): void {
  if (raft.lead === NONE) {
    raft.info?.(`no leader at term ${raft.term}; dropping leader transfer msg`);
    return;
  }
  raft.send(newMessage('MsgTransferLeader', transferee, raft.lead, raft.term));
}

/** The leader asks us to take over: campaign regardless of leases, without a pre-vote, since we are clearly not cut off. */
export function handleTimeoutNow(raft: Raft, message: Message): void {
  raft.info?.(
    `[term ${raft.term}] received MsgTimeoutNow from ${hex(message.from)} and starts an election to get leadership.`,
  );
  if (raft.rules.mayCampaign(raft, true)) hup(raft, 'transfer', { kind: 'leader-transfer', from: message.from });
}

function sendTimeoutNow(raft: Raft, to: MemberId): void {
  raft.send(newMessage('MsgTimeoutNow', raft.id, to, raft.term));
}
