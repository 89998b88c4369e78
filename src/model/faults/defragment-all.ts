import { type Process, spawn, wait } from '../../engine/index.ts';
import type { Member } from '../etcd/index.ts';
import { isListed } from './cluster-state.ts';
import { requestDefragmentation } from './defragment.ts';
import { type FaultEnv, fault } from './fault.ts';
import { startingWith } from './operator.ts';

export const defragmentAll = fault({
  name: 'defragment-all',
  summary:
    'defragments all members one at a time, starting with the target (`etcdctl defrag --cluster --command-timeout=10m`; without that flag, etcdctl starts the next member after 5 s, so several can be blocked at once)',
  explanation: 'one member at a time rewrites its database file, and blocks requests meanwhile',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: "[defragments all databases] one by one, {target}'s first",
  isOperation: true,
  isMomentary: true,
  effect: 'interrupted',
  isClusterWide: true,
  words: {
    noun: 'the defragmentation of all members',
    present: 'all members defragment their databases one by one, beginning with {target}',
    past: 'the databases were defragmented one by one',
    ends: 'all databases have been defragmented',
    mark: 'defragmentation',
    endMark: 'defragmented',
  },
  inject(env, target) {
    spawn(defragmentEach(env, target));
    return undefined;
  },
});

/** Like etcdctl, this goes on after a member that fails. The operation then stays unfinished. */
function* defragmentEach(env: FaultEnv, first: Member): Process {
  let hasSkipped = false;
  for (const member of startingWith(first, env.members)) {
    if (!isListed(member, env.members)) continue;
    const error = yield* wait<string | undefined>((done) => requestDefragmentation(env, member, done));
    if (error === undefined) continue;
    hasSkipped = true;
    env.refused?.(`${member.name}: ${error}`, 'defragment');
  }
  if (!hasSkipped) env.finished?.();
}
