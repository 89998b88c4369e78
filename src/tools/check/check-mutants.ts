import type { Violation } from '../../checking/index.js';
import type { Mutant } from '../../checking/mutants/index.js';
import { runSchedule } from '../../run/schedules/run-schedule.js';
import type { Schedule } from '../../run/schedules/schedule.js';
import type { Universe } from './arbitraries.js';
import { type ExploreOptions, explore } from './explore.js';
import { shrinkSchedule } from './shrink.js';

/** Whether a mutant was found, and how. */
export interface MutantVerdict extends Required<Pick<Mutant, 'name' | 'source' | 'property' | 'equivalent'>> {
  readonly killed: boolean;
  /** The number of runs until it was found, or all runs. */
  readonly runs: number;
  /** The number of steps in the smallest counterexample. */
  readonly events: number;
  readonly schedule?: Schedule;
  readonly violation?: Violation;
}

export interface MutantCheckOptions extends Pick<ExploreOptions, 'seed' | 'stop'> {
  /** Replaces the mutant's own budget. */
  readonly runs?: number | undefined;
  readonly universe?: Universe | undefined;
}

const BUDGET_RUNS = 3000;
const EQUIVALENT_RUNS = 300;

/** Looks for a mutant in the universe that it suggests, and shrinks the schedule that finds it. */
export async function checkMutant(mutant: Mutant, options: MutantCheckOptions): Promise<MutantVerdict> {
  const { name, source, property, equivalent = false, budgetRuns = BUDGET_RUNS, aim } = mutant;
  const { universe, runs: budget = equivalent ? EQUIVALENT_RUNS : budgetRuns, ...control } = options;
  const suggested = { ...(aim as Universe | undefined), ...universe };
  const { found, runs } = await explore({ runs: budget, mutant, universe: suggested, ...control });
  const verdict = { name, source, property, equivalent, killed: found !== undefined, runs };
  if (found === undefined) return { ...verdict, events: 0 };
  const { property: violated } = found.violation;
  const schedule = await shrinkSchedule(found.schedule, { mutant, property: violated, stop: control.stop });
  const violation = runSchedule(schedule, { mutant }).violation ?? found.violation;
  return { ...verdict, events: schedule.steps.length, schedule, violation };
}
