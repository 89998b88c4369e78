/*
 * Translates the settings of a run in which `etcdsim check` tests Raft alone (the *core*) into Raft's configuration, and into
 * words.
 *
 * A *schedule* is the settings and steps of one run. The *plain* value of a setting is its simplest one: shrinking a failing
 * schedule tries that value, and a counterexample lists only the other values.
 */

import type { RaftConfig } from '../../model/raft/types.ts';
import { PLAIN_SETTINGS } from '../members/schedule.ts';
import type { CoreSettings } from './schedule.ts';

/** The fields of Raft's configuration that no schedule sets. The compiler asks for a new field here or in `raftConfigOf`. */
type LeftOut =
  // A member's identity and state.
  | 'id'
  | 'storage'
  // The state machine is in memory, so it always restarts from the snapshot.
  | 'applied'
  // Steps decide who times out.
  | 'drawElectionTimeout'
  // It has no effect on Raft.
  | 'logger';

/** Where Raft would refuse a combination, one setting is adjusted to the other, so that each can be fixed or shrunk on its own. */
export function raftConfigOf(settings: CoreSettings): Required<Omit<RaftConfig, LeftOut>> {
  const { electionTicks, maxMessageBytes, checkQuorum, maxInflightBytes = 0 } = settings;
  return {
    electionTick: electionTicks,
    heartbeatTick: Math.min(settings.heartbeatTicks ?? 1, electionTicks - 1),
    asyncStorageWrites: settings.asyncWrites,
    maxSizePerMsg: maxMessageBytes,
    maxCommittedSizePerReady: settings.maxApplyingBytes ?? 0,
    maxUncommittedEntriesSize: settings.maxUncommittedBytes ?? 0,
    maxInflightMsgs: settings.maxInflight,
    maxInflightBytes: maxInflightBytes === 0 ? 0 : Math.max(maxInflightBytes, maxMessageBytes),
    checkQuorum,
    preVote: settings.preVote,
    readOnlyOption: settings.leaseReads && checkQuorum ? 'lease-based' : 'safe',
    disableProposalForwarding: settings.disableProposalForwarding ?? false,
    disableConfChangeValidation: settings.disableConfChangeValidation ?? false,
    stepDownOnRemoval: settings.stepDownOnRemoval ?? true,
  };
}

type TuningName = Exclude<
  keyof CoreSettings,
  'voters' | 'spares' | 'learners' | 'electionTicks' | 'preVote' | 'checkQuorum' | 'names' | 'variant' | 'without'
>;

/** For each setting: its plain value, and a template that describes any other value in place of `{}`. */
export const TUNINGS: { readonly [Name in TuningName]: readonly [plain: CoreSettings[Name], text: string] } = {
  asyncWrites: [false, 'asynchronous writes'],
  heartbeatTicks: [1, 'HeartbeatTick {}'],
  maxInflight: [PLAIN_SETTINGS.maxInflight, 'MaxInflightMsgs {}'],
  maxInflightBytes: [0, 'MaxInflightBytes {}'],
  maxMessageBytes: [PLAIN_SETTINGS.maxMessageBytes, 'MaxSizePerMsg {}'],
  maxApplyingBytes: [0, 'MaxCommittedSizePerReady {}'],
  maxUncommittedBytes: [0, 'MaxUncommittedEntriesSize {}'],
  disableProposalForwarding: [false, 'DisableProposalForwarding'],
  stepDownOnRemoval: [false, 'StepDownOnRemoval'],
  emptyLog: [false, 'empty log at the start'],
  leaseReads: [false, 'lease-based reads'],
  disableConfChangeValidation: [false, 'DisableConfChangeValidation'],
};

/** Describes the settings that differ from the plain ones, and the workarounds for etcd-io/raft's bugs that are switched off. */
export function describeCoreSettings(settings: CoreSettings): string[] {
  const tunings = Object.entries(TUNINGS).flatMap(([name, [plain, text]]) => {
    const value = settings[name as TuningName] ?? plain;
    if (name === 'maxMessageBytes' && value === 1) return 'one entry per MsgApp';
    return value === plain ? [] : text.replace('{}', String(value));
  });
  return [...tunings, ...(settings.without ?? []).map((name) => `without ${name}`)];
}
