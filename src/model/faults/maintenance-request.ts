/*
 * Sends an operator's request that goes through the log, such as a compaction.
 *
 * The response does not tell whether the request took effect: a proposal that has timed out may be lost, or only slow. So after an
 * error, and while there is no response, the state of the most advanced member decides.
 * `track` registers how to tell from the cluster's state whether the operation has begun or is done.
 */

import { ALREADY_COMPACTED, refusedAsLearner } from '../etcd/etcdctl.ts';
import type { Member } from '../etcd/index.ts';
import type { Answered, Maintenance } from '../etcd/maintenance.ts';
import { mostAdvanced } from './cluster-state.ts';
import { CONNECTION_REFUSED, type FaultEnv } from './fault.ts';

interface MaintenanceRequest {
  readonly send: (maintenance: Maintenance, answered: Answered) => void;
  /** Whether the state of a running member shows the request's effect. */
  readonly isAppliedAt: (member: Member) => boolean;
}

/**
 * The error of an operator's request to a member that is down or is a learner; undefined for any other member.
 *
 * Model: a member that is still catching up carries out an operator's requests at once; only a backup waits. A real member holds all
 * of them until it serves clients.
 */
export function refusedByRecipient(member: Member): string | undefined {
  return member.up ? refusedAsLearner(member) : CONNECTION_REFUSED;
}

export function requestMaintenance(env: FaultEnv, target: Member, { send, isAppliedAt }: MaintenanceRequest): void {
  const refusal = refusedByRecipient(target);
  if (refusal !== undefined) {
    env.refused?.(refusal);
    return;
  }
  const hasEffect = (): boolean => {
    const member = mostAdvanced(env.members);
    return member !== undefined && isAppliedAt(member);
  };
  // If there is nothing to do, as for a prefix without keys, the state proves nothing, and only the response decides.
  const isNoOp = hasEffect();
  const isApplied = (): boolean => !isNoOp && hasEffect();

  // Until the target responds, it may still be at work, as it is during a physical compaction.
  env.track?.({ hasBegun: isApplied });
  send(target.maintenance!, (error) => {
    if (error === undefined || error === ALREADY_COMPACTED || isApplied()) env.finished?.();
    else {
      env.refused?.(error);
      env.track?.({ isDone: isApplied });
      if (!isNoOp) env.finishWhen?.(isApplied);
    }
  });
}
