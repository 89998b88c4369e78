import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ETCD_ERRORS } from '../../../../src/model/api/index.ts';
import { Lessor, MvccStore } from '../../../../src/model/etcd/storage/index.ts';
import { SEEDS, Sometimes } from '../../../seeds.ts';

const SEC = 1_000_000;
const EXTEND_US = SEC;

function primary(nowUs = 0): Lessor {
  const lessor = new Lessor({ electionTimeoutUs: SEC });
  lessor.promote(nowUs, EXTEND_US);
  return lessor;
}

describe('a lease grant', () => {
  it('raises the TTL to at least 1.5 election timeouts, in whole seconds', () => {
    expect(primary().grant(1, 1, 0)).toBe(2);
    expect(primary().grant(1, 60, 0)).toBe(60);
    expect(new Lessor({ electionTimeoutUs: 5 * SEC }).grant(1, 1, 0)).toBe(8);
  });

  it('rejects an ID that is 0 or already in use', () => {
    const lessor = primary();
    lessor.grant(1, 10, 0);
    expect(lessor.grant(1, 10, 0)).toBe(ETCD_ERRORS.leaseExists);
    expect(lessor.grant(0, 10, 0)).toBe(ETCD_ERRORS.leaseNotFound);
  });
});

describe('lease expiry', () => {
  it('occurs after the TTL, and only on the primary', () => {
    const leader = primary();
    const follower = new Lessor({ electionTimeoutUs: SEC });
    for (const lessor of [leader, follower]) lessor.grant(1, 10, 0);
    expect(leader.expiredLeases(10 * SEC - 1)).toEqual([]);
    expect(leader.expiredLeases(10 * SEC)).toEqual([1]);
    expect(follower.expiredLeases(100 * SEC)).toEqual([]);
    expect(follower.remainingUs(1, 100 * SEC)).toBe(Number.POSITIVE_INFINITY);
  });

  it('is reported again after each request timeout until the lease is revoked', () => {
    const lessor = primary();
    lessor.grant(1, 10, 0);
    expect(lessor.expiredLeases(10 * SEC)).toEqual([1]);
    expect(lessor.expiredLeases(16.5 * SEC)).toEqual([]);
    expect(lessor.expiredLeases(17 * SEC)).toEqual([1]);
    lessor.revoke(1);
    expect(lessor.expiredLeases(24 * SEC)).toEqual([]);
  });

  it('is reported for the most overdue leases first, up to the given limit', () => {
    const lessor = primary();
    lessor.grant(3, 10, 0);
    lessor.grant(1, 11, 0);
    lessor.grant(2, 10, 0);
    expect(lessor.expiredLeases(20 * SEC, 2)).toEqual([2, 3]);
    expect(lessor.expiredLeases(20 * SEC, 2)).toEqual([1]);
  });

  it('is postponed by a renewal, unless the lease has already expired', () => {
    const lessor = primary();
    lessor.grant(1, 10, 0);
    expect(lessor.renew(1, 9 * SEC)).toBe(10);
    expect(lessor.expiredLeases(18 * SEC)).toEqual([]);
    expect(lessor.renew(1, 19 * SEC)).toBe('expired');
    lessor.revoke(1);
    expect(lessor.renew(1, 19 * SEC)).toBe(ETCD_ERRORS.leaseNotFound);
    lessor.demote();
    expect(lessor.renew(1, 19 * SEC)).toBe('not-primary');
  });

  it('is reset to the full TTL plus an extension when a new leader takes over', () => {
    const lessor = new Lessor({ electionTimeoutUs: SEC });
    lessor.grant(1, 10, 0);
    lessor.promote(100 * SEC, EXTEND_US);
    expect(lessor.remainingUs(1, 100 * SEC)).toBe(11 * SEC);
    expect(lessor.expiredLeases(111 * SEC - 1)).toEqual([]);
    expect(lessor.expiredLeases(111 * SEC)).toEqual([1]);
  });

  it('is spread out so that at most 1,000 leases expire per second', () => {
    const lessor = new Lessor({ electionTimeoutUs: SEC });
    for (let id = 1; id <= 3000; id++) lessor.grant(id, 10, 0);
    lessor.promote(0, EXTEND_US);
    const perSecond = new Map<number, number>();
    for (let id = 1; id <= 3000; id++) {
      const second = Math.floor(lessor.remainingUs(id, 0)! / SEC);
      perSecond.set(second, (perSecond.get(second) ?? 0) + 1);
    }
    expect(Math.max(...perSecond.values())).toBeLessThanOrEqual(1000);
    expect(perSecond.size).toBeGreaterThanOrEqual(3);
  });
});

describe('a lease checkpoint', () => {
  it('is due once per interval, and limits the TTL that a new leader restores', () => {
    const lessor = new Lessor({ electionTimeoutUs: SEC, checkpointIntervalUs: 300 * SEC });
    lessor.promote(0, EXTEND_US);
    lessor.grant(1, 1000, 0);
    lessor.grant(2, 200, 0);
    expect(lessor.dueCheckpoints(299 * SEC)).toEqual([]);
    const [due] = lessor.dueCheckpoints(300 * SEC);
    expect(due).toEqual({ leaseId: 1, remainingTtlSec: 700 });
    lessor.checkpoint(due!, 300 * SEC);
    expect(lessor.dueCheckpoints(599 * SEC)).toEqual([]);
    expect(lessor.dueCheckpoints(600 * SEC)).toEqual([{ leaseId: 1, remainingTtlSec: 400 }]);
    lessor.demote();
    lessor.promote(700 * SEC, EXTEND_US);
    expect(lessor.remainingUs(1, 700 * SEC)).toBe(701 * SEC);
  });

  it('is disabled by default', () => {
    const lessor = primary();
    lessor.grant(1, 1000, 0);
    expect(lessor.dueCheckpoints(900 * SEC)).toEqual([]);
  });
});

describe('the keys of a lease', () => {
  const value = { text: 'v', sizeBytes: 1 };

  it('are updated by puts and deletes, and are deleted in one revision when the lease is revoked', () => {
    const lessor = primary();
    const store = new MvccStore();
    lessor.grant(7, 10, 0);
    lessor.grant(8, 10, 0);
    for (const key of ['b', 'a', 'c', 'd']) store.apply({ kind: 'put', key, value, leaseId: 7 }, lessor);
    store.apply({ kind: 'put', key: 'c', value, leaseId: 8 }, lessor);
    store.apply({ kind: 'put', key: 'd', value }, lessor);
    expect([store.keysOf(7), store.keysOf(8)]).toEqual([['a', 'b'], ['c']]);
    store.apply({ kind: 'delete-range', key: 'b' }, lessor);
    expect(store.keysOf(7)).toEqual(['a']);
    const { revision } = store;
    expect(lessor.revoke(8)).toBeUndefined();
    expect(store.deleteKeysOf(8)).toMatchObject([{ type: 'delete', kv: { key: 'c' } }]);
    expect(store.revision).toBe(revision + 1);
    expect(store.deleteKeysOf(8)).toEqual([]);
    expect(lessor.revoke(8)).toBe(ETCD_ERRORS.leaseNotFound);
  });

  it.each(SEEDS)('always match the keys that are stored with its lease ID (seed %i)', async (seed) => {
    const sometimes = new Sometimes('several keys', 'key moved', 'put refused', 'revoked with keys', 'restored');
    const step = fc.record({
      kind: fc.constantFrom('put', 'put', 'put', 'delete', 'grant', 'grant', 'revoke', 'restore'),
      key: fc.constantFrom('a', 'b', 'c', 'd'),
      id: fc.integer({ min: 0, max: 3 }),
    });
    const run = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      let lessor = primary();
      let store = new MvccStore();
      const keysOf = (leaseId: number): string[] => {
        const all = store.range({ kind: 'range', key: '\0', rangeEnd: '\0' });
        if (all.kind === 'error') throw new Error(all.text);
        return all.kvs.filter((kv) => kv.leaseId === leaseId).map((kv) => kv.key);
      };
      for (const { kind, key, id } of steps) {
        if (kind === 'grant') lessor.grant(id, 10, 0);
        else if (kind === 'delete') store.apply({ kind: 'delete-range', key }, lessor);
        else if (kind === 'put') {
          const { response, events } = store.apply({ kind: 'put', key, value, leaseId: id }, lessor);
          const before = events[0]?.previous?.leaseId ?? 0;
          sometimes.saw('key moved', before !== 0 && before !== id);
          sometimes.saw('put refused', response === ETCD_ERRORS.leaseNotFound);
        } else if (kind === 'revoke') {
          const expected = keysOf(id);
          if (lessor.revoke(id) !== undefined) continue;
          expect(store.deleteKeysOf(id).map(({ kv }) => kv.key)).toEqual(expected);
          sometimes.saw('revoked with keys', expected.length > 0);
        } else {
          sometimes.saw('restored', lessor.snapshot().length > 0);
          const copy = { lessor: new Lessor({ electionTimeoutUs: SEC }), store: new MvccStore() };
          copy.lessor.restore(lessor.snapshot());
          copy.store.restore(store.snapshot());
          expect(copy.lessor.snapshot()).toEqual(lessor.snapshot());
          ({ lessor, store } = copy);
        }
        for (const leaseId of [1, 2, 3]) {
          const keys = keysOf(leaseId);
          expect(store.keysOf(leaseId)).toEqual(keys);
          sometimes.saw('several keys', keys.length > 1);
        }
      }
    });
    await fc.assert(run, { seed, numRuns: 200 });
    expect(sometimes.missing()).toEqual([]);
  });

  it.each(SEEDS)('never expire early, and expire at most one poll late (seed %i)', async (seed) => {
    const sometimes = new Sometimes('expired', 'renewed', 'led anew');
    const POLL_INTERVAL_US = SEC / 2;
    const step = fc.record({
      kind: fc.constantFrom('wait', 'wait', 'renew', 'grant', 'lead', 'follow'),
      id: fc.integer({ min: 1, max: 4 }),
      looks: fc.integer({ min: 1, max: 12 }),
    });
    const run = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const lessor = primary();
      const deadlines = new Map<number, number>();
      let nowUs = 0;
      for (const { kind, id, looks } of steps) {
        if (kind === 'grant') {
          const ttlSec = lessor.grant(id, looks, nowUs);
          if (typeof ttlSec === 'number') {
            deadlines.set(id, lessor.isPrimary ? nowUs + ttlSec * SEC : Number.POSITIVE_INFINITY);
          }
        } else if (kind === 'renew') {
          const ttlSec = lessor.renew(id, nowUs);
          if (typeof ttlSec === 'number') deadlines.set(id, nowUs + ttlSec * SEC);
          sometimes.saw('renewed', typeof ttlSec === 'number');
        } else if (kind === 'lead') {
          sometimes.saw('led anew', !lessor.isPrimary && lessor.snapshot().length > 0);
          lessor.promote(nowUs, EXTEND_US);
          for (const lease of lessor.snapshot()) deadlines.set(lease.leaseId, nowUs + EXTEND_US + lease.ttlSec * SEC);
        } else if (kind === 'follow') {
          lessor.demote();
          for (const lease of deadlines.keys()) deadlines.set(lease, Number.POSITIVE_INFINITY);
        } else {
          for (let look = 0; look < looks; look++) {
            nowUs += POLL_INTERVAL_US;
            const due = [...deadlines].filter(([, deadlineUs]) => deadlineUs <= nowUs).map(([lease]) => lease);
            const expired = lessor.expiredLeases(nowUs);
            expect([...expired].sort()).toEqual(due.sort());
            sometimes.saw('expired', expired.length > 0);
            for (const lease of expired) {
              lessor.revoke(lease);
              deadlines.delete(lease);
            }
          }
        }
      }
    });
    await fc.assert(run, { seed, numRuns: 200 });
    expect(sometimes.missing()).toEqual([]);
  });
});
