/*
 * Mutants: bugs that can be switched on, to test that `etcdsim check` finds them. `source` cites the broken rule or the real bug,
 * and `property` is the expected violation.
 *
 * `withMethod('store', 'range', (original, process) => replacement)` patches `process.parts.store.range` in every simulated etcd
 * process. `withDecisions` replaces hooks that the server provides.
 */
import type { Outcome, TxnRequest } from '../../model/api/index.ts';
import type { PatchingOverrides } from '../../model/etcd/member.ts';
import { type Mutant, withDecisions, withMethod } from './mutant.ts';

/** Every member counts a lease's time from its grant, and a new leader does not restart it. */
const leaseClocksNeverRestarted: PatchingOverrides = () => ({
  patch({ parts: { lessor } }) {
    const [grant, promote] = [lessor.grant.bind(lessor), lessor.promote.bind(lessor)];
    const grantedUs = new Map<number, number>();
    lessor.grant = (leaseId, ttlSec, nowUs) => {
      grantedUs.set(leaseId, nowUs);
      return grant(leaseId, ttlSec, nowUs);
    };
    lessor.promote = (...options) => {
      promote(...options);
      for (const [leaseId, atUs] of grantedUs) lessor.renew(leaseId, atUs);
    };
  },
});

/** Seeded bugs in the store, in its watchers and leases, and in the life of a process. */
export const serverMutants: readonly Mutant[] = [
  {
    name: 'progress-before-events',
    source: 'etcd issue 15220: a progress notification overtakes the events of a watcher that is behind',
    property: 'Watch Bookmarkable',
    overrides: withMethod(
      'watches',
      'request',
      (request, { parts: { watches, store, server, driver } }) =>
        (streamId, message) => {
          if (message.kind !== 'watch-progress' || watches.hub.unsyncedCount === 0) return request(streamId, message);
          const header = { member: '', revision: store.revision, raftTerm: driver.raw.term };
          server.push(streamId, { kind: 'watch-progress', watchId: -1, header });
        },
    ),
  },
  {
    name: 'delete-lost-at-compaction',
    source: 'etcd issues 18089 and 19179: a compaction drops the deletes of its own revision',
    property: 'Watch Reliable',
    overrides: withMethod(
      'store',
      'events',
      (events, { parts: { store } }) =>
        (...range) =>
          events(...range).filter(({ type, kv }) => type !== 'delete' || kv.modRevision !== store.compactRevision),
    ),
  },
  {
    name: 'txn-reads-compacted-revision',
    source: 'like etcd issue 18667: the ranges of a transaction are not checked against the compaction',
    property: 'Linearizability',
    overrides: withMethod(
      'store',
      'apply',
      (apply, { parts: { store, lessor } }) =>
        ((request: TxnRequest) => {
          const { compactRevision } = store;
          store.compactRevision = 0;
          const applied = apply(request, lessor);
          store.compactRevision = compactRevision;
          return applied;
        }) as typeof apply,
    ),
  },
  {
    name: 'watch-skips-a-snapshot',
    source: 'like etcd commit fcab10bb2: watchers do not get the events that a snapshot has brought',
    property: 'Watch Reliable',
    overrides: withMethod('applier', 'restore', (restore, { parts: { store } }) => (state) => {
      const [before, events] = [store.revision, store.events.bind(store)];
      restore(state);
      const after = store.revision;
      store.events = (range, from, to) => events(range, from === before + 1 ? after + 1 : from, to);
    }),
  },
  {
    name: 'watch-splits-revisions',
    source: 'etcd API guarantees, atomic: the events of a revision come together',
    property: 'Watch Atomic',
    overrides: withDecisions(() => ({
      watchResponses: (response) =>
        response.kind === 'watch-events'
          ? response.events.map((event) => ({ ...response, events: [event] }))
          : [response],
    })),
  },
  {
    name: 'watch-refused-at-the-compacted-revision',
    source: 'etcd API guarantees, resumable: a watch can start at any revision that is left',
    property: 'Watch Resumable',
    overrides: withMethod('watches', 'request', (request, { parts: { store } }) => (streamId, message) => {
      const isAtEdge =
        message.kind === 'watch-create' &&
        store.compactRevision > 1 &&
        message.create.startRevision === store.compactRevision;
      request(streamId, isAtEdge ? { ...message, create: { ...message.create, startRevision: 1 } } : message);
    }),
  },
  {
    name: 'serializable-read-behind-its-header',
    source: 'etcd API, ResponseHeader: a response shows the store at its revision',
    property: 'Serializable Reads',
    overrides: withMethod(
      'store',
      'range',
      (range, { parts: { store } }) =>
        (request) =>
          range(request.serializable ? { revision: store.revision - 1, ...request } : request),
    ),
  },
  {
    name: 'serializable-reads-cached',
    source: "Terry et al. 1994, read your writes: a member's revision does not go back",
    property: 'Monotone Session',
    overrides: withMethod('calls', 'call', (serve) => {
      const cache = new Map<string, Outcome>();
      return (call, done, sendPart) => {
        const { request } = call;
        const key = JSON.stringify(request);
        const remember = (outcome: Outcome): void => {
          if (!cache.has(key)) cache.set(key, outcome);
          done(cache.get(key)!);
        };
        serve(call, request.kind === 'range' && request.serializable ? remember : done, sendPart);
      };
    }),
  },
  {
    name: 'lease-clocks-never-restarted',
    source: 'etcd lease/lessor.go, Promote: a new leader gives every lease its whole time',
    property: 'Lease Lives Its Time',
    overrides: leaseClocksNeverRestarted,
  },
  {
    name: 'expired-lease-renewed',
    source: 'etcd lease/lessor.go, Renew: the renewal of an expired lease waits for its revocation',
    property: 'Lease Lives Its Time',
    overrides: withMethod('lessor', 'renew', (renew, { parts: { lessor } }) => (leaseId, nowUs) => {
      const result = renew(leaseId, nowUs);
      return result === 'expired' ? lessor.snapshot().find((lease) => lease.leaseId === leaseId)!.ttlSec : result;
    }),
  },
  {
    name: 'followers-renew-leases',
    source: 'etcd etcdserver/v3_server.go, LeaseRenew: a follower forwards a renewal to the leader',
    property: 'Lease Lives Its Time',
    overrides: withMethod('renewals', 'renew', (renew, { parts: { lessor } }) => (leaseId, deadlineUs, done) => {
      const lease = lessor.snapshot().find((each) => each.leaseId === leaseId);
      if (lessor.isPrimary || lease === undefined) renew(leaseId, deadlineUs, done);
      else done(lease.ttlSec);
    }),
  },
  {
    name: 'forwarded-renewals-ignored',
    source: 'etcd lease/leasehttp: the leader answers the renewals that its followers forward',
    property: 'Every Member Serves',
    overrides: withMethod('renewals', 'receive', () => () => {}),
  },
  {
    name: 'leases-never-expire',
    source: 'etcd API, Lease: a lease that is not renewed expires',
    property: 'Lease Ends',
    overrides: withMethod('lessor', 'expiredLeases', () => () => []),
  },
  {
    name: 'lost-proposals-never-time-out',
    source: 'etcd etcdserver/v3_server.go: a member gives up a proposal after its request timeout',
    property: 'Every Operation Ends',
    overrides: withMethod(
      'proposals',
      'propose',
      (propose) => (command, bytes, deadlineUs, done) =>
        propose(command, bytes, deadlineUs, (outcome) => {
          if (outcome.kind !== 'error' || outcome.code !== 'Unavailable') done(outcome);
        }),
    ),
  },
  {
    name: 'lost-revocation-not-retried',
    source: 'etcd issue 10686: an expired lease whose revocation is dropped must be revoked again',
    property: 'Lease Ends',
    overrides: withMethod('lessor', 'expiredLeases', (expiredLeases, { parts: { lessor } }) => {
      // A lease that a new term or grant has restarted expires at another time.
      const revokedExpiries = new Map<number, number | undefined>();
      return (nowUs, limit) => {
        const fresh = expiredLeases(nowUs, limit).filter((id) => revokedExpiries.get(id) !== lessor.remainingUs(id, 0));
        for (const id of fresh) revokedExpiries.set(id, lessor.remainingUs(id, 0));
        return fresh;
      };
    }),
  },
  {
    name: 'no-restart-from-a-snapshot',
    source: 'Raft paper §7: a member restarts from its snapshot',
    property: 'Every Member Is Back',
    // A member that starts with a snapshot shuts down, as if it had been removed from the cluster.
    overrides: withMethod('keeper', 'start', (start, process) => () => {
      const { snapshotter, driver } = process.parts;
      if (snapshotter.snapshotIndex === 0) start();
      else process.program.run(0, () => process.receive({ kind: 'removed', from: driver.raw.raft.id }), undefined);
    }),
  },
];
