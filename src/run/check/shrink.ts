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

/** Makes the candidate the current schedule if it violates the property too. */
type Attempt = (candidate: AnySchedule) => Promise<boolean>;

/**
 * A schedule that violates the same property with fewer steps, on a simpler cluster. Settings that the user has fixed stay.
 *
 * It leaves out ever smaller groups of steps (delta debugging, Zeller & Hildebrandt 2002), and tries simpler settings, until neither
 * changes anything. The result is deterministic.
 */
export async function shrinkSchedule(
  { schedule, violation: { property } }: FailedSchedule,
  options: Omit<ExploreOptions, 'seed'>,
): Promise<AnySchedule> {
  const { constraints, stop } = options;
  const fixedSettings = (['voters', 'preVote', 'checkQuorum'] as const).filter(
    (name) => name in (constraints?.settings ?? {}),
  );
  let current = schedule;
  let eventsLeft = MAX_EVENTS;
  const attempt: Attempt = async (candidate) => {
    if (
      eventsLeft <= 0 ||
      stop?.() ||
      fixedSettings.some((name) => candidate.settings[name] !== schedule.settings[name])
    )
      return false;
    const steps: CoreStep[] = [];
    const run = await runOnce(options, (runOptions) =>
      runAtItsLevel(candidate, { ...runOptions, onStep: (step) => steps.push(step) }),
    );
    eventsLeft -= run.events + EVENTS_PER_ATTEMPT;
    if (run.violation?.property !== property) return false;
    // Keep only the steps that were taken: the core skips those that depended on a removed one.
    current = isCore(candidate) ? { ...candidate, steps } : candidate;
    return true;
  };
  if (isCore(schedule)) {
    // Try without healing, the final phase in which all messages arrive. It could do the work of removed steps, which the
    // counterexample would then not show.
    const { healsWithout: _healsWithout, ...unhealed } = schedule;
    await attempt(unhealed);
  }
  for (let before = ''; JSON.stringify(current) !== before; ) {
    before = JSON.stringify(current);
    await removeSteps(() => current, attempt);
    const candidates = isCore(current)
      ? simplerCores(() => current as CoreSchedule)
      : simplerMembers(() => current as Schedule);
    for (const candidate of candidates)
      if (JSON.stringify(candidate) !== JSON.stringify(current)) await attempt(candidate);
  }
  return current;
}

async function removeSteps(current: () => AnySchedule, attempt: Attempt): Promise<void> {
  for (let size = current().steps.length; size >= 1; size >>= 1) {
    // Late steps first, since fewer others depend on them.
    for (let end = current().steps.length; end > 0; end = Math.min(end - size, current().steps.length)) {
      const from = Math.max(0, end - size);
      await attempt({ ...current(), steps: current().steps.toSpliced(from, end - from) } as AnySchedule);
    }
  }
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
  const { voters: _voters, tickMs: _tickMs, electionTicks: _electionTicks, ...plain } = PLAIN_SETTINGS;
  for (const [name, value] of Object.entries(plain)) yield changed({ [name]: value });
  for (const name of OPTIONAL_SETTINGS) {
    const { [name]: _dropped, ...settings } = current().settings;
    yield { ...current(), settings };
  }
  const { awaitsLeases: _awaitsLeases, ...shorter } = current();
  yield shorter;
  for (const i of current().steps.keys()) yield* simplerCalls(current, i);
  for (const voters of [3, 4, 5]) if (voters < current().settings.voters) yield changed({ voters });
  const lastMs = Math.max(0, ...current().steps.map(({ atMs }) => atMs));
  for (const runMs of [500, 1000, 1500, 3000]) if (runMs > lastMs && runMs < current().runMs) yield changed({}, runMs);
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
