/*
 * Draws faults that strike in the middle of an operator's step, such as a defragmentation or a leadership transfer, in a random run of
 * `etcdsim check` on complete etcd members. Such a step is over within a few round trips and fsyncs, so other faults seldom meet it.
 *
 * Example: a follower is paused for a second just as it is told to take over, and the leader is cut off shortly before the follower wakes.
 */

import type { Stream } from '../../engine/index.ts';
import { CUTS, DISRUPTIONS, drawOptions, MAINTENANCE, weightedActions } from './drawn-faults.ts';
import type { CheckSettings, FaultStep, Target } from './schedule.ts';

/** The disruptions that an operator starts. */
const PLANNED_DISRUPTIONS: readonly string[] = ['move-leader', 'change-members'];
/** These change the cluster for good or take long, so a run has only those that it has planned for. */
const NEVER_INTERRUPTING: readonly string[] = ['change-members', 'add-learner', 'promote-learner', 'rolling-restart'];

/**
 * Gives each operator's step among the `faults` an interruption at the same target.
 *
 * @param actions the names of the faults to draw from
 */
export function drawInterruptions(
  draws: Stream,
  { fsyncMs, delayMs, tickMs, electionTicks }: CheckSettings,
  { faults, actions }: { readonly faults: readonly FaultStep[]; readonly actions: readonly string[] },
): FaultStep[] {
  const allowed = actions.filter((action) => !NEVER_INTERRUPTING.includes(action));
  const disruptions = weightedActions(DISRUPTIONS, allowed);
  const interrupting = [...disruptions, ...weightedActions(MAINTENANCE, allowed)];
  const cuts = disruptions.filter((action) => CUTS.includes(action));
  if (interrupting.length === 0) return [];
  const drawAction = (weighted: readonly string[]): Pick<FaultStep, 'action' | 'options'> => {
    const action = draws.pickFrom(weighted);
    return { action, options: drawOptions(draws, action) };
  };

  const timeoutMs = tickMs * electionTicks;
  const steps: FaultStep[] = [];
  for (const step of faults) {
    if (!(step.action in MAINTENANCE || PLANNED_DISRUPTIONS.includes(step.action))) continue;
    // A transfer is no more than one message, so it has to be interrupted at once.
    const isTransfer = step.action === 'move-leader';
    const atMs = isTransfer ? step.atMs : step.atMs + 1 + draws.below(6 * fsyncMs + 2 * delayMs + 1);
    const target = isTransfer && step.target === 'leader' ? 'follower' : step.target;
    if (!allowed.includes('pause') || draws.chance(isTransfer ? 0.4 : 0.85)) {
      steps.push({ ...step, ...drawAction(interrupting), target, atMs, forMs: draws.pickFrom([5, 50, timeoutMs]) });
      continue;
    }

    // After a pause that outlasts the timeouts, the step goes on. By then, the rest of the cluster has a fault of its own.
    const forMs = 2 * timeoutMs;
    const late = drawAction(cuts.length > 0 && draws.chance(0.5) ? cuts : disruptions);
    const lateMs = atMs + forMs - 1 - draws.below(timeoutMs >> 1);
    steps.push(
      { ...step, ...drawAction(['pause']), target, atMs, forMs },
      {
        ...step,
        ...late,
        target: draws.pickFrom<Target>(['leader', 'leader', 'follower']),
        atMs: lateMs,
        forMs: timeoutMs,
      },
    );
  }
  return steps;
}
