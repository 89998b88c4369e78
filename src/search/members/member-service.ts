/*
 * The liveness property "Every Member Serves" of `etcdsim check`: once the faults have ended, each running member answers every
 * kind of request that its role allows.
 *
 * The run's ordinary clients cannot show this, since their balancer may avoid a member that is stuck. So a *direct client*,
 * which knows only one member, sends that member one request of each kind, and repeats the request until it is served. An error
 * about the data, such as "lease not found", counts as served, since the member had to process the request to return it.
 *
 * A call of the schedule that a fault has delayed may still take effect meanwhile, and must not defeat these requests:
 * - A late write, deletion or lease call changes only data, and these requests accept any data.
 * - A late transfer, membership change or quota alarm makes some attempts fail, and they are repeated.
 * - A late compaction cancels watches, so both kinds of watches handle their cancellation.
 *
 * MoveLeader names the member itself as its target, since a real transfer would disturb the other requests.
 */

import { STATE_ERRORS } from '../../checking/history/recorded-operation.ts';
import { ETCD_ERRORS, type Outcome, type PutRequest, type Request } from '../../model/api/index.ts';
import type { EtcdClient } from '../../model/client/index.ts';
import type { Member } from '../../model/etcd/index.ts';
import type { CheckClients } from './clients.ts';
import { VALUE_BYTES } from './grammar.ts';

/** No other request of a run uses `KEY`, `QUIET_KEY` or the lease IDs from `LEASE_ID_BASE` to `ABSENT_LEASE_ID`. */
const KEY = 'served';
/** Nothing writes this key. */
const QUIET_KEY = 'never-written';
/** The errors that count as served. */
const ACCEPTED_ERRORS = [...STATE_ERRORS, ETCD_ERRORS.notLeader.text];
const ABSENT_LEASE_ID = 999;
/**
 * Each member is asked to grant this ID plus its member ID. Without a fixed ID, every attempt that times out would add a lease,
 * and the checkpoints of those leases can keep a distant follower from ever catching up.
 */
const LEASE_ID_BASE = 900;
const PUT: PutRequest = { kind: 'put', key: KEY, value: { text: 'yes', sizeBytes: VALUE_BYTES } };

const LEARNER_REQUESTS: Readonly<Record<string, Request>> = {
  'serializable read': { kind: 'range', key: KEY, serializable: true },
  'status request': { kind: 'status' },
};

const voterRequests = ({ id, name }: Member): Readonly<Record<string, Request>> => ({
  put: PUT,
  'linearizable read': { kind: 'range', key: KEY },
  delete: { kind: 'delete-range', key: KEY },
  transaction: { kind: 'txn', compares: [], success: [PUT], failure: [] },
  compaction: { kind: 'compact', revision: 1 },
  'lease grant': { kind: 'lease-grant', leaseId: LEASE_ID_BASE + id, ttlSec: 3600 },
  'lease renewal': { kind: 'lease-keep-alive', leaseId: ABSENT_LEASE_ID },
  'lease revocation': { kind: 'lease-revoke', leaseId: ABSENT_LEASE_ID },
  'request for a TTL': { kind: 'lease-time-to-live', leaseId: ABSENT_LEASE_ID },
  ...LEARNER_REQUESTS,
  'MoveLeader request': { kind: 'move-leader', target: name },
});

/** A request that a member has not served yet. */
export interface UnservedRequest {
  readonly member: Member;
  /** Its kind, in words. */
  readonly kind: string;
  /** The error of the latest attempt. */
  lastError: string | undefined;
}

/**
 * Starts to send each member the requests that its role allows.
 *
 * @param revision the store's newest revision; the watches start after it
 * @returns a live set, which is empty once all requests are served
 */
export function askEveryMember(
  clients: CheckClients,
  members: readonly Member[],
  revision: number,
): ReadonlySet<UnservedRequest> {
  const unserved = new Set<UnservedRequest>();
  const expect = (member: Member, kind: string): UnservedRequest => {
    const request = { member, kind, lastError: undefined };
    unserved.add(request);
    return request;
  };

  for (const member of members) {
    const client = clients.directClient(member);
    const isLearner = !member.voters.includes(member.id);
    const requests = isLearner ? LEARNER_REQUESTS : voterRequests(member);
    for (const [kind, request] of Object.entries(requests)) {
      const expected = expect(member, kind);
      const isServed = (outcome: Outcome): boolean => {
        if (outcome.kind !== 'error' || ACCEPTED_ERRORS.includes(outcome.text)) return unserved.delete(expected);
        expected.lastError = outcome.text;
        return false;
      };
      clients.repeatUntil(client, () => ({ ...request }), isServed);
    }
    if (isLearner) continue;

    // The puts above give the watch its event.
    const watch = expect(member, 'watch');
    askForEvent({ clients, client }, revision + 1, () => unserved.delete(watch));

    // The schedule's own watches may wait for a future revision, which holds back progress on their whole stream.
    const streams = { clients, client: clients.newDirectClient(member, 'streams') };
    const [renewal, progress] = [expect(member, 'renewal on a stream'), expect(member, 'progress request')];
    askForRenewal(streams, () => unserved.delete(renewal));
    askForProgress(streams, revision, () => unserved.delete(progress));
  }
  return unserved;
}

interface StreamClient {
  readonly clients: CheckClients;
  readonly client: EtcdClient;
}

/** Watches `KEY` until an event arrives. */
function askForEvent(streams: StreamClient, startRevision: number, served: () => void): void {
  const { clients, client } = streams;
  let isServed = false;
  const events = (): void => {
    isServed = true;
    served();
  };
  // The compaction may have taken all events so far, so the new watch needs another put.
  const canceled = (compactRevision: number): void => {
    if (isServed) return;
    clients.retry(() => {
      askForEvent(streams, compactRevision + 1, served);
      clients.repeatUntil(
        client,
        () => ({ ...PUT }),
        ({ kind }) => kind !== 'error',
      );
    });
  };
  client.watch({ key: KEY, startRevision }, { events, canceled });
}

function askForRenewal(streams: StreamClient, served: () => void): void {
  let isServed = false;
  streams.client.keepAlive(ABSENT_LEASE_ID, {
    renewing: () => ({
      done(outcome) {
        isServed ||= outcome.kind === 'lease';
        if (isServed) served();
      },
    }),
    lost: () => streams.clients.retry(() => isServed || askForRenewal(streams, served)),
  });
}

/**
 * Opens a watch that starts in the past and gets no event. Repeats the progress request, which etcd answers only once the watch
 * has caught up.
 */
function askForProgress({ clients, client }: StreamClient, startRevision: number, served: () => void): void {
  let isOver = false;
  const ask = (): void => {
    if (isOver) return;
    client.requestProgress();
    clients.retry(ask);
  };
  const end = (): void => {
    isOver = true;
    watch.cancel();
    served();
  };
  // A compaction that was still in flight may cancel the watch. No progress notification is due then.
  const watch = client.watch(
    { key: QUIET_KEY, startRevision },
    { created: ask, events: () => {}, progress: end, canceled: end },
  );
}

/** Such as `m2 has served no lease renewal in 30 s, though there is a quorum; the last error is "context deadline exceeded"`. */
export function unservedText(unserved: readonly UnservedRequest[], waitedUs: number): string {
  const { member, lastError } = unserved[0]!;
  const kinds = unserved.filter((each) => each.member === member).map(({ kind }) => `no ${kind}`);
  const error = lastError === undefined ? '' : `; the last error is "${lastError}"`;
  return `${member.name} has served ${kinds.join(', ')} in ${waitedUs / 1e6} s, though there is a quorum${error}`;
}
