/*
 * What the balancer `follow-leader` decides: which member gets a call, when to ask who leads, and whose streams to end.
 * follow-tracker.ts tells a `FollowState` what has happened, and carries out its reactions. Nothing here has a clock or a connection.
 *
 * The real balancer has the same rules in balancer/internal/decision/decision.go. Both run the cases in
 * balancer/testdata/decisions.json, so change the two together.
 *
 * Terms:
 * - A *poll* asks every connected member for its Status, which names the leader.
 * - A member is *silent* from the moment its Status times out until it responds again or its connection is lost.
 * - The *rotation* is the set of members over which round robin spreads what does not go to the leader.
 *
 * Example: the leader m1 hangs. A call waits for it, so `callSlow` asks for a poll. m2 and m3 respond, and m1's Status times out.
 * `timedOut` then takes m1 out of the rotation, and asks to end its streams, which the clients resume at m2 and m3.
 */

import type { StatusCode } from '../api/index.js';

/** What a member says about the leader. */
export interface LeaderClaim {
  /** Undefined if the member knows no leader. */
  readonly leader: string | undefined;
  readonly term: number;
  readonly appliedIndex: number;
}

/** What the caller has to do after an event. */
export interface Reaction {
  /** Poll now, ahead of the regular poll. */
  readonly poll: boolean;
  /** End the streams of the member that the event was about. */
  readonly endStreams?: boolean;
}

interface MemberState {
  isConnected: boolean;
  /** Whether a Status call is in flight. */
  isAsked: boolean;
  /** Whether the last Status call on the present connection succeeded. */
  isHealthy: boolean;
  isSilent: boolean;
  /** Its last response. */
  claim: LeaderClaim | undefined;
  /** The value of `FollowState.responses` when the member was last asked, and when it last responded. */
  askedAt: number;
  respondedAt: number;
}

/** One program's view of its cluster. */
export class FollowState {
  private readonly members = new Map<string, MemberState>();
  /** The most credible response that named a leader. */
  private best: LeaderClaim | undefined = undefined;
  /** The highest term in any response, to a poll or to a call. */
  private highestTerm = 0;
  /** Counts the responses to polls. It orders events without a clock. */
  private responses = 0;

  constructor(endpoints: readonly string[]) {
    for (const endpoint of endpoints) {
      const flags = { isConnected: false, isAsked: false, isHealthy: false, isSilent: false };
      this.members.set(endpoint, { ...flags, claim: undefined, askedAt: 0, respondedAt: 0 });
    }
  }

  /** The leader, if it is known and can be used. */
  get leader(): string | undefined {
    const { best } = this;
    if (best?.leader === undefined) return undefined;

    // The followers may still follow a leader that this program cannot reach, or that has just stepped down.
    const member = this.members.get(best.leader);
    if (member?.claim === undefined || !member.isHealthy || !member.isConnected) return undefined;
    const hasSteppedDown = member.claim.leader === undefined && member.claim.term >= best.term;
    return hasSteppedDown ? undefined : best.leader;
  }

  isSilent(endpoint: string): boolean {
    return this.member(endpoint).isSilent;
  }

  hasEverResponded(endpoint: string): boolean {
    return this.member(endpoint).claim !== undefined;
  }

  /** Whether a poll should ask this member. If so, the caller has to report the outcome with `responded`, `failed` or `timedOut`. */
  beginAsking(endpoint: string): boolean {
    const member = this.member(endpoint);
    if (!member.isConnected || member.isAsked) return false;
    member.isAsked = true;
    member.askedAt = this.responses;
    return true;
  }

  responded(endpoint: string, claim: LeaderClaim): Reaction {
    const member = this.member(endpoint);
    member.isAsked = false;
    member.isHealthy = true;
    member.isSilent = false;
    member.claim = claim;
    member.respondedAt = ++this.responses;

    this.highestTerm = Math.max(this.highestTerm, claim.term);
    if (claim.leader !== undefined && (this.best === undefined || !isOlder(claim, this.best))) this.best = claim;
    return { poll: this.awaitsLeader() };
  }

  /**
   * A Status call has ended with an error. Only the loss of the leader calls for a poll. Otherwise a cluster that refuses every
   * Status would be polled without pause.
   */
  failed(endpoint: string): Reaction {
    const wasLeader = this.leader === endpoint;
    const member = this.member(endpoint);
    member.isAsked = false;
    member.isHealthy = false;
    member.isSilent = false;
    return { poll: wasLeader };
  }

  /** A Status call got no response in time. */
  timedOut(endpoint: string): Reaction {
    const { poll } = this.failed(endpoint);
    const member = this.member(endpoint);
    if (!member.isConnected) return { poll };
    member.isSilent = true;

    // If no other member has responded meanwhile, the trouble may be this program's own, and moving streams would not help.
    const hasOtherResponded = [...this.members.values()].some(
      (other) => other.isConnected && other.isHealthy && other.respondedAt > member.askedAt,
    );
    return { poll, endStreams: hasOtherResponded };
  }

  connected(endpoint: string): Reaction {
    this.member(endpoint).isConnected = true;
    return { poll: true };
  }

  disconnected(endpoint: string): Reaction {
    const member = this.member(endpoint);
    member.isConnected = false;
    member.isHealthy = false;
    member.isSilent = false;
    return { poll: true };
  }

  /** The response to a call has this term in its header. Each new term calls for one poll. */
  sawTerm(term: number): Reaction {
    const isNew = term > this.highestTerm;
    if (isNew) this.highestTerm = term;
    return { poll: isNew };
  }

  /** A call has waited too long for this member. */
  callSlow(endpoint: string): Reaction {
    return { poll: this.leader === endpoint };
  }

  /** Most codes are the application's affair, such as a compacted revision, and say nothing about who leads. */
  callFailed(endpoint: string, code: StatusCode): Reaction {
    return { poll: (code === 'Unavailable' || code === 'DeadlineExceeded') && this.leader === endpoint };
  }

  /** Whether another poll might find a usable leader. It would not if the leader is not among the endpoints. */
  private awaitsLeader(): boolean {
    if (this.leader !== undefined) return false;
    const claimed = this.best?.leader;
    // Real members name the leader by its ID, and only the leader's own response links that ID to an endpoint.
    return claimed === undefined || this.members.get(claimed)?.claim !== undefined;
  }

  private member(endpoint: string): MemberState {
    return this.members.get(endpoint)!;
  }
}

/** The higher term wins, since a deposed leader may not know yet. Within one term, the member that has applied more wins. */
function isOlder(claim: LeaderClaim, other: LeaderClaim): boolean {
  if (claim.term !== other.term) return claim.term < other.term;
  return claim.appliedIndex < other.appliedIndex;
}
