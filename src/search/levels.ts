import type { CheckLevel } from '../checking/index.ts';
import { runCoreSchedule } from './core/run.ts';
import { type CoreSchedule, coreStepTexts } from './core/schedule.ts';
import { runSchedule } from './members/run.ts';
import { describeStep, type Schedule, withNames } from './members/schedule.ts';
import type { CheckedRun, CheckRunOptions } from './subject.ts';

/** The settings and steps of one run of a check, at either level: Raft alone (the core), or complete etcd members. */
export type AnySchedule = CoreSchedule | Schedule;

export const LEVELS: readonly CheckLevel[] = ['core', 'members'];
export const LEVEL_NAMES: Readonly<Record<CheckLevel, string>> = { core: 'Raft core', members: 'complete members' };

export function isCore(schedule: AnySchedule): schedule is CoreSchedule {
  return 'level' in schedule;
}

export function levelOf(schedule: AnySchedule): CheckLevel {
  return isCore(schedule) ? 'core' : 'members';
}

export function runAtItsLevel(schedule: AnySchedule, options: CheckRunOptions = {}): CheckedRun {
  return isCore(schedule) ? runCoreSchedule(schedule, options) : runSchedule(schedule, options);
}

/** One line per step. */
export function describeSteps(schedule: AnySchedule): string[] {
  if (isCore(schedule)) return coreStepTexts(schedule).map(({ when, what }) => `${when} ${what}`);
  return schedule.steps.map((step) => describeStep(withNames(step, schedule.settings)));
}
