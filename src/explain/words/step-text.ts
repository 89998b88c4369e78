/* Describes the steps of a schedule of `etcdsim check`: its client calls and faults. */

import { optionValues } from '../../engine/index.ts';
import { effectOf, faults } from '../../model/faults/index.ts';
import type { Counterexample } from '../../search/counterexample.ts';
import { describeCalls } from '../../search/members/call.ts';
import type { ClientOperation, ClientStep, FaultStep } from '../../search/members/schedule.ts';
import type { StepText } from '../../search/step-folding.ts';
import { type StepWording, timedSteps } from '../../search/step-times.ts';
import { capital } from '../../words/list.ts';
import { wordsOfFault } from './fault-words.ts';

const CALLS: Readonly<Record<ClientOperation, string>> = {
  calls: 'calls {calls}',
  put: 'writes {key}',
  get: 'reads {key}',
  delete: 'deletes {key}',
  'stale-get': 'reads {key} (serializable)',
  'get-all': 'reads all keys',
  create: 'creates {key}',
  update: 'updates {key} if it is unchanged',
  watch: 'watches all keys',
  rewatch: 'watches all keys from the beginning',
  compact: 'compacts old revisions',
  lease: 'keeps a lease on {key}',
  session: 'keeps a lease until after the faults',
  'streamed-session': 'keeps a lease until after the faults',
  'put-get': 'writes and reads {key} several times',
  'idle-lease': 'takes a lease',
};

/** The roles by which a fault step can name its target. */
const TARGETS: Readonly<Record<string, string>> = {
  leader: 'the leader',
  'old-leader': 'the former leader',
  follower: 'a follower',
  laggard: 'the member that is furthest behind',
  candidate: 'a candidate',
  all: 'every member',
  subject: 'that member',
};

/** The events that a step's time can be relative to, as in "5 ms after the election". */
const TRIGGERS: Readonly<Record<string, string>> = {
  'became-leader': 'election',
  'vote-stored': 'persisted vote',
  'entries-stored': 'WAL write',
  committed: 'commit',
  configured: 'membership change',
  'snapshot-stored': 'snapshot',
  started: 'start of a member',
};

const PROSE: StepWording = {
  action: (step) => (step.kind === 'client' ? clientText(step) : faultText(step)),
  trigger: (event, delayMs) => `${seconds(delayMs)} after the ${TRIGGERS[event]}`,
};

/** The steps of a counterexample that has just been found or replayed, as sentences, with their times since the start of the run. */
export function stepTexts({ schedule, stepTimes = [] }: Counterexample): readonly StepText[] {
  return timedSteps(schedule, stepTimes, PROSE).map(({ when, what }) => ({ when, what: `${what}.` }));
}

function clientText({ client, via, ask, key, calls = [] }: ClientStep): string {
  const who = via === undefined ? `client${client + 1}` : `${via}-client`;
  return `${who} ${CALLS[ask].replace('{key}', `k${key}`).replace('{calls}', () => describeCalls(calls))}`;
}

function faultText({ action, target, forMs, lasting, options }: FaultStep): string {
  const who = TARGETS[target] ?? target;
  const fault = faults.find(({ name }) => name === action);
  const effect = fault && effectOf(fault, optionValues(fault.options ?? {}, lasting ? {} : options));
  const form = fault?.formOf?.(optionValues(fault.options ?? {}, options));
  const { present } = wordsOfFault({ fault: action, member: who, form, effect: effect ?? 'unknown' });
  const length = lasting ? ' permanently' : forMs > 0 ? ` for ${seconds(forMs)}` : '';
  return `${capital(present)}${length}`;
}

function seconds(ms: number): string {
  return ms < 1000 && ms > 0 ? `${ms} ms` : `${ms / 1000} s`;
}
