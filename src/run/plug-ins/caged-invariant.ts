import type { Invariant, InvariantCheck } from '../../checking/invariants/invariant.js';
import { describe } from './arguments.js';
import type { Cage } from './cage.js';

/** Wraps an invariant so that its code runs in a `Cage`, which reports its errors. */
export function cagedInvariant(invariant: Invariant, cage: Cage): Invariant {
  return {
    ...invariant,
    start(view) {
      const check = cage.run('start', () => invariant.start(view));
      const moments = (['before', 'after'] as const).filter((moment) => check?.[moment] !== undefined);
      if (moments.length === 0) {
        cage.broken('value', `start returned ${describe(check)}, expected an object with before or after`);
      }
      return Object.fromEntries(moments.map((moment) => [moment, judging(check, moment, cage)]));
    },
  };
}

function judging(check: InvariantCheck, moment: keyof InvariantCheck, cage: Cage): InvariantCheck[typeof moment] {
  if (typeof check[moment] !== 'function') cage.broken('value', `${moment} is ${describe(check[moment])}`);
  return (event) => {
    const found: unknown = cage.run(moment, () => check[moment]!(event));
    if (found === undefined || typeof found === 'string') return found;
    return cage.broken(
      'value',
      `${moment} returned ${describe(found)}, expected a string that describes the violation, or nothing`,
    );
  };
}
