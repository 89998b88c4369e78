/*
 * Decides whether one injection of a fault took place.
 *
 * A *condition*, such as a crash or a delay, takes place as soon as it is in force, even if it changes nothing. An *operation*, such
 * as a membership change, is only a request to the cluster. It counts as not injected until the cluster's state shows otherwise.
 *
 * Example: `add-learner` is `not-injected` while its proposal is not applied, `unfinished` while the learner copies the database,
 * and `done` once the learner has all data.
 */

import type { OperationState } from './fault.ts';

export type FaultOutcome = 'done' | 'unfinished' | 'not-injected';

interface AttemptStart {
  /** The fault's index in the scenario. */
  readonly index: number;
  readonly member: string;
  readonly startUs: number;
  readonly isOperation: boolean;
}

/** One injection of a fault into one member. */
export class FaultAttempt {
  readonly index: number;
  readonly member: string;
  readonly startUs: number;
  /** When the operator saw the operation end; undefined until then, and for a condition. */
  finishedUs: number | undefined = undefined;
  /** The latest error with which etcd has answered the operation, or one of its steps. */
  lastError: string | undefined = undefined;
  private state: OperationState = {};
  private hasBegun = false;
  private isDone: boolean;
  /** Whether etcd has refused the whole operation, rather than a step that the operator retries or skips. */
  private isRefused = false;

  constructor({ index, member, startUs, isOperation }: AttemptStart) {
    this.index = index;
    this.member = member;
    this.startUs = startUs;
    this.isDone = !isOperation;
  }

  /** As of the latest `inspect`. */
  get outcome(): FaultOutcome {
    if (this.isRefused) return 'not-injected';
    if (this.isDone) return 'done';
    return this.hasBegun ? 'unfinished' : 'not-injected';
  }

  /** Whether a later state of the cluster can still change the outcome. */
  get isOpen(): boolean {
    return !this.isRefused && !this.isDone;
  }

  /**
   * From now on, `state` says what the operation has yet to achieve. Its `isDone` overrules an earlier refusal, since a request that
   * has timed out may be applied all the same.
   */
  track(state: OperationState): void {
    this.state = state;
    this.isDone = false;
    if (state.isDone !== undefined) this.isRefused = false;
    this.inspect();
  }

  /** Reads the cluster's state. Progress that was once seen stays, even if a later fault undoes it. */
  inspect(): void {
    this.hasBegun ||= this.state.hasBegun?.() ?? false;
    this.isDone ||= this.state.isDone?.() ?? false;
  }

  /** Records etcd's error. Without a `step`, the whole operation counts as refused. */
  refuse(error: string, step: string | undefined): void {
    this.lastError = error;
    if (step === undefined) this.isRefused = true;
  }

  finish(nowUs: number): void {
    this.finishedUs = nowUs;
    this.isDone = true;
  }
}
