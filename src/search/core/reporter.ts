/*
 * Publishes what one member does in a run of Raft alone (the *core*), as the events that a complete etcd member would publish.
 * So the same invariants, diagrams and explanations serve both kinds of run.
 *
 * Raft does not announce a change of its role or commit index, so the reporter compares its status with the one that it saw last.
 */

import type { ChangeCause, MemberEvent } from '../../model/etcd/index.ts';
import type { WalWrite } from '../../model/etcd/unsynced-writes.ts';
import {
  type ConfState,
  type Entry,
  type MemberId,
  NONE,
  type RaftConfig,
  type RaftState,
} from '../../model/raft/types.ts';
import type { RaftStatus } from './raft-node.ts';

/** Where the events of a core's run go. */
export interface CoreObserver {
  readonly nowUs: number;
  /** The members' names, in the order of their ids. */
  readonly names: readonly string[];
  publish(event: MemberEvent): void;
}

export class CoreReporter {
  private readonly observer: CoreObserver;
  private readonly raft: RaftStatus;
  private readonly hasAsyncWrites: boolean;
  private readonly member: string;
  private term: number;
  private state: RaftState = 'StateFollower';
  private lead = NONE;
  private committed: number;

  constructor(observer: CoreObserver, raft: RaftStatus, config: Pick<RaftConfig, 'asyncStorageWrites'>) {
    this.observer = observer;
    this.raft = raft;
    this.hasAsyncWrites = config.asyncStorageWrites;
    this.member = observer.names[raft.id - 1]!;
    this.term = raft.term;
    this.committed = raft.appliedIndex;
  }

  /** Publishes any change of term, role, leader or commit index since the last call. */
  publishChanges(): void {
    const { raft, observer, member } = this;
    if (raft.term !== this.term || raft.state !== this.state || raft.lead !== this.lead) this.roleChanged();
    const index = raft.commitIndex;
    if (index === this.committed) return;
    this.committed = index;
    observer.publish({ kind: 'committed', atUs: observer.nowUs, member, index, entryTerm: raft.termAt(index) });
  }

  stored({ snapshot, hardState, entries }: WalWrite): void {
    const { observer, member } = this;
    const atUs = observer.nowUs;
    if (snapshot !== undefined) {
      observer.publish({ kind: 'snapshot-stored', atUs, member, index: snapshot.index, term: snapshot.term });
    }
    if (hardState !== undefined) {
      observer.publish({
        kind: 'vote-stored',
        atUs,
        member,
        term: hardState.term,
        candidate: this.nameOf(hardState.vote),
      });
    }
    if (entries.length > 0) observer.publish({ kind: 'entries-stored', atUs, member, entries });
  }

  configured(index: number, { voters, votersOutgoing }: ConfState): void {
    const { observer, member } = this;
    const nameOf = (id: MemberId): string => this.nameOf(id)!;
    const config = { voters: voters.map(nameOf), votersOutgoing: votersOutgoing.map(nameOf) };
    observer.publish({ kind: 'configured', atUs: observer.nowUs, member, index, config });
  }

  private roleChanged(): void {
    const { observer, member, term: oldTerm, state: oldState, lead: oldLead } = this;
    const { term, state, lead } = this.raft;
    const atUs = observer.nowUs;
    this.term = term;
    this.state = state;
    this.lead = lead;
    if (term !== oldTerm) observer.publish({ kind: 'term-changed', atUs, member, term });
    if (term !== oldTerm || state !== oldState) {
      if (oldState === 'StateLeader')
        observer.publish({ kind: 'stepped-down', atUs, member, term, cause: this.cause() });
      if (state === 'StateLeader') observer.publish({ kind: 'became-leader', atUs, member, term, ...this.unstored() });
      else if (state !== 'StateFollower') {
        observer.publish({
          kind: 'campaigned',
          atUs,
          member,
          term,
          preVote: state === 'StatePreCandidate',
          cause: this.cause(),
        });
      }
    }
    if (lead !== oldLead) observer.publish({ kind: 'leader-changed', atUs, member, term, leader: this.nameOf(lead) });
  }

  /** The entries with which a leader was elected, and whose writes Raft has not seen complete. */
  private unstored(): { unstored: readonly Entry[] } | undefined {
    if (!this.hasAsyncWrites) return undefined;
    const { raft } = this;
    return { unstored: raft.unstableEntries().filter((entry) => entry.term < raft.term) };
  }

  private cause(): ChangeCause {
    const { cause } = this.raft;
    switch (cause?.kind) {
      case 'higher-term':
        return { kind: cause.kind, from: this.nameOf(cause.from)!, message: cause.message };
      case 'leader-transfer':
        return { kind: cause.kind, from: this.nameOf(cause.from)! };
      case 'pre-vote-won':
      case 'no-quorum':
      case 'removed':
        return cause;
      default:
        return { kind: 'unknown' };
    }
  }

  private nameOf(id: MemberId): string | undefined {
    return id === NONE ? undefined : this.observer.names[id - 1];
  }
}
