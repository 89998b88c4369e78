import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { NumberPairs } from '../../src/engine/index.ts';
import { SEEDS } from '../seeds.ts';

const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ push: fc.nat(30) }) },
  { weight: 6, arbitrary: fc.record({ shift: fc.nat(30) }) },
  { weight: 3, arbitrary: fc.record({ set: fc.nat(1000) }) },
  { weight: 1, arbitrary: fc.constant('clear' as const) },
);

test.each(SEEDS)('NumberPairs behaves like an array of pairs under random operations (seed %i)', async (seed) => {
  const seen = { shifted: 0, set: 0, cleared: 0 };
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const pairs = new NumberPairs();
      const model: [number, number][] = [];
      let next = 0.5;
      for (const taken of steps) {
        if (taken === 'clear') {
          if (model.length > 0) seen.cleared++;
          pairs.clear();
          model.length = 0;
        } else if ('push' in taken) {
          for (let i = 0; i < taken.push; i++, next++) {
            pairs.push(next, -next);
            model.push([next, -next]);
          }
        } else if ('shift' in taken) {
          const left = Math.min(taken.shift, model.length);
          for (let i = 0; i < left; i++) pairs.shift();
          model.splice(0, left);
          if (left > 0 && model.length > 0) seen.shifted++;
        } else if (model.length > 0) {
          const place = taken.set % model.length;
          pairs.set(place, next, 1e15);
          model[place] = [next, 1e15];
          seen.set++;
        }
        expect(Array.from({ length: pairs.length }, (_, i) => [pairs.firstAt(i), pairs.secondAt(i)])).toEqual(model);
      }
    }),
    { seed, numRuns: 40 },
  );
  for (const count of Object.values(seen)) expect(count).toBeGreaterThan(0);
});
