/*
 * A *plan* determines one run of `etcdsim check`. It is drawn at random, or is a variation of an earlier run's plan.
 *
 * For complete etcd members, the plan is a *schedule*: the settings and all steps. A run of Raft alone (the *core*) is a random
 * *walk* that draws its steps as it goes. Its plan holds only the settings, the seed and the *turns*, the points at which the
 * walk switches to another seed (core/walk-plan.ts).
 */

import type { CheckLevel } from '../checking/index.ts';
import type { Stream } from '../engine/index.ts';
import { type CoreSearch, drawCluster } from './core/random-cluster.ts';
import { runRandomWalk } from './core/run.ts';
import { type CoreStep, withHealing } from './core/schedule.ts';
import { varyWalk, type WalkPlan } from './core/walk-plan.ts';
import type { AnySchedule } from './levels.ts';
import { drawSchedule } from './members/random-schedule.ts';
import { runSchedule } from './members/run.ts';
import type { Schedule } from './members/schedule.ts';
import { varySchedule } from './members/vary.ts';
import { type RunSetup, runOnce } from './run-once.ts';
import type { Example } from './steering/rarity.ts';
import type { CheckedRun, CheckRunOptions } from './subject.ts';

export type RunPlan = WalkPlan | Schedule;

function isWalk(plan: RunPlan): plan is WalkPlan {
  return 'turns' in plan;
}

export function drawPlan(draws: Stream, level: CheckLevel, search: CoreSearch): RunPlan {
  if (level === 'core') return { schedule: drawCluster(draws, search), turns: [] };
  return drawSchedule(draws, search.constraints ?? {});
}

/** A plan that repeats the earlier `run` up to `moment`, and continues differently from there. */
export function varyPlan(draws: Stream, { run, moment }: Example<RunPlan>, { constraints = {} }: CoreSearch): RunPlan {
  return isWalk(run) ? varyWalk(draws, { run, moment }) : varySchedule(draws, { run, moment }, constraints);
}

export function runPlan(plan: RunPlan, options: CheckRunOptions): CheckedRun {
  return isWalk(plan) ? runRandomWalk(plan.schedule, options, plan.turns) : runSchedule(plan, options);
}

/** The schedule that a plan leads to. A walk does not keep its steps, so it is repeated to record them. */
export async function scheduleOf(plan: RunPlan, setup: RunSetup): Promise<AnySchedule> {
  if (!isWalk(plan)) return plan;
  const steps: CoreStep[] = [];
  let { schedule } = plan;
  const onLeftDown = (ids: readonly number[]): void => {
    schedule = withHealing(schedule, ids);
  };
  await runOnce(setup, (options) => runPlan(plan, { ...options, onLeftDown, onStep: (step) => steps.push(step) }));
  return { ...schedule, steps };
}
