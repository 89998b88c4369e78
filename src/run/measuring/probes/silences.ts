import type { MessageType } from '../../../model/raft/types.js';
import type { Probe } from './probe.js';

/** Messages that reset a follower's election timer. */
const SIGNS_OF_LIFE: ReadonlySet<MessageType> = new Set(['MsgHeartbeat', 'MsgApp', 'MsgSnap']);

/** Messages that mark a follower as active for CheckQuorum. */
const RESPONSES: ReadonlySet<MessageType> = new Set(['MsgHeartbeatResp', 'MsgAppResp']);

/** How many of the longest silences of each kind are reported. */
const MAX_SILENCES = 200;

/**
 * Measures the *silences* between a leader and its followers, which an election timeout has to outlast. After the run, it returns
 * the longest silences of three kinds, in ms and in descending order:
 *
 * - `single`: one follower hears nothing from the leader. Without pre-vote, that is enough to start an election.
 * - `majority`: so many followers hear nothing at the same time that they could elect another leader.
 * - `quorum`: the leader hears from no quorum, and may step down.
 *
 * `watched` is the length of the run, in s.
 */
export const silences: Probe = (observations) => {
  /** When each follower last heard from the leader. */
  const heardUs = new Map<string, number>();
  const single: Silence[] = [];
  const majority: Silence[] = [];
  const quorum: Silence[] = [];
  /** When the leader last got a response from each follower. */
  const respondedUs = new Map<string, number>();
  observations.subscribe('messages', (event) => {
    if (event.kind !== 'message-received' || !RESPONSES.has(event.message.type)) return;
    const beforeUs = quorumHeardUs([...respondedUs.values()]);
    respondedUs.set(String(event.message.from), event.atUs);
    if (quorumHeardUs([...respondedUs.values()]) !== beforeUs) addSilence(quorum, beforeUs, event.atUs);
  });
  observations.subscribe('roles', ({ kind }) => {
    if (kind === 'became-leader') respondedUs.clear();
  });
  observations.subscribe('messages', (event) => {
    if (event.kind !== 'message-received' || !SIGNS_OF_LIFE.has(event.message.type)) return;
    const { member, atUs } = event;
    addSilence(single, heardUs.get(member), atUs);
    const beforeUs = majorityHeardUs([...heardUs.values()]);
    heardUs.set(member, atUs);
    if (majorityHeardUs([...heardUs.values()]) !== beforeUs) addSilence(majority, beforeUs, atUs);
  });
  return ({ startUs, endUs }) => {
    for (const beforeUs of heardUs.values()) addSilence(single, beforeUs, endUs);
    addSilence(majority, majorityHeardUs([...heardUs.values()]), endUs);
    addSilence(quorum, quorumHeardUs([...respondedUs.values()]), endUs);
    const longest = (of: readonly Silence[]): readonly number[] =>
      of
        .filter(({ fromUs }) => fromUs >= startUs)
        .map(({ ms }) => ms)
        .sort((a, b) => b - a)
        .slice(0, MAX_SILENCES);
    return {
      single: longest(single),
      majority: longest(majority),
      quorum: longest(quorum),
      watched: [(endUs - startUs) / 1e6],
    };
  };
};

interface Silence {
  readonly fromUs: number;
  readonly ms: number;
}

function addSilence(to: Silence[], fromUs: number | undefined, untilUs: number): void {
  if (fromUs !== undefined) to.push({ fromUs, ms: (untilUs - fromUs) / 1000 });
}

/**
 * The time since which enough followers to form a majority of the cluster have heard nothing from the leader.
 *
 * @param followersUs when each follower last heard from the leader
 */
function majorityHeardUs(followersUs: readonly number[]): number | undefined {
  const majority = Math.floor((followersUs.length + 1) / 2) + 1;
  return [...followersUs].sort((a, b) => a - b)[majority - 1];
}

/**
 * When the leader last had responses from enough followers to form a quorum with itself. With an even number of members, it loses its
 * quorum before the silent followers are a majority: two of four are enough.
 *
 * @param followersUs when each follower last responded
 */
function quorumHeardUs(followersUs: readonly number[]): number | undefined {
  const followersNeeded = Math.floor((followersUs.length + 1) / 2);
  return [...followersUs].sort((a, b) => b - a)[followersNeeded - 1];
}
