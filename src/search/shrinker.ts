/*
 * The state of shrinking a counterexample (shrink.ts): the current failing *schedule* (the settings and steps of one run), and
 * the budget that is left for further attempts.
 *
 * The budget is counted in simulator events, or in steps for a run of Raft alone (the *core*). Unlike a limit in seconds, that
 * gives the same result on every machine.
 */

import { isAboutLiveness } from '../checking/properties.ts';
import { featureNeededBy } from './core/features.ts';
import { runAndListHealing } from './core/healing-steps.ts';
import { type CoreStep, withoutHealing } from './core/schedule.ts';
import type { ExploreOptions, FailedSchedule } from './explore.ts';
import { type AnySchedule, isCore, runAtItsLevel } from './levels.ts';
import type { ScheduleConstraints } from './members/random-schedule.ts';
import { shortTimeoutWarnings } from './members/timeouts.ts';
import { runOnce } from './run-once.ts';
import { type RunPlan, runPlan } from './run-plan.ts';
import type { CheckedRun, CheckRunOptions } from './subject.ts';

/**
 * The budget of all attempts together. That is about 30 s, of which most schedules need a tenth. The repetition that confirms a
 * missed limit of liveness is not charged, since it would leave too few attempts for such schedules.
 */
export const MAX_EVENTS = 5_000_000;
/** The fixed cost of one run, in events: for building a cluster, or for a run that uses plug-ins or the real etcd-io/raft. */
const EVENTS_PER_CLUSTER = 200;
const EVENTS_PER_LOADING = 2000;
/** How many times slower a step is if it calls the real etcd-io/raft in its child process. */
const LIBRARY_SLOWDOWN = 20;

export interface ShrinkOptions extends Omit<ExploreOptions, 'seed'> {
  /** The files of the plug-ins. */
  readonly plugIns?: readonly string[] | undefined;
}

export class Shrinker {
  current: AnySchedule;
  eventsLeft = MAX_EVENTS;
  /** The schedules from which no single step can be removed. */
  readonly minima = new Set<AnySchedule>();
  readonly failed: FailedSchedule;
  readonly options: ShrinkOptions;

  constructor(failed: FailedSchedule, options: ShrinkOptions) {
    this.current = failed.schedule;
    this.failed = failed;
    this.options = options;
  }

  get constraints(): ScheduleConstraints {
    return this.options.constraints ?? {};
  }

  get isStopped(): boolean {
    return this.eventsLeft <= 0 || this.options.stop?.() === true;
  }

  /** Runs a candidate, and makes it the current schedule if it violates the same property. */
  async attempt(candidate: AnySchedule): Promise<void> {
    if (this.isStopped) return;

    // Reject a candidate that changes the voters, PreVote or CheckQuorum that the user has fixed, could fail without any bug, or needs a
    // feature that the Raft implementation lacks.
    if (
      this.changesFixedSetting(candidate) ||
      (hasShortTimeout(candidate) && !hasShortTimeout(this.failed.schedule)) ||
      (isCore(candidate) && featureNeededBy(candidate, this.options.lacks ?? []))
    ) {
      this.eventsLeft -= EVENTS_PER_CLUSTER;
      return;
    }
    const stepsTaken: CoreStep[] = [];
    const onStep = (step: CoreStep): void => void stepsTaken.push(step);
    if (!(await this.fails((options) => runAtItsLevel(candidate, { ...options, onStep })))) return;

    // The core skips steps that depended on a removed one, so those are dropped too.
    this.current = isCore(candidate) ? { ...candidate, steps: stepsTaken } : candidate;
  }

  /** Whether the current schedule violates safety and ends with healing, which does not show the steps that the violation needs. */
  get hidesSteps(): boolean {
    const { current, failed } = this;
    return isCore(current) && current.healsWithout !== undefined && !isAboutLiveness(failed.violation.property);
  }

  /** Tries the current schedule of the core without its healing, and then with the steps of the healing as ordinary steps. */
  async attemptWithoutHealing(): Promise<void> {
    const { current } = this;
    if (!isCore(current) || current.healsWithout === undefined) return;
    await this.attempt(withoutHealing(current));
    if (!this.hidesSteps || this.isStopped) return;
    const { listed } = await this.run((options) => runAndListHealing(current, options));
    await this.attempt(listed);
  }

  /** Whether a newly drawn run violates the same property as the original schedule. */
  planFails(plan: RunPlan): Promise<boolean> {
    return this.fails((options) => runPlan(plan, options));
  }

  private async fails(run: (options: CheckRunOptions) => CheckedRun): Promise<boolean> {
    const { violation } = await this.run(run);
    return violation?.property === this.failed.violation.property;
  }

  /** Makes one run, and charges it to the budget. */
  private async run<Run extends CheckedRun>(run: (options: CheckRunOptions) => Run): Promise<Run> {
    const { plugIns = [], library } = this.options;
    const sought = this.failed.violation.property;
    const result = await runOnce(this.options, (options) => run({ ...options, sought }));
    const slowdown = library === undefined ? 1 : LIBRARY_SLOWDOWN;
    this.eventsLeft -=
      result.events * slowdown +
      (plugIns.length > 0 || library !== undefined ? EVENTS_PER_LOADING : EVENTS_PER_CLUSTER);
    return result;
  }

  private changesFixedSetting({ settings }: AnySchedule): boolean {
    const fixed = this.constraints.settings ?? {};
    const original = this.failed.schedule.settings;
    return (['voters', 'preVote', 'checkQuorum'] as const).some(
      (name) => name in fixed && settings[name] !== original[name],
    );
  }
}

function hasShortTimeout(schedule: AnySchedule): boolean {
  return !isCore(schedule) && shortTimeoutWarnings(schedule.settings).length > 0;
}
