import type { Invariant, InvariantCheck } from '../../checking/invariants/invariant.js';
import { describe } from './arguments.js';
import type { Guard } from './guard.js';

/** Wraps an invariant so that its code runs in a `Guard`, which reports its errors. */
export function guardedInvariant(invariant: Invariant, guard: Guard): Invariant {
  return {
    ...invariant,
    start(view) {
      const check = guard.run('start', () => invariant.start(view));
      const moments = (['before', 'after'] as const).filter((moment) => check?.[moment] !== undefined);
      if (moments.length === 0) {
        guard.broken('value', `start returned ${describe(check)}, expected an object with before or after`);
      }
      return Object.fromEntries(moments.map((moment) => [moment, judging(check, moment, guard)]));
    },
  };
}

function judging(check: InvariantCheck, moment: keyof InvariantCheck, guard: Guard): InvariantCheck[typeof moment] {
  if (typeof check[moment] !== 'function') guard.broken('value', `${moment} is ${describe(check[moment])}`);
  return (event) => {
    const found: unknown = guard.run(moment, () => check[moment]!(event));
    if (found === undefined || typeof found === 'string') return found;
    return guard.broken(
      'value',
      `${moment} returned ${describe(found)}, expected a string that describes the violation, or nothing`,
    );
  };
}
