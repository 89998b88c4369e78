/*
 * Mutants: bugs that can be switched on, to test that `etcdsim check` finds them. `source` cites the broken rule or the real bug,
 * and `property` is the expected violation. `withRules` replaces rules of the Raft library, `withDecisions` hooks of the etcd
 * server, `withVariant` hooks of the public plug-in interface, and `client` a client's choice of endpoint.
 */
import type { WatchResponse } from '../../model/api/index.ts';
import { etcdDecisions, type MemberOverrides } from '../../model/etcd/index.ts';
import { ReadOnly } from '../../model/raft/read-only.ts';
import { etcdRules } from '../../model/raft/rules.ts';
import { type Mutant, withDecisions, withRules, withVariant } from './mutant.ts';

/** The interval between lease checkpoints: well below the longest TTL in a check. */
export const CHECKPOINT_US = 1_100_000;

/** A leader decides by Raft's commit index whether a read may proceed, but gives the read the commit index of the last Ready. */
const readIndexOfLastReady: MemberOverrides = () => {
  let readyCommit = 0;
  return {
    decisions: {
      ...etcdDecisions,
      started({ raw }) {
        const ready = raw.ready.bind(raw);
        raw.ready = () => {
          readyCommit = raw.commitIndex;
          return ready();
        };
      },
    },
    rules: {
      ...etcdRules,
      // Raft asks this right before it queues a read. Reads that have waited for the first commit keep the right index.
      mayAnswerReads(raft) {
        const { readOnly, postponedReads } = raft;
        const index = postponedReads.length > 0 ? raft.log.committed : readyCommit;
        readOnly.add = ({ request }) => ReadOnly.prototype.add.call(readOnly, { request, index });
        return etcdRules.mayAnswerReads(raft);
      },
    },
  };
};

/** Seeded bugs in reads, leases and watches, and in a client's choice of a member. */
export const serviceMutants: readonly Mutant[] = [
  {
    name: 'reads-served-locally',
    source: 'Jepsen: etcd 0.4.1 and Consul, 2014: reads from the local state',
    property: 'Linearizability',
    overrides: withVariant({ readsLocally: () => true }),
  },
  {
    name: 'leader-reads-served-locally',
    source: 'Jepsen: etcd 0.4.1, 2014: a deposed leader answers from its own state',
    property: 'Linearizability',
    overrides: withVariant({ readsLocally: (member) => member.role === 'leader' }),
  },
  {
    name: 'read-index-before-the-first-commit',
    source: 'Raft thesis §6.4, step 1; etcd issue 7331',
    property: 'Linearizability',
    overrides: withRules({ mayAnswerReads: () => true }),
  },
  {
    name: 'read-index-of-last-ready',
    source:
      'like TiKV issue 9239: a read gets the commit index of the last Ready, although Raft has committed more since',
    property: 'Fresh Read Index',
    overrides: readIndexOfLastReady,
  },
  {
    name: 'read-confirmed-by-one-answer',
    source: 'Raft thesis §6.4, step 3: a majority must answer the heartbeat',
    property: 'Linearizability',
    overrides: withRules({ confirmedReads: () => Number.POSITIVE_INFINITY }),
  },
  {
    name: 'postponed-reads-forgotten',
    source:
      "etcd-io/raft, releasePendingReadIndexMessages: reads that waited for a leader's first commit go on after it",
    property: 'Every Operation Ends',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        raw.raft.postponedReads = [];
        raw.step(message);
      },
    })),
  },
  {
    name: 'duplicated-read-context',
    source: 'etcd-io/raft ReadIndex: the context must be unique; etcd issue 9563',
    property: 'Linearizability',
    overrides: withDecisions(() => ({ readContext: () => 'read' })),
  },
  {
    name: 'lease-reads-on-a-paused-leader',
    source: 'Raft thesis §6.4.1: leases trust the clocks; etcd docs on ReadOnlyLeaseBased',
    property: 'Linearizability',
    overrides: withRules({ holdsLease: () => true }),
  },
  {
    name: 'stale-leader-revokes-leases',
    source: 'etcd issue 15247: a leader that was stuck does not know that it was deposed, and revokes leases',
    property: 'Lease Lives Its Time',
    overrides: withDecisions(() => ({ confirmsLeadership: () => false })),
  },
  {
    name: 'checkpoints-lost-on-a-leader-change',
    source: 'etcd pull request 13508: the remaining time of leases was lost although checkpoints were on',
    property: 'Lease Keeps Its Checkpoint',
    overrides: withDecisions(() => ({ leaseCheckpointUs: CHECKPOINT_US, keepsCheckpoints: () => false })),
  },
  {
    name: 'lessor-never-demoted',
    source: 'etcd lease/lessor.go, Demote: only the leader may let leases expire',
    property: 'Lease Lives Its Time',
    overrides: withDecisions(() => ({ demotesLessor: () => false, confirmsLeadership: () => false })),
  },
  {
    name: 'watch-loses-events',
    source: 'etcd API guarantees, reliable: a watch leaves out no event',
    property: 'Watch Reliable',
    overrides: withDecisions(() => everyThird((response) => (response.kind === 'watch-events' ? [] : [response]))),
  },
  {
    name: 'watch-repeats-events',
    source: 'etcd issue 11888 and others: events are sent again from the history',
    property: 'Watch Unique',
    overrides: withDecisions(() => everyThird((response) => [response, response])),
  },
  {
    name: 'watch-reorders-events',
    source: 'etcd robustness tests: watch events come in the order of their revisions',
    property: 'Watch Ordered',
    overrides: withDecisions(() => {
      let held: WatchResponse[] = [];
      return {
        watchResponses: (response) => {
          if (response.kind !== 'watch-events') return [response];
          const sent = held.length === 0 ? [] : [response, ...held];
          held = held.length === 0 ? [response] : [];
          return sent;
        },
      };
    }),
  },
  {
    name: 'client-pinned-to-a-partitioned-member',
    source: 'etcd issue 9212 and clientv3 before 3.4: a balancer that stays with a partitioned endpoint',
    property: 'Every Client Gets Through',
    client: { pick: (previous, offered) => previous ?? offered },
  },
  {
    name: 'leader-hint-never-invalidated',
    source: 'etcd issue 22268: a client that remembers the first leader for ever',
    property: 'Every Client Gets Through',
    client: {
      pick: (previous, offered) => previous ?? offered,
      heard: (previous, leader) => (previous === undefined ? leader : undefined),
    },
  },
];

/** Passes every third watch response with events through `spoil`. */
function everyThird(spoil: (response: WatchResponse) => readonly WatchResponse[]) {
  let count = 0;
  return {
    watchResponses: (response: WatchResponse): readonly WatchResponse[] => {
      if (response.kind !== 'watch-events') return [response];
      return ++count % 3 === 0 ? spoil(response) : [response];
    },
  };
}
