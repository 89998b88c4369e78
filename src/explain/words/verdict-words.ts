import { durationRange, durationText } from '../../words/duration.js';
import { capital } from '../../words/list.js';
import { counted, countText, countWord, percentText, roughSize } from '../../words/number.js';

/* The sentences that say what clients got. Each function is a whole pattern; test/explain/words prints them all. */

/** `write`, `read`, `request`: all have their plural in s. */
type Noun = string;

/** `all seven requests`, `2 of 1,500 requests` */
function partOf(count: number, all: number, noun: Noun): string {
  if (count < all)
    return all <= 12
      ? `${countWord(count)} of ${countWord(all)} ${noun}s`
      : `${countText(count)} of ${countText(all)} ${noun}s`;
  return all === 1 ? `the only ${noun}` : `${all === 2 ? 'both' : `all ${countWord(all)}`} ${noun}s`;
}

/** Some of the requests that have just been named: `it`, `all`, `twelve`. */
function ofThose(count: number, all: number): string {
  if (count < all) return countWord(count);
  return all === 1 ? 'it' : all === 2 ? 'both' : 'all';
}

export function writesLost(count: number): string {
  return `${capital(counted(count, 'write'))} got lost.`;
}

export function hadBeenStored(count: number): string {
  return count === 1
    ? 'etcd had told its client that it was stored.'
    : 'etcd had told the clients that they were stored.';
}

export function clientCrashed(afterUs: number): string {
  return `The client crashed after ${durationText(afterUs)}.`;
}

export function lastWords(text: string): string {
  return `Its last words were "${text}".`;
}

export function writesRefused(forUs: number): string {
  return `Writes were refused for ${durationText(forUs)}.`;
}

export function databasesFull(full: { quotaBytes: number; atUs: number; refused: number; hasReads: boolean }): string {
  const writes = `${capital(counted(full.refused, 'write was', 'writes were'))} refused`;
  const quota = `The databases reached their quota of ${roughSize(full.quotaBytes)} after ${durationText(full.atUs)}.`;
  return `${quota} ${writes}${full.hasReads ? ', while reads went on' : ''}.`;
}

export function noneSucceeds(noun: Noun): string {
  return `No ${noun} succeeds.`;
}

export function noneSucceedsAfter(noun: Noun, atUs: number): string {
  return `No ${noun} succeeds after the first ${durationText(atUs)}.`;
}

export function noneSucceededFor(noun: Noun, forUs: number): string {
  return `No ${noun} succeeded for ${durationText(forUs)}.`;
}

export function gotNoAnswer(count: number, noun: Noun, forUs: number): string {
  return `${capital(counted(count, noun))} got no answer for ${durationText(forUs)}.`;
}

/** What became of some of the requests that failed. */
export type Fate =
  | { readonly kind: 'sent'; readonly count: number; readonly member: string }
  | { readonly kind: 'no-member'; readonly count: number; readonly waitedUs: number }
  | {
      readonly kind: 'forwarded';
      readonly count: number;
      readonly member: string;
      readonly waitedUs: number;
      /** Of the other failures: how long they took, and whether all had been sent to that member. */
      readonly othersUs: number;
      readonly wereOthersThere: boolean;
    };

function fateClause(fate: Fate, failed: number, who = ofThose(fate.count, failed)): string {
  if (fate.kind === 'sent') return `${who} had been sent to ${fate.member}`;
  const upTo = `${fate.count === 1 ? '' : 'up to '}${durationText(fate.waitedUs)}`;
  if (fate.kind === 'no-member') return `${who} found no member to ask and waited for ${upTo}`;
  const lost = `${who} had been forwarded to ${fate.member} and got lost, so ${fate.count === 1 ? 'its client' : 'their clients'} waited for ${upTo}`;
  if (fate.count === failed) return lost;
  const there = fate.wereOthersThere ? ` had been sent to ${fate.member} itself and` : '';
  return `${lost}; the other ${countWord(failed - fate.count)}${there} failed within ${durationText(fate.othersUs)}`;
}

export function failed(count: number, all: number, fate?: Fate): string {
  if (count === 0) return 'No request failed.';
  return `${capital(partOf(count, all, 'request'))} failed${fate === undefined ? '' : `: ${fateClause(fate, count)}`}.`;
}

/** For failures that the answer has counted already. */
export function fateOfFailed(count: number, fate: Fate | undefined): string {
  if (fate === undefined) return '';
  const all = count === 1 ? 'the request' : fate.kind === 'sent' ? ofThose(count, count) : 'the failed requests';
  return `${capital(fateClause(fate, count, fate.count < count ? `${countWord(fate.count)} of the failed requests` : all))}.`;
}

/** For failures of which the answer has told both the number and the wait. */
export function fateOfThese(count: number, noun: Noun, fate: Fate | undefined): string {
  if (fate === undefined) return '';
  const these = count === 1 ? `This ${noun}` : `These ${noun}s`;
  const who = fate.count === count ? these : `${capital(countWord(fate.count))} of these ${noun}s`;
  if (fate.kind === 'no-member') return `${who} found no member to ask.`;
  if (fate.kind === 'sent') return `${who} had been sent to ${fate.member}.`;
  const hasOthers = fate.count < count && fate.wereOthersThere;
  const others = hasOthers ? `; the other ${countWord(count - fate.count)} had been sent to ${fate.member} itself` : '';
  return `${who} had been forwarded to ${fate.member} and got lost${others}.`;
}

export function othersSucceeded(count: number): string {
  if (count === 0) return '';
  if (count <= 2) return count === 1 ? 'The only other request succeeded.' : 'Both other requests succeeded.';
  return `All ${countWord(count)} other requests succeeded.`;
}

export function stillWait(count: number, longestUs: number): string {
  if (count === 0) return '';
  if (count === 1) return `One request is still waiting after ${durationText(longestUs)}.`;
  return `${capital(countWord(count))} requests are still waiting, the first for ${durationText(longestUs)}.`;
}

/** Shares that have a name. */
const FRACTIONS: readonly (readonly [share: number, name: string])[] = [
  [1 / 4, 'a quarter'],
  [1 / 3, 'a third'],
  [1 / 2, 'half'],
  [2 / 3, 'two thirds'],
];

/** Requests that took much longer than usual. */
export interface Tail {
  readonly count: number;
  /** Of all that were sent in that time, and how long it lasted, µs. */
  readonly share: number;
  readonly forUs: number;
  readonly leastUs: number;
  readonly mostUs: number;
}

/** Fewer requests are counted. Their share of a moment would say nothing. */
export const FEW = 20;

export function someTook({ count, share, forUs, leastUs, mostUs }: Tail, noun: Noun): string {
  const took = `took ${durationRange(leastUs, mostUs)}.`;
  if (count < FEW) return `${capital(counted(count, noun))} ${took}`;
  // Its ends are those of the first and the last slow request, so a decimal would be chance.
  const roughUs = forUs < 2e6 ? forUs : Math.round(forUs / 1e6) * 1e6;
  const name = FRACTIONS.find(([each]) => Math.abs(share - each) < 0.04)?.[1];
  return `For ${durationText(roughUs)}, ${name ?? percentText(Math.max(0.01, Number(share.toFixed(2))))} of the ${noun}s ${took}`;
}

export function allTook(noun: Noun, { tookUs, usualUs }: { tookUs: number; usualUs: number }): string {
  return `A ${noun} took ${durationText(tookUs)} instead of ${durationText(usualUs)}.`;
}

export function usuallyTakes(noun: Noun, us: number): string {
  return `Usually a ${noun} takes ${durationText(us)}.`;
}

export function allSucceeded(count: number, meanUs: number | undefined): string {
  const speed = meanUs === undefined ? '' : `, in ${durationText(meanUs)}${count === 1 ? '' : ' on average'}`;
  return `${capital(partOf(count, count, 'request'))} succeeded${speed}.`;
}

export function newLeaderAfter(us: number): string {
  return `A new leader is elected after ${durationText(us)}.`;
}

export function nowLeads(leader: string): string {
  return `Now ${leader} leads.`;
}

export function keepsLeading(leader: string, members: number, heartbeatUs: number): string {
  if (members === 1) return `${leader} leads.`;
  return `${leader} leads and tells the ${members === 2 ? 'other member' : 'others'} so every ${durationText(heartbeatUs)}.`;
}

export function takes(noun: Noun, us: number): string {
  return `A ${noun} takes ${durationText(us)}.`;
}

/** The medians of both ways; one is undefined if no request took it. */
export function ways(leaderUs: number | undefined, followerUs: number | undefined): string {
  if (followerUs === undefined) return 'Every request goes to the leader.';
  if (leaderUs === undefined) return 'Every request goes through a follower.';
  return `${durationText(leaderUs)} through the leader, ${durationText(followerUs)} through a follower.`;
}

export function meanOfUnlike(medianUs: number, tailUs: number): string {
  return `That is the average: half take up to ${durationText(medianUs)}, and one in a hundred takes ${durationText(tailUs)} or more.`;
}

export function staleReadsTake(us: number): string {
  return `Reads that may be stale take ${durationText(us)}.`;
}

export function perSecond(noun: Noun, rate: number): string {
  return `${countText(rate)} ${rate === 1 ? noun : `${noun}s`} per second.`;
}

export function underWay(count: number, eachUs: number): string {
  return `${capital(countWord(count))} requests are under way at any time, and each takes ${durationText(eachUs)}.`;
}

/** @param member undefined: the processor that all share */
export function alwaysBusy(member: string | undefined): string {
  return `${member === undefined ? 'The processor that all share' : `${member}'s processor`} is busy all the time.`;
}

export function upAfter(us: number, { isReplay, isDone }: { isReplay: boolean; isDone: boolean }): string {
  const took = durationText(us);
  if (isReplay) return isDone ? `The recording takes ${took}.` : `The recording is not over after ${took}.`;
  return isDone ? `It is up after ${took}.` : `It is not up after ${took}.`;
}

export function sendsRequests(count: number): string {
  return `It sends ${counted(count, 'request')}${count > 12 ? ', many of them one after another' : ''}.`;
}

export function writeTakes(leaderUs: number | undefined, followerUs: number | undefined): string {
  const only = leaderUs ?? followerUs;
  if (only === undefined) return '';
  if (leaderUs === undefined || followerUs === undefined) return takes('write', only);
  return `A write takes ${durationText(leaderUs)} through the leader and ${durationText(followerUs)} through a follower.`;
}

export function noComponents(components: readonly string[], forUs: number): string {
  const took = durationText(forUs);
  if (components.length === 1) return `The cluster has no ${components[0]} for ${took}.`;
  return `No ${components.join(' and no ')} for ${took}.`;
}

/** What the absence of these components means. */
export function leftUndone(components: readonly string[]): string {
  if (components.includes('controller manager')) return 'In that time, no Deployment gets new pods.';
  return 'In that time, new pods get no node.';
}

export function nodesNotReady(count: number): string {
  return `${capital(counted(count, 'node is', 'nodes are'))} marked NotReady.`;
}

export function nodesReadyAgain(count: number, afterUs: number, isOver: boolean): string {
  const took = durationText(afterUs);
  if (!isOver) return `${count === 1 ? 'It was' : 'Some were'} still NotReady ${took} later, when the run ended.`;
  return `${count === 1 ? 'It was' : 'All were'} Ready again ${took} later.`;
}

export function rolledOut(afterUs: number | undefined): string {
  if (afterUs === undefined) return 'The new version does not run everywhere yet.';
  return `The new version runs after ${durationText(afterUs)}.`;
}

export function deploymentsGetIt(count: number): string {
  return count === 1 ? 'One Deployment gets it.' : `${capital(counted(count, 'Deployment'))} get it at once.`;
}

export function callsFailed(count: number): string {
  return count === 0 ? '' : `${capital(counted(count, 'API call'))} failed.`;
}

export function callsSlow(count: number, all: number): string {
  return count === 0 ? '' : `${capital(partOf(count, all, 'API call'))} took over a second.`;
}

export function podWaited(us: number): string {
  return `A new pod waited for up to ${durationText(us)}.`;
}

/** @param databaseBytes undefined if it is almost empty */
export function kubernetesLoad(rate: number, databaseBytes: number | undefined): string {
  const holds = databaseBytes === undefined ? 'is almost empty' : `holds ${roughSize(databaseBytes)}`;
  const requests = Math.round(rate) === 1 ? 'one request' : `${countText(rate)} requests`;
  return `It sends ${requests} per second to etcd, whose database ${holds}.`;
}

export function hardlyAnyPods(): string {
  return 'Real clusters are fuller: "prefill: kubernetes" adds the usual pods and events.';
}
