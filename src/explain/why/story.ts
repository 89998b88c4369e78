/*
 * This folder answers "why?" about single events of a recorded run, for the playground and for reports. This file lists the events
 * that are worth asking about.
 *
 * request-story.ts shows where one request's time went, and leader-change.ts what led up to an election. Both
 * read only the recording (run/recording/), and never run the scenario again.
 */

import { lastIndexUntil, valueAt } from '../../run/recording/lookup.ts';
import { type Moment, type Recording, ROLES, type Role } from '../../run/recording/recording.ts';
import { wordsOfFault } from '../words/fault-words.ts';
import { momentText } from '../words/moment-text.ts';
import { firstRefusalUs, stuckWritesOf } from './blocked-writes.ts';

/** An event of a run in plain words. */
export interface NarratedEvent {
  readonly atUs: number;
  readonly text: string;
  /** The recorded event behind it; undefined for one that is derived from messages or states, such as a vote. */
  readonly moment: Moment | undefined;
  /** Whether it is the response to a vote or pre-vote request. */
  readonly isVote?: boolean;
}

const CAMPAIGNING_ROLES: ReadonlySet<Role> = new Set(['pre-candidate', 'candidate']);

/** The notable events of a run (elections, faults, milestones) since its workload began, in the order in which they happened. */
export function storyOf(recording: Recording): readonly NarratedEvent[] {
  const narrator = new Narrator(recording);
  const { startUs } = recording;
  const events = recording.moments
    .filter(({ atUs }) => atUs >= startUs)
    .flatMap((moment): readonly NarratedEvent[] => {
      const text = narrator.textOf(moment);
      return text === undefined ? [] : [{ atUs: moment.atUs, text, moment }];
    });
  const stuck = stuckWritesOf(recording).map((each): NarratedEvent => ({ ...each, moment: undefined }));
  const fullUs = firstRefusalUs(recording);
  const refusals =
    fullUs === undefined
      ? []
      : [{ atUs: fullUs, text: 'The databases are full, so writes are refused from now on.', moment: undefined }];
  return [narrator.beginning(), ...events, ...stuck, ...refusals, ...narrator.votes()].sort((a, b) => a.atUs - b.atUs);
}

class Narrator {
  private readonly recording: Recording;

  constructor(recording: Recording) {
    this.recording = recording;
  }

  beginning(): NarratedEvent {
    const { startUs, members, states, requests } = this.recording;
    const leader = members.find((_, i) => this.roleAt(i, startUs) === 'leader');
    const clients = requests.columns.issuedUs.length > 0 ? ' The clients begin.' : '';
    const followers = states.length > 1 ? ', and the others follow' : '';
    const text = leader === undefined ? `No member leads.${clients}` : `${leader} leads${followers}.${clients}`;
    return { atUs: startUs, text, moment: undefined };
  }

  textOf(moment: Moment): string | undefined {
    switch (moment.kind) {
      case 'fault-struck': {
        const memberIndex = this.recording.members.indexOf(moment.member);
        const isLeader = moment.effect !== 'leader-transfer' && this.roleAt(memberIndex, moment.atUs - 1) === 'leader';
        if (!isLeader) return momentText(moment);
        const text = wordsOfFault(moment).present;
        const { member } = moment;
        // `m1, the leader, is killed.` If the member is not the subject, `It leads.` is appended instead.
        if (text.startsWith(`${member} `)) return `${member}, the leader, ${text.slice(member.length + 1)}.`;
        return text.includes(member) ? `${momentText(moment)!.slice(0, -1)}. It leads.` : momentText(moment);
      }
      case 'fault-ended':
        return this.restarts(moment.member, moment.atUs) ? undefined : momentText(moment);
      default:
        return momentText(moment);
    }
  }

  /** The responses to members that ask for votes. */
  votes(): readonly NarratedEvent[] {
    const { messages, members, startUs } = this.recording;
    const { type, sentUs, from, to, reject } = messages.columns;
    const [vote, preVote] = ['MsgVoteResp', 'MsgPreVoteResp'].map((name) => messages.types.indexOf(name));
    const events: NarratedEvent[] = [];
    for (let row = lastIndexUntil(sentUs, startUs - 1) + 1; row < type.length; row++) {
      if (type[row] !== vote && type[row] !== preVote) continue;
      const [voter, candidate] = [members[from[row]!]!, members[to[row]!]!];
      // Delayed responses to earlier vote requests are ignored.
      if (!CAMPAIGNING_ROLES.has(this.roleAt(to[row]!, sentUs[row]!))) continue;
      const agrees = type[row] === vote ? 'has agreed; its vote is on the way' : `would vote for ${candidate}`;
      const refuses = type[row] === vote ? `refuses to vote for ${candidate}` : `would not vote for ${candidate}`;
      const text = `${voter} ${reject[row] === 1 ? refuses : agrees}.`;
      if (events.at(-1)?.text !== text) events.push({ atUs: sentUs[row]!, text, moment: undefined, isVote: true });
    }
    return events;
  }

  private roleAt(member: number, atUs: number): Role {
    return ROLES[valueAt(this.recording.states[member]!.role, atUs)]!;
  }

  /** Whether the member starts again at this moment, which is reported separately. */
  private restarts(member: string, atUs: number): boolean {
    return this.recording.moments.some(
      (moment) => moment.kind === 'started' && moment.member === member && moment.atUs === atUs,
    );
  }
}
