/* Sentence templates that explain why a request ("it") was slow or failed. */

import { durationText } from '../../words/duration.js';
import { capital } from '../../words/list.js';
import { timesText } from '../../words/number.js';
import { missingClause } from './damage-words.js';
import { type NamedFault, wordsOfFault } from './fault-words.js';

export type RequestState = 'answered' | 'failed' | 'waiting';

/** An error within this time counts as an immediate rejection, µs. */
const AT_ONCE_US = 1_000_000;

/** `A write through m2 took 1.4 s.` @param member undefined if the client never picked a member */
export function title(noun: string, member: string | undefined, outcome: RequestState, tookUs: number): string {
  const waited = outcome === 'failed' && tookUs < AT_ONCE_US ? 'failed after' : 'got no response for';
  const way = member === undefined ? '' : ` through ${member}`;
  return `A ${noun}${way} ${outcome === 'answered' ? 'took' : waited} ${durationText(tookUs)}.`;
}

export function isNormal(noun: string, isThroughLeader: boolean): string {
  return `That is normal for a ${noun} through ${isThroughLeader ? 'the leader' : 'a follower'}.`;
}

/**
 * @param stage `waiting at m1`
 * @param usualUs undefined if it is not known what is normal
 */
export function stageTook(stage: string, tookUs: number, usualUs: number | undefined): string {
  const took = `${capital(stage)} took ${durationText(tookUs)}`;
  if (usualUs === undefined) return `${took}.`;
  return usualUs < 500 ? `${took}. Normally there is no such wait.` : `${took} instead of ${durationText(usualUs)}.`;
}

export function waitedWhile(stage: string, fault: NamedFault): string {
  return `${stage} In that time, ${wordsOfFault(fault).lasted}.`;
}

export function foundNoMember(): string {
  return 'The client found no member that it could ask.';
}

export function neverReached(member: string, fault: NamedFault | undefined): string {
  return `It never reached ${member}${fault === undefined ? '' : `: ${wordsOfFault(fault).lasted}`}.`;
}

export function oldConnection(fault: NamedFault): string {
  return `It never reached ${fault.member}: its connection was from before ${wordsOfFault(fault).past}.`;
}

export function neverBegun(member: string): string {
  return `${member} received it, but never began to work on it.`;
}

export function passedOn(member: string, leader: string, wasDown: boolean): string {
  const fate = wasDown ? 'which was dead' : 'where it got lost';
  return `${member} passed it on to ${leader}, ${fate}. etcd does not send it again, so the client waited until it gave up.`;
}

export function wasCutOff(member: string, isRead: boolean): string {
  const could = isRead ? 'confirm its read index' : 'get a quorum to store it';
  return `${member} was partitioned from its peers, so it could not ${could}.`;
}

export function stoppedBefore(fault: NamedFault): string {
  return `${wordsOfFault(fault).past} before it could respond.`;
}

export function waitedForMajority(member: string, missing: number, all: number): string {
  return `${member} waited for a majority, but ${missingClause(missing, all)}.`;
}

export function answerLost(member: string): string {
  return `${member} did it, but the response never reached the client.`;
}

export function waitedForDisk(member: string, us: number): string {
  return `${member} waited ${durationText(us)} for its disk.`;
}

export function hadNoLeader(member: string, us: number): string {
  return `${member} had no leader for ${durationText(us)}.`;
}

/** @param what `heartbeat`, `MsgApp` */
export function messageLost(sender: string, what: string, times: number): string {
  return `${sender}'s ${what} got lost${times === 1 ? '' : ` ${timesText(times)}`} and had to be sent again.`;
}

export function messageLate(from: string, to: string, us: number): string {
  return `A message from ${from} to ${to} took ${durationText(us)}.`;
}

export function endedWith(error: string): string {
  return `It ended with "${error}".`;
}

export function stillWaiting(): string {
  return 'It was still waiting when the run ended.';
}
