import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { KeyValue } from '../../../../src/model/api/index.ts';
import { CachedObjects } from '../../../../src/model/workload/apiserver/cached-objects.ts';
import { SEEDS } from '../../../seeds.ts';

const KEYS = [...'abcdefgh'];
const step = fc.tuple(fc.constantFrom('list', 'set', 'delete', 'get'), fc.subarray(KEYS, { maxLength: 3 }));

test.each(SEEDS)('CachedObjects behaves like a Map, including its iteration order (seed %i)', async (seed) => {
  const property = fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
    const objects = new CachedObjects();
    const map = new Map<string, KeyValue>();
    for (const [modRevision, [action, keys]] of steps.entries()) {
      const kvs = keys.map((key) => ({ key, modRevision, value: { sizeBytes: modRevision } }) as KeyValue);
      if (action === 'list') objects.setAll(kvs);
      for (const kv of kvs) {
        if (action === 'get') expect(objects.get(kv.key)).toBe(map.get(kv.key));
        if (action === 'set') objects.set(kv);
        if (action === 'set' || action === 'list') map.set(kv.key, kv);
        if (action === 'delete') {
          objects.delete(kv.key);
          map.delete(kv.key);
        }
      }
      expect([...objects.values()]).toEqual([...map.values()]);
      expect(objects.size).toBe(map.size);
      expect(objects.sizeBytes).toBe(map.values().reduce((sum, kv) => sum + kv.modRevision, 0));
    }
  });
  await fc.assert(property, { seed, numRuns: 200 });
});
