/*
 * Says where a request really waited. Its *stages* (run/recording/stages.ts) follow its Raft messages, which explains a request that
 * went well. This file divides the rest by the state of the member that held the request: the earlier attempts, the time before a
 * message was sent, and the time before an error.
 *
 * Example: a read that reached m2 just after the leader m1 had died waits 1.2 s for m1, then 0.2 s for a new leader, and is then
 * repeated at m3.
 */

import { disablesMember } from '../../model/faults/index.js';
import { faultSpans } from '../../run/recording/fault-spans.js';
import { valueAt } from '../../run/recording/lookup.js';
import { type Recording, ROLES } from '../../run/recording/recording.js';
import { type Stage, type StageName, stagesOf } from '../../run/recording/stages.js';

export type WaitName =
  | StageName
  /** The client has made an attempt that the member never received. */
  | 'unreceived'
  /** The client makes other attempts, or pauses between them. */
  | 'retry'
  /** The member follows a leader that is down, hangs or is cut off. `member` is that leader. */
  | 'dead-leader'
  /** The member that holds the request is down or hangs itself. */
  | 'stopped'
  /** The member holds the request, and the recording does not tell why. */
  | 'held';

export interface Wait extends Omit<Stage, 'name'> {
  readonly name: WaitName;
}

/** The kinds of request that a member answers by itself. */
const LOCAL_KINDS: readonly string[] = ['stale read', 'status'];

/** Where a request waited, without gaps, from when it was issued until it ended. */
export function waitsOf(recording: Recording, row: number): readonly Wait[] {
  const { columns, kinds } = recording.requests;
  const at = (name: keyof typeof columns): number => columns[name][row]!;
  const member = at('member');
  const stages = stagesOf(recording, row);
  const held = (wait: Wait, by = member): readonly Wait[] =>
    dividedByObstacles(recording, wait, { member: by, needsLeader: !LOCAL_KINDS.includes(kinds[at('kind')]!) });

  const waits = stages.flatMap((stage, i): readonly Wait[] => {
    const { name, fromUs, toUs, message } = stage;
    if (name === 'client') return at('attempts') > 1 ? earlierAttempts(recording, row, stage, held) : [stage];
    if (name === 'round') return held(stage);
    if (name === 'forward' && message !== undefined && message.sentUs > fromUs) {
      // A follower keeps a proposal until it knows a leader.
      const sentUs = Math.min(message.sentUs, toUs);
      return [...held({ name: 'held', fromUs, toUs: sentUs, member }), { ...stage, fromUs: sentUs }];
    }
    if (name === 'nothing' && Number.isNaN(at('receivedUs')))
      return [
        { ...stage, name: Number.isNaN(member) ? 'client' : 'unreceived', member: member >= 0 ? member : undefined },
      ];

    // A member also "executes" a request when it prepares an error, so only a success shows that it was served.
    const isUnserved =
      at('error') !== -1 && (name === 'execute' || (name === 'nothing' && !(at('executedUs') <= fromUs)));
    if (isUnserved) {
      const leader = deadAddressee(recording, row);
      return leader === undefined
        ? held({ ...stage, name: 'held', member })
        : [{ ...stage, name: 'dead-leader', member: leader }];
    }
    // Without any Raft message, the stage may hide a wait for the leader.
    const isUntraced = name === 'execute' && ['queue', 'request'].includes(stages[i - 1]?.name ?? '');
    return isUntraced ? held(stage) : [stage];
  });
  return joined(waits);
}

/** The time before the last attempt. The recording has the longest of the earlier attempts. */
function earlierAttempts(
  { requests }: Recording,
  row: number,
  { fromUs, toUs }: Stage,
  held: (wait: Wait, by: number) => readonly Wait[],
): readonly Wait[] {
  const { earlierMember, earlierSentUs, earlierReceivedUs, earlierEndedUs, attempts } = requests.columns;
  const [member, sentUs, receivedUs, endedUs] = [earlierMember, earlierSentUs, earlierReceivedUs, earlierEndedUs].map(
    (column) => column[row]!,
  ) as [number, number, number, number];
  if (Number.isNaN(member)) return [{ name: 'client', fromUs, toUs, member: undefined }];
  const attempt: readonly Wait[] = Number.isNaN(receivedUs)
    ? [{ name: 'unreceived', fromUs: sentUs, toUs: endedUs, member }]
    : [
        { name: 'request', fromUs: sentUs, toUs: receivedUs, member },
        ...held({ name: 'held', fromUs: receivedUs, toUs: endedUs, member }, member),
      ];
  return [
    { name: attempts[row]! > 2 ? 'retry' : 'client', fromUs, toUs: sentUs, member: undefined },
    ...attempt,
    { name: 'retry', fromUs: endedUs, toUs, member: undefined },
  ];
}

/**
 * The leader to which a follower passed a write, if that leader was dead by the time that it should have answered. etcd does not send the
 * write again, so it waits in vain even after an election.
 */
function deadAddressee(recording: Recording, row: number): number | undefined {
  const { member, proposedUs, entry } = recording.requests.columns;
  const [holder, atUs] = [member[row]!, proposedUs[row]!];
  if (Number.isNaN(atUs) || !Number.isNaN(entry[row]!)) return undefined;
  const obstacle = obstaclesAt(recording, holder)(atUs);
  return obstacle?.name === 'dead-leader' ? obstacle.member : undefined;
}

type Obstacle = Pick<Wait, 'name' | 'member'>;

/** Returns a function that tells what keeps this member from serving a request at some time; undefined if nothing does. */
function obstaclesAt({ states, members, moments }: Recording, member: number): (atUs: number) => Obstacle | undefined {
  const faults = faultSpans(moments).filter(({ effect }) => disablesMember(effect));
  const effectsOn = (index: number, atUs: number): readonly string[] =>
    faults.flatMap((each) =>
      each.member === members[index] && each.fromUs <= atUs && atUs < each.toUs ? each.effect : [],
    );
  const isDown = (index: number, atUs: number): boolean => ROLES[valueAt(states[index]!.role, atUs)] === 'down';
  return (atUs) => {
    if (isDown(member, atUs) || effectsOn(member, atUs).includes('frozen')) return { name: 'stopped', member };
    const leader = valueAt(states[member]!.leader, atUs, -1);
    if (leader === -1) return { name: 'election', member };
    // A member that shuts down gracefully takes part until its process ends.
    const isDead = isDown(leader, atUs) || effectsOn(leader, atUs).some((effect) => effect !== 'down');
    return leader !== member && isDead ? { name: 'dead-leader', member: leader } : undefined;
  };
}

/** Divides a wait at a member into the times with an obstacle, and the rest, which keeps the wait's name. */
function dividedByObstacles(
  recording: Recording,
  wait: Wait,
  { member, needsLeader }: { readonly member: number; readonly needsLeader: boolean },
): readonly Wait[] {
  const { states, moments } = recording;
  const obstacleAt = obstaclesAt(recording, member);
  // Every change of a role, of a leader or of a fault is a moment.
  const changesUs = [...moments.map(({ atUs }) => atUs), ...states[member]!.leader.atUs];
  const startsUs = [wait.fromUs, ...changesUs.filter((us) => us > wait.fromUs && us < wait.toUs).sort((a, b) => a - b)];
  return startsUs.map((fromUs, i) => {
    const obstacle = obstacleAt(fromUs);
    const matters = needsLeader || obstacle?.name === 'stopped';
    return { ...wait, ...(matters && obstacle), fromUs, toUs: startsUs[i + 1] ?? wait.toUs };
  });
}

/** Drops the waits that take no time, and joins neighbours that are alike. */
function joined(waits: readonly Wait[]): readonly Wait[] {
  const result: Wait[] = [];
  for (const wait of waits.filter(({ fromUs, toUs }) => toUs > fromUs)) {
    const last = result.at(-1);
    if (last?.name === wait.name && last.member === wait.member)
      result[result.length - 1] = { ...last, toUs: wait.toUs };
    else result.push(wait);
  }
  return result;
}
