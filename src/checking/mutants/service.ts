import type { WatchResponse } from '../../model/api/index.js';
import { type Mutant, withDecisions, withRules, withVariant } from './mutant.js';

const READS = ['put', 'get', 'get', 'get-all'];
/** Well below the TTL of idle leases in a check, which is six seconds. */
export const CHECKPOINT_US = 1_100_000;
const WATCHES = ['put', 'put', 'delete', 'create', 'watch', 'rewatch'];

/** Bugs in reads, leases and watches, and in a client's choice of a member. */
export const serviceMutants: readonly Mutant[] = [
  {
    name: 'reads-served-locally',
    source: 'Jepsen: etcd 0.4.1 and Consul, 2014: reads from the local state',
    property: 'Linearizability',
    overrides: withVariant({ readsLocally: () => true }),
    aim: { asks: READS },
  },
  {
    name: 'leader-reads-served-locally',
    source: 'Jepsen: etcd 0.4.1, 2014: a deposed leader answers from its own state',
    property: 'Linearizability',
    overrides: withVariant({ readsLocally: (member) => member.role === 'leader' }),
    aim: { asks: READS },
  },
  {
    name: 'read-index-before-the-first-commit',
    source: 'Raft thesis §6.4, step 1; etcd issue 7331',
    property: 'Linearizability',
    budgetRuns: 20_000,
    overrides: withRules({ mayAnswerReads: () => true }),
    aim: { asks: READS },
  },
  {
    name: 'read-confirmed-by-one-answer',
    source: 'Raft thesis §6.4, step 3: a majority must answer the heartbeat',
    property: 'Linearizability',
    overrides: withRules({ confirmedReads: () => Number.POSITIVE_INFINITY }),
    aim: {
      asks: READS,
      actions: ['cut-link'],
      settings: { voters: 5, spares: 0, preVote: false, checkQuorum: false, electionTicks: 3 },
    },
  },
  {
    name: 'duplicated-read-context',
    source: 'etcd-io/raft ReadIndex: the context must be unique; etcd issue 9563',
    property: 'Linearizability',
    budgetRuns: 20_000,
    overrides: withDecisions(() => ({ readContext: () => 'read' })),
    aim: { asks: READS, actions: ['message-reordering', 'message-duplication', 'pause', 'partition', 'cut-link'] },
  },
  {
    name: 'lease-reads-on-a-paused-leader',
    source: 'Raft thesis §6.4.1: leases trust the clocks; etcd docs on ReadOnlyLeaseBased',
    property: 'Linearizability',
    budgetRuns: 6000,
    overrides: withRules({ holdsLease: () => true }),
    aim: {
      asks: READS,
      settings: { checkQuorum: true, electionTicks: 3 },
      actions: ['pause', 'clock-drift', 'partition'],
    },
  },
  {
    name: 'stale-leader-revokes-leases',
    source: 'etcd issue 15247: a leader that was stuck does not know that it was deposed, and revokes leases',
    property: 'Lease Lives Its Time',
    budgetRuns: 10_000,
    overrides: withDecisions(() => ({ confirmsLeadership: () => false })),
    aim: {
      asks: ['lease', 'put'],
      actions: ['pause'],
      settings: { voters: 3, spares: 0, electionTicks: 3, checkQuorum: true },
      sketches: [
        [
          { kind: 'client', atMs: 160, client: 0, ask: 'lease', key: 0 },
          { kind: 'fault', atMs: 300, action: 'pause', target: 'leader', forMs: 1200, options: {} },
        ],
      ],
    },
  },
  {
    name: 'checkpoints-lost-on-a-leader-change',
    source: 'etcd pull request 13508: the remaining time of leases was lost although checkpoints were on',
    property: 'Lease Keeps Its Checkpoint',
    overrides: withDecisions(() => ({ leaseCheckpointUs: CHECKPOINT_US, keepsCheckpoints: () => false })),
    aim: { asks: ['idle-lease', 'put'], actions: ['move-leader', 'crash'] },
  },
  {
    name: 'lessor-never-demoted',
    source: 'etcd lease/lessor.go, Demote: only the leader may let leases expire',
    property: 'Lease Lives Its Time',
    overrides: withDecisions(() => ({ demotesLessor: () => false, confirmsLeadership: () => false })),
    aim: { asks: ['lease', 'lease', 'put'], actions: ['move-leader', 'pause', 'partition'] },
  },
  {
    name: 'watch-loses-events',
    source: 'etcd issue 15220 and others: events between two batches lost',
    property: 'Watch Reliable',
    overrides: withDecisions(() => everyThird((response) => (response.kind === 'watch-events' ? [] : [response]))),
    aim: { asks: WATCHES },
  },
  {
    name: 'watch-repeats-events',
    source: 'etcd issue 11888 and others: events are sent again from the history',
    property: 'Watch Unique',
    overrides: withDecisions(() => everyThird((response) => [response, response])),
    aim: { asks: WATCHES },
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
    aim: { asks: WATCHES, settings: { clients: 1 } },
  },
  {
    name: 'client-pinned-to-a-partitioned-member',
    source: 'etcd issue 9212 and clientv3 before 3.4: a balancer that stays with a partitioned endpoint',
    property: 'Every Client Gets Through',
    client: { pick: (before, offered) => before ?? offered },
    aim: { actions: ['partition'], settings: { voters: 3, spares: 0 } },
  },
  {
    name: 'leader-hint-never-invalidated',
    source: 'etcd issue 22268: a client that remembers the first leader for ever',
    property: 'Every Client Gets Through',
    client: {
      pick: (before, offered) => before ?? offered,
      heard: (before, leader) => (before === undefined ? leader : undefined),
    },
    aim: { actions: ['partition', 'crash'], settings: { voters: 3, spares: 0, balancer: 'round-robin' } },
  },
];

/** Passes every third watch response of a process through `spoil`. */
function everyThird(spoil: (response: WatchResponse) => readonly WatchResponse[]) {
  let count = 0;
  return {
    watchResponses: (response: WatchResponse): readonly WatchResponse[] => {
      if (response.kind !== 'watch-events') return [response];
      return ++count % 3 === 0 ? spoil(response) : [response];
    },
  };
}
