/*
 * The property "Leader Steps Down": with CheckQuorum, a leader that no quorum of voters answers gives up its role in bounded time.
 * Raft's safety does not need this, but etcd does, since a deposed leader renews leases and holds its clients until it steps down.
 * The caller reports every member's ticks, messages and state changes to one `StepDownRule` per run.
 *
 * Time is counted in the leader's own ticks, so pauses, slow disks and drifting clocks raise no alarm. A leader looks for a quorum once
 * per election timeout, and counts the answers since its previous look. An answer can therefore keep it in office for two timeouts.
 * The count starts again at its election, at a leadership transfer and at a membership change, which all postpone the next look or
 * give new voters the benefit of the doubt. Source: Raft thesis §6.2; etcd-io/raft, tickHeartbeat and MsgCheckQuorum.
 *
 * Example: m1 leads m2 and m3 with an election timeout of 10 ticks, and last hears from either at its tick 37. It must be a follower
 * after its tick 57.
 */

import type { VoterSet } from '../model/etcd/index.ts';
import type { MemberState } from '../model/raft/member-state.ts';
import { type MemberId, NONE } from '../model/raft/types.ts';
import { describeVoters, isQuorum } from './invariants/quorum.ts';

export const LEADER_STEPS_DOWN = 'Leader Steps Down';

/** What the rule needs to know of a member's Raft. */
export type LeadershipState = Pick<MemberState, 'state' | 'term' | 'leadTransferee'>;

/** One member, as far as the rule has seen it. */
interface WatchedMember {
  /** The term in which it leads; 0 if it does not lead. */
  leadsTerm: number;
  transferee: MemberId;
  voters: VoterSet;
  ticks: number;
  /** The tick at which the count last started again. */
  countsFrom: number;
  /** By peer: the tick after which its latest answer arrived. */
  readonly answeredAt: Map<string, number>;
}

export class StepDownRule {
  /** How often a leader has gone a whole election timeout without a quorum, and so had to step down soon. */
  occasions = 0;
  private readonly electionTicks: number;
  private readonly members = new Map<string, WatchedMember>();

  constructor(electionTicks: number) {
    this.electionTicks = electionTicks;
  }

  /** Call this whenever the member's Raft has done anything. */
  update(name: string, { state, term, leadTransferee: transferee }: LeadershipState): void {
    const member = this.memberNamed(name);
    const leadsTerm = state === 'StateLeader' ? term : 0;
    const startsTransfer = transferee !== NONE && transferee !== member.transferee;
    if (leadsTerm !== member.leadsTerm || startsTransfer) member.countsFrom = member.ticks;
    member.leadsTerm = leadsTerm;
    member.transferee = transferee;
  }

  configured(name: string, voters: VoterSet): void {
    const member = this.memberNamed(name);
    member.voters = voters;
    member.countsFrom = member.ticks;
  }

  /** The member's Raft is given a message. Any message in the leader's own term counts as an answer. */
  received(name: string, { from, term }: { readonly from: string; readonly term: number }): void {
    const member = this.memberNamed(name);
    if (term !== 0 && term === member.leadsTerm) member.answeredAt.set(from, member.ticks);
  }

  /**
   * The member's Raft has ticked, and is now in this state.
   *
   * @returns the text of the violation, if the member should have stepped down by now
   */
  ticked(name: string, state: LeadershipState): string | undefined {
    const member = this.memberNamed(name);
    member.ticks++;
    if (member.leadsTerm !== 0 && !this.hasQuorum(name, this.electionTicks)) this.occasions++;
    this.update(name, state);

    const limitTicks = 2 * this.electionTicks;
    if (member.leadsTerm === 0 || this.hasQuorum(name, limitTicks)) return undefined;
    const peers = [...member.answeredAt.keys()].filter((peer) => this.hasAnswered(member, peer, limitTicks)).sort();
    return (
      `${name} still leads term ${member.leadsTerm}, though ${peers.length === 0 ? 'nobody' : `only ${peers.join(', ')}`} ` +
      `answered it in two election timeouts (${limitTicks} ticks); the voters are ${describeVoters(member.voters)}`
    );
  }

  /** Whether a quorum has answered within so many ticks, or the count has started again since then. */
  private hasQuorum(name: string, withinTicks: number): boolean {
    const member = this.memberNamed(name);
    if (member.ticks - member.countsFrom < withinTicks) return true;
    return isQuorum(member.voters, (voter) => voter === name || this.hasAnswered(member, voter, withinTicks));
  }

  private hasAnswered({ ticks, answeredAt }: WatchedMember, peer: string, withinTicks: number): boolean {
    return ticks - (answeredAt.get(peer) ?? Number.NEGATIVE_INFINITY) < withinTicks;
  }

  private memberNamed(name: string): WatchedMember {
    let member = this.members.get(name);
    if (member === undefined) {
      const voters = { voters: [], votersOutgoing: [] };
      member = { leadsTerm: 0, transferee: NONE, voters, ticks: 0, countsFrom: 0, answeredAt: new Map() };
      this.members.set(name, member);
    }
    return member;
  }
}
