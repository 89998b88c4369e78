/*
 * The options, the result and the system under test of one run of `etcdsim check`.
 *
 * Both *levels* of the check share them: Raft alone (the *core*), and complete etcd members. A *mutant* is a built-in bug that
 * can be switched on. A *variant* is a user's plug-in that replaces some of Raft's or etcd's *decisions*, such as what counts
 * as a quorum.
 */

import {
  type CheckLevel,
  panicOf,
  type RecordedOperation,
  type RecordedWatch,
  SafetyMonitor,
  type Violation,
  ViolationError,
} from '../checking/index.ts';
import type { Mutant } from '../checking/mutants/index.ts';
import { hasOwnQuorums, invariantsFor, isCheckedAt, mustStepDown } from '../checking/properties.ts';
import { StepDownRule } from '../checking/step-down.ts';
import type { PlugInUse } from '../host/plug-ins/index.ts';
import type { MemberOverrides } from '../model/etcd/index.ts';
import type { DecisionName } from '../model/etcd/variant.ts';
import type { Observations } from '../model/observations.ts';
import { isThrownInRaft } from '../model/raft/raw-node.ts';
import type { CallLog } from './core/comparison/call-log.ts';
import type { FeatureName } from './core/features.ts';
import type { StartRaftNode } from './core/raft-node.ts';
import type { CoreStep } from './core/schedule.ts';
import type { CoverageMeter } from './coverage.ts';
import type { MemberState } from './member-states.ts';
import type { CheckSettings } from './members/schedule.ts';
import type { Narrative } from './narrative.ts';
import type { TimedWait } from './slow-recovery.ts';
import type { EncounterLog } from './steering/situations.ts';

export interface CheckRunOptions {
  readonly mutant?: Mutant | undefined;
  readonly observations?: Observations;
  /** The one property to check, so that no other ends the run first. Default: all. */
  readonly only?: string | undefined;
  /** The properties that the user does not want checked. A run that cannot go on after violating one just ends. */
  readonly waived?: readonly string[] | undefined;
  /** Whether a run of the core has to recover even from a state that is excused, which shows whether the excuse is needed. */
  readonly ignoresExcuses?: boolean;
  /** The features that the Raft implementation lacks. A run of the core skips the steps that need them. */
  readonly lacks?: readonly FeatureName[] | undefined;
  /** Whether `startRaft` is another implementation than etcd-io/raft. */
  readonly isOtherRaft?: boolean | undefined;
  /**
   * The property whose violation the caller is looking for. The run skips work that could only find other violations or improve
   * the message.
   */
  readonly sought?: string | undefined;
  /** Creates the user's own invariants, balancers and variant for each run. */
  readonly plugIns?: (() => PlugInUse) | undefined;
  /** Records which events occur in which member states, so that the search can steer towards rare combinations. */
  readonly encounters?: EncounterLog | undefined;
  /** Records what is needed to explain the run. */
  readonly narrative?: Narrative | undefined;
  /** Records the calls that the core makes to Raft. */
  readonly callLog?: CallLog | undefined;
  /** The implementation of Raft that drives a run of the core. Default: our port. */
  readonly startRaft?: StartRaftNode | undefined;
  /** In a run of Raft alone (the core): called for each step before the final check of liveness. */
  readonly onStep?: (step: CoreStep) => void;
  /** In a random walk of the core: called if the walk itself chooses the members that stay down during that check. */
  readonly onLeftDown?: (ids: readonly number[]) => void;
  /** Like `onStep`, but called for each step of the final check of liveness. */
  readonly onHealingStep?: (step: CoreStep) => void;
  /** In a run of a stored schedule of the core: called for each step whose message was not sent, with the one delivered instead. */
  readonly onMissingMessage?: (step: CoreStep, substitute: { readonly sentMs: number } | undefined) => void;
}

/** A violation that real etcd is known to have too. */
export interface KnownViolation extends Violation {
  readonly cause: string;
}

export interface CheckedRun {
  /** The first violation. */
  readonly violation: Violation | undefined;
  readonly known?: KnownViolation | undefined;
  /** With complete members: how long the checker waited for each part of the recovery. */
  readonly waits?: readonly TimedWait[];
  /** If the run has passed with a slow recovery (slow-recovery.ts): the longest wait that was too long. */
  readonly slowWait?: TimedWait | undefined;
  /** The decisions of the variant that the run has called. */
  readonly calledDecisions?: ReadonlySet<DecisionName> | undefined;
  readonly coverage: CoverageMeter;
  /** The number of events in the simulator, or of steps of the core. */
  readonly events: number;
  /** When the first step was due, and when the run ended. */
  readonly startUs: number;
  readonly endUs: number;
  /** The members' states at the end of the run. */
  readonly finalStates: () => readonly MemberState[];
  /** What the clients of complete members saw. */
  readonly history?: { readonly operations: readonly RecordedOperation[]; readonly watches: readonly RecordedWatch[] };
}

/** The system under test in one run, and its invariants: etcd, a variant (a user's change to it) or a mutant (a deliberate bug). */
export class CheckSubject {
  readonly plugIns: PlugInUse | undefined;
  readonly overrides: MemberOverrides | undefined;
  /** The decisions that the variant replaces. */
  readonly decisions: readonly DecisionName[];
  /** False for a variant that has not opted in to the properties of a stable leader. */
  readonly promisesStableLeader: boolean;
  readonly monitor: SafetyMonitor;
  /** Whether liveness is judged only if no voter has a lasting fault. */
  readonly needsAllVoters: boolean;
  /** Checks that a leader without a majority steps down. Undefined if the leader does not have to, as without CheckQuorum. */
  readonly stepDownRule: StepDownRule | undefined;
  /** False for a waived property, and for every other property if the run is to check only one. */
  readonly isChecked: (property: string) => boolean;
  readonly waived: readonly string[];

  constructor(
    settings: Pick<CheckSettings, 'variant' | 'checkQuorum' | 'electionTicks'>,
    { level, firstMembers }: { readonly level: CheckLevel; readonly firstMembers: readonly string[] },
    { mutant, plugIns, only, waived = [] }: CheckRunOptions,
  ) {
    this.plugIns = plugIns?.();
    if (level === 'core') this.plugIns?.dropClock();
    const variant = settings.variant && this.plugIns?.variant(settings.variant);
    this.overrides = (variant ?? mutant)?.overrides;
    this.decisions = variant?.decisions ?? [];
    this.promisesStableLeader = variant === undefined || variant.stableLeader === true;
    this.needsAllVoters = hasOwnQuorums(variant?.decisions);
    const stepsDown = settings.checkQuorum && mustStepDown(variant?.decisions);
    this.stepDownRule = stepsDown ? new StepDownRule(settings.electionTicks) : undefined;
    const invariants = [...invariantsFor(variant?.decisions), ...(this.plugIns?.invariants ?? [])];
    this.waived = waived;
    this.isChecked = (property) => (only === undefined || property === only) && !waived.includes(property);
    const chosen = invariants.filter(({ property }) => this.isChecked(property));
    this.monitor = new SafetyMonitor(
      chosen.filter((each) => isCheckedAt(level, each)),
      firstMembers,
    );
  }

  /**
   * Turns the error that ended a run into a violation; undefined if its property is waived.
   *
   * @throws any error other than a violation, an InvariantError or an exception inside Raft, since it must be a bug of a
   *   plug-in or of the check itself
   */
  violationOf(thrown: unknown, atUs: number): Violation | undefined {
    const error = this.plugIns?.blame(thrown) ?? thrown;
    const violation =
      error instanceof ViolationError ? error.violation : (panicOf(error, atUs) ?? exceptionInRaft(error, atUs));
    if (violation === undefined) throw error;
    return this.waived.includes(violation.property) ? undefined : violation;
  }
}

/** Raft also calls plug-ins, whose errors pass through it. Those have classes of their own, such as PlugInError. */
const BUILT_IN_ERRORS: readonly unknown[] = [Error, TypeError, RangeError, ReferenceError, SyntaxError];

/** Reports an exception inside our port of Raft as the equivalent of a Go runtime panic. Undefined for other errors. */
function exceptionInRaft(error: unknown, atUs: number): Violation | undefined {
  if (!isThrownInRaft(error) || !BUILT_IN_ERRORS.includes(error.constructor)) return undefined;
  const functionName = /^\s+at (?:\S+[. ])?(\w+)\S* [([]/m.exec(error.stack ?? '')?.[1];
  const place = functionName === undefined ? '' : ` in ${functionName}`;
  const text = `Raft throws ${error.name}${place}: ${error.message.split('\n')[0]}`;
  return { property: 'No Panic', atUs, member: '', text };
}
