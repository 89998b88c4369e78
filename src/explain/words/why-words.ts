/* Sentence templates that say what a request ("it") waited for. */

import { durationText } from '../../words/duration.ts';
import { listed } from '../../words/list.ts';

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

/** `It waited 640 ms for m2's disk and 230 ms for a new leader.` */
export function waitedFor(subject: string, waits: readonly { readonly text: string; readonly us: number }[]): string {
  const parts = waits.map(({ text, us }) => `${durationText(us)} for ${text}`);
  // A part with a relative clause needs a comma at its end.
  const hasClause = parts.slice(0, -1).some((part) => part.includes(','));
  return `${subject} waited ${hasClause ? `${parts.slice(0, -1).join(', ')}, and ${parts.at(-1)}` : listed(parts)}.`;
}

/** @param responder undefined if no attempt succeeded */
export function hedged(
  first: string,
  afterUs: number,
  others: readonly string[],
  responder: string | undefined,
): string {
  const asked = `${first} had not responded after ${durationText(afterUs)}, so the client also asked ${listed(others)}.`;
  return responder === undefined ? asked : `${asked} The response came from ${responder}.`;
}

export function retried(attempts: number): string {
  return `The client made ${attempts} attempts.`;
}

export function proposalNotRepeated(): string {
  return 'etcd does not send a lost proposal again.';
}

export function endedWith(error: string): string {
  return `It ended with "${error}".`;
}

export function stillWaiting(): string {
  return 'It was still waiting when the run ended.';
}
