/*
 * Shrinks a failing schedule, so that a counterexample shows only what its violation needs. search.ts calls this after explore.ts has
 * found a violation.
 *
 * A *schedule* is the settings and the steps of one run. A *candidate* is the current schedule with something left out or simplified. Each
 * candidate is run, and replaces the current schedule if it still violates the same property. That goes on until no candidate does, or the
 * budget is used up. The result is deterministic. Source: delta debugging, Zeller and Hildebrandt (2002).
 *
 * Example: a schedule has 40 steps on five members, but a stale read needs only a partition, a write and a read. Those three steps
 * remain, on three members with plain settings.
 */

import { isObject } from '../../checking/history/shape.js';
import type { CoreSchedule, CoreStep } from './core/schedule.js';
import { simplerCores } from './core/simpler.js';
import type { ExploreOptions, FailedSchedule } from './explore.js';
import { type AnySchedule, isCore, runAtItsLevel } from './levels.js';
import { callShape } from './members/call.js';
import { fitted } from './members/random-schedule.js';
import { type CheckSettings, PLAIN_SETTINGS, type Schedule } from './members/schedule.js';
import { runOnce } from './run-once.js';

/** The budget of all attempts together, a few seconds: simulator events, or steps in runs of Raft alone (the core). */
const MAX_EVENTS = 1_500_000;
/** Building a cluster takes as long as this many events. */
const EVENTS_PER_ATTEMPT = 200;

/** Returns a schedule that violates the same property with fewer steps, on a simpler cluster. Settings that the user has fixed stay. */
export async function shrinkSchedule(failed: FailedSchedule, options: ShrinkOptions): Promise<AnySchedule> {
  const shrinker = new Shrinker(failed, options);

  // A run of the core may end with *healing*, a phase in which all messages arrive. Healing could do the work of removed steps, which
  // the counterexample would then not show, so first try without it.
  if (isCore(failed.schedule)) {
    const { healsWithout: _healsWithout, ...unhealed } = failed.schedule;
    await shrinker.attempt(unhealed);
  }

  let before: AnySchedule;
  do {
    before = shrinker.current;
    await removeSteps(shrinker);
    await simplify(shrinker);
  } while (!isSame(shrinker.current, before));
  return shrinker.current;
}

type ShrinkOptions = Omit<ExploreOptions, 'seed'>;

/** Holds the smallest failing schedule so far, and the budget that is left for further attempts. */
class Shrinker {
  current: AnySchedule;
  private readonly failed: FailedSchedule;
  private readonly options: ShrinkOptions;
  private eventsLeft = MAX_EVENTS;

  constructor(failed: FailedSchedule, options: ShrinkOptions) {
    this.current = failed.schedule;
    this.failed = failed;
    this.options = options;
  }

  /** Runs a candidate, and makes it the current schedule if it violates the same property. */
  async attempt(candidate: AnySchedule): Promise<void> {
    if (this.eventsLeft <= 0 || this.options.stop?.() || this.changesFixedSetting(candidate)) return;

    const stepsTaken: CoreStep[] = [];
    const run = await runOnce(this.options, (runOptions) =>
      runAtItsLevel(candidate, { ...runOptions, onStep: (step) => stepsTaken.push(step) }),
    );
    this.eventsLeft -= run.events + EVENTS_PER_ATTEMPT;
    if (run.violation?.property !== this.failed.violation.property) return;

    // The core skips steps that depended on a removed one, so those are dropped too.
    this.current = isCore(candidate) ? { ...candidate, steps: stepsTaken } : candidate;
  }

  private changesFixedSetting({ settings }: AnySchedule): boolean {
    const fixed = this.options.constraints?.settings ?? {};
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
      const { current } = shrinker;
      await shrinker.attempt({ ...current, steps: current.steps.toSpliced(from, end - from) } as AnySchedule);
    }
  }
}

/** Tries simpler settings and simpler steps, one change at a time. */
async function simplify(shrinker: Shrinker): Promise<void> {
  const candidates = isCore(shrinker.current)
    ? simplerCores(() => shrinker.current as CoreSchedule)
    : simplerMembers(() => shrinker.current as Schedule);
  for (const candidate of candidates) {
    if (!isSame(candidate, shrinker.current)) await shrinker.attempt(candidate);
  }
}

function isSame(a: AnySchedule, b: AnySchedule): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** A schedule of complete members is simpler without these settings. */
const OPTIONAL_SETTINGS = [
  'release',
  'progressNotifyMs',
  'leaseCheckpointMs',
  'quotaBytes',
  'backendBatchLimit',
  'strictReconfigCheck',
] as const;

/** Yields simpler schedules of complete members. The consumer adopts each that still fails, so `current()` may change at any `yield`. */
function* simplerMembers(current: () => Schedule): Generator<Schedule> {
  const changed = (changes: Partial<CheckSettings>, runMs = current().runMs): Schedule => {
    const settings = { ...current().settings, ...changes };
    return { ...current(), settings, runMs, steps: fitted(current().steps, settings, runMs) };
  };

  // Plain settings, and none of the optional ones.
  const { voters: _voters, tickMs: _tickMs, electionTicks: _electionTicks, ...plain } = PLAIN_SETTINGS;
  for (const [name, value] of Object.entries(plain)) yield changed({ [name]: value });
  for (const name of OPTIONAL_SETTINGS) {
    const { [name]: _dropped, ...settings } = current().settings;
    yield { ...current(), settings };
  }
  const { awaitsLeases: _awaitsLeases, ...shorter } = current();
  yield shorter;

  // Simpler calls, fewer voters, and a shorter run.
  for (const i of current().steps.keys()) yield* simplerCalls(current, i);
  for (const voters of [3, 4, 5]) if (voters < current().settings.voters) yield changed({ voters });
  const lastMs = Math.max(0, ...current().steps.map(({ atMs }) => atMs));
  for (const runMs of [500, 1000, 1500, 3000]) if (runMs > lastMs && runMs < current().runMs) yield changed({}, runMs);

  // Round times, which are easier to read.
  for (const i of current().steps.keys()) {
    for (const unitMs of [100, 10]) {
      const { steps } = current();
      yield {
        ...current(),
        steps: steps.with(i, { ...steps[i]!, atMs: Math.round(steps[i]!.atMs / unitMs) * unitMs }),
      };
    }
  }
}

/** Leaves out one call of a step, one part of a transaction or one option at a time. */
function* simplerCalls(current: () => Schedule, i: number): Generator<Schedule> {
  for (let rejected = 0; ; ) {
    const step = current().steps[i]!;
    if (step.kind !== 'client' || step.calls === undefined) return;
    const { patient, ...withDeadline } = step;
    const valid = withOnePartLess(step.calls).filter(
      (calls) => calls.length > 0 && calls.every((call) => callShape(call, '').length === 0),
    );
    const candidates = [
      ...(patient === undefined ? [] : [withDeadline]),
      ...valid.map((calls) => ({ ...step, calls })),
    ];
    const simpler = candidates[rejected];
    if (simpler === undefined) return;
    yield { ...current(), steps: current().steps.with(i, simpler) };
    // If the step is unchanged, the consumer has rejected the candidate.
    if (current().steps[i] === step) rejected++;
  }
}

/** Every copy of a JSON value that lacks exactly one element or key, at any depth. */
function withOnePartLess<Value>(value: Value): Value[] {
  if (Array.isArray(value)) {
    return value.flatMap((part, i) => [
      value.toSpliced(i, 1),
      ...withOnePartLess(part).map((less) => value.with(i, less)),
    ]) as Value[];
  }
  if (!isObject(value)) return [];
  return Object.keys(value).flatMap((name) => {
    const { [name]: part, ...rest } = value;
    return [rest, ...withOnePartLess(part).map((less) => ({ ...value, [name]: less }))];
  }) as Value[];
}
