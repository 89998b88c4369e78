/*
 * The candidates with which shrink.ts tries to simplify a failing *schedule*: the settings, client calls and faults of one run
 * of `etcdsim check` on complete etcd members.
 *
 * `plainerMembers` yields coarse simplifications one by one, and `simplerMembers` fine ones. `editMembers` makes one random
 * edit, which need not be simpler: it changes the timing or the route of a step, so that another step may become needless.
 */

import type { Stream } from '../../engine/index.ts';
import { isObject } from '../../engine/shape.ts';
import { callShape } from './call.ts';
import { adaptSteps, drawFault, type ScheduleConstraints } from './random-schedule.ts';
import {
  type CheckSettings,
  type ClientStep,
  type FaultStep,
  PLAIN_SETTINGS,
  type Schedule,
  type ScheduleStep,
  type Target,
} from './schedule.ts';

/** A schedule of complete members is simpler without these settings. */
const OPTIONAL_SETTINGS = [
  'release',
  'progressNotifyMs',
  'leaseCheckpointMs',
  'quotaBytes',
  'backendBatchLimit',
  'batchLimits',
  'strictReconfigCheck',
] as const;

/**
 * Yields schedules that lack a whole feature: a setting, a kind of fault, or a kind of call. A few such attempts remove most of a random
 * schedule, and with it the jitter and the losses that make every other removal change the timing.
 *
 * The consumer adopts each that still fails, so `current()` may change at any `yield`.
 */
export function* plainerMembers(current: () => Schedule): Generator<Schedule> {
  for (const action of new Set(current().steps.flatMap((step) => (step.kind === 'fault' ? step.action : [])))) {
    yield { ...current(), steps: current().steps.filter((step) => step.kind !== 'fault' || step.action !== action) };
  }

  const { voters: _voters, tickMs: _tickMs, electionTicks: _electionTicks, ...plain } = PLAIN_SETTINGS;
  for (const [name, value] of Object.entries(plain)) yield changed(current(), { [name]: value });
  for (const name of OPTIONAL_SETTINGS) {
    const { [name]: _dropped, ...settings } = current().settings;
    yield { ...current(), settings };
  }
  const { awaitsLeases: _awaitsLeases, ...shorter } = current();
  yield shorter;
  const { connectsDirectly: _connectsDirectly, ...unconnected } = current();
  yield unconnected;

  // If the violation needs a snapshot, low thresholds spare it the writes that would otherwise have to fill the log.
  if (current().settings.snapshotCount !== PLAIN_SETTINGS.snapshotCount) {
    yield changed(current(), { catchUpEntries: 1 });
    yield changed(current(), { snapshotCount: 1 });
  }

  for (const kind of new Set(current().steps.flatMap(callKindsOf))) yield withoutCalls(current(), kind);
}

/** The schedule with other settings or another length, and with its steps adapted to them. */
function changed(schedule: Schedule, changes: Partial<CheckSettings>, runMs = schedule.runMs): Schedule {
  const settings = { ...schedule.settings, ...changes };
  return { ...schedule, settings, runMs, steps: adaptSteps(schedule.steps, settings, runMs) };
}

function callKindsOf(step: ScheduleStep): string[] {
  if (step.kind === 'fault') return [];
  return step.calls === undefined ? [step.ask] : step.calls.map(({ kind }) => kind);
}

function withoutCalls(schedule: Schedule, kind: string): Schedule {
  const steps: ScheduleStep[] = [];
  for (const step of schedule.steps) {
    if (!callKindsOf(step).includes(kind)) steps.push(step);
    else if (step.kind === 'client' && step.calls?.some((call) => call.kind !== kind)) {
      steps.push({ ...step, calls: step.calls.filter((call) => call.kind !== kind) });
    }
  }
  return { ...schedule, steps };
}

/** Yields schedules with one simpler step, fewer voters or a shorter run. `current()` may change at any `yield`. */
export function* simplerMembers(current: () => Schedule): Generator<Schedule> {
  // Simpler calls, fewer voters, and a shorter run.
  for (const i of current().steps.keys()) yield* simplerCalls(current, i);
  for (const voters of [3, 4, 5]) if (voters < current().settings.voters) yield changed(current(), { voters });
  const lastMs = Math.max(0, ...current().steps.map(({ atMs }) => atMs));
  for (const runMs of [500, 1000, 1500, 3000])
    if (runMs > lastMs && runMs < current().runMs) yield changed(current(), {}, runMs);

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
  for (let rejected = 0; ;) {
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

export function editMembers(draws: Stream, schedule: Schedule, constraints: ScheduleConstraints): Schedule {
  const edited = draws.pickFrom(EDITS)({ draws, schedule, constraints });
  return { ...edited, steps: adaptSteps(edited.steps, edited.settings, edited.runMs) };
}

interface Editing {
  readonly draws: Stream;
  readonly schedule: Schedule;
  readonly constraints: ScheduleConstraints;
}

/** An edit that is listed twice is drawn twice as often. */
const EDITS: readonly ((editing: Editing) => Schedule)[] = [
  withOtherSeed,
  withOtherSeed,
  withOtherSpeed,
  withOtherStep,
  withOtherStep,
  withJoinedCalls,
];

function withOtherSeed({ draws, schedule }: Editing): Schedule {
  return { ...schedule, seed: 1 + draws.below(1000) };
}

/** Changes the speed of all disks or of the network, which may replace the faults that slow down single members. */
function withOtherSpeed({ draws, schedule, constraints }: Editing): Schedule {
  const speed = draws.chance(0.5)
    ? { fsyncMs: draws.pickFrom([1, 20, 60]) }
    : { delayMs: draws.pickFrom([0, 10]), jitterMs: 0 };
  return { ...schedule, settings: { ...schedule.settings, ...speed, ...constraints.settings } };
}

function withOtherStep(editing: Editing): Schedule {
  const { draws, schedule } = editing;
  const { steps } = schedule;
  if (steps.length === 0) return schedule;
  const i = draws.below(steps.length);
  const step = steps[i]!;
  if (draws.chance(0.4)) return { ...schedule, steps: steps.with(i, atOtherTime(editing, step)) };
  const other = step.kind === 'client' ? withOtherRoute(editing, step) : withOtherFault(editing, step);
  return { ...schedule, steps: steps.with(i, other) };
}

function atOtherTime({ draws, schedule }: Editing, step: ScheduleStep): ScheduleStep {
  if (draws.chance(0.5)) {
    const rangeMs = draws.pickFrom([5, 50, 500]);
    return { ...step, atMs: Math.max(0, step.atMs + draws.below(2 * rangeMs + 1) - rangeMs) };
  }
  // Together with another step, or right after the first election.
  const { after: _after, ...unbound } = step;
  const { after, atMs } = draws.chance(0.7) ? draws.pickFrom(schedule.steps) : AT_ELECTION;
  return after === undefined ? { ...unbound, atMs } : { ...unbound, after, atMs };
}

const AT_ELECTION = { atMs: 0, after: { step: 'became-leader', count: 1 } } as const;

/** Sends a step's calls directly to one member. That spares other calls, which often only advance the balancer to that member. */
function withOtherRoute(editing: Editing, step: ClientStep): ClientStep {
  return { ...step, via: drawTarget(editing) };
}

function withOtherFault(editing: Editing, step: FaultStep): FaultStep {
  const { draws, constraints } = editing;
  switch (draws.below(3)) {
    case 0:
      return { ...step, target: drawTarget(editing) };
    case 1:
      return { ...step, forMs: draws.pickFrom([0, 50, 500, 1000]) };
    default:
      return { ...step, ...drawFault(draws, 'disruption', constraints) };
  }
}

function drawTarget({ draws, schedule }: Editing): Target {
  if (draws.chance(0.5)) return draws.pickFrom<Target>(['leader', 'follower']);
  return `m${1 + draws.below(schedule.settings.voters)}`;
}

/** One client makes the calls of two steps, one after the other. */
function withJoinedCalls({ draws, schedule }: Editing): Schedule {
  const withCalls = schedule.steps.filter(
    (step): step is ClientStep => step.kind === 'client' && step.calls !== undefined,
  );
  if (withCalls.length < 2) return schedule;
  const first = draws.below(withCalls.length - 1);
  const [earlier, later] = [withCalls[first]!, withCalls[first + 1]!];
  const joined = { ...draws.pickFrom([earlier, later]), calls: [...earlier.calls!, ...later.calls!] };
  return {
    ...schedule,
    steps: schedule.steps.filter((step) => step !== later).map((step) => (step === earlier ? joined : step)),
  };
}
