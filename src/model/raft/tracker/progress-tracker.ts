import { jointVote } from '../quorum/joint.ts';
import { majorityIndex, type VoteResult } from '../quorum/majority.ts';
import type { MemberId } from '../types.ts';
import { type Configuration, EMPTY_CONFIGURATION } from './configuration.ts';
import type { Progress } from './progress.ts';

/** The active configuration, one Progress per member (this one included), and the votes of the current election. */
export class ProgressTracker {
  configuration: Configuration = EMPTY_CONFIGURATION;
  /** Ascending; `peers[i]` is the progress of `ids[i]`. Replaced as a whole, never changed in place. */
  ids: readonly MemberId[] = [];
  peers: readonly Progress[] = [];
  byId: ReadonlyMap<MemberId, Progress> = new Map();
  private incoming: Progress[] = [];
  private outgoing: Progress[] = [];
  private readonly votes = new Map<MemberId, boolean>();
  private readonly scratch: number[] = [];

  /** Takes over a checked configuration with a progress for each of its members. */
  install(configuration: Configuration, progress: ReadonlyMap<MemberId, Progress>): void {
    this.configuration = configuration;
    this.byId = progress;
    this.ids = [...progress.keys()].sort((a, b) => a - b);
    this.peers = this.ids.map((id) => progress.get(id)!);
    this.incoming = configuration.voters.incoming.map((id) => progress.get(id)!);
    this.outgoing = configuration.voters.outgoing.map((id) => progress.get(id)!);
  }

  progress(id: MemberId): Progress | undefined {
    // There are so few members that a scan is faster than the map.
    const { ids } = this;
    for (let i = 0; i < ids.length; i++) if (ids[i] === id) return this.peers[i];
    return undefined;
  }

  get isSingleton(): boolean {
    return this.incoming.length === 1 && this.outgoing.length === 0;
  }

  /** Highest index that a majority of both incoming and outgoing voters has acknowledged; Infinity without voters. */
  committed(): number {
    const incoming = this.matchQuorum(this.incoming);
    if (this.outgoing.length === 0) return incoming;
    return Math.min(incoming, this.matchQuorum(this.outgoing));
  }

  /** Whether a quorum has answered since the last check. Outgoing voters that will become learners still count. */
  quorumActive(): boolean {
    const isActive = (id: MemberId): boolean => {
      const peer = this.byId.get(id);
      return peer !== undefined && !peer.isLearner && peer.recentActive;
    };
    return jointVote(this.configuration.voters, isActive) === 'VoteWon';
  }

  resetVotes(): void {
    if (this.votes.size > 0) this.votes.clear();
  }

  /** Only a peer's first answer counts. */
  recordVote(id: MemberId, granted: boolean): void {
    if (!this.votes.has(id)) this.votes.set(id, granted);
  }

  vote(id: MemberId): boolean | undefined {
    return this.votes.get(id);
  }

  tally(): { granted: number; rejected: number } {
    let granted = 0;
    let rejected = 0;
    for (let i = 0; i < this.ids.length; i++) {
      if (this.peers[i]!.isLearner) continue;
      const vote = this.votes.get(this.ids[i]!);
      if (vote === true) granted++;
      else if (vote === false) rejected++;
    }
    return { granted, rejected };
  }

  voteResult(): VoteResult {
    return jointVote(this.configuration.voters, (id) => this.votes.get(id));
  }

  private matchQuorum(half: readonly Progress[]): number {
    const scratch = this.scratch;
    for (let i = 0; i < half.length; i++) scratch[i] = half[i]!.match;
    return majorityIndex(scratch, half.length);
  }
}
