import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { KeyValue } from '../../../../src/model/api/index.ts';
import type { History } from '../../../../src/model/etcd/storage/history.ts';
import {
  checkTxn,
  keyRange,
  MvccStore,
  SharedHistory,
  type StoreSnapshot,
} from '../../../../src/model/etcd/storage/index.ts';
import { SEEDS, Sometimes } from '../../../seeds.ts';
import { revisionOf, type Write, withRevisions, write } from './operations.ts';

type Command = Write | { readonly kind: 'compact'; readonly share: number } | { readonly kind: 'revoke' };

const LEASE = 7;
const ALL = { kind: 'range', key: '\0', rangeEnd: '\0' } as const;

function execute(store: MvccStore, command: Command): unknown {
  if (command.kind === 'revoke') return store.deleteKeysOf(LEASE);
  if (command.kind !== 'compact') return store.apply(withRevisions(command, store.revision));
  const dropped: KeyValue[] = [];
  return [store.compact(revisionOf(command.share, store.revision), (kv) => dropped.push(kv)), dropped];
}

/** Everything that can be read from a store, except the hash, because computing the hash changes what a snapshot holds. */
function seenIn(store: MvccStore): string {
  const { revision, compactRevision, sizeBytes, keys } = store;
  const reads = [store.range({ ...ALL, revision: compactRevision }), store.range(ALL)];
  const events = store.events(keyRange('\0', '\0'), compactRevision, revision + 1);
  const changed = [store.changedAt('a', revision), store.changedAt('a', revision + 1)];
  return JSON.stringify([revision, compactRevision, sizeBytes, keys, reads, events, changed, store.keysOf(LEASE)]);
}

/** A store that shares nothing and was never restored. */
function aloneAfter(commands: readonly Command[]): MvccStore {
  const store = new MvccStore();
  for (const command of commands) execute(store, command);
  return store;
}

function historyOf(store: MvccStore): History {
  return store.snapshot().history;
}

describe('stores that share a history', () => {
  const validWrite = write.filter((request) => request.kind !== 'txn' || checkTxn(request) === undefined);
  const command = fc.oneof(
    { weight: 8, arbitrary: validWrite },
    {
      weight: 2,
      arbitrary: fc.record({ kind: fc.constant('compact' as const), share: fc.integer({ min: 60, max: 100 }) }),
    },
    { weight: 1, arbitrary: fc.constant({ kind: 'revoke' as const }) },
  );
  const step = fc.record({
    kind: fc.constantFrom(
      'apply',
      'apply',
      'apply',
      'apply',
      'apply',
      'snapshot',
      'restart',
      'install',
      'wipe',
      'stray',
    ),
    who: fc.nat(2),
    count: fc.integer({ min: 1, max: 12 }),
  });

  it.each(SEEDS)(
    'behave like independent stores, even if some lag, restart or diverge (seed %i)',
    { tags: 'long' },
    async (seed) => {
      const sometimes = new Sometimes('lagged', 'shared', 'went astray', 'left behind', 'old snapshot', 'joined again');
      const log = fc.array(command, { minLength: 40, maxLength: 40 });
      const run = fc.property(log, fc.array(step, { minLength: 25, maxLength: 25 }), (commands, steps) => {
        const shared = new SharedHistory();
        const start = (state?: { snapshot: StoreSnapshot; done: readonly Command[] }) => {
          const store = new MvccStore(shared);
          if (state !== undefined) store.restore(state.snapshot);
          const done = [...(state?.done ?? [])];
          return { store, done, alone: aloneAfter(done), saved: state };
        };
        const members = [start(), start(), start()];
        for (const { kind, who, count } of steps) {
          const member = members[who]!;
          const other = members[(who + 1) % 3]!;
          const { store, done, alone } = member;
          const wasShared = historyOf(store) === historyOf(other.store);
          const othersHistory = historyOf(other.store);
          const apply = (next: Command): void => {
            done.push(next);
            expect(execute(store, next)).toEqual(execute(alone, next));
          };
          if (kind === 'apply') for (const next of commands.slice(done.length, done.length + count)) apply(next);
          else if (kind === 'stray') apply(cutShort(commands[done.length % 40]!) ?? commands[count]!);
          else if (kind === 'snapshot') member.saved = { snapshot: store.snapshot(), done: [...done] };
          else {
            store.close();
            const sent = { snapshot: other.store.snapshot(), done: [...other.done] };
            members[who] = start({ restart: member.saved, install: sent, wipe: undefined }[kind]);
            const { saved } = members[who];
            sometimes.saw(
              'old snapshot',
              saved !== undefined && historyOf(members[who].store) !== saved.snapshot.history,
            );
          }
          for (const each of members) assert.equal(seenIn(each.store), seenIn(each.alone));
          if (kind !== 'apply' && kind !== 'stray') continue;
          const isShared = historyOf(store) === historyOf(other.store);
          sometimes.saw('shared', isShared && store.compactRevision > 0);
          sometimes.saw('lagged', isShared && store.compactRevision < other.store.compactRevision);
          sometimes.saw('went astray', kind === 'stray' && wasShared && !isShared);
          sometimes.saw('left behind', historyOf(other.store) !== othersHistory);
          sometimes.saw('joined again', !wasShared && isShared);
        }
        for (const { store, alone } of members) assert.equal(store.hash(), alone.hash());
      });
      await fc.assert(run, { seed, numRuns: 200 });
      expect(sometimes.missing()).toEqual([]);
    },
  );

  /** Drops a transaction's last operation, so that a store makes only some of the writes that the other stores make. */
  function cutShort(command: Command): Command | undefined {
    if (command.kind !== 'txn') return undefined;
    return { ...command, success: command.success.slice(0, -1), failure: command.failure.slice(0, -1) };
  }
});

describe('a shared history', () => {
  const value = { text: 'v', sizeBytes: 1 };
  const put = (key: string) => ({ kind: 'put', key, value }) as const;
  const kept = (store: MvccStore): number => historyOf(store).log.end - historyOf(store).log.start;

  function cluster(): [MvccStore, MvccStore] {
    const shared = new SharedHistory();
    return [new MvccStore(shared), new MvccStore(shared)];
  }

  function writeAndCompact(store: MvccStore): void {
    for (let i = 0; i < 10; i++) store.apply(put('a'));
    store.compact(store.revision);
  }

  it('keeps old versions until the last store has compacted them', () => {
    const [first, second] = cluster();
    writeAndCompact(first);
    expect(kept(first)).toBe(10);
    writeAndCompact(second);
    expect(historyOf(second)).toBe(historyOf(first));
    expect(kept(first)).toBe(1);
  });

  it('keeps nothing for a store that is closed', () => {
    const [first, second] = cluster();
    second.close();
    writeAndCompact(first);
    expect(kept(first)).toBe(1);
  });

  it('detaches a stuck store instead of growing, and reattaches the store once it catches up', () => {
    const [first, stuck] = cluster();
    for (let i = 0; i < 5; i++) writeAndCompact(first);
    expect(kept(first)).toBe(1);
    expect(historyOf(stuck)).not.toBe(historyOf(first));
    for (let i = 0; i < 5; i++) writeAndCompact(stuck);
    expect(historyOf(stuck)).toBe(historyOf(first));
  });

  it.each([
    [['a', 'b'], ['a']],
    [['a'], ['a', 'b']],
  ])('keeps two stores apart if they write %j and %j in the same revision', (...revisions) => {
    const stores = cluster();
    stores.forEach((store, i) => {
      store.apply({ kind: 'txn', compares: [], success: revisions[i]!.map(put), failure: [] });
    });
    expect(stores.map((store) => store.count(ALL))).toEqual(revisions.map((keys) => keys.length));
  });

  it("hides a transaction's later writes from its earlier reads", () => {
    for (const store of cluster()) {
      const { response } = store.apply({ kind: 'txn', compares: [], success: [put('a'), ALL, put('b')], failure: [] });
      expect(response).toMatchObject({ responses: [{}, { kvs: [{ key: 'a' }] }, {}] });
    }
  });
});
