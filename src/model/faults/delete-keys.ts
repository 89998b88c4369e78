import { oldKeyFinder } from '../etcd/etcdctl.ts';
import { mostAdvanced } from './cluster-state.ts';
import { fault } from './fault.ts';
import { requestMaintenance } from './maintenance-request.ts';

export const deleteKeys = fault({
  name: 'delete-keys',
  summary: 'deletes all keys that start with `prefix`, in one request (`etcdctl del --prefix`)',
  explanation: 'a range delete; the database files do not shrink',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '[deletes the keys] under {prefix}',
  isOperation: true,
  isMomentary: true,
  options: { prefix: { type: 'text', default: '/registry/events/', help: 'key prefix' } },
  effect: 'indirect',
  isClusterWide: true,
  words: {
    noun: 'the range delete',
    present: 'an operator deletes many keys',
    past: 'many keys were deleted',
    ends: 'the keys are deleted',
    mark: 'keys deleted',
    endMark: 'keys gone',
  },
  inject(env, target, { prefix }) {
    const revision = mostAdvanced(env.members)?.store?.revision ?? 0;
    // Clients may write under the prefix again, so only the keys that were created before the request count.
    const oldKeyAt = oldKeyFinder(prefix, revision);
    requestMaintenance(env, target, {
      send: (maintenance, answered) => maintenance.deleteKeys(prefix, answered),
      isAppliedAt: (member) => oldKeyAt(member) === undefined,
    });
    return undefined;
  },
});
