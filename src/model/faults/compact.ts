import { fault } from './fault.ts';
import { requestMaintenance } from './maintenance-request.ts';

export const compact = fault({
  name: 'compact',
  summary: 'compacts the keyspace of all members to the current revision (`etcdctl compact --physical`)',
  explanation: 'old revisions of all keys are removed, in batches in the background',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '[compacts] all databases',
  isOperation: true,
  isMomentary: true,
  effect: 'indirect',
  isClusterWide: true,
  words: {
    noun: 'the compaction',
    present: 'the members begin to compact their databases',
    past: 'the databases were compacted',
    ends: '{target} has compacted its database',
    mark: 'compaction',
    endMark: 'compacted',
  },
  inject(env, target) {
    const revision = target.store?.revision ?? 0;
    requestMaintenance(env, target, {
      send: (maintenance, answered) => maintenance.compact(answered),
      isAppliedAt: ({ store }) => store!.compactRevision >= revision,
    });
    return undefined;
  },
});
