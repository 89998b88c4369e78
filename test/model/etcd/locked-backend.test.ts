/* Compares what a member answers during a defragmentation with the table that scripts/measure-locked-backend.ts made on real etcd. */
import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import type { Request } from '../../../src/model/api/index.ts';
import type { EtcdClient } from '../../../src/model/client/index.ts';
import { saveSnapshot } from '../../../src/model/etcd/etcdctl.ts';
import type { Member } from '../../../src/model/etcd/index.ts';
import { measured } from '../../measurements.ts';
import { get, put, serializableGet, TestCluster } from './cluster-fixture.ts';

interface Scene {
  readonly cluster: TestCluster;
  readonly locked: Member;
  /** A client of the member that receives the call. */
  readonly client: EtcdClient;
}

/** Prepares a call, and returns a function that makes it. That function returns a test of whether the call has ended. */
type Call = (scene: Scene) => () => () => boolean;

const LEASE = { leaseId: 7 };
const unary =
  (request: Request): Call =>
  ({ cluster, client }) =>
  () => {
    const pending = cluster.send(client, request);
    return () => pending.outcome !== undefined;
  };

/** A call whose end is reported to a callback. */
function withCallback(make: (scene: Scene, done: () => void) => void): Call {
  return (scene) => () => {
    let isDone = false;
    make(scene, () => {
      isDone = true;
    });
    return () => isDone;
  };
}

const watcherCount = (member: Member) => member.process!.parts.watches.hub.watcherCount;

const CALLS: Record<string, Call> = {
  get: unary(get('key')),
  'serializable get': unary(serializableGet('key')),
  'read-only txn': unary({ kind: 'txn', compares: [], success: [serializableGet('key')], failure: [] }),
  'get without a key': unary(get('')),
  put: unary(put('key')),
  'put without a key': unary(put('')),
  delete: unary({ kind: 'delete-range', key: 'key' }),
  txn: unary({ kind: 'txn', compares: [], success: [put('key')], failure: [] }),
  compact: unary({ kind: 'compact', revision: 2 }),
  'lease grant': unary({ kind: 'lease-grant', ttlSec: 600 }),
  'lease revoke': unary({ kind: 'lease-revoke', ...LEASE }),
  'lease renewal': withCallback(({ client }, done) => {
    client.keepAlive(LEASE.leaseId, { renewing: () => ({ done }), lost() {} });
  }),
  'lease time to live': unary({ kind: 'lease-time-to-live', ...LEASE }),
  status: unary({ kind: 'status' }),
  'move leader': unary({ kind: 'move-leader', target: 'm3' }),
  'watch creation': withCallback(({ client }, created) => client.watch({ key: 'other' }, { created, events() {} })),
  'watch cancellation': ({ client, locked }) => {
    const watch = client.watch({ key: 'cancelled' }, { events() {} });
    // With a second watch, the stream stays open.
    client.watch({ key: 'idle' }, { events() {} });
    return () => {
      watch.cancel();
      return () => watcherCount(locked) === 1;
    };
  },
  'watch progress request': ({ client }) => {
    let responses = 0;
    client.watch({ key: 'idle' }, { events() {}, progress: () => responses++ });
    return () => {
      client.requestProgress();
      return () => responses > 0;
    };
  },
  'metrics scrape': withCallback(({ cluster: { cluster }, locked }, done) =>
    cluster.network.dial({
      from: cluster.clientHosts[0]!,
      to: locked.address.host,
      port: 'metrics',
      roundTrips: 1,
      timeoutUs: 1e6,
      opened(end) {
        end.onMessage = done;
        end.send({ id: 1, method: 'GET' }, 100);
      },
      failed() {},
    }),
  ),
  backup: withCallback(({ cluster: { cluster }, locked }, done) =>
    saveSnapshot(cluster, { member: locked, on: cluster.clientHosts[0]! }, done),
  ),
  'learner addition':
    ({ cluster, locked }) =>
    () => {
      locked.proposeConfChange({ type: 'ConfChangeAddLearnerNode', nodeId: cluster.member('m4').id });
      return () => locked.learners.length > 0;
    },
};

const ELSEWHERE = ' at another member';
const MEMBERS = [{ name: 'm1' }, { name: 'm2' }, { name: 'm3' }, { name: 'm4', spare: true }];

const rows: Record<'etcd' | 'locked' | 'call' | 'latencyMs' | 'lockedMs', string>[] = parse(
  readFileSync(measured('locked-backend.csv')),
  { columns: true },
);

test.each(rows)('etcd $etcd, $locked locked: $call waits only if it does on a real member', (row) => {
  // Copying the one key takes 2 s.
  const setting = { version: row.etcd as '3.6.18', cluster: { members: MEMBERS }, costs: { copyUs: 2e6 } };
  const cluster = TestCluster.settled(setting);
  const locked = cluster.member(row.locked === 'leader' ? 'm1' : 'm2');
  const client = cluster.client(row.call.endsWith(ELSEWHERE) ? 'm3' : locked.name);
  cluster.call(client, put('key'));
  cluster.call(client, { kind: 'lease-grant', ttlSec: 600, ...LEASE });
  const makeCall = CALLS[row.call.replace(ELSEWHERE, '')]!({ cluster, locked, client });
  cluster.runFor(300_000);

  let isLocked = true;
  locked.maintenance!.defragment(() => {
    isLocked = false;
  });
  cluster.runFor(400_000);
  expect(cluster.runUntil(makeCall(), 10e6)).toBe(true);
  const hasReallyWaited = Number(row.latencyMs) > Number(row.lockedMs) / 2;
  expect(!isLocked).toBe(hasReallyWaited);
});

test.each(['m1', 'm2'])(
  'a defragmentation of %s that outlasts the TTL loses only the lease that is renewed there',
  (name) => {
    const cluster = TestCluster.settled({ version: '3.6', costs: { copyUs: 21e6 } });
    const lost: string[] = [];
    for (const [i, member] of cluster.members.entries()) {
      const [client, leaseId] = [cluster.client(member.name), i + 1];
      cluster.call(client, put('key'));
      cluster.call(client, { kind: 'lease-grant', ttlSec: 10, leaseId });
      client.keepAlive(leaseId, { renewing: () => ({ done() {} }), lost: () => lost.push(member.name) });
    }
    cluster.member(name).maintenance!.defragment(() => {});
    cluster.runFor(10.5e6);
    expect(lost).toEqual([name]);
  },
);
