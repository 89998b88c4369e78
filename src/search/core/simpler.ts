/*
 * The candidates with which shrink.ts tries to simplify a failing *schedule*, the settings and steps of a run of Raft alone
 * (the *core*).
 *
 * `simplerCores` yields each single simplification in turn. `editCore` makes one random edit, which need not be simpler: it changes the
 * order of the steps or the parts that the members play, so that another step may become needless.
 *
 * A candidate may name messages that are no longer sent. The run then delivers a similar one, or skips the step (run.ts).
 */

import type { Stream } from '../../engine/index.ts';
import {
  type CoreSchedule,
  type CoreSettings,
  type CoreStep,
  MAX_SPARES,
  type MembershipChange,
  membersLeftDown,
  withHealing,
} from './schedule.ts';
import { TUNINGS } from './settings.ts';

/** Yields simpler versions of a failing schedule. The consumer adopts each that still fails, so `current()` may change at any `yield`. */
export function* simplerCores(current: () => CoreSchedule): Generator<CoreSchedule> {
  const withSettings = (settings: Partial<CoreSettings>): CoreSchedule => ({
    ...current(),
    settings: { ...current().settings, ...settings },
  });

  // Healing in which fewer members stay down. Then the simplest value of each setting.
  for (const id of membersLeftDown(current())) {
    const others = membersLeftDown(current()).filter((other) => other !== id);
    yield withHealing(current(), others);
  }
  yield withSettings({ spares: 0, learners: 0 });
  yield withSettings({ preVote: false });
  for (const checkQuorum of [false, true]) if (current().settings.preVote) yield withoutPreVote(current(), checkQuorum);
  yield withSettings({ checkQuorum: false });
  for (const [name, [plain]] of Object.entries(TUNINGS)) yield withSettings({ [name]: plain });
  for (const name of current().settings.without ?? [])
    yield withSettings({ without: current().settings.without!.filter((other) => other !== name) });

  // Fewer members.
  for (const voters of [3, 4]) if (voters < current().settings.voters) yield withSettings({ voters });
  for (let id = memberCount(current()); id >= 1; id--)
    if (id <= memberCount(current())) yield withoutMember(current(), id);

  // A whole election or round of replication may be removable, even if none of its steps is by itself.
  for (let size = 2; size <= 12 && current().steps.length < 80; size++) {
    for (let from = 0; from + size < current().steps.length; from++)
      yield { ...current(), steps: current().steps.toSpliced(from, size) };
  }

  // A write in place of a membership change. Raft turns a change that it refuses into an empty entry, and any entry may do.
  for (let i = 0; i < current().steps.length; i++) {
    const { steps } = current();
    const { atMs, member, change } = steps[i]!;
    if (change !== undefined) yield { ...current(), steps: steps.with(i, { atMs, member, action: 'propose' }) };
  }

  // Simpler membership changes.
  for (let i = 0; i < current().steps.length; i++) {
    const { steps } = current();
    for (const change of simplerChanges(steps[i]!.change)) {
      if (current().steps === steps) yield { ...current(), steps: steps.with(i, { ...steps[i]!, change }) };
    }
  }

  // Power losses that keep fewer WAL records.
  for (let i = 0; i < current().steps.length; i++) {
    const { steps } = current();
    for (let keptRecords = 0; keptRecords < (steps[i]!.keptRecords ?? 0) && current().steps === steps; keptRecords++)
      yield { ...current(), steps: steps.with(i, { ...steps[i]!, keptRecords }) };
  }

  // One timeout may replace many ticks.
  for (let i = 0; i < current().steps.length; i++) {
    const { steps } = current();
    if (steps[i]!.action === 'tick') yield { ...current(), steps: steps.with(i, { ...steps[i]!, action: 'campaign' }) };
  }
}

/** Makes one random edit. */
export function editCore(draws: Stream, schedule: CoreSchedule): CoreSchedule {
  const { steps } = schedule;
  if (steps.length === 0) return schedule;
  const anyMember = (): number => 1 + draws.below(memberCount(schedule));
  const i = draws.below(steps.length);
  const step = steps[i]!;
  const later = i + draws.below(steps.length - i);

  switch (draws.pickFrom(['move', 'move', 'swap', 'swap', 'member', 'action', 'cut', 'setting'])) {
    case 'move':
      return { ...schedule, steps: steps.toSpliced(i, 1).toSpliced(draws.below(steps.length), 0, step) };
    case 'swap': {
      // Two members exchange their parts from this step on, perhaps without the steps that have set up one of them.
      const [a, b] = [anyMember(), anyMember()];
      const swapped = steps
        .slice(draws.chance(0.5) ? i : later)
        .map((each) => renamed(each, (id) => (id === a ? b : id === b ? a : id)));
      return { ...schedule, steps: [...steps.slice(0, i), ...swapped] };
    }
    case 'member':
      return { ...schedule, steps: steps.with(i, { ...step, member: anyMember() }) };
    case 'action': {
      const action = draws.pickFrom(['campaign', 'tick', 'propose', 'power-loss'] as const);
      return { ...schedule, steps: steps.with(i, { atMs: step.atMs, member: step.member, action }) };
    }
    case 'cut':
      return { ...schedule, steps: steps.toSpliced(i, later - i) };
    default:
      return draws.chance(0.5) ? withOneVoterLess(schedule) : withoutMember(schedule, anyMember());
  }
}

function memberCount({ settings }: CoreSchedule): number {
  return settings.voters + settings.spares;
}

/**
 * Without PreVote a campaign asks for votes at once, so the steps that deliver pre-votes go too.
 *
 * @param checkQuorum may be needed in place of PreVote, since liveness is not judged after a membership change if both are off
 */
function withoutPreVote(schedule: CoreSchedule, checkQuorum: boolean): CoreSchedule {
  const steps = schedule.steps.filter(({ message }) => !message?.type.startsWith('MsgPreVote'));
  return { ...schedule, settings: { ...schedule.settings, preVote: false, checkQuorum }, steps };
}

/** The last voter begins as a learner, so that elections and commits take fewer messages. */
function withOneVoterLess(schedule: CoreSchedule): CoreSchedule {
  const { voters, spares, learners } = schedule.settings;
  if (voters === 1 || spares === MAX_SPARES) return schedule;
  return {
    ...schedule,
    settings: { ...schedule.settings, voters: voters - 1, spares: spares + 1, learners: learners + 1 },
  };
}

/** The schedule without the member `gone` and its steps. Higher ids are decremented. */
function withoutMember(schedule: CoreSchedule, gone: number): CoreSchedule {
  const { settings, healsWithout } = schedule;
  const { voters, spares, learners } = settings;
  if (gone <= voters && voters === 1) return schedule;
  const isLearner = gone > voters && gone <= voters + learners;
  const smaller =
    gone <= voters ? { voters: voters - 1 } : { spares: spares - 1, learners: learners - Number(isLearner) };

  const newId = (id: number): number => (id > gone ? id - 1 : id);
  const steps: CoreStep[] = [];
  for (const step of schedule.steps) {
    if (step.member === gone || (step.peer === gone && step.action !== 'transfer')) continue;
    // A step that only names the member, such as a transfer to it, now names its successor.
    steps.push(renamed(step, (id) => Math.min(newId(id), voters + spares - 1)));
  }
  const shrunk = { ...schedule, settings: { ...settings, ...smaller }, steps };
  const down = membersLeftDown(schedule).filter((id) => id !== gone);
  return healsWithout === undefined ? shrunk : withHealing(shrunk, down.map(newId));
}

function renamed(step: CoreStep, newId: (id: number) => number): CoreStep {
  let result: CoreStep = { ...step, member: newId(step.member) };
  if (step.peer !== undefined) result = { ...result, peer: newId(step.peer) };
  if (step.change === undefined) return result;
  const members = step.change.members.map((each) => ({ ...each, member: newId(each.member) }));
  return { ...result, change: { ...step.change, members } };
}

function simplerChanges(change: MembershipChange | undefined): MembershipChange[] {
  if (change === undefined) return [];
  const { members } = change;
  const shorter = members.length < 2 ? [] : members.map((_, i) => ({ ...change, members: members.toSpliced(i, 1) }));
  return [...shorter, { ...change, transition: 'auto' }];
}
