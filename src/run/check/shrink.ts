/*
 * Shrinks a failing schedule, so that a counterexample shows only what its violation needs. search.ts calls this after explore.ts has
 * found a violation.
 *
 * A *schedule* is the settings and the steps of one run. A *candidate* is the current schedule with something left out or simplified. Each
 * candidate is run, and replaces the current schedule if it still violates the same property. That goes on until no candidate does, or the
 * budget is used up. The result is deterministic. Source: delta debugging, Zeller and Hildebrandt (2002).
 *
 * That alone often ends in a local minimum, in which each step is needed only because it keeps the timing or the roles of the others. So
 * the shrinker then *wanders*: it makes random edits, keeps those that still fail and are no longer, and so finds its way to a
 * neighbouring schedule from which more can be removed.
 *
 * Example: a schedule has 40 steps on five members, but a stale read needs only a partition, a write and a read. Those three steps
 * remain, on three members with plain settings.
 */

import { Stream } from '../../engine/index.js';
import type { CoreStep } from './core/schedule.js';
import { editCore, simplerCores } from './core/simpler.js';
import type { ExploreOptions, FailedSchedule } from './explore.js';
import { type AnySchedule, isCore, runAtItsLevel } from './levels.js';
import type { ScheduleConstraints } from './members/random-schedule.js';
import { editMembers, plainerMembers, simplerMembers } from './members/simpler.js';
import { runOnce } from './run-once.js';

/** The budget of all attempts together, about 30 s, of which most schedules need a tenth: simulator events, or steps in runs of Raft alone (the core). */
const MAX_EVENTS = 5_000_000;
/** Building a cluster takes as long as this many events. */
const EVENTS_PER_ATTEMPT = 200;

/** Wandering ends when it has spent so many events without removing a step, for each step that is left. */
const PATIENCE_EVENTS = 40_000;
/** A schedule this short shows its cause. */
const FEW_STEPS = 2;
/** Simplifying each call takes many slow runs. In a longer schedule of complete members, the budget is better spent on removing steps. */
const MAX_STEPS_TO_POLISH = 12;

/** Returns a schedule that violates the same property with fewer steps, on a simpler cluster. Settings that the user has fixed stay. */
export async function shrinkSchedule(failed: FailedSchedule, options: ShrinkOptions): Promise<AnySchedule> {
  const shrinker = new Shrinker(failed, options);

  // A run of the core may end with *healing*, a phase in which all messages arrive. Healing could do the work of removed steps, which
  // the counterexample would then not show, so first try without it.
  if (isCore(failed.schedule)) {
    const { healsWithout: _healsWithout, ...unhealed } = failed.schedule;
    await shrinker.attempt(unhealed);
  }

  await descend(shrinker);
  const draws = new Stream('shrink');
  while (await wander(shrinker, draws)) await descend(shrinker);
  return shrinker.current;
}

/** Removes and simplifies until nothing changes. */
async function descend(shrinker: Shrinker): Promise<void> {
  let before: AnySchedule;
  do {
    before = shrinker.current;
    if (!isCore(before)) await tryEach(shrinker, plainerMembers);
    await removeSteps(shrinker);
    if (isCore(before)) await tryEach(shrinker, simplerCores);
    else if (shrinker.current.steps.length <= MAX_STEPS_TO_POLISH) await tryEach(shrinker, simplerMembers);
  } while (!isSame(shrinker.current, before));
}

/** Tries random edits until the schedule is shorter. If it gives up, the schedule is as it was. @returns whether it is shorter */
async function wander(shrinker: Shrinker, draws: Stream): Promise<boolean> {
  const start = shrinker.current;
  const { length } = start.steps;
  if (length <= FEW_STEPS) return false;

  // What is kept in reserve pays for the descent that follows.
  const endsAt = Math.max(shrinker.eventsLeft - PATIENCE_EVENTS * length, MAX_EVENTS / 10);
  while (shrinker.eventsLeft > endsAt && !shrinker.isStopped) {
    let candidate = shrinker.current;
    for (let edits = 1 + draws.below(2); edits > 0; edits--) {
      candidate = isCore(candidate) ? editCore(draws, candidate) : editMembers(draws, candidate, shrinker.constraints);
    }
    // A long schedule has much to spare, so it loses several steps at a time.
    const removals = draws.pickFrom([0, 1, 1, 2, 1 + (length >> 2)]);
    for (let i = 0; i < removals && candidate.steps.length > 0; i++) {
      candidate = withoutSteps(candidate, draws.below(candidate.steps.length), 1);
    }
    await shrinker.attempt(candidate);
    if (shrinker.current.steps.length < length) return true;
  }
  shrinker.current = start;
  return false;
}

function withoutSteps(schedule: AnySchedule, from: number, count: number): AnySchedule {
  return { ...schedule, steps: schedule.steps.toSpliced(from, count) } as AnySchedule;
}

type ShrinkOptions = Omit<ExploreOptions, 'seed'>;

/** Holds the smallest failing schedule so far, and the budget that is left for further attempts. */
class Shrinker {
  current: AnySchedule;
  eventsLeft = MAX_EVENTS;
  private readonly failed: FailedSchedule;
  private readonly options: ShrinkOptions;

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
    this.eventsLeft -= EVENTS_PER_ATTEMPT;
    if (this.changesFixedSetting(candidate)) return;

    const stepsTaken: CoreStep[] = [];
    const run = await runOnce(this.options, (runOptions) =>
      runAtItsLevel(candidate, {
        ...runOptions,
        sought: this.failed.violation.property,
        onStep: (step) => stepsTaken.push(step),
      }),
    );
    this.eventsLeft -= run.events;
    if (run.violation?.property !== this.failed.violation.property) return;

    // The core skips steps that depended on a removed one, so those are dropped too.
    this.current = isCore(candidate) ? { ...candidate, steps: stepsTaken } : candidate;
  }

  private changesFixedSetting({ settings }: AnySchedule): boolean {
    const fixed = this.constraints.settings ?? {};
    const original = this.failed.schedule.settings;
    return (['voters', 'preVote', 'checkQuorum'] as const).some(
      (name) => name in fixed && settings[name] !== original[name],
    );
  }
}

/** Tries to leave out all steps at once, then each half, each quarter and so on, down to single steps. */
async function removeSteps(shrinker: Shrinker): Promise<void> {
  const length = (): number => shrinker.current.steps.length;
  for (let size = length(); size >= 1; size >>= 1) {
    // Late steps first, since fewer others depend on them.
    for (let end = length(); end > 0; end = Math.min(end - size, length())) {
      const from = Math.max(0, end - size);
      await shrinker.attempt(withoutSteps(shrinker.current, from, end - from));
    }
  }
}

/** Tries the candidates of a generator, which must be one for the level of the shrinker's schedule. */
async function tryEach<Of extends AnySchedule>(
  shrinker: Shrinker,
  candidates: (current: () => Of) => Iterable<Of>,
): Promise<void> {
  for (const candidate of candidates(() => shrinker.current as Of)) {
    if (!isSame(candidate, shrinker.current)) await shrinker.attempt(candidate);
  }
}

function isSame(a: AnySchedule, b: AnySchedule): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
