// @module-tag long
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByNumber } from '../../src/engine/index.ts';
import { SEEDS } from '../seeds.ts';

const step = fc.record({
  number: fc.oneof(fc.nat(40), fc.integer({ min: 2 ** 40, max: 2 ** 40 + 40 })),
  adds: fc.boolean(),
});

test.each(SEEDS)('ByNumber behaves like a Map under random additions and removals (seed %i)', async (seed) => {
  const seen = { taken: 0, missing: 0, samePlace: 0, drained: 0 };
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 300, size: 'max' }), (steps) => {
      const items = new ByNumber<string>();
      const model = new Map<number, string>();
      for (const { number, adds } of steps) {
        assert.equal(items.get(number), model.get(number));
        if (!adds) {
          if (model.has(number)) seen.taken++;
          else seen.missing++;
          assert.equal(items.take(number), model.get(number));
          model.delete(number);
        } else if (!model.has(number)) {
          // The two numbers map to the same slot in a small table.
          if (model.has(number - 8)) seen.samePlace++;
          items.add(number, `item ${number}`);
          model.set(number, `item ${number}`);
        }
        assert.equal(items.size, model.size);
      }
      if (model.size > 1) seen.drained++;
      const inOrder = [...model].sort(([a], [b]) => a - b).map(([, item]) => item);
      expect(items.drain()).toEqual(inOrder);
      expect(items.size).toBe(0);
    }),
    { seed, numRuns: 100 },
  );
  for (const count of Object.values(seen)) expect(count).toBeGreaterThan(0);
});
