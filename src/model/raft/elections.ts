/*
 * Raft's ticks, role changes, campaigns and votes, as in etcd-io/raft's raft.go. `raft.rules` holds the decisions that a test
 * or plug-in can replace. `raft.publish` reports to observers, and `raft.cause` tells them why a role has changed.
 */

import { violated } from '../../engine/index.ts';
import type { RoleCause } from './events.ts';
import { newMessage } from './message.ts';
import { jointIds } from './quorum/joint.ts';
import type { Raft } from './raft.ts';
import { appendEmptyEntry, broadcastAppend } from './replication.ts';
import { CAMPAIGN_TRANSFER } from './rules.ts';
import { hex, type MemberId, type Message, NONE, type RaftState } from './types.ts';

/** Time passes: a follower that no longer hears from a leader campaigns, and a leader sends heartbeats. */
export function tick(raft: Raft): void {
  if (raft.state === 'StateLeader') tickLeader(raft);
  else tickFollower(raft);
}

function tickFollower(raft: Raft): void {
  raft.electionElapsed++;
  if (raft.electionElapsed < raft.electionTimeout || !raft.rules.isPromotable(raft)) return;
  if (!raft.rules.mayCampaign(raft, false)) return;
  raft.electionElapsed = 0;
  hup(raft, raft.config.preVote ? 'pre-election' : 'election', { kind: 'election-timeout' });
}

function tickLeader(raft: Raft): void {
  raft.heartbeatElapsed++;
  raft.electionElapsed++;
  if (raft.electionElapsed >= raft.config.electionTick) {
    raft.electionElapsed = 0;
    if (raft.config.checkQuorum) checkQuorum(raft);
    // A transfer that takes a whole election timeout has failed, and proposals are accepted again.
    if (raft.state === 'StateLeader') raft.leadTransferee = NONE;
  }
  if (raft.state !== 'StateLeader' || raft.heartbeatElapsed < raft.config.heartbeatTick) return;
  raft.heartbeatElapsed = 0;
  raft.broadcastHeartbeat();
}

/** Makes the leader step down if no quorum has answered for an election timeout. Source: Raft thesis §6.2. */
function checkQuorum(raft: Raft): void {
  if (!raft.rules.isQuorumActive(raft)) {
    raft.warn?.('stepped down to follower since quorum is not active');
    becomeFollower(raft, raft.term, NONE, { kind: 'no-quorum' });
  }
  const { ids, peers } = raft.tracker;
  for (let i = 0; i < ids.length; i++) {
    if (ids[i] !== raft.id) peers[i]!.recentActive = false;
  }
}

/** A pre-vote, an election after a timeout, or one that the leader asked for. */
type Campaign = 'pre-election' | 'election' | 'transfer';

/** @param cause the reason for the change, for observers */
export function becomeFollower(raft: Raft, term: number, lead: MemberId, cause?: RoleCause): void {
  raft.cause = cause;
  raft.reset(term);
  raft.lead = lead;
  become(raft, 'StateFollower', 'follower');
}

function become(raft: Raft, state: RaftState, role: string): void {
  raft.state = state;
  raft.info?.(`became ${role} at term ${raft.term}`);
  raft.publish?.({ kind: 'raft-became' });
}

function becomeCandidate(raft: Raft): void {
  if (raft.state === 'StateLeader') violated('a leader became candidate', raft.facts());
  raft.reset(raft.term + 1);
  raft.vote = raft.id;
  become(raft, 'StateCandidate', 'candidate');
}

function becomePreCandidate(raft: Raft): void {
  if (raft.state === 'StateLeader') violated('a leader became pre-candidate', raft.facts());
  // The term and the vote stay the same until the real election.
  raft.tracker.resetVotes();
  raft.lead = NONE;
  become(raft, 'StatePreCandidate', 'pre-candidate');
}

function becomeLeader(raft: Raft): void {
  if (raft.state === 'StateFollower') violated('a follower became leader', raft.facts());
  raft.reset(raft.term);
  raft.lead = raft.id;
  raft.state = 'StateLeader';
  const self = raft.tracker.progress(raft.id);
  if (self === undefined) violated('a leader is no member', raft.facts());
  self.becomeReplicate();
  self.recentActive = true;
  // There may be a configuration change anywhere in the tail, before the empty entry.
  raft.pendingConfIndex = raft.log.lastIndex();
  raft.publish?.({ kind: 'raft-became' });
  appendEmptyEntry(raft);
  raft.info?.(`became leader at term ${raft.term}`);
}

/** Starts a campaign unless this member leads, may not lead, or has a committed configuration change to apply. */
export function hup(raft: Raft, campaign: Campaign, cause: RoleCause): void {
  if (raft.state === 'StateLeader') {
    raft.debug?.('ignoring MsgHup because already leader');
    return;
  }
  if (!raft.rules.isPromotable(raft)) {
    raft.warn?.('is unpromotable and can not campaign');
    return;
  }
  if (raft.rules.mustApplyBeforeCampaign(raft)) {
    raft.warn?.(`cannot campaign at term ${raft.term} since there are still pending configuration changes to apply`);
    return;
  }
  raft.info?.(`is starting a new election at term ${raft.term}`);
  raft.cause = cause;
  runCampaign(raft, campaign);
}

function runCampaign(raft: Raft, campaign: Campaign): void {
  if (campaign === 'pre-election') becomePreCandidate(raft);
  else becomeCandidate(raft);
  const type = campaign === 'pre-election' ? 'MsgPreVote' : 'MsgVote';
  const term = campaign === 'pre-election' ? raft.term + 1 : raft.term;
  const context = campaign === 'transfer' ? CAMPAIGN_TRANSFER : undefined;
  const index = raft.log.lastIndex();
  const logTerm = raft.log.lastTerm();
  for (const id of jointIds(raft.tracker.configuration.voters)) {
    if (id === raft.id) {
      // This member's own vote counts once it is stored, like any other.
      raft.sendAfterAppend(newMessage(type === 'MsgVote' ? 'MsgVoteResp' : 'MsgPreVoteResp', raft.id, id, term));
      continue;
    }
    raft.info?.(`[logterm: ${logTerm}, index: ${index}] sent ${type} request to ${hex(id)} at term ${raft.term}`);
    const request = newMessage(type, raft.id, id, term, logTerm, index);
    request.context = context;
    raft.send(request);
  }
}

export function handleVoteRequest(raft: Raft, request: Message): void {
  const { from, type } = request;
  const grant = raft.rules.mayVote(raft, request) && raft.rules.isLogNewEnough(raft, request);
  raft.info?.(
    `${describeOwnLog(raft)} ${grant ? `cast ${type} for` : `rejected ${type} from`} ${describeRequest(request)} at term ${raft.term}`,
  );
  const responseType = type === 'MsgVote' ? 'MsgVoteResp' : 'MsgPreVoteResp';
  // The response to a pre-vote needs the term of the request. Otherwise the candidate would consider it outdated.
  const response = newMessage(responseType, raft.id, from, grant ? request.term : raft.term);
  response.reject = !grant;
  raft.sendAfterAppend(response);
  if (grant && type === 'MsgVote') raft.rules.voteGranted(raft, from);
}

/** `[logterm: 2, index: 7, vote: 0]` */
export function describeOwnLog(raft: Raft): string {
  return `[logterm: ${raft.log.lastTerm()}, index: ${raft.log.lastIndex()}, vote: ${hex(raft.vote)}]`;
}

/** `2 [logterm: 2, index: 7]` */
export function describeRequest(request: Message): string {
  return `${hex(request.from)} [logterm: ${request.logTerm}, index: ${request.index}]`;
}

export function handleVoteResponse(raft: Raft, response: Message): void {
  const { from, type } = response;
  raft.info?.(`received ${type}${response.reject ? ' rejection' : ''} from ${hex(from)} at term ${raft.term}`);
  raft.tracker.recordVote(from, !response.reject);
  if (raft.info !== undefined) {
    const { granted, rejected } = raft.tracker.tally();
    raft.info(`has received ${granted} ${type} votes and ${rejected} vote rejections`);
  }
  const result = raft.rules.electionResult(raft);
  if (result === 'VoteLost') {
    becomeFollower(raft, raft.term, NONE, { kind: 'election-lost' });
  } else if (result === 'VoteWon') {
    if (raft.state === 'StatePreCandidate') {
      raft.cause = { kind: 'pre-vote-won' };
      runCampaign(raft, 'election');
    } else {
      becomeLeader(raft);
      broadcastAppend(raft);
    }
  }
}
