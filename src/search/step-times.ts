/*
 * Puts the steps of a counterexample on the *run's clock*, which starts with the members. The violation, the key events and the diagrams
 * all use that clock.
 *
 * A *schedule*, the settings and steps of a run, has other times. With complete members, they count from the moment at which the first
 * leader is known, or from an event. With Raft alone (the *core*), a skipped step makes all later ones happen earlier. So a replay records
 * a *step time* for each step that it takes. *Healing* is the phase after the steps, in which the faults end.
 */

import { type CoreSchedule, coreStepTexts } from './core/schedule.ts';
import { type AnySchedule, isCore } from './levels.ts';
import { type ScheduleStep, stepActionText, type Target, withNames } from './members/schedule.ts';
import { runTimeText, type StepTime } from './narrative.ts';
import type { StepText } from './step-folding.ts';

/** How to describe a step of complete members. */
export interface StepWording {
  action(step: ScheduleStep): string;
  /** For a step that waits for an event: that event, and the delay after it. */
  trigger(event: string, delayMs: number): string;
}

const TERSE: StepWording = { action: stepActionText, trigger: (event, delayMs) => `${delayMs} ms after ${event}` };
const NOT_TAKEN = 'skipped:';

/** The steps in the order in which they happened, followed by those that the run did not take. */
export function timedSteps(schedule: AnySchedule, times: readonly StepTime[], wording = TERSE): StepText[] {
  const timeByStep = new Map(times.map((time) => [time.step, time]));
  const texts = isCore(schedule)
    ? coreTexts(schedule, timeByStep)
    : schedule.steps.map((step, i) => memberStepText(withNames(step, schedule.settings), timeByStep.get(i), wording));
  return [
    ...times.map(({ step, atUs }) => ({ when: runTimeText(atUs), what: texts[step]! })),
    ...texts.filter((_, i) => !timeByStep.has(i)).map((what) => ({ when: NOT_TAKEN, what })),
  ];
}

function coreTexts(schedule: CoreSchedule, timeByStep: ReadonlyMap<number, StepTime>): string[] {
  const steps = schedule.steps.map((step, i) => {
    const sentMs = (timeByStep.get(i)?.sentUs ?? 0) / 1000;
    return step.message === undefined ? step : { ...step, message: { ...step.message, sentMs } };
  });
  return coreStepTexts({ ...schedule, steps }).map(({ what }) => what);
}

/** Replaces a role by the member's name, which the key events and the diagrams use too. */
function asTaken(step: ScheduleStep, time: StepTime): ScheduleStep {
  const member = time.member as Target | undefined;
  if (step.kind === 'fault') return { ...step, target: member ?? step.target };
  // If no member had the role, the step's ordinary client made the calls.
  const { via: _role, ...withoutRole } = step;
  return member === undefined ? withoutRole : { ...step, via: member };
}

function memberStepText(step: ScheduleStep, time: StepTime | undefined, wording: StepWording): string {
  let result = wording.action(time === undefined ? step : asTaken(step, time));
  if (step.kind === 'fault' && time?.healedUs !== undefined) {
    const isCutShort = time.healedUs < time.atUs + step.forMs * 1000;
    result += `, ${isCutShort ? 'cut short by' : 'until'} healing at ${runTimeText(time.healedUs)}`;
  }
  return step.after === undefined ? result : `${result} (${wording.trigger(step.after.step, step.atMs)})`;
}
