/*
 * The settings that a test can fix with `checkSafety`, `schedules` and `coreSchedules`. The table in docs/guides/property-tests.md and
 * the warnings about unknown names come from here. The search has two *levels*: complete etcd members, and Raft alone (the *core*).
 */

import type { CoreSettings } from '../../search/core/schedule.ts';
import type { CheckSettings } from '../../search/members/schedule.ts';

export interface SettingDescription {
  readonly meaning: string;
  /** The key of a scenario file that sets the same thing, perhaps in another unit. */
  readonly scenarioKey?: string;
}

/** The variant is an option of its own, since it is code. */
type Descriptions<Settings> = Readonly<Record<Exclude<keyof Settings, 'variant'>, SettingDescription>>;

const SHARED = {
  voters: { meaning: 'voters at the start, 1 to 7', scenarioKey: 'cluster.members' },
  spares: { meaning: 'further members that a membership change can add, 0 to 4' },
  names: { meaning: "the members' names, in place of m1, m2, ..." },
  preVote: { meaning: 'PreVote', scenarioKey: 'cluster.raft.pre-vote' },
  checkQuorum: { meaning: 'CheckQuorum', scenarioKey: 'cluster.raft.check-quorum' },
  maxInflight: { meaning: 'MaxInflightMsgs', scenarioKey: 'cluster.raft.max-inflight-msgs' },
  maxMessageBytes: { meaning: 'MaxSizePerMsg', scenarioKey: 'cluster.raft.max-size-per-msg' },
  electionTicks: { meaning: 'the election timeout, in ticks', scenarioKey: 'cluster.raft.election-timeout' },
  leaseReads: { meaning: '`true` for lease-based reads', scenarioKey: 'cluster.raft.read-only-option' },
} as const;

export const MEMBER_SETTINGS: Descriptions<CheckSettings> = {
  ...SHARED,
  tickMs: { meaning: 'the length of a tick', scenarioKey: 'cluster.raft.heartbeat-interval' },
  release: { meaning: "`'3.5'`, `'3.6'` or `'3.7'`", scenarioKey: 'cluster.version' },
  strictReconfigCheck: {
    meaning: 'refuses risky membership changes',
    scenarioKey: 'cluster.raft.strict-reconfig-check',
  },
  snapshotCount: { meaning: 'applied entries between snapshots', scenarioKey: 'cluster.raft.snapshot-count' },
  catchUpEntries: { meaning: 'entries kept after a snapshot', scenarioKey: 'cluster.raft.snapshot-catchup-entries' },
  progressNotifyMs: {
    meaning: 'the interval of progress notifications',
    scenarioKey: 'cluster.raft.watch-progress-notify-interval',
  },
  quotaBytes: { meaning: 'the database quota', scenarioKey: 'cluster.raft.quota-backend-bytes' },
  backendBatchLimit: { meaning: 'operations per backend commit', scenarioKey: 'cluster.raft.backend-batch-limit' },
  leaseCheckpointMs: { meaning: 'the interval of lease checkpoints' },
  batchLimits: { meaning: "replaces etcd's internal batch limits" },
  delayMs: { meaning: "every member's one-way egress delay", scenarioKey: 'network.members.egress.delay' },
  jitterMs: { meaning: 'its jitter, at most `delayMs`', scenarioKey: 'network.members.egress.jitter' },
  fsyncMs: { meaning: 'the duration of an fsync', scenarioKey: 'cluster.disk.fsync' },
  clients: { meaning: 'clients, 1 to 10', scenarioKey: 'cluster.apiservers' },
  balancer: { meaning: 'the name of a built-in balancer', scenarioKey: 'client.balancer' },
  requestTimeoutMs: { meaning: "the clients' request timeout", scenarioKey: 'client.request-timeout' },
};

export const CORE_SETTINGS: Descriptions<CoreSettings> = {
  ...SHARED,
  learners: { meaning: 'how many of the spares start as learners' },
  heartbeatTicks: { meaning: 'HeartbeatTick', scenarioKey: 'cluster.raft.heartbeat-interval' },
  asyncWrites: { meaning: 'AsyncStorageWrites' },
  maxInflightBytes: { meaning: 'MaxInflightBytes' },
  maxApplyingBytes: { meaning: 'MaxCommittedSizePerReady' },
  maxUncommittedBytes: { meaning: 'MaxUncommittedEntriesSize' },
  disableProposalForwarding: { meaning: 'DisableProposalForwarding' },
  disableConfChangeValidation: { meaning: 'DisableConfChangeValidation, which is unsafe' },
  stepDownOnRemoval: { meaning: 'StepDownOnRemoval' },
  emptyLog: { meaning: 'members start with an empty log instead of a snapshot' },
  without: { meaning: 'the [precautions](../reference/checker.md#precautions) to turn off' },
};
