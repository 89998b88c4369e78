/*
 * Mutants: bugs that can be switched on, to test that `etcdsim check` finds them. `source` cites the broken rule or the real bug,
 * and `property` is the expected violation. `withRules` replaces rules of the Raft library, and `withDecisions` hooks of the etcd
 * server (`step` hands a message to `raw`, the RawNode).
 */
import { majorityIndex } from '../../model/raft/quorum/majority.ts';
import { etcdRules } from '../../model/raft/rules.ts';
import { type MemberId, NONE } from '../../model/raft/types.ts';
import { type Mutant, withDecisions, withRules } from './mutant.ts';

/** Seeded bugs in configuration changes and leadership transfers. */
export const membershipMutants: readonly Mutant[] = [
  {
    name: 'membership-change-of-2015',
    source: 'Ongaro, raft-dev, 10 July 2015: bug in single-server membership changes',
    property: 'State Machine Safety',
    overrides: withRules({
      refuseConfChange: (raft, change) => {
        const pending = raft.pendingConfIndex;
        // Ignores changes that an earlier leader left in the log.
        if (raft.log.termOrZero(pending) !== raft.term) raft.pendingConfIndex = 0;
        const reason = etcdRules.refuseConfChange(raft, change);
        raft.pendingConfIndex = pending;
        return reason;
      },
    }),
  },
  {
    name: 'second-change-while-one-is-pending',
    source: 'Raft thesis §4.1: a change may only start when the previous one is committed',
    property: 'State Machine Safety',
    overrides: withRules({ refuseConfChange: () => undefined }),
  },
  {
    name: 'joint-commit-by-one-half',
    source: 'Raft paper §6: entries are committed by majorities of both configurations',
    property: 'Durable Acknowledgement',
    overrides: withRules({
      quorumIndex: (raft) => {
        const { incoming } = raft.tracker.configuration.voters;
        const matches = incoming.map((id) => raft.tracker.progress(id)?.match ?? 0);
        return majorityIndex(matches, matches.length);
      },
    }),
  },
  {
    name: 'joint-configuration-never-left',
    source: 'etcd-io/raft, AutoLeave: otherwise every decision needs both halves for ever',
    property: 'A Change Ends',
    overrides: withRules({ mayLeaveJoint: () => false }),
  },
  {
    name: 'joint-configuration-left-late',
    source: 'etcd-io/raft, appliedTo: the leader leaves as soon as it has applied the change, without a further entry',
    property: 'A Change Ends',
    overrides: withRules({
      mayLeaveJoint: (raft) => etcdRules.mayLeaveJoint(raft) && raft.log.applied > raft.pendingConfIndex,
    }),
  },
  {
    name: 'lease-blocks-a-transfer',
    source: 'Raft thesis §4.2.3: voters heed the campaign of a transfer, even if they have just heard from the leader',
    property: 'A Transfer Succeeds',
    overrides: withRules({
      isLeaseHeld: (raft, request) => etcdRules.isLeaseHeld(raft, { ...request, context: undefined }),
    }),
  },
  {
    name: 'transfer-to-a-member-that-lags',
    source: 'Raft thesis §3.10: the target catches up first, or it loses its election; Redpanda issue 2606',
    property: 'A Busy Transfer Succeeds',
    overrides: withRules({ mayTakeOver: () => true }),
  },
  {
    // The commit then waits for the next MsgAppResp, and MaxUncommittedEntriesSize may refuse every proposal that would cause
    // one.
    name: 'commit-not-checked-after-a-change',
    source: 'etcd-io/raft, switchToConfig: a smaller quorum may have committed more',
    property: 'Every Client Gets Through',
    overrides: withRules({ commitsAfterConfChange: () => false }),
  },
  {
    name: 'learner-campaigns',
    source:
      'etcd-io/raft, promotable: only voters campaign; a learner that leads a single voter would confirm reads alone',
    property: 'Linearizability',
    overrides: withRules({
      isPromotable: (raft) => raft.tracker.progress(raft.id) !== undefined && raft.log.unstable.snapshot === undefined,
    }),
  },
  {
    name: 'campaign-before-a-change-is-applied',
    source: 'etcd-io/raft, hup: no campaign while a committed configuration change is not applied',
    property: 'Election Safety',
    overrides: withRules({ mustApplyBeforeCampaign: () => false }),
  },
  {
    name: 'removed-leader-still-heartbeats',
    source: 'Raft paper §6 and thesis §4.2.2: a leader that is not in the configuration steps down',
    property: 'Every Client Gets Through',
    overrides: withDecisions(() => ({ heedsRemoval: () => false })),
  },
  {
    name: 'transfer-survives-step-down',
    source: 'etcd pull request 5809: stepping down aborts a leader transfer',
    property: 'Every Client Gets Through',
    overrides: withDecisions(() => {
      let transferee: MemberId = NONE;
      return {
        step: (raw, message) => {
          raw.step(message);
          if (raw.raft.leadTransferee !== NONE) transferee = raw.raft.leadTransferee;
          else if (raw.state === 'StateLeader') raw.raft.leadTransferee = transferee;
        },
      };
    }),
  },
];
