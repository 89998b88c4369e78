/*
 * How the members in a run of `check` differ from those in a scenario. A *schedule* describes one such run, and its *edition* says
 * which release drew it (../edition.ts).
 */

import { limitsOf } from '../../model/etcd/batch-limits.js';
import { etcdDecisions, type MemberOverrides } from '../../model/etcd/index.js';
import { isFirstEdition, stallsLikeEtcd } from '../edition.js';
import { storingCommitFirst } from '../torn-writes.js';
import type { Schedule } from './schedule.js';

/** These corrections of the model would shift the timing of a run, on which stored counterexamples depend. */
const WITHOUT_LATER_CORRECTIONS = {
  commitsRevocations: false,
  catchesUpBeforeServing: false,
  exitsWhenRefused: false,
  delaysSecondVoter: false,
  defragmentationWaitsForBackups: false,
  drawsSuccessor: false,
  isBackedUpLikeEtcd: false,
  refusesOperatorsAsLearner: false,
} as const;

/**
 * Applies the settings that a scenario cannot express. The schedule's edition decides whether members get the
 * workaround of torn-writes.ts, and how they stall.
 */
export function withSettings(overrides: MemberOverrides | undefined, schedule: Schedule): MemberOverrides {
  const { leaseCheckpointMs, batchLimits } = schedule.settings;
  return () => {
    const own = overrides?.();
    const decisions = { ...(own?.decisions ?? etcdDecisions) };
    if (leaseCheckpointMs !== undefined) decisions.leaseCheckpointUs = leaseCheckpointMs * 1000;
    if (batchLimits !== undefined) decisions.limits = limitsOf(batchLimits);
    if (!isFirstEdition(schedule)) decisions.tornRecordsToKeep = storingCommitFirst(decisions);
    decisions.headersWaitForBackend = stallsLikeEtcd(schedule);
    decisions.resumesWithoutPeers = stallsLikeEtcd(schedule);
    return { ...own, decisions: { ...decisions, ...WITHOUT_LATER_CORRECTIONS } };
  };
}
