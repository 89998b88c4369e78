import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../src/model/client/index.ts';
import type { Member } from '../../../../src/model/etcd/index.ts';
import { MvccStore } from '../../../../src/model/etcd/storage/index.ts';
import { AcknowledgedWrites } from '../../../../src/run/measuring/meters/acknowledged-writes.ts';

const put = (store: MvccStore, key: string): number => {
  store.apply({ kind: 'put', key, value: { text: 'x', sizeBytes: 1 } });
  return store.revision;
};

const acknowledged = (key: string, revision: number): Operation => ({
  client: 'c',
  request: { kind: 'put', key, value: { text: 'x', sizeBytes: 1 } },
  invokedUs: 0,
  returnedUs: 1,
  outcome: { kind: 'put', header: { member: 'm1', revision, raftTerm: 1 } },
});

const members = (...stores: (MvccStore | undefined)[]) => {
  const all = stores.map((store) => ({ store }) as unknown as Member);
  return () => all;
};

describe('acknowledged writes', () => {
  it('do not count as lost if a member has stored them', () => {
    const store = new MvccStore();
    const writes = new AcknowledgedWrites(members(store, new MvccStore(), undefined));
    for (const key of ['a', 'b', 'a']) writes.finished(acknowledged(key, put(store, key)));
    expect(writes.count).toBe(3);
    expect(writes.lost()).toEqual([]);
  });

  it('count as lost if a member has reached their revision without them', () => {
    const store = new MvccStore();
    const other = new MvccStore();
    const writes = new AcknowledgedWrites(members(store, other));
    writes.finished(acknowledged('a', put(store, 'a')));
    put(other, 'b');
    expect(writes.lost()).toEqual([{ key: 'a', revision: 2 }]);
  });

  it('count as lost if a majority is up and no running member has them', () => {
    const lostBy = (...stores: (MvccStore | undefined)[]) => {
      const writes = new AcknowledgedWrites(members(...stores));
      writes.finished(acknowledged('a', 2));
      return writes.lost();
    };
    expect(lostBy(new MvccStore(), new MvccStore(), undefined)).toHaveLength(1);
    // A minority may simply lag behind those that are down.
    expect(lostBy(new MvccStore(), undefined, undefined)).toEqual([]);
  });

  it('exclude failed writes and reads', () => {
    const writes = new AcknowledgedWrites(members(new MvccStore()));
    const failed = { ...acknowledged('a', 5), outcome: { kind: 'error', code: 'Unavailable', text: '' } as const };
    writes.finished(failed);
    writes.finished({ ...acknowledged('a', 5), request: { kind: 'range', key: 'a' } });
    expect([writes.count, writes.lost()]).toEqual([0, []]);
  });

  it('are no longer tracked once every member has compacted them', () => {
    const stores = [new MvccStore(), new MvccStore()];
    const writes = new AcknowledgedWrites(members(...stores));
    const write = (from: number, to: number): void => {
      for (let i = from; i < to; i++) {
        for (const store of stores) put(store, `k${i}`);
        writes.finished(acknowledged(`k${i}`, stores[0]!.revision));
      }
    };
    write(0, 20_000);
    stores[0]!.compact(10_000);
    write(20_000, 40_000);
    // The member that has not compacted could still turn out to lack these writes.
    expect(writes.keys).toBe(40_000);
    stores[1]!.compact(10_000);
    write(40_000, 70_000);
    expect([writes.count, writes.keys, writes.lost()]).toEqual([70_000, 60_002, []]);
  });
});
