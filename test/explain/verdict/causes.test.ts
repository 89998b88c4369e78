// @module-tag long
import { describe, expect, test } from 'vitest';
import { blameOf, costOf, TOGETHER_US } from '../../../src/explain/verdict/blame.js';
import { Facts } from '../../../src/explain/verdict/facts.js';
import { verdictOf } from '../../../src/explain/verdict/verdict.js';
import type { FaultSpan } from '../../../src/explain/why/fault-spans.js';
import { faults as knownFaults } from '../../../src/model/faults/index.js';
import { recorded } from '../../page/recorded.js';
import { falseClaims } from './claims.js';
import { MISLEADING } from './misleading-situations.js';
import { SITUATIONS } from './situations.js';

const run = (text: string, faults: readonly string[]) =>
  recorded(text, { faults: `[${faults.map((fault) => `{ ${fault} }`).join(', ')}]` });

describe('the cause that a verdict names is the one without which the damage is gone', () => {
  test.each([...SITUATIONS, ...MISLEADING])('$name', ({ text, faults, says }) => {
    const found = run(text, faults);
    const { answer, reason } = verdictOf(found);
    for (const each of says) expect(`${answer} ${reason}`).toMatch(each);
    expect(falseClaims(found)).toEqual([]);
    if (faults.length < 2) return;

    const facts = new Facts(found);
    /** What is left of the damage, of the failures and of all requests that suffered if this fault, and all that struck with it, had not happened. */
    const leftWithout = (fault: FaultSpan): readonly [damage: number, failures: number, requests: number] => {
      const struckWith = facts.faults.filter(
        (each) => each.fault === fault.fault && Math.abs(each.fromUs - fault.fromUs) < TOGETHER_US,
      );
      const places = struckWith.map((each) => facts.placeOf(each));
      const others = faults.filter((_, place) => !places.includes(place));
      const without = new Facts(run(text, others));
      return [
        costOf(without.harms) / costOf(facts.harms),
        facts.failedRows.length === 0 ? 1 : without.failedRows.length / facts.failedRows.length,
        without.harms.length / facts.harms.length,
      ];
    };
    const { causes, harmless } = blameOf(facts);
    for (const { fault } of causes.slice(0, 2)) {
      expect(Math.min(...leftWithout(fault)), `${fault.fault} is a cause`).toBeLessThan(0.8);
    }
    if (causes.length === 0) return;
    for (const fault of harmless) {
      expect(leftWithout(fault)[0], `${fault.fault} did no harm`).toBeGreaterThan(0.8);
    }
  });

  test('every fault is among them', () => {
    const all = SITUATIONS.flatMap(({ faults }) => faults).join();
    expect(knownFaults.filter(({ name }) => !all.includes(`action: ${name},`)).map(({ name }) => name)).toEqual([]);
  });
});
