import { expect, test } from 'vitest';
import type { KeyValue } from '../../../../src/model/api/index.ts';
import { ResourceCache } from '../../../../src/model/workload/apiserver/resource-cache.ts';

const object = (key: string, modRevision: number): KeyValue => ({
  key,
  modRevision,
  createRevision: 1,
  version: 1,
  leaseId: 0,
  value: { text: `${key}@${modRevision}`, sizeBytes: 10 },
});

test('refilling a resource cache notifies its listeners of the changed objects only', () => {
  const cache = new ResourceCache(0);
  cache.fill([object('a', 1), object('b', 2), object('c', 3)]);
  const told: string[] = [];
  cache.listen(({ type, kv }) => told.push(`${type} ${kv.key}@${kv.modRevision}`));
  cache.replace([object('a', 1), object('b', 5), object('d', 6)]);
  expect(told).toEqual(['put b@5', 'put d@6', 'delete c@3']);
  expect([...cache.all()].map(({ key }) => key)).toEqual(['a', 'b', 'd']);
});
