/* Sends an operator's request that goes through the log, such as a compaction, and reports whether it took place. */

import { ETCD_ERRORS } from '../api/index.js';
import type { Member } from '../etcd/index.js';
import type { Answered, Maintenance } from '../etcd/maintenance.js';
import type { FaultEnv } from './fault.js';

export function requestMaintenance(
  { finished, refused }: Pick<FaultEnv, 'finished' | 'refused'>,
  target: Member,
  send: (maintenance: Maintenance, answered: Answered) => void,
): void {
  if (target.maintenance === undefined) {
    refused?.('connection refused');
    return;
  }
  send(target.maintenance, (error) => {
    // While there is a leader, a request that has timed out is only slow. A repeated compaction finds its work done.
    const isSlow = error === ETCD_ERRORS.timeout.text && target.leader !== undefined;
    if (error === undefined || isSlow || error === ETCD_ERRORS.compacted.text) finished?.();
    else refused?.(error);
  });
}
