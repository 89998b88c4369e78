/*
 * Validates and wraps a *variant*: a user's plug-in that replaces some decisions of Raft or etcd.
 *
 * A *decision* is a function such as `isCommitQuorum`. It gets the member and a *question* (the facts to decide on), and returns
 * an *answer*, whose type `DECISIONS` declares. `remember` creates the variant's own state for a member.
 */

import { nearest } from '../../engine/index.ts';
import {
  DECISION_NAMES,
  DECISIONS,
  type DecisionName,
  type Variant,
  type VariantMember,
} from '../../model/etcd/variant.ts';
import { describe } from './arguments.ts';
import type { Guard } from './guard.ts';

type Decision = (member: VariantMember, question: object) => unknown;

/** One check per type of answer. It returns undefined for a valid answer, and otherwise describes what was expected. */
const EXPECTED: Readonly<
  Record<(typeof DECISIONS)[DecisionName], (answer: unknown, member: VariantMember) => string | undefined>
> = {
  flag: (answer) => (typeof answer === 'boolean' ? undefined : 'true or false'),
  duration: (answer) => (Number.isFinite(answer) && (answer as number) > 0 ? undefined : 'a number of µs above 0'),
  voter: (answer, { voters }) =>
    answer === undefined || voters.includes(answer as string) ? undefined : `undefined or one of ${voters.join(', ')}`,
  nothing: (answer) => (answer instanceof Promise ? 'nothing: virtual time does not wait for it' : undefined),
};

/**
 * Wraps a variant so that every answer is checked, and its code runs in a `Guard`, which blames errors on the plug-in's file.
 *
 * @param called collects the names of the decisions that are called
 */
export function guardedVariant(variant: Variant, guard: Guard, called: Set<DecisionName>): Variant {
  const decisions = variant.decisions as Readonly<Record<string, Decision>>;
  const guarded =
    (name: DecisionName): Decision =>
    (member, question) => {
      called.add(name);
      const answer = guard.run(name, () => decisions[name]!(member, question));
      const expected = EXPECTED[DECISIONS[name]](answer, member);
      if (expected === undefined) return answer;
      // The plug-in's mistake is reported here, so a rejection must not end the process as well.
      if (answer instanceof Promise) answer.catch(() => {});
      const found = answer instanceof Promise ? 'a Promise' : describe(answer);
      return guard.fail('value', `${name} returned ${found} on ${member.name}, expected ${expected}`);
    };
  return {
    ...variant,
    remember: () => guard.run("a member's remember", () => variant.remember?.()),
    decisions: Object.fromEntries(decisionsOf(variant).map((name) => [name, guarded(name)])),
  };
}

/** The names of the decisions that a variant replaces. */
export function decisionsOf({ decisions }: Pick<Variant, 'decisions'>): readonly DecisionName[] {
  return DECISION_NAMES.filter((name) => decisions[name] !== undefined);
}

/** Describes a decision that does not exist, is misplaced or is no function; undefined if there is none. */
export function decisionsProblem(variant: Variant): string | undefined {
  const misplaced = DECISION_NAMES.find((name) => name in variant);
  if (misplaced !== undefined) return `has ${misplaced} beside its decisions\nhint: move it into decisions: { ... }`;
  const { stableLeader = false } = variant;
  if (typeof stableLeader !== 'boolean') return `stableLeader is ${describe(stableLeader)}, expected true or false`;
  for (const [name, decision] of Object.entries(variant.decisions)) {
    if (!Object.hasOwn(DECISIONS, name)) {
      const close = nearest(name, DECISION_NAMES);
      const hint = close === undefined ? '' : `\nhint: did you mean ${close}?`;
      return `no decision "${name}"; expected one of ${DECISION_NAMES.join(', ')}${hint}`;
    }
    if (typeof decision !== 'function') return `decisions.${name} is ${describe(decision)}, expected a function`;
  }
  return undefined;
}
