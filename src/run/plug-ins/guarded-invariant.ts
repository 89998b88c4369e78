import type { Invariant, InvariantCheck, InvariantEvent } from '../../checking/invariants/invariant.js';
import { describe } from './arguments.js';
import type { Guard } from './guard.js';

const EVENT_KINDS = Object.keys({
  started: true,
  crashed: true,
  'out-of-memory': true,
  campaigned: true,
  'became-leader': true,
  'stepped-down': true,
  'leader-changed': true,
  'became-learner': true,
  'became-voter': true,
  'voters-miscounted': true,
  'database-full': true,
  'term-changed': true,
  'vote-stored': true,
  'entries-stored': true,
  'snapshot-stored': true,
  committed: true,
  applied: true,
  'snapshot-applied': true,
  configured: true,
  acknowledged: true,
  hashed: true,
  'lease-checkpointed': true,
  'lease-started': true,
  'lease-renewed': true,
  'leases-expired-in-pause': true,
  'expired-leases-restarted': true,
  'message-sent': true,
  'message-received': true,
  'message-dropped': true,
} satisfies Record<InvariantEvent['kind'], true>);

/** What is wrong with an invariant's `eventNames`, `events` or `levels`. With a misspelt name, it would pass without being checked. */
export function selectionProblem(invariant: Invariant): string | undefined {
  const { eventNames = 'current', events } = invariant;
  if (eventNames !== 'current' && eventNames !== 'original') {
    return `eventNames is ${describe(eventNames)}, expected 'current' or 'original'`;
  }
  if (eventNames === 'original' && events !== undefined) return "events needs eventNames: 'current'";
  for (const [name, allowed] of [
    ['events', EVENT_KINDS],
    ['levels', ['core', 'members']],
  ] as const) {
    const given: unknown = invariant[name];
    if (given === undefined) continue;
    const expected = `expected a list with some of ${allowed.join(', ')}`;
    if (!Array.isArray(given) || given.length === 0) return `${name} is ${describe(given)}, ${expected}`;
    const unknown = given.filter((each) => !allowed.includes(each));
    if (unknown.length > 0) return `${name} has ${describe(unknown[0])}, ${expected}`;
  }
  return undefined;
}

/** Wraps an invariant so that its code runs in a `Guard`, which reports its errors. */
export function guardedInvariant(invariant: Invariant, guard: Guard): Invariant {
  return {
    ...invariant,
    start(view) {
      const check = guard.run('start', () => invariant.start(view));
      const hooks = (['before', 'after'] as const).filter((hook) => check?.[hook] !== undefined);
      if (hooks.length === 0) {
        guard.fail('value', `start returned ${describe(check)}, expected an object with before or after`);
      }
      return Object.fromEntries(hooks.map((hook) => [hook, guardedHook(check, hook, guard)]));
    },
  };
}

function guardedHook(check: InvariantCheck, hook: keyof InvariantCheck, guard: Guard): InvariantCheck[typeof hook] {
  if (typeof check[hook] !== 'function') guard.fail('value', `${hook} is ${describe(check[hook])}`);
  return (event) => {
    const found: unknown = guard.run(hook, () => check[hook]!(event));
    if (found === undefined || typeof found === 'string') return found;
    return guard.fail(
      'value',
      `${hook} returned ${describe(found)}, expected a string that describes the violation, or nothing`,
    );
  };
}
