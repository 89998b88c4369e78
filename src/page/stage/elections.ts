/* Finds the elections in a recorded run, and the points in time around them that the player jumps to. */
import { lastIndexUntil } from '../../run/recording/lookup.ts';
import type { Recording } from '../../run/recording/recording.ts';

/** A stretch of time in which members ask for votes. */
export interface Election {
  /** When the first campaign began, including pre-votes. */
  readonly fromUs: number;
  /** When the new leader was elected; the end of the run if none was. */
  readonly toUs: number;
  readonly winner: string | undefined;
  /** How many times a member stood for election. */
  readonly campaigns: number;
}

/** The elections of a run, from the start of its workload. */
export function electionsOf({ moments, startUs, endUs }: Recording): readonly Election[] {
  const elections: Election[] = [];
  let fromUs: number | undefined;
  let campaigns = 0;
  for (const moment of moments) {
    if (moment.kind === 'campaigned') {
      fromUs ??= moment.atUs;
      if (!moment.preVote) campaigns++;
    } else if (moment.kind === 'became-leader') {
      const { atUs, member } = moment;
      if (atUs >= startUs) elections.push({ fromUs: fromUs ?? atUs, toUs: atUs, winner: member, campaigns });
      fromUs = undefined;
      campaigns = 0;
    }
  }
  if (fromUs !== undefined) elections.push({ fromUs, toUs: endUs, winner: undefined, campaigns });
  return elections;
}

/** The deciding vote is shown when it has covered this fraction of its trip. */
const VOTE_PROGRESS_RATIO = 0.6;

/** How long before the first fault a run opens, so that playing shows it at once, µs. */
const LEAD_US = 50_000;

/** The initial playback position: just before the first fault or election, or else the start of the workload. */
export function openingUs({ startUs, moments }: Recording, elections: readonly Election[]): number {
  const injection = moments.find(({ kind, atUs }) => kind === 'fault-struck' && atUs >= startUs);
  const election = elections.find(({ fromUs }) => fromUs > startUs);
  const firstUs = Math.min(injection?.atUs ?? Number.POSITIVE_INFINITY, election?.fromUs ?? Number.POSITIVE_INFINITY);
  return Number.isFinite(firstUs) ? Math.max(startUs, firstUs - LEAD_US) : startUs;
}

/** A moment at which a vote is on its way to the first new leader. Without an election, the start. */
export function decisiveVoteUs({ startUs, members, messages }: Recording, elections: readonly Election[]): number {
  const election = elections.find(({ winner, fromUs }) => winner !== undefined && fromUs > startUs);
  if (election === undefined) return startUs;
  const { sentUs, arrivedUs, type, reject, to } = messages.columns;
  const winner = members.indexOf(election.winner!);
  for (let row = lastIndexUntil(sentUs, election.toUs); row >= 0 && sentUs[row]! >= election.fromUs; row--) {
    const isVote = messages.types[type[row]!] === 'MsgVoteResp' && to[row] === winner && reject[row] === 0;
    // The vote that decides is the last one that arrives in time.
    if (isVote && arrivedUs[row]! <= election.toUs)
      return Math.round(sentUs[row]! + VOTE_PROGRESS_RATIO * (arrivedUs[row]! - sentUs[row]!));
  }
  return election.fromUs;
}
