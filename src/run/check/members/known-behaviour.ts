import type { RecordedOperation } from '../../../checking/index.js';
import type { EarlyEnd } from '../../../checking/replay/leases.js';
import type { WrongResponse } from '../../../checking/replay/responses.js';
import type { MemberEvent } from '../../../model/etcd/index.js';
import { EXIT_DELAY_US } from '../../../model/etcd/roster.js';

/** The ways in which real etcd was seen to break its guarantees. */
export const KNOWN_CAUSES = {
  pausedLeader:
    'a deposed leader wakes from a pause, or waits for its disk, and revokes leases that were renewed elsewhere',
  deposedLeader: 'a deposed leader answers renewals until it steps down, and its successor does not know of them',
  droppedChange: 'after Raft drops a second membership change, a leader renews a lease that it is revoking',
  removedLeader: 'a leader that was removed from a cluster of two answers reads alone until it exits',
} as const;

/** What a member did to a lease while it took itself for the leader of `term`. */
interface LeaseAct {
  readonly leaseId: number;
  readonly member: string;
  readonly term: number;
  readonly atUs: number;
}

/** Recognises each known cause by its chain of events, for one lease or one read. The same symptom without that chain is a violation. */
export class KnownCauses {
  private readonly names: readonly string[];
  /** By member: the term that it believes to lead. */
  private readonly leads = new Map<string, number>();
  private newestTerm = 0;
  /** By member: the term of the last entry that it applied, and whether that was the first of its term. */
  private readonly applied = new Map<string, { readonly term: number; readonly isFirst: boolean }>();
  private readonly revokedOnWaking: LeaseAct[] = [];
  private readonly renewedWhileDeposed: LeaseAct[] = [];
  private readonly restartedByChange: LeaseAct[] = [];
  /** The leaders that have applied a configuration whose only voter is another member. */
  private readonly removals: { readonly member: string; readonly fromUs: number; untilUs: number }[] = [];

  /** @param names of the members, in the order of their ids */
  constructor(names: readonly string[]) {
    this.names = names;
  }

  observe(event: MemberEvent): void {
    const { member, atUs } = event;
    switch (event.kind) {
      case 'became-leader':
        this.leads.set(member, event.term);
        this.newestTerm = Math.max(this.newestTerm, event.term);
        return;
      case 'stepped-down':
      case 'crashed':
        this.leads.delete(member);
        for (const removal of this.removals)
          if (removal.member === member) removal.untilUs = Math.min(removal.untilUs, atUs);
        return;
      case 'applied':
        this.applied.set(member, {
          term: event.entry.term,
          isFirst: event.entry.term !== this.applied.get(member)?.term,
        });
        return;
      case 'configured': {
        const { voters, votersOutgoing } = event.config;
        const isOutside = voters.length === 1 && votersOutgoing.length === 0 && voters[0] !== member;
        if (isOutside && this.leads.has(member))
          this.removals.push({ member, fromUs: atUs, untilUs: atUs + EXIT_DELAY_US });
        return;
      }
      case 'leases-expired-in-pause':
        this.revokedOnWaking.push(...this.actsOf(event, event.leaseIds));
        return;
      case 'lease-renewed':
        this.renewedWhileDeposed.push(
          ...this.actsOf(event, [event.leaseId]).filter(({ term }) => term < this.newestTerm),
        );
        return;
      case 'expired-leases-restarted':
        // Only a dropped change is an empty entry in the middle of a term.
        if (!this.applied.get(member)?.isFirst) this.restartedByChange.push(...this.actsOf(event, event.leaseIds));
    }
  }

  /** The member leads for longer than CheckQuorum allows. What it does to leases from now on has no excuse. */
  overstayed(member: string): void {
    this.leads.delete(member);
  }

  /** The known cause, if any, of a lease that ended before its time. */
  ofEarlyEnd({ leaseId, operation, revocation }: EarlyEnd): string | undefined {
    const isSameLease = (act: LeaseAct): boolean => act.leaseId === leaseId;
    if (operation.request.kind !== 'lease-keep-alive') return undefined;
    if (
      this.renewedWhileDeposed.some(
        (act) => isSameLease(act) && overlaps(operation, { fromUs: act.atUs, untilUs: act.atUs }),
      )
    )
      return KNOWN_CAUSES.deposedLeader;
    if (revocation === undefined) return undefined;
    const isByRevoker = (act: LeaseAct): boolean =>
      isSameLease(act) && act.member === this.names[revocation.member - 1] && act.atUs <= revocation.atUs;
    if (this.revokedOnWaking.some((act) => isByRevoker(act) && act.term < revocation.term))
      return KNOWN_CAUSES.pausedLeader;
    const wasRestarted = this.restartedByChange.some(
      (act) =>
        isSameLease(act) &&
        act.member === this.names[revocation.member - 1] &&
        act.term === revocation.term &&
        act.atUs <= operation.returnedUs!,
    );
    return wasRestarted ? KNOWN_CAUSES.droppedChange : undefined;
  }

  /** The known cause, if any, of a response that contradicts the log. */
  ofResponse({ operation, isOutdated }: WrongResponse): string | undefined {
    const { outcome } = operation;
    // An error does not name its member.
    const isFrom = (member: string): boolean =>
      outcome?.kind === 'error' || outcome?.header.member === member || outcome?.header.leader === member;
    return isOutdated && this.removals.some((each) => isFrom(each.member) && overlaps(operation, each))
      ? KNOWN_CAUSES.removedLeader
      : undefined;
  }

  /** Empty if the member knows that it does not lead. */
  private actsOf({ member, atUs }: MemberEvent, leaseIds: readonly number[]): LeaseAct[] {
    const term = this.leads.get(member);
    return term === undefined ? [] : leaseIds.map((leaseId) => ({ leaseId, member, term, atUs }));
  }
}

function overlaps(
  { invokedUs, returnedUs }: RecordedOperation,
  { fromUs, untilUs }: { readonly fromUs: number; readonly untilUs: number },
): boolean {
  return invokedUs <= untilUs && fromUs <= returnedUs!;
}
