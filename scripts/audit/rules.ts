/*
 * Applies rules to the sentences of a text. A *rule* has a pattern that has to match a whole sentence, and checks what the sentence
 * claims. A sentence that no rule matches is `unchecked`, unless it is on the list of advice.
 */

import type { Grade } from './grades.ts';

/** The check gets the pattern's groups; one that did not take part is empty. It returns undefined if it cannot read a part of them. */
export type Rule = readonly [pattern: string, check: (...groups: string[]) => Grade | undefined];

export interface AuditedSentence {
  readonly sentence: string;
  readonly result: Grade['result'] | 'unchecked';
  readonly note?: string;
}

/** The beginnings of the sentences that claim nothing about the run. */
const ADVICE = [
  'Real clusters hold more data',
  'The databases are almost empty',
  'With cluster.tls, a clock jump',
  'The pod_start metrics show only',
  'To run them:',
  'To test the faults in other combinations:',
  'The effect of the faults is not known',
  'It would take too long to',
  'Whether the steps add to it was not tested',
  'The run was repeated with one more step at a time',
  'Shown by experiment, as what each step adds',
  'Add replications to find out',
  'More replications may show',
  'Set cluster.leader, or vary it',
  'Add --drills to compare them',
  'For more, add --metrics',
  'There is a trade-off',
  'That comes at a cost',
  'A drill does not judge how long pods take',
  'An idle connection to a lost member can fail',
  // These describe the scenario or the table, and not a run.
  'Requests are the API calls of users',
  'Placement: ',
  'Its database ',
  'Left out: ',
  '± and [ ] are 95 % confidence intervals',
  'The intervals for differences are adjusted',
  'Means of ',
  'A ratio is shown as "-" if',
  'A ratio is only a bound if',
];

export function auditText(text: string, rules: readonly Rule[]): readonly AuditedSentence[] {
  const sentences = text
    .split(/\n|(?<=\.) (?=[A-Z\d]|m\d|etcd )/)
    .map((sentence) => sentence.replace(/^- |^Shown by experiment: /, '').trim());
  return sentences
    .filter((sentence) => sentence !== '' && !ADVICE.some((advice) => sentence.startsWith(advice)))
    .map((sentence) => ({ sentence, ...(gradeOf(sentence, rules) ?? { result: 'unchecked' }) }));
}

function gradeOf(sentence: string, rules: readonly Rule[]): Grade | undefined {
  for (const [pattern, check] of rules) {
    const match = new RegExp(`^(?:${pattern})$`, 'i').exec(sentence.replace(/\.$/, ''));
    if (match !== null) return check(...match.slice(1).map((group) => group ?? ''));
  }
  return undefined;
}
