import { fault } from './fault.ts';
import { requestMaintenance } from './maintenance-request.ts';

export const disarm = fault({
  name: 'disarm',
  summary:
    'clears the NOSPACE alarm (`etcdctl alarm disarm`), so that writes are accepted again unless the database is still over its quota',
  explanation: 'writes are accepted again, if the databases are below their quota',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '[disarms] the NOSPACE alarm',
  isOperation: true,
  isMomentary: true,
  effect: 'indirect',
  isClusterWide: true,
  words: {
    noun: 'the disarming of the NOSPACE alarm',
    present: 'an operator disarms the NOSPACE alarm',
    past: 'the NOSPACE alarm was disarmed',
    ends: 'writes are allowed again',
    mark: 'alarm cleared',
    endMark: 'writes allowed',
  },
  inject(env, target) {
    requestMaintenance(env, target, {
      send: (maintenance, answered) => maintenance.disarm(answered),
      isAppliedAt: ({ process }) => process!.parts.applier.alarms.length === 0,
    });
    return undefined;
  },
});
