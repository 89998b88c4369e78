/*
 * Equivalent mutants: harmless changes to the simulated Raft library or etcd server, to test that `etcdsim check` raises no false
 * alarm. `source` cites the rule that is changed, `property` says why nothing is violated, and `overrides` makes the change.
 */
import { etcdRules } from '../../model/raft/rules.ts';
import { type Mutant, withDecisions, withRules, withVariant } from './mutant.ts';
import { CHECKPOINT_US } from './service.ts';

const changes: readonly Mutant[] = [
  {
    name: 'log-check-in-other-words',
    source: 'Raft paper §5.4.1, written out',
    property: 'none: compares terms, then lengths, as before',
    overrides: withRules({
      isLogNewEnough: ({ log }, { index, logTerm }) =>
        logTerm > log.lastTerm() || (logTerm === log.lastTerm() && index >= log.lastIndex()),
    }),
  },
  {
    name: 'snapshot-to-an-inactive-peer',
    source: 'etcd-io/raft sends snapshots to active peers only, to spare work',
    property: 'none: an undelivered snapshot is reported and sent again',
    overrides: withRules({ maySendSnapshot: () => true }),
  },
  {
    name: 'elections-despite-a-lease',
    source: 'Raft thesis §6.4.1: followers ignore campaigns while they hear their leader',
    property: 'none: leaders change more often, and only lease-based reads rely on the lease',
    overrides: withRules({ isLeaseHeld: () => false }),
  },
  {
    name: 'applies-before-storing',
    source: 'etcd-io/raft, applyUnstableEntries: only asynchronous storage writes make a difference',
    property: 'none: a committed entry is durable on a quorum, and a restart applies it again',
    overrides: withRules({ mayApplyUnstable: () => true }),
  },
  {
    name: 'longer-election-timeouts',
    source: 'Raft paper §5.6: any timeout far above the round trip',
    property: 'none: elections take longer',
    overrides: withVariant({ electionTimeoutUs: (member, { etcd }) => etcd + member.electionTimeoutUs }),
  },
  {
    name: 'read-contexts-counted',
    source: 'etcd: request ids from a counter',
    property: 'none: each is still unique within its process',
    overrides: withDecisions(() => ({ readContext: () => ({ read: true }) })),
  },
  {
    name: 'leases-checkpointed',
    source: 'etcd --experimental-enable-lease-checkpoint',
    property: 'none: leases go on where they were',
    overrides: withDecisions(() => ({ leaseCheckpointUs: CHECKPOINT_US })),
  },
  {
    name: 'commit-checked-twice',
    source: 'Raft paper §5.4.2, asked a second time',
    property: 'none: the same answer twice',
    overrides: withRules({
      mayCommit: (raft, index) => etcdRules.mayCommit(raft, index) && raft.log.termOrZero(index) === raft.term,
    }),
  },
];

/** Changes that are not bugs. A check that reports one of these is wrong itself. */
export const equivalentMutants = changes.map((change): Mutant => ({ ...change, equivalent: true }));
