/*
 * Connects assertions such as `drill.leader-dies.no_writes < 3s` to *drills*: runs of a scenario with one standard failure each.
 */

import { type Drill, type PreparedScenario, planDrill } from '../run/drills/index.js';
import type { SimulationJob } from '../run/jobs/simulate.js';
import { drillNameOf } from '../run/judging/assertions.js';
import type { CaseRuns } from '../run/study/study.js';
import type { RepeatableRun, Scope } from './assertions.js';

/** Returns a function that says why these drills cannot check an assertion, or undefined if they can. */
export function drillScope(failures: readonly Drill[], scenario: PreparedScenario): Scope {
  return (assertion) => {
    const name = drillNameOf(assertion);
    if (name === undefined) {
      const hint = "write drill.FAILURE.METRIC, as in 'drill.leader-dies.no_writes < 3s'";
      return { reason: 'etcdsim run, sweep and compare check it', hint };
    }
    const drill = failures.find((each) => each.name === name);
    if (drill === undefined) return { reason: `--failures leaves out ${name}`, hint: `add ${name} to --failures` };
    const plan = planDrill(drill, scenario);
    return 'whyNot' in plan ? { reason: `${name} does not apply: ${plan.whyNot}` } : undefined;
  };
}

/**
 * The runs to check assertions on: for each replication (repetition with other random numbers), the unchanged scenario and one
 * run per drill. They share one set of metrics, in which a drill's names begin with `drill.NAME.`. Each `job` reproduces its
 * run.
 */
export function runsToJudge(job: Omit<SimulationJob, 'replication'>, { runs, drills }: CaseRuns): RepeatableRun[] {
  return runs.flatMap(({ replication, metrics }) => [
    { name: `replication ${replication}`, metrics, job: { ...job, replication } },
    ...(drills?.rows ?? []).map(({ plan: { drill, set } }) => ({
      name: `${drill}, replication ${replication}`,
      failure: drill,
      metrics,
      job: { ...job, set, replication },
    })),
  ]);
}
