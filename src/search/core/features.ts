/*
 * The features of etcd-io/raft that another implementation may lack. A program that is tested with `check --raft` lists what it
 * `lacks` in its first line of output (driver/raft/README.md). The check then avoids the settings and steps that use
 * those features.
 *
 * An *opt-in* feature is one that etcdsim began to test after such programs were written. A program lacks it unless that line says that
 * the program `has` it.
 */

import type { CoreSchedule, CoreSettings, CoreStep } from './schedule.ts';

type CoreStepKind = Pick<CoreStep, 'action' | 'change'>;

interface Feature {
  /** The settings that switch the feature off. */
  readonly off?: Partial<CoreSettings>;
  readonly isUsedBy?: (step: CoreStepKind) => boolean;
}

const FEATURES = {
  AsyncStorageWrites: { off: { asyncWrites: false } },
  CheckQuorum: { off: { checkQuorum: false } },
  PreVote: { off: { preVote: false } },
  StepDownOnRemoval: { off: { stepDownOnRemoval: false } },
  DisableProposalForwarding: { off: { disableProposalForwarding: false } },
  MaxInflightBytes: { off: { maxInflightBytes: 0 } },
  MaxCommittedSizePerReady: { off: { maxApplyingBytes: 0 } },
  MaxUncommittedEntriesSize: { off: { maxUncommittedBytes: 0 } },
  ForgetLeader: { isUsedBy: ({ action }) => action === 'forget-leader' },
  TransferLeader: { isUsedBy: ({ action }) => action === 'transfer' },
  ReadIndex: { isUsedBy: ({ action }) => action === 'read' },
  Snapshots: { isUsedBy: ({ action }) => action === 'compact' },
  ConfChange: { isUsedBy: ({ action }) => action === 'change' },
  JointConsensus: {
    isUsedBy: ({ change }) => change !== undefined && (change.transition !== 'auto' || change.members.length !== 1),
  },
  Learners: {
    off: { learners: 0 },
    isUsedBy: ({ change }) => change?.members.some(({ becomes }) => becomes === 'learner') ?? false,
  },
  EmptyLog: { off: { emptyLog: false } },
  // demands.ts reads this one.
  StableLeader: {},
} satisfies Record<string, Feature>;

export type FeatureName = keyof typeof FEATURES;
export const FEATURE_NAMES = Object.keys(FEATURES) as FeatureName[];

export const OPT_IN_FEATURES: readonly FeatureName[] = ['EmptyLog', 'StableLeader'];

export function isOptIn(name: FeatureName): boolean {
  return OPT_IN_FEATURES.includes(name);
}

const featureNamed = (name: FeatureName): Feature => FEATURES[name];

/** The settings that switch these features off. */
export function settingsWithout(lacks: readonly FeatureName[]): Partial<CoreSettings> {
  return Object.assign({}, ...lacks.map((name) => featureNamed(name).off));
}

export function usesAnyOf(lacks: readonly FeatureName[], step: CoreStepKind): boolean {
  return lacks.some((name) => featureNamed(name).isUsedBy?.(step));
}

/** The first feature in `lacks` that the settings switch on. */
export function featureSetBy(settings: Partial<CoreSettings>, lacks: readonly FeatureName[]): FeatureName | undefined {
  return lacks.find((name) =>
    Object.keys(featureNamed(name).off ?? {}).some((setting) => settings[setting as keyof CoreSettings]),
  );
}

/** The first feature in `lacks` that the settings or steps of a run need. `stepDownOnRemoval` is on by default. */
export function featureNeededBy(
  { settings, steps }: CoreSchedule,
  lacks: readonly FeatureName[],
): FeatureName | undefined {
  return (
    featureSetBy({ stepDownOnRemoval: true, ...settings }, lacks) ??
    lacks.find((name) => steps.some((step) => usesAnyOf([name], step)))
  );
}
