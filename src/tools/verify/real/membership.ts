/*
 * An operator's membership changes on real etcd, during a trial. The real operator takes the same steps as the simulated
 * one in model/faults/, with the same waits and retries.
 *
 * A member's *standing* is its place in the member list: voter, learner or outside. A change is *undecided* if its request has ended
 * without an answer from the cluster, for example with a timeout. Only the leader's member list then shows whether it took effect.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { changeEndpoints } from '../../../model/faults/change-endpoints.ts';
import { changeMembers } from '../../../model/faults/change-members.ts';
import { NO_LEADER } from '../../../model/faults/fault.ts';
import { addLearner, PROMOTION_RETRY_US, promoteLearner } from '../../../model/faults/learner.ts';
import { RETRY_AFTER_US } from '../../../model/faults/operator.ts';
import { HAND_OVER_US, replaceMember } from '../../../model/faults/replace-member.ts';
import { nowUs } from './clock.ts';
import type { RealMember } from './etcd-cluster.ts';
import { type CallFailed, refusal } from './etcd-grpc.ts';
import {
  caughtUp,
  type EndFault,
  failureOf,
  isUndecided,
  OPERATION_TIMEOUT_US,
  type RealFault,
  type RealFaultEnv,
  realFault,
  waitFor,
} from './fault-env.ts';

export const MEMBERSHIP_OPERATIONS: readonly RealFault[] = [
  realFault(changeMembers, (env, target, { change, through }) =>
    change === 'add' ? addVoter(env, target, through) : remove(env, target, through),
  ),
  realFault(addLearner, async (env, target, { promote }) => {
    await insistOn(env, { kind: 'add-learner', member: target });
    await giveEmptyMachine(env, target);
    target.join();
    if (promote) await promoteWhenReady(env, target);
    await caughtUp(env, target);
  }),
  realFault(promoteLearner, (env, target) => requestOnce(env, { kind: 'promote', member: target })),
  realFault(replaceMember, replace),
  realFault(changeEndpoints, async (env, target, { endpoints, pauseUs }) => {
    const listed = endpoints === undefined ? await votersKnownTo(env, target) : [...new Set(endpoints)];
    for (const program of env.topology.programHosts.keys()) {
      if (program > 0) await sleep(pauseUs / 1000);
      await env.workload.changeEndpoints!(program, listed);
    }
  }),
];

/** The actions that etcd refuses in a cluster whose members have only just connected. */
export const NEED_LONG_CONNECTIONS: readonly string[] = [changeMembers.name, addLearner.name, replaceMember.name];

interface Change {
  readonly kind: 'add-voter' | 'add-learner' | 'promote' | 'remove';
  readonly member: RealMember;
}

const STANDING_AFTER = { 'add-voter': 'voter', 'add-learner': 'learner', promote: 'voter', remove: 'outside' } as const;

/** A member lists the members from its memory, so only one that hangs takes longer. */
const LIST_TIMEOUT_US = 500_000;

/** @returns a function that removes the member again */
async function addVoter(env: RealFaultEnv, member: RealMember, through: string | undefined): Promise<EndFault> {
  const isNew = member.standing !== 'voter';
  if (isNew) {
    await requestOnce(env, { kind: 'add-voter', member }, through);
    member.join();
  }
  return async () => {
    const failure = isNew ? await failureOf(remove(env, member, through)) : undefined;
    if (failure !== undefined) env.note(`member remove is refused: ${failure.message}`);
  };
}

/** The removed member is left to exit by itself. */
async function remove(env: RealFaultEnv, member: RealMember, through: string | undefined): Promise<void> {
  if (member.standing !== 'outside') await requestOnce(env, { kind: 'remove', member }, through);
}

/** Removes a member, and adds an empty one at its address. Once the old member is gone, refusals are retried. */
async function replace(env: RealFaultEnv, member: RealMember): Promise<void> {
  await handOver(env, member);
  const addition: Change = { kind: member.standing === 'learner' ? 'add-learner' : 'add-voter', member };
  if (member.standing !== 'outside') await insistOn(env, { kind: 'remove', member });
  await giveEmptyMachine(env, member);
  await retryRefusals(env, { step: 'member add', everyUs: RETRY_AFTER_US }, () => insistOn(env, addition));
  member.join();
  await caughtUp(env, member);
}

/** Before an operator removes the leader, they make another member the leader. If that fails, they go on all the same. */
async function handOver({ cluster }: RealFaultEnv, member: RealMember): Promise<void> {
  const successor = cluster.members.find((other) => other !== member && other.isFollower);
  if (member.role?.role !== 'leader' || successor === undefined) return;
  const untilUs = nowUs() + HAND_OVER_US;
  void failureOf(member.ask('MoveLeader', { targetID: successor.id }, HAND_OVER_US));
  await waitFor(() => successor.role?.role === 'leader' || nowUs() >= untilUs);
}

/** If the member has run before, the faults of its old machine end. */
async function giveEmptyMachine(env: RealFaultEnv, member: RealMember): Promise<void> {
  const hasRun = member.pid !== undefined;
  await member.wipe();
  if (hasRun) await env.endFaults(member, 'replacement');
}

function promoteWhenReady(env: RealFaultEnv, member: RealMember): Promise<void> {
  const retries = { step: 'promote-learner', everyUs: PROMOTION_RETRY_US };
  return retryRefusals(env, retries, () => requestOnce(env, { kind: 'promote', member }));
}

/** Repeats a step of an operation until etcd accepts it. Only the first refusal is noted. */
async function retryRefusals(
  { partRefused }: RealFaultEnv,
  { step, everyUs }: { readonly step: string; readonly everyUs: number },
  attempt: () => Promise<void>,
): Promise<void> {
  let failure = await failureOf(attempt());
  if (failure !== undefined) partRefused(step, failure.message);
  for (; failure !== undefined; failure = await failureOf(attempt())) await sleep(everyUs / 1000);
}

/** Sends one request to the member `through`, or else to the leader, and waits for its effect. @throws CallFailed if it is refused */
async function requestOnce(env: RealFaultEnv, change: Change, through?: string): Promise<void> {
  const { members, leader } = env.cluster;
  const recipient = members.find(({ name }) => name === through) ?? leader;
  if (recipient === undefined) throw refusal(NO_LEADER);
  const failure = await send(env, change, { recipient, timeoutUs: OPERATION_TIMEOUT_US });
  if (failure === undefined) return;
  if (!isUndecided(failure)) throw failure;
  await waitFor(() => isApplied(env, change));
}

/** Waits for a leader, and repeats the request for as long as it is undecided. @throws CallFailed if it is refused */
async function insistOn(env: RealFaultEnv, change: Change): Promise<void> {
  const { cluster } = env;
  for (let isRetry = false; ; isRetry = true) {
    await waitFor(() => cluster.leader !== undefined);
    const retryUs = nowUs() + RETRY_AFTER_US;
    const failure = await send(env, change, { recipient: cluster.leader!, timeoutUs: RETRY_AFTER_US });
    // A retry is refused if the earlier request has been applied in the meantime.
    if (failure === undefined || (isRetry && (await isApplied(env, change)))) return;
    if (!isUndecided(failure)) throw failure;
    let isDone = false;
    await waitFor(async () => {
      isDone = await isApplied(env, change);
      return isDone || nowUs() >= retryUs;
    });
    if (isDone) return;
  }
}

/** @returns the error if the request fails */
function send(
  { cluster }: RealFaultEnv,
  { kind, member }: Change,
  { recipient, timeoutUs }: { readonly recipient: RealMember; readonly timeoutUs: number },
): Promise<CallFailed | undefined> {
  const reply =
    kind === 'remove' || kind === 'promote'
      ? recipient.ask(kind === 'remove' ? 'MemberRemove' : 'MemberPromote', { id: member.id }, timeoutUs)
      : recipient.ask('MemberAdd', { peerUrls: [member.peerUrl], isLearner: kind === 'add-learner' }, timeoutUs);
  return failureOf(reply.then(({ members }) => cluster.readMemberList(member, members)));
}

/** Whether the leader's member list shows a change. */
async function isApplied({ cluster }: RealFaultEnv, { kind, member }: Change): Promise<boolean> {
  const reply = await cluster.leader?.ask('MemberList', {}, LIST_TIMEOUT_US).catch(() => undefined);
  if (reply === undefined) return false;
  cluster.readMemberList(member, reply.members);
  return member.standing === STANDING_AFTER[kind];
}

/** The voters in a member's list. If the member does not answer, the operator's own list stands in for the one on its disk. */
async function votersKnownTo({ cluster }: RealFaultEnv, member: RealMember): Promise<readonly string[]> {
  if (member.clusterState === undefined) throw refusal(`${member.name} has no member list`);
  const reply = await member.ask('MemberList', {}, LIST_TIMEOUT_US).catch(() => undefined);
  const isVoter = ({ id, standing }: RealMember): boolean =>
    reply?.members.some((entry) => entry.id === id && !entry.isLearner) ?? standing === 'voter';
  return cluster.members.filter(isVoter).map(({ name }) => name);
}
