import type { Member } from '../etcd/index.ts';
import type { Answered } from '../etcd/maintenance.ts';
import { isResponsive } from './cluster-state.ts';
import { type FaultEnv, fault } from './fault.ts';
import { refusedByRecipient } from './maintenance-request.ts';

export const defragment = fault({
  name: 'defragment',
  summary:
    'rewrites the database of a member without its free pages (`etcdctl defrag`); the member serves no requests until it is done',
  explanation: 'it rewrites its database file to free space, and blocks requests meanwhile',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: "[defragments] {target}'s database",
  isOperation: true,
  isMomentary: true,
  effect: 'interrupted',
  words: {
    noun: "{target}'s defragmentation",
    present: '{target} begins to defragment its database',
    past: '{target} defragmented its database',
    ends: '{target} has defragmented its database',
    mark: 'defragments',
    endMark: 'answers again',
  },
  inject(env, target) {
    requestDefragmentation(env, target, (error) => (error === undefined ? env.finished?.() : env.refused?.(error)));
    return undefined;
  },
});

/** Asks a member to defragment. A process that hangs begins only when it runs again. */
export function requestDefragmentation({ track }: FaultEnv, member: Member, done: Answered): void {
  const refusal = refusedByRecipient(member);
  if (refusal !== undefined) {
    done(refusal);
    return;
  }
  const { process } = member;
  // The defragmentation counts as begun once the process that was asked is running; a restart loses the request.
  track?.({ hasBegun: () => member.process === process && isResponsive(member) });
  member.maintenance!.defragment(done);
}
