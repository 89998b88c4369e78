/*
 * The faults `add-learner` and `promote-learner`: an operator's actions, simulated as generators that `spawn` runs in virtual
 * time. A *spare* member is one that starts outside the cluster. `track` registers how to tell from the cluster's state whether
 * the operation has begun or is done.
 */

import { type Process, sleep, spawn } from '../../engine/index.ts';
import { type Member, refusedChange } from '../etcd/index.ts';
import { isListed, leaderOf, mostAdvanced } from './cluster-state.ts';
import { type FaultEnv, fault } from './fault.ts';
import { replaceMachine, retryUntil, until } from './operator.ts';

/** How often kubeadm asks for a promotion. Source: kubeadm, constants.go (EtcdAPICallRetryInterval). */
export const PROMOTION_RETRY_US = 500_000;

/** `etcdctl member add --learner`, and the start of the new member. */
export const addLearner = fault({
  name: 'add-learner',
  summary:
    'adds a spare member as a learner (`etcdctl member add --learner`), which replicates all data but does not vote; with `promote`, it is promoted once it has caught up',
  explanation: 'a new member joins without a vote, so that it can catch up first',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '[adds] {target} as a learner',
  isOperation: true,
  isMomentary: true,
  whyNotLeader: 'it is a member already; name one that has `spare: true`',
  options: {
    promote: {
      type: 'flag',
      default: false,
      help: 'whether promotion is retried every 0.5 s until it succeeds, as kubeadm does',
    },
  },
  effect: 'indirect',
  words: {
    noun: 'the addition of learner {target}',
    present: '{target} is added as a learner',
    past: '{target} was added as a learner',
    lasted: '{target} joined as a learner',
    ends: '{target} has all data',
    mark: 'is added',
    endMark: 'has all data',
  },
  inject(env, target, { promote }) {
    const hasLeader = (): boolean => leaderOf(env.members) !== undefined;
    const add = (): void => {
      const refusal = refusedChange(leaderOf(env.members)!, { change: 'add-learner', id: target.id }, env.members);
      if (refusal !== undefined) env.refused?.(refusal);
      else spawn(join(env, target, promote), env.finished);
    };
    // Only a leader can say whether the target is a member already.
    if (hasLeader()) add();
    else spawn(until(env.simulator, hasLeader), add);
    return undefined;
  },
});

/** `etcdctl member promote` */
export const promoteLearner = fault({
  name: 'promote-learner',
  summary:
    'promotes a learner to a voter (`etcdctl member promote`); etcd rejects this until the learner has 90 % of the log',
  explanation: 'a learner becomes a voting member, if it has caught up',
  phrase: '[promotes] {target}',
  isOperation: true,
  isMomentary: true,
  whyNotLeader: 'it has a vote already',
  effect: 'indirect',
  words: {
    noun: "{target}'s promotion",
    present: 'an operator wants to promote {target}',
    past: 'an operator asked to promote {target}',
    ends: '{target} is promoted',
    mark: 'is to vote',
    endMark: 'is promoted',
  },
  inject(env, target) {
    const refusal = proposePromotion(env, target);
    const isVoter = (): boolean => mostAdvanced(env.members)?.voters.includes(target.id) ?? false;
    if (refusal !== undefined) env.refused?.(refusal);
    else {
      env.track?.({ isDone: isVoter });
      spawn(until(env.simulator, isVoter), env.finished);
    }
    return undefined;
  },
});

/** Adds an empty member as a learner, starts it, promotes it if asked to, and ends when it has caught up. */
function* join(env: FaultEnv, member: Member, shouldPromote: boolean): Process {
  const { simulator, members } = env;
  const isLearner = (): boolean => leaderOf(members)?.learners.includes(member.id) ?? false;
  env.track?.({ hasBegun: () => isListed(member, members) });
  replaceMachine(env, member, true);
  yield* retryUntil(simulator, isLearner, () =>
    leaderOf(members)?.proposeConfChange({ type: 'ConfChangeAddLearnerNode', nodeId: member.id }),
  );
  member.start();
  if (shouldPromote) {
    let refusal = proposePromotion(env, member);
    if (refusal !== undefined) env.refused?.(refusal, 'promote-learner');
    for (; refusal !== undefined; refusal = proposePromotion(env, member)) yield* sleep(simulator, PROMOTION_RETRY_US);
    yield* until(simulator, () => member.voters.includes(member.id));
  }
  const committed = leaderOf(members)?.commitIndex ?? 0;
  yield* until(simulator, () => member.appliedIndex >= committed);
}

/** Proposes a learner's promotion. @returns the error if etcd refuses */
function proposePromotion({ members }: FaultEnv, { id }: Member): string | undefined {
  const leader = leaderOf(members);
  if (leader === undefined) return 'there is no leader';
  const refusal = refusedChange(leader, { change: 'promote', id }, members);
  if (refusal === undefined) leader.proposeConfChange({ type: 'ConfChangeAddNode', nodeId: id });
  return refusal;
}
