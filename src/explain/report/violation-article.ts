import { invariants } from '../../checking/invariants/index.js';
import type { Counterexample } from '../../run/schedules/counterexample.js';
import { capital } from '../../words/list.js';
import { stepText } from '../words/step-text.js';
import type { Article } from './article.js';

/** What the violation of a property means, for somebody who does not know Raft's words. */
const HARMS: Readonly<Record<string, string>> = {
  'Election Safety': 'Two members won the same election, so both may confirm writes',
  'One Vote per Term': 'A member voted twice in one election, so two members could win it',
  'Leader Completeness': 'A write that counted as safe is lost: the new leader does not have it',
  'Leader Append-Only': 'A leader took back a change that it had already written down',
  'Log Matching': 'Two members believe that they have the same history, but they do not',
  'State Machine Safety': 'Members carried out different changes, so their copies of the data differ',
  'Durable Acknowledgement': 'A client was told "saved" while too few disks had its write',
  'Configuration Intersection': 'While the members changed, two groups could each have been a majority',
  'Equal Hash': 'Two members should have the same data, but do not',
  'Monotone Commit': 'A member lost track of which changes are safe',
  'Monotone Term': 'A member forgot an election that it had seen',
  'Lease Keeps Its Checkpoint': 'A lease lives longer than it should after a change of the leader',
  Linearizability: 'Clients got answers that a single copy of the data could never have given',
  'Serializable Reads': 'A client read a value that the data never had',
  'Every Client Gets Through': 'The faults are over, but a client is still not served',
  'Every Member Catches Up': 'The faults are over, but a member stays behind',
  'A Leader Stands': 'The faults are over, but the cluster finds no lasting leader',
};

/** A violated property in words: which one, by what, and the steps that lead there. */
export function violationArticle({ violation, schedule, mutant }: Counterexample): Article {
  const { voters, spares } = schedule.settings;
  const members = `${voters} ${voters === 1 ? 'member' : 'members'}${spares > 0 ? ` and ${spares} to spare` : ''}`;
  const harm = HARMS[violation.property];
  const meaning = invariants.find(({ property }) => property === violation.property)?.meaning;
  const seeded = mutant === undefined ? '' : `, with the known bug "${mutant}" built in,`;
  return {
    question: [`A cluster of ${members}${seeded} went through ${schedule.steps.length} steps of requests and faults.`],
    answer: `${violation.property} is violated.`,
    reason: [
      harm ?? '',
      harm === undefined ? capital(violation.text) : `In detail: ${violation.text}`,
      meaning === undefined ? '' : `The property says: ${meaning}`,
    ]
      .filter((text) => text !== '')
      .map(asSentence)
      .join(' '),
    table: {
      head: [
        { text: 'when', look: 'text' },
        { text: 'what', look: 'text' },
      ],
      rows: schedule.steps.map(stepText).map(({ when, what }) => ({ cells: [when, { text: what, look: 'text' }] })),
    },
    notes: ['Times count from the moment at which the first leader is known.'],
  };
}

function asSentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
