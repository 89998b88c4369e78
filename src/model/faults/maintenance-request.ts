/* Sends an operator's request that goes through the log, such as a compaction, and reports whether it took place. */

import { isRefusal, type Member } from '../etcd/index.js';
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
    if (error !== undefined && isRefusal(error, target)) refused?.(error);
    else finished?.();
  });
}
