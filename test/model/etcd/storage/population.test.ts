import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MvccStore, type RangeResult } from '../../../../src/model/etcd/storage/index.ts';
import { SEEDS, Sometimes } from '../../../seeds.ts';

const GROUPS = [
  { prefix: 'k', keys: 25, valueBytes: 7 },
  { prefix: 'm/', keys: 3, valueBytes: 900 },
];
const POPULATION = { groups: GROUPS, firstRevision: 2 };
const KEYS = 28;

const key = fc.constantFrom(
  'a',
  'k',
  'k0',
  'k00',
  'k03',
  'k07',
  'k1',
  'k15',
  'k24',
  'k25',
  'k240',
  'm/',
  'm/1',
  'm/3',
  'z',
);
const range = fc.record({ key, rangeEnd: fc.option(key, { nil: '' }) });
const step = fc.oneof(
  range.map((of) => ({ kind: 'range' as const, ...of })),
  range.map((of) => ({ kind: 'delete-range' as const, previousKv: true, ...of })),
  key.map((key) => ({ kind: 'put' as const, key, value: { text: 'new', sizeBytes: 3 }, previousKv: true })),
  fc.constant({ kind: 'compact' as const }),
  fc.constant({ kind: 'copy' as const }),
);

describe('a prefilled store', () => {
  it.each(SEEDS)('behaves as if all its keys had been written one after the other (seed %i)', async (seed) => {
    const sometimes = new Sometimes('deleted several', 'wrote to one', 'read some after a change');
    const run = fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
      let stores = [MvccStore.populated(POPULATION), written()];
      for (const request of steps) {
        const changed = stores[0]!.revision > KEYS + 1;
        const [one, other] = stores.map((store) => {
          switch (request.kind) {
            case 'range':
              return store.range(request);
            case 'compact':
              return store.compact(store.revision);
            case 'copy':
              return undefined;
            default:
              return store.apply(request);
          }
        });
        expect(one).toEqual(other);
        if (request.kind === 'copy') stores = stores.map(copied);
        if (request.kind === 'range') {
          sometimes.saw('read some after a change', changed && (one as RangeResult).count > 1);
        }
        const { events = [] } = (one ?? {}) as { events?: readonly unknown[] };
        sometimes.saw('deleted several', request.kind === 'delete-range' && events.length > 3);
        sometimes.saw('wrote to one', request.kind === 'put' && /^k\d\d$/.test(request.key));
      }
      expect(stores[0]!.keys).toBe(stores[1]!.keys);
      expect(stores[0]!.sizeBytes).toBe(stores[1]!.sizeBytes);
    });
    await fc.assert(run, { seed, numRuns: 300 });
    expect(sometimes.missing()).toEqual([]);
  });
});

function written(): MvccStore {
  const store = new MvccStore();
  for (const { prefix, keys, valueBytes } of GROUPS) {
    for (let i = 0; i < keys; i++) {
      const key = prefix + String(i).padStart(String(keys - 1).length, '0');
      store.apply({ kind: 'put', key, value: { text: 'prefilled', sizeBytes: valueBytes } });
    }
  }
  return store;
}

function copied(store: MvccStore): MvccStore {
  const copy = new MvccStore();
  copy.restore(store.snapshot());
  return copy;
}
