/*
 * Connects assertions such as `drill.leader-dies.no_writes < 3s` to *drills*: runs of a scenario with one standard failure each.
 */

import { isDeepStrictEqual } from 'node:util';
import { type Drill, type PreparedScenario, planDrill } from '../../analysis/drills/index.ts';
import { type CellValues, drillNameOf } from '../../analysis/judging/assertions.ts';
import type { CaseRuns, DrillRow } from '../../host/jobs/study.ts';
import { jobOf, type ScenarioSource, type ValidScenario } from '../scenario-file.ts';
import type { RepeatableRun, Scope } from './assertions.ts';
import { addRepetition, repeatRun } from './failed-run.ts';

/** A scenario that runs under drills, or one cell of its sweep: one combination of the values that the sweep varies. */
interface DrilledScenario {
  readonly source: ScenarioSource;
  readonly valid: ValidScenario;
  readonly cell: CellValues;
}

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
export function runsToJudge({ source, valid, cell }: DrilledScenario, { runs, drills }: CaseRuns): RepeatableRun[] {
  const job = jobOf(source, valid, cell);
  const all: RepeatableRun[] = [];
  for (const { replication, metrics } of runs) {
    const run = { source, valid, cell, replication };
    all.push({
      name: `replication ${replication}`,
      metrics,
      job: { ...job, replication },
      repetition: (expect) => repeatRun({ ...run, expect }),
    });
    for (const row of drills?.rows ?? []) {
      const { drill, set } = row.plan;
      all.push({
        name: `${drill}, replication ${replication}`,
        failure: drill,
        metrics,
        job: { ...job, set, replication },
        repetition: (expect) => repeatRun({ ...run, drill, replication: lastNeeded(row, replication), expect }),
      });
    }
  }
  return all;
}

/**
 * The last replication that `etcdsim drill` has to run to judge this one. The loss of a zone is judged in the zone that is worst on
 * average, and with fewer replications that may be another zone.
 */
function lastNeeded({ isWorstUpTo }: DrillRow, replication: number): number {
  return isWorstUpTo?.indexOf(true, replication) ?? replication;
}

/** If an error comes from a run of one of these scenarios, adds the command that repeats the run. @returns the error */
export function addDrillRepetition(
  error: unknown,
  scenarios: readonly DrilledScenario[],
  failures: readonly Drill[],
): Promise<unknown> {
  return addRepetition(error, ({ text, fileName, folder, set, replication, collector, failure }) => {
    // A drill's job has its scenario's settings, followed by those of the failure.
    const { source, valid, cell } = scenarios.find((each) => {
      const job = jobOf(each.source, each.valid, each.cell);
      // The name alone is not enough: a user's hello.yaml has the same name as the built-in one.
      const isSameFile = job.fileName === fileName && job.folder === folder && job.text === text;
      return isSameFile && isDeepStrictEqual(job.set, set.slice(0, job.set.length));
    })!;
    // Every drill begins with the run without a failure, which the collector `baseline` observes.
    const drill = collector === 'baseline' ? failures[0]!.name : failure?.name;
    return { source, valid, cell, replication, drill };
  });
}
