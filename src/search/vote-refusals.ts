/*
 * Says who refused whose vote, and why, in a run of `etcdsim check` that ends without a leader. Only the requests after the faults
 * have ended count, and of these only the last one between each candidate and voter.
 *
 * Raft's responses give no reason. So a request is held against the term, vote and log that the voter had stored when it responded.
 * If etcd's rules allow the vote in that state, a variant or a bug has refused it.
 *
 * Example: `m2 and m3 refuse m1's pre-vote for term 5: m1's last entry 3/2 is behind 4/2`.
 */

import type { Message } from '../model/raft/types.ts';
import { listed } from '../words/list.ts';
import type { DiagramEvent } from './diagram-rows.ts';

/** What decides a member's vote. */
interface VoterState {
  term: number;
  /** The candidate that it has voted for in `term`. */
  vote: string | undefined;
  leader: string | undefined;
  lastEntry: { readonly index: number; readonly term: number };
  /** By candidate: the latest request, if the member has not responded to it. `silence` is the likely reason, as of its arrival. */
  readonly unanswered: Map<string, { readonly request: Message; readonly silence: string | undefined }>;
}

interface Refusal {
  readonly candidate: string;
  readonly voter: string;
  readonly request: Message;
  readonly verb: 'refuse' | 'ignore';
  readonly reason: string | undefined;
}

/** One sentence for each candidate and reason. @param events all events of the run, in order */
export function voteRefusalTexts(events: readonly DiagramEvent[]): string[] {
  const sorted = lastRefusals(events).sort((a, b) => (a.candidate + a.voter < b.candidate + b.voter ? -1 : 1));
  const groups = Map.groupBy(sorted, ({ candidate, request, verb, reason }) =>
    [candidate, request.type, request.term, verb, reason].join(),
  );
  return [...groups.values()].map((group) => {
    const { candidate, request, verb, reason } = group[0]!;
    const voters = `${listed(group.map(({ voter }) => voter))} ${verb}${group.length === 1 ? 's' : ''}`;
    const kind = request.type === 'MsgPreVote' ? 'pre-vote' : 'vote';
    return `${voters} ${candidate}'s ${kind} request for term ${request.term}${reason === undefined ? '' : `: ${reason}`}`;
  });
}

function lastRefusals(events: readonly DiagramEvent[]): Refusal[] {
  const states = new Map<string, VoterState>();
  const refusals = new Map<string, Refusal>();
  for (const event of events) {
    if (event.kind === 'all-healed') refusals.clear();
    if (!('member' in event)) continue;
    const voter = event.member;
    const state = states.get(voter) ?? newState();
    states.set(voter, state);
    update(state, event);

    // A request is known to have been ignored once the candidate's next one arrives.
    if (event.kind === 'message-received' && ['MsgVote', 'MsgPreVote'].includes(event.message.type)) {
      const { from: candidate, message: request } = event;
      const ignored = state.unanswered.get(candidate);
      if (ignored !== undefined) {
        const { request, silence: reason } = ignored;
        refusals.set(`${candidate} ${voter}`, { candidate, voter, request, verb: 'ignore', reason });
      }
      state.unanswered.set(candidate, { request, silence: whyIgnored(request, state) });
    }

    if (event.kind === 'message-sent' && ['MsgVoteResp', 'MsgPreVoteResp'].includes(event.message.type)) {
      const { to: candidate, message: response } = event;
      const request = state.unanswered.get(candidate)?.request;
      state.unanswered.delete(candidate);
      if (request === undefined) continue;
      const refusal = {
        candidate,
        voter,
        request,
        verb: 'refuse',
        reason: whyRefused(candidate, request, state),
      } as const;
      if (response.reject) refusals.set(`${candidate} ${voter}`, refusal);
      // A pre-vote that is granted again does not undo the refusal of the vote that follows it.
      else if (request.type === 'MsgVote' || refusals.get(`${candidate} ${voter}`)?.request.type === 'MsgPreVote')
        refusals.delete(`${candidate} ${voter}`);
    }
  }
  return [...refusals.values()];
}

function newState(): VoterState {
  return { term: 0, vote: undefined, leader: undefined, lastEntry: { index: 0, term: 0 }, unanswered: new Map() };
}

function update(state: VoterState, event: DiagramEvent): void {
  if (event.kind === 'vote-stored') Object.assign(state, { term: event.term, vote: event.candidate });
  else if (event.kind === 'started') Object.assign(state, { term: event.term, leader: undefined });
  else if (event.kind === 'leader-changed') state.leader = event.leader;
  else if (event.kind === 'snapshot-stored') state.lastEntry = event;
  else if (event.kind === 'entries-stored') state.lastEntry = event.entries.at(-1) ?? state.lastEntry;
}

function whyIgnored(request: Message, { term, leader }: VoterState): string | undefined {
  if (request.term < term) return `term ${term} has begun`;
  return leader === undefined ? undefined : `${leader} still counts as the leader`;
}

function whyRefused(candidate: string, request: Message, { term, vote, leader, lastEntry }: VoterState): string {
  const entries = `${candidate}'s last entry ${request.index}/${request.logTerm}`;
  const own = `${lastEntry.index}/${lastEntry.term}`;
  const isBehind = (request.logTerm - lastEntry.term || request.index - lastEntry.index) < 0;
  if (isBehind) return `${entries} is behind ${own}`;
  if (request.term < term) return `term ${term} has begun`;
  if (request.term === term && vote !== candidate) {
    if (vote !== undefined) return `the vote in that term went to ${vote}`;
    if (leader !== undefined) return `${leader} leads that term`;
  }
  return `etcd would grant it, since the vote is free and ${entries} is not behind ${own}`;
}
