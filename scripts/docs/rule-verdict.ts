// Derives a verdict on a published rule from the outcomes of a sweep.

import type { RuleOutcome } from './rule-outcomes.ts';

export type ConditionVerdict = 'holds' | 'too careful' | 'too loose';
export type RuleVerdict = ConditionVerdict | 'depends';

/** What a rule and the criteria say about one outcome. */
export interface Assessment {
  /** The value of the quantity that the rule is about. */
  readonly quantity: number;
  /** Whether the rule allows this value. */
  readonly isAllowed: boolean;
  /** Whether the outcome meets all criteria. */
  readonly isFine: boolean;
}

/** A rule is too careful if all criteria are met up to this many times its limit. */
const TOO_CAREFUL = 1.9;

/**
 * The criteria for a healthy cluster: the maximum value of each metric, and a description of the problem that users see
 * otherwise.
 *
 * Sources: the limit for API calls is Kubernetes' own objective (sig-scalability/slos/api_call_latency.md). Controllers give up
 * their leases after 10 s without a response (client-go's renewDeadline in kube-controller-manager and kube-scheduler).
 */
export const CRITERIA = {
  api_latency_p99: { most: 1000, trouble: 'the p99 latency of API calls is above one second' },
  api_calls_failed: { most: 0, trouble: 'API calls fail' },
  leases_lost: { most: 0, trouble: 'controllers lose their leases' },
  leader_changes: { most: 0, trouble: 'the leader changes although no member is down' },
  errors: { most: 0, trouble: 'requests fail' },
  longest_gap: { most: 10_000, trouble: 'there are no writes for more than 10 s' },
};

export type Criterion = keyof typeof CRITERIA;

/** The criteria that an outcome fails. */
export const missed = ({ figures }: RuleOutcome, judgedBy: readonly Criterion[]): Criterion[] =>
  judgedBy.filter((name) => figures[name] > CRITERIA[name].most);

/**
 * Compares what a rule allows with what works.
 *
 * @param outcomes the allowed outcomes are contiguous
 * @param isAtLeast whether the rule asks for more of the quantity, not for less
 * @returns the verdict, and the least conservative quantity up to which all criteria are met (undefined: none)
 */
export function verdictOn(
  outcomes: readonly Assessment[],
  { isAtLeast = false } = {},
): { verdict: ConditionVerdict; fineUpTo: number | undefined } {
  const carefulFirst = [...outcomes].sort((a, b) => (isAtLeast ? b.quantity - a.quantity : a.quantity - b.quantity));
  const allowed = carefulFirst.filter((each) => each.isAllowed);
  const bolder = carefulFirst.slice(carefulFirst.findLastIndex((each) => each.isAllowed) + 1);
  const limit = allowed.at(-1);
  const bad = bolder.findIndex((each) => !each.isFine);
  const fineBeyond = (bad === -1 ? bolder : bolder.slice(0, bad)).at(-1);
  // The value at the rule's limit causes problems, but a less conservative value does not.
  if (limit !== undefined && !limit.isFine && fineBeyond !== undefined)
    return { verdict: 'too careful', fineUpTo: fineBeyond.quantity };
  const firstBad = allowed.findIndex((each) => !each.isFine);
  if (firstBad !== -1) return { verdict: 'too loose', fineUpTo: allowed[firstBad - 1]?.quantity };
  const boldest = fineBeyond ?? limit;
  if (fineBeyond === undefined || limit === undefined) return { verdict: 'holds', fineUpTo: boldest?.quantity };
  const times = isAtLeast ? limit.quantity / fineBeyond.quantity : fineBeyond.quantity / limit.quantity;
  return { verdict: times >= TOO_CAREFUL ? 'too careful' : 'holds', fineUpTo: fineBeyond.quantity };
}

/** Combines the verdicts for several conditions. The result is `depends` unless they all agree. */
export function togetherOf(verdicts: readonly { readonly verdict: RuleVerdict }[]): RuleVerdict {
  const distinct = [...new Set(verdicts.map(({ verdict }) => verdict))];
  return distinct.length === 1 ? distinct[0]! : 'depends';
}
