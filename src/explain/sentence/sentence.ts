/*
 * This folder describes a scenario in a few sentences of English, which the playground and reports show. This file joins the
 * clauses.
 *
 * A value in such a sentence is a *control* (control.ts): the reader can change it, which edits the text of the scenario (edit.ts).
 * Each file *-clause.ts words one part of the scenario, such as its members or its faults.
 */

import { type ResolvedScenario, SHIPPED_CHOICES } from '../../scenario/index.ts';
import { capital } from '../../words/list.ts';
import { balancerClause, hasBalancer } from './balancer-clause.ts';
import { clusterDetails } from './cluster-details.ts';
import type { Sentence, SentencePart } from './control.ts';
import type { DescribedScenario } from './described.ts';
import { faultClauses } from './fault-clause.ts';
import { membersClause } from './members-clause.ts';
import { networkDetails } from './network-details.ts';
import { workloadClause } from './workload-clause.ts';

export { plainText, type Sentence } from './control.ts';

/** The length that is assumed for a run that has not happened yet. */
export const UNKNOWN_LENGTH_US = 10e6;

/**
 * Describes what a scenario simulates, in a few short sentences.
 *
 * @param more the scenario as it is written: without it, the controls cannot tell written values from defaults
 */
export function sentenceOf(settings: ResolvedScenario, more: Partial<DescribedScenario> = {}): Sentence {
  const described: DescribedScenario = {
    settings,
    data: {},
    choices: SHIPPED_CHOICES,
    lengthUs: UNKNOWN_LENGTH_US,
    ...more,
  };
  const clauses = [membersClause(described), ...(hasBalancer(settings) ? [balancerClause(described)] : [])];
  const failures = faultClauses(described);
  // Several failures get a sentence of their own.
  const story = failures.length === 1 ? [[...clauses, ...failures]] : [clauses, failures];
  const details = [...networkDetails(described), ...clusterDetails(described)];
  const sentences = [workloadClause(described), ...story.map(listed), ...details].filter(({ length }) => length > 0);
  return sentences.map(asSentence).flatMap((sentence, i) => (i === 0 ? sentence : [' ', ...sentence]));
}

/** `a, b, and c`. */
function listed(clauses: readonly (readonly SentencePart[])[]): readonly SentencePart[] {
  return clauses.flatMap((clause, i) => {
    if (i === 0) return clause;
    return [i === clauses.length - 1 ? ', and ' : ', ', ...clause];
  });
}

function asSentence([first = '', ...others]: readonly SentencePart[]): readonly SentencePart[] {
  const start = typeof first === 'string' ? asStart(first) : { ...first, text: asStart(first.text) };
  return [start, ...others, '.'];
}

/** etcd and etcdctl never get a capital. */
function asStart(words: string): string {
  return words.startsWith('etcd') ? words : capital(words);
}
