import { type Drill, type PreparedScenario, planDrill } from '../run/drills/index.js';
import type { SimulationJob } from '../run/jobs/simulate.js';
import { failureOf } from '../run/judging/assertions.js';
import type { CaseRuns } from '../run/study/study.js';
import type { RepeatableRun, Scope } from './assertions.js';

/** Which assertions these drills can check. A drill runs the scenario with one standard failure, such as `leader-dies`. */
export function drillScope(failures: readonly Drill[], scenario: PreparedScenario): Scope {
  return (assertion) => {
    const name = failureOf(assertion);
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

/** The runs to check assertions on: for each replication, the scenario as it is, and one run per drill. */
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
