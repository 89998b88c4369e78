/* The report section for a counterexample that `etcdsim check` found. */

import { invariants } from '../../checking/invariants/index.ts';
import { violationParts } from '../../checking/violation-lines.ts';
import { type Counterexample, departuresOf, describeCluster } from '../../search/counterexample.ts';
import { isCore } from '../../search/levels.ts';
import { MEMBER_STATES_HEADING } from '../../search/member-states.ts';
import { foldSteps } from '../../search/step-folding.ts';
import { capital } from '../../words/list.ts';
import { stepTexts } from '../words/step-text.ts';
import type { ReportSection } from './section.ts';

/** What the violation of a property means. */
const HARMS: Readonly<Record<string, string>> = {
  'Election Safety': 'Two members won the same election, so both may acknowledge writes',
  'Election Quorum': 'A member leads without the votes of a quorum, so another could win the same election',
  'Read Quorum': 'A leader confirmed a read without a quorum, so the read could have been stale',
  'One Uncommitted Change': "A member's voters would be two changes out of date after a restart",
  'One Vote per Term': 'A member voted twice in one election, so two members could win it',
  'Leader Completeness': 'A committed write is lost: the new leader does not have it',
  'Leader Append-Only': 'A leader overwrote or deleted an entry of its own log',
  'Log Matching': 'Two logs have an entry with the same index and term, but differ up to it',
  'Log Recovery':
    'A restart changed the log of a member, which could then help to elect a leader that lacks committed writes',
  'State Machine Safety': 'Members applied different entries at the same index, so their data has diverged',
  'Durable Acknowledgement': 'A write was acknowledged before a quorum had it on disk',
  'Configuration Intersection': 'During a membership change, two disjoint groups could each have formed a quorum',
  'Equal Hash': 'Two members should have the same data, but do not',
  'Monotone Commit': "A member's commit index went backwards",
  'Monotone Term': "A member's term went backwards",
  'Lease Keeps Its Checkpoint': 'A lease lives longer than it should after a leader change',
  Linearizability: 'Clients got responses that a single copy of the data could never have given',
  'Serializable Reads': 'A client read a value that the data never had',
  'Every Client Gets Through': 'The faults are over, but a client is still not served',
  'Every Member Catches Up': 'The faults are over, but a member stays behind',
  'A Leader Stands': 'The faults are over, but the cluster has no stable leader',
  'Recovers In Time': 'The cluster recovers once the faults are over, but it takes too long',
  'A Leader Stays': 'A healthy cluster loses its leader, and every election interrupts writes',
  'A Busy Transfer Succeeds': 'A leadership transfer fails under load, so planned maintenance interrupts writes',
  'No Disruptive Rejoin': 'A follower that comes back causes a needless election',
  'A Deaf Leader Is Replaced': 'A leader that cannot commit anything is never replaced',
};

/** A violated property in words: which one, by what, and the steps that lead there. */
export function violationSection(counterexample: Counterexample): ReportSection {
  const { violation, schedule, mutant, diagnoses = [], keyEvents = [], memberStates = [] } = counterexample;
  const { voters, spares } = schedule.settings;
  const members = `${voters} ${voters === 1 ? 'member' : 'members'}${spares > 0 ? ` and ${spares} ${spares === 1 ? 'spare' : 'spares'}` : ''}`;
  const harm = HARMS[violation.property];
  const meaning = invariants.find(({ property }) => property === violation.property)?.meaning;
  const changes = [...(mutant === undefined ? [] : [`the seeded bug "${mutant}"`]), ...departuresOf(schedule)];
  const seeded = changes.length === 0 ? '' : `, with ${changes.join(', ')},`;
  const steps = stepTexts(counterexample);

  // If the violation quotes calls, each gets a line. The diagnoses refer to those calls, so they then follow in the same list.
  const { reason, calls, remarks } = violationParts(violation.text);
  const evidence = calls.length === 0 ? [] : [...calls, ...remarks, ...diagnoses];
  return {
    question: [
      `A cluster of ${members}${seeded} went through ${steps.length} ${steps.length === 1 ? 'step' : 'steps'}.`,
    ],
    answer: `${violation.property} is violated.`,
    reason: [
      harm ?? '',
      harm === undefined ? capital(reason) : `In detail: ${reason}`,
      ...(calls.length === 0 ? diagnoses : []),
      meaning === undefined ? '' : `The property requires that ${meaning}`,
    ]
      .filter((text) => text !== '')
      .map(asSentence)
      .join(' '),
    evidence,
    table: {
      head: [
        { text: 'when', look: 'text' },
        { text: 'what', look: 'text' },
      ],
      rows: foldSteps(steps).map(({ when, what }) => ({ cells: [when, { text: what, look: 'text' }] })),
    },
    notes: [
      `Settings: ${describeCluster(schedule)}.`,
      ...(keyEvents.length === 0 ? [] : [`Key events: ${keyEvents.join('; ')}.`]),
      ...(memberStates.length === 0 ? [] : [`${capital(MEMBER_STATES_HEADING)}: ${memberStates.join('; ')}.`]),
      isCore(schedule)
        ? 'In the Raft core, each step counts as 1 ms. A message that nobody receives is lost.'
        : 'All times count from the start of the run.',
    ],
  };
}

function asSentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
