/*
 * This folder has the phrases that several explanations share, so that each thing is worded in one way. This file words the
 * *moments* of a run: its notable events, such as an election or a fault.
 *
 * fault-words.ts names faults, damage-words.ts what users suffered, and step-text.ts the steps of a schedule of `check`.
 */

import type { Injection } from '../../model/faults/index.ts';
import { leaseLostNote } from '../../model/workload/notes.ts';
import { isBrokenOff } from '../../run/measuring/not-injected.ts';
import { miscountText } from '../../run/measuring/timeline.ts';
import type { Moment } from '../../run/recording/recording.ts';
import { durationText } from '../../words/duration.ts';
import { capital } from '../../words/list.ts';
import { wordsOfFault } from './fault-words.ts';

/** Sentences for the milestones of a control plane's start-up. Other milestones are shown with their own text. */
const MILESTONES: Readonly<Record<string, string>> = {
  serving: 'The API server listens, but is not ready yet.',
  readyz: 'The API server is ready. The controllers start.',
  'kcm lease': 'The controller manager has its lease.',
  'scheduler lease': 'The scheduler has its lease.',
  'controllers started': 'All controllers run.',
  'default service accounts': 'Every namespace has its service account.',
  'caches synced': 'All controllers know the state of the cluster.',
  total: 'Everything is up.',
  replayed: 'The recording has been replayed.',
  [leaseLostNote('controller manager')]: 'The controller manager could not renew its lease for 10 s, and restarts.',
  [leaseLostNote('scheduler')]: 'The scheduler could not renew its lease for 10 s, and restarts.',
};

/** A moment (a notable event of a run, such as an election or a fault) as a sentence; undefined for one that needs none. */
export function momentText(moment: Moment): string | undefined {
  switch (moment.kind) {
    case 'fault-struck':
      return sentence(wordsOfFault(moment).present, moment.member);
    case 'fault-ended':
      return sentence(wordsOfFault(moment).ends, moment.member);
    case 'fault-missed':
      return `Nothing happens: there is no ${moment.target} at this time.`;
    case 'operation-refused':
      return `${isBrokenOff(moment.error) ? 'The operation fails' : 'etcd refuses'}: ${moment.error}.`;
    case 'cluster-upgraded':
      return `All members have ${moment.version}, so the cluster has it too.`;
    case 'all-healed':
      return 'All faults are over.';
    case 'started':
      return moment.isRestart ? `${moment.member} is back.` : `${moment.member} starts.`;
    case 'campaigned':
      return campaignWithCauseText(moment);
    case 'became-leader':
      return `${moment.member} leads.`;
    case 'stepped-down':
      return stepDownText(moment);
    case 'became-learner':
      return `${moment.member} joins as a learner: it gets all data, and has no vote.`;
    case 'became-voter':
      return `${moment.member} is promoted, and votes from now on.`;
    case 'commits-deferred':
      return `${moment.member} defers its commits.`;
    case 'commits-resumed':
      return `${moment.member} commits again.`;
    case 'voters-miscounted':
      return `${miscountText(moment)}.`;
    case 'out-of-memory':
      return `${moment.member} has reached its memory limit.`;
    case 'database-full':
      return `The database of ${moment.member} is full. No member takes writes any more.`;
    case 'milestone-reached':
      return MILESTONES[moment.text] ?? `${capital(moment.text)}.`;
    case 'component-stopped':
      return `The ${moment.component} is gone. Another one waits until its lease has expired.`;
    case 'program-panicked':
      return `${moment.program} crashes: ${moment.text}.`;
    case 'crashed':
    case 'leader-changed':
    // The workload reports these as milestones.
    case 'component-lost-lease':
    case 'component-began':
      return undefined;
  }
}

/** Like `momentText`, but also words the minor moments that it leaves out. */
export function minorMomentText(moment: Moment): string | undefined {
  switch (moment.kind) {
    case 'crashed':
      return `${moment.member} stops.`;
    case 'leader-changed':
      if (moment.leader === undefined) return `${moment.member} no longer knows of a leader.`;
      if (moment.leader === moment.member) return `${moment.member} begins its work as leader.`;
      return `${moment.member} hears from ${moment.leader}, and follows it.`;
    case 'component-lost-lease':
      return `The ${moment.component} loses its lease.`;
    case 'component-began':
      return `The ${moment.component} begins its work.`;
    default:
      return momentText(moment);
  }
}

/** A few words for a mark on the time line: `m1 killed`, `m2 leads`; undefined for a moment that needs no mark. */
export function momentMark(moment: Moment): string | undefined {
  switch (moment.kind) {
    case 'fault-struck':
      return markOf(moment, 'mark');
    case 'fault-ended':
      return markOf(moment, 'endMark');
    case 'became-leader':
      return `${moment.member} leads`;
    case 'became-learner':
      return `${moment.member} learns`;
    case 'became-voter':
      return `${moment.member} votes`;
    case 'operation-refused':
      return `${moment.member} ${isBrokenOff(moment.error) ? 'failed' : 'refused'}`;
    case 'cluster-upgraded':
      return `${moment.version} everywhere`;
    case 'out-of-memory':
      return `${moment.member} is out of memory`;
    case 'database-full':
      return `${moment.member} is full`;
    case 'program-panicked':
      return `${moment.program} crashes`;
    case 'component-lost-lease':
    case 'component-stopped':
      return `no ${moment.component}`;
    default:
      return undefined;
  }
}

function markOf(injection: Injection, which: 'mark' | 'endMark'): string {
  const mark = wordsOfFault(injection)[which];
  return injection.isClusterWide ? mark : `${injection.member} ${mark}`;
}

function campaignWithCauseText({ member, preVote, cause }: Extract<Moment, { kind: 'campaigned' }>): string {
  const asks = preVote ? 'asks who would vote for it' : 'asks for votes';
  switch (cause.kind) {
    case 'leader-silent':
      // No duration is given here: for a former leader, the silence would include its own time as leader.
      if (cause.leader === undefined) return `${member} finds no leader and ${asks}.`;
      return `${member} has heard nothing from ${cause.leader} for ${durationText(cause.silentUs)} and ${asks}.`;
    case 'leader-transfer':
      return `${cause.from} hands over to ${member}, which ${asks}.`;
    case 'pre-vote-won':
      return `A majority would vote for ${member}, so it ${asks}.`;
    default:
      return `${member} ${asks}.`;
  }
}

function stepDownText({ member, cause }: Extract<Moment, { kind: 'stepped-down' }>): string {
  switch (cause.kind) {
    case 'higher-term':
      return `${member} hears from ${cause.from} that there is a newer election, and no longer leads.`;
    case 'no-quorum':
      return `${member} no longer leads: it cannot reach a majority.`;
    case 'removed':
      return `${member} no longer leads: it has left the cluster.`;
    default:
      return `${member} no longer leads.`;
  }
}

/** Begins with a capital letter, unless the member's name comes first. */
function sentence(text: string, member: string): string {
  return `${text.startsWith(member) ? text : capital(text)}.`;
}
