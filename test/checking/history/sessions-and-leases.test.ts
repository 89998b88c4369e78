import { describe, expect, it } from 'vitest';
import { judgeLeases, judgeSessions, type RecordedOperation } from '../../../src/checking/index.ts';
import { ETCD_ERRORS, type KeyValue, type Outcome, type Request } from '../../../src/model/api/index.ts';

const SECOND = 1_000_000;
const value = { text: 'x', sizeBytes: 1 };
const header = (revision: number, member = 'm1') => ({ member, revision, raftTerm: 1 });

function call(atSec: number, request: Request, outcome: Outcome, client = 'c1'): RecordedOperation {
  return { client, request, invokedUs: atSec * SECOND, returnedUs: atSec * SECOND + 1000, outcome };
}

function read(atSec: number, revision: number, options: { member?: string; stale?: boolean; client?: string } = {}) {
  const { member = 'm1', stale = false, client = 'c1' } = options;
  const request: Request = { kind: 'range', key: 'a', ...(stale ? { serializable: true } : {}) };
  return call(
    atSec,
    request,
    { kind: 'range', header: header(revision, member), kvs: [], count: 0, more: false },
    client,
  );
}

describe('the session checker', () => {
  it('reports a client that sees the revision decrease', () => {
    expect(judgeSessions([read(1, 5), read(2, 5), read(3, 6)])).toEqual([]);
    expect(judgeSessions([read(1, 5), read(2, 4, { member: 'm2' })]).map(({ text }) => text)).toEqual([
      'c1 saw revision 5 from m1, then 4 from m2: range a',
    ]);
    // Each client is a separate session, and overlapping operations are not ordered.
    expect(judgeSessions([read(1, 5), read(2, 4, { client: 'c2' }), read(1, 4)])).toEqual([]);
  });

  it('allows a serializable read of an older revision only from a different or restarted member', () => {
    const stale = { member: 'm2', stale: true };
    expect(judgeSessions([read(1, 5), read(2, 4, stale)])).toEqual([]);
    const back = [read(1, 5, stale), read(3, 4, stale)];
    expect(judgeSessions(back)).toHaveLength(1);
    expect(judgeSessions(back, [{ member: 'm2', atUs: 2 * SECOND }])).toEqual([]);
    expect(judgeSessions(back, [{ member: 'm1', atUs: 2 * SECOND }])).toHaveLength(1);
  });
});

describe('the lease checker', () => {
  const grant = call(
    0,
    { kind: 'lease-grant', ttlSec: 10 },
    { kind: 'lease', header: header(1), leaseId: 7, ttlSec: 10 },
  );
  const put = call(1, { kind: 'put', key: 'a', value, leaseId: 7 }, { kind: 'put', header: header(2) });
  const keepAlive = (atSec: number): RecordedOperation =>
    call(atSec, { kind: 'lease-keep-alive', leaseId: 7 }, { kind: 'lease', header: header(2), leaseId: 7, ttlSec: 10 });
  const kv: KeyValue = { key: 'a', value, createRevision: 2, modRevision: 2, version: 1, leaseId: 7 };
  const range = (atSec: number, kvs: readonly KeyValue[]): RecordedOperation =>
    call(atSec, { kind: 'range', key: 'a' }, { kind: 'range', header: header(2), kvs, count: kvs.length, more: false });
  const judge = (...records: RecordedOperation[]): string[] =>
    judgeLeases([grant, put, ...records]).map(({ text }) => text);

  it('reports a key that disappears less than one TTL after the grant or last renewal', () => {
    expect(judge(range(5, [kv]), range(10, []))).toEqual([]);
    expect(judge(range(9, []))).toEqual(['a is gone 999.000 ms before lease 7 may end']);
    expect(judge(keepAlive(8), range(15, []))).toEqual(['a is gone 2999.000 ms before lease 7 may end']);
    expect(judge(keepAlive(8), range(18, []))).toEqual([]);
  });

  it('accepts a missing key if a client may have revoked the lease or deleted the key', () => {
    const revoke = call(2, { kind: 'lease-revoke', leaseId: 7 }, ETCD_ERRORS.timeout);
    expect(judge(revoke, range(5, []))).toEqual([]);
    const remove = call(2, { kind: 'delete-range', key: 'a' }, ETCD_ERRORS.timeout);
    expect(judge(remove, range(5, []))).toEqual([]);
  });
});

it('calls that touch are concurrent in a recorded history, and ordered in a simulated one', () => {
  const first = read(1, 5);
  const touching = [first, { ...read(2, 4), invokedUs: first.returnedUs! }];
  expect(judgeSessions(touching)).toEqual([]);
  expect(judgeSessions(touching, [], { hasExactClock: true })).toHaveLength(1);
});

it('a read in the microsecond of the put counts for its lease only in a simulated history', () => {
  const lease = { kind: 'lease', header: header(1), leaseId: 7, ttlSec: 10 } as const;
  const records = [
    call(0, { kind: 'lease-grant', ttlSec: 10 }, lease),
    call(1, { kind: 'put', key: 'a', value, leaseId: 7 }, { kind: 'put', header: header(2) }),
    { ...read(1, 2), invokedUs: SECOND + 1000, returnedUs: SECOND + 2000 },
  ];
  expect([judgeLeases(records).length, judgeLeases(records, { hasExactClock: true }).length]).toEqual([0, 1]);
});
