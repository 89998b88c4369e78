/*
 * Shrinks a failing schedule of `etcdsim check`, so that a counterexample shows only what its violation needs. All attempts
 * share one budget, counted in simulated events. A schedule is either for Raft alone (the *core*) or for complete etcd members.
 *
 * A *schedule* is the settings and the steps of one run. A *candidate* is another schedule to try. It is run, and replaces the current
 * one if it still violates the same property (shrinker.ts). Candidates come from three moves:
 *
 * 1. To *descend* is to leave out or simplify one thing after another, until nothing more can go. Source: delta debugging, Zeller and
 *    Hildebrandt (2002).
 * 2. That often ends in a local minimum, in which each step is needed only because it keeps the timing or the roles of the others. To
 *    *wander* is to make random edits that still fail and are no longer, until a neighbouring schedule turns out to be shorter.
 * 3. A bug may also have a much shorter route that no edit leads to. To *restart* is to look for other failing runs, and to shrink those.
 *
 * The result is deterministic. Example: a schedule has 140 steps on five members, but a stale read needs only a partition, a write and a
 * read. Those remain, on three members with plain settings.
 */

import { Stream } from '../engine/index.ts';
import { editCore, simplerCores } from './core/simpler.ts';
import type { FailedSchedule } from './explore.ts';
import { type AnySchedule, isCore } from './levels.ts';
import { editMembers, plainerMembers, simplerMembers } from './members/simpler.ts';
import { drawPlan, scheduleOf } from './run-plan.ts';
import { MAX_EVENTS, Shrinker, type ShrinkOptions } from './shrinker.ts';

/** Wandering and restarting give up after this many events per step of the current schedule. */
const PATIENCE_EVENTS = 40_000;
/** Wandering and restarting leave this part of the budget for the descent that follows. */
const RESERVED_EVENTS = MAX_EVENTS / 10;
/** A schedule with at most this many steps is short enough, and needs no wandering or restarting. */
const FEW_STEPS = 2;
/** Simplifying each call takes many slow runs. In a longer schedule of complete members, the budget is better spent on removing steps. */
const MAX_STEPS_TO_POLISH = 12;
/** The first descent may use this share of the budget, so that a schedule that shrinks slowly leaves some for the other moves. */
const FIRST_SHARE = 0.4;

export interface ShrunkSchedule {
  readonly schedule: AnySchedule;
  /** Whether shrinking ran out of budget, or was stopped, before it had tried to remove every step. */
  readonly isCutShort: boolean;
}

/** Returns a schedule that violates the same property with fewer steps, on a simpler cluster. The number of voters, PreVote and CheckQuorum stay if the user has fixed them. */
export async function shrinkSchedule(failed: FailedSchedule, options: ShrinkOptions): Promise<ShrunkSchedule> {
  const shrinker = new Shrinker(failed, options);
  const draws = new Stream('shrink');
  const heldBack = MAX_EVENTS * (1 - FIRST_SHARE);

  shrinker.eventsLeft -= heldBack;
  await descend(shrinker);
  shrinker.eventsLeft += heldBack;

  await restart(shrinker, draws);
  while (await wander(shrinker, draws)) await descend(shrinker);
  return { schedule: shrinker.current, isCutShort: !shrinker.minima.has(shrinker.current) };
}

/** The value of `eventsLeft` at which wandering or restarting gives up. */
function patienceEnd({ eventsLeft, current }: Shrinker): number {
  return Math.max(eventsLeft - PATIENCE_EVENTS * current.steps.length, RESERVED_EVENTS);
}

/** Makes fresh runs, descends from those that fail, and keeps the shortest schedule. */
async function restart(shrinker: Shrinker, draws: Stream): Promise<void> {
  const { failed, options } = shrinker;
  // Healing counts as no step at all, so a schedule that hides steps in it would beat every other.
  const lengthOfCurrent = (): number =>
    shrinker.hidesSteps ? Number.POSITIVE_INFINITY : shrinker.current.steps.length;
  let [best, bestLength] = [shrinker.current, lengthOfCurrent()];
  const endsAt = Math.max(patienceEnd(shrinker), shrinker.eventsLeft / 2);
  while (bestLength > FEW_STEPS && shrinker.eventsLeft > endsAt && !shrinker.isStopped) {
    const plan = drawPlan(draws, failed.level, options);
    if (!(await shrinker.planFails(plan))) continue;
    shrinker.current = await scheduleOf(plan, options);
    await descend(shrinker);
    if (lengthOfCurrent() < bestLength) [best, bestLength] = [shrinker.current, lengthOfCurrent()];
  }
  shrinker.current = best;
}

/** Removes and simplifies until nothing changes. */
async function descend(shrinker: Shrinker): Promise<void> {
  // A run of the core may end with *healing*, a phase in which all messages arrive. Healing could do the work of removed steps, which
  // the counterexample would then not show, so each round first tries to do without it.
  let before: AnySchedule;
  do {
    before = shrinker.current;
    await shrinker.attemptWithoutHealing();
    if (!isCore(before)) await tryEach(shrinker, plainerMembers);
    await removeSteps(shrinker);
    if (isCore(before)) await tryEach(shrinker, simplerCores);
    else if (shrinker.current.steps.length <= MAX_STEPS_TO_POLISH) await tryEach(shrinker, simplerMembers);
  } while (!isSame(shrinker.current, before));
  if (!shrinker.isStopped) shrinker.minima.add(shrinker.current);
}

/** Tries random edits until the schedule is shorter. If it gives up, the schedule is as it was. @returns whether it is shorter */
async function wander(shrinker: Shrinker, draws: Stream): Promise<boolean> {
  const start = shrinker.current;
  const { length } = start.steps;
  if (length <= FEW_STEPS) return false;

  const endsAt = patienceEnd(shrinker);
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
