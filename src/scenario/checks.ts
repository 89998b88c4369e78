/* Runs all checks on a scenario's plain data. Each check adds its errors and warnings to one list of *problems*. */

import { inCurrentForm } from '../migrations/scenario.ts';
import { checkApiserverRestarts } from './check-apiserver-restarts.ts';
import { checkEndpoints, checkKeepalive } from './check-client.ts';
import { checkCluster } from './check-cluster.ts';
import { type AssertionProblem, checkContext, type FileProblem } from './check-context.ts';
import { checkFaults, checkQuorum } from './check-faults.ts';
import { checkNetwork } from './check-network.ts';
import { checkNoEffect } from './check-no-effect.ts';
import { checkReplaced } from './check-replaced.ts';
import { checkRestarts } from './check-restarts.ts';
import { checkSpares } from './check-spares.ts';
import { checkUpgrades } from './check-upgrades.ts';
import { checkWarmUp, checkWorkload } from './check-workload.ts';
import { type Choices, SHIPPED_CHOICES } from './choices.ts';
import { type Problem, problemOf } from './issues.ts';
import { withPatchesApart } from './releases.ts';
import { readSections, type ScenarioFile } from './schema.ts';
import { withStandardSpelling } from './spelling.ts';

export interface Checks {
  /** The balancers, variants, faults and workloads that may be named; default: the built-in ones. */
  readonly choices?: Choices | undefined;
  readonly fileProblem?: FileProblem | undefined;
  readonly assertionProblem?: AssertionProblem | undefined;
}

interface CheckedData {
  readonly problems: readonly Problem[];
  /** The parsed scenario; undefined if any value could not be parsed. */
  readonly file: ScenarioFile | undefined;
  /** The settings that another setting leaves without effect, whether or not the scenario writes them. */
  readonly disabledPaths?: readonly string[];
  /** Known even if other keys could not be read. */
  readonly seed?: string | undefined;
}

/** Reads every section of a scenario, then checks the meaning of all that could be read. */
export function checkData(
  written: unknown,
  { choices = SHIPPED_CHOICES, fileProblem, assertionProblem }: Checks,
): CheckedData {
  // Normalize first: translate the keys of earlier releases, read `SSD` as `ssd`, and split `3.7.1` into version and patch.
  const data = withPatchesApart(withStandardSpelling(inCurrentForm(written, choices.workloads), choices));
  const reading = readSections(data);
  const problems = reading.problems.map((problem) => problemOf(problem, data));
  if (reading.valid === undefined) return { problems, file: undefined };
  const context = checkContext({ data, file: reading.valid, choices, fileProblem }, problems);
  checkCluster(context);
  checkNetwork(context);
  checkEndpoints(context);
  checkKeepalive(context);
  checkWorkload(context);
  checkFaults(context);
  checkQuorum(context);
  checkSpares(context);
  checkUpgrades(context);
  checkRestarts(context);
  checkApiserverRestarts(context);
  checkWarmUp(context);
  const disabledPaths = checkNoEffect(context);
  checkReplaced(context);
  for (const [i, assertion] of (context.file.expect ?? []).entries()) {
    const problem = assertion === undefined ? undefined : assertionProblem?.(assertion);
    if (problem !== undefined) context.add({ path: ['expect', i], ...problem });
  }
  return { problems, file: reading.file, seed: reading.valid.seed, disabledPaths };
}
