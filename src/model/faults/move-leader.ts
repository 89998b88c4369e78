import { type Member, refusedTransfer } from '../etcd/index.js';
import { isResponsive, leaderOf } from './cluster-state.js';
import { fault, NO_LEADER } from './fault.js';

export const moveLeader = fault({
  name: 'move-leader',
  summary: 'transfers leadership to the target, as `etcdctl move-leader` does; no effect if the target is the leader',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '[makes] {target} the leader',
  isOperation: true,
  explanation: 'a leadership transfer, as with etcdctl move-leader',
  isMomentary: true,
  whyNotLeader: 'the target would lead already',
  effect: 'leader-transfer',
  words: {
    noun: 'the leadership transfer to {target}',
    present: '{target} is asked to take over as leader',
    past: '{target} was asked to take over as leader',
    lasted: '{target} took over as leader',
    ends: '{target} has taken over',
    mark: 'is to lead',
    endMark: 'leads',
  },
  inject(env, target) {
    const leader = leaderOf(env.members);
    // The fault counts as done once the leader has begun the transfer, which blocks writes even if the target never leads.
    const isTransferring = (member: Member): boolean =>
      isResponsive(member) && member.process!.parts.driver.raw.raft.leadTransferee === target.id;
    env.track?.({ isDone: () => leaderOf(env.members) === target || env.members.some(isTransferring) });

    const refusal = leader === undefined ? NO_LEADER : refusedTransfer(leader, target.id);
    if (refusal !== undefined) env.refused?.(refusal);
    else leader?.transferLeadership(target.id);
    return undefined;
  },
});
