/*
 * Records what became of a plan's steps in a simulated run, in the form in which steps.ts compares them with real etcd. An
 * *attempt* is one injection of a step.
 */

import type { FaultAttempt } from '../../model/faults/attempt.ts';
import { changeMembers } from '../../model/faults/change-members.ts';
import { moveLeader } from '../../model/faults/move-leader.ts';
import { stop } from '../../model/faults/stop.ts';
import type { Observations } from '../../model/observations.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import type { StepAttempt } from './observed.ts';

/** An event with which a step ends, for the actions that do not report their end themselves. */
interface Ending {
  readonly action: string;
  readonly member: string;
  readonly atUs: number;
}

/** Subscribes to the events that end steps. @returns a function that converts the run's attempts when it is over */
export function observeSteps(
  observations: Observations,
  { faults }: ResolvedScenario,
): (attempts: readonly FaultAttempt[]) => readonly StepAttempt[] {
  const endings: Ending[] = [];
  observations.subscribe('roles', ({ kind, member, atUs }) => {
    if (kind === 'became-leader') endings.push({ action: moveLeader.name, member, atUs });
    if (kind === 'crashed') endings.push({ action: stop.name, member, atUs });
  });

  // A membership change ends when the first member applies it. This topic slows a run down, so it is used only where it is needed.
  let lastConfiguredIndex = 0;
  if (faults.some(({ action }) => action === changeMembers.name)) {
    observations.subscribe('steps', (event) => {
      if (event.kind !== 'configured' || event.index <= lastConfiguredIndex) return;
      lastConfiguredIndex = event.index;
      endings.push({ action: changeMembers.name, member: event.member, atUs: event.atUs });
    });
  }

  const endUsOf = ({ index, member, startUs, finishedUs }: FaultAttempt): number | undefined => {
    const { action } = faults[index]!;
    const nextUs = faults[index]!.everyUs > 0 ? startUs + faults[index]!.everyUs : Number.POSITIVE_INFINITY;
    const isOwn = (ending: Ending): boolean =>
      ending.action === action && (ending.member === member || action === changeMembers.name);
    return finishedUs ?? endings.find((each) => isOwn(each) && each.atUs >= startUs && each.atUs < nextUs)?.atUs;
  };
  return (attempts) =>
    attempts.map((attempt): StepAttempt => {
      const { index, outcome, lastError, startUs } = attempt;
      if (outcome === 'not-injected' && lastError !== undefined) return { index, outcome: 'refused', error: lastError };
      if (outcome !== 'done') return { index, outcome: 'unfinished', error: lastError };
      const endUs = endUsOf(attempt);
      return { index, outcome, durationUs: endUs === undefined ? undefined : endUs - startUs };
    });
}
